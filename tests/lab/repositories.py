"""Repositories like Red Hat's: signed packages and their advisories, over HTTP.

Never use file:// in a test. dnf downloads nothing from such a repository, so it has nothing to cache or to delete."""

from __future__ import annotations

import shutil
import tempfile
from pathlib import Path

from nodelab import Lab
from nodelab.command import run
from nodelab.places import replace_file
from rhel import write

NODE_SERVER = "http://127.0.0.1:8080"


def settings(name: str, server: str = NODE_SERVER) -> str:
    """As in redhat.repo. Without a refresh, dnf does not see a new package for a day."""
    return f"[{name}]\nname={name}\nbaseurl={server}/{name}\ngpgcheck=1\ngpgkey=file:///etc/pki/rpm-gpg/{name}\nmetadata_expire=86400\n"


class SignedFolder:
    """A repository, and the key with which its packages are signed. Each node serves its own copy on loopback."""

    def __init__(self, name: str):
        self.name = name
        self.scratch = Path(tempfile.mkdtemp(prefix=f"lab-{name}-"))
        self.folder = self.scratch / "offered"
        self.folder.mkdir()
        # The next call of add() puts them into the metadata.
        self.advisories: list[str] = []
        self._home = self.scratch / "gnupg"
        self._home.mkdir(mode=0o700)
        self._gpg("--passphrase", "", "--quick-gen-key", "Tests <tests@invalid>", "rsa2048", "sign", "never")
        self.key = self._gpg("--armor", "--export")

    def remove(self) -> None:
        run(["gpgconf", "--homedir", self._home, "--kill", "all"])
        shutil.rmtree(self.scratch)

    def add(self, *files: Path, signed: bool = True) -> None:
        copies = [shutil.copy(file, self.folder) for file in files]
        if copies and signed:
            self.sign(*copies)
        run(["createrepo_c", "--quiet", "--no-database", self.folder], timeout=600)
        if self.advisories:
            file = self.scratch / "updateinfo.xml"
            file.write_text(f"<updates>\n{''.join(self.advisories)}</updates>\n")
            run(["modifyrepo_c", file, self.folder / "repodata"], timeout=600)

    def sign(self, *files: Path) -> None:
        run(["rpmsign", "--define", "__gpg /usr/bin/gpg", "--define", "_gpg_name Tests", "--define", f"_gpg_path {self._home}", "--addsign", *files],
            timeout=1800)

    def take_back(self, pattern: str) -> None:
        for file in self.folder.glob(pattern):
            file.unlink()
        self.add()

    def subscribe(self, lab: Lab, index: int) -> None:
        """The node's dnf uses the repository, and its rpm trusts the key."""
        self.publish(lab, index)
        write(lab.disk(index), f"etc/pki/rpm-gpg/{self.name}", self.key)
        write(lab.disk(index), f"etc/yum.repos.d/{self.name}.repo", settings(self.name))
        lab.on(index, f"systemctl enable --now lab-web.socket && rpm --import /etc/pki/rpm-gpg/{self.name}")

    def publish(self, lab: Lab, index: int) -> None:
        """Updates the node's copy. The index comes last and old metadata stays, because dnf may be reading it."""
        target = lab.disk(index) / "srv" / self.name
        (target / "repodata").mkdir(parents=True, exist_ok=True)
        for file in sorted(filter(Path.is_file, self.folder.rglob("*")), key=lambda file: file.name == "repomd.xml"):
            replace_file(target / file.relative_to(self.folder), file.read_bytes())
        for file in target.glob("*.rpm"):
            if not (self.folder / file.name).exists():
                file.unlink()

    def _gpg(self, *arguments: str) -> str:
        return run(["gpg", "--homedir", self._home, "--batch", "--quiet", *arguments]).stdout
