"""ML-DSA (FIPS 204) from ``cryptography``, whose older releases lack it."""

from __future__ import annotations

import hashlib
from collections.abc import Iterable
from typing import TYPE_CHECKING, Any

from cryptography.exceptions import UnsupportedAlgorithm

try:
    from cryptography.hazmat.primitives.asymmetric import mldsa
except ImportError:
    _HAS_EXTERNAL_MU = False
else:
    _HAS_EXTERNAL_MU = hasattr(mldsa.MLDSA65PublicKey, "verify_mu")

if TYPE_CHECKING or _HAS_EXTERNAL_MU:
    PrivateKey65 = mldsa.MLDSA65PrivateKey
    PrivateKey87 = mldsa.MLDSA87PrivateKey
else:
    PrivateKey65 = PrivateKey87 = object

MU_BYTES = 64
_MAX_CONTEXT_BYTES = 255
_TOO_OLD = (
    "ML-DSA keys need cryptography 49 or newer, built with OpenSSL 3.5 or newer as its wheels "
    "are: pip install --upgrade cryptography"
)


def public_key(algorithm: str, encoded: bytes) -> Any:
    """Reads a public key, or raises an ImportError if ``cryptography`` is too old."""
    return _load(algorithm, "PublicKey", "from_public_bytes", encoded)


def private_key(algorithm: str, seed: bytes) -> Any:
    """Expands a seed of 32 bytes, or raises an ImportError if ``cryptography`` is too old."""
    return _load(algorithm, "PrivateKey", "from_seed_bytes", seed)


def _load(algorithm: str, half: str, method: str, data: bytes) -> Any:
    if not _HAS_EXTERNAL_MU:
        raise ImportError(_TOO_OLD)
    kind = getattr(mldsa, "MLDSA" + algorithm.removeprefix("ml-dsa-") + half)
    try:
        return getattr(kind, method)(data)
    except UnsupportedAlgorithm:
        raise ImportError(_TOO_OLD) from None


def mu(encoded_key: bytes, message: Iterable[bytes], context: bytes = b"") -> bytes:
    """Returns the digest that pure ML-DSA signs for a message (FIPS 204, algorithms 2 and 7)."""
    if len(context) > _MAX_CONTEXT_BYTES:
        raise ValueError(f"context must have at most {_MAX_CONTEXT_BYTES} bytes")
    shake = hashlib.shake_256(hashlib.shake_256(encoded_key).digest(MU_BYTES))
    shake.update(bytes([0, len(context)]) + context)
    for chunk in message:
        shake.update(chunk)
    return shake.digest(MU_BYTES)
