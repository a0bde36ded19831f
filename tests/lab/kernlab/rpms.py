"""Debian's kernels and the lab's live patches as RPMs like RHEL's, and a signed repository of them."""

from __future__ import annotations

import re
import shutil
import tempfile
from pathlib import Path

from nodelab.command import run
from nodelab.places import SOURCE

from .kernel import module_files
from .modules import KernelModules, stem
from .trees import kernel_release

SPECS = SOURCE / "specs"

# depmod reads these, and makes the other lists.
MODULE_LISTS = ("modules.builtin", "modules.builtin.modinfo", "modules.order")


def build_kernel(tree: Path, target: Path) -> None:
    """Packs the kernel of a tree into that folder, with only the modules that a machine needs."""
    kernel = kernel_release(tree)
    installed = tree / "usr/lib/modules" / kernel
    modules = [path.relative_to(installed) for path in module_files(tree, kernel)]
    built_in = [Path(path) for path in (installed / "modules.builtin").read_text().split()]
    kmods = " ".join(f"kmod({path.name.split('.')[0]}.ko)" for path in modules + built_in)
    with tempfile.TemporaryDirectory() as folder:
        for path in (*modules, *MODULE_LISTS):
            Path(folder, path).parent.mkdir(parents=True, exist_ok=True)
            shutil.copy(installed / path, Path(folder, path))
        shutil.copy(tree / f"boot/vmlinuz-{kernel}", Path(folder, "vmlinuz"))
        _build("kernel", target, uname=kernel, kernel_version=version_of(kernel), source_folder=folder, kmods=kmods)


def version_of(kernel: str) -> str:
    """The version of a kernel's packages: 6.12.107+deb13 for 6.12.107+deb13-amd64. It may not have a hyphen."""
    return re.sub("-amd64$", "", kernel).replace("-", ".")


def build_patch(modules: KernelModules, target: Path) -> None:
    """Packs the live patch `first` into that folder."""
    family = stem(modules.kernel).removeprefix("kpatch-")
    _build("kpatch-patch", target, uname=modules.kernel, family=family, module=modules.file("first"))


def build_userland(target: Path) -> None:
    _build("userland", target)


def make_repository(folder: Path) -> None:
    """Signs the packages in the folder with a new key, and adds the metadata. The public key is in the file `key`."""
    with tempfile.TemporaryDirectory() as home:
        gpg = ["gpg", "--homedir", home, "--batch", "--quiet"]
        try:
            run([*gpg, "--passphrase", "", "--quick-gen-key", "Tests <tests@invalid>", "rsa2048", "sign", "never"])
            (folder / "key").write_text(run([*gpg, "--armor", "--export"]).stdout)
            signer = _define({"__gpg": "/usr/bin/gpg", "_gpg_name": "Tests", "_gpg_path": home})
            run(["rpmsign", *signer, "--addsign", *folder.glob("*.rpm")], timeout=600)
        finally:
            run(["gpgconf", "--homedir", home, "--kill", "all"])
    run(["createrepo_c", "--quiet", folder], timeout=600)


def _build(spec: str, target: Path, **macros) -> None:
    target.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory() as top:
        defines = _define({"_topdir": top, "_dbpath": f"{top}/db", **macros})
        run(["rpmbuild", "-bb", "--quiet", "--nodeps", "--target=x86_64", *defines, SPECS / f"{spec}.spec"], timeout=600)
        for file in Path(top).glob("RPMS/*/*.rpm"):
            shutil.copy(file, target)


def _define(macros: dict) -> list:
    return [word for name, value in macros.items() for word in ("--define", f"{name} {value}")]
