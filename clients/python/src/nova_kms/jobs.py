"""Work beside a call: a task under asyncio, and a thread for the blocking client."""

from __future__ import annotations

import asyncio
import concurrent.futures
import contextlib
from collections.abc import Collection, Coroutine
from typing import Any

from .background import in_thread, start_background_task
from .runtime import blocking_call


class Job[T]:
    """A running coroutine, which must limit its own time."""

    def __init__(self, future: asyncio.Future[T] | concurrent.futures.Future[T]) -> None:
        self._future = future

    @classmethod
    def start(cls, work: Coroutine[Any, Any, T]) -> Job[T] | None:
        """Starts ``work`` in the running call's session, or returns None if it can't."""
        call = blocking_call()
        if call is None:
            return cls(start_background_task(work))
        if future := in_thread(lambda: call.session.run(work)):
            return cls(future)
        work.close()
        return None

    @staticmethod
    async def stop(jobs: Collection[Job[Any]]) -> None:
        """Cancels the jobs of the running loop. Threads end with their attempt or session."""
        if jobs and blocking_call() is None:
            loop = asyncio.get_running_loop()
            futures = (job._future for job in jobs)  # noqa: SLF001
            tasks = [f for f in futures if isinstance(f, asyncio.Task) and f.get_loop() is loop]
            if running := [task for task in tasks if task.cancel()]:
                await asyncio.wait(running)

    @property
    def is_done(self) -> bool:
        """Whether :meth:`result` is ready."""
        return self._future.done()

    @property
    def is_over(self) -> bool:
        """Whether the job is done, or its loop was closed."""
        future = self._future
        return future.done() or (
            isinstance(future, asyncio.Future) and future.get_loop().is_closed()
        )

    def result(self) -> T:
        """Returns what the coroutine returned, or raises its error."""
        return self._future.result()

    async def wait(self, seconds: float) -> None:
        """Waits until the job is done, or for ``seconds`` at most."""
        if isinstance(self._future, asyncio.Future):
            await asyncio.wait([self._future], timeout=seconds)
        else:
            with contextlib.suppress(TimeoutError):
                self._future.exception(seconds)
