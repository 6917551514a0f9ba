"""Private keys for ``cryptography`` and JWTs that stay in the cluster, and Solana addresses."""

from __future__ import annotations

import abc
from collections.abc import Callable, Iterable, Mapping
from typing import Any, ClassVar, NoReturn, Self

from cryptography.exceptions import InvalidSignature
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, mldsa, utils
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from . import ml_dsa
from .errors import Refused, UnexpectedKey
from .jose import base64url, public_jwk, signing_input
from .privacy import stays_in_process
from .streams import File, chunks
from .values import Signature

type _MlDsaPublicKey = mldsa.MLDSA65PublicKey | mldsa.MLDSA87PublicKey
type _PublicKey = ec.EllipticCurvePublicKey | ed25519.Ed25519PublicKey | _MlDsaPublicKey

_BASE58 = "123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz"
# A longer message is signed by its hash, because a request holds only a few times as much.
_MAX_SENT_BYTES = 1 << 17
_MAX_SHOWN_BYTES = 97


def _refuse_export() -> NoReturn:
    raise Refused("a Nova KMS key only signs; its private half can't be used here", "unsupported")


def _unexpected(public_key: bytes) -> UnexpectedKey:
    shown = public_key[:_MAX_SHOWN_BYTES].hex() + ("..." if public_key[_MAX_SHOWN_BYTES:] else "")
    return UnexpectedKey(
        f"the cluster did not sign with the public key {shown}; the cluster or the app "
        "has changed, as after a restart of 'nova-kms dev' without --seed or --data"
    )


@stays_in_process
class _ClusterKey[P: _PublicKey](abc.ABC):
    """A key whose signatures the cluster makes, and the client verifies."""

    _public_key: P

    def __init__(self, public_key: bytes, sign: Callable[..., Signature]) -> None:
        self._encoded = public_key
        self._sign = sign

    @property
    @abc.abstractmethod
    def jwk(self) -> dict[str, str]:
        """The public key as a JSON Web Key. Its ``kid`` is its thumbprint (RFC 7638)."""

    @property
    def pem(self) -> str:
        """The public key in PEM, as OpenSSL reads it."""
        return self._public_key.public_bytes(
            Encoding.PEM, PublicFormat.SubjectPublicKeyInfo
        ).decode()

    def sign_jwt(self, claims: Mapping[str, Any], header: Mapping[str, Any] | None = None) -> str:
        """Returns a JSON Web Token whose header has this key's ``alg`` and ``kid``.

        Args:
            claims: JSON values. A ``datetime`` needs a time zone, and becomes whole seconds.
                ``exp``, ``nbf`` and ``iat`` must be that, or a finite number of seconds.
            header: Further members of the header, or another ``typ`` or ``kid``.

        Raises:
            TypeError: If a member can't be signed as it is. The message names it.
        """
        text = signing_input(self.jwk, claims, header or {})
        return f"{text}.{base64url(self._sign_jws(text.encode()))}"

    def _sign_jws(self, message: bytes) -> bytes:
        return self._verified(self._sign(message), self._public_key.verify, message)

    def _verified(self, signed: Signature, verify: Callable[..., None], *content: Any) -> bytes:
        signature = bytes.fromhex(signed.signature[2:])
        try:
            verify(signature, *content)
        except InvalidSignature:
            raise _unexpected(self._encoded) from None
        return signature

    def private_bytes(self, *arguments: Any, **options: Any) -> NoReturn:
        _refuse_export()

    def __copy__(self) -> Self:
        return self

    def __deepcopy__(self, memo: Any) -> Self:
        return self


class _EcdsaKey(_ClusterKey[ec.EllipticCurvePublicKey], ec.EllipticCurvePrivateKey):
    _curve: ClassVar[ec.EllipticCurve]
    _hash: ClassVar[hashes.HashAlgorithm]

    def __init__(self, public_key: bytes, sign: Callable[[bytes], Signature]) -> None:
        super().__init__(public_key, sign)
        self._public_key = ec.EllipticCurvePublicKey.from_encoded_point(self._curve, public_key)

    @property
    def curve(self) -> ec.EllipticCurve:
        return self._curve

    @property
    def key_size(self) -> int:
        return self._curve.key_size

    @property
    def jwk(self) -> dict[str, str]:
        """The public key as a JSON Web Key. Its ``kid`` is its thumbprint (RFC 7638)."""
        bits, end_of_x = self.key_size, 1 + self.key_size // 8
        x, y = base64url(self._encoded[1:end_of_x]), base64url(self._encoded[end_of_x:])
        return public_jwk(f"ES{bits}", kty="EC", crv=f"P-{bits}", x=x, y=y)

    def public_key(self) -> ec.EllipticCurvePublicKey:
        return self._public_key

    def sign(self, data: Any, signature_algorithm: ec.EllipticCurveSignatureAlgorithm) -> bytes:
        """Returns the DER signature of ``data``. Prehashed input is refused."""
        if not isinstance(signature_algorithm.algorithm, type(self._hash)):
            method = f"ECDSA({type(self._hash).__name__}())"
            raise Refused(f"this key signs whole messages with {method} only", "unsupported")
        data = bytes(data)
        if len(data) > _MAX_SENT_BYTES:
            return self._sign_hash_of([data])
        return self._verified(self._sign(data), self._public_key.verify, data, ec.ECDSA(self._hash))

    def sign_file(self, file: File) -> bytes:
        """Returns what :meth:`sign` would for a file of any size. Only its hash is sent."""
        return self._sign_hash_of(chunks(file))

    def _sign_hash_of(self, message: Iterable[bytes]) -> bytes:
        hasher = hashes.Hash(self._hash)
        for chunk in message:
            hasher.update(chunk)
        digest, method = hasher.finalize(), ec.ECDSA(utils.Prehashed(self._hash))
        return self._verified(self._sign(digest=digest), self._public_key.verify, digest, method)

    def _sign_jws(self, message: bytes) -> bytes:
        numbers = utils.decode_dss_signature(self.sign(message, ec.ECDSA(self._hash)))
        return b"".join(number.to_bytes(self.key_size // 8, "big") for number in numbers)

    def exchange(self, algorithm: ec.ECDH, peer_public_key: ec.EllipticCurvePublicKey) -> NoReturn:
        _refuse_export()

    def private_numbers(self) -> NoReturn:
        _refuse_export()


class P256Key(_EcdsaKey):
    """A P-256 key that signs with ECDSA and SHA-256 (ES256)."""

    _curve, _hash = ec.SECP256R1(), hashes.SHA256()


class P384Key(_EcdsaKey):
    """A P-384 key that signs with ECDSA and SHA-384 (ES384)."""

    _curve, _hash = ec.SECP384R1(), hashes.SHA384()


class Ed25519Key(_ClusterKey[ed25519.Ed25519PublicKey], ed25519.Ed25519PrivateKey):
    """An Ed25519 key (EdDSA)."""

    def __init__(self, public_key: bytes, sign: Callable[[bytes], Signature]) -> None:
        super().__init__(public_key, sign)
        self._public_key = ed25519.Ed25519PublicKey.from_public_bytes(public_key)

    @property
    def jwk(self) -> dict[str, str]:
        """The public key as a JSON Web Key. Its ``kid`` is its thumbprint (RFC 7638)."""
        return public_jwk("EdDSA", kty="OKP", crv="Ed25519", x=base64url(self._encoded))

    def public_key(self) -> ed25519.Ed25519PublicKey:
        return self._public_key

    def sign(self, data: Any) -> bytes:
        """Returns the 64-byte signature of ``data``, which must fit into one request."""
        return self._sign_jws(bytes(data))

    def private_bytes_raw(self) -> NoReturn:
        _refuse_export()


class _MlDsaKey[M: _MlDsaPublicKey](_ClusterKey[M]):
    _algorithm: ClassVar[str]

    def __init__(self, public_key: bytes, sign: Callable[..., Signature]) -> None:
        super().__init__(public_key, sign)
        self._public_key = ml_dsa.public_key(self._algorithm, public_key)

    @property
    def jwk(self) -> dict[str, str]:
        """The public key as a JSON Web Key (RFC 9964). Its ``kid`` is its thumbprint."""
        name = self._algorithm.upper()
        return public_jwk(name, kty="AKP", alg=name, pub=base64url(self._encoded))

    def public_key(self) -> M:
        return self._public_key

    def sign(self, data: Any, context: Any = None) -> bytes:
        """Returns the signature of ``data`` with pure ML-DSA."""
        data = bytes(data)
        if context or len(data) > _MAX_SENT_BYTES:
            return self.sign_mu(ml_dsa.mu(self._encoded, [data], bytes(context or b"")))
        return self._sign_jws(data)

    def sign_mu(self, mu: Any) -> bytes:
        """Signs the 64 bytes that FIPS 204 computes from the public key and a message."""
        mu = bytes(mu)
        return self._verified(self._sign(digest=mu), self._public_key.verify_mu, mu)

    def sign_file(self, file: File) -> bytes:
        """Returns what :meth:`sign` would for a file of any size. Only its hash is sent."""
        return self.sign_mu(ml_dsa.mu(self._encoded, chunks(file)))

    def private_bytes_raw(self) -> NoReturn:
        _refuse_export()


class MLDSA65Key(_MlDsaKey[mldsa.MLDSA65PublicKey], mldsa.MLDSA65PrivateKey):
    """An ML-DSA-65 key."""

    _algorithm = "ml-dsa-65"


class MLDSA87Key(_MlDsaKey[mldsa.MLDSA87PublicKey], mldsa.MLDSA87PrivateKey):
    """An ML-DSA-87 key."""

    _algorithm = "ml-dsa-87"


SigningKey = P256Key | P384Key | Ed25519Key | MLDSA65Key | MLDSA87Key
"""A result of :meth:`nova_kms.NovaKms.signing_key`."""

KEY_CLASSES: Mapping[str, type[SigningKey]] = {
    "p256": P256Key,
    "p384": P384Key,
    "ed25519": Ed25519Key,
    "ml-dsa-65": MLDSA65Key,
    "ml-dsa-87": MLDSA87Key,
}


def base58(data: bytes) -> str:
    """Returns ``data`` in the Base58 alphabet of Solana's addresses."""
    number, digits = int.from_bytes(data, "big"), ""
    while number:
        number, digit = divmod(number, len(_BASE58))
        digits = _BASE58[digit] + digits
    return "1" * (len(data) - len(data.lstrip(b"\0"))) + digits
