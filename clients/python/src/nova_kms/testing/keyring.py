"""The fake's keys, derived and used exactly as a node does."""

from __future__ import annotations

import base64
import hashlib
from collections.abc import Mapping
from typing import Any

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, mldsa, utils
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from .. import eip191, ml_dsa, secp256k1
from ..answer import UNKNOWN_GENERATION
from ..encryption import Header, seal
from ..errors import Refused
from ..ethereum import WORD_BYTES, to_hex, word
from ..generations import MAX_GENERATION
from ..policy import Policy
from ..proofs import proof_digest
from ..typed_data import typed_data_digest
from . import encoding
from .rules import Caller, check_caller, check_content, message_of

_ORDERS = {
    "secp256k1": secp256k1.ORDER,
    "p256": 0xFFFFFFFF00000000FFFFFFFFFFFFFFFFBCE6FAADA7179E84F3B9CAC2FC632551,
    "p384": 2**384 - 0x389CB27E0BC8D220A7E5F24DB74F58851313E695333AD68D,
}
_ML_DSA = ("ml-dsa-65", "ml-dsa-87")
_MAX_PATH_BYTES = 4096
_MAX_LENGTH = 1024
_CHAIN_ID = 31337
_KMS_REGISTRY = "0x" + "00" * 20

type _Key = (
    secp256k1.PrivateKey
    | ec.EllipticCurvePrivateKey
    | ed25519.Ed25519PrivateKey
    | mldsa.MLDSA65PrivateKey
    | mldsa.MLDSA87PrivateKey
)


class Keyring:
    """All keys of one app. Invalid requests raise ValueError."""

    def __init__(self, master_secret: bytes, app_id: int) -> None:
        self._generations = [
            master_secret[start : start + WORD_BYTES]
            for start in range(0, len(master_secret), WORD_BYTES)
        ]
        self._app_id = app_id

    def rotate(self) -> int:
        """Appends a generation that the earlier ones determine, and returns its number."""
        if len(self._generations) > MAX_GENERATION:
            raise ValueError(f"a cluster can't have a generation beyond {MAX_GENERATION}")
        self._generations.append(hashlib.sha256(b"".join(self._generations)).digest())
        return len(self._generations) - 1

    def generations(self, fields: Mapping[str, Any]) -> dict[str, int]:
        """Returns the fields about generations that each response with a key has."""
        generation, latest = fields.get("generation", 0), len(self._generations) - 1
        if generation > latest:
            message = f"generation {generation} does not exist; the latest is {latest}"
            raise Refused(message, UNKNOWN_GENERATION)
        return {"generation": generation, "latest_generation": latest}

    def derive(self, fields: Mapping[str, Any], caller: Caller, now: int) -> dict[str, Any]:
        """Answers ``/kms/derive``."""
        path, context, length = fields["path"], fields["context"], int(fields["length"])
        if not path or max(len(path.encode()), len(context.encode())) > _MAX_PATH_BYTES:
            raise ValueError(
                f"'path' needs 1 to {_MAX_PATH_BYTES} bytes, 'context' at most as many"
            )
        if not 1 <= length <= _MAX_LENGTH:
            raise ValueError(f"'length' must be between 1 and {_MAX_LENGTH}")
        if path.split(":")[0] == "data_key":
            raise Refused("the path 'data_key' is reserved", "reserved_path")
        salt = self._salt("app", fields)
        check_caller(fields.get("policy", {}), caller, now)
        key = _hkdf(self._secret(fields), salt, f"{path}:{context}" if context else path, length)
        return {"key": base64.b64encode(key).decode()}

    def encrypt(self, policy: Policy, plaintext: bytes, associated_data: bytes) -> bytes:
        """Encrypts for a policy's callers with the latest generation. Any caller may do so."""
        salt = self._salt("app", {"policy": policy.to_dict()})
        header = Header.new(memoryview(plaintext), associated_data)
        header = header._replace(generation=len(self._generations) - 1)
        key = _hkdf(self._generations[-1], salt, header.path, WORD_BYTES)
        return seal(key, header, memoryview(plaintext), associated_data)

    def public_key(self, fields: Mapping[str, Any]) -> dict[str, Any]:
        """Answers ``/kms/public-key``. Its proofs name a cluster that does not exist."""
        key = self._signing_key(fields)
        response = {"app_id": self._app_id, "key": fields["key"], "algorithm": fields["algorithm"]}
        response.update(public_key=_public_bytes(key).hex(), **self.generations(fields))
        if isinstance(key, secp256k1.PrivateKey):
            response["address"] = key.address
        if "policy" in fields:
            policy = Policy(fields["policy"])
            response.update(policy=policy.to_dict(), policy_hash=policy.hash)
        if fields.get("proof"):
            signer = secp256k1.PrivateKey(
                word(_scalar(self._generations[-1], "nova-kms:cluster", "proofs"))
            )
            response["proof"] = {
                "chain_id": _CHAIN_ID,
                "kms_registry": _KMS_REGISTRY,
                "signer": signer.address,
                "signature": to_hex(
                    _sign(signer, proof_digest(response, _CHAIN_ID, _KMS_REGISTRY))
                ),
            }
        return response

    def sign(self, fields: Mapping[str, Any], caller: Caller, now: int) -> dict[str, Any]:
        """Answers ``/kms/sign``."""
        key, message = self._signing_key(fields), message_of(fields)
        check_caller(fields.get("policy", {}), caller, now)
        if isinstance(key, secp256k1.PrivateKey):
            return _sign_for_ethereum(key, fields, now)
        if isinstance(key, ec.EllipticCurvePrivateKey):
            if message is not None or "digest" in fields:
                return _sign_with_ecdsa(key, message, fields)
        elif message is not None:
            # Unlike a node, cryptography adds randomness to each ML-DSA signature.
            return {"signature": to_hex(key.sign(message))}
        elif "digest" in fields and not isinstance(key, ed25519.Ed25519PrivateKey):
            signature = key.sign_mu(bytes.fromhex(fields["digest"]))
            return {"signature": to_hex(signature), "digest": fields["digest"]}
        raise ValueError(f"a {fields['algorithm']} key can't sign this kind of content")

    def _signing_key(self, fields: Mapping[str, Any]) -> _Key:
        algorithm, secret = fields["algorithm"], self._secret(fields)
        salt, info = self._salt("signing", fields), f"{algorithm}:{fields['key']}"
        if algorithm == "ed25519":
            return ed25519.Ed25519PrivateKey.from_private_bytes(_hkdf(secret, salt, info, 32))
        if algorithm == "p256":
            return ec.derive_private_key(_scalar(secret, salt, info, algorithm), ec.SECP256R1())
        if algorithm == "p384":
            return ec.derive_private_key(_scalar(secret, salt, info, algorithm), ec.SECP384R1())
        if algorithm in _ML_DSA:
            key: _Key = ml_dsa.private_key(algorithm, _hkdf(secret, salt, info, 32))
            return key
        if algorithm != "secp256k1":
            raise ValueError(
                "'algorithm' has to be secp256k1, p256, p384, ed25519, ml-dsa-65 or ml-dsa-87"
            )
        return secp256k1.PrivateKey(word(_scalar(secret, salt, info)))

    def _salt(self, purpose: str, fields: Mapping[str, Any]) -> str:
        salt = f"nova-kms:{purpose}:{self._app_id}"
        if "policy" not in fields:
            return salt
        if "allow" in fields["policy"] and fields.get("algorithm") != "secp256k1":
            raise ValueError("'policy.allow' is only for secp256k1 signing keys")
        return f"{salt}:policy:{Policy(fields['policy']).hash[2:]}"

    def _secret(self, fields: Mapping[str, Any]) -> bytes:
        return self._generations[self.generations(fields)["generation"]]


def _scalar(secret: bytes, salt: str, info: str, curve: str = "secp256k1") -> int:
    material = _hkdf(secret, salt, info, 64 if curve == "p384" else 48)
    return int.from_bytes(material, "big") % (_ORDERS[curve] - 1) + 1


def _hkdf(secret: bytes, salt: str, info: str, length: int) -> bytes:
    return HKDF(hashes.SHA256(), length, salt.encode(), info.encode()).derive(secret)


def _public_bytes(key: _Key) -> bytes:
    if isinstance(key, secp256k1.PrivateKey):
        return key.public_key
    if isinstance(key, ec.EllipticCurvePrivateKey):
        return key.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)
    return key.public_key().public_bytes_raw()


def _sign_with_ecdsa(
    key: ec.EllipticCurvePrivateKey, message: bytes | None, fields: Mapping[str, Any]
) -> dict[str, Any]:
    sha = hashes.SHA384() if fields["algorithm"] == "p384" else hashes.SHA256()
    if message is None:
        digest = bytes.fromhex(fields["digest"])
    else:
        digest = hashlib.new(sha.name, message).digest()
    method = ec.ECDSA(utils.Prehashed(sha), deterministic_signing=True)
    return {"signature": to_hex(key.sign(digest, method)), "digest": digest.hex()}


def _sign(key: secp256k1.PrivateKey, digest: bytes) -> bytes:
    signature = key.sign(digest)
    return signature[:-1] + bytes([signature[-1] + 27])


def _sign_for_ethereum(
    key: secp256k1.PrivateKey, fields: Mapping[str, Any], now: int
) -> dict[str, Any]:
    transaction, authorization = fields.get("transaction"), fields.get("authorization")
    if transaction is not None:
        encoding.check_transaction(transaction, key.address)
        digest = encoding.transaction_digest(transaction)
    elif authorization is not None:
        digest = encoding.authorization_digest(authorization)
    elif "typed_data" in fields:
        digest = typed_data_digest(fields["typed_data"])
    elif "digest" in fields:
        digest = bytes.fromhex(fields["digest"])
    else:
        digest = eip191.message_hash(message_of(fields) or b"")
    check_content(fields.get("policy", {}), fields, now)
    signature = _sign(key, digest)
    response: dict[str, Any] = {"digest": digest.hex(), "signature": to_hex(signature)}
    if transaction is not None:
        response.update(encoding.signed_transaction(transaction, signature))
    if authorization is not None:
        response["authorization"] = encoding.signed_authorization(authorization, signature)
    return response
