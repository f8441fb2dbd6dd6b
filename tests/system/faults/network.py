"""Simulates machines as network namespaces on one bridge, each with a firewall of its own.

The process must already run in private network and mount namespaces, so that nothing here is
visible outside, and everything disappears when the process ends.
"""

from pathlib import Path

from processes import run

SUBNET = "10.0.0"


class Network:
    """The machines of one lab, by name. The lab's own process can reach all of them."""

    def __init__(self):
        self._numbers = {}
        self._next_number = 2
        Path("/run/netns").mkdir(exist_ok=True)
        run("mount", "-t", "tmpfs", "tmpfs", "/run/netns")
        # The bridge would otherwise change its hardware address as machines are added.
        _configure(
            "link set lo up",
            "link add bridge0 address 02:00:00:00:00:01 type bridge",
            f"addr add {SUBNET}.1/24 dev bridge0",
            "link set bridge0 up",
        )

    def __contains__(self, name):
        return name in self._numbers

    def add(self, name):
        """Adds a machine with a new address. It takes the name over from any earlier machine."""
        number = self._numbers[name] = self._next_number
        self._next_number += 1
        _configure(
            f"netns add machine{number}",
            f"link add port{number} type veth peer name eth0 netns machine{number}",
            f"link set port{number} master bridge0 up",
        )
        _configure(
            "link set lo up",
            f"addr add {self.address(name)}/24 dev eth0",
            "link set eth0 up",
            prefix=self.prefix(name),
        )
        self._firewall(name, "add table ip lab")
        self._firewall(name, "add chain ip lab input { type filter hook input priority 0; }")

    def address(self, name):
        return f"{SUBNET}.{self._numbers[name]}"

    def prefix(self, name):
        """Returns the words that make a command run on the machine."""
        return ["nsenter", f"--net=/run/netns/machine{self._numbers[name]}"]

    def block(self, sources, targets, action="drop"):
        """Applies an nftables action to the packets from the sources to the targets."""
        addresses = ", ".join(self.address(name) for name in sources)
        for target in targets:
            self._firewall(target, f"add rule ip lab input ip saddr {{ {addresses} }} {action}")

    def cut(self, one_side, other_side, action="drop"):
        self.block(one_side, other_side, action)
        self.block(other_side, one_side, action)

    def heal(self):
        for name in self._numbers:
            self._firewall(name, "flush chain ip lab input")

    def shrink_buffers(self, name):
        """Keeps the machine's TCP buffers from growing beyond 128 KiB."""
        files = ["/proc/sys/net/ipv4/tcp_rmem", "/proc/sys/net/ipv4/tcp_wmem"]
        run(*self.prefix(name), "tee", *files, input="4096 65536 131072\n")

    def unplug(self, name):
        run("ip", "link", "set", f"port{self._numbers[name]}", "down")

    def plug_in(self, name):
        run("ip", "link", "set", f"port{self._numbers[name]}", "up")

    def _firewall(self, name, command):
        run(*self.prefix(name), "nft", "-f", "-", input=command + "\n")


def _configure(*commands, prefix=()):
    run(*prefix, "ip", "-batch", "-", input="\n".join(commands) + "\n")
