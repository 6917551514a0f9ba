"""The fake's keys and policies match the known answers, and a test can control it."""

from __future__ import annotations

import asyncio
import base64
import json
from typing import Any

import pytest
from programs import VECTORS

from nova_kms import (
    AsyncNovaKms,
    Expired,
    Get,
    NovaKms,
    Policy,
    PolicyDenied,
    Refused,
    StorageFull,
    Undecided,
)
from nova_kms.testing import AsyncFakeKms, FakeKms

EXTENSIONS = json.loads((VECTORS / "extensions.json").read_text())
CASES = json.loads((VECTORS / "policies.json").read_text())


def named(cases: list[Any]) -> Any:
    return pytest.mark.parametrize("case", cases, ids=lambda case: case["name"])


def fake_of(vector: Any) -> FakeKms:
    return FakeKms(bytes.fromhex(vector["master_secret"]), int(vector["app_id"]))


def test_fake_derives_and_signs_the_known_answers(vectors: Any) -> None:
    for v in vectors["key_derivation"]:
        if v["path"] != "data_key":
            assert fake_of(v).derive(v["path"], v["context"], v["length"]).hex() == v["key"]
    for v in vectors["signing_key"]:
        assert fake_of(v).public_key(v["key"], v["algorithm"]).public_key == v["public_key"]
        if "message_signature" in v:
            signed = fake_of(v).sign(v["key"], v["message"], algorithm=v["algorithm"])
            assert signed.signature == v["message_signature"]


@named(EXTENSIONS["policies"] + CASES["valid"])
def test_policy_has_the_known_normal_form(case: Any) -> None:
    for given in (case["policy"], json.dumps(case["policy"]), "\ufeff" + case["normal_form"]):
        assert (Policy(given).normal_form, Policy(given).hash) == (
            case["normal_form"],
            case["policy_hash"],
        )


@named(EXTENSIONS["policies"])
def test_policy_gives_the_known_key(case: Any) -> None:
    kms = fake_of(case)
    assert kms.address(case["key"], policy=case["policy"]) == case["address"]
    if "derived_key" in case:
        kms.set_caller(3, 1, case["policy"]["callers"]["measurements"][0])
        assert kms.derive(case["path"], policy=case["policy"]).hex() == case["derived_key"]


@named(CASES["refused"])
def test_invalid_policy_is_refused(case: Any) -> None:
    with pytest.raises(ValueError, match="policy"):
        Policy(case["policy_json"])


@named(CASES["evaluations"])
def test_fake_decides_as_a_node_does(case: Any) -> None:
    kms, caller, request = (
        FakeKms(now=int(case["block_time"])),
        case["caller"],
        dict(case["request"]),
    )
    kms.set_caller(int(caller["version_id"]), int(caller["enrolled_at"]), caller["measurement"])
    if "message_base64" in request:
        request["message"] = base64.b64decode(request.pop("message_base64"))

    if case["allowed"]:
        assert kms.sign("k", **request, policy=case["policy"]).signature
    else:
        with pytest.raises(PolicyDenied):
            kms.sign("k", **request, policy=case["policy"])


def test_injected_failure_comes_before_or_after_the_effect() -> None:
    kms = FakeKms()
    assert isinstance(kms, NovaKms)
    kms.fail_next(StorageFull("full"))
    kms.fail_next(after_effect=True)

    with pytest.raises(StorageFull):
        kms.put("a", b"v")
    with pytest.raises(Undecided):
        kms.put("b", b"v")
    assert kms.keys() == ["b"]


def test_injected_failure_meets_the_first_operation_of_a_batch() -> None:
    kms = FakeKms()
    kms.fail_next()

    first, *others = kms.batch(Get(str(i)) for i in range(20))

    assert (type(first), others) == (Undecided, [None] * 19)


def test_repeated_put_learns_that_its_lock_has_expired() -> None:
    kms = FakeKms()
    kms.put("lock", b"me", if_absent=True, ttl=60, id="mine")
    kms.advance(61)

    assert kms.get("lock") is None
    with pytest.raises(Expired):
        kms.put("lock", b"me", if_absent=True, ttl=60, id="mine")
    with pytest.raises(Refused, match="different write"):
        kms.put("lock", b"other", id="mine")


def test_asynchronous_fake_waits_for_a_secret_and_iterates() -> None:
    async def use(kms: AsyncFakeKms) -> tuple[bytes, list[str]]:
        assert isinstance(kms, AsyncNovaKms)
        kms.fail_next()
        asyncio.get_running_loop().call_soon(kms.set_secret, "api.key", "sk-1")
        return await kms.secret("api.key", wait=60), [
            key async for key in kms.iter_keys("nova-kms/")
        ]

    assert asyncio.run(use(AsyncFakeKms())) == (b"sk-1", ["nova-kms/secrets/api.key"])
