"""The protocol's known answers, which nodes and clients of all languages have."""

from __future__ import annotations

from typing import Any

import pytest

from nova_kms import AppKeys, eip191, secp256k1
from nova_kms.envelope import Envelope, EnvelopeCipher, public_key

FIELDS = ("sender_tee_pubkey", "nonce", "encrypted_data")


def envelope(vector: Any) -> Envelope:
    return Envelope(*(bytes.fromhex(vector["envelope"][name]) for name in FIELDS))


def test_proofs_are_the_known_ones(vectors: Any) -> None:
    for vector in vectors["proof_of_possession"]:
        key = secp256k1.PrivateKey(bytes.fromhex(vector["private_key"]))

        assert key.address == vector["wallet"]
        assert eip191.sign(key, vector["message"]) == vector["signature"]
        assert eip191.signer(vector["message"], vector["signature"]) == vector["wallet"]


def test_signature_with_v_of_ethereum_is_taken(vectors: Any) -> None:
    vector = vectors["proof_of_possession"][0]
    v = int(vector["signature"][-2:], 16) + 27

    assert eip191.signer(vector["message"], f"{vector['signature'][:-2]}{v:x}") == vector["wallet"]


def test_every_flipped_bit_of_a_signature_is_another_signer_or_none(vectors: Any) -> None:
    vector = vectors["proof_of_possession"][1]
    signature = bytes.fromhex(vector["signature"][2:])
    for bit in range(8 * len(signature)):
        forged = bytearray(signature)
        forged[bit // 8] ^= 1 << bit % 8
        try:
            by = eip191.signer(vector["message"], forged.hex())
        except ValueError:
            continue
        assert by != vector["wallet"]


def test_known_envelopes_open_for_both_sides(vectors: Any) -> None:
    for vector in vectors["envelope"]:
        receiver = EnvelopeCipher(bytes.fromhex(vector["receiver_private_pkcs8"]))
        sender = EnvelopeCipher(bytes.fromhex(vector["sender_private_pkcs8"]))
        sealed = envelope(vector)

        assert receiver.open(sealed) == vector["plaintext"]
        assert sender.public_key == sealed.sender
        assert sender.open(sealed._replace(sender=receiver.public_key)) == vector["plaintext"]


def test_envelope_with_any_flipped_bit_does_not_open(vectors: Any) -> None:
    vector = vectors["envelope"][0]
    receiver = EnvelopeCipher(bytes.fromhex(vector["receiver_private_pkcs8"]))
    sealed = envelope(vector)
    for name in ("nonce", "ciphertext"):
        content = getattr(sealed, name)
        for bit in range(8 * len(content)):
            forged = bytearray(content)
            forged[bit // 8] ^= 1 << bit % 8
            with pytest.raises(ValueError, match="not authentic"):
                receiver.open(sealed._replace(**{name: bytes(forged)}))


def test_public_key_is_taken_as_a_point_too(vectors: Any) -> None:
    spki = bytes.fromhex(vectors["envelope"][0]["receiver_tee_pubkey"])

    assert public_key(spki[-97:]) == public_key(spki) == spki
    with pytest.raises(ValueError):  # noqa: PT011
        public_key(spki[:-1] + bytes([spki[-1] ^ 1]))


def test_wrong_keys_are_named_and_not_shown() -> None:
    with pytest.raises(ValueError, match="wallet: ") as e:
        AppKeys("0x5ecret", "00")
    assert "5ecret" not in str(e.value)
