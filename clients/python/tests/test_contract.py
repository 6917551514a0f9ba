"""What the fake and a real node both do."""

from __future__ import annotations

import asyncio
import json
from datetime import timedelta
from typing import Any

import pytest
from programs import VECTORS

from nova_kms import (
    AsyncNovaKms,
    Conflict,
    Delete,
    Derive,
    Expired,
    Get,
    GetPublicKey,
    NovaKms,
    Policy,
    PolicyDenied,
    Put,
    Refused,
    SecretNotSet,
    Sign,
)

SIGNING = [json.loads(line) for line in (VECTORS / "signing.jsonl").read_text().splitlines()]
GREETINGS = {"policy": 1, "allow": [{"message": {"prefix": "hello"}}]}


def test_value_is_written_read_and_deleted(either: NovaKms, name: str) -> None:
    key = name + "/ключ ?&+%"
    assert either.get(key) is None

    written = either.put(key, b"\x00one", ttl=600)
    value = either.get(key, consistent=True)

    assert value is not None
    assert (value, value.version) == (b"\x00one", written.version)
    assert (either.delete(key), either.delete(key), either.get(key)) == (True, False, None)


def test_conditional_writes_have_one_winner(either: NovaKms, name: str) -> None:
    first = either.put(name, b"a", if_absent=True)
    with pytest.raises(Conflict) as conflict:
        either.put(name, b"b", if_absent=True)
    assert conflict.value.version == first.version

    second = either.put(name, b"b", if_version=first.version)
    with pytest.raises(Conflict):
        either.delete(name, if_version=first.version)
    assert either.delete(name, if_version=second.version)


def test_write_with_an_id_counts_once(either: NovaKms, name: str) -> None:
    first = either.put(name, b"a", if_absent=True, id="start")

    assert either.put(name, b"a", if_absent=True, id="start").version == first.version


def test_id_of_another_write_is_refused(either: NovaKms, name: str) -> None:
    either.put(name, b"a", id="mine")

    with pytest.raises(Refused) as refused:
        either.put(name, b"b", id="mine")
    assert (refused.value.code, either.get(name)) == ("id_reused", b"a")


def test_repeated_put_learns_that_its_lock_is_gone(either: NovaKms, name: str) -> None:
    lock = either.put(name, b"me", if_absent=True, ttl=600, id="mine")
    either.delete(name, if_version=lock.version)

    with pytest.raises(Expired):
        either.put(name, b"me", if_absent=True, ttl=600, id="mine")


def test_wallet_keys_are_written_once(either: NovaKms, name: str) -> None:
    key = "wallet/eth/app/" + name
    either.put(key, b"a")
    either.put(key, b"a")

    with pytest.raises(Conflict):
        either.put(key, b"b")


def test_keys_are_listed_in_pages_by_their_utf8_bytes(either: NovaKms, name: str) -> None:
    keys = [f"{name}/{end}" for end in ("a", "a b", "a+b", "z", "\uffff", "🔑")]
    either.put_many(dict.fromkeys([*reversed(keys), name + "0"], b""))

    assert list(either.iter_keys(name + "/", page_size=2)) == keys
    assert either.keys(name + "/") == keys
    assert set(keys) < set(either.keys())


def test_many_values_span_several_batches(either: NovaKms, name: str) -> None:
    values = {f"{name}/{i}": bytes([i]) * (400_000 if i < 4 else 1) for i in range(120)}

    assert either.put_many(values, ttl=timedelta(minutes=10)).keys() == values.keys()
    assert either.get_many([*values, name]) == {**values, name: None}


def test_batch_has_the_results_of_single_calls(either: NovaKms, name: str) -> None:
    either.put_many({name: b"v", name + "/gone": b"v", name + "/taken": b"v"})

    *results, conflict, reserved, denied = either.batch(
        [
            Derive("wallet/0"),
            Get(name, consistent=True),
            Delete(name + "/gone"),
            Delete(name + "/none"),
            GetPublicKey("k", policy=GREETINGS),
            Sign("k", "hello"),
            Put(name + "/taken", b"w", if_absent=True),
            Derive("data_key"),
            Sign("k", "goodbye", policy=GREETINGS),
        ]
    )

    key = either.public_key("k", policy=GREETINGS)
    assert results == [either.derive("wallet/0"), b"v", True, False, key, either.sign("k", "hello")]
    assert [type(e) for e in (conflict, reserved, denied)] == [Conflict, Refused, PolicyDenied]


def test_batch_that_uses_a_written_key_twice_changes_nothing(either: NovaKms, name: str) -> None:
    with pytest.raises(ValueError, match="second time"):
        either.batch([Put(name, b"v"), Get(name)])
    assert (either.get(name), either.batch([])) == (None, [])


def test_secret_is_a_value_under_the_reserved_prefix(either: NovaKms) -> None:
    with pytest.raises(SecretNotSet, match="nova-kms secret set"):
        either.secret("contract.key", wait=0.01)
    either.put("nova-kms/secrets/contract.key", b"sk-1")

    assert either.secret("contract.key").decode() == "sk-1"
    with pytest.raises(ValueError, match="name"):
        either.secret("../other")


def test_admins_are_stored_as_a_json_array(either: NovaKms) -> None:
    admin = "0xFc677C6061e6040b623411330E3C39a416ca710f"
    with pytest.raises(ValueError, match="checksum"):
        either.set_admins([admin.replace("Fc", "fC")])
    either.set_admins([admin, admin.lower()])

    assert json.loads(either.get("nova-kms/admins") or b"") == [admin.lower()]
    either.delete("nova-kms/admins")


@pytest.mark.parametrize("case", SIGNING, ids=lambda case: case["name"])
def test_signing_input_has_the_known_digest_or_is_refused(either: NovaKms, case: Any) -> None:
    if "digest" in case["right"]:
        assert either.sign(**case["request"]).digest == case["right"]["digest"]
    else:
        with pytest.raises(Refused):
            either.sign(**case["request"])


def test_only_dynamic_bytes_need_their_prefix(either: NovaKms) -> None:
    def digest(kind: str, value: str) -> str | None:
        types = {"M": [{"name": "m", "type": kind}]}
        data = {"types": types, "domain": {"salt": value + "00" * 30}, "message": {"m": value}}
        return either.sign("k", typed_data=data).digest

    assert digest("bytes2", "c0de") == digest("bytes2", "0xc0de")
    assert digest("bytes", "0XC0DE") == digest("bytes", "0xc0de")
    with pytest.raises(Refused, match="0x"):
        digest("bytes", "c0de")


def test_digest_of_a_signature_can_be_signed_again(either: NovaKms) -> None:
    earlier = either.sign("k", "hello")

    assert either.sign("k", digest=earlier.digest) == earlier


def test_policy_is_part_of_the_key_and_is_enforced(either: NovaKms) -> None:
    assert either.address("k", policy=GREETINGS) != either.address("k")
    assert either.public_key("k", policy=GREETINGS).policy_hash == Policy(GREETINGS).hash
    either.sign("k", "hello there", policy=GREETINGS)

    for content in ({"message": "bye"}, {"message": "hello".ljust(32)}, {"digest": bytes(32)}):
        with pytest.raises(PolicyDenied):
            either.sign("k", **content, policy=GREETINGS)
    with pytest.raises(PolicyDenied, match="min_version"):
        either.derive("disk", policy={"policy": 1, "callers": {"min_version": 99}})


@pytest.mark.parametrize(
    "call",
    [
        lambda kms: kms.derive(""),
        lambda kms: kms.derive("p", length=1025),
        lambda kms: kms.derive("p", policy=GREETINGS),
        lambda kms: kms.put("k" * 2049, b""),
        lambda kms: kms.put("k", b"", if_absent=True, if_version="v"),
        lambda kms: kms.public_key("k", "p256", policy=GREETINGS),
        lambda kms: kms.sign("k", digest=bytes(32), algorithm="ed25519"),
    ],
)
def test_invalid_request_is_refused(either: NovaKms, call: Any) -> None:
    with pytest.raises(Refused) as refused:
        call(either)
    assert refused.value.code == "bad_request"


def test_burst_with_the_keys_in_the_runtime_loses_no_call(dev: Any) -> None:
    async def burst() -> list[bytes]:
        async with AsyncNovaKms.configured(dev["env"]) as kms:
            return await asyncio.gather(*(kms.derive(f"p/{i}", timeout=300) for i in range(200)))

    assert len(set(asyncio.run(burst()))) == 200
