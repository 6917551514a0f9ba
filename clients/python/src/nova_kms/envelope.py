"""Envelopes between two P-384 keys: what stands in every body, both ways."""

from __future__ import annotations

import functools
import secrets
from typing import NamedTuple

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.serialization import (
    Encoding,
    PublicFormat,
    load_der_private_key,
)

_INFO = b"capsule-ecdh-aes256gcm-v1"
_POINT_BYTES = 97
_NONCE_BYTES = 12
_SPKI_PREFIX = bytes.fromhex("3076301006072a8648ce3d020106052b81040022036200")


def public_key(encoded: bytes) -> bytes:
    """Brings a P-384 key to its DER SubjectPublicKeyInfo; takes an uncompressed point, too.

    Raises:
        ValueError: Where it is no such key.
    """
    prefix, point = encoded[:-_POINT_BYTES], encoded[-_POINT_BYTES:]
    if prefix not in (b"", _SPKI_PREFIX):
        raise ValueError("the key is not a P-384 public key")
    ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP384R1(), point)
    return _SPKI_PREFIX + point


class Envelope(NamedTuple):
    """What stands in a body: who sealed it, a nonce, and the ciphertext."""

    sender: bytes
    nonce: bytes
    ciphertext: bytes


class EnvelopeCipher:
    """Seals for others, and opens what others sealed for the owner of one private key."""

    def __init__(self, private_key: bytes) -> None:
        """Takes a P-384 private key, DER-encoded (PKCS #8)."""
        key = load_der_private_key(private_key, None)
        if not isinstance(key, ec.EllipticCurvePrivateKey) or key.curve.name != "secp384r1":
            raise ValueError("the key is not a P-384 private key")
        self._key = key
        spki = key.public_key().public_bytes(Encoding.DER, PublicFormat.SubjectPublicKeyInfo)
        self.public_key = spki
        # One for each node, and costly to make.
        self._shared = functools.lru_cache(maxsize=256)(self._exchange)

    def _exchange(self, other: bytes) -> bytes:
        point = other[-_POINT_BYTES:]
        theirs = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP384R1(), point)
        return self._key.exchange(ec.ECDH(), theirs)

    def _aead(self, other: bytes, nonce: bytes) -> AESGCM:
        points = sorted([self.public_key[-_POINT_BYTES:], other[-_POINT_BYTES:]])
        salt = b"".join(points) + nonce
        hkdf = HKDF(algorithm=hashes.SHA256(), length=32, salt=salt, info=_INFO)
        return AESGCM(hkdf.derive(self._shared(other)))

    def seal(self, receiver: bytes, plaintext: str) -> Envelope:
        """Seals ``plaintext`` for the owner of the public key ``receiver``."""
        nonce = secrets.token_bytes(_NONCE_BYTES)
        ciphertext = self._aead(receiver, nonce).encrypt(nonce, plaintext.encode(), None)
        return Envelope(self.public_key, nonce, ciphertext)

    def open(self, envelope: Envelope) -> str:
        """Returns the plaintext.

        Raises:
            ValueError: Where the sender did not seal it for this key.
        """
        _, nonce, ciphertext = envelope
        if len(nonce) != _NONCE_BYTES:
            raise ValueError("a nonce must have 12 bytes")
        try:
            return self._aead(envelope.sender, nonce).decrypt(nonce, ciphertext, None).decode()
        except InvalidTag:
            raise ValueError("the envelope is not authentic") from None
