"""Finds the latest generation by asking a node each time."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

from .capsule import USE_NODES
from .errors import Refused
from .generations import generations_of
from .operations import Response


class LatestKeys:
    """Derives keys of the latest generation, and never returns to an earlier one."""

    def __init__(self) -> None:
        # A set, because threads can add to it without a lock and without losing the highest.
        self._reported = {0}

    async def derive(self, fetch: Callable[[int], Awaitable[list[Response]]]) -> list[Response]:
        """Returns the responses for the latest generation. Only a rotation costs a second fetch."""
        while True:
            generation = max(self._reported.copy())
            responses = await fetch(generation)
            latest = max(map(_latest_of, responses))
            if latest == generation:
                return responses
            self._reported.add(latest)


def _latest_of(response: Response) -> int:
    latest = generations_of(response).latest
    if latest is None:
        raise Refused(
            "the Capsule runtime does not report the latest generation. Pass generation=0 to "
            f"encrypt() if you accept that rotations do not protect the data. {USE_NODES}",
            "unsupported",
        )
    return latest
