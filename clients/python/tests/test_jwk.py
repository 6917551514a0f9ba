"""A key's ``kid`` is its thumbprint, as in the TypeScript client."""

from __future__ import annotations

from typing import Any
from unittest.mock import Mock

import jwt
import pytest
from jwt.utils import base64url_decode

from nova_kms.signing_keys import Ed25519Key, P256Key
from nova_kms.testing import FakeKms


def test_ed25519_key_has_the_thumbprint_of_rfc_8037() -> None:
    key = Ed25519Key(base64url_decode("11qYAYKxCrfVS_7TyWQHOg7hcvPapiMlrwIaaPcHURo"), Mock())

    assert key.jwk["kid"] == "kPrK_qmxVWaYVA9wwBF6Iuo3vVzz7TxHCTwXBygrS4k"


def test_p256_key_has_the_thumbprint_of_rfc_9449() -> None:
    x = base64url_decode("l8tFrhx-34tV3hRICRDY9zCkDlpBhF42UQUfWVAWBFs")
    y = base64url_decode("9VE4jf_Ok_o64zbTTlcuNJajHmt6v9TDVrU0CdvGRDA")
    key = P256Key(b"\x04" + x + y, Mock())

    assert key.jwk["kid"] == "0ZcOCORZNYy-DWpqq30jZyJGHTN0d2HglBV3uiguA4I"


@pytest.mark.parametrize(("algorithm", "jose"), [("p256", "ES256"), ("ed25519", "EdDSA")])
def test_key_set_with_both_ids_verifies_earlier_and_new_tokens(algorithm: Any, jose: str) -> None:
    key = FakeKms("seed").signing_key("tokens-1", algorithm)
    key_set = jwt.PyJWKSet([key.jwk, {**key.jwk, "kid": "tokens-1"}])

    assert key.jwk["alg"] == jose
    for kid in ("tokens-1", key.jwk["kid"]):
        token = jwt.encode({"sub": "ada"}, key, jose, headers={"kid": kid})
        assert jwt.decode(token, key_set[kid].key, [jose]) == {"sub": "ada"}
