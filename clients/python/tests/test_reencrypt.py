"""Ciphertexts move to the latest generation, and a setting names the generation of other keys."""

from __future__ import annotations

import asyncio
from typing import Any
from unittest import mock

import pytest
from mock_node import MockNode
from test_generations import ENCRYPTION, fake_of

from nova_kms import (
    AppKeys,
    Derive,
    InvalidCiphertext,
    KeyErased,
    NovaKms,
    Refused,
    Row,
    Undecided,
    ciphertext_generation,
)
from nova_kms.testing import AsyncFakeKms, FakeKms

POLICY = {"policy": 1, "callers": {"min_version": 1}}
VARIABLE = "NOVA_KMS_CLIENT_GENERATION"


def test_reencryption_keeps_the_associated_data_the_policy_and_the_erasable_key() -> None:
    kms = FakeKms()
    kms.create_erasable_key("ada")
    same: dict[str, Any] = {"policy": POLICY, "erasable_key": "ada"}
    old = kms.encrypt(b"card", "cards/1", **same)
    kms.rotate()

    new = kms.reencrypt(old, "cards/1", **same)

    assert kms.decrypt(new, "cards/1", min_generation=1, **same) == b"card"
    kms.erase_key("ada")
    with pytest.raises(KeyErased):
        kms.decrypt(new, "cards/1", **same)


def test_current_ciphertext_is_returned_without_fetching_its_key() -> None:
    kms = FakeKms()
    kms.rotate()
    current = kms.encrypt(b"data")
    kms.disable_key("nova-kms/encrypt/v2")

    assert kms.reencrypt(bytearray(current)) == current
    assert kms.reencrypt_many([current, current], generation=0) == [current, current]


def test_old_ciphertext_takes_one_request_for_each_of_its_keys() -> None:
    kms = FakeKms()
    old = kms.encrypt(b"data", generation=0)

    for latest in (1, 2):
        kms.rotate()
        with mock.patch.object(kms._node, "ask", wraps=kms._node.ask) as ask:
            new = kms.reencrypt(old)

        assert (ciphertext_generation(new), ask.call_count) == (latest, 2)


def test_current_ciphertext_needs_no_read_of_its_erasable_key() -> None:
    kms = FakeKms()
    kms.create_erasable_key("ada")
    current = kms.encrypt(b"data", erasable_key="ada", generation=0)

    with mock.patch.object(kms._node, "ask", wraps=kms._node.ask) as ask:
        assert kms.reencrypt(current, erasable_key="ada") == current
    assert [call.args[0].path for call in ask.call_args_list] == ["/kms/derive"]


@pytest.mark.parametrize("is_locked", [False, True])
def test_new_client_returns_a_current_ciphertext(is_locked: bool) -> None:
    kms = FakeKms()
    kms.rotate()
    current = kms.encrypt(b"data", generation=1)
    if is_locked:
        kms.disable_key("nova-kms/encrypt/v2")

    assert kms.reencrypt(current) == current


def test_format_1_of_the_latest_generation_is_not_current() -> None:
    kms = fake_of(ENCRYPTION)
    latest = kms.latest_generation()
    case = next(c for c in ENCRYPTION["valid"] if c["generation"] == latest and "policy" not in c)
    old, associated = bytes.fromhex(case["ciphertext"]), bytes.fromhex(case["associated_data"])

    new = kms.reencrypt(old, associated)

    assert (new[3], kms.decrypt(new, associated).hex()) == (2, case["plaintext"])


def test_each_bad_row_gets_its_error_and_the_others_move() -> None:
    kms = FakeKms()
    forged = kms.encrypt(b"forged")
    kms.rotate()
    old = kms.encrypt(b"old", "1")
    kms.rotate()
    current = kms.encrypt(b"current")
    damaged = current[:4] + b"\x09" + current[5:]
    rows = [forged, Row(old, "2"), current, b"text", Row(old, "1"), damaged]

    results = kms.reencrypt_many(rows, min_generation=1, return_errors=True)

    invalid = InvalidCiphertext
    assert [type(r) for r in results] == [invalid, invalid, bytes, invalid, bytes, Refused]
    assert (results[2], kms.decrypt(results[4], "1", min_generation=2)) == (current, b"old")
    with pytest.raises(InvalidCiphertext, match="row 0"):
        kms.reencrypt_many(rows, min_generation=1)


def test_outage_is_raised_and_does_not_make_a_row_current() -> None:
    async def use(kms: AsyncFakeKms) -> None:
        old = await kms.encrypt(b"data")
        kms.rotate()
        kms.fail_next()
        with pytest.raises(Undecided):
            await kms.reencrypt_many([old], return_errors=True)
        assert ciphertext_generation(await kms.reencrypt(old)) == 1

    asyncio.run(use(AsyncFakeKms()))


@pytest.mark.parametrize(
    ("setting", "sent"),
    [("", {"default_generation": True}), ("0", {}), (' "2" ', {"generation": 2})],
)
def test_setting_names_the_generation_of_calls_that_name_none(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch, setting: str, sent: Any
) -> None:
    monkeypatch.setenv(VARIABLE, setting)
    node, seen = nodes[0], []

    def answer(fields: Any) -> dict[str, Any]:
        seen.append({name: value for name, value in fields.items() if "generation" in name})
        generation = fields.get("generation", 0)
        return {"status": 200, "path": fields["path"], "key": "AA==", "generation": generation}

    node.act = lambda method, path, fields: (
        {"results": [*map(answer, fields["operations"])]} if "batch" in path else answer(fields)
    )
    with NovaKms.nodes([node.node], app) as kms:
        kms.derive("p")
        kms.batch([Derive("p"), Derive("p", generation=0)])

    assert seen == [sent, sent, {}]


@pytest.mark.parametrize("setting", ["latest", "-1", "64", "1.0"])
def test_invalid_setting_is_named(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch, setting: str
) -> None:
    monkeypatch.setenv(VARIABLE, setting)

    with pytest.raises(ValueError, match=f"{VARIABLE} is not usable"):
        NovaKms.nodes([nodes[0].node], app)


def test_capsule_mode_accepts_only_generation_zero(monkeypatch: pytest.MonkeyPatch) -> None:
    NovaKms.configured({"NOVA_KMS_CLIENT_VIA": "capsule", VARIABLE: "0"})
    monkeypatch.setenv(VARIABLE, "1")

    for create in (
        NovaKms.capsule,
        lambda: NovaKms.configured({"NOVA_KMS_CLIENT_VIA": "capsule", VARIABLE: "1"}),
    ):
        with pytest.raises(ValueError, match="must be 0 in Capsule mode"):
            create()
