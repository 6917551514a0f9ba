"""Which node gets a call, when a second one is tried, and how long a large transfer may take."""

from __future__ import annotations

import asyncio
import json
import socket
import threading
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from conftest import Clock
from mock_node import Asked, MockNode, Refusal, Reply
from programs import REPOSITORY

from nova_kms import AppKeys, AsyncNovaKms, Node, NovaKms, Unavailable, choice, own_writes, race
from nova_kms.exchange import NodeClient
from nova_kms.operations import Derive, Get, Put
from nova_kms.request import BATCH, DATA, MAX_IN_FLIGHT, Deadline, Lane, Request
from nova_kms.runtime import TimeUp
from nova_kms.transport import Http

CASES = json.loads((REPOSITORY / "src/test/resources/vectors/node-choice.json").read_text())
LARGEST = bytes(784_632)
HOUR = 3600


@pytest.mark.parametrize("case", CASES["cases"], ids=lambda case: case["name"])
def test_rule_is_that_of_all_clients(case: Any, clock: Clock) -> None:
    rule: Any = choice.Choice(is_ordered=True)
    rule.order("abc")
    for step in case["steps"]:
        verb, nodes, number = step.split()
        seconds = int(number) / 1000
        match verb:
            case "wait":
                clock.now += seconds
            case "measured":
                rule.measured(nodes, seconds)
            case "passed" | "missed":
                rule.probed(nodes, verb == "passed")
            case "order":
                assert "".join(rule.order("abc")) == nodes
            case "reads":
                assert "".join(rule.order("abc", is_plain_read=True)) == nodes
            case "overtaken":
                rule.failed(nodes, is_overtaken=True)
            case "probes":
                assert ("".join(rule.take_probes()) or "-") == nodes
            case "read":
                rule.took(nodes, Lane.READ, seconds)
            case "early" | "overdue":
                lane = Lane.KEY if verb == "early" else Lane.READ
                assert rule.early_attempt_at(nodes, lane) - clock.now == pytest.approx(seconds)
            case "burst":
                assert [rule.take_early_attempt(0) for _ in range(99)].count(0) == int(number)
            case _:
                getattr(rule, verb)(nodes)


def test_plain_reads_stay_with_the_successor_of_a_removed_node() -> None:
    rule: Any = choice.Choice(is_ordered=True)
    rule.order("abc")
    rule.order("bc")
    rule.failed("b", is_overtaken=True)

    assert rule.order("bc", is_plain_read=True) == ["b", "c"]


@pytest.fixture(params=["blocking", "async"])
def connect(request: pytest.FixtureRequest, app: AppKeys) -> Iterator[Callable[..., Any]]:
    """Makes a client, as a function of a method's name and arguments."""
    loop, calls = asyncio.new_event_loop(), []
    is_async = request.param == "async"

    def make(nodes: list[Node], **options: Any) -> Callable[..., Any]:
        kms = (AsyncNovaKms if is_async else NovaKms).nodes(nodes, app, **options)

        def call(name: str, *arguments: Any, **named: Any) -> Any:
            result = getattr(kms, name)(*arguments, **named)
            return loop.run_until_complete(result) if is_async else result

        calls.append(call)
        return call

    yield make
    for call in calls:
        call("close")
    assert not asyncio.all_tasks(loop)
    loop.close()


@pytest.fixture
def silence(monkeypatch: pytest.MonkeyPatch) -> Iterator[Callable[..., None]]:
    """Holds a node's requests, and makes one early attempt due for each."""
    over, held = threading.Event(), []
    monkeypatch.setattr(
        choice.Choice, "take_early_attempt", lambda *_: held.pop() if held else 0.01
    )

    def hold(asked: Asked) -> None:
        held.append(0)
        over.wait(60)

    yield hold
    over.set()


def test_read_overtakes_two_silent_nodes(connect: Any, nodes: list[MockNode], silence: Any) -> None:
    call = connect([node.node for node in nodes], timeout=HOUR)
    nodes[0].refuse = nodes[1].refuse = silence

    assert call("get", "absent") is None
    call("derive", "p")
    assert [len(node.asked) for node in nodes] == [1, 1, 2]


def test_read_overtakes_a_silent_handshake(
    connect: Any, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(choice, "monotonic", time.monotonic)
    with socket.create_server(("127.0.0.1", 0)) as silent:
        url = f"https://127.0.0.1:{silent.getsockname()[1]}"
        first = Node(url, nodes[0].address, nodes[0].node.public_key)

        assert connect([first, nodes[1].node], timeout=HOUR)("derive", "p")


def test_writes_and_large_requests_go_to_one_node(
    connect: Any, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(choice, "_EARLY_DELAY", -HOUR)
    call = connect([node.node for node in nodes], timeout=HOUR)

    call("put", "k", b"v")
    call("sign", "k", bytes(50_000))
    call("keys")
    assert [node.calls for node in nodes[1:]] == [0, 0]


def test_own_write_is_read_consistently_at_another_node(
    connect: Any, nodes: list[MockNode], silence: Any
) -> None:
    call = connect([node.node for node in nodes], timeout=HOUR)
    call("put", "k", b"v")
    nodes[0].refuse = silence

    assert [call("get", key) for key in ("k", "k", "other")] == [b"v", b"v", None]
    assert ["consistent" in asked.fields for asked in nodes[1].asked] == [True, True, False]


def cut_off(node: MockNode) -> None:
    """Leaves a node with a copy of the store, and without its peers."""
    node.store = dict(node.store)
    node.refuse = lambda asked: Refusal(503, "undecided") if "consistent" in asked.fields else None


@pytest.mark.parametrize(("read", "expected"), [(("get", "k"), b"new"), (("keys",), ["k", "l"])])
def test_read_never_overtakes_at_a_node_that_is_cut_off(
    connect: Any,
    nodes: list[MockNode],
    monkeypatch: pytest.MonkeyPatch,
    read: tuple[str, ...],
    expected: object,
) -> None:
    writer, call = (connect([node.node for node in nodes], timeout=HOUR) for _ in range(2))
    writer("put", "k", b"old")
    cut_off(nodes[1])
    writer("put", "k", b"new")
    writer("put", "l", b"new")
    over, due = threading.Event(), [0]
    monkeypatch.setattr(choice.Choice, "take_early_attempt", lambda *_: due.pop() if due else 0.01)
    nodes[0].refuse = lambda asked: over.wait(60) and None
    nodes[1].lie = lambda asked, reply: (reply.status == 503 and due.append(0)) or reply

    results = [call(*read), call(*read)]
    over.set()

    assert [r if read[0] == "get" else list(r) for r in results] == [expected, expected]


def test_slow_derivation_does_not_move_reads_to_a_node_that_is_cut_off(
    connect: Any, nodes: list[MockNode], silence: Any
) -> None:
    writer, call = (connect([node.node for node in nodes], timeout=HOUR) for _ in range(2))
    writer("put", "k", b"old")
    cut_off(nodes[1])
    writer("put", "k", b"new")
    nodes[0].refuse = lambda asked: silence(asked) if "path" in asked.fields else None

    call("derive", "p")

    assert call("get", "k") == b"new"


def test_client_leaves_a_stand_in_that_answers_only_plain_reads(
    kms: NovaKms, nodes: list[MockNode], clock: Clock
) -> None:
    cut_off(nodes[1])
    nodes[0].refuse = lambda asked: Refusal(503, "service_unavailable")
    with NovaKms.nodes([nodes[2].node], nodes[2].app) as writer:
        writer.put("k", b"new")
    assert kms.get("k") is kms.get("k") is None

    clock.now += 1
    kms.get("k")
    for probe in kms._client._way._probes:
        probe.result()

    assert kms.get("k") == b"new"


def test_read_teaches_the_client_its_usual_time(
    kms: NovaKms, nodes: list[MockNode], clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(choice, "_UNTIMED_READ", HOUR)
    rule = kms._client._way._choice

    kms.get("k")

    due = [rule.early_attempt_at(node.node, Lane.READ) - clock.now for node in nodes]
    assert [seconds < HOUR for seconds in due] == [True, False, False]


def test_waiting_reads_hold_up_no_other_kind_of_call(app: AppKeys, nodes: list[MockNode]) -> None:
    arrived, over = threading.Semaphore(0), threading.Event()

    def hold(asked: Asked) -> None:
        if asked.fields.get("key") == "slow":
            arrived.release()
            over.wait(60)

    nodes[0].refuse = hold
    with NovaKms.nodes([nodes[0].node], app) as kms, ThreadPoolExecutor(MAX_IN_FLIGHT) as threads:
        reads = [threads.submit(kms.get, "slow", timeout=HOUR) for _ in range(MAX_IN_FLIGHT)]
        assert all(arrived.acquire(timeout=60) for _ in reads)
        try:
            kms.derive("p")
            kms.put("k", b"v")
            assert kms.get("k", consistent=False) == b"v"
        finally:
            over.set()


def test_batch_has_the_lane_of_the_operation_that_waits_most() -> None:
    others = [Derive("p"), Get("k", consistent=False), Get("k"), Put("k", b"v")]
    batches = [[(one.op, one.request()) for one in (Derive("p"), other)] for other in others]

    assert [Request("POST", BATCH, {}, entries=entries).lane for entries in batches] == list(Lane)


def test_batch_with_a_plain_get_is_a_plain_read() -> None:
    get, put = Get("k").request(), Put("k", b"v").request()
    batches = [[("put", put), ("get", get)], [("put", put), ("get", get.as_consistent())]]

    assert [Request("POST", BATCH, {}, entries=b).is_plain_read for b in batches] == [True, False]


@pytest.mark.parametrize(
    ("is_older", "removed", "expected"),
    [
        (False, "", True),
        (False, "sealed", False),
        (True, "", True),
        (True, "X-KMS-Response-Signature", False),
    ],
)
def test_only_a_genuine_response_shows_a_majority(
    app: AppKeys, nodes: list[MockNode], is_older: bool, removed: str, expected: bool
) -> None:
    def strip(asked: Asked, reply: Reply) -> Reply:
        reply.body.pop(removed, None)
        reply.headers.pop(removed, None)
        return reply

    async def probe() -> bool:
        http = Http()
        try:
            client = NodeClient(
                nodes[0].node, app, http, None, lambda *_: None, post_quantum="prefer"
            )
            return await client.reaches_majority()
        finally:
            await http.close()

    nodes[0].is_older, nodes[0].lie = is_older, strip

    assert asyncio.run(probe()) == expected


def test_read_stops_waiting_for_a_majority_once_its_node_has_failed(
    connect: Any, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    connect([nodes[0].node])("put", "k", b"v")
    call = connect([node.node for node in nodes[:2]], timeout=HOUR)
    waits, over, due = threading.Event(), threading.Event(), [0]
    monkeypatch.setattr(choice.Choice, "take_early_attempt", lambda *_: due.pop() if due else 0.01)

    def wait_for_peers(asked: Asked) -> None:
        if "consistent" in asked.fields:
            waits.set()
            over.wait(60)

    nodes[0].refuse = lambda asked: Refusal(503, "service_unavailable") if waits.wait(60) else None
    nodes[1].refuse = wait_for_peers

    assert call("get", "k") == b"v"
    over.set()
    assert ["consistent" in asked.fields for asked in nodes[1].asked] == [True, False]


def test_read_needs_no_majority_after_the_writer_has_failed(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    kms.put("k", b"v")
    nodes[0].refuse = lambda asked: Refusal(503, "service_unavailable")

    assert kms.get("k") == kms.get("k") == b"v"
    assert ["consistent" in asked.fields for asked in nodes[1].asked] == [False, False]


def test_lists_batches_and_weak_writes_stay_with_the_writer(
    clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(own_writes, "monotonic", lambda: clock.now)
    writes: Any = own_writes.OwnWrites()
    writes.record(Put("k", b"v").request(), {"replicas": 2}, "a", 3)
    writes.record(Put("weak", b"v").request(), {"replicas": 1}, "b", 3)
    batch = Request("POST", BATCH, {}, entries=[("get", Get(key).request()) for key in "kx"])
    reads = [Get("k").request(), Get("weak").request(), Request("GET", DATA, {}), batch]

    assert [writes.holder(read) for read in reads] == [None, "b", "b", "a"]
    assert [read.is_plain_get for read in writes.adapt(batch, "b").operations] == [False, True]
    assert [writes.delay(read) for read in reads] == [0, 0, 1, 0]
    clock.now += 121
    assert [writes.holder(read) for read in reads] == [None] * 4


def test_only_the_latest_ten_thousand_written_keys_are_remembered() -> None:
    writes: Any = own_writes.OwnWrites()
    for number in range(10_001):
        writes.record(Put(f"k{number}", b"v").request(), {"replicas": 1}, "a", 3)

    assert [writes.holder(Get(key).request()) for key in ("k0", "k1")] == [None, "a"]


@pytest.mark.parametrize("is_cut_off", [False, True])
def test_node_must_reach_a_majority_in_its_probe(
    kms: NovaKms, nodes: list[MockNode], clock: Clock, is_cut_off: bool
) -> None:
    nodes[0].refuse = lambda asked: Refusal(503, "undecided")
    kms.get("k")
    if is_cut_off:
        cut_off(nodes[2])
    clock.now += 11
    kms.get("k")
    for probe in kms._client._way._probes:
        probe.result()

    assert bool(nodes[2].probes) != is_cut_off


@pytest.mark.parametrize("options", [{}, {"timeout": 30.0}])
def test_largest_write_may_exceed_only_the_default_limit(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch, options: Any
) -> None:
    clock = Clock()
    monkeypatch.setattr(time, "monotonic", lambda: clock.now)
    monkeypatch.setattr(race, "monotonic", lambda: clock.now)

    def slowly(asked: Asked, reply: Reply) -> Reply:
        clock.now += 35
        # The client looks at its clock between the parts of a long response.
        return Reply(reply.status, {**reply.body, "padding": "x" * 100_000}, reply.headers)

    nodes[0].lie = slowly
    with NovaKms.nodes([node.node for node in nodes], app, **options) as kms:
        if options:
            with pytest.raises(Unavailable):
                kms.put("k", LARGEST)
        else:
            kms.put("k", LARGEST)
    assert [len(node.asked) for node in nodes] == [1, 0, 0]


def test_large_response_stops_other_attempts_and_earns_limited_time(
    clock: Clock, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(race, "monotonic", lambda: clock.now)

    async def keep(node: Any, attempt: race.Attempt) -> race.Attempt:
        return attempt

    attempts: Any = race.Race(
        "abc", Deadline(3 * HOUR), None, keep, lambda _: False, lane=Lane.READ
    )
    first, second = (asyncio.run(attempts.outcome(position)) for position in (0, 1))
    first.received(2_000_000)
    with pytest.raises(TimeUp):
        second.next_wait()
    clock.now = first.share + 30
    assert first.next_wait() > 0
    first.received(10**12)
    clock.now = 2 * HOUR + 1
    with pytest.raises(TimeUp):
        first.next_wait()
