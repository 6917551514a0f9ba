"""The example that exchanges a service account's token for a grant."""

from __future__ import annotations

import json
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, HTTPServer
from pathlib import Path
from typing import Any

import jwt
import pytest
from cryptography.hazmat.primitives.asymmetric import rsa
from fastapi.testclient import TestClient
from kubernetes_grants import Account, exchange, pod_client

from nova_kms import AppKeys, Grant, NotGranted, NovaKms, Registry, Unavailable, held_grant
from nova_kms.testing import FakeKms

ISSUER = "https://kubernetes.default.svc.cluster.local"
SUBJECT = "system:serviceaccount:shop:report"
SIGNER, STRANGER = (rsa.generate_private_key(65537, 2048) for _ in range(2))


def token(key: Any = SIGNER, algorithm: str = "RS256", **changes: Any) -> str:
    """Has the claims of Kubernetes' "Managing Service Accounts", in which `aud` is a list."""
    claims = {"iss": ISSUER, "aud": ["shop-grants"], "sub": SUBJECT, "exp": time.time() + 600}
    claims = {name: value for name, value in (claims | changes).items() if value is not None}
    return jwt.encode(claims, key, algorithm, {"kid": "1"})


class Jwks(BaseHTTPRequestHandler):
    def do_GET(self) -> None:
        key = jwt.algorithms.RSAAlgorithm.to_jwk(SIGNER.public_key(), as_dict=True)
        self.send_response(200)
        self.end_headers()
        self.wfile.write(json.dumps({"keys": [key | {"kid": "1", "alg": "RS256"}]}).encode())


@pytest.fixture(scope="module")
def account() -> Iterator[Account]:
    with HTTPServer(("127.0.0.1", 0), Jwks) as server:
        threading.Thread(target=server.serve_forever).start()
        yield Account(f"http://127.0.0.1:{server.server_port}", ISSUER, "shop-grants", SUBJECT)
        server.shutdown()


def post(account: Account, bearer: str) -> Any:
    service = TestClient(exchange(FakeKms(), account, "pods", ["read:orders/*"]))
    headers = {"Authorization": f"Bearer {bearer}"}
    return service.post("/grant", json=AppKeys.generate().identity, headers=headers)


def test_token_gets_a_grant_of_15_minutes(account: Account) -> None:
    grant = Grant(post(account, token()).text)

    assert (grant.allow, grant.expires_at - grant.issued_at) == (("read:orders/*",), 900)


@pytest.mark.parametrize(
    "changes",
    [
        {"iss": ISSUER[:-1]},
        {"aud": ["shop"]},
        {"aud": ["shop-grants", "another"]},
        {"sub": SUBJECT + "s"},
        {"sub": None},
        {"exp": 1},
        {"exp": None},
        {"key": STRANGER},
        {"key": None, "algorithm": "none"},
    ],
)
def test_any_other_token_is_refused(account: Account, changes: dict[str, Any]) -> None:
    assert post(account, token(**changes)).status_code == 401


def test_pod_reads_until_its_token_is_refused_at_a_renewal(
    account: Account, dev: Any, real: NovaKms, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    real.put("orders/pod", b"1")
    (file := tmp_path / "token").write_text(token())
    service = TestClient(exchange(real, account, "pods", ["read:orders/*"]))
    registry = Registry(dev["app_registry"], dev["kms_app_id"], dev["rpc_url"])
    with pod_client(registry, service, file) as pod:
        assert pod.get("orders/pod") == b"1"
        with pytest.raises(NotGranted):
            pod.put("orders/pod", b"2")

        file.write_text(token(exp=1))
        monkeypatch.setattr(held_grant, "time", lambda: time.time() + 1000)
        monkeypatch.setattr(held_grant, "_PAUSE", 0)

        with pytest.raises(Unavailable, match="401"):
            pod.get("orders/pod")
