"""Key proofs are checked against the chain and a majority of the members."""

from __future__ import annotations

import asyncio
import json
from typing import Any

import pytest
from mock_node import MockNode, Reply
from programs import VECTORS

from nova_kms import (
    InvalidProof,
    NovaKms,
    Policy,
    Registry,
    Unavailable,
    eip191,
    verify_key_proof,
    verify_key_proof_async,
)
from nova_kms.registry import ClusterState
from nova_kms.testing import FakeKms

EXTENSIONS = json.loads((VECTORS / "extensions.json").read_text())
POLICY = EXTENSIONS["policies"][0]["policy"]
FIELDS = ("chain_id", "kms_registry", "master_secret_hash", "signer", "latest_generation")
ENDORSED = EXTENSIONS["cluster_keys"][0]["text"]
ROTATED = EXTENSIONS["cluster_keys"][1]["text"]


def published(vector: Any) -> dict[str, Any]:
    proof = {name: vector[name] for name in ("chain_id", "kms_registry", "signer", "signature")}
    names = ("app_id", "key", "algorithm", "public_key", "policy_hash", "generation")
    return {**{name: vector[name] for name in names}, "proof": proof}


PROOF = published(EXTENSIONS["key_proofs"][1])


def endorse(node: MockNode, text: str, signer: MockNode | None = None) -> None:
    said = dict(zip(FIELDS, text.split(":")[2:], strict=True))
    reply = Reply(200, {**said, "signature": eip191.sign((signer or node).wallet, text)})
    node.answer = lambda *request: reply


def cluster(nodes: list[MockNode], text: str = ENDORSED, **changes: Any) -> Any:
    """Returns a registry whose members all endorse ``text``."""
    state = ClusterState(8453, bytes.fromhex(text.split(":")[4][2:]), [n.node for n in nodes])

    class Chain:
        async def cluster_state(self, *asked: Any) -> ClusterState:
            return state._replace(**changes)

    for node in nodes:
        endorse(node, text)
    return Chain()


def test_known_proofs_are_accepted(nodes: list[MockNode]) -> None:
    registry = cluster(nodes)

    plain = verify_key_proof(
        json.dumps(published(EXTENSIONS["key_proofs"][0])), registry, app_id=49
    )
    restricted = asyncio.run(
        verify_key_proof_async({**PROOF, "policy": POLICY}, registry, app_id=49)
    )

    assert (plain.app_id, plain.name, plain.policy_hash) == (49, "treasury", None)
    assert (restricted.address, restricted.policy) == (
        EXTENSIONS["policies"][0]["address"],
        Policy(POLICY),
    )


@pytest.mark.parametrize(
    "change",
    [
        {"app_id": 50},
        {"key": "other"},
        {"algorithm": "p256"},
        {"generation": 1},
        {"policy_hash": "0x" + "00" * 32},
        {"address": "0x" + "11" * 20},
        {"policy": {"policy": 1, "callers": {"min_version": 1}}},
        {"proof": None},
        {"proof": {}},
    ],
    ids=lambda change: next(iter(change)),
)
def test_changed_proof_is_invalid(nodes: list[MockNode], change: Any) -> None:
    with pytest.raises(InvalidProof):
        verify_key_proof({**PROOF, **change}, cluster(nodes), app_id=49)


def test_proof_of_another_chain_is_invalid(nodes: list[MockNode]) -> None:
    with pytest.raises(InvalidProof):
        verify_key_proof(PROOF, cluster(nodes, chain_id=1), app_id=49)


@pytest.mark.parametrize("hash_", [bytes(32), b"1" * 32])
def test_proof_is_undecided_during_a_rotation(nodes: list[MockNode], hash_: bytes) -> None:
    with pytest.raises(Unavailable, match="rotation"):
        verify_key_proof(PROOF, cluster(nodes, master_secret_hash=hash_), app_id=49)


def test_older_generation_is_accepted_only_on_request(nodes: list[MockNode]) -> None:
    proof, registry = published(EXTENSIONS["key_proofs"][2]), cluster(nodes, ROTATED)

    assert verify_key_proof(proof, registry, min_generation=1, app_id=49).generation == 1
    with pytest.raises(InvalidProof, match="at least 2"):
        verify_key_proof(proof, registry, app_id=49)


def test_proof_by_the_signer_before_a_rotation_is_invalid(nodes: list[MockNode]) -> None:
    with pytest.raises(InvalidProof, match="0 of 3"):
        verify_key_proof(PROOF, cluster(nodes, ROTATED), min_generation=0, app_id=49)


def test_one_member_cannot_lower_the_latest_generation(nodes: list[MockNode]) -> None:
    registry = cluster(nodes, ROTATED)
    endorse(nodes[0], ROTATED[:-1] + "1")

    with pytest.raises(InvalidProof, match="at least 2"):
        verify_key_proof(published(EXTENSIONS["key_proofs"][2]), registry, app_id=49)


def test_signer_needs_a_majority_and_silence_is_unknown(nodes: list[MockNode]) -> None:
    registry = cluster(nodes)
    another = ENDORSED.replace(PROOF["proof"]["signer"], "0x" + "11" * 20)
    endorse(nodes[0], another)
    assert verify_key_proof(PROOF, registry, app_id=49).app_id == 49

    endorse(nodes[1], ENDORSED, signer=nodes[2])
    with pytest.raises(Unavailable, match="1 of 3"):
        verify_key_proof(PROOF, registry, app_id=49)
    endorse(nodes[1], another)
    with pytest.raises(InvalidProof, match="1 of 3"):
        verify_key_proof(PROOF, registry, app_id=49)


def test_proof_is_accepted_only_for_the_named_app() -> None:
    pin: Any = {"cluster_key": PROOF["proof"]["signer"], "min_generation": 0}

    with pytest.raises(InvalidProof, match="for app 49, not 2"):
        verify_key_proof(PROOF, app_id=2, **pin)
    with pytest.raises(TypeError, match="app_id"):
        verify_key_proof(PROOF, **pin)


def test_proof_that_names_no_registry_is_invalid(dev: Any) -> None:
    registry = Registry(dev["app_registry"], dev["kms_app_id"], dev["rpc_url"])

    with pytest.raises(InvalidProof, match="not a KMSRegistry"):
        verify_key_proof(FakeKms().public_key("k", proof=True).proof, registry, app_id=1)


def test_proof_of_a_real_node_is_accepted(dev: Any, real: NovaKms) -> None:
    key = real.public_key("treasury", policy=POLICY, proof=True)
    registry = Registry(dev["app_registry"], dev["kms_app_id"], dev["rpc_url"])

    verified = verify_key_proof(json.dumps(key.proof), registry, app_id=dev["apps"][0]["app_id"])

    assert (verified.app_id, verified.address, verified.policy) == (
        dev["apps"][0]["app_id"],
        key.address,
        Policy(POLICY),
    )
