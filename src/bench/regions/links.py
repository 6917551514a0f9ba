"""Links between regions, on one Linux machine.

Each node has a network namespace with a TUN device. A relay process delays, paces and drops the IP
packets between them, so TCP behaves as it does on a real link. Host 0 is the caller's namespace,
which has the chain and the apps, and is beside every node.
"""

import asyncio
import contextlib
import ctypes
import fcntl
import multiprocessing
import os
import random
import struct
import subprocess
from collections import defaultdict
from dataclasses import dataclass

HOSTS = 5
TUNSETIFF = 0x400454CA
IFF_TUN_WITHOUT_HEADER = 0x1001
MAX_QUEUE_SECONDS = 0.2


@dataclass(frozen=True)
class Distance:
    """A round-trip time in seconds, and the bandwidth of each node's line in each direction."""

    round_trip: float
    megabits: float


class _Shared(ctypes.Structure):
    _fields_ = (
        ("round_trip", ctypes.c_double),
        ("megabits", ctypes.c_double),
        ("silent_host", ctypes.c_int),
        ("received", ctypes.c_int64 * HOSTS),
    )


def address(host: int) -> str:
    """Returns an address that exists only in these namespaces."""
    return f"10.77.0.{host + 1}"


class Links:
    """Creates the hosts. Only a process in a network namespace of its own may do that."""

    def __init__(self, stack: contextlib.ExitStack, loss: float) -> None:
        self._loss = loss
        self._shared = multiprocessing.RawValue(_Shared, 0, 0, -1)
        self._holders = [os.getpid()] + [self._hold_namespace(stack) for _ in range(1, HOSTS)]
        self._devices = [self._add_device(host) for host in range(HOSTS)]
        self._free_at: dict[tuple[str, int], float] = defaultdict(float)
        multiprocessing.get_context("fork").Process(target=self._relay, daemon=True).start()

    def prefix(self, host: int) -> list[str]:
        """Returns the start of a command line that runs on a host."""
        return ["nsenter", "--net", "--target", str(self._holders[host])]

    def spread(self, distance: Distance | None) -> None:
        """Sets the distance between all nodes. None puts them side by side."""
        if distance:
            self._shared.megabits = distance.megabits
        self._shared.round_trip = distance.round_trip if distance else 0

    def silence(self, host: int | None) -> None:
        """Drops all packets to one host, or ends that."""
        self._shared.silent_host = -1 if host is None else host

    def megabytes(self, host: int | None = None) -> float:
        """Returns the traffic between nodes so far, or the part that went to one of them."""
        received = self._shared.received
        return float(sum(received) if host is None else received[host]) / 1e6

    @staticmethod
    def _hold_namespace(stack: contextlib.ExitStack) -> int:
        command = ["unshare", "--net", "sh", "-c", "echo; exec cat"]
        holder = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE)
        stack.callback(holder.kill)
        assert holder.stdout and holder.stdout.readline(), "unshare failed"
        return holder.pid

    def _add_device(self, host: int) -> int:
        name = f"region{host}"
        device = os.open("/dev/net/tun", os.O_RDWR | os.O_NONBLOCK)
        fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH", name.encode(), IFF_TUN_WITHOUT_HEADER))
        subprocess.check_call(["ip", "link", "set", name, "netns", str(self._holders[host])])
        for step in (
            "link set lo up",
            f"link set {name} up txqueuelen 10000",
            f"address add {address(host)} dev {name}",
            f"route add 10.77.0.0/24 dev {name} congctl cubic",
        ):
            subprocess.check_call([*self.prefix(host), "ip", *step.split()])
        return device

    def _relay(self) -> None:
        loop = asyncio.new_event_loop()
        for host, device in enumerate(self._devices):
            loop.add_reader(device, self._forward, loop, host)
        loop.run_forever()

    def _forward(self, loop: asyncio.AbstractEventLoop, source: int) -> None:
        with contextlib.suppress(BlockingIOError):
            for _ in range(32):
                packet = os.read(self._devices[source], 2048)
                target = packet[19] - 1
                is_for_host = packet[0] >> 4 == 4 and 0 <= target < HOSTS
                if not is_for_host or target == self._shared.silent_host:
                    continue
                if not (source and target and self._shared.round_trip):
                    os.write(self._devices[target], packet)
                elif arrival := self._arrival(loop.time(), source, target, len(packet)):
                    self._shared.received[target] += len(packet)
                    loop.call_at(arrival, os.write, self._devices[target], packet)

    def _arrival(self, now: float, source: int, target: int, length: int) -> float | None:
        """Queues a packet on both lines, and returns when it arrives, unless it is dropped."""
        lines = (("from", source), ("to", target))
        is_full = any(self._free_at[line] > now + MAX_QUEUE_SECONDS for line in lines)
        if is_full or random.random() < self._loss:
            return None
        seconds = length * 8 / (self._shared.megabits * 1e6)
        for line in lines:
            self._free_at[line] = max(self._free_at[line], now) + seconds
        return max(self._free_at[line] for line in lines) + float(self._shared.round_trip) / 2
