"""The ciphertext formats of ``encrypt``, which the clients for all languages share.

A ciphertext is a header, followed by the output of AES-256-GCM. The header's salt gives each
message its own key. Format 2 asks a node for that key. Format 1, which is only read, computes it
from one root key.
"""

from __future__ import annotations

import ctypes
import hmac
import io
import os
import re
import sys
from collections.abc import Iterator
from typing import NamedTuple

from cryptography.exceptions import InvalidTag
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.ciphers import Cipher, CipherContext, algorithms, modes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from .errors import InvalidCiphertext
from .generations import MAX_GENERATION
from .snapshots import Lent
from .values import Secret

_ROOT_KEY_PATH = "nova-kms/encrypt/v1"
_MAGIC = b"NKE"
_FORMAT_2_INFO = "nova-kms/encrypt/v2"
_SALT_BYTES = 32
_HEADER_BYTES = {1: 37, 2: 38}
_KEY_BYTES = 32
_NONCE_BYTES = 12
_TAG_BYTES = 16
_CHUNK_BYTES = 1 << 20
_MAX_PLAINTEXT_BYTES = 2**31 - 1
_TEXT_START = 64
# How the magic bytes look after a driver or a serializer has turned a ciphertext into text.
_TEXT_FORMS = (
    ("78, ?75, ?69,", "a list of numbers", "bytes(map(int, re.findall('[0-9]+', text)))"),
    (r"(?i)^([0\\]x)?4e4b45", "hex", "bytes.fromhex(text), without any prefix"),
    ("^TktF", "Base64", "base64.urlsafe_b64decode(text + '==')"),
)


class DataKey(bytes):
    """The AES key of one message, followed by its nonce."""

    BYTES = _KEY_BYTES + _NONCE_BYTES

    @classmethod
    def of(cls, key: bytes, header: Header) -> DataKey:
        """Expands a derived key and any erasable key's seed, unless a node has done so."""
        if isinstance(key, DataKey):
            return key
        is_root = header.format == 1
        info = _ROOT_KEY_PATH if is_root else _FORMAT_2_INFO + (header.erasable_key or "")
        return cls(HKDF(hashes.SHA256(), cls.BYTES, header.salt, info.encode()).derive(key))


class Header(NamedTuple):
    """The fields of a ciphertext's header, and the name of its erasable key if it has one."""

    format: int
    generation: int
    salt: bytes
    erasable_key: str | None

    @classmethod
    def new(
        cls, plaintext: memoryview, associated_data: bytes, erasable_key: str | None = None
    ) -> Header:
        """Returns the header of a new message, with a new salt and the generation 0."""
        # A restored snapshot may repeat the random bytes, so the content also selects the key.
        salt = hmac.new(os.urandom(_KEY_BYTES), b"%d:" % len(associated_data), "sha256")
        salt.update(associated_data)
        salt.update(plaintext)
        return cls(2, 0, salt.digest(), erasable_key)

    @classmethod
    def read(cls, ciphertext: memoryview, erasable_key: str | None) -> Header:
        """Reads a header, which must agree with the caller on whether there is an erasable key."""
        version, generation, is_erasable = _fields(ciphertext)
        if is_erasable != (erasable_key is not None):
            raise InvalidCiphertext(
                "the ciphertext was encrypted with an erasable key; pass its name as erasable_key"
                if is_erasable
                else "the ciphertext was encrypted without an erasable key, but the call names one"
            )
        salt = bytes(ciphertext[: _HEADER_BYTES[version]][-_SALT_BYTES:])
        return cls(version, generation, salt, erasable_key)

    @property
    def path(self) -> str:
        """The path of the derived key. It holds the salt because the audit log omits contexts."""
        return _ROOT_KEY_PATH if self.format == 1 else f"{_FORMAT_2_INFO}/{self.salt.hex()}"


def ciphertext_generation(ciphertext: bytes) -> int:
    """Returns the generation that a ciphertext names. Only decryption shows that it is true.

    Raises:
        InvalidCiphertext: If the bytes are not a result of ``encrypt``.
    """
    _, generation, _ = _fields(ciphertext_view(ciphertext))
    return generation


def is_secret_with_policy(stored: bytes) -> bool:
    """Returns whether a secret's stored value has the form of a secret with a policy."""
    try:
        Header.read(memoryview(stored), None)
    except InvalidCiphertext:
        return False
    return True


def _fields(data: memoryview) -> tuple[int, int, bool]:
    """Checks a header, and returns its format, its generation and its flag."""
    version, generation, flag = bytes(data[len(_MAGIC) :][:3]).ljust(3, b"\0")
    shortest = _HEADER_BYTES.get(version, _HEADER_BYTES[1]) + _TAG_BYTES
    if len(data) < shortest or data[: len(_MAGIC)] != _MAGIC:
        raise InvalidCiphertext(
            _repair_advice(bytes(data[:_TEXT_START]).decode("latin-1"))
            or "the bytes are not a complete result of encrypt(); store ciphertexts as binary data"
        )
    if version not in _HEADER_BYTES:
        raise InvalidCiphertext(f"the ciphertext has format version {version}; upgrade the client")
    if generation > MAX_GENERATION:
        raise InvalidCiphertext(f"the ciphertext is damaged: it names generation {generation}")
    if version != 1 and flag > 1:
        raise InvalidCiphertext(f"the ciphertext is damaged: it has the unknown flag {flag}")
    return version, generation, version != 1 and flag == 1


def _repair_advice(start: str) -> str | None:
    for pattern, form, repair in _TEXT_FORMS:
        if re.search(pattern, start):
            return f"the ciphertext was stored as {form}; convert that text with {repair}"
    return None


def seal(key: bytes, fields: Header, plaintext: memoryview, associated_data: bytes) -> bytes:
    """Encrypts. ``key`` is the derived key for the header, followed by any erasable key's seed."""
    header = _MAGIC + bytes([2, fields.generation, fields.erasable_key is not None]) + fields.salt
    aes_key, nonce = _data_key(key, fields)
    if len(plaintext) <= _CHUNK_BYTES:
        # One call is several times faster for a row, but it needs a copy of the result.
        return header + AESGCM(aes_key).encrypt(nonce, plaintext, header + associated_data)
    encryptor = Cipher(algorithms.AES(aes_key), modes.GCM(nonce)).encryptor()
    encryptor.authenticate_additional_data(header + associated_data)
    # BytesIO takes over this buffer and returns it, so the result is never copied.
    output = io.BytesIO(bytes(len(header) + len(plaintext) + _TAG_BYTES))
    output.write(header)
    output.writelines(_chunks(encryptor, plaintext))
    output.write(encryptor.finalize() + encryptor.tag)
    return output.getvalue()


def unseal(key: bytes, fields: Header, ciphertext: memoryview, associated_data: bytes) -> bytes:
    """Decrypts the ciphertext whose header is ``fields``. ``key`` is as for :func:`seal`."""
    header = bytes(ciphertext[: _HEADER_BYTES[fields.format]])
    body = ciphertext[len(header) : -_TAG_BYTES]
    aes_key, nonce = _data_key(key, fields)
    try:
        if len(body) <= _CHUNK_BYTES:
            tagged = ciphertext[len(header) :]
            return Secret(AESGCM(aes_key).decrypt(nonce, tagged, header + associated_data))
        decryptor = Cipher(algorithms.AES(aes_key), modes.GCM(nonce)).decryptor()
        decryptor.authenticate_additional_data(header + associated_data)
        plaintext = _secret_of(_chunks(decryptor, body), len(body))
        decryptor.finalize_with_tag(bytes(ciphertext[-_TAG_BYTES:]))
    except InvalidTag:
        raise InvalidCiphertext(
            "the ciphertext was changed, or was encrypted with other associated data, with "
            "another policy or erasable key, or by another app or cluster"
        ) from None
    return plaintext


def view_of(name: str, value: object) -> memoryview:
    """Returns an argument that must be bytes, without copying it."""
    if isinstance(value, Lent):
        value = value.buffer
    if not isinstance(value, (bytes, bytearray, memoryview)):
        raise TypeError(f"{name} must be bytes, not {type(value).__name__}")
    view = memoryview(value)
    return view.cast("B") if view.c_contiguous and view.nbytes else memoryview(bytes(view))


def ciphertext_view(ciphertext: object) -> memoryview:
    """Returns the argument of ``decrypt``, or raises if it is not bytes."""
    if isinstance(ciphertext, str) and (advice := _repair_advice(ciphertext[:_TEXT_START])):
        raise TypeError(f"ciphertext must be bytes, not str: {advice}")
    return view_of("ciphertext", ciphertext)


def plaintext_view(plaintext: object) -> memoryview:
    """Returns the argument of ``encrypt``, or raises if it is not bytes or is too large."""
    view = view_of("plaintext", plaintext)
    if len(view) > _MAX_PLAINTEXT_BYTES:
        raise ValueError(
            f"plaintext must have at most {_MAX_PLAINTEXT_BYTES} bytes, but has {len(view)}; "
            "encrypt it in parts, with each part's number in its associated data"
        )
    return view


def associated_bytes(value: bytes | str | None) -> bytes:
    """Returns associated data as bytes. Text is encoded as UTF-8, and None is empty."""
    if value is None:
        return b""
    return value.encode() if isinstance(value, str) else bytes(view_of("associated_data", value))


def _data_key(key: bytes, header: Header) -> tuple[bytes, bytes]:
    derived = DataKey.of(key, header)
    return derived[:_KEY_BYTES], derived[_KEY_BYTES:]


def _chunks(cipher: CipherContext, data: memoryview) -> Iterator[bytes]:
    for start in range(0, len(data), _CHUNK_BYTES):
        yield cipher.update(data[start : start + _CHUNK_BYTES])


def _secret_of(chunks: Iterator[bytes], size: int) -> Secret:
    """Joins chunks of ``size`` bytes in total.

    A subclass of bytes can only be made as a copy, which would double the memory. CPython allows a
    new bytes object to be filled before anything else has seen it, so a large one is filled.
    """
    if sys.implementation.name != "cpython":
        return Secret(b"".join(chunks))
    secret = Secret(size)
    start = ctypes.cast(ctypes.c_char_p(secret), ctypes.POINTER(ctypes.c_char * size))
    # The view checks the bounds of each write.
    rest = memoryview(start.contents).cast("B")
    for chunk in chunks:
        rest[: len(chunk)], rest = chunk, rest[len(chunk) :]
    return secret
