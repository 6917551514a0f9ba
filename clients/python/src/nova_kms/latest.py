"""Finds the latest generation, which each response with a key names."""

from __future__ import annotations

import math
from collections.abc import Awaitable, Callable, Iterable
from time import monotonic

from .capsule import USE_NODES
from .errors import GenerationRetired, Refused
from .generations import generations_of
from .operations import Derive, Response
from .request import PROBE_PATH, Deadline, Way

# After this pause the client asks first, because a wrong guess counts as use of an old key.
_MAX_IDLE_SECONDS = 300


class LatestKeys:
    """Derives keys of the latest generation, and never returns to an earlier one."""

    def __init__(self, way: Way) -> None:
        self._way = way
        # A set, because threads can add to it without a lock and without losing the highest.
        self._reported = {0}
        self._reported_at = -math.inf

    def is_stale(self) -> bool:
        """Returns whether no node has reported the latest generation recently."""
        return monotonic() - self._reported_at > _MAX_IDLE_SECONDS

    async def ask(self, deadline: Deadline) -> int:
        """Asks for the latest generation, with a path that nodes never lock or count."""
        probe = Derive(PROBE_PATH, generation=self._highest())
        return self.note([await self._way.ask(probe.request(), deadline)])

    async def above(self, used: Iterable[int], deadline: Deadline) -> int:
        """Returns the latest generation, or without a request a known one above all of ``used``."""
        known = self._highest()
        return known if all(generation < known for generation in used) else await self.ask(deadline)

    async def derive(
        self, fetch: Callable[[int], Awaitable[list[Response]]], deadline: Deadline
    ) -> list[Response]:
        """Returns the responses for the latest generation. Only a rotation costs a second fetch."""
        if self.is_stale():
            await self.ask(deadline)
        while True:
            generation = self._highest()
            try:
                responses = await fetch(generation)
            except GenerationRetired:
                if await self.ask(deadline) == generation:
                    raise
            else:
                if self.note(responses) == generation:
                    return responses

    def _highest(self) -> int:
        return max(self._reported.copy())

    def note(self, responses: Iterable[Response]) -> int:
        """Learns from responses with a key, and returns the latest generation that is known."""
        for response in responses:
            self._reported.add(_latest_of(response))
            self._reported_at = monotonic()
        return self._highest()


def _latest_of(response: Response) -> int:
    latest = generations_of(response).latest
    if latest is None:
        raise Refused(
            "the Capsule runtime does not report the latest generation. Pass generation=0 to "
            f"encrypt() if you accept that rotations do not protect the data. {USE_NODES}",
            "unsupported",
        )
    return latest
