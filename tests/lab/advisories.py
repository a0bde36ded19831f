"""Advisories as Red Hat writes them into updateinfo.xml."""

from __future__ import annotations

from collections.abc import Iterable
from datetime import date, timedelta
from pathlib import Path


def advisory(name: str, severity: str, cves: Iterable[str], packages: Iterable[Path], age: int = 40) -> str:
    """An advisory that names all these packages, by their file names. Without a severity, it only fixes bugs.

    age: in days. By default it is so old that no live patch is expected for it any more."""
    references = [f'<reference id="{name}" type="self" title="{name}"/>']
    for cve in cves:
        references.append(f'<reference id="2{cve.rpartition("-")[2]}" type="bugzilla" title="{cve} a flaw"/>')
        references.append(f'<reference id="{cve}" type="cve" title="{cve}"/>')
    day = f"{date.today() - timedelta(days=age)} 08:00:00"
    return (f'<update type="{"security" if severity else "bugfix"}" status="final"><id>{name}</id><title>An update</title>'
            f'<severity>{severity or "None"}</severity><issued date="{day}"/><updated date="{day}"/>'
            f'<references>{"".join(references)}</references>'
            f'<pkglist><collection>{"".join(map(_describe, packages))}</collection></pkglist></update>\n')


def _describe(package: Path) -> str:
    rest, _, architecture = package.stem.rpartition(".")
    name, version, release = rest.rsplit("-", 2)
    return f'<package name="{name}" epoch="0" version="{version}" release="{release}" arch="{architecture}"><filename>{package.name}</filename></package>'
