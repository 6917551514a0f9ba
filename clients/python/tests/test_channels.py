"""Channels are the default, hide names and values, and cost a caller nothing that it had."""

from __future__ import annotations

import asyncio
import base64
import hashlib
import json
import os
import pickle
import secrets
import signal
import threading
import time
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any
from unittest.mock import AsyncMock, Mock

import pytest
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric import mlkem
from mock_chain import KMS_APP, ZERO, Chain
from mock_node import Asked, MockNode, Refusal, Reply, app_keys, p384
from programs import VECTORS, settings_of
from test_binding import every_change

from nova_kms import (
    AppKeys,
    AsyncNovaKms,
    Node,
    NovaKms,
    Refused,
    StorageFull,
    Unavailable,
    Undecided,
    channel,
    exchange,
    forms,
    transport,
)
from nova_kms.channel import Channel, Opening, Party
from nova_kms.request import Request
from nova_kms.testing import FakeKms

VARIABLE = "NOVA_KMS_CLIENT_POST_QUANTUM"


class RecordingKeys:
    """An app's own ``Keys``, which have no address, and show what the wallet signs."""

    def __init__(self, keys: AppKeys) -> None:
        self.keys, self.texts = keys, []
        self.seal, self.open, self.close = keys.seal, keys.open, keys.close

    async def sign(self, text: str) -> str:
        self.texts.append(text)
        return await self.keys.sign(text)

    @property
    def former_proofs(self) -> list[str]:
        return [text for text in self.texts if text.startswith("NovaKMS:AppAuth")]


@pytest.fixture
def node(nodes: list[MockNode]) -> MockNode:
    return nodes[0]


@pytest.fixture
def alone(app: AppKeys, node: MockNode, one_round: None) -> Any:
    """A client of one node, which does not try again after a failure."""
    with NovaKms.nodes([node.node], app) as kms:
        yield kms


@pytest.fixture
def wire(monkeypatch: pytest.MonkeyPatch) -> list[tuple[str, bytes]]:
    """The URL and both bodies of each request, as a front records them."""
    recorded, send = [], transport.Http.send

    async def record(
        self: Any, method: str, url: str, headers: Any = None, body: Any = None
    ) -> Any:
        response = await send(self, method, url, headers, body)
        recorded.append((url, (body if isinstance(body, bytes) else b"") + response.body))
        return response

    monkeypatch.setattr(transport.Http, "send", record)
    return recorded


def in_front(node: MockNode, prefix: str, change: Any) -> None:
    """Lets a front change the node's responses to the routes that start with ``prefix``."""
    answer = node.answer

    def front(method: str, route: str, *rest: Any) -> Reply:
        reply = answer(method, route, *rest)
        return change(reply) if route.startswith(prefix) else reply

    node.answer = front


def forms_of(node: MockNode) -> list[str]:
    return ["channel" if asked.channel_key else "envelope" for asked in node.asked]


def test_known_answers(monkeypatch: pytest.MonkeyPatch) -> None:
    vectors = json.loads((VECTORS / "channels.json").read_text(encoding="utf-8"))
    given, opening = vectors["opening"], Opening()
    raw = {name: bytes.fromhex(value.removeprefix("0x")) for name, value in given.items()}
    opening._kem = mlkem.MLKEM1024PrivateKey.from_seed_bytes(raw["kem_seed"])
    opening._secret = raw["secret"]
    parties = [Party(given[f"{p}_wallet"], raw[f"{p}_point"]) for p in ("caller", "node")]
    ciphertext = base64.b64encode(raw["kem_ciphertext"]).decode()
    node = Node("http://127.0.0.1:1", given["node_wallet"], given["node_point"])
    keys = RecordingKeys(app_keys())

    assert base64.b64decode(opening.fields()["kem_public_key"]) == raw["kem_public_key"]
    for case in vectors["exchanges"]:
        response = {"ticket": case["ticket"], "channels": "id", "expires_in_seconds": 3600}
        opened = opening.finish(*parties, raw["digest"], {**response, "kem_ciphertext": ciphertext})
        fields = json.loads(case["request"]["plaintext"])
        monkeypatch.setattr(
            secrets, "token_bytes", Mock(return_value=bytes.fromhex(case["request"]["random"]))
        )
        monkeypatch.setattr(time, "time", Mock(return_value=int(case["timestamp"])))
        request = Request(case["method"], case["path"], fields)

        sent = asyncio.run(forms.Forms(node, keys).in_channel(request, case["nonce"], opened))
        answer = asyncio.run(sent.open(json.loads(case["response"]["body"]), case["status"]))

        assert (sent.body.decode(), sent.route) == (case["request"]["body"], case["route"])
        assert keys.texts[-1] == case["proof_text"]
        assert answer == json.loads(case["response"]["plaintext"])


def test_recording_of_a_real_node_has_no_name_and_no_envelope_but_the_opening(
    dev: Any, wire: list[tuple[str, bytes]]
) -> None:
    with NovaKms.configured(settings_of(dev)) as kms:
        kms.put("patient/ada", b"value")
        assert kms.get("patient/ada") == b"value"
        assert kms.get("patient/grace") is None
        assert kms.keys("patient/") == ["patient/ada"]
        assert kms.get_many(["patient/ada", "patient/grace"])["patient/ada"] == b"value"
        assert kms.delete("patient/ada")

    calls = [(url, bodies) for url, bodies in wire if "/kms/" in url]
    assert [b"encrypted_data" in bodies for _, bodies in calls] == [True] + [False] * 6
    assert not any("patient" in url or b"patient" in bodies for url, bodies in calls)


@pytest.mark.parametrize("mode", ["require", "off"])
def test_real_node_takes_the_largest_value_in_both_forms(dev: Any, name: str, mode: str) -> None:
    value = os.urandom(784_632)

    with NovaKms.configured({**settings_of(dev), VARIABLE: mode}) as kms:
        kms.put(name, value)
        assert kms.get(name) == value
        assert kms.delete(name)


def test_request_in_an_open_channel_takes_one_round_trip_and_no_more_bytes(
    dev: Any, wire: list[tuple[str, bytes]]
) -> None:
    sizes = []
    for mode in ("require", "off"):
        with NovaKms.configured({**settings_of(dev), VARIABLE: mode}) as kms:
            kms.derive("p")
            wire.clear()
            kms.derive("p")
        ((url, bodies),) = wire
        sizes.append(len(url) + len(bodies))

    assert sizes[0] <= sizes[1]


def test_first_read_pays_one_round_trip_and_first_write_none(
    app: AppKeys, nodes: list[MockNode]
) -> None:
    with NovaKms.nodes([nodes[0].node], app) as reader:
        reader.get("k")
    with NovaKms.nodes([nodes[1].node], app) as writer:
        writer.put("k", b"v")

    assert [node.calls for node in nodes[:2]] == [3, 3]
    assert forms_of(nodes[0]) == forms_of(nodes[1]) == ["channel"]


# Restarts and expiry.


def test_restart_between_two_attempts_keeps_the_writes_identity(
    alone: NovaKms, node: MockNode
) -> None:
    def crash(asked: Asked, reply: Reply) -> Reply:
        node.restart()
        node.lie = lambda asked, reply: reply
        return Reply(403, {"code": "unauthorized"})

    node.lie = crash
    alone.put("lock", b"me", if_absent=True)

    first, second = (asked.fields["once"] for asked in node.asked)
    assert second == {**first, "retry": True}
    assert len(node.openings) == 2


@every_change
def test_refused_opening_leaves_a_delivered_change_in_doubt(
    alone: NovaKms, node: MockNode, change: Any
) -> None:
    def crash(asked: Asked, reply: Reply) -> Reply:
        node.restart()
        node.refuse_opening = lambda asked: Refusal(403, "forbidden")
        return Reply(403, {"code": "unauthorized"})

    node.lie = crash

    with pytest.raises(Undecided, match="outcome is unknown"):
        change(alone)


@every_change
def test_refused_opening_raises_no_doubt(alone: NovaKms, node: MockNode, change: Any) -> None:
    alone.get("k")
    node.channels.expire()
    node.refuse_opening = lambda asked: Refusal(403, "forbidden")

    with pytest.raises(Refused, match="forbidden"):
        change(alone)


def test_expired_channel_is_replaced_and_the_write_stays_a_first_attempt(
    alone: NovaKms, node: MockNode
) -> None:
    alone.get("k")
    node.channels.expire()
    node.refuse = lambda asked: Refusal(507, "storage_full")

    with pytest.raises(StorageFull):
        alone.put("k", b"v")

    assert "retry" not in node.asked[-1].fields["once"]
    assert len(node.openings) == 2


def test_expiry_does_not_clear_the_doubt_of_an_earlier_attempt(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    nodes[0].lie = lambda asked, reply: Reply(502, {})
    nodes[1].channels.is_expired = lambda ticket: len(nodes[1].openings) == 1
    nodes[1].refuse = lambda asked: Refusal(507, "storage_full")

    with pytest.raises(Undecided):
        kms.put("k", b"v")

    assert nodes[1].asked[0].fields["once"]["retry"]


def test_expiry_without_a_seal_leaves_a_write_in_doubt(alone: NovaKms, node: MockNode) -> None:
    lies = [Reply(403, {"code": "channel_expired"})]
    node.lie = lambda asked, reply: lies.pop() if lies else reply

    with pytest.raises(Undecided):
        alone.put("k", b"v")

    assert len(node.asked) == 1


def test_late_refusal_keeps_the_channel_that_another_call_has_opened(
    alone: NovaKms, node: MockNode
) -> None:
    def overtaken(asked: Asked, reply: Reply) -> Reply:
        node.restart()
        node.lie = lambda asked, reply: reply
        alone.derive("other")
        return Reply(403, {"code": "unauthorized"})

    node.lie = overtaken
    alone.derive("p", timeout=120)

    assert len(node.openings) == 2


def test_each_opening_has_new_secrets(alone: NovaKms, node: MockNode) -> None:
    alone.get("k")
    node.restart()
    alone.get("k")

    first, second = (asked.fields for asked in node.openings)
    assert first["secret"] != second["secret"]
    assert first["kem_public_key"] != second["kem_public_key"]


def test_nonce_of_an_unsealed_response_is_not_used(alone: NovaKms, node: MockNode) -> None:
    lies = [Reply(502, {}, {"X-KMS-Next-Nonce": "AAAA"})]
    node.lie = lambda asked, reply: lies.pop() if lies else reply
    with pytest.raises(Unavailable):
        alone.get("k")

    alone.put("k", b"v")

    assert "retry" not in node.asked[-1].fields["once"]


def test_node_whose_channels_always_expire_is_passed_over(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    nodes[0].channels.is_expired = lambda ticket: True

    kms.put("k", b"v")

    assert (len(nodes[0].openings), len(nodes[1].asked)) == (2, 1)


@pytest.mark.parametrize("name", ["monotonic", "time"])
def test_channel_is_renewed_before_its_end_by_either_clock(
    alone: NovaKms, node: MockNode, monkeypatch: pytest.MonkeyPatch, name: str
) -> None:
    node.channels.seconds = 86_400
    alone.get("k")
    clocks = Mock(wraps=time)
    getattr(clocks, name).return_value = getattr(time, name)() + 3541
    monkeypatch.setattr(channel, "time", clocks)

    alone.get("k")

    assert len(node.openings) == 2


def test_channel_of_an_earlier_run_is_not_tried(
    alone: NovaKms, node: MockNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    alone.get("k")
    node.restart()
    monkeypatch.setattr(exchange, "_NONCE_SECONDS", 0)
    node.refuse = lambda asked: Refusal(507, "storage_full")

    # A request in the former channel would have left this write in doubt.
    with pytest.raises(StorageFull):
        alone.put("k", b"v")


# Nodes without channels.


@pytest.mark.parametrize("call", [NovaKms.get, NovaKms.derive])
@pytest.mark.usefixtures("envelopes_allowed")
def test_client_follows_a_downgrade_and_an_upgrade(
    alone: NovaKms, node: MockNode, call: Any
) -> None:
    for channels in (True, False, False, True):
        node.restart(channels=channels)
        call(alone, "k")

    assert forms_of(node) == ["channel", "envelope", "envelope", "channel"]


@pytest.mark.usefixtures("envelopes_allowed")
def test_busy_client_returns_to_channels_after_a_front_hid_them_once(
    alone: NovaKms, node: MockNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(exchange, "_FALLBACK_SECONDS", 0)
    channels, node.channels = node.channels, None
    alone.get("k")
    node.channels = channels
    alone.get("k")

    assert forms_of(node) == ["envelope", "channel"]


@pytest.mark.parametrize("status", [404, 405])
@pytest.mark.usefixtures("envelopes_allowed")
def test_front_without_the_route_allows_envelopes(
    alone: NovaKms, node: MockNode, status: int
) -> None:
    in_front(node, "/kms/channel", lambda reply: Reply(status, {}))

    alone.put("k", b"v")

    assert alone.get("k") == b"v"
    assert (forms_of(node), len(node.openings)) == (["envelope"] * 2, 1)


@pytest.mark.parametrize("status", [200, 400, 403, 413, 429, 500, 503])
@pytest.mark.usefixtures("envelopes_allowed")
def test_no_other_failure_of_an_opening_allows_envelopes(
    alone: NovaKms, node: MockNode, status: int
) -> None:
    in_front(node, "/kms/channel", lambda reply: Reply(status, {}, reply.headers))

    with pytest.raises(Refused if status == 403 else Unavailable) as failed:
        alone.get("k")

    assert node.asked == []
    assert (f"{VARIABLE}=off" in str(failed.value)) == (status in (400, 403))


@pytest.mark.parametrize("status", [400, 404])
def test_sealed_refusal_of_an_opening_says_nothing_about_the_call(
    alone: NovaKms, node: MockNode, status: int
) -> None:
    node.refuse_opening = lambda asked: Refusal(status, "refused")

    with pytest.raises(Unavailable, match="refused a channel"):
        alone.get("k")


@pytest.mark.parametrize(
    "defect",
    [
        {"ticket": "a&digest=b"},
        {"ticket": None},
        {"kem_ciphertext": None},
        {"kem_ciphertext": "AAAA"},
        {"kem_ciphertext": "!"},
        {"channels": 1},
        {"expires_in_seconds": "60"},
    ],
)
def test_invalid_opening_is_a_failure_of_the_node(
    alone: NovaKms, node: MockNode, defect: dict[str, Any]
) -> None:
    genuine = node.channels.open
    node.channels.open = lambda *request: {**genuine(*request), **defect}

    with pytest.raises(Unavailable, match="invalid response"):
        alone.get("k")


def test_opening_without_the_nodes_signature_is_discarded(alone: NovaKms, node: MockNode) -> None:
    in_front(node, "/kms/channel", lambda reply: Reply(200, reply.body))

    with pytest.raises(Unavailable, match="not signed"):
        alone.get("k")


@pytest.mark.parametrize("key", ["k", "absent"])
def test_response_for_another_query_names_a_front_that_sorts_queries(
    app: AppKeys, node: MockNode, one_round: None, key: str
) -> None:
    with NovaKms.nodes([node.node], app, post_quantum="off") as kms:
        kms.put("k", b"v")
        answer = node.answer
        node.answer = lambda method, route, *rest: answer(method, route + "&added=1", *rest)

        with pytest.raises(Unavailable, match="no proxy sorts or changes them"):
            kms.get(key)


def test_opening_without_bound_is_discarded(alone: NovaKms, app: AppKeys, node: MockNode) -> None:
    def unbound(asked: Asked, status: int, fields: dict[str, Any]) -> dict[str, str]:
        sealed = node.envelopes.seal(app.public_key, json.dumps({**fields, "app_id": 1}))
        return {"nonce": sealed.nonce.hex(), "encrypted_data": sealed.ciphertext.hex()}

    node.seal = unbound

    with pytest.raises(Unavailable, match="another request"):
        alone.get("k")


# The setting.


@pytest.mark.parametrize(
    ("prefix", "lie"),
    [
        ("/nonce", lambda reply: Reply(200, {"nonce": reply.body["nonce"]})),
        ("/kms/channel", lambda reply: Reply(404, {})),
    ],
)
@every_change
def test_default_client_signs_no_former_proof_for_a_front_that_feigns_an_old_node(
    app: AppKeys, nodes: list[MockNode], prefix: str, lie: Any, change: Any
) -> None:
    keys = RecordingKeys(app)
    for node in nodes:
        in_front(node, prefix, lie)

    with (
        NovaKms.nodes([node.node for node in nodes], keys) as kms,
        pytest.raises(Refused, match=r"no post-quantum channel.*native.*=prefer") as refused,
    ):
        change(kms)

    assert (refused.value.code, keys.former_proofs) == ("unsupported", [])


def test_require_passes_over_an_older_node_until_it_is_upgraded(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv(VARIABLE, ' "Require"\r')
    nodes[0].restart(channels=False)

    async def run() -> None:
        async with AsyncNovaKms.nodes([node.node for node in nodes[:2]], app) as kms:
            await kms.put("k", b"v")
            nodes[0].restart()
            nodes[1].restart(channels=False)
            assert await kms.get("k") == b"v"

    asyncio.run(run())

    assert forms_of(nodes[0]) == forms_of(nodes[1]) == ["channel"]


def test_require_asks_again_after_one_response_without_channels(
    app: AppKeys, node: MockNode
) -> None:
    def hide_channels_from_another_call(asked: Asked, reply: Reply) -> Reply:
        channels, node.channels = node.channels, None
        node.lie = lambda asked, reply: reply
        with pytest.raises(Refused):
            kms.derive("other")
        node.channels = channels
        return reply

    node.lie = hide_channels_from_another_call
    with NovaKms.nodes([node.node], app, post_quantum="require", timeout=120) as kms:
        # This response brings a nonce, which does not show that channels are offered again.
        key = kms.derive("p")

        assert kms.derive("p") == key


def test_require_applies_to_a_configured_client(
    chain: Chain, nodes: list[MockNode], tmp_path: Path
) -> None:
    (tmp_path / "wallet").write_text(secrets.token_hex(32))
    (tmp_path / "tee").write_text(p384().hex())
    settings = {
        "NOVA_KMS_CLIENT_VIA": "nodes",
        "NOVA_KMS_CLIENT_RPC_URL": f"http://127.0.0.1:{chain.server.server_port}",
        "NOVA_KMS_CLIENT_CLUSTER_KEY": "none",
        "NOVA_KMS_CLIENT_REGISTRY": ZERO,
        "NOVA_KMS_CLIENT_KMS_APP_ID": str(KMS_APP),
        "NOVA_KMS_CLIENT_WALLET_KEY_FILE": str(tmp_path / "wallet"),
        "NOVA_KMS_CLIENT_TEE_KEY_FILE": str(tmp_path / "tee"),
    }
    for node in nodes:
        node.restart(channels=False)

    with NovaKms.configured(settings) as kms, pytest.raises(Refused, match="no post-quantum"):
        kms.get("k", timeout=120)


def test_nonce_that_would_change_the_proofs_meaning_is_not_signed(
    app: AppKeys, node: MockNode, one_round: None
) -> None:
    keys, node.new_nonce = RecordingKeys(app), lambda: "N:wallet:1:GET:/kms/data/secret?x="

    with NovaKms.nodes([node.node], keys) as kms, pytest.raises(Unavailable, match="not Base64"):
        kms.get("k")

    assert not any("secret" in text for text in keys.texts)


def test_argument_overrides_the_variable(
    app: AppKeys, node: MockNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv(VARIABLE, "require")

    with NovaKms.nodes([node.node], app, post_quantum="off") as kms:
        kms.get("k")

    assert (forms_of(node), node.openings) == (["envelope"], [])
    assert FakeKms().get("k") is None


def test_only_an_explicit_requirement_refuses_capsule_mode(monkeypatch: pytest.MonkeyPatch) -> None:
    NovaKms.configured({"NOVA_KMS_CLIENT_VIA": "capsule"}).close()
    with pytest.raises(ValueError, match="without a post-quantum channel"):
        NovaKms.configured({"NOVA_KMS_CLIENT_VIA": "capsule", VARIABLE: "require"})
    monkeypatch.setenv(VARIABLE, "require")
    with pytest.raises(ValueError, match="without a post-quantum channel"):
        NovaKms.capsule()


@pytest.mark.parametrize("value", ["required", "true", True])
def test_unknown_mode_is_refused(app: AppKeys, node: MockNode, value: Any) -> None:
    with pytest.raises(ValueError, match="post_quantum must be 'prefer', 'require' or 'off'"):
        NovaKms.nodes([node.node], app, post_quantum=value)
    with pytest.raises(ValueError, match=VARIABLE):
        NovaKms.configured({"NOVA_KMS_CLIENT_VIA": "capsule", VARIABLE: str(value)})


@pytest.mark.parametrize("mode", [None, "prefer"])
def test_cryptography_without_ml_kem_is_refused(
    app: AppKeys, node: MockNode, monkeypatch: pytest.MonkeyPatch, mode: Any
) -> None:
    lacking = Mock(**{"MLKEM1024PrivateKey.generate.side_effect": UnsupportedAlgorithm("")})
    monkeypatch.setattr(channel, "mlkem", lacking)
    monkeypatch.setattr("nova_kms.settings.has_ml_kem", channel.has_ml_kem.__wrapped__)

    with pytest.raises(ValueError, match="install it from a wheel"):
        NovaKms.nodes([node.node], app, post_quantum=mode)


# Threads, forks and snapshots.


def selectors(node: MockNode) -> list[bytes]:
    return [base64.b64decode(asked.body["in_channel"])[:16] for asked in node.asked]


@pytest.mark.parametrize("mode", ["threads", "tasks"])
def test_burst_shares_one_channel_and_repeats_no_key(
    app: AppKeys, node: MockNode, monkeypatch: pytest.MonkeyPatch, mode: str
) -> None:
    async def with_tasks() -> None:
        async with AsyncNovaKms.nodes([node.node], app, timeout=120) as kms:
            await asyncio.gather(*(kms.derive("p") for _ in range(64)))

    def together(reply: Reply) -> Reply:
        if not node.openings:
            first_nonces.wait()
        return reply

    first_nonces = threading.Barrier(8, timeout=60)
    in_front(node, "/nonce", together)
    monkeypatch.setattr(exchange, "_OPENING_SECONDS", 120)
    if mode == "tasks":
        asyncio.run(with_tasks())
    else:
        with NovaKms.nodes([node.node], app, timeout=120) as kms, ThreadPoolExecutor(64) as pool:
            list(pool.map(kms.derive, ["p"] * 64))

    assert (len(node.openings), len(set(selectors(node)))) == (1, 64)


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_stuck_opening_holds_up_no_other_thread_and_no_forked_child(
    app: AppKeys, node: MockNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    arrived, release = threading.Event(), threading.Event()

    def hold(asked: Asked) -> None:
        if not arrived.is_set():
            arrived.set()
            release.wait(120)

    node.refuse_opening = hold
    monkeypatch.setattr(exchange, "_OPENING_SECONDS", 3600)
    with NovaKms.nodes([node.node], app, timeout=120) as kms, ThreadPoolExecutor(1) as pool:
        stuck = pool.submit(kms.derive, "p")
        try:
            assert arrived.wait(60)
            with pytest.raises(Unavailable, match="no answer within"):
                kms.derive("p", timeout=0.3)
            assert in_child(lambda: kms.derive("p")) == 0
            monkeypatch.setattr(exchange, "_OPENING_SECONDS", 0.01)
            key = kms.derive("p")
            assert not stuck.done()
        finally:
            release.set()
        assert stuck.result() == key


def in_child(work: Any) -> int:
    child = os.fork()
    if child == 0:
        signal.alarm(60)
        try:
            work()
            os._exit(0)
        finally:
            os._exit(1)
    return os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_copies_of_a_process_that_repeat_their_random_bytes_repeat_no_key(
    alone: NovaKms, node: MockNode, monkeypatch: pytest.MonkeyPatch
) -> None:
    alone.derive("before")
    # As after the restore of a snapshot. Each copy fetches its nonce, and so keeps the channel.
    monkeypatch.setattr(channel, "secrets", Mock(token_bytes=bytes))
    monkeypatch.setattr(exchange, "_NONCE_SECONDS", 0)

    assert in_child(lambda: alone.derive("first")) == in_child(lambda: alone.derive("second")) == 0
    alone.derive("third")

    assert (len(node.openings), len(set(selectors(node)))) == (1, 4)


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_parent_writes_after_a_child_has_used_its_nonce(alone: NovaKms) -> None:
    alone.put("k", b"before")

    assert in_child(lambda: alone.put("k", b"child")) == 0
    assert alone.get("k") == b"child"
    assert alone.put("k", b"parent").version


def test_own_keys_may_change_their_wallet(app: AppKeys, node: MockNode, one_round: None) -> None:
    keys = RecordingKeys(app)

    with NovaKms.nodes([node.node], keys) as kms:
        kms.get("k")
        node.app = app_keys()
        keys.__init__(node.app)
        kms.get("k")

    assert forms_of(node) == ["channel"] * 2


@pytest.mark.usefixtures("one_round")
def test_own_keys_with_an_invalid_signature_open_no_channel(app: AppKeys, node: MockNode) -> None:
    keys = RecordingKeys(app)
    keys.sign = AsyncMock(return_value="0x00")

    with NovaKms.nodes([node.node], keys) as kms, pytest.raises(Unavailable, match="EIP-191"):
        kms.get("k")

    assert node.openings == []


def test_channel_does_not_show_its_key() -> None:
    opened = Channel(key := hashlib.sha256().digest(), "0x00", "ticket", "id", 3600)

    assert not any(shown in repr(opened) for shown in (key.hex(), repr(key)))
    with pytest.raises(TypeError, match="can't be pickled"):
        pickle.dumps(opened)
