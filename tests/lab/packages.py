"""Packages of kernels and live patches like those of RHEL, and a repository for the dnf on the nodes."""

from __future__ import annotations

import shutil
import tempfile
import time
from pathlib import Path

from nodelab import Lab
from nodelab.command import run
from nodelab.inside import CHECKOUT
from nodelab.module import Module, make_module
from repositories import SignedFolder
from rhel import set_up_dnf

SPECS = Path(__file__).resolve().parent.parent / "PcmkKpatch.ToolTests/Specs"
# The nodes have the host's kernel. Its release may be no valid version for rpm, so the nodes report this one instead.
KERNEL = "5.14.0-362.8.1.el9_3.x86_64"
NAME = "kpatch-patch-5_14_0-362_8_1"
PROGRAMS = CHECKOUT / "out/portable"
TRACE = "/var/lib/scriptlets-ran"
# The packages of a kernel that a node has installed.
KERNEL_PARTS = ("kernel", "kernel-core", "kernel-modules-core", "kernel-modules-extra", "kernel-tools")


def build(scratch: Path, spec: str, **macros) -> Path:
    """Builds a package of one of the tests' specs."""
    return build_all(scratch, spec, **macros)[0]


def build_all(scratch: Path, spec: str, age: int = 0, **macros) -> list[Path]:
    """All packages of a spec. They say that they were built `age` days ago."""
    top = Path(tempfile.mkdtemp(dir=scratch))
    return _rpmbuild(top, SPECS / f"{spec}.spec", {"kernel_release": KERNEL, **macros}, age)


def build_kernel(scratch: Path, release: str, **macros) -> list[Path]:
    """The KERNEL_PARTS of the kernel with that release, as uname prints it."""
    files = build_all(scratch, "kernel", kernel_build=release.partition("-")[2].removesuffix(".x86_64"), **macros)
    return [file for file in files if file.name.rsplit("-", 2)[0] in KERNEL_PARTS]


def build_base(scratch: Path, kernel: str = KERNEL, age: int = 0) -> list:
    """The packages that a live patch requires."""
    return [*build_kernel(scratch, kernel, age=age), build(scratch, "other", other="kpatch", other_version="0.9.7"),
            build(scratch, "other", other="bash", other_version="5", more="Provides: /bin/sh")]


def family_of(release: str) -> str:
    """The kernel's part in the names of its live patches, for example 5_14_0-362_8_1."""
    return release.partition(".el")[0].replace(".", "_")


def build_empty_patch(scratch: Path, release: str, **macros) -> Path:
    """The package 0-0, with which Red Hat announces that a kernel will get live patches."""
    return build(scratch, "kpatch-patch", empty=1, patch_version=0, patch_release=0, patch_dist="el9", family=family_of(release),
                 kernel_release=release, **macros)


def build_patch(scratch: Path, number: int, family: str = "5_14_0-362_8_1", behaviour: str = "", **macros) -> tuple:
    """A live patch: its module, and its package."""
    module = make_module(f"kpatch-{family}-1-{number}.ko", vermagic=macros.get("kernel_release", KERNEL), behaviour=behaviour)
    path = scratch / module.file_name
    path.write_bytes(module.content)
    return module, build(scratch, "kpatch-patch", module=path, patch_release=number, family=family, **macros)


def build_product(scratch: Path, **macros) -> Path:
    """Our own RPM, of the checkout and the programs of `make portable`. Unlike `make rpm`, this takes only seconds."""
    top = Path(tempfile.mkdtemp(dir=scratch))
    (top / "SOURCES").mkdir()
    version = run([PROGRAMS / "pcmk-kpatch", "--version"]).stdout.strip()
    name = f"pcmk-kpatch-{version}"
    run(["tar", "-C", CHECKOUT, "-cf", top / f"SOURCES/{name}.tar.gz", f"--transform=s:^:{name}/:",
         "Makefile", "Directory.Build.props", "LICENSE", "CHANGELOG.md", "docs", "rpm"])
    run(["tar", "-C", PROGRAMS, "-cf", top / f"SOURCES/{name}-prebuilt-x86_64.tar.gz", "--exclude=./native", "--transform=s:^[.]:out:", "."])
    # rpm/build explains the last one.
    settings = {"product_version": version, "_with_prebuilt": 1, "_binary_payload": "w0.gzdio",
                "__brp_compress": "/bin/bash /usr/lib/rpm/brp-compress"}
    return _rpmbuild(top, CHECKOUT / "rpm/pcmk-kpatch.spec", {**settings, **macros})[0]


def _rpmbuild(top: Path, spec: Path, macros: dict, age: int = 0) -> list[Path]:
    macros = {"_topdir": top, "_dbpath": top / "db", "use_source_date_epoch_as_buildtime": int(age > 0), **macros}
    defines = [word for name, value in macros.items() for word in ("--define", f"{name} {value}")]
    date = ["env", f"SOURCE_DATE_EPOCH={int(time.time()) - age * 86400}"] if age else []
    run([*date, "rpmbuild", "-bb", "--quiet", "--nodeps", "--target=x86_64", *defines, spec], timeout=600)
    return sorted(file for file in top.glob("RPMS/*/*.rpm") if "debuginfo" not in file.name)


class Repository:
    """One repository, the same on every node."""

    def __init__(self, lab: Lab):
        self._lab = lab
        self._nodes = range(1, lab.machine_count + 1)
        self._signed = SignedFolder("patches")
        self._scratch = self._signed.scratch

    def prepare(self) -> None:
        """Makes the nodes report a RHEL kernel, and installs the packages that a live patch requires."""
        self._signed.add(*build_base(self._scratch))
        for index in self._nodes:
            set_up_dnf(self._lab.disk(index))
            self._signed.subscribe(self._lab, index)
            self._lab.on(index, "rpm --upgrade --replacepkgs --noscripts --nodeps /srv/patches/*.rpm")
            self._lab.on(index, f"echo {KERNEL} >/run/osrelease && mount --bind /run/osrelease /proc/sys/kernel/osrelease")
            # All modules are made for that kernel, but the simulated kernel has the host's release.
            self._lab.kernel(index, vermagic="lax")

    def undo(self) -> None:
        for index in self._nodes:
            self._lab.on(index, "umount /proc/sys/kernel/osrelease; systemctl disable --now lab-web.socket lab-web.service; "
                                "rm -rf /srv/patches /etc/yum.repos.d /etc/dnf/vars/releasever /etc/ld.so.preload /var/cache/dnf/* "
                                f"/run/pcmk-kpatch/package {TRACE}; rpm --query --all | grep '^{NAME}' | xargs -r rpm --erase --noscripts", check=False)
        self._signed.remove()

    def offer(self, number: int, **macros) -> Module:
        """Adds one more patch to the repository. Returns the module in its package."""
        module, package = build_patch(self._scratch, number, **macros)
        self._publish(package)
        return module

    def advise(self, advisories: list[str], *packages: Path) -> None:
        """Replaces the advisories, and adds the packages. dnf has no metadata afterwards."""
        self._signed.advisories = advisories
        self._publish(*packages)
        for index in self._nodes:
            self._lab.on(index, "rm -rf /var/cache/dnf/*")

    def install_product(self) -> None:
        """Installs our RPM over the product on the nodes. rpm does not know the Debian packages that it requires."""
        package = build_product(self._scratch)
        for index in self._nodes:
            shutil.copy(package, self._lab.disk(index) / "root")
            self._lab.on(index, ["rpm", "--upgrade", "--nodeps", f"/root/{package.name}"], timeout=180)

    def offer_other(self, name: str) -> None:
        self._publish(build(self._scratch, "other", other=name, other_version="1"))

    def take_back(self, module: Module) -> None:
        """Removes that patch from the repository."""
        number = module.name.rpartition("_")[2]
        self._signed.take_back(f"{NAME}-1-{number}.*.rpm")
        self._publish()

    def installed(self, index: int) -> list:
        return [name for name in self._lab.on(index, "rpm --query --all").stdout.split() if name.startswith(NAME)]

    def scriptlets(self, index: int) -> str:
        """The scriptlets that ran on that node."""
        return self._lab.on(index, f"cat {TRACE}", check=False).stdout

    def _publish(self, *files: Path) -> None:
        self._signed.add(*files)
        for index in self._nodes:
            self._signed.publish(self._lab, index)
