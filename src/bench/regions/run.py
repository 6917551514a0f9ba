"""Measures the time and traffic of three nodes in different regions.

It needs Linux, root, `mvn package`, the Python client in this interpreter, and the compiled
TypeScript client. All traffic stays in network namespaces of its own. The nodes' logs are in
target/bench/regions.
"""

import argparse
import contextlib
import math
import os
import secrets
import shutil
import statistics
import sys
import time
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

from callers import callers_at
from cluster import ROOT, Cluster, wait_until
from links import Distance, Links
from nova_kms import NovaKms, NovaKmsError

NEAR = Distance(0.08, 100)
FAR = Distance(0.2, 10)
FAR_AND_WIDE = Distance(0.2, 100)
SLOW = Distance(0.2, 5)
SLOWEST = Distance(0.2, 2)
LARGE_BYTES = 780_000
STORED_BYTES = 500_000
PAYEE = "0x" + "11" * 20
RULE = {"chain_id": 1, "to": [PAYEE], "max_value": 1, "max_fee": 21_000, "charge": ["day"]}
POLICY = {
    "policy": 1,
    "budgets": {"day": {"max": 10**12, "seconds": 86_400}},
    "allow": [{"transaction": RULE}],
}
PARTS = ("trips", "callers", "cpu", "large", "silent", "restart", "empty", "join")


def report(what: str, distance: Distance, result: str) -> None:
    link = f"{distance.round_trip * 1000:.0f} ms, {distance.megabits:.0f} Mbit/s"
    print(f"{what:36} {link:20} {result}", flush=True)


def seconds_of(call: Callable[[NovaKms], object], client: NovaKms) -> float:
    begun = time.monotonic()
    call(client)
    return time.monotonic() - begun


def write(size: int, is_create: bool = False) -> Callable[[NovaKms], object]:
    return lambda client: client.put(secrets.token_hex(8), os.urandom(size), if_absent=is_create)


def pay(client: NovaKms) -> object:
    fees = {"gas": 21_000, "maxFeePerGas": 1, "maxPriorityFeePerGas": 1}
    transfer = {"chainId": 1, "nonce": secrets.randbits(31), "to": PAYEE, "value": 1, **fees}
    return client.sign("payer", policy=POLICY, transaction=transfer)


def median_seconds(cluster: Cluster, call: Callable[[NovaKms], object], callers: int) -> float:
    """Lets callers that are spread over the nodes each repeat a call without a pause."""

    def repeat(caller: int) -> list[float]:
        with cluster.client(1 + caller % 3) as client:
            return [seconds_of(call, client) for _ in range(30)]

    with ThreadPoolExecutor(callers) as pool:
        return statistics.median(one for all in pool.map(repeat, range(callers)) for one in all)


def measure_round_trips(cluster: Cluster) -> None:
    cluster.links.spread(FAR)
    for what, call, callers in (
        ("put", write(10), 1),
        ("put, 12 callers", write(10), 12),
        ("create", write(10, is_create=True), 1),
        ("payment", pay, 1),
    ):
        trips = median_seconds(cluster, call, callers) / FAR.round_trip
        report(what, FAR, f"{trips:.2f} round trips")


def measure_callers(cluster: Cluster, node: int) -> None:
    """Compares 500 callers that wait for distant members with 500 that do not."""
    cluster.links.spread(None)
    with callers_at(cluster, node) as run:
        run("fresh", 500, 2)
        for what, call, baseline, times in (
            ("fresh reads", "fresh", "own", 10),
            ("puts", "put", "put", 4),
        ):
            cluster.links.spread(None)
            near = run(baseline, 500, times)
            cluster.links.spread(FAR_AND_WIDE)
            far = run(call, 500, times)
            ratio = f"{far.rate / near.rate if near.rate else math.nan:.2f} of ({near})"
            report(f"{what}, 500 callers at node {node}", FAR_AND_WIDE, f"{far}: {ratio}")
        report("200 callers read 50 values each", FAR_AND_WIDE, str(run("fresh", 200, 50)))


def measure_cpu(cluster: Cluster) -> None:
    """Compares the CPU time of calls that do not wait at node 1 with that at node 2."""
    cluster.links.spread(None)
    with callers_at(cluster, 1) as first, callers_at(cluster, 2) as second:
        for call in ("derive", "sign", "own"):
            rounds = [[run(call, 8, 150).cpu_seconds for run in (first, second)] for _ in range(6)]
            ratio = statistics.median(one / two for one, two in rounds[1:])
            print(f"CPU time of {call}, node 1 against node 2: {ratio:.2f}", flush=True)


def await_idle(links: Links) -> None:
    def is_idle() -> bool:
        before = links.megabytes()
        time.sleep(3)
        return links.megabytes() - before < 0.06

    wait_until(is_idle, "the traffic to end", 300)


def measure_large_write(cluster: Cluster, distance: Distance, is_create: bool) -> None:
    cluster.links.spread(distance)
    with cluster.client(1) as client:
        before = cluster.links.megabytes()
        try:
            result = f"{seconds_of(write(LARGE_BYTES, is_create), client):.1f} s"
        except NovaKmsError as error:
            result = f"failed ({error})"
    await_idle(cluster.links)
    moved = cluster.links.megabytes() - before
    report(f"{'create' if is_create else 'put'} 780 kB", distance, f"{result}, {moved:.2f} MB")


def measure_silent_node(cluster: Cluster) -> None:
    cluster.links.spread(FAR)
    with cluster.client(1, 2, 3) as client:
        client.put("read", b"value")
        cluster.links.silence(1)
        seconds = seconds_of(lambda kms: kms.get("read"), client)
        cluster.links.silence(None)
    report("read while its node is silent", FAR, f"{seconds:.1f} s")
    cluster.await_caught_up(1, 2, 3)


def fill(cluster: Cluster, megabytes: int) -> None:
    """Adds large values until the store has about so many megabytes."""
    cluster.links.spread(None)
    with cluster.client(1) as client:
        while cluster.stored_megabytes() < megabytes:
            for _ in range(max(1, megabytes // 25)):
                write(STORED_BYTES)(client)
    wait_until(lambda: cluster.stored_megabytes(3) >= cluster.stored_megabytes(), "the last push")


def measure_start(cluster: Cluster, what: str, node: int, distance: Distance) -> None:
    """Counts the time from the node's first response, and its traffic until it is idle."""
    cluster.links.spread(distance)
    before = cluster.links.megabytes(node)
    cluster.start(node)
    wait_until(lambda: cluster.state(node), "the server's start")
    begun = time.monotonic()
    wait_until(lambda: cluster.state(node).get("service_available"), "the gate")
    opened = f"open after {time.monotonic() - begun:.0f} s, at tick {cluster.ticks(node)}"
    cluster.await_caught_up(node)
    await_idle(cluster.links)
    received = cluster.links.megabytes(node) - before
    store = cluster.stored_megabytes()
    report(what, distance, f"{opened}, received {received:.2f} of {store:.1f} MB")


def measure(cluster: Cluster, parts: list[str], megabytes: int) -> None:
    median_seconds(cluster, write(10), 12)
    median_seconds(cluster, write(10, is_create=True), 3)
    if "trips" in parts:
        measure_round_trips(cluster)
    if "callers" in parts:
        for node in (1, 2) if cluster.is_mixed else (1,):
            measure_callers(cluster, node)
    if "cpu" in parts:
        measure_cpu(cluster)
    if "large" in parts:
        for distance in (NEAR, FAR, SLOWEST):
            for is_create in (False, True):
                measure_large_write(cluster, distance, is_create)
    if "silent" in parts:
        measure_silent_node(cluster)
    if {"restart", "empty", "join"} & set(parts):
        fill(cluster, megabytes)
    if "restart" in parts:
        for distance in (NEAR, FAR):
            cluster.stop(3)
            measure_start(cluster, "restart with its journal", 3, distance)
    if "empty" in parts:
        cluster.stop(3)
        shutil.rmtree(cluster.work / "node-3/data")
        measure_start(cluster, "restart with an empty disk", 3, SLOW)
    if "join" in parts:
        cluster.add(4)
        measure_start(cluster, "new member", 4, NEAR)


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--parts", nargs="+", choices=PARTS, default=PARTS)
    parser.add_argument("--megabytes", type=int, default=50, help="the store's size, up to 500")
    parser.add_argument("--loss", type=float, default=0, help="lost packets, in percent")
    second = parser.add_mutually_exclusive_group()
    second.add_argument("--former", type=Path, help="a built checkout that node 2 runs")
    second.add_argument("--wildfly", type=Path, help="a WildFly, of which node 2 runs a copy")
    parser.add_argument("--isolated", action="store_true", help=argparse.SUPPRESS)
    options = parser.parse_args()
    if not options.isolated:
        direct = {name: value for name, value in os.environ.items() if "proxy" not in name.lower()}
        os.execvpe("unshare", ["unshare", "--net", sys.executable, *sys.argv, "--isolated"], direct)
    work = ROOT / "target/bench/regions"
    shutil.rmtree(work, ignore_errors=True)
    work.mkdir(parents=True)
    with contextlib.ExitStack() as stack:
        former = options.former.resolve() if options.former else None
        cluster = Cluster(Links(stack, options.loss / 100), work, former, options.wildfly)
        stack.callback(cluster.close)
        cluster.set_up()
        measure(cluster, options.parts, options.megabytes)


if __name__ == "__main__":
    main()
