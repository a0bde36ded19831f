"""A second repository on the nodes' disks, with kernels and their advisories."""

from __future__ import annotations

import shutil
from datetime import date, timedelta
from pathlib import Path

from nodelab import Lab
from nodelab.command import run
from packages import SPECS

FOLDER = "srv/kernels"
SETTINGS = "etc/yum.repos.d/kernels.repo"


def build_all(spec: Path, scratch: Path, **macros: str) -> list[Path]:
    """All packages of a spec."""
    top = scratch / f"build-{len(list(scratch.iterdir()))}"
    defines = [word for name, value in {"_topdir": top, "_dbpath": top / "db", **macros}.items() for word in ("--define", f"{name} {value}")]
    run(["rpmbuild", "-bb", "--quiet", "--target=x86_64", *defines, spec], timeout=1800)
    return sorted(top.glob("RPMS/*/*.rpm"))


def build_kernel(scratch: Path, release: str) -> Path:
    """kernel-core 5.14.0 with a release like 362.18.1.el9_3."""
    return build_all(SPECS / "kernel-core.spec", scratch, kernel_build=release)[0]


def advisory(name: str, severity: str, cves: list[str], release: str, package: str = "kernel-core", version: str = "5.14.0") -> str:
    """A security advisory that is so old that no live patch is expected for it any more."""
    references = "".join(f'<reference id="{cve}" type="cve"/>' for cve in cves)
    return (f'<update type="security" status="final"><id>{name}</id><title>An update</title><severity>{severity}</severity>'
            f'<issued date="{date.today() - timedelta(days=40)} 08:00:00"/><references>{references}</references><pkglist><collection>'
            f'<package name="{package}" epoch="0" version="{version}" release="{release}" arch="x86_64"/></collection></pkglist></update>\n')


def publish(lab: Lab, scratch: Path, packages: list[Path], advisories: list[str]) -> None:
    """Replaces the repository on every node. dnf does not have its metadata yet."""
    folder = scratch / "repository"
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir()
    for package in packages:
        shutil.copy(package, folder)
    (scratch / "updateinfo.xml").write_text(f"<updates>\n{''.join(advisories)}</updates>\n")
    run(["createrepo_c", "--quiet", folder], timeout=600)
    run(["modifyrepo_c", scratch / "updateinfo.xml", folder / "repodata"], timeout=600)
    for index in range(1, lab.node_count + 1):
        shutil.rmtree(lab.disk(index) / FOLDER, ignore_errors=True)
        shutil.copytree(folder, lab.disk(index) / FOLDER)
        (lab.disk(index) / SETTINGS).write_text(f"[kernels]\nname=kernels\nbaseurl=file:///{FOLDER}\ngpgcheck=0\n")
        lab.on(index, "rm -rf /var/cache/dnf/*")
