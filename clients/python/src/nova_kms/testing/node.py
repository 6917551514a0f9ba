"""Answers the client's requests in memory, as one node does."""

from __future__ import annotations

import base64
import copy
import os
import threading
import time
from collections import deque
from collections.abc import Mapping
from typing import Any, NamedTuple

from ..client import SECRETS
from ..encryption import DataKey, Header, is_secret_with_policy
from ..erasable import PREFIX, seed_of
from ..errors import Conflict, NotGranted, NovaKmsError, Refused
from ..operations import Derive, Get, derived_key
from ..policy import Policy
from ..request import BATCH, DATA, ISSUE, MESSAGE_KEY, Deadline, NoBatches, Request
from .grants import Grants
from .keyring import Keyring
from .locks import Locks
from .rules import Caller, check_supported
from .store import Store

_MAX_KEY_BYTES = 2048


class Fault(NamedTuple):
    """An injected failure of one operation."""

    error: NovaKmsError
    after_effect: bool


class FakeNode:
    """A way to a cluster that exists only in this object. A copy shares the cluster."""

    is_holder = False
    token = ""

    def __init__(self, master_secret: bytes, app_id: int, now: float | None) -> None:
        self.store = Store(int((time.time() if now is None else now) * 1000))
        self.caller = Caller(1, 1, "0x" + "00" * 32)
        self.faults: deque[Fault] = deque()
        self.locks = Locks()
        self.grants = Grants(app_id)
        self._keyring = Keyring(master_secret, app_id)
        self._lock = threading.Lock()

    def set(self, key: str, value: bytes, policy: Policy | None) -> None:
        """Stores a value from outside the app, encrypted for a policy's callers if it has one."""
        with self._lock:
            if policy is not None:
                value = self._keyring.encrypt(policy, value, key.encode())
            present = base64.b64decode((self.store.get(key) or {}).get("value", ""))
            if is_secret_with_policy(present) and not is_secret_with_policy(value):
                raise Conflict("the secret has a policy: set it with 'policy', or delete it first")
            self.store.write({"key": key, "value": base64.b64encode(value).decode()})

    def holding(self, token: str) -> FakeNode:
        """Returns a way to this cluster for the holder of a grant."""
        holder = copy.copy(self)
        holder.is_holder, holder.token = True, token
        return holder

    def rotate(self) -> int:
        """Adds a generation and returns its number."""
        with self._lock:
            return self._keyring.rotate()

    def set_min_generation(self, generation: int) -> None:
        """Refuses to derive or sign below a generation, which must exist."""
        with self._lock:
            self._keyring.generations({"generation": generation})
            self.locks.min_generation = generation

    async def ask(self, request: Request, deadline: Deadline) -> Mapping[str, Any] | None:
        if request.path == BATCH:
            # In order, so that an injected failure always meets the same operation.
            raise NoBatches(at_once=1)
        with self._lock:
            fault = self.faults.popleft() if self.faults else None
            if fault is not None and not fault.after_effect:
                raise fault.error
            try:
                response = self._as_holder(request) if self.is_holder else self._perform(request)
            except ValueError as e:
                raise Refused(str(e), "bad_request") from None
            if fault is not None:
                raise fault.error
            return response

    async def close(self) -> None:
        pass

    def _as_holder(self, request: Request) -> dict[str, Any] | None:
        rights = self.grants.rights(self.token, self.store.now_ms // 1000)
        if request.is_list:
            return self.store.page(request.fields, rights.can_get)
        rights.check(request)
        if request.path == MESSAGE_KEY:
            return self._message_key(request.fields)
        response = self._perform(request)
        is_secret = request.method == "GET" and request.fields["key"].startswith(SECRETS)
        if is_secret and response and is_secret_with_policy(base64.b64decode(response["value"])):
            raise NotGranted("no grant allows a secret that has a policy")
        return response

    def _message_key(self, fields: Mapping[str, Any]) -> dict[str, Any]:
        name, latest = fields.get("erasable_key"), self._keyring.generations(fields)
        header = Header(2, latest["latest_generation"], os.urandom(32), name)
        if "salt" in fields:
            header = Header(2, fields["generation"], bytes.fromhex(fields["salt"]), name)
        derive = Derive(header.path, policy=fields.get("policy"), generation=header.generation)
        response = self._perform(derive.request()) or {}
        seed = (
            b"" if name is None else seed_of(name, Get(name).result(self.store.get(PREFIX + name)))
        )
        key = base64.b64encode(DataKey.of(derived_key(response) + seed, header)).decode()
        return {**response, "key": key, "salt": header.salt.hex()}

    def _perform(self, request: Request) -> dict[str, Any] | None:
        method, path, fields = request.method, request.path, request.fields
        if path == ISSUE:
            return self.grants.issue(fields, self.store.now_ms // 1000)
        if "key" in fields and not 1 <= len(fields["key"].encode()) <= _MAX_KEY_BYTES:
            raise ValueError(f"'key' must have 1 to {_MAX_KEY_BYTES} bytes")
        if request.is_list:
            return self.store.page(fields, lambda _: True)
        if method == "GET":
            return self.store.get(fields["key"])
        if path == DATA:
            return self.store.write(fields)
        if path != "/kms/public-key" or fields.get("usage"):
            check_supported(fields.get("policy"))
        if path == "/kms/public-key":
            if fields.get("default_generation"):
                self.locks.check_generation(0)
            return self._keyring.public_key(fields)
        name = ":".join(fields[part] for part in ("key", "path", "context") if fields.get(part))
        self.locks.check(name, fields.get("generation", 0))
        use = self._keyring.derive if path == "/kms/derive" else self._keyring.sign
        response = use(fields, self.caller, self.store.now_ms // 1000)
        return {**response, **self._keyring.generations(fields)}
