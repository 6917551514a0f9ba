"""What a client has read of the registry, and when it reads again. Times are in seconds."""

from __future__ import annotations

import math
from collections.abc import Awaitable, Callable, Collection
from time import monotonic
from typing import Any, NamedTuple

# Calls wait for a reading once a result is older than this.
_MAX_AGE = 300.0
# One call reads a little earlier, so that the calls of a busy client do not have to wait.
_LEAD = 30.0
_RETRY_PAUSE = 60.0
# While calls keep failing: the time before each reading, and the maximum age of its records.
_STREAK_PAUSES = (0.0, 5.0, 10.0, 20.0, 30.0)
_STREAK_AGE = 120.0


class Call(NamedTuple):
    """A call of the contract, with the ABI type of its result."""

    selector: str
    arguments: tuple[int, ...]
    result: str


class Extent(NamedTuple):
    """The ages from which a reading fetches the list of instances and the other results again."""

    list_age: float
    record_age: float


FULL = Extent(0, 0)
CHECK = Extent(0, _STREAK_AGE)
ROUTINE = Extent(240, 240)
"""Continues an interrupted reading, so that a slow provider is read completely in the end."""


class Results:
    """The latest result of each call, including those of readings that were interrupted.

    Attributes:
        count: How many results have arrived.
    """

    def __init__(self) -> None:
        self._latest: dict[Call, tuple[float, Any]] = {}
        self.count = 0

    def latest(self, call: Call, default: Any) -> Any:
        """Returns the call's latest result, if it has one."""
        return self._latest.get(call, (0, default))[1]

    async def get(
        self, call: Call, max_age: float, fetch: Callable[[Call], Awaitable[Any]]
    ) -> tuple[float, Any]:
        """Returns when a result was requested, and the result. Fetches one if it is too old."""
        now, kept = monotonic(), self._latest.get(call)
        if kept and now - kept[0] < max_age:
            return kept
        fetched = now, await fetch(call)
        # Readings can overlap, and a late response must not replace a newer one.
        if self._latest.get(call, fetched)[0] <= now:
            self._latest[call] = fetched
        self.count += 1
        return fetched

    def retain(self, calls: Collection[Call]) -> None:
        """Drops the results of all other calls."""
        for call in self._latest.copy().keys() - calls:
            self._latest.pop(call, None)


class Schedule:
    """The times of one client's readings."""

    def __init__(self) -> None:
        self._valid_until = -math.inf
        self._routine_at = -math.inf
        self._read_at = 0.0
        # How many readings failed calls have caused since a node last answered.
        self._streak = 0
        # Whether the latest reading was made because all nodes had refused a call.
        self._was_read_for_refusal = False

    @property
    def is_overdue(self) -> bool:
        """Whether calls must wait for a reading before they use a node."""
        return monotonic() >= self._valid_until

    def take(self, max_age: float) -> Extent | None:
        """Returns the reading that is due, if any.

        A finite ``max_age`` means that a call has failed, and zero that all nodes have refused it.
        """
        now = monotonic()
        if now - self._read_at > _STREAK_AGE:
            # An app's own Directory may wrap the registry, and does not report its successes.
            self._streak = 0
        pause = _STREAK_PAUSES[min(self._streak, len(_STREAK_PAUSES) - 1)]
        # Restarted nodes refuse their former keys, so a list from before a refusal is suspect.
        is_suspect = max_age == 0 and not self._was_read_for_refusal
        if is_suspect or now - self._read_at >= max(max_age, pause):
            self._was_read_for_refusal = max_age == 0
            self._streak += 1
            return FULL if is_suspect or self._streak == 1 else CHECK
        if max_age < _MAX_AGE or now < self._routine_at:
            return None
        self._routine_at, self._was_read_for_refusal = now + _RETRY_PAUSE, False
        return ROUTINE

    def started(self) -> None:
        """Records the start of a reading."""
        self._read_at = monotonic()

    def completed(self, oldest: float) -> None:
        """Records a complete reading, with the time of its oldest result."""
        self._valid_until = oldest + _MAX_AGE
        self._routine_at = self._valid_until - _LEAD

    def unreadable(self) -> None:
        """Records that a routine reading got no result, which lets calls use the known nodes."""
        self._routine_at = monotonic() + _RETRY_PAUSE
        self._valid_until = self._routine_at + _LEAD

    def end_streak(self) -> None:
        """Records that a node has answered, or that the nodes have changed."""
        self._streak = 0
