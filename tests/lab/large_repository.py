"""The metadata of a repository of RHEL's size, for bench/dnf. Only the packages that a node has installed exist."""

from __future__ import annotations

import gzip
import hashlib
import time
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from advisories import advisory
from nodelab.command import run
from packages import family_of

PACKAGES, ADVISORIES = 20_000, 10_000
# Each library has several versions. A node has some of the libraries, and a few of these are one version behind.
PREFIX, VERSIONS, INSTALLED, BEHIND = "library-of-", 5, 2000, 150
# The first kernel of each minor release. The node runs one of 9.3, so nearly half of all kernels are newer.
MINOR_RELEASES, KERNELS_IN_EACH = (70, 162, 284, 362, 427, 503), 35
# Every third kernel gets live patches.
PATCHED_EVERY, PATCHES_FOR_EACH = 3, 5
SYMBOLS, MODULES, CVES_IN_KERNEL = 10_000, 1000, 30
BESIDE = ("kernel", "kernel-core", "kernel-modules-core", "kernel-modules", "kernel-modules-extra", "kernel-devel", "kernel-debug",
          "kernel-debug-core", "kernel-debug-modules", "kernel-debug-modules-extra", "kernel-debug-devel", "kernel-uki-virt")
SINGLE = ("kernel-tools", "kernel-tools-libs", "kernel-headers", "kernel-devel-matched", "kernel-doc", "perf", "python3-perf", "bpftool")


@dataclass(frozen=True)
class Package:
    name: str
    version: str
    release: str
    # In days.
    age: int
    provides: str = ""
    requires: str = ""

    @property
    def file(self) -> Path:
        return Path(f"{self.name}-{self.version}-{self.release}.x86_64.rpm")


@dataclass(frozen=True)
class Erratum:
    packages: list[Package]
    severity: str
    cves: list[str]


def entry(name: str, version: str = "") -> str:
    """One dependency."""
    if not version:
        return f'<rpm:entry name="{name}"/>'
    number, _, release = version.partition("-")
    return f'<rpm:entry name="{name}" flags="EQ" epoch="0" ver="{number}"' + (f' rel="{release}"/>' if release else "/>")


def kernel_errata() -> Iterator[Erratum]:
    modules = "".join(entry(f"kmod(module{number}.ko)") for number in range(MODULES))
    for minor, first in enumerate(MINOR_RELEASES):
        # As on RHEL, kernel-core provides every symbol, so kernels are most of the metadata.
        symbols = "".join(entry(f"kernel(symbol_{number})", f"{number * 8 + minor:#010x}") for number in range(SYMBOLS))
        for step in range(KERNELS_IN_EACH):
            serial = minor * KERNELS_IN_EACH + step
            release = f"{first}.{8 + step}.1.el9_{minor}"
            age = 5 * (len(MINOR_RELEASES) * KERNELS_IN_EACH - serial)
            more = {"kernel-core": symbols, "kernel-modules-core": modules, "kernel-modules": modules}
            parts = [kernel_part(name, release, age, more.get(name, "")) for name in BESIDE]
            parts += [Package(name, "5.14.0", release, age) for name in SINGLE]
            yield Erratum(parts, "Moderate" if serial % 2 else "Important", [cve_of(serial, number) for number in range(CVES_IN_KERNEL)])
            if serial % PATCHED_EVERY == 0:
                yield from patch_errata(release, serial, age)


def cve_of(kernel: int, number: int) -> str:
    return f"CVE-2024-{10_000 + kernel * CVES_IN_KERNEL + number}"


def kernel_part(name: str, release: str, age: int, more: str) -> Package:
    uname = f"5.14.0-{release}.x86_64"
    provides = entry("installonlypkg(kernel)") + entry(f"{name}-uname-r", uname) + more
    if name == "kernel-core":
        return Package(name, "5.14.0", release, age, provides + entry("kernel-uname-r", uname), entry("kernel-modules-core-uname-r", uname))
    return Package(name, "5.14.0", release, age, provides, entry("kernel-uname-r", uname))


def patch_errata(release: str, serial: int, age: int) -> Iterator[Erratum]:
    """The empty package, and then patches with fixes of the next kernels."""
    uname = f"5.14.0-{release}.x86_64"
    provides = entry("kpatch-patch", uname) + entry("kpatch-patch", f"5.14.0-{release}")
    for number in range(PATCHES_FOR_EACH):
        package = Package(f"kpatch-patch-{family_of(uname)}", "1" if number else "0", f"{number}.el9", max(1, age - 10 * number),
                          provides, entry("kpatch") + entry("kernel-uname-r", uname))
        yield Erratum([package], "Important" if number else "", [cve_of(serial + number, 0)] if number else [])


def library(number: int, version: int) -> Package:
    needs = "".join(entry(name) for name in needs_of(number))
    return Package(f"{PREFIX}{number:04}", str(version), "1.el9", 100 * (VERSIONS - version) + 1, entry(f"lib{number}.so.1()(64bit)"), needs)


def needs_of(number: int) -> list[str]:
    return [f"lib{other}.so.1()(64bit)" for other in sorted({number // part for part in range(2, 10)} - {number})]


def all_errata() -> list[Erratum]:
    """Libraries fill the repository up to its size."""
    errata = list(kernel_errata())
    missing = PACKAGES - sum(len(erratum.packages) for erratum in errata)
    libraries = [library(number // VERSIONS, 1 + number % VERSIONS) for number in range(missing)]
    count = ADVISORIES - len(errata)
    for number in range(count):
        cves = [f"CVE-2025-{10_000 + number + more * count}" for more in range(3)] if number % 3 == 0 else []
        errata.append(Erratum(libraries[number::count], "Moderate" if cves else "", cves))
    return errata


def build_installed(scratch: Path) -> list[Path]:
    """The libraries that a node has, without files."""
    top = scratch / "libraries"
    top.mkdir()
    spec = "Name: libraries\nVersion: 1\nRelease: 1.el9\nSummary: x\nLicense: GPL-2.0-or-later\n%description\n"
    for number in range(INSTALLED):
        name = f"{PREFIX}{number:04}"
        needs = "".join(f"Requires: {need}\n" for need in needs_of(number))
        spec += (f"%package -n {name}\nSummary: x\nVersion: {VERSIONS - (number < BEHIND)}\nProvides: lib{number}.so.1()(64bit)\n{needs}"
                 f"%description -n {name}\n%files -n {name}\n")
    (top / "libraries.spec").write_text(spec)
    run(["rpmbuild", "-bb", "--quiet", "--target=x86_64", "--define", f"_topdir {top}", "--define", f"_dbpath {top}/db", top / "libraries.spec"],
        timeout=900)
    return list(top.glob("RPMS/*/*.rpm"))


def write_metadata(folder: Path) -> None:
    errata = all_errata()
    packages = [package for erratum in errata for package in erratum.packages]
    advisories = (advisory(f"RHSA-{number}", one.severity, one.cves, [package.file for package in one.packages], one.packages[0].age)
                  for number, one in enumerate(errata))
    index = (_write(folder, "primary", "metadata", map(_describe, packages)) + _write(folder, "filelists", "filelists", map(_list_files, packages))
             + _write(folder, "updateinfo", "updates", advisories))
    (folder / "repomd.xml").write_text(f"<repomd><revision>{int(time.time())}</revision>{index}</repomd>\n")


def _id_of(package: Package) -> str:
    return hashlib.sha256(package.file.name.encode()).hexdigest()


def _describe(package: Package) -> str:
    built = int(time.time()) - package.age * 86400
    return (f'<package type="rpm"><name>{package.name}</name><arch>x86_64</arch><version epoch="0" ver="{package.version}" rel="{package.release}"/>'
            f'<checksum type="sha256" pkgid="YES">{_id_of(package)}</checksum><summary>One of many</summary>'
            f'<time file="{built}" build="{built}"/><size package="1000000" installed="3000000" archive="3000000"/>'
            f'<location href="{package.file}"/><format>'
            f'<rpm:provides>{entry(package.name, f"{package.version}-{package.release}")}{package.provides}</rpm:provides>'
            f'<rpm:requires>{package.requires}</rpm:requires></format></package>\n')


def _list_files(package: Package) -> str:
    files = "".join(f"<file>/usr/share/{package.name}-{package.version}-{package.release}/file{number}</file>" for number in range(20))
    return (f'<package pkgid="{_id_of(package)}" name="{package.name}" arch="x86_64">'
            f'<version epoch="0" ver="{package.version}" rel="{package.release}"/>{files}</package>\n')


def _write(folder: Path, kind: str, root: str, elements: Iterable[str]) -> str:
    """Writes one file of the metadata. Returns its entry for the index."""
    path = folder / f"{kind}.xml.gz"
    with gzip.open(path, "wt", compresslevel=1) as file:
        file.write(f'<{root} xmlns:rpm="urn:rpm">\n')
        file.writelines(elements)
        file.write(f"</{root}>\n")
    return (f'<data type="{kind}"><checksum type="sha256">{hashlib.sha256(path.read_bytes()).hexdigest()}</checksum>'
            f'<location href="repodata/{path.name}"/><timestamp>{int(time.time())}</timestamp></data>')
