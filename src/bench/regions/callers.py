"""Many callers of one app at one node, which the TypeScript client in callers.mjs runs."""

import contextlib
import json
import subprocess
from collections.abc import Callable, Iterator
from dataclasses import dataclass
from pathlib import Path

from cluster import INSTANCES, Cluster


@dataclass(frozen=True)
class Load:
    """The calls that succeeded, and the CPU time of the node that was called."""

    calls: int
    cpu_seconds: float
    seconds: float
    failed: int
    refusals: int

    @property
    def rate(self) -> float:
        """The calls that succeeded in a second."""
        return self.calls / self.seconds

    def __str__(self) -> str:
        return f"{self.rate:.0f}/s, {self.refusals} times 429, {self.failed} callers failed"


@contextlib.contextmanager
def callers_at(cluster: Cluster, node: int) -> Iterator[Callable[[str, int, int], Load]]:
    """Yields a function that lets a number of callers each make a call a number of times."""
    command = ["node", str(Path(__file__).with_suffix(".mjs")), str(node), *INSTANCES]
    pipe = subprocess.PIPE
    with subprocess.Popen(command, cwd=cluster.work, stdin=pipe, stdout=pipe, text=True) as driver:

        def run(call: str, callers: int, times: int) -> Load:
            assert driver.stdin and driver.stdout
            before = cluster.cpu_seconds(node)
            load = json.dumps({"call": call, "callers": callers, "times": times})
            print(load, file=driver.stdin, flush=True)
            result = json.loads(driver.stdout.readline())
            return Load(cpu_seconds=cluster.cpu_seconds(node) - before, **result)

        yield run
