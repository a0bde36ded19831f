"""The cluster network: a namespace for each node and one for the switch, without access to the host's network."""

from __future__ import annotations

import json

from .command import run
from .errors import LabError

SUBNET = "10.77.0"
# For a service that moves between the nodes, and for its clients on the switch.
SERVICE_ADDRESS, CLIENT_ADDRESS = f"{SUBNET}.100", f"{SUBNET}.200"


def address(index: int) -> str:
    return f"{SUBNET}.{index}"


class Network:
    def __init__(self, lab_name: str):
        self._switch = f"pkl.{lab_name}.switch"
        self._lab_prefix = f"pkl.{lab_name}."

    def node_namespace(self, index: int) -> str:
        return f"{self._lab_prefix}{index}"

    def create(self, nodes: int) -> None:
        run(["ip", "netns", "add", self._switch])
        # Multicast snooping needs a querier, and there is none. A listening phase would only delay the first start.
        run(["ip", "-n", self._switch, "link", "add", "switch", "type", "bridge",
             "stp_state", "0", "forward_delay", "0", "mcast_snooping", "0"])
        run(["ip", "-n", self._switch, "link", "set", "switch", "up"])
        for index in range(1, nodes + 1):
            inside = self.node_namespace(index)
            port = self._port(index)
            run(["ip", "netns", "add", inside])
            run(["ip", "-n", inside, "link", "set", "lo", "up"])
            run(["ip", "-n", self._switch, "link", "add", port, "type", "veth",
                 "peer", "name", "eth0", "netns", inside])
            run(["ip", "-n", self._switch, "link", "set", port, "master", "switch", "up"])
            run(["ip", "-n", inside, "addr", "add", f"{address(index)}/24", "dev", "eth0"])
            run(["ip", "-n", inside, "link", "set", "eth0", "up"])

    def remove(self) -> None:
        listed = run(["ip", "-j", "netns", "list"]).stdout.strip()
        for entry in json.loads(listed or "[]"):
            if entry["name"].startswith(self._lab_prefix):
                run(["ip", "netns", "del", entry["name"]])

    def remove_service_addresses(self, index: int) -> None:
        """The namespace outlives its node, and would still answer for them. It is missing if `up` was killed early."""
        run(["ip", "-n", self.node_namespace(index), "-4", "addr", "flush", "dev", "eth0", "secondary"], check=False)

    def connect_client(self) -> list:
        """Gives the switch an address. Returns the words that run a command there, where no node's crash ends it."""
        run(["ip", "-n", self._switch, "addr", "replace", f"{CLIENT_ADDRESS}/24", "dev", "switch"])
        return ["ip", "netns", "exec", self._switch]

    def cut(self, index: int) -> None:
        run(["ip", "-n", self._switch, "link", "set", self._port(index), "down"])

    def mend(self, index: int) -> None:
        run(["ip", "-n", self._switch, "link", "set", self._port(index), "up"])

    def is_cut(self, index: int) -> bool:
        shown = run(["ip", "-j", "-n", self._switch, "link", "show", "dev", self._port(index)]).stdout
        try:
            return "UP" not in json.loads(shown)[0]["flags"]
        except (ValueError, LookupError):
            raise LabError(f"ip: unexpected answer: {shown[:200]}") from None

    @staticmethod
    def _port(index: int) -> str:
        return f"port{index}"
