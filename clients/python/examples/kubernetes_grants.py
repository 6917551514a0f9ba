"""Exchanges a Kubernetes service account's token for a grant, so that a pod has no lasting key.

The exchange is an instance of the app, and needs `fastapi` and `pyjwt`. Serve it behind TLS,
because anyone who sees a pod's token can exchange it:

    uvicorn --factory kubernetes_grants:from_environment

The pod calls `pod_client`, needs `httpx2`, and mounts a token that is only for the exchange:

    projected:
      sources:
        - serviceAccountToken: {path: token, audience: shop-grants, expirationSeconds: 600}
"""

import os
from collections.abc import Sequence
from datetime import timedelta
from pathlib import Path
from typing import Annotated, NamedTuple

import httpx2
import jwt
from fastapi import Body, Depends, FastAPI, HTTPException, Response
from fastapi.security import HTTPAuthorizationCredentials, HTTPBearer

from nova_kms import AppKeys, Grant, NovaKms, Registry

VALID = timedelta(minutes=15)


class Account(NamedTuple):
    """The one service account whose tokens are accepted."""

    jwks_url: str
    issuer: str
    audience: str
    subject: str


def exchange(kms: NovaKms, account: Account, name: str, allow: Sequence[str]) -> FastAPI:
    """Returns the service. It keeps no session, so each renewal is checked like the first."""
    app, signers = FastAPI(), jwt.PyJWKClient(account.jwks_url, timeout=5)

    def authenticate(
        bearer: Annotated[HTTPAuthorizationCredentials, Depends(HTTPBearer())],
    ) -> None:
        try:
            claims = jwt.decode(
                bearer.credentials,
                signers.get_signing_key_from_jwt(bearer.credentials),
                algorithms=["RS256", "ES256"],
                audience=account.audience,
                options={"require": ["exp", "iss", "aud", "sub"]},
            )
        except jwt.PyJWKClientConnectionError:
            raise HTTPException(503, "the cluster's signing keys can't be read") from None
        except jwt.PyJWTError as e:
            raise HTTPException(401, f"the token is not accepted: {e}") from None
        if (claims["iss"], claims["sub"]) != (account.issuer, account.subject):
            raise HTTPException(401, "the token belongs to another service account")
        # Any other service that a token is meant for could replay it here.
        if claims["aud"] not in (account.audience, [account.audience]):
            raise HTTPException(401, "the token must have only one audience")

    @app.post("/grant", dependencies=[Depends(authenticate)])
    def issue(
        wallet: Annotated[str, Body()], key: Annotated[str, Body(alias="teePubkey")]
    ) -> Response:
        grant = kms.issue_grant(name, {"wallet": wallet, "teePubkey": key}, allow, VALID)
        return Response(grant.to_json(), media_type="application/json")

    return app


def from_environment() -> FastAPI:
    """Returns the service for the reporting job's pods."""
    account = Account(
        os.environ["JWKS_URL"],  # "jwks_uri" in the issuer's /.well-known/openid-configuration
        os.environ["ISSUER"],
        "shop-grants",
        "system:serviceaccount:shop:report",
    )
    return exchange(NovaKms.configured(), account, "report-pods", ["read:orders/*"])


def pod_client(registry: Registry, service: httpx2.Client, token_file: Path) -> NovaKms:
    """Returns a pod's client. `service` has the exchange as its `base_url`."""
    keys = AppKeys.generate()

    def new_grant() -> Grant:
        # The kubelet replaces the token before it expires.
        headers = {"Authorization": f"Bearer {token_file.read_text().strip()}"}
        response = service.post("/grant", json=keys.identity, headers=headers)
        return Grant(response.raise_for_status().text)

    return NovaKms.nodes(registry, keys, grant=new_grant)
