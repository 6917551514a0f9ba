"""Encodes JSON Web Keys and the signed part of JSON Web Tokens."""

from __future__ import annotations

import base64
import hashlib
import json
import math
from collections.abc import Mapping
from datetime import datetime
from typing import Any

_TIME_CLAIMS = ("exp", "nbf", "iat")
_MILLISECONDS = (10**12, 10**13)
_MAX_DEPTH = 200


def base64url(data: bytes) -> str:
    """Returns ``data`` in the URL-safe alphabet, without padding."""
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def public_jwk(algorithm: str, **members: str) -> dict[str, str]:
    """Returns the key with these required members. Its ``kid`` is their thumbprint (RFC 7638)."""
    canonical = json.dumps(members, sort_keys=True, separators=(",", ":"))
    thumbprint = base64url(hashlib.sha256(canonical.encode()).digest())
    return {**members, "alg": algorithm, "kid": thumbprint, "use": "sig"}


def signing_input(
    jwk: Mapping[str, str], claims: Mapping[str, Any], header: Mapping[str, Any]
) -> str:
    """Returns a token without its signature, or raises a TypeError that names the bad member."""
    members = {"alg": jwk["alg"], "typ": "JWT", "kid": jwk["kid"], **_object("header", header, 0)}
    if members["alg"] != jwk["alg"]:
        raise TypeError(f"'header.alg' must be {jwk['alg']} for this key")
    payload = _object("claims", claims, 0)
    for name in _TIME_CLAIMS:
        if name in payload:
            _check_time(f"claims.{name}", payload[name])
    parts = (json.dumps(p, ensure_ascii=False, separators=(",", ":")) for p in (members, payload))
    return ".".join(base64url(part.encode()) for part in parts)


def _check_time(path: str, value: object) -> None:
    if isinstance(value, bool) or not isinstance(value, (int, float)):
        raise TypeError(
            f"'{path}' must be a finite number of seconds since 1970 or a datetime, "
            f"not {type(value).__name__}"
        )
    if _MILLISECONDS[0] <= value < _MILLISECONDS[1]:
        raise TypeError(f"'{path}' must be in seconds, but {value} looks like milliseconds")


def _object(path: str, value: object, depth: int) -> dict[str, Any]:
    if not isinstance(value, Mapping) or not all(isinstance(name, str) for name in value):
        raise TypeError(f"'{path}' must be a mapping whose keys are text")
    return {
        _text(path, name): _json(f"{path}.{name}", member, depth + 1)
        for name, member in value.items()
    }


def _json(path: str, value: object, depth: int) -> Any:
    if depth > _MAX_DEPTH:
        raise TypeError(f"a token must not be nested more than {_MAX_DEPTH} levels deep")
    if isinstance(value, str):
        return _text(path, value)
    if isinstance(value, float) and not math.isfinite(value):
        raise TypeError(f"'{path}' must be a finite number, not {value}")
    if value is None or isinstance(value, (int, float)):
        return value
    if isinstance(value, datetime):
        if value.utcoffset() is None:
            raise TypeError(f"'{path}' must have a time zone, as datetime.now(timezone.utc) does")
        return math.floor(value.timestamp())
    if isinstance(value, Mapping):
        return _object(path, value, depth)
    if isinstance(value, (list, tuple, set, frozenset)):
        return [_json(f"{path}[{i}]", element, depth + 1) for i, element in enumerate(value)]
    raise TypeError(f"'{path}' is a {type(value).__name__}, which JSON lacks; convert it to text")


def _text(path: str, text: str) -> str:
    try:
        text.encode()
    except UnicodeEncodeError:
        raise TypeError(f"'{path}' has text with a lone surrogate, which UTF-8 lacks") from None
    return text
