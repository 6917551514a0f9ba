"""Lets the blocking client call an application's own ``Keys`` or ``Directory``."""

from __future__ import annotations

import math
from collections.abc import Mapping, Sequence

from .bridge import Bridge
from .cluster import Directory
from .envelope import Envelope
from .keys import Keys, attestation_of
from .request import Deadline, Node


class ForeignKeys:
    """An application's own ``Keys``."""

    def __init__(self, keys: Keys) -> None:
        self._keys = keys
        self._bridge = Bridge()

    async def sign(self, text: str) -> str:
        return await self._bridge.call(self._keys.sign(text))

    async def seal(self, receiver: bytes, plaintext: str) -> Envelope:
        return await self._bridge.call(self._keys.seal(receiver, plaintext))

    async def open(self, envelope: Envelope) -> str:
        return await self._bridge.call(self._keys.open(envelope))

    async def attest(self) -> Mapping[str, str] | None:
        return await self._bridge.call(attestation_of(self._keys))

    async def close(self) -> None:
        await self._bridge.close(self._keys.close())


class ForeignDirectory:
    """An application's own ``Directory``."""

    def __init__(self, directory: Directory) -> None:
        self._directory = directory
        self._bridge = Bridge()

    async def nodes(self, deadline: Deadline, *, max_age: float = math.inf) -> Sequence[Node]:
        return await self._bridge.call(self._directory.nodes(deadline, max_age=max_age))

    async def close(self) -> None:
        await self._bridge.close(self._directory.close())
