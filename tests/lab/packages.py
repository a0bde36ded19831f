"""Packages of live patches like those of RHEL, in a repository on the nodes' disks, for the dnf on the nodes."""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

from kernlab.image import KPATCH_FILES
from kernlab.trees import kpatch_tree
from nodelab import Lab
from nodelab.command import run
from nodelab.inside import CHECKOUT
from nodelab.module import Module, make_module

SPECS = Path(__file__).resolve().parent.parent / "PcmkKpatch.ToolTests/Specs"
# The nodes have the host's kernel. Its release may be no valid version for rpm, so the nodes report this one instead.
KERNEL = "5.14.0-362.8.1.el9_3.x86_64"
NAME = "kpatch-patch-5_14_0-362_8_1"
PROGRAMS = CHECKOUT / "out/portable"
TRACE = "/var/lib/scriptlets-ran"


def build(scratch: Path, spec: str, **macros) -> Path:
    """Builds a package of one of the tests' specs."""
    top = Path(tempfile.mkdtemp(dir=scratch))
    return _rpmbuild(top, SPECS / f"{spec}.spec", {"kernel_release": KERNEL, **macros})


def build_base(scratch: Path, kernel: str = KERNEL) -> list:
    """The packages that a live patch requires."""
    return [build(scratch, "other", other="kernel-core", other_version="5.14.0", more=f"Provides: kernel-uname-r = {kernel}"),
            build(scratch, "other", other="kpatch", other_version="0.9.7"),
            build(scratch, "other", other="bash", other_version="5", more="Provides: /bin/sh")]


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
         "Makefile", "Directory.Build.props", "LICENSE", "docs", "rpm"])
    run(["tar", "-C", PROGRAMS, "-cf", top / f"SOURCES/{name}-prebuilt-x86_64.tar.gz", "--exclude=./native", "--transform=s:^[.]:out:", "."])
    # rpm/build explains the last one.
    settings = {"product_version": version, "_with_prebuilt": 1, "_binary_payload": "w0.gzdio",
                "__brp_compress": "/bin/bash /usr/lib/rpm/brp-compress"}
    return _rpmbuild(top, CHECKOUT / "rpm/pcmk-kpatch.spec", {**settings, **macros})


def _rpmbuild(top: Path, spec: Path, macros: dict) -> Path:
    defines = [word for name, value in {"_topdir": top, "_dbpath": top / "db", **macros}.items() for word in ("--define", f"{name} {value}")]
    run(["rpmbuild", "-bb", "--quiet", "--nodeps", "--target=x86_64", *defines, spec], timeout=600)
    return next(file for file in top.glob("RPMS/*/*.rpm") if "debuginfo" not in file.name)


def make_like_rhel(root: Path) -> None:
    """Gives a node what the scriptlets of a live patch meet on RHEL: the real kpatch utility, bash as sh, and its kernel."""
    for name in KPATCH_FILES:
        shutil.copy(kpatch_tree() / name, root / name)
    (root / "usr/bin/sh.new").symlink_to("bash")
    (root / "usr/bin/sh.new").rename(root / "usr/bin/sh")
    # This folder comes first in every PATH.
    uname = root / "usr/sbin/uname"
    uname.write_text('#!/bin/dash\n[ "$*" != -r ] || exec cat /proc/sys/kernel/osrelease\nexec /usr/bin/uname "$@"\n')
    uname.chmod(0o755)


class Repository:
    """One repository, the same on every node."""

    def __init__(self, lab: Lab):
        self._lab = lab
        self._nodes = range(1, lab.machine_count + 1)
        self._scratch = Path(tempfile.mkdtemp(prefix="lab-packages-"))
        self._offered = self._scratch / "offered"
        self._offered.mkdir()

    def prepare(self) -> None:
        """Makes the nodes report a RHEL kernel, and installs the packages that a live patch requires."""
        base = build_base(self._scratch)
        for index in self._nodes:
            self._write(index, "etc/rpm/macros", "%_dbpath /var/lib/rpm\n")
            self._write(index, "etc/dnf/vars/releasever", "9\n")
            self._write(index, "etc/yum.repos.d/patches.repo",
                        "[patches]\nname=patches\nbaseurl=file:///srv/patches\ngpgcheck=0\nmetadata_expire=0\n")
            for file in base:
                self._copy(index, file, "srv/base")
            self._lab.on(index, "rpm --upgrade --replacepkgs --noscripts --nodeps /srv/base/*.rpm")
            self._lab.on(index, f"echo {KERNEL} >/run/osrelease && mount --bind /run/osrelease /proc/sys/kernel/osrelease")
            # All modules are made for that kernel, but the simulated kernel has the host's release.
            self._lab.kernel(index, vermagic="lax")

    def undo(self) -> None:
        for index in self._nodes:
            self._lab.on(index, "umount /proc/sys/kernel/osrelease; rm -rf /srv/patches /srv/base /etc/yum.repos.d /etc/dnf/vars/releasever "
                                f"/run/pcmk-kpatch/package {TRACE}; rpm --query --all | grep '^{NAME}' | xargs -r rpm --erase --noscripts", check=False)
        shutil.rmtree(self._scratch)

    def offer(self, number: int, **macros) -> Module:
        """Adds one more patch to the repository. Returns the module in its package."""
        module, package = build_patch(self._scratch, number, **macros)
        self._publish(package)
        return module

    def install_product(self) -> None:
        """Installs our RPM over the product on the nodes. rpm does not know the Debian packages that it requires."""
        package = build_product(self._scratch)
        for index in self._nodes:
            self._copy(index, package, "srv/base")
            self._lab.on(index, ["rpm", "--upgrade", "--nodeps", f"/srv/base/{package.name}"], timeout=180)

    def offer_other(self, name: str) -> None:
        self._publish(build(self._scratch, "other", other=name, other_version="1"))

    def take_back(self, module: Module) -> None:
        """Removes that patch from the repository."""
        number = module.name.rpartition("_")[2]
        for file in self._offered.glob(f"{NAME}-1-{number}.*.rpm"):
            file.unlink()
        self._publish()

    def installed(self, index: int) -> list:
        return [name for name in self._lab.on(index, "rpm --query --all").stdout.split() if name.startswith(NAME)]

    def scriptlets(self, index: int) -> str:
        """The scriptlets that ran on that node."""
        return self._lab.on(index, f"cat {TRACE}", check=False).stdout

    def _publish(self, *files: Path) -> None:
        for file in files:
            shutil.copy(file, self._offered)
        run(["createrepo_c", "--quiet", self._offered])
        for index in self._nodes:
            target = self._lab.disk(index) / "srv/patches"
            shutil.rmtree(target, ignore_errors=True)
            shutil.copytree(self._offered, target)

    def _write(self, index: int, path: str, text: str) -> None:
        file = self._lab.disk(index) / path
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(text)

    def _copy(self, index: int, file: Path, folder: str) -> None:
        target = self._lab.disk(index) / folder
        target.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, target)
