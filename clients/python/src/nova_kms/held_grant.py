"""Keeps a holder's grant current, from a file or from the app's function."""

from __future__ import annotations

import asyncio
import inspect
import math
import os
from collections.abc import Awaitable, Callable
from datetime import UTC, datetime
from pathlib import Path
from time import monotonic, time

from .bridge import Bridge
from .errors import Unavailable
from .grants import Grant
from .notices import Notice
from .request import Deadline
from .runtime import Slot, Slots, TimeUp, within

GrantSource = Grant | str | os.PathLike[str] | Callable[[], Grant | Awaitable[Grant]]
"""A grant, the path of its file, or a function that supplies one."""

_PAUSE = 1.0
_HOUR = 3600
_DAY = 86_400


class HeldGrant:
    """A client's grant. If it can't be replaced, it stays in use until it expires.

    Attributes:
        current: The grant for the next attempt; None until a function has supplied one.
    """

    def __init__(self, source: GrantSource) -> None:
        """Reads a file at once, and raises OSError or ValueError if it has no grant."""
        self._source = source
        self._bridge = Bridge()
        self._renewal = Slots(1)
        self._asked_at = -math.inf
        self._failure: str | None = None
        self._warned: str | None = None
        self._content = b""
        self.current = source if isinstance(source, Grant) else None
        if not (self.current or callable(source)):
            self._read()

    async def refresh(self, deadline: Deadline, *, is_refused: bool = False) -> Grant:
        """Returns the grant for a call, or raises :class:`Unavailable` if there is none."""
        if callable(self._source):
            await self._renew(self._source, deadline, is_refused)
        elif not isinstance(self._source, Grant):
            try:
                self._read()
            except (OSError, ValueError) as e:
                self._failed(getattr(e, "strerror", None) or str(e))
        grant = self.current
        if grant is None or (self._failure and grant.expires_at <= time()):
            reason = self._failure or "its function did not return in time"
            raise Unavailable(f"this client has no valid grant: {reason}")
        validity, left = grant.expires_at - grant.issued_at, grant.expires_at - time()
        if validity >= _DAY and left < max(validity / 10, _HOUR) and self._warned != grant.id:
            self._warned = grant.id
            end = datetime.fromtimestamp(grant.expires_at, UTC)
            Notice.GRANT_EXPIRES.log(grant.name, f"{end:%FT%TZ}")
        return grant

    def close(self) -> None:
        """Ends the thread that a blocking client needs for the app's function."""
        self._bridge.stop()

    def _read(self) -> None:
        content = Path(self._source).read_bytes()  # type: ignore[arg-type]
        if self.current is None or content != self._content:
            self._replace(Grant(content))
        self._content, self._failure = content, None

    async def _renew(
        self, supply: Callable[[], Grant | Awaitable[Grant]], deadline: Deadline, is_refused: bool
    ) -> None:
        grant = self.current
        if grant and not is_refused and 2 * time() < grant.issued_at + grant.expires_at:
            return
        # While the present grant works, one call renews it and keeps half of its time.
        is_usable = grant is not None and not is_refused and time() < grant.expires_at
        with Slot(self._renewal) as slot:
            has_turn = await slot.take(0 if is_usable else deadline.remaining())
            if not has_turn or monotonic() < self._asked_at + _PAUSE:
                return
            limit = deadline.remaining() / (2 if is_usable else 1)
            try:
                self._replace(await within(limit, self._bridge.call(_supplied(supply))))
                self._failure = None
            except TimeUp:
                self._failed("its function did not return in time")
            except Exception as e:
                self._failed(f"{type(e).__name__}: {e}")
            self._asked_at = monotonic()

    def _replace(self, grant: Grant) -> None:
        former = self.current or grant
        if (grant.app_id, grant.holder) != (former.app_id, former.holder):
            raise ValueError("the new grant is for another app or holder, which needs a new client")
        self.current = grant

    def _failed(self, reason: str) -> None:
        if self.current and self._failure is None:
            Notice.GRANT_NOT_REPLACED.log(self.current.name, reason)
        self._failure = reason


def pin_of(configured: str | None, held: HeldGrant | None) -> str | None:
    """Returns the configured pin, or else that of the present grant."""
    return configured or (held.current.cluster_key if held and held.current else None)


async def _supplied(supply: Callable[[], Grant | Awaitable[Grant]]) -> Grant:
    # In a thread, a blocking function stops no event loop, and the call can time out.
    result = await asyncio.to_thread(supply)
    grant = await result if inspect.isawaitable(result) else result
    if not isinstance(grant, Grant):
        raise TypeError(f"the function must return a Grant, not {type(grant).__name__}")
    return grant
