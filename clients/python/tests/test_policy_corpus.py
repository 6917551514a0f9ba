"""The client accepts exactly the policies that a node accepts, and gives them the same hash."""

from __future__ import annotations

import json
import random
from typing import Any

import eth_abi
import pytest
from eth_abi.exceptions import DecodingError
from programs import VECTORS

from nova_kms import NovaKms, Policy, PolicyDenied
from nova_kms.testing import FakeKms
from nova_kms.testing.abi import is_canonical

AGENTS = json.loads((VECTORS / "agents.json").read_text("utf-8"))
BOUNDED = json.loads((VECTORS / "bounded.json").read_text("utf-8"))


def verdict(text: str) -> dict[str, Any]:
    try:
        policy = Policy(text)
    except ValueError:
        return {"valid": False}
    return {"valid": True, "policy_hash": policy.hash, "extensions": sorted(policy.extensions)}


@pytest.mark.parametrize(
    ("corpus", "size"), [("policy-corpus.jsonl", 500), ("policy-corpus-bounded.jsonl", 300)]
)
def test_every_policy_of_the_corpus_gets_the_verdict_of_the_node(corpus: str, size: int) -> None:
    cases = [json.loads(line) for line in (VECTORS / corpus).read_bytes().splitlines()]
    differing = []
    for case in cases:
        text = case.pop("policy_json")
        case.get("extensions", []).sort()
        if verdict(text) != case:
            differing.append((text[:500], case))

    assert len(cases) > size
    assert differing == []


@pytest.mark.parametrize(
    ("file", "known"),
    [pytest.param(f, p, id=p["name"]) for f in (AGENTS, BOUNDED) for p in f["policies"]],
)
def test_policy_of_an_agent_has_the_known_hash_and_address(file: Any, known: Any) -> None:
    policy = Policy(known["policy"])
    fake = FakeKms(bytes.fromhex(file["master_secret"]), int(file["app_id"]))

    assert (policy.normal_form, policy.hash) == (known["normal_form"], known["policy_hash"])
    assert fake.address(file["key"], policy=policy) == known["address"]


@pytest.mark.parametrize(
    "known", AGENTS["invalid"] + BOUNDED["invalid"], ids=lambda known: known["name"]
)
def test_invalid_policy_of_an_agent_is_refused(known: Any) -> None:
    with pytest.raises(ValueError, match="'policy"):
        Policy(known["policy"])


@pytest.mark.parametrize(
    ("policy", "case"),
    [
        pytest.param(known["policy"], case, id=f"{known['name']}: {case['name']}")
        for known in BOUNDED["policies"]
        if Policy(known["policy"]).extensions == {"bounded_policies"}
        for case in known["requests"]
    ],
)
def test_fake_decides_on_bounds_as_a_node_does(policy: Any, case: Any) -> None:
    fake = FakeKms(now=case["block_time"])

    if case["allowed"]:
        assert fake.sign("k", **case["request"], policy=policy).signature
    else:
        with pytest.raises(PolicyDenied):
            fake.sign("k", **case["request"], policy=policy)


def test_fake_takes_call_data_for_canonical_if_eth_abi_encodes_it_alike() -> None:
    kinds = ["int16", "(bool,bytes)[]", "bytes3[2]", "address", "uint8[][2]", "bytes"]
    values = [-2, [(True, b"ab"), (False, b"")], [b"abc"] * 2, "0x" + "11" * 20, [[1], []], b"c"]
    valid, rng, verdicts = eth_abi.encode(kinds, values), random.Random(1), []
    for _ in range(1000):
        data = bytearray(valid + bytes(32))
        data[rng.randrange(0, len(data), 32) + rng.choice([0, 2, 11, 30, 31])] ^= (
            1 << rng.randrange(8)
        )
        try:
            expected = data.startswith(eth_abi.encode(kinds, eth_abi.decode(kinds, bytes(data))))
        except DecodingError, OverflowError:
            expected = False
        assert is_canonical(kinds, bytes(data)) == expected, data.hex()
        verdicts.append(expected)

    assert 50 < sum(verdicts) < 950


def test_denial_names_the_rule_as_written_and_both_numbers(either: NovaKms) -> None:
    payee = "0x" + "1a" * 20
    rule = {"transaction": {"chain_id": 1, "to": [payee], "max_value": 1000, "max_fee": 1}}
    message = {"message": {"prefix": "a"}}
    policy = Policy({"policy": 1, "allow": [rule, message, message]})
    payment = {"chainId": 1, "nonce": 0, "to": payee, "value": 2500, "gas": 1, "gasPrice": 0}

    with pytest.raises(PolicyDenied, match=r"allow\[0\].*2500, but the limit is 1000"):
        either.sign("k", transaction=payment, policy=Policy(policy))

    assert policy.to_dict()["allow"][0] == message
