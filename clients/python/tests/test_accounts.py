"""Adapters return only signatures of their own key, and sign bare hashes only on request."""

from __future__ import annotations

import copy
import io
import pickle

import pytest
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from eth_account import Account
from eth_account.messages import encode_defunct, encode_typed_data
from web3 import Web3

from nova_kms import NovaKms, PolicyDenied, UnexpectedKey
from nova_kms.testing import FakeKms

PAYEE = Web3.to_checksum_address("0x" + "1a" * 20)
HASH = bytes(range(32))
RULES = {"policy": 1, "allow": [{"message": {"prefix": "a"}}]}
TRANSACTION = {"chainId": 1, "nonce": 0, "gas": 21_000, "gasPrice": 1, "to": PAYEE}
TYPED_DATA = ({"name": "app"}, {"Vote": [{"name": "yes", "type": "bool"}]}, {"yes": True})
SIGNINGS = {
    "transaction": lambda account: account.sign_transaction(TRANSACTION),
    "message": lambda account: account.sign_message(encode_defunct(text="a")),
    "typed data": lambda account: account.sign_typed_data(*TYPED_DATA),
    "authorization": lambda a: a.sign_authorization({"chainId": 1, "address": PAYEE, "nonce": 0}),
    "hash": lambda account: account.unsafe_sign_hash(HASH),
}


def replace_cluster(kms: FakeKms) -> None:
    """Acts like a restart of `nova-kms dev` without a seed."""
    kms._node._keyring = FakeKms("another seed")._node._keyring


@pytest.mark.parametrize("what", SIGNINGS)
def test_signature_of_another_key_is_refused_with_both_addresses(what: str) -> None:
    kms = FakeKms()
    account = kms.account("k", unsafe_sign_hash=True)
    SIGNINGS[what](account)
    replace_cluster(kms)

    with pytest.raises(UnexpectedKey, match=f"{kms.checksum_address('k')}.*{account.address}"):
        SIGNINGS[what](account)


@pytest.mark.parametrize(
    ("algorithm", "method"),
    [
        ("p256", [ec.ECDSA(hashes.SHA256())]),
        ("ed25519", []),
        ("p384", [ec.ECDSA(hashes.SHA384())]),
        ("ml-dsa-65", []),
        ("ml-dsa-87", [b"context"]),
    ],
)
def test_key_object_refuses_the_signature_of_another_key(algorithm, method) -> None:
    kms = FakeKms()
    key, public_key = kms.signing_key("k", algorithm), kms.public_key("k", algorithm).public_key
    replace_cluster(kms)

    with pytest.raises(UnexpectedKey, match=public_key[:194]):
        key.sign(b"a", *method)


@pytest.mark.parametrize("algorithm", ["p256", "p384", "ml-dsa-65"])
def test_key_object_refuses_another_keys_signature_of_a_file(algorithm) -> None:
    kms = FakeKms()
    key = kms.signing_key("k", algorithm)
    replace_cluster(kms)

    with pytest.raises(UnexpectedKey):
        key.sign_file(io.BytesIO(b"a"))


def test_pinned_address_is_checked_before_the_account_exists(either: NovaKms) -> None:
    address, with_rules = either.checksum_address("k"), either.checksum_address("k", policy=RULES)

    for pin in (address, address.lower(), f" {address}\r\n"):
        assert either.account("k", address=pin).address == address
    with pytest.raises(UnexpectedKey, match=f"{with_rules}.*{address}"):
        either.account("k", policy=RULES, address=address)
    for pin in ("", address[:-1], PAYEE.replace("a", "A", 1)):
        with pytest.raises(ValueError, match="'address'"):
            either.account("k", address=pin)


def test_web3_accepts_the_checksummed_address(either: NovaKms, anvil: str) -> None:
    address = either.checksum_address("k")

    assert Web3(Web3.HTTPProvider(anvil)).eth.get_balance(address) >= 0
    assert address == Web3.to_checksum_address(either.address("k"))
    assert address == either.public_key("k").checksum_address


def test_hashes_are_signed_on_request_unless_the_key_has_rules(either: NovaKms) -> None:
    account = either.account("k", unsafe_sign_hash=True)
    hashed = encode_typed_data(*TYPED_DATA)

    signature = account.unsafe_sign_hash(HASH).signature

    assert Account._recover_hash(HASH, signature=signature) == account.address
    assert account.sign_message(hashed) == account.sign_typed_data(*TYPED_DATA)
    with pytest.raises(PolicyDenied):
        either.account("k", policy=RULES, unsafe_sign_hash=True).unsafe_sign_hash(HASH)


def test_account_refuses_pickling_clearly_but_can_be_copied() -> None:
    account = FakeKms().account("k")

    with pytest.raises(TypeError, match="KmsAccount can't be pickled"):
        pickle.dumps(account)
    assert copy.deepcopy(account).sign_message(encode_defunct(b"m")).signature
