"""Erasable keys: stored random seeds, without which their ciphertexts can't be decrypted."""

from __future__ import annotations

import contextlib
import os

from .capsule import USE_NODES, Capsule
from .errors import Conflict, KeyErased, KeyMissing, Refused
from .operations import Get, Put
from .request import Deadline, Way
from .values import Value

PREFIX = "nova-kms/erasable/"
_LIVE = b"\x01"
# A value and not a deletion, which nodes forget, so that no restored backup brings the seed back.
_ERASED = b"\x00"
_SEED_BYTES = 32


class ErasableKeys:
    """Creates, reads and erases seeds. It caches nothing, so an erasure applies at once."""

    def __init__(self, way: Way) -> None:
        self._way = way

    async def create(self, name: str, deadline: Deadline) -> None:
        """Stores a new seed, unless the key exists."""
        put = Put(self._key(name), _LIVE + os.urandom(_SEED_BYTES), if_absent=True)
        if not await self._write(put, deadline):
            seed_of(name, await self._read(name, deadline))

    async def erase(self, name: str, deadline: Deadline) -> None:
        """Replaces the seed. A conditional write reaches a majority under any write concern."""
        while (stored := await self._read(name, deadline)) != _ERASED:
            put = Put(self._key(name), _ERASED, if_version=stored.version)
            if await self._write(put, deadline):
                return

    def read_operation(self, name: str) -> Get:
        """Returns the read of a key. It is consistent, because a node can miss an erasure."""
        return Get(self._key(name), consistent=True)

    async def _read(self, name: str, deadline: Deadline) -> Value:
        get = self.read_operation(name)
        return _existing(name, get.result(await self._way.ask(get.request(), deadline)))

    async def _write(self, put: Put, deadline: Deadline) -> bool:
        """Returns whether the write's condition held."""
        with contextlib.suppress(Conflict):
            put.result(await self._way.ask(put.request(), deadline))
            return True
        return False

    def _key(self, name: str) -> str:
        check_name(name)
        if isinstance(self._way, Capsule):
            raise Refused(f"the Capsule runtime has no erasable keys. {USE_NODES}", "unsupported")
        return PREFIX + name


def check_name(name: str) -> str:
    """Returns an argument that must be the name of an erasable key."""
    if not isinstance(name, str):
        raise TypeError(f"an erasable key's name must be text, not {type(name).__name__}")
    if not name.encode():
        raise ValueError("an erasable key's name must not be empty")
    return name


def _existing(name: str, stored: Value | None) -> Value:
    if stored is None:
        raise KeyMissing(
            f"the erasable key '{name}' does not exist. Check the name. Create a new key with "
            "create_erasable_key(), but restore a lost one from a backup"
        )
    return stored


def seed_of(name: str, value: Value | None) -> bytes:
    """Returns the seed in a key's stored value, or raises ``KeyErased`` or ``KeyMissing``."""
    stored = _existing(name, value)
    if stored == _ERASED:
        raise KeyErased(f"the erasable key '{name}' was erased; new data needs another name")
    if len(stored) != len(_LIVE) + _SEED_BYTES or not stored.startswith(_LIVE):
        raise KeyMissing(
            f"the value of '{PREFIX}{name}' is not an erasable key; restore it from a backup"
        )
    return stored[len(_LIVE) :]
