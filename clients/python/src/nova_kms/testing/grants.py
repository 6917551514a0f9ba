"""The fake's grants, and what their rights allow."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from ..client import ADMINS, SECRETS
from ..errors import GrantRefused, NotGranted
from ..grants import FORMAT, Grant
from ..request import DATA, MESSAGE_KEY, PROBE_PATH, SIGN, Request

_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}")
_RIGHT = re.compile(
    r"(read|write|derive|sign):(?!nova-kms/|wallet/eth/app/|\Z)[^*]*\*?"
    rf"|(set-)?secret:(\*|{_NAME.pattern}\*?)|encrypt|decrypt|inspect"
)
_RESERVED = ("nova-kms/", "wallet/eth/app/")
_MAX_RIGHTS = 64
_MAX_SECONDS = 366 * 86_400
_NOBODY = "0x" + "00" * 20


class Grants:
    """The grants of one app that have not been revoked."""

    def __init__(self, app_id: int) -> None:
        self._app_id = app_id
        self._issued: dict[str, Grant | None] = {}

    def issue(self, fields: Mapping[str, Any], now: int) -> dict[str, Any]:
        """Returns the fields of a new grant. Its token is valid only in this fake."""
        name, allow, valid = fields["name"], fields["allow"], fields["valid_seconds"]
        if not _NAME.fullmatch(name):
            raise ValueError(f"'name' must match {_NAME.pattern}")
        if not 1 <= len(allow) <= _MAX_RIGHTS or not all(map(_RIGHT.fullmatch, allow)):
            raise ValueError(f"'allow' must have 1 to {_MAX_RIGHTS} rights such as 'read:orders/*'")
        if not 1 <= valid <= _MAX_SECONDS:
            raise ValueError("a grant must be valid for 1 second to 366 days")
        token = f"{self._app_id}.{len(self._issued)}.0x{'00' * 65}"
        grant = {"format": FORMAT, "name": name, "holder": fields["holder"], "allow": allow}
        grant |= {"app_id": self._app_id, "issuer": _NOBODY, "cluster_key": _NOBODY, "token": token}
        grant |= {"issued_at": now, "expires_at": now + valid}
        self._issued[token] = Grant(grant)
        return grant

    def revoke(self, name: str) -> None:
        """Ends all grants of this name so far."""
        self._issued |= {
            t: None for t, grant in self._issued.items() if grant and grant.name == name
        }

    def rights(self, token: str, now: int) -> Rights:
        """Returns the rights of a grant, unless it has ended."""
        if token not in self._issued:
            raise GrantRefused("this fake did not issue the grant", "grant_invalid")
        grant = self._issued[token]
        if grant is None or grant.expires_at <= now:
            raise GrantRefused("the grant has expired or was revoked", "grant_ended")
        return Rights(grant.allow)


class Rights:
    """The rights of one grant."""

    def __init__(self, allow: Sequence[str]) -> None:
        self._allow = allow

    def check(self, request: Request) -> None:
        """Raises :class:`NotGranted` unless a right allows the request."""
        fields, path = request.fields, request.path
        name = ":".join(fields[part] for part in ("key", "path", "context") if fields.get(part))
        if "callers" in fields.get("policy", ()):
            raise NotGranted("no grant allows a key whose policy has 'callers'")
        if request.method == "GET":
            missing = f"secret:{name.removeprefix(SECRETS)}" if _is_secret(name) else f"read:{name}"
            is_allowed = name == PROBE_PATH or self.can_get(name)
        elif path == MESSAGE_KEY:
            missing = "decrypt" if "salt" in fields else "encrypt"
            is_allowed = missing in self._allow or "decrypt" in self._allow
        elif path in (DATA, "/kms/derive", SIGN, "/kms/public-key"):
            kind = {DATA: "write", "/kms/derive": "derive"}.get(path, "sign")
            missing = f"{kind}:{name}"
            is_allowed = missing == f"derive:{PROBE_PATH}" or self.covers(kind, name)
        else:
            raise NotGranted("no grant allows this call")
        if not is_allowed:
            raise NotGranted(f"the grant lacks the right '{missing}'")

    def can_get(self, key: str) -> bool:
        """Returns whether the holder may read and list a key."""
        if _is_secret(key):
            return self.covers("secret", key.removeprefix(SECRETS))
        return "inspect" in self._allow if key == ADMINS else self.covers("read", key)

    def covers(self, kind: str, name: str) -> bool:
        """Returns whether a right of this kind covers the name."""
        wanted = f"{kind}:{name}"
        return not name.startswith(_RESERVED) and any(
            wanted.startswith(right[:-1])
            if right.endswith("*")
            else wanted == right or (kind in ("derive", "sign") and wanted.startswith(right + ":"))
            for right in self._allow
        )


def _is_secret(key: str) -> bool:
    return key.startswith(SECRETS)
