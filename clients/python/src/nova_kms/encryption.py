"""The ciphertext format of ``encrypt``, which the clients for all languages share.

A ciphertext is ``NKE``, the version, the generation, a random salt of 32 bytes, and the output of
AES-256-GCM. The salt gives each message its own key, so the number of messages has no limit.
"""

from __future__ import annotations

import os

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from .errors import InvalidCiphertext
from .generations import MAX_GENERATION
from .values import Secret

ROOT_KEY_PATH = "nova-kms/encrypt/v1"

_MAGIC = b"NKE"
_VERSION = 1
_SALT_BYTES = 32
_HEADER_BYTES = len(_MAGIC) + 2 + _SALT_BYTES
_KEY_BYTES = 32
_NONCE_BYTES = 12
_TAG_BYTES = 16


def ciphertext_generation(ciphertext: bytes) -> int:
    """Returns the generation that a ciphertext names. Only decryption shows that it is true.

    Raises:
        InvalidCiphertext: If the bytes are not a result of ``encrypt``.
    """
    data = as_bytes("ciphertext", ciphertext)
    if len(data) < _HEADER_BYTES + _TAG_BYTES or not data.startswith(_MAGIC):
        raise InvalidCiphertext(
            "the bytes are not a complete result of encrypt(); if they were stored as Base64 or "
            "hex, decode them first"
        )
    version, generation = data[len(_MAGIC) : len(_MAGIC) + 2]
    if version != _VERSION:
        raise InvalidCiphertext(f"the ciphertext has format version {version}; upgrade the client")
    if generation > MAX_GENERATION:
        raise InvalidCiphertext(f"the ciphertext is damaged: it names generation {generation}")
    return generation


def seal(root_key: bytes, generation: int, plaintext: bytes, associated_data: bytes) -> bytes:
    """Encrypts under a new data key, which is derived from that generation's root key."""
    header = _MAGIC + bytes([_VERSION, generation]) + os.urandom(_SALT_BYTES)
    cipher, nonce = _data_key(root_key, header)
    return header + cipher.encrypt(nonce, plaintext, header + associated_data)


def unseal(root_key: bytes, ciphertext: bytes, associated_data: bytes) -> bytes:
    """Decrypts a ciphertext that :func:`ciphertext_generation` has accepted."""
    header, body = ciphertext[:_HEADER_BYTES], ciphertext[_HEADER_BYTES:]
    cipher, nonce = _data_key(root_key, header)
    try:
        return Secret(cipher.decrypt(nonce, body, header + associated_data))
    except InvalidTag:
        raise InvalidCiphertext(
            "the ciphertext was changed, or was encrypted with other associated data, with "
            "another policy, or by another app or cluster"
        ) from None


def as_bytes(name: str, value: object) -> bytes:
    """Returns an argument that must be bytes."""
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise TypeError(f"{name} must be bytes, not {type(value).__name__}")
    return bytes(value)


def associated_bytes(value: bytes | str) -> bytes:
    """Returns associated data as bytes. Text is encoded as UTF-8."""
    return value.encode() if isinstance(value, str) else as_bytes("associated_data", value)


def _data_key(root_key: bytes, header: bytes) -> tuple[AESGCM, bytes]:
    salt, info = header[-_SALT_BYTES:], ROOT_KEY_PATH.encode()
    derived = HKDF(hashes.SHA256(), _KEY_BYTES + _NONCE_BYTES, salt, info).derive(root_key)
    return AESGCM(derived[:_KEY_BYTES]), derived[_KEY_BYTES:]
