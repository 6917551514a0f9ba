"""The fake's values, with conditions, expiry and write ids."""

from __future__ import annotations

import base64
import itertools
import math
from collections.abc import Callable, Mapping
from typing import Any, NamedTuple

from ..errors import Conflict, Expired, Refused

_CREATE_ONLY = "wallet/eth/app/"
_MAX_VALUE_BYTES = 784_632
_MAX_ID_LENGTH = 64
_ID_MS = 600_000


class _Record(NamedTuple):
    value: str
    version: str
    updated_at_ms: int
    expires_at_ms: float


class _Done(NamedTuple):
    request: Mapping[str, Any]
    response: dict[str, Any] | None
    at_ms: int


class Store:
    """One app's values, with a node's default limits."""

    def __init__(self, now_ms: int) -> None:
        self.now_ms = now_ms
        self._records: dict[str, _Record] = {}
        self._done: dict[tuple[str, str], _Done] = {}
        self._versions = itertools.count(1)
        self._last_write_ms: dict[str, int] = {}

    def get(self, key: str) -> dict[str, Any] | None:
        """Returns the response to a read, or None if the key has no value."""
        record = self._live(key)
        return None if record is None else record._asdict()

    def page(self, query: Mapping[str, Any], is_visible: Callable[[str], bool]) -> dict[str, Any]:
        """Returns one page of the keys that the caller may see."""
        prefix, after, limit = query["prefix"], query.get("after", ""), query["limit"]
        keys = sorted(
            k
            for k in filter(is_visible, self._records)
            if k.startswith(prefix) and k > after and self._live(k)
        )
        following = keys[limit - 1] if len(keys) > limit else None
        return {"keys": keys[:limit], "prefix": prefix, "next": following, "complete": True}

    def write(self, fields: Mapping[str, Any]) -> dict[str, Any] | None:
        """Puts the fields' ``value``, or deletes if they have none."""
        if "id" not in fields:
            return self._apply(fields)
        if not 1 <= len(fields["id"]) <= _MAX_ID_LENGTH:
            raise ValueError(f"'id' must have 1 to {_MAX_ID_LENGTH} characters")
        name = (fields["key"], fields["id"])
        done = self._done.get(name)
        if done is None or self.now_ms > done.at_ms + _ID_MS:
            done = self._done[name] = _Done(fields, self._apply(fields), self.now_ms)
        elif done.request != fields:
            raise Refused("this 'id' already names a different write", "id_reused")
        elif fields.get("ttl_ms") and fields.keys() & {"if_absent", "if_version"}:
            present = self._live(fields["key"])
            if present is None or present.version != (done.response or {})["version"]:
                raise _conflict(Expired, "the write took effect, but its value is gone", present)
        return done.response

    def _apply(self, fields: Mapping[str, Any]) -> dict[str, Any] | None:
        key, value, version = fields["key"], fields.get("value"), fields.get("if_version")
        present = self._live(key)
        if "if_absent" in fields and version is not None:
            raise ValueError("'if_absent' and 'if_version' must not be given together")
        if value is not None and len(base64.b64decode(value)) > _MAX_VALUE_BYTES:
            raise Refused(f"a value must have at most {_MAX_VALUE_BYTES} bytes", "too_large")
        if version is not None and (present is None or present.version != version):
            raise _conflict(Conflict, "the key does not have that version", present)
        if value is None:
            self._records.pop(key, None)
            return None if present is None else {"deleted": True}
        if present is not None and version is None:
            is_create_only = key.startswith(_CREATE_ONLY)
            if "if_absent" in fields or (is_create_only and present.value != value):
                raise _conflict(Conflict, "the key already has a value", present)
            if is_create_only:
                return {**present._asdict(), "replicas": 1}
        at = self._last_write_ms[key] = max(self.now_ms, self._last_write_ms.get(key, 0) + 1)
        expiry = self.now_ms + (fields.get("ttl_ms") or math.inf)
        record = self._records[key] = _Record(value, f"{next(self._versions):032x}", at, expiry)
        return {**record._asdict(), "replicas": 1}

    def _live(self, key: str) -> _Record | None:
        record = self._records.get(key)
        return record if record is not None and self.now_ms <= record.expires_at_ms else None


def _conflict(kind: type[Conflict], message: str, present: _Record | None) -> Conflict:
    return kind(message, present.version, present.updated_at_ms) if present else kind(message)
