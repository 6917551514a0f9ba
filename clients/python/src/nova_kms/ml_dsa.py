"""ML-DSA (FIPS 204) from ``cryptography``."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from typing import Any

from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives.asymmetric import mldsa

MU_BYTES = 64
_MAX_CONTEXT_BYTES = 255
_UNSUPPORTED = (
    "ML-DSA keys need a cryptography that is built with OpenSSL 3.5 or newer, as its wheels are: "
    "pip install --force-reinstall --only-binary :all: cryptography"
)


def public_key(algorithm: str, encoded: bytes) -> Any:
    """Reads a public key, or raises an ImportError if ``cryptography`` lacks ML-DSA."""
    return _load(algorithm, "PublicKey", "from_public_bytes", encoded)


def private_key(algorithm: str, seed: bytes) -> Any:
    """Expands a seed of 32 bytes, or raises an ImportError if ``cryptography`` lacks ML-DSA."""
    return _load(algorithm, "PrivateKey", "from_seed_bytes", seed)


def _load(algorithm: str, half: str, method: str, data: bytes) -> Any:
    kind = getattr(mldsa, "MLDSA" + algorithm.removeprefix("ml-dsa-") + half)
    try:
        return getattr(kind, method)(data)
    except UnsupportedAlgorithm:
        raise ImportError(_UNSUPPORTED) from None


def mu(encoded_key: bytes, message: Iterable[bytes], context: bytes = b"") -> bytes:
    """Returns the digest that pure ML-DSA signs for a message (FIPS 204, algorithms 2 and 7)."""
    if len(context) > _MAX_CONTEXT_BYTES:
        raise ValueError(f"context must have at most {_MAX_CONTEXT_BYTES} bytes")
    shake = hashlib.shake_256(hashlib.shake_256(encoded_key).digest(MU_BYTES))
    shake.update(bytes([0, len(context)]) + context)
    for chunk in message:
        shake.update(chunk)
    return shake.digest(MU_BYTES)
