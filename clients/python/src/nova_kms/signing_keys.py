"""Private keys for ``cryptography`` and PyJWT that stay in the cluster, and Solana addresses."""

from __future__ import annotations

import base64
import hashlib
import json
from collections.abc import Callable
from typing import Any, NoReturn

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519

from .errors import Refused, UnexpectedKey
from .privacy import stays_in_process
from .values import Signature

_BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"


def _refuse_export() -> NoReturn:
    raise Refused("a Nova KMS key only signs; its private half can't be used here", "unsupported")


def _unexpected(public_key: bytes) -> UnexpectedKey:
    return UnexpectedKey(
        f"the cluster did not sign with the public key {public_key.hex()}; the cluster or the app "
        "has changed, as after a restart of 'nova-kms dev' without --seed or --data"
    )


def _base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def _jwk(algorithm: str, **members: str) -> dict[str, str]:
    canonical = json.dumps(members, sort_keys=True, separators=(",", ":"))
    thumbprint = _base64url(hashlib.sha256(canonical.encode()).digest())
    return {**members, "alg": algorithm, "kid": thumbprint, "use": "sig"}


@stays_in_process
class P256Key(ec.EllipticCurvePrivateKey):
    """A P-256 key that signs with ECDSA and SHA-256 (ES256)."""

    def __init__(self, public_key: bytes, sign: Callable[[bytes], Signature]) -> None:
        self._public_key = ec.EllipticCurvePublicKey.from_encoded_point(ec.SECP256R1(), public_key)
        self._encoded = public_key
        self._sign = sign

    @property
    def curve(self) -> ec.EllipticCurve:
        return self._public_key.curve

    @property
    def key_size(self) -> int:
        return self._public_key.key_size

    @property
    def jwk(self) -> dict[str, str]:
        """The public key as a JSON Web Key. Its ``kid`` is its thumbprint (RFC 7638)."""
        x, y = _base64url(self._encoded[1:33]), _base64url(self._encoded[33:])
        return _jwk("ES256", kty="EC", crv="P-256", x=x, y=y)

    def public_key(self) -> ec.EllipticCurvePublicKey:
        return self._public_key

    def sign(self, data: Any, signature_algorithm: ec.EllipticCurveSignatureAlgorithm) -> bytes:
        """Returns the DER signature of ``data``. Prehashed input is refused."""
        if not isinstance(signature_algorithm.algorithm, hashes.SHA256):
            raise Refused("this key signs whole messages with ECDSA(SHA256()) only", "unsupported")
        signature = bytes.fromhex(self._sign(bytes(data)).signature[2:])
        try:
            self._public_key.verify(signature, bytes(data), ec.ECDSA(hashes.SHA256()))
        except InvalidSignature:
            raise _unexpected(self._encoded) from None
        return signature

    def exchange(self, algorithm: ec.ECDH, peer_public_key: ec.EllipticCurvePublicKey) -> NoReturn:
        _refuse_export()

    def private_numbers(self) -> NoReturn:
        _refuse_export()

    def private_bytes(self, *arguments: Any, **options: Any) -> NoReturn:
        _refuse_export()

    def __copy__(self) -> P256Key:
        return self

    def __deepcopy__(self, memo: Any) -> P256Key:
        return self


@stays_in_process
class Ed25519Key(ed25519.Ed25519PrivateKey):
    """An Ed25519 key (EdDSA)."""

    def __init__(self, public_key: bytes, sign: Callable[[bytes], Signature]) -> None:
        self._public_key = ed25519.Ed25519PublicKey.from_public_bytes(public_key)
        self._encoded = public_key
        self._sign = sign

    @property
    def jwk(self) -> dict[str, str]:
        """The public key as a JSON Web Key. Its ``kid`` is its thumbprint (RFC 7638)."""
        return _jwk("EdDSA", kty="OKP", crv="Ed25519", x=_base64url(self._encoded))

    def public_key(self) -> ed25519.Ed25519PublicKey:
        return self._public_key

    def sign(self, data: Any) -> bytes:
        """Returns the 64-byte signature of ``data``."""
        signature = bytes.fromhex(self._sign(bytes(data)).signature[2:])
        try:
            self._public_key.verify(signature, bytes(data))
        except InvalidSignature:
            raise _unexpected(self._encoded) from None
        return signature

    def private_bytes(self, *arguments: Any, **options: Any) -> NoReturn:
        _refuse_export()

    def private_bytes_raw(self) -> NoReturn:
        _refuse_export()

    def __copy__(self) -> Ed25519Key:
        return self

    def __deepcopy__(self, memo: Any) -> Ed25519Key:
        return self


def base58(data: bytes) -> str:
    """Returns ``data`` in the Base58 alphabet of Solana's addresses."""
    number, digits = int.from_bytes(data, "big"), ""
    while number:
        number, digit = divmod(number, len(_BASE58))
        digits = _BASE58[digit] + digits
    return "1" * (len(data) - len(data.lstrip(b"\0"))) + digits
