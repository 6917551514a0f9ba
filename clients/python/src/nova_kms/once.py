"""Lets a write take effect at most once, however often the client has to send it."""

from __future__ import annotations

import time
import uuid
from typing import Any

MAX_SECONDS = 300.0
"""How long a write may be repeated. Nodes remember it for twice as long."""


class Once:
    """The identity that all attempts of one put or delete share."""

    def __init__(self) -> None:
        self.id = str(uuid.uuid4())
        self._first: tuple[int, float] | None = None
        self._was_retried = False

    def next_attempt(self) -> dict[str, Any]:
        """Returns the ``once`` field for the attempt that is about to be sent."""
        if self._first is not None:
            self._was_retried = True
            return {"id": self.id, "sent_at_ms": self._first[0], "retry": True}
        self._first = (int(time.time() * 1000), time.monotonic())
        return {"id": self.id, "sent_at_ms": self._first[0]}

    def not_executed(self) -> None:
        """Records a sealed 429 or ``channel_expired``: the latest attempt had no effect.

        If that was the only attempt, the next one is a first attempt again. A retry would cost
        the busy nodes two more rounds.
        """
        if not self._was_retried:
            self._first = None

    def seconds_left(self) -> float:
        """Returns for how long further attempts may be sent."""
        return MAX_SECONDS - (time.monotonic() - self._first[1] if self._first else 0)
