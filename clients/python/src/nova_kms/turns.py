"""A semaphore for bursts of thousands of threads."""

from __future__ import annotations

import threading
from collections import deque


class Turns:
    """Lets a number of threads proceed at once, and the others in their order of arrival.

    ``threading.Semaphore`` guards its state with one lock. In a burst, the interpreter suspends
    that lock's holder, and every other thread then sleeps and wakes several times. It also lets
    new threads overtake waiting ones. Here a thread sleeps at most once, on a lock of its own, and
    the shared state changes only by atomic operations of ``deque``.
    """

    def __init__(self, count: int) -> None:
        self._free = deque([None] * count)
        self._waiting: deque[threading.Lock] = deque()

    def acquire(self, seconds: float) -> bool:
        """Waits for a turn, and returns whether it came in time."""
        turn = threading.Lock()
        turn.acquire()
        self._waiting.append(turn)
        try:
            self._hand_out()
            return turn.acquire(timeout=seconds) or not self._withdraw(turn)
        except BaseException:
            # A signal or gevent ended the wait. The turn must not be lost.
            if not self._withdraw(turn):
                self.release()
            raise

    def release(self) -> None:
        """Ends a turn."""
        self._free.append(None)
        self._hand_out()

    def _withdraw(self, turn: threading.Lock) -> bool:
        """Leaves the queue. Returns False if the turn has come meanwhile."""
        try:
            self._waiting.remove(turn)
        except ValueError:
            return False
        return True

    def _hand_out(self) -> None:
        while self._waiting:
            try:
                self._free.pop()
            except IndexError:
                return
            try:
                self._waiting.popleft().release()
            except IndexError:
                # Another thread has served the last waiter. A new one may have come since.
                self._free.append(None)
