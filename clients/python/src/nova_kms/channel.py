"""The cryptography of channels, whose keys depend on both ML-KEM-1024 and P-384.

The protocol's section "Channels" defines every value here.
"""

from __future__ import annotations

import base64
import functools
import hashlib
import hmac
import re
import secrets
import time
from collections.abc import Mapping
from typing import Any, Literal, NamedTuple

from cryptography.exceptions import InvalidTag, UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import mlkem
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from .privacy import stays_in_process

PostQuantum = Literal["prefer", "require", "off"]
"""Whether a client uses channels: with each node that has them, with every node, or never."""

_INFO = b"NovaKMS:Channel:1"
_KEY_BYTES = 32
_SELECTOR_BYTES = 16
_POINT_BYTES = 97
_NONCE = bytes(12)
_TICKET = re.compile(r"[A-Za-z0-9_-]{1,512}")
_MAX_SECONDS = 3600
_RENEWAL_SECONDS = 60


@functools.cache
def has_ml_kem() -> bool:
    """Returns whether the installed ``cryptography`` was built with ML-KEM."""
    try:
        return mlkem.MLKEM1024PrivateKey.generate() is not None
    except UnsupportedAlgorithm:
        return False


class Party(NamedTuple):
    """One end of a channel: its wallet's address, and its P-384 key in DER or as a point."""

    wallet: str
    public_key: bytes

    def encoded(self) -> bytes:
        return bytes.fromhex(self.wallet.removeprefix("0x")) + self.public_key[-_POINT_BYTES:]


@stays_in_process
class Channel:
    """An open channel. It has no counter, so threads and forked processes can share it."""

    def __init__(self, key: bytes, wallet: str, ticket: str, node_run: str, seconds: float) -> None:
        """Takes what an opening gave. ``node_run`` is the id that changes with each restart."""
        self._key = key
        self.wallet = wallet
        self.ticket = ticket
        self.node_run = node_run
        life = min(seconds, _MAX_SECONDS) - _RENEWAL_SECONDS
        # The monotonic clock stops while a machine is suspended, and the other can be set back.
        self._renewal = (time.monotonic() + life, time.time() + life)

    @property
    def ends_soon(self) -> bool:
        """Whether the next request needs a new channel."""
        return time.monotonic() >= self._renewal[0] or time.time() >= self._renewal[1]

    def seal(self, context: str, plaintext: bytes) -> str:
        """Returns the value of ``in_channel``."""
        # A restored snapshot may repeat the random bytes, so the plaintext also selects the key.
        fresh = secrets.token_bytes(_SELECTOR_BYTES)
        selector = hmac.digest(self._key, b"\x01" + fresh + plaintext, "sha256")[:_SELECTOR_BYTES]
        return _base64(selector + self._aead(selector, context).encrypt(_NONCE, plaintext, None))

    def open(self, context: str, sealed: str) -> bytes:
        """Returns the plaintext, or raises a ValueError unless it was sealed for ``context``."""
        data = base64.b64decode(sealed, validate=True)
        selector, ciphertext = data[:_SELECTOR_BYTES], data[_SELECTOR_BYTES:]
        try:
            return self._aead(selector, context).decrypt(_NONCE, ciphertext, None)
        except InvalidTag:
            raise ValueError("the message is not authentic") from None

    def _aead(self, selector: bytes, context: str) -> AESGCM:
        return AESGCM(hmac.digest(self._key, b"\x02" + selector + context.encode(), "sha256"))


class Opening:
    """The caller's secrets of one exchange that opens a channel."""

    def __init__(self) -> None:
        self._kem = mlkem.MLKEM1024PrivateKey.generate()
        self._secret = secrets.token_bytes(_KEY_BYTES)

    def fields(self) -> dict[str, str]:
        """Returns the request's plaintext, without ``bound``."""
        public_key = self._kem.public_key().public_bytes_raw()
        return {"kem_public_key": _base64(public_key), "secret": _base64(self._secret)}

    def finish(
        self, caller: Party, node: Party, digest: bytes, response: Mapping[str, Any]
    ) -> Channel:
        """Returns the channel for the request's ``digest``, or raises a ValueError."""
        names = ("kem_ciphertext", "ticket", "channels", "expires_in_seconds")
        encoded, ticket, node_run, seconds = map(response.get, names)
        if not (
            isinstance(encoded, str)
            and isinstance(ticket, str)
            and _TICKET.fullmatch(ticket)
            and isinstance(node_run, str)
            and isinstance(seconds, int)
        ):
            raise ValueError("a field is missing or invalid")
        ciphertext = base64.b64decode(encoded, validate=True)
        transcript = (
            caller.encoded(),
            node.encoded(),
            digest,
            self._kem.public_key().public_bytes_raw(),
            ciphertext,
        )
        hkdf = HKDF(
            hashes.SHA256(), _KEY_BYTES, hashlib.sha256(b"".join(transcript)).digest(), _INFO
        )
        key = hkdf.derive(self._kem.decapsulate(ciphertext) + self._secret)
        return Channel(key, caller.wallet, ticket, node_run, seconds)


def _base64(data: bytes) -> str:
    return base64.b64encode(data).decode()
