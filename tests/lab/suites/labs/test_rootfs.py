"""A new tree reuses the host's lists of packages. Without that, make demo may download more than 150 MB."""

from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from threading import Thread

import pytest

from nodelab import rootfs
from nodelab.command import run

# $1 is the mirror's folder. Its only package gets the version $2, which is also the day of the release.
PUBLISH = r"""
cd "$1"
rm -f *.deb
mkdir -p package/DEBIAN dists/bookworm/main/binary-all
chmod 755 package/DEBIAN
echo "$2" >package/version
printf '%s\n' "Package: sample" "Version: $2" "Architecture: all" "Maintainer: lab" "Description: sample" \
    >package/DEBIAN/control
deb=sample_$2.deb list=main/binary-all/Packages day=2020-01-$2
dpkg-deb --build package "$deb"
checksum() { sha256sum "$1" | cut -c 1-64; }
printf '%s\n' "Filename: $deb" "Size: $(stat -c %s "$deb")" "SHA256: $(checksum "$deb")" |
    cat package/DEBIAN/control - >dists/bookworm/$list
cd dists/bookworm
printf '%s\n' "Codename: bookworm" "Date: $(date -Ru -d "$day")" "Architectures: all" "Components: main" \
    "SHA256:" " $(checksum $list) $(stat -c %s $list) $list" | gpg --clearsign >InRelease
touch -d "$day" InRelease $list
"""


class Handler(SimpleHTTPRequestHandler):
    def log_request(self, code="-", size="-"):
        if code == 200:
            self.server.downloads.append(Path(self.path).name)


class Mirror(ThreadingHTTPServer):
    """A signed apt repository on the loopback interface."""

    def __init__(self, folder: Path):
        super().__init__(("127.0.0.1", 0), partial(Handler, directory=folder))
        self.folder = folder
        self.downloads = []
        self.source = f"deb [signed-by={folder}/key.gpg] http://127.0.0.1:{self.server_port} bookworm main"
        run(["gpg", "--batch", "--passphrase=", "--quick-generate-key", "lab", "ed25519"])
        run(["gpg", "--output", folder / "key.gpg", "--export"])

    def publish(self, version: str) -> None:
        run(["sh", "-ec", PUBLISH, "sh", self.folder, version])


@pytest.fixture
def mirror(tmp_path, monkeypatch):
    """The host's only source of packages. The host has no lists yet."""
    monkeypatch.setenv("GNUPGHOME", str(tmp_path))
    monkeypatch.setenv("PCMK_KPATCH_LAB", str(tmp_path))
    monkeypatch.setenv("no_proxy", "127.0.0.1")
    monkeypatch.setattr(rootfs, "HOST_LISTS", tmp_path / "lists")
    with Mirror(tmp_path) as mirror:
        monkeypatch.setattr(rootfs, "debian_sources", lambda _release: [mirror.source])
        Thread(target=mirror.serve_forever, daemon=True).start()
        mirror.publish("1")
        yield mirror
        mirror.shutdown()
    run(["gpgconf", "--kill", "gpg-agent"])


def update_host_lists(mirror: Mirror, compressed: bool) -> None:
    rootfs.HOST_LISTS.mkdir()
    sources = mirror.folder / "sources.list"
    sources.write_text(f"{mirror.source}\n")
    # With its own Dir, apt neither reads the machine's settings nor runs its hooks.
    settings = mirror.folder / "apt.conf"
    settings.write_text(f'Dir "{mirror.folder}"; Dir::Etc ""; Dir::State ""; Dir::Cache "{mirror.folder}";\n'
                        f'APT::Sandbox::User "root"; Acquire::GzipIndexes "{compressed}";\n')
    run(["env", f"APT_CONFIG={settings}", "apt-get", "update", "--error-on=any"])
    mirror.downloads.clear()


def version_in_new_tree() -> str:
    tree = rootfs.ensure_tree(rootfs.Tree("sample", "bookworm", ("sample",), variant="extract"))
    return (tree / "version").read_text().strip()


# Debian's container images compress their lists.
@pytest.mark.parametrize("compressed", (False, True))
def test_current_lists_are_not_downloaded_again(mirror, compressed):
    update_host_lists(mirror, compressed)

    assert version_in_new_tree() == "1"
    assert mirror.downloads == ["sample_1.deb"]


@pytest.mark.parametrize("compressed", (False, True))
def test_outdated_lists_are_replaced(mirror, compressed):
    update_host_lists(mirror, compressed)
    mirror.publish("2")

    assert version_in_new_tree() == "2"


def test_missing_lists_are_downloaded(mirror):
    assert version_in_new_tree() == "1"
