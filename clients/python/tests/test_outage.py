"""A client during an outage of the chain: at its start, and when nodes refuse a payment."""

from __future__ import annotations

import asyncio
import time
from typing import Any

import pytest
from mock_chain import KMS_APP, ZERO, Chain
from mock_node import MockNode, Refusal, Reply
from test_binding import BUDGETED
from test_pins import CLUSTER_KEY, OTHER_KEY, certificate, show

from nova_kms import (
    AppKeys,
    AsyncNovaKms,
    NovaKms,
    PolicyDenied,
    Refused,
    Registry,
    Sign,
    Unavailable,
    Undecided,
    fallback,
)

pytestmark = pytest.mark.both_forms

HOUR = 3600
SETTING = "NOVA_KMS_CLIENT_FALLBACK_NODES"
OUTAGE = Refusal(503, "service_unavailable", reason="chain_unreachable")


def refuse(nodes: list[MockNode], refusal: Refusal) -> None:
    for node in nodes:
        node.refuse = lambda asked: refusal


def pay(kms: NovaKms) -> None:
    kms.sign("k", "m", policy=BUDGETED, timeout=HOUR)


def test_payment_fails_once_a_majority_lacks_the_chain(kms: NovaKms, nodes: list[MockNode]) -> None:
    refuse(nodes, OUTAGE)

    with pytest.raises(Unavailable, match="can't read the chain") as failed:
        pay(kms)

    assert "unknown" not in str(failed.value)
    assert [len(node.asked) for node in nodes] == [1, 1, 0]


def test_payment_fails_after_one_round_if_the_other_nodes_are_down(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    refuse(nodes, OUTAGE)
    nodes[0].stop()
    nodes[2].stop()

    with pytest.raises(Unavailable, match="can't read the chain"):
        pay(kms)
    assert len(nodes[1].asked) == 1


def test_payment_with_a_lost_attempt_is_undecided(kms: NovaKms, nodes: list[MockNode]) -> None:
    refuse(nodes, OUTAGE)
    nodes[0].lie = lambda asked, reply: Reply(502, {})

    with pytest.raises(Undecided, match=r"can't read the chain.*charge may still"):
        pay(kms)


def test_unsealed_word_of_an_outage_ends_no_call(kms: NovaKms, nodes: list[MockNode]) -> None:
    lies = [Reply(503, OUTAGE.fields)] * 3
    for node in nodes:
        node.lie = lambda asked, reply: lies.pop() if lies else reply

    assert kms.put("k", b"v", timeout=HOUR).version


def test_plain_read_asks_every_node_during_an_outage(kms: NovaKms, nodes: list[MockNode]) -> None:
    kms.put("k", b"v")
    refuse(nodes[:2], OUTAGE)

    assert kms.get("k") == b"v"


def test_batch_of_payments_fails_at_once(kms: NovaKms, nodes: list[MockNode]) -> None:
    def act(method: str, path: str, fields: Any) -> Any:
        if path != "/kms/batch":
            raise OUTAGE
        return {"results": [{"status": 503, **OUTAGE.fields}] * 2}

    for node in nodes:
        node.act, node.spares_probes = act, False

    results = kms.batch([Sign("k", "m", policy=BUDGETED)] * 2, timeout=HOUR)

    assert [type(result) for result in results] == [Unavailable, Unavailable]


def test_node_with_a_stale_block_is_passed_over(kms: NovaKms, nodes: list[MockNode]) -> None:
    refuse(nodes[:2], Refusal(503, "service_unavailable", reason="stale_block"))
    refuse(nodes[2:], Refusal(403, "policy_denied"))

    with pytest.raises(PolicyDenied):
        pay(kms)


def options(chain: Chain, app: AppKeys, fallbacks: list[MockNode]) -> dict[str, Any]:
    return {
        "nodes": Registry(ZERO, KMS_APP, f"http://127.0.0.1:{chain.server.server_port}"),
        "keys": app,
        "cluster_key": CLUSTER_KEY.address,
        "fallback_nodes": [node.node.url + "/" for node in fallbacks],
    }


def certify(*nodes: MockNode) -> list[list[str]]:
    return [show(node, [certificate(CLUSTER_KEY, node.node)]) for node in nodes]


@pytest.mark.parametrize("is_silent", [False, True])
def test_client_that_starts_in_an_outage_uses_the_certified_fallback_node(
    chain: Chain, app: AppKeys, nodes: list[MockNode], is_silent: bool
) -> None:
    false = show(nodes[0], [certificate(OTHER_KEY, nodes[0].node)])
    show(nodes[1], None, 503)
    certify(nodes[2])
    chain.is_down = True
    if is_silent:
        chain.may_answer.clear()

    async def derive() -> bytes:
        async with AsyncNovaKms.nodes(**options(chain, app, nodes), timeout=HOUR) as kms:
            return await kms.derive("disk")

    start = time.monotonic()
    try:
        assert len(asyncio.run(derive())) == 32
    finally:
        chain.may_answer.set()

    assert time.monotonic() - start < 45
    assert false == ["/status", "/.well-known/cluster-key"]


def test_success_ends_the_back_off_of_a_client_with_a_fallback(
    chain: Chain, app: AppKeys, nodes: list[MockNode]
) -> None:
    certify(*nodes)
    for node in nodes:
        node.refuse = lambda asked: (
            Refusal(403, "forbidden") if asked.fields["key"] == "no" else None
        )

    with NovaKms.nodes(**options(chain, app, nodes), timeout=HOUR) as kms:
        for _ in range(2):
            kms.get("k")
            chain.calls = 0
            with pytest.raises(Refused):
                kms.get("no")
            assert chain.calls == 5


def test_registry_wins_whenever_it_has_been_read(
    chain: Chain, app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(fallback, "_MAX_AGE", 0)
    certify(*nodes)
    del chain.instances[0]
    chain.is_down = True

    with NovaKms.nodes(**options(chain, app, nodes[:1]), timeout=HOUR) as kms:
        kms.derive("during the outage")
        calls, chain.is_down = nodes[0].calls, False
        kms.derive("after it")
        chain.is_down = True
        kms.derive("during the next one")

    assert [asked.fields["path"] for asked in nodes[0].asked] == ["during the outage"]
    assert nodes[0].calls == calls


def test_registry_without_nodes_is_believed(
    chain: Chain, app: AppKeys, nodes: list[MockNode], one_round: None
) -> None:
    chain.instances.clear()

    with (
        NovaKms.nodes(**options(chain, app, nodes), timeout=HOUR) as kms,
        pytest.raises(Unavailable, match="has no node"),
    ):
        kms.derive("disk")
    assert [node.calls for node in nodes] == [0, 0, 0]


def test_failure_names_the_registry_and_each_fallback_node(
    chain: Chain, app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(fallback, "_PAUSE", 1e6)
    chain.is_down = True
    show(nodes[0], [])

    with (
        NovaKms.nodes(**options(chain, app, nodes[:1]), timeout=HOUR) as kms,
        pytest.raises(Unavailable, match=r"registry can't be read.*fallback node.*no certificate"),
    ):
        kms.derive("disk")


def test_setting_serves_from_a_real_node(dev: Any, real: NovaKms, chain: Chain) -> None:
    proof: Any = real.public_key("k", proof=True).proof
    chain.is_down = True
    settings = {
        **dev["env"],
        "NOVA_KMS_CLIENT_RPC_URL": f"http://127.0.0.1:{chain.server.server_port}",
        "NOVA_KMS_CLIENT_CLUSTER_KEY": proof["proof"]["signer"],
        SETTING: f'"{dev["nodes"][0]["url"]}/", \r',
    }

    with NovaKms.configured(settings) as kms:
        assert kms.derive("disk") == real.derive("disk")


@pytest.mark.parametrize(
    ("more", "message"),
    [
        ({}, "needs a pin"),
        ({"NOVA_KMS_CLIENT_VIA": "capsule"}, "needs NOVA_KMS_CLIENT_VIA=nodes"),
        ({SETTING: "http://127.0.0.1:1,kms:8443"}, "is not usable: entry 2"),
    ],
)
def test_setting_that_cannot_be_honoured_is_an_error(more: dict[str, str], message: str) -> None:
    good = {"VIA": "nodes", "RPC_URL": "http://127.0.0.1:1", "REGISTRY": ZERO, "KMS_APP_ID": "1"}
    good["CLUSTER_KEY"] = "none"
    settings = {"NOVA_KMS_CLIENT_" + name: value for name, value in good.items()}

    with pytest.raises(ValueError, match=f"{SETTING} {message}"):
        NovaKms.configured({**settings, SETTING: "http://127.0.0.1:1", **more})


def test_argument_needs_a_pin_and_a_registry(nodes: list[MockNode]) -> None:
    urls = [nodes[0].node.url]
    registry = Registry(ZERO, KMS_APP, "http://127.0.0.1:9")

    with pytest.raises(ValueError, match="fallback_nodes needs a pin"):
        NovaKms.nodes(registry, cluster_key="none", fallback_nodes=urls)
    with pytest.raises(ValueError, match="Registry"):
        NovaKms.nodes([nodes[0].node], cluster_key=CLUSTER_KEY.address, fallback_nodes=urls)
