"""Key objects sign messages, tokens and files that outside libraries verify."""

from __future__ import annotations

import asyncio
import datetime
import io
import json
import os
from pathlib import Path
from typing import Any
from unittest.mock import Mock

import jwcrypto.jwk
import jwcrypto.jwt
import jwt
import pytest
from cryptography import x509
from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from programs import VECTORS

from nova_kms import NovaKms, Refused, verify_key_proof
from nova_kms.testing import AsyncFakeKms, FakeKms

NEW = ["p384", "ml-dsa-65", "ml-dsa-87"]
METHODS = {"p256": [ec.ECDSA(hashes.SHA256())], "p384": [ec.ECDSA(hashes.SHA384())]}
JOSE = {"p256": "ES256", "p384": "ES384", "ed25519": "EdDSA"}
NOON = datetime.datetime(2100, 1, 1, 12, 0, 0, 900_000, tzinfo=datetime.UTC)


def verify(pem: str, algorithm: str, signature: bytes, message: bytes) -> None:
    key: Any = serialization.load_pem_public_key(pem.encode())
    key.verify(signature, message, *METHODS.get(algorithm, []))


def test_fake_gives_the_known_answers() -> None:
    vectors = json.loads((VECTORS / "signing-algorithms.json").read_text(encoding="utf-8"))
    cases = [case for case in vectors["keys"] if "policy_hash" not in case]

    assert {case["algorithm"] for case in cases} >= set(NEW)
    for case in cases:
        kms = FakeKms(bytes.fromhex(vectors["master_secret"]), int(case["app_id"]))
        algorithm, message = case["algorithm"], case["message"].encode()
        key = kms.signing_key(case["key"], algorithm)
        signed = kms.sign(case["key"], digest=case["digest"], algorithm=algorithm)

        assert kms.public_key(case["key"], algorithm).public_key == case["public_key"]
        assert (key.pem, key.jwk) == (case["pem"], case["jwk"])
        verify(case["pem"], algorithm, bytes.fromhex(signed.signature[2:]), message)
        assert algorithm != "p384" or signed.signature == case["signature"]


@pytest.mark.parametrize("algorithm", NEW)
def test_fake_reports_the_same_digest_as_a_node(real: NovaKms, algorithm: Any) -> None:
    fake, digest = FakeKms(), bytes(48 if algorithm == "p384" else 64)

    for content in ({"message": "m"}, {"digest": digest}):
        ours, theirs = (kms.sign("k", algorithm=algorithm, **content) for kms in (fake, real))
        assert ours.digest == theirs.digest


@pytest.mark.parametrize("algorithm", [*NEW, "p256", "ed25519"])
def test_jwcrypto_verifies_a_token_with_the_key_set(either: NovaKms, algorithm: Any) -> None:
    key = either.signing_key("tokens", algorithm)
    key_set = jwcrypto.jwk.JWKSet.from_json(json.dumps({"keys": [key.jwk]}))
    name = JOSE.get(algorithm, algorithm.upper())

    signed = key.sign_jwt({"sub": "Zoë", "exp": NOON, "groups": {"user"}}, {"typ": "at+jwt"})
    token = jwcrypto.jwt.JWT(jwt=signed, key=key_set, algs=[name])

    assert json.loads(token.claims) == {"sub": "Zoë", "exp": 4102488000, "groups": ["user"]}
    kid = jwcrypto.jwk.JWK(**key.jwk).thumbprint()
    assert json.loads(token.header) == {"alg": name, "typ": "at+jwt", "kid": kid}


@pytest.mark.filterwarnings("error")
@pytest.mark.parametrize(("algorithm", "name"), JOSE.items())
def test_pyjwt_signs_and_verifies_without_a_warning(algorithm: Any, name: str) -> None:
    key = FakeKms().signing_key("tokens", algorithm)

    for token in (key.sign_jwt({"a": 1}), jwt.encode({"a": 1}, jwt.Key.load(key, name))):
        assert jwt.decode(token, jwt.PyJWK(key.jwk), [name]) == {"a": 1}


@pytest.mark.parametrize(
    ("claims", "header", "path"),
    [
        ({"exp": float("nan")}, {}, "claims.exp"),
        ({"exp": "600"}, {}, "claims.exp"),
        ({"nbf": None}, {}, "claims.nbf"),
        ({"iat": True}, {}, "claims.iat"),
        ({"exp": 1_800_000_000_000}, {}, "claims.exp"),
        ({"exp": NOON.replace(tzinfo=None)}, {}, "claims.exp"),
        ({"a": [b"bytes"]}, {}, "claims.a[0]"),
        ({"a": {1: 2}}, {}, "claims.a"),
        ({"a": "\ud800"}, {}, "claims.a"),
        ([("a", 1)], {}, "claims"),
        ({}, {"alg": "none"}, "header.alg"),
    ],
)
def test_member_that_json_would_change_is_refused(claims: Any, header: Any, path: str) -> None:
    with pytest.raises(TypeError) as refused:
        FakeKms().signing_key("tokens", "p384").sign_jwt(claims, header)

    assert str(refused.value).startswith(f"'{path}' ")


def test_claims_that_contain_themselves_are_refused() -> None:
    claims: dict[str, Any] = {}
    claims["self"] = claims

    with pytest.raises(TypeError, match="nested more than 200"):
        FakeKms().signing_key("tokens", "p384").sign_jwt(claims)


@pytest.mark.parametrize("algorithm", [*NEW, "p256"])
def test_file_beyond_the_request_limit_is_signed(
    either: NovaKms, algorithm: Any, tmp_path: Path
) -> None:
    key, file = either.signing_key("release", algorithm), tmp_path / "release.tar"
    file.write_bytes(content := os.urandom(5_000_001))

    for source in (file, str(file), io.BytesIO(content)):
        verify(key.pem, algorithm, key.sign_file(source), content)
    verify(key.pem, algorithm, key.sign_file(io.BytesIO()), b"")


@pytest.mark.parametrize("file", [b"content", io.StringIO("text"), 0])
def test_file_must_be_a_path_or_a_binary_stream(file: Any) -> None:
    with pytest.raises(TypeError, match="path or a stream in binary mode"):
        FakeKms().signing_key("k", "ml-dsa-65").sign_file(file)


@pytest.mark.parametrize("algorithm", NEW)
def test_key_signs_a_certificate_and_has_a_proof(either: NovaKms, algorithm: Any) -> None:
    key, subject = either.signing_key("k", algorithm), x509.Name.from_rfc4514_string("CN=app")
    builder = x509.CertificateBuilder(subject, subject, key.public_key(), 1).not_valid_after(NOON)
    found = either.public_key("k", algorithm, proof=True)

    sha = hashes.SHA384() if algorithm == "p384" else None
    certificate = builder.not_valid_before(NOON).sign(key, sha)
    signer = found.proof["proof"]["signer"]
    proven = verify_key_proof(
        found.proof, cluster_key=signer, min_generation=0, app_id=found.proof["app_id"]
    )

    certificate.verify_directly_issued_by(certificate)
    assert (proven.public_key, proven.address) == (found.public_key, None)


def test_ml_dsa_key_of_the_asynchronous_client_signs_with_a_context() -> None:
    key = asyncio.run(AsyncFakeKms().signing_key("k", "ml-dsa-87"))

    key.public_key().verify(key.sign(b"message", b"context"), b"message", b"context")
    with pytest.raises(ValueError, match="at most 255"):
        key.sign(b"message", bytes(256))


@pytest.mark.parametrize("algorithm", NEW)
def test_digest_of_another_length_is_refused(algorithm: Any) -> None:
    with pytest.raises(Refused, match=r"'digest'.*(48|64)"):
        FakeKms().sign("k", digest=bytes(32), algorithm=algorithm)


def test_cryptography_without_ml_dsa_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    lacking = Mock(**{"MLDSA65PrivateKey.from_seed_bytes.side_effect": UnsupportedAlgorithm("")})
    monkeypatch.setattr("nova_kms.ml_dsa.mldsa", lacking)

    with pytest.raises(ImportError, match=r"built with OpenSSL 3\.5"):
        FakeKms().signing_key("k", "ml-dsa-65")
