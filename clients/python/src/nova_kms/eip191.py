"""Signatures of wallets over texts (EIP-191, ``personal_sign``)."""

from __future__ import annotations

from coincurve import PrivateKey, PublicKey

from .ethereum import keccak256

_SIGNATURE_BYTES = 65
_ETHEREUM_V = 27


def message_hash(message: bytes) -> bytes:
    """Returns the digest that a wallet signs for ``message``."""
    return keccak256(b"\x19Ethereum Signed Message:\n%d" % len(message) + message)


def wallet_of(key: PublicKey) -> str:
    """The address of ``key``: 0x and 40 lower-case digits."""
    return "0x" + keccak256(key.format(compressed=False)[1:])[12:].hex()


def sign(key: PrivateKey, text: str) -> str:
    """Signs ``text``: 0x and r, s, v, with v 0 or 1."""
    return "0x" + key.sign_recoverable(message_hash(text.encode()), hasher=None).hex()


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
    try:
        key = PublicKey.from_signature_and_message(raw[:-1] + bytes([v]), digest, hasher=None)
    except Exception as e:  # coincurve raises a bare Exception where nobody can have signed that
        raise ValueError("the signature is invalid") from e
    return wallet_of(key)
