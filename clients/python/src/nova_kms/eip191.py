"""Signatures of wallets over texts (EIP-191, ``personal_sign``)."""

from __future__ import annotations

from . import secp256k1
from .ethereum import keccak256

_SIGNATURE_BYTES = 65
_ETHEREUM_V = 27


def message_hash(message: bytes) -> bytes:
    """Returns the digest that a wallet signs for ``message``."""
    return keccak256(b"\x19Ethereum Signed Message:\n%d" % len(message) + message)


def sign(key: secp256k1.PrivateKey, text: str) -> str:
    """Signs ``text``: 0x and r, s, v, with v 0 or 1."""
    return "0x" + key.sign(message_hash(text.encode())).hex()


def signer(text: str, signature: str) -> str:
    """Tells whose wallet signed ``text``.

    Args:
        text: What was signed.
        signature: r, s, v in hex, with v 0, 1, 27 or 28.

    Raises:
        ValueError: Where that is no signature.
    """
    return recover(message_hash(text.encode()), signature)


def recover(digest: bytes, signature: str) -> str:
    """Returns the address that signed ``digest``, or raises ValueError like :func:`signer`."""
    raw = bytes.fromhex(signature.removeprefix("0x"))
    if len(raw) != _SIGNATURE_BYTES:
        raise ValueError("a signature must have 65 bytes")
    v = raw[-1] - _ETHEREUM_V if raw[-1] >= _ETHEREUM_V else raw[-1]
    if v > 1:
        raise ValueError("v of a signature must be 0, 1, 27 or 28")
    return secp256k1.address_of(secp256k1.recover(digest, raw[:-1] + bytes([v])))
