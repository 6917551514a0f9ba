"""The ciphertext format of ``encrypt``, which the clients for all languages share.

A ciphertext is ``NKE``, the version, the generation, a random salt of 32 bytes, and the output of
AES-256-GCM. The salt gives each message its own key, so the number of messages has no limit.
"""

from __future__ import annotations

import ctypes
import io
import os
import sys
from collections.abc import Iterator

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.ciphers import Cipher, CipherContext, algorithms, modes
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
_CHUNK_BYTES = 1 << 20
_MAX_PLAINTEXT_BYTES = 2**31 - 1


def ciphertext_generation(ciphertext: bytes) -> int:
    """Returns the generation that a ciphertext names. Only decryption shows that it is true.

    Raises:
        InvalidCiphertext: If the bytes are not a result of ``encrypt``.
    """
    data = view_of("ciphertext", ciphertext)
    if len(data) < _HEADER_BYTES + _TAG_BYTES or data[: len(_MAGIC)] != _MAGIC:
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


def seal(root_key: bytes, generation: int, plaintext: memoryview, associated_data: bytes) -> bytes:
    """Encrypts under a new data key, which is derived from that generation's root key."""
    header = _MAGIC + bytes([_VERSION, generation]) + os.urandom(_SALT_BYTES)
    encryptor = _cipher(root_key, header).encryptor()
    encryptor.authenticate_additional_data(header + associated_data)
    # BytesIO takes over this buffer and returns it, so the result is never copied.
    output = io.BytesIO(bytes(_HEADER_BYTES + len(plaintext) + _TAG_BYTES))
    output.write(header)
    output.writelines(_chunks(encryptor, plaintext))
    output.write(encryptor.finalize() + encryptor.tag)
    return output.getvalue()


def unseal(root_key: bytes, ciphertext: memoryview, associated_data: bytes) -> bytes:
    """Decrypts a ciphertext that :func:`ciphertext_generation` has accepted."""
    header, body = bytes(ciphertext[:_HEADER_BYTES]), ciphertext[_HEADER_BYTES:-_TAG_BYTES]
    decryptor = _cipher(root_key, header).decryptor()
    decryptor.authenticate_additional_data(header + associated_data)
    plaintext = _secret_of(_chunks(decryptor, body), len(body))
    try:
        decryptor.finalize_with_tag(bytes(ciphertext[-_TAG_BYTES:]))
    except InvalidTag:
        raise InvalidCiphertext(
            "the ciphertext was changed, or was encrypted with other associated data, with "
            "another policy, or by another app or cluster"
        ) from None
    return plaintext


def view_of(name: str, value: object) -> memoryview:
    """Returns an argument that must be bytes, without copying it."""
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise TypeError(f"{name} must be bytes, not {type(value).__name__}")
    view = memoryview(value)
    return view.cast("B") if view.c_contiguous and view.nbytes else memoryview(bytes(view))


def plaintext_view(plaintext: object) -> memoryview:
    """Returns the argument of ``encrypt``, or raises if it is not bytes or is too large."""
    view = view_of("plaintext", plaintext)
    if len(view) > _MAX_PLAINTEXT_BYTES:
        raise ValueError(
            f"plaintext must have at most {_MAX_PLAINTEXT_BYTES} bytes, but has {len(view)}; "
            "encrypt it in parts, with each part's number in its associated data"
        )
    return view


def associated_bytes(value: bytes | str) -> bytes:
    """Returns associated data as bytes. Text is encoded as UTF-8."""
    return value.encode() if isinstance(value, str) else bytes(view_of("associated_data", value))


def _cipher(root_key: bytes, header: bytes) -> Cipher[modes.GCM]:
    salt, info = header[-_SALT_BYTES:], ROOT_KEY_PATH.encode()
    derived = HKDF(hashes.SHA256(), _KEY_BYTES + _NONCE_BYTES, salt, info).derive(root_key)
    return Cipher(algorithms.AES(derived[:_KEY_BYTES]), modes.GCM(derived[_KEY_BYTES:]))


def _chunks(cipher: CipherContext, data: memoryview) -> Iterator[bytes]:
    for start in range(0, len(data), _CHUNK_BYTES):
        yield cipher.update(data[start : start + _CHUNK_BYTES])


def _secret_of(chunks: Iterator[bytes], size: int) -> Secret:
    """Joins chunks of ``size`` bytes in total.

    A subclass of bytes can only be made as a copy, which would double the memory. CPython allows a
    new bytes object to be filled before anything else has seen it, so a large one is filled.
    """
    if size <= _CHUNK_BYTES or sys.implementation.name != "cpython":
        return Secret(b"".join(chunks))
    secret = Secret(size)
    start = ctypes.cast(ctypes.c_char_p(secret), ctypes.POINTER(ctypes.c_char * size))
    # The view checks the bounds of each write.
    rest = memoryview(start.contents).cast("B")
    for chunk in chunks:
        rest[: len(chunk)], rest = chunk, rest[len(chunk) :]
    return secret
