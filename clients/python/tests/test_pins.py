"""A pinned client uses only the nodes that the pinned cluster key has certified."""

from __future__ import annotations

import dataclasses
import hashlib
from typing import Any

import pytest
from mock_node import MockNode, Reply, app_keys

from nova_kms import (
    AppKeys,
    Node,
    NovaKms,
    Refused,
    Registry,
    Unavailable,
    eip191,
)
from nova_kms.secp256k1 import PrivateKey

pytestmark = pytest.mark.both_forms

CLUSTER_KEY = PrivateKey(b"\x01" * 32)
OTHER_KEY = PrivateKey(b"\x02" * 32)
SETTING = "NOVA_KMS_CLIENT_CLUSTER_KEY"


def certificate(key: PrivateKey, node: Node) -> str:
    key_hash = hashlib.sha256(bytes.fromhex(node.public_key)).hexdigest()
    return eip191.sign(key, f"NovaKMS:NodeKey:{node.wallet}:{key_hash}")


def show(node: MockNode, certificates: Any, status: int = 200) -> list[str]:
    """Makes the node show ``certificates``, and returns the list of all routes that it is asked."""
    answer, routes = node.answer, []

    def showing(method: str, route: str, headers: Any, body: bytes) -> Reply:
        routes.append(route)
        if route == "/.well-known/cluster-key":
            return Reply(status, {"certificates": certificates})
        return answer(method, route, headers, body)

    node.answer = showing
    return routes


def pinned(nodes: list[Node], app: AppKeys) -> NovaKms:
    return NovaKms.nodes(nodes, app, cluster_key=CLUSTER_KEY.address)


def test_false_nodes_get_no_request(app: AppKeys, nodes: list[MockNode]) -> None:
    own, copying, genuine = nodes
    certificates = [
        "zz",
        certificate(OTHER_KEY, genuine.node),
        certificate(CLUSTER_KEY, genuine.node),
    ]
    asked = [show(own, [certificate(OTHER_KEY, own.node)]), show(copying, certificates)]
    routes = show(genuine, certificates)

    with pinned([node.node for node in nodes], app) as kms:
        kms.put("k", b"v")
        assert kms.get("k") == b"v"

    assert asked == [["/.well-known/cluster-key"]] * 2
    assert routes.count("/.well-known/cluster-key") == 1


def test_genuine_wallet_with_another_key_is_refused(app: AppKeys, nodes: list[MockNode]) -> None:
    show(nodes[0], [certificate(CLUSTER_KEY, nodes[0].node)])
    listed = dataclasses.replace(nodes[0].node, public_key=app_keys().public_key.hex())

    with pinned([listed], app) as kms, pytest.raises(Refused, match=CLUSTER_KEY.address) as refusal:
        kms.put("k", b"v")

    assert refusal.value.code == "not_certified"


@pytest.mark.parametrize(("certificates", "status"), [(None, 200), ("0x", 200), ([], 404)])
def test_older_node_is_refused(
    app: AppKeys, nodes: list[MockNode], certificates: Any, status: int
) -> None:
    show(nodes[0], certificates, status)

    with pinned([nodes[0].node], app) as kms, pytest.raises(Refused, match="a native one"):
        kms.derive("p")


@pytest.mark.usefixtures("one_round")
def test_closed_node_is_not_taken_for_a_false_one(app: AppKeys, nodes: list[MockNode]) -> None:
    show(nodes[0], None, 503)

    with pinned([nodes[0].node], app) as kms, pytest.raises(Unavailable, match="503"):
        kms.derive("p")


@pytest.mark.usefixtures("one_round")
@pytest.mark.usefixtures("envelopes_allowed")
def test_certified_node_must_bind_its_first_response(app: AppKeys, nodes: list[MockNode]) -> None:
    show(nodes[0], [certificate(CLUSTER_KEY, nodes[0].node)])
    nodes[0].is_older = True

    with pinned([nodes[0].node], app) as kms, pytest.raises(Unavailable, match="bound"):
        kms.derive("p")


def test_setting_pins_a_real_node(dev: Any, real: NovaKms) -> None:
    proof: Any = real.public_key("k", proof=True).proof

    with NovaKms.configured({**dev["env"], SETTING: f' "{proof["proof"]["signer"]}"'}) as kms:
        assert kms.derive("p") == real.derive("p")
    with (
        NovaKms.configured({**dev["env"], SETTING: OTHER_KEY.address}) as kms,
        pytest.raises(Refused, match="no certificate"),
    ):
        kms.derive("p")


@pytest.mark.parametrize(
    ("via", "pin", "message"),
    [
        ("capsule", OTHER_KEY.address, "needs NOVA_KMS_CLIENT_VIA=nodes"),
        ("nodes", "0x12", "usable"),
    ],
)
def test_pin_that_cannot_be_honoured_is_an_error(via: str, pin: str, message: str) -> None:
    with pytest.raises(ValueError, match=f"{SETTING}.*{message}"):
        NovaKms.configured({"NOVA_KMS_CLIENT_VIA": via, SETTING: pin})


def test_variable_pins_a_client_from_any_constructor(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    show(nodes[0], [certificate(CLUSTER_KEY, nodes[0].node)])
    monkeypatch.setenv(SETTING, OTHER_KEY.address)

    with NovaKms.nodes([nodes[0].node], app) as kms, pytest.raises(Refused, match="certificate"):
        kms.derive("p")
    with pytest.raises(ValueError, match=f"by {SETTING}; keep one"):
        pinned([nodes[0].node], app)
    monkeypatch.setenv(SETTING, CLUSTER_KEY.address)
    with pinned([nodes[0].node], app) as kms:
        assert len(kms.derive("p")) == 32
    with pytest.raises(ValueError, match=SETTING):
        NovaKms.capsule()


def test_nodes_from_the_registry_need_a_pin_or_none(
    app: AppKeys, monkeypatch: pytest.MonkeyPatch
) -> None:
    registry = Registry(OTHER_KEY.address, 1, "http://127.0.0.1:9")

    with pytest.raises(ValueError, match=f"{SETTING} is not set.*nova-kms app-env.*'none'"):
        NovaKms.nodes(registry, app)
    NovaKms.nodes(registry, app, cluster_key="none").close()
    monkeypatch.setenv(SETTING, " 'None'\r")
    NovaKms.nodes(registry, app).close()
    NovaKms.capsule().close()


def test_none_never_lifts_a_pin(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv(SETTING, "none")
    with pinned([nodes[0].node], app) as kms, pytest.raises(Refused, match="certificate"):
        kms.derive("p")

    monkeypatch.setenv(SETTING, CLUSTER_KEY.address)
    with pytest.raises(ValueError, match="keep one"):
        NovaKms.nodes([nodes[0].node], app, cluster_key="none")


def test_development_nodes_environment_pins_its_cluster(dev: Any) -> None:
    variable = "NOVA_KMS_DEV_CLUSTER_KEY"
    other = {**dev["env"], variable: OTHER_KEY.address}

    with NovaKms.configured(other) as kms, pytest.raises(Refused, match="certificate"):
        kms.derive("p")
    with pytest.raises(ValueError, match=f"{SETTING} is not set"):
        NovaKms.configured({**dev["env"], variable: ""})
