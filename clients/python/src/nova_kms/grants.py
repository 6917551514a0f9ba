"""Grants, with which a key pair acts for an app, and the request that issues one."""

from __future__ import annotations

import hashlib
import json
import math
import re
from collections.abc import Iterable, Mapping
from datetime import timedelta
from typing import Any

from .ethereum import read_address
from .keys import Keys
from .operations import malformed, seconds
from .request import ISSUE, Request

FORMAT = "nova-kms-grant-1"

_TOKEN = re.compile(r"[0-9]+\.[A-Za-z0-9_=-]+\.0x[0-9a-fA-F]{130}")


class Grant:
    """The content of a ``grant.json``. It is not secret: using it needs the holder's keys.

    Attributes:
        name: The name under which it is audited and revoked.
        app_id: The app for which the holder acts.
        allow: The rights.
        issued_at: Unix seconds.
        expires_at: Unix seconds.
        cluster_key: The holder's pin, unless it has another.
        holder: The holder's wallet and P-384 key.
        token: The part that a node checks.
        id: The SHA-256 of the token, in hex.
    """

    def __init__(self, content: str | bytes | Mapping[str, Any]) -> None:
        """Reads JSON or its object, and raises a ValueError if that is not a grant."""
        try:
            fields = json.loads(content) if isinstance(content, (str, bytes)) else dict(content)
            self.token: str = fields["token"]
            if fields["format"] != FORMAT or not _TOKEN.fullmatch(self.token):
                raise ValueError
            self.name = str(fields["name"])
            self.app_id = int(self.token.partition(".")[0])
            self.allow: tuple[str, ...] = tuple(fields["allow"])
            self.issued_at, self.expires_at = int(fields["issued_at"]), int(fields["expires_at"])
            self.cluster_key = read_address("cluster_key", fields["cluster_key"])
            self.holder: tuple[str, str] = (
                fields["holder"]["wallet"],
                fields["holder"]["tee_pubkey"],
            )
        except KeyError, TypeError, ValueError:
            raise ValueError(
                f"a grant must be JSON of the format {FORMAT}, as 'nova-kms grant issue' prints it"
            ) from None
        self.id = _sha256(self.token)
        self._json = json.dumps(fields)

    def to_json(self) -> str:
        """Returns the text of a ``grant.json``."""
        return self._json

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Grant) and other.token == self.token

    def __hash__(self) -> int:
        return hash(self.token)

    def __repr__(self) -> str:
        return f"Grant({self.name!r}, app {self.app_id})"


def issue_request(
    name: str,
    holder: Mapping[str, str],
    allow: Iterable[str],
    valid: timedelta | float,
    holder_app_id: int | None,
) -> Request:
    """Returns the request for a new grant. The node checks the name and the rights."""
    if not (isinstance(holder, Mapping) and holder.keys() >= {"wallet", "teePubkey"}):
        raise TypeError("holder must have 'wallet' and 'teePubkey', as an identity.json has")
    keys: dict[str, Any] = {"wallet": holder["wallet"], "tee_pubkey": holder["teePubkey"]}
    if holder_app_id is not None:
        keys["app_id"] = holder_app_id
    valid_seconds = math.floor(seconds("valid", valid))
    fields = {"name": name, "holder": keys, "allow": list(allow), "valid_seconds": valid_seconds}
    return Request("POST", ISSUE, fields, "name")


async def signed(keys: Keys, response: Mapping[str, Any]) -> dict[str, Any]:
    """Returns the grant in a node's response, with the issuer's signature in its token."""
    fields = {name: value for name, value in response.items() if name != "bound"}
    unsigned = fields.pop("unsigned_token", None)
    if not isinstance(unsigned, str):
        raise malformed("unsigned_token")
    signature = await keys.sign(f"NovaKMS:Grant:{_sha256(unsigned)}")
    return {**fields, "token": f"{unsigned}.0x{signature.removeprefix('0x')}"}


def _sha256(text: str) -> str:
    return hashlib.sha256(text.encode()).hexdigest()
