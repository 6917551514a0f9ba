"""A secret that was set with a policy opens only with that policy, and only for its callers."""

from __future__ import annotations

import pytest
from format_1 import ROOT_KEY_PATH, format_1

from nova_kms import Conflict, InvalidCiphertext, PolicyDenied, Refused, SecretNotSet
from nova_kms.testing import FakeKms

KEY = "nova-kms/secrets/api.key"
POLICY = {"policy": 1, "callers": {"min_version": 1}}
LATER = {"policy": 1, "callers": {"min_version": 2}}


def test_secret_keeps_its_version_and_survives_rotations() -> None:
    kms = FakeKms()
    kms.rotate()
    kms.set_secret("api.key", "sk-1", policy=POLICY)
    kms.rotate()

    secret, stored = kms.secret("api.key", policy=POLICY), kms.get(KEY)
    assert stored is not None

    assert secret.decode() == "sk-1"
    assert (secret.version, secret.updated_at_ms) == (stored.version, stored.updated_at_ms)
    assert kms.decrypt(stored, KEY, policy=POLICY, min_generation=1) == b"sk-1"


def test_secret_is_neither_read_nor_replaced_without_its_policy() -> None:
    kms = FakeKms()
    kms.set_secret("api.key", "sk-1", policy=POLICY)

    with pytest.raises(Refused, match="pass it as 'policy'"):
        kms.secret("api.key", wait=3600)
    with pytest.raises(Conflict, match="delete it first"):
        kms.set_secret("api.key", "sk-2")
    assert kms.secret("api.key", policy=POLICY) == b"sk-1"
    kms.delete(KEY)
    kms.set_secret("api.key", "sk-2")
    assert kms.secret("api.key") == b"sk-2"


def test_secret_in_format_1_is_still_read_only_with_its_policy() -> None:
    kms = FakeKms()
    kms.put(KEY, format_1(kms.derive(ROOT_KEY_PATH, policy=POLICY), b"sk-1", KEY.encode()))

    assert kms.secret("api.key", policy=POLICY) == b"sk-1"
    with pytest.raises(Refused, match="pass it as 'policy'"):
        kms.secret("api.key")


def test_other_callers_are_denied() -> None:
    kms = FakeKms()
    with pytest.raises(SecretNotSet):
        kms.secret("api.key", policy=LATER)
    kms.set_secret("api.key", "sk-1", policy=LATER)

    with pytest.raises(PolicyDenied):
        kms.secret("api.key", policy=LATER, wait=3600)
    kms.set_caller(version=2)
    assert kms.secret("api.key", policy=LATER) == b"sk-1"


def test_plain_value_other_policy_and_other_name_are_rejected() -> None:
    kms = FakeKms()
    kms.set_secret("plain", "sk-1")
    kms.set_secret("other.policy", "sk-1", policy=LATER)
    kms.set_secret("api.key", "sk-1", policy=POLICY)
    kms.set_secret("copied", kms.get(KEY) or b"")

    for name in ("plain", "other.policy", "copied"):
        with pytest.raises(InvalidCiphertext, match=f"'{name}' was not set with this policy"):
            kms.secret(name, policy=POLICY)
