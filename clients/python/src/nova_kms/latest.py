"""Finds the latest generation by asking a node each time."""

from __future__ import annotations

from collections.abc import Awaitable, Callable

from .capsule import USE_NODES
from .errors import Refused
from .generations import generations_of
from .operations import Derive, Response
from .policy import PolicyLike

Fetch = Callable[[Derive], Awaitable[tuple[Response, bytes]]]
"""Performs a derivation, and returns the response and the key."""


class LatestKeys:
    """Derives keys of the latest generation, and never returns to an earlier one."""

    def __init__(self) -> None:
        # A set, because threads can add to it without a lock and without losing the highest.
        self._reported = {0}

    async def derive(self, path: str, policy: PolicyLike | None, fetch: Fetch) -> tuple[int, bytes]:
        """Returns the latest generation and its key. Only a rotation costs a second request."""
        while True:
            derive = Derive(path, policy=policy, generation=max(self._reported.copy()))
            response, key = await fetch(derive)
            latest = generations_of(response).latest
            if latest is None:
                raise Refused(
                    "the Capsule runtime does not report the latest generation. Pass "
                    "generation=0 to encrypt() if you accept that rotations do not protect the "
                    f"data. {USE_NODES}",
                    "unsupported",
                )
            if latest == derive.generation:
                return latest, key
            self._reported.add(latest)
