"""Keys give the same signatures and signers as eth-keys, an independent implementation."""

from __future__ import annotations

import random
from typing import Any

import pytest
from eth_keys import keys
from eth_keys.exceptions import BadSignature, ValidationError

from nova_kms import eip191, secp256k1
from nova_kms.ethereum import word
from nova_kms.secp256k1 import ORDER, PrivateKey

G_X = secp256k1._GENERATOR[0]


def test_signatures_are_the_known_ones(vectors: Any) -> None:
    for vector in vectors["proof_of_possession"]:
        key = PrivateKey(bytes.fromhex(vector["private_key"]))

        assert key.address == vector["wallet"]
        assert eip191.sign(key, vector["message"]) == vector["signature"]
        assert eip191.signer(vector["message"], vector["signature"]) == vector["wallet"]


def test_signatures_equal_those_of_eth_keys() -> None:
    seeded = random.Random(1)
    for number in (1, 2, ORDER - 1, *(seeded.randrange(1, ORDER) for _ in range(100))):
        key, digest = PrivateKey(word(number)), seeded.randbytes(32)

        signature = key.sign(digest)

        assert signature == keys.PrivateKey(word(number)).sign_msg_hash(digest).to_bytes()
        assert secp256k1.recover(digest, signature) == key.public_key


def test_arbitrary_signatures_recover_as_with_eth_keys() -> None:
    seeded = random.Random(2)
    # With r = G_X, the additions meet equal and opposite points.
    edges = (0, 1, 2, G_X, ORDER - G_X, ORDER - 1, ORDER, 2**256 - 1)
    cases = [(r, s, z) for r in (0, 1, G_X, ORDER) for s in edges for z in edges]
    cases += [tuple(seeded.getrandbits(256) for _ in range(3)) for _ in range(100)]
    for r, s, z in cases:
        for v in (b"\0", b"\1"):
            signature, digest = word(r) + word(s) + v, word(z)
            try:
                key = keys.Signature(signature).recover_public_key_from_msg_hash(digest).to_bytes()
            except BadSignature, ValidationError:
                with pytest.raises(ValueError, match="invalid"):
                    secp256k1.recover(digest, signature)
            else:
                assert secp256k1.recover(digest, signature) == b"\4" + key


@pytest.mark.parametrize("secret", [b"", word(0), word(ORDER)])
def test_number_outside_the_group_is_not_a_key(secret: bytes) -> None:
    with pytest.raises(ValueError, match="not a secp256k1 private key"):
        PrivateKey(secret)
