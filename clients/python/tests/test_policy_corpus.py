"""The client accepts exactly the policies that a node accepts, and gives them the same hash."""

from __future__ import annotations

import json
from typing import Any

import pytest
from programs import VECTORS

from nova_kms import Policy
from nova_kms.testing import FakeKms

AGENTS = json.loads((VECTORS / "agents.json").read_text("utf-8"))


def verdict(text: str) -> dict[str, Any]:
    try:
        policy = Policy(text)
    except ValueError:
        return {"valid": False}
    return {"valid": True, "policy_hash": policy.hash, "extensions": sorted(policy.extensions)}


def test_every_policy_of_the_corpus_gets_the_verdict_of_the_node() -> None:
    cases = [
        json.loads(line) for line in (VECTORS / "policy-corpus.jsonl").read_bytes().splitlines()
    ]
    differing = []
    for case in cases:
        text = case.pop("policy_json")
        case.get("extensions", []).sort()
        if verdict(text) != case:
            differing.append((text[:500], case))

    assert len(cases) > 500
    assert differing == []


@pytest.mark.parametrize("known", AGENTS["policies"], ids=lambda known: known["name"])
def test_policy_of_an_agent_has_the_known_hash_and_address(known: Any) -> None:
    policy = Policy(known["policy"])
    fake = FakeKms(bytes.fromhex(AGENTS["master_secret"]), int(AGENTS["app_id"]))

    assert (policy.normal_form, policy.hash) == (known["normal_form"], known["policy_hash"])
    assert fake.address(AGENTS["key"], policy=policy) == known["address"]


@pytest.mark.parametrize("known", AGENTS["invalid"], ids=lambda known: known["name"])
def test_invalid_policy_of_an_agent_is_refused(known: Any) -> None:
    with pytest.raises(ValueError, match="'policy"):
        Policy(known["policy"])
