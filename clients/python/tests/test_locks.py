"""Disabled keys and minimum generations, in the fake and in a real node."""

from __future__ import annotations

import os
import subprocess
from collections.abc import Callable, Iterator
from typing import Any, NamedTuple

import pytest
from mock_node import MockNode, Refusal
from programs import client_of, dev_cluster, nova_kms

from nova_kms import (
    Derive,
    GenerationRetired,
    KeyDisabled,
    NovaKms,
    Refused,
    ciphertext_generation,
    latest,
)
from nova_kms.testing import FakeKms


class Locked(NamedTuple):
    """A client whose app has the generations 0 to 2, the minimum 1 and the disabled name `a`."""

    kms: NovaKms
    old_ciphertext: bytes
    enable: Callable[[str], object]


@pytest.fixture(scope="module", params=["fake", "real"])
def locked(request: pytest.FixtureRequest) -> Iterator[Locked]:
    if request.param == "fake":
        fake = FakeKms(bytes(range(96)))
        old = fake.encrypt(b"old", generation=0)
        for name in ("a", "lifted"):
            fake.disable_key(name)
        fake.set_min_generation(1)
        yield Locked(fake, old, fake.enable_key)
        return
    with dev_cluster("--generations", "3") as dev, client_of(dev) as kms:

        def key(*words: str) -> None:
            command = [*nova_kms(), "key", *words, "--app", str(dev["apps"][0]["app_id"])]
            subprocess.run(command, env={**os.environ, **dev["env"]}, check=True, timeout=120)

        old = kms.encrypt(b"old", generation=0)
        for name in ("a", "lifted"):
            key("disable", name, "--unused")
        key("min-generation", "1", "--yes")
        yield Locked(kms, old, lambda name: key("enable", name))


def test_disabled_name_covers_itself_and_its_contexts(locked: Locked) -> None:
    kms = locked.kms
    for call in (
        lambda: kms.derive("a", generation=2),
        lambda: kms.derive("a", "b", generation=2),
        lambda: kms.derive("a"),
        lambda: kms.sign("a:b", "hello", algorithm="p256", generation=1),
    ):
        with pytest.raises(KeyDisabled, match="was disabled by"):
            call()
    assert kms.derive("ab", generation=2) != kms.derive("a/b", generation=2)
    assert kms.address("a", generation=1).startswith("0x")


def test_retired_address_is_returned_only_if_its_generation_is_named(locked: Locked) -> None:
    for call in (locked.kms.address, locked.kms.public_key):
        with pytest.raises(GenerationRetired):
            call("k")
    assert locked.kms.address("k", generation=0).startswith("0x")


def test_enabled_name_works_again(locked: Locked) -> None:
    locked.enable("lifted")

    assert len(locked.kms.derive("lifted", generation=1)) == 32


def test_only_operations_below_the_minimum_are_refused(locked: Locked) -> None:
    old, disabled, new = locked.kms.batch([Derive("p"), Derive("a"), Derive("p", generation=1)])

    assert (type(old), type(disabled), len(new)) == (GenerationRetired, KeyDisabled, 32)
    with pytest.raises(GenerationRetired, match="minimum of 1"):
        locked.kms.sign("k", "hello")
    with pytest.raises(GenerationRetired):
        locked.kms.encrypt_many([b"a", b"b"], generation=0, return_errors=True)


def test_retired_row_fails_alone(locked: Locked) -> None:
    kms = locked.kms
    rows = [kms.encrypt(b"new", generation=1), locked.old_ciphertext]

    opened, refused = kms.decrypt_many(rows, return_errors=True)
    moved, stuck = kms.reencrypt_many(rows, return_errors=True)

    assert (opened, ciphertext_generation(moved), kms.latest_generation()) == (b"new", 2, 2)
    for error in (refused, stuck):
        assert (type(error), error.index, error.code) == (
            GenerationRetired,
            1,
            "generation_retired",
        )


def test_encryption_follows_a_rotation_whose_former_generation_is_already_retired() -> None:
    kms = FakeKms()
    kms.encrypt(b"data")
    kms.set_min_generation(kms.rotate())

    assert ciphertext_generation(kms.encrypt(b"data")) == 1


def test_refusal_of_the_latest_generation_ends_the_encryption(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    nodes[0].refuse = lambda asked: Refusal(403, "generation_retired")

    with pytest.raises(GenerationRetired):
        kms.encrypt(b"data")


def test_new_or_idle_client_fetches_no_key_of_an_old_generation(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    kms, now, used = FakeKms(), 0, []
    monkeypatch.setattr(latest, "monotonic", lambda: now)
    monkeypatch.setattr(kms._node.locks, "check", lambda *key: used.append(key))

    for now in (0, 301):  # noqa: B007
        kms.rotate()
        kms.encrypt(b"data")
    kms.encrypt(b"data")

    probes = [name == "nova-kms/version" for name, _ in used]
    assert probes == [True, False, True, False, False]
    assert [generation for name, generation in used if "encrypt" in name] == [1, 2, 2]


def test_fake_can_disable_all_messages_and_has_no_minimum_beyond_the_latest() -> None:
    kms = FakeKms()
    kms.disable_key("nova-kms/encrypt/v2")

    with pytest.raises(KeyDisabled):
        kms.encrypt(b"data")
    with pytest.raises(KeyDisabled):
        kms.derive("nova-kms/encrypt/v1")
    with pytest.raises(Refused, match="the latest is 0"):
        kms.set_min_generation(1)


@pytest.mark.parametrize(
    ("status", "code", "kind"),
    [
        (403, "key_disabled", KeyDisabled),
        (403, "generation_retired", GenerationRetired),
        (400, "generation_required", Refused),
    ],
)
def test_refusal_is_not_repeated_at_another_node(
    kms: NovaKms, nodes: list[MockNode], status: int, code: str, kind: Any
) -> None:
    for node in nodes:
        node.refuse = lambda asked: Refusal(status, code)

    with pytest.raises(kind) as refused:
        kms.derive("p")
    nodes[0].refuse = lambda asked: None
    nodes[0].act = lambda *asked: {"results": [{"status": status, "code": code}] * 2}
    results = kms.batch([Derive("a"), Derive("b")])

    assert {(type(error), error.code) for error in (refused.value, *results)} == {(kind, code)}
    assert [len(node.asked) for node in nodes] == [2, 0, 0]
