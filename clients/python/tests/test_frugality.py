"""A client asks the provider and the other nodes little while nothing changes."""

from __future__ import annotations

import asyncio
import contextlib
import os
import threading
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any
from unittest.mock import Mock

import pytest
from conftest import Clock
from mock_chain import KMS_APP, ZERO, Chain
from mock_node import Asked, MockNode, Refusal, p384

from nova_kms import AppKeys, Node, NovaKms, NovaKmsError, Registry, Unavailable, choice, exchange
from nova_kms import readings as readings_module
from nova_kms import registry as registry_module
from nova_kms.cluster import Cluster
from nova_kms.envelope import EnvelopeCipher
from nova_kms.request import Deadline
from nova_kms.runtime import Session
from nova_kms.secp256k1 import PrivateKey


@pytest.fixture
def registry(chain: Chain, clock: Clock, monkeypatch: pytest.MonkeyPatch) -> Iterator[Registry]:
    monkeypatch.setattr(readings_module, "monotonic", lambda: clock.now)
    registry = Registry(ZERO, KMS_APP, f"http://127.0.0.1:{chain.server.server_port}")
    yield registry
    Session().run(registry.close())


@pytest.fixture
def kms(registry: Registry, app: AppKeys) -> Iterator[NovaKms]:
    with NovaKms.nodes(registry, app) as kms:
        yield kms


def wallets(registry: Registry, max_age: float = float("inf")) -> set[str]:
    return {node.wallet for node in Session().run(registry.nodes(Deadline(60), max_age=max_age))}


def replace_keys(chain: Chain, nodes: list[MockNode]) -> None:
    for number, node in enumerate(nodes):
        node.wallet, node.envelopes = PrivateKey(os.urandom(32)), EnvelopeCipher(p384())
        chain.instances[number] = chain.instance(number + 1, node)


@pytest.mark.parametrize("members", [3, 15])
def test_routine_reading_takes_one_call_for_each_record(
    registry: Registry, chain: Chain, clock: Clock, members: int
) -> None:
    first = chain.instances[0]
    chain.instances = [[n, *first[1:6], f"0x{n:040x}", *first[7:]] for n in range(1, members + 1)]
    before = wallets(registry)
    chain.calls = 0

    for clock.now in (269, 270, 300, 539):
        assert wallets(registry) == before
    assert (len(before), chain.calls) == (members, members + 2)


def revoke_third(chain: Chain, change: str) -> None:
    record = chain.instances[2]
    if change == "version revoked":
        chain.version_status[2] = 2
    else:
        field, value = {"stopped": (8, 1), "unverified": (7, False), "moved": (2, 3)}[change]
        record[field] = value


@pytest.mark.parametrize("is_older", [False, True])
@pytest.mark.parametrize("change", ["stopped", "version revoked", "unverified", "moved"])
def test_revoked_node_is_dropped_within_five_minutes(
    registry: Registry, chain: Chain, clock: Clock, change: str, is_older: bool
) -> None:
    chain.is_older, chain.instances[2][2] = is_older, 2
    assert len(wallets(registry)) == 3
    revoke_third(chain, change)
    clock.now = 300

    assert wallets(registry) == {other[6] for other in chain.instances[:2]}


@pytest.mark.parametrize(("change", "calls"), [("stopped", 1), ("unverified", 4), ("moved", 4)])
def test_change_that_an_interrupted_reading_saw_is_kept(
    registry: Registry, chain: Chain, clock: Clock, change: str, calls: int
) -> None:
    wallets(registry)
    revoke_third(chain, change)
    chain.fails_at = chain.calls + calls

    for clock.now in (300, 3000):
        assert wallets(registry) == {other[6] for other in chain.instances[:2]}
    assert chain.is_down


def test_interrupted_reading_continues_before_a_node_is_used(
    registry: Registry, chain: Chain, clock: Clock
) -> None:
    chain.instances[2][2] = 2
    wallets(registry)
    revoke_third(chain, "version revoked")
    chain.script.extend([None, (500, "{}"), None, None, None, (500, "{}"), None])
    chain.calls, clock.now = 0, 300

    assert wallets(registry) == {other[6] for other in chain.instances[:2]}
    assert chain.calls == 6


def test_no_call_of_a_burst_gets_an_unconfirmed_node(
    registry: Registry, chain: Chain, clock: Clock
) -> None:
    wallets(registry)
    revoke_third(chain, "unverified")
    clock.now = 4 * 3600

    async def burst() -> list[int]:
        lists = await asyncio.gather(*(registry.nodes(Deadline(60)) for _ in range(8)))
        await registry.close()
        return [len(nodes) for nodes in lists]

    assert asyncio.run(burst()) == [2] * 8


def test_unreadable_registry_is_tried_each_minute(
    registry: Registry, chain: Chain, clock: Clock
) -> None:
    before = wallets(registry)
    chain.is_down, chain.calls = True, 0

    for clock.now in (300, 359):
        assert wallets(registry) == before
    assert chain.calls == 1
    revoke_third(chain, "unverified")
    chain.is_down, clock.now = False, 360
    assert len(wallets(registry)) == 2


@pytest.mark.usefixtures("one_round")
def test_no_node_is_used_once_all_are_revoked(
    registry: Registry, chain: Chain, clock: Clock
) -> None:
    wallets(registry)
    chain.version_status[1], clock.now = 2, 300

    for chain.is_down in (False, True):
        with pytest.raises(Unavailable):
            wallets(registry)
    # Otherwise the client would turn to its fallback nodes.
    assert registry.has_nodes


@pytest.mark.parametrize("max_age", [0, 5], ids=["all 403", "all 503"])
def test_five_minutes_of_failures_cause_few_readings(
    registry: Registry, chain: Chain, clock: Clock, nodes: list[MockNode], max_age: int
) -> None:
    wallets(registry)
    readings = []
    for clock.now in range(5, 305):
        chain.calls = 0
        wallets(registry, max_age)
        readings.append(chain.calls)
    replace_keys(chain, nodes)
    clock.now += 30

    assert (readings.count(5), readings.count(1), readings.count(0)) == (3, 9, 288)
    assert wallets(registry, max_age) == {node.address for node in nodes}


@pytest.mark.usefixtures("one_round")
def test_success_ends_the_back_off(kms: NovaKms, chain: Chain, nodes: list[MockNode]) -> None:
    for node in nodes:
        node.refuse = lambda asked: (
            Refusal(403, "forbidden") if asked.fields["key"] == "no" else None
        )
    for _ in range(3):
        with pytest.raises(NovaKmsError):
            kms.get("no")
    assert chain.calls == 5 + 5

    kms.get("k")
    replace_keys(chain, nodes)

    assert kms.get("k") is None


@pytest.mark.parametrize("before", [503, 403])
def test_nodes_that_return_from_an_outage_with_new_keys_are_found_at_once(
    kms: NovaKms, chain: Chain, clock: Clock, nodes: list[MockNode], before: int
) -> None:
    kms.get("k")
    for status in (before, 503):
        for node in nodes:
            node.refuse = Mock(return_value=Refusal(status, "a_code"))
        clock.now += 30
        with pytest.raises(NovaKmsError):
            kms.get("k", timeout=1)
    for node in nodes:
        node.refuse = lambda _: None
    replace_keys(chain, nodes)

    assert kms.get("k") is None


def test_refusals_among_other_failures_keep_the_back_off(
    registry: Registry, chain: Chain, clock: Clock
) -> None:
    wallets(registry)
    clock.now = 5
    readings = []
    for max_age in (5, 0, 0, 5, 0):
        chain.calls = 0
        wallets(registry, max_age)
        readings.append(chain.calls)

    assert readings == [5, 5, 0, 0, 0]


def test_back_off_ends_after_two_minutes_without_a_failure(
    registry: Registry, chain: Chain, clock: Clock
) -> None:
    for clock.now in (0, 30, 60, 90, 120, 241):
        wallets(registry, 5)
    chain.calls = 0
    clock.now += 5

    wallets(registry, 5)

    assert chain.calls == 1


def test_calls_that_are_refused_together_all_get_the_new_list(
    registry: Registry, chain: Chain, nodes: list[MockNode]
) -> None:
    wallets(registry)
    replace_keys(chain, nodes)
    together = threading.Barrier(8, timeout=60)

    def after_a_403(_: int) -> set[str]:
        together.wait()
        return wallets(registry, 0)

    with ThreadPoolExecutor(8) as pool:
        assert list(pool.map(after_a_403, range(8))) == [{node.address for node in nodes}] * 8


def test_pauses_grow_while_the_first_reading_fails(
    registry: Registry, chain: Chain, monkeypatch: pytest.MonkeyPatch
) -> None:
    pauses, chain.is_down = [], True

    async def sleep(seconds: float) -> None:
        pauses.append(seconds)

    monkeypatch.setattr(registry_module, "sleep", sleep)
    deadline = Mock(remaining=lambda: 60 if len(pauses) < 6 else 1)

    with pytest.raises(Unavailable, match="the chain"):
        Session().run(registry.nodes(deadline))

    assert all(most / 2 <= p <= most for p, most in zip(pauses, (1, 2, 4, 8, 8, 8), strict=True))


def test_client_of_nine_nodes_probes_one_at_a_time_and_ever_more_rarely(
    app: AppKeys, clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    nodes = [MockNode(app, {}) for _ in range(9)]
    latency = {node.node: 0.2 for node in nodes} | {nodes[5].node: 0.002, nodes[7].node: 0.05}
    measured, probing, overlaps = choice.Choice.measured, threading.Lock(), []
    monkeypatch.setattr(choice.Choice, "measured", lambda c, n, _: measured(c, n, latency[n]))
    monkeypatch.setattr(exchange, "time", Mock(monotonic=lambda: clock.now))
    probe = Cluster._probe

    async def watched_probe(way: Any, node: Node) -> None:
        is_alone = probing.acquire(blocking=False)
        overlaps.append(not is_alone)
        await probe(way, node)
        if is_alone:
            probing.release()

    def call_for(minutes: float) -> list[int]:
        """Returns the position of the node that got each call."""
        used = []
        for _ in range(round(minutes * 60 / 35)):
            clock.now += 35
            kms.derive(path := str(clock.now))
            for job in kms._client._way._probes:
                job.result()
            used += [i for i, node in enumerate(nodes) for a in node.asked if is_for(a, path)]
        return used

    def is_for(asked: Asked, path: str) -> bool:
        return asked.fields.get("path") == path

    monkeypatch.setattr(Cluster, "_probe", watched_probe)
    with contextlib.ExitStack() as stack:
        for node in nodes:
            stack.callback(node.stop)
        kms = stack.enter_context(NovaKms.nodes([node.node for node in nodes], app))

        assert set(call_for(30)[3:]) == {5}
        before = sum(node.calls for node in nodes)
        calls = len(call_for(21))
        assert sum(node.calls for node in nodes) - before <= 4 * calls
        latency[nodes[5].node] = 1
        assert call_for(3)[-1] == 7

    assert not any(overlaps)


def test_calls_start_no_second_sweep_until_the_first_has_ended_or_is_lost(clock: Clock) -> None:
    rule: Any = choice.Choice(is_ordered=True)
    rule.order("abcde")
    rule.measured("a", 0.2)
    clock.now = 1
    assert rule.take_sweeps() == [list("bcde")]
    clock.now = 20
    assert rule.take_sweeps() == []
    clock.now = 22
    assert rule.take_sweeps() == [list("abcde")]
    rule.failed("a")
    rule.order("abcde")
    clock.now = 23
    assert rule.take_sweeps() == [["b"], ["c"], ["d"], ["e"]]


def seconds_until_probe(rule: Any, clock: Clock, node: str) -> float:
    """Lets every probe pass, until one is for ``node``."""
    start, due = clock.now, []
    while node not in due:
        clock.now += 1
        for probed in (due := rule.take_probes()):
            rule.probed(probed, has_passed=True)
    return clock.now - start


def test_probes_are_at_most_ten_minutes_apart_and_frequent_after_a_change(clock: Clock) -> None:
    rule: Any = choice.Choice(is_ordered=True)
    rule.order("ab")
    rule.measured("a", 0.2)

    assert max(seconds_until_probe(rule, clock, "b") for _ in range(9)) == pytest.approx(600, abs=1)
    rule.order("abc")
    assert seconds_until_probe(rule, clock, "b") <= 16
