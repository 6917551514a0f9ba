"""Lets the blocking client await an application's own code, which may need a real event loop.

This is the only case in which the blocking client starts one.
"""

from __future__ import annotations

import asyncio
import contextvars
import threading
import weakref
from collections.abc import Coroutine
from typing import Any

from .runtime import PerProcess, TimeUp, blocking_call, within

_CLOSE_SECONDS = 30.0


def _start_loop() -> asyncio.AbstractEventLoop:
    loop = asyncio.new_event_loop()

    def run() -> None:
        loop.run_forever()
        loop.close()

    threading.Thread(target=run, name="nova-kms", daemon=True).start()
    return loop


def _stop_loop(loops: PerProcess[asyncio.AbstractEventLoop]) -> None:
    if loop := loops.pop():
        loop.call_soon_threadsafe(loop.stop)


class Bridge:
    """An event loop in a thread, which starts on first use and ends with its client."""

    def __init__(self) -> None:
        self._loops = PerProcess(_start_loop)
        self._starting = PerProcess(threading.Lock)
        weakref.finalize(self, _stop_loop, self._loops)

    async def call[T](self, work: Coroutine[Any, Any, T]) -> T:
        """Awaits ``work``: directly under asyncio, and on the loop in a blocking call."""
        call = blocking_call()
        if call is None:
            return await work
        with self._starting.get():
            loop = self._loops.get()
        # The task copies this thread's context, which must not make its waits block the loop.
        future = contextvars.Context().run(asyncio.run_coroutine_threadsafe, work, loop)
        try:
            return future.result(call.remaining())
        except TimeoutError:
            raise TimeUp from None
        finally:
            future.cancel()

    async def close(self, last: Coroutine[Any, Any, None]) -> None:
        """Awaits ``last`` and stops the loop."""
        try:
            await within(_CLOSE_SECONDS, self.call(last))
        finally:
            self.stop()

    def stop(self) -> None:
        """Stops the loop, if it runs."""
        _stop_loop(self._loops)
