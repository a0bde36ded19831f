"""What the tests of `check --deep` share between the node lab and the kernel lab."""

import json

# Each assumption, with a fault that breaks only that one, its repair, and the words that name it.
FAULTS = {
    "units": ("systemctl mask pcmk-kpatch-update", "systemctl unmask pcmk-kpatch-update", "pcmk-kpatch-update.service"),
    "reboot": ("sed -i 's/ ro /&nocluster /; s/\"ro /&nocluster /' /boot/grub*/grub.cfg", "sed -i 's/nocluster //' /boot/grub*/grub.cfg", "nocluster"),
    "boot-once": ("sed -i 's/save_env next_entry/true next_entry/' /boot/grub*/grub.cfg",
                  "sed -i 's/true next_entry/save_env next_entry/' /boot/grub*/grub.cfg", "reboot.no-way-back"),
    "trigger": ("mv /usr/libexec/pcmk-kpatch/triggers.lua /root", "mv /root/triggers.lua /usr/libexec/pcmk-kpatch", "kpatch.unguarded"),
    "download": ("rpm --query gpg-pubkey --queryformat '%{description}' >/root/key && rpm --erase gpg-pubkey", "rpm --import /root/key", "GPG check"),
}


def prove(lab, index: int = 1) -> dict:
    """Each proof by its id."""
    result = lab.on(index, ["pcmk-kpatch", "check", "--deep", "--json"], check=False, timeout=420)
    print(result.stdout, result.stderr)
    proofs = {proof["id"]: proof for proof in json.loads(result.stdout)["proofs"]}
    assert result.exit_code == (2 if with_state(proofs, "failed") else 0)
    return proofs


def with_state(proofs: dict, state: str) -> set:
    return {name for name, proof in proofs.items() if proof["state"] == state}


def plant_and_find_faults(lab, index: int = 1) -> None:
    for fault, _, _ in FAULTS.values():
        lab.on(index, fault, timeout=120)
    try:
        proofs = prove(lab, index)
    finally:
        for _, repair, _ in FAULTS.values():
            lab.on(index, repair, timeout=120)
    assert with_state(proofs, "failed") == set(FAULTS)
    for name, (_, _, words) in FAULTS.items():
        assert words in proofs[name]["why"] and proofs[name]["fix"]
