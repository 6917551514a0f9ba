"""A node's side of channels, written from the protocol without the client's code."""

from __future__ import annotations

import base64
import hashlib
import hmac
import json
import os
from collections.abc import Callable
from typing import Any

from cryptography.hazmat.primitives.asymmetric import mlkem
from cryptography.hazmat.primitives.ciphers.aead import AESGCM


class Channels:
    """The channels of one run of a node."""

    def __init__(self) -> None:
        self.id = os.urandom(8).hex()
        self.keys: dict[str, bytes] = {}
        self.seconds = 3600
        self.is_expired: Callable[[str], bool] = lambda ticket: False

    def expire(self) -> None:
        """Ends the channels that are open now."""
        self.is_expired = set(self.keys).__contains__

    def open(self, transcript: bytes, request: dict[str, Any]) -> dict[str, Any]:
        public_key = base64.b64decode(request["kem_public_key"])
        shared, ciphertext = mlkem.MLKEM1024PublicKey.from_public_bytes(public_key).encapsulate()
        salt = hashlib.sha256(transcript + public_key + ciphertext).digest()
        extracted = hmac.digest(salt, shared + base64.b64decode(request["secret"]), "sha256")
        ticket = os.urandom(48).hex()
        self.keys[ticket] = hmac.digest(extracted, b"NovaKMS:Channel:1\x01", "sha256")
        return {
            "kem_ciphertext": base64.b64encode(ciphertext).decode(),
            "ticket": ticket,
            "channels": self.id,
            "expires_in_seconds": self.seconds,
        }


def _aead(key: bytes, selector: bytes, context: str) -> AESGCM:
    return AESGCM(hmac.digest(key, b"\x02" + selector + context.encode(), "sha256"))


def encrypt(key: bytes, context: str, fields: dict[str, Any]) -> dict[str, str]:
    selector = os.urandom(16)
    sealed = _aead(key, selector, context).encrypt(bytes(12), json.dumps(fields).encode(), None)
    return {"in_channel": base64.b64encode(selector + sealed).decode()}


def decrypt(key: bytes, context: str, body: dict[str, str]) -> dict[str, Any]:
    data = base64.b64decode(body["in_channel"])
    return json.loads(_aead(key, data[:16], context).decrypt(bytes(12), data[16:], None))
