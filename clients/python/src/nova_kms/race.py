"""The attempts of one round of a call, which overlap if a node is slow to answer a read."""

from __future__ import annotations

import math
import threading
from collections.abc import Awaitable, Callable, Sequence
from time import monotonic

from .choice import Choice
from .jobs import Job
from .request import Deadline, Lane, Node
from .runtime import TimeUp

_POLL = 0.02
_LARGE_RESPONSE_BYTES = 32_000
_RESPONSE_BYTES_A_SECOND = 64_000


class Attempt:
    """The time limit of one attempt, which grows while a response arrives."""

    def __init__(
        self,
        share: float,
        deadline: Deadline,
        advance: Callable[[], float] | None,
        on_large: Callable[[Attempt], None],
    ) -> None:
        self.share = share
        self.is_overtaken = False
        self.is_raced = advance is not None
        self._advance = advance
        self._on_large = on_large
        self._deadline = deadline
        self._start = monotonic()
        # An endless response must leave time for the other nodes.
        self._max_growth = max(deadline.remaining() - share, 0) / 2
        self._bytes = 0

    @property
    def elapsed(self) -> float:
        """The seconds since the attempt began."""
        return monotonic() - self._start

    def remaining(self) -> float:
        growth = min(self._bytes / _RESPONSE_BYTES_A_SECOND, self._max_growth)
        return min(self.share + growth - self.elapsed, self._deadline.remaining())

    def next_wait(self) -> float:
        seconds = self.remaining()
        if self.is_overtaken or seconds <= 0:
            raise TimeUp
        return min(seconds, self._advance()) if self._advance else seconds

    def received(self, count: int) -> None:
        self._bytes += count
        if self._bytes >= _LARGE_RESPONSE_BYTES:
            self._on_large(self)


class Race[T]:
    """Runs one attempt at each node, and gives the caller their outcomes in the nodes' order.

    An attempt runs in the caller's thread, unless it starts early. The first one that ends the call
    or receives a large response stops the others.
    """

    def __init__(
        self,
        nodes: Sequence[Node],
        deadline: Deadline,
        choice: Choice | None,
        ask: Callable[[Node, Attempt], Awaitable[T]],
        is_failure: Callable[[T], bool],
        *,
        lane: Lane,
    ) -> None:
        """Starts attempts early if it is given a ``choice``, which says when."""
        self._nodes = nodes
        self._lane = lane
        self._deadline = deadline
        self._choice = choice if len(nodes) > 1 else None
        self._ask = ask
        self._is_failure = is_failure
        self._lock = threading.Lock()
        self._attempts: list[Attempt] = []
        self._early: dict[int, Job[T]] = {}
        self._due_at: float | None = None

    @property
    def has_overlapped(self) -> bool:
        """Whether an attempt has started early."""
        return bool(self._early)

    async def outcome(self, position: int) -> T:
        """Returns the outcome at a node. The caller must have those of all earlier nodes."""
        job = self._early.get(position)
        if job is None:
            attempt = self._add(self._advance if self._choice else None)
            return await self._ask(self._nodes[position], attempt)
        while not job.is_done:
            await job.wait(self._advance())
        return job.result()

    async def close(self) -> None:
        """Stops the attempts that are still running."""
        # Each attempt refers to this object. A cycle would keep the request in memory.
        attempts, jobs = self._attempts, self._early.values()
        self._attempts, self._early = [], {}
        for attempt in attempts:
            attempt.is_overtaken = True
        await Job.stop(jobs)

    def _add(self, advance: Callable[[], float] | None) -> Attempt:
        share = self._deadline.remaining() / (len(self._nodes) - len(self._attempts))
        self._attempts.append(Attempt(share, self._deadline, advance, self._lead))
        self._due_at = None
        return self._attempts[-1]

    def _advance(self) -> float:
        """Starts the next attempt if it is due, and returns the seconds until the next check."""
        wait = math.inf
        with self._lock:
            position = len(self._attempts)
            if self._choice and position < len(self._nodes):
                if self._due_at is None:
                    self._due_at = self._choice.early_attempt_at(
                        self._nodes[position - 1], self._lane
                    )
                wait = self._choice.take_early_attempt(self._due_at)
            attempt = self._add(lambda: _POLL) if wait == 0 else None
        if attempt is not None:
            if job := Job.start(self._run_early(self._nodes[position], attempt)):
                self._early[position] = job
            else:
                self._attempts.pop()
                self._choice = None
        return _POLL if self._early or attempt else wait

    async def _run_early(self, node: Node, attempt: Attempt) -> T:
        try:
            result = await self._ask(node, attempt)
        except Exception:
            self._lead(attempt)
            raise
        if not self._is_failure(result):
            self._lead(attempt)
        return result

    def _lead(self, leader: Attempt) -> None:
        with self._lock:
            if not leader.is_overtaken:
                self._choice = None
                for attempt in self._attempts:
                    attempt.is_overtaken = attempt is not leader
