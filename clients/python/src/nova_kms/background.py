"""Starts work beside a call, and ends it silently if its process forks or its loop is closed."""

from __future__ import annotations

import asyncio
import atexit
import concurrent.futures
import contextlib
import os
import sys
import threading
from collections.abc import Awaitable, Callable
from contextvars import ContextVar
from typing import Any

from .errors import Unavailable

_IS_BACKGROUND: ContextVar[bool] = ContextVar("nova_kms_background", default=False)
# The garbage collector would report each pending task, and each error in its clean-up.
_tasks: set[asyncio.Future[Any]] = set()
_greenlets: set[Any] = set()


def in_thread[T](work: Callable[[], T]) -> concurrent.futures.Future[T] | None:
    """Starts ``work``. Returns None if no thread can start, as while the interpreter exits."""
    future: concurrent.futures.Future[T] = concurrent.futures.Future()

    def run() -> None:
        try:
            future.set_result(work())
        except Exception as e:
            future.set_exception(e)

    def forget(greenlet: object) -> None:
        _greenlets.discard(greenlet)
        if not future.done():
            future.set_exception(Unavailable("the process was forked during the call"))

    monkey = sys.modules.get("gevent.monkey")
    if monkey and monkey.is_module_patched("threading"):
        greenlet = sys.modules["gevent"].spawn(run)
        _greenlets.add(greenlet)
        greenlet.link(forget)
        return future
    try:
        threading.Thread(target=run, name="nova-kms", daemon=True).start()
    except RuntimeError:
        return None
    return future


def start_task[T](work: Awaitable[T]) -> asyncio.Future[T]:
    """Starts a task, which belongs to the background if the running one does."""
    task = asyncio.ensure_future(work)
    if _IS_BACKGROUND.get():
        _tasks.add(task)
    task.add_done_callback(_forget)
    return task


def start_background_task[T](work: Awaitable[T]) -> asyncio.Future[T]:
    """Starts a task that the app does not know, and so can't end before it closes the loop."""
    abandoned = [task for task in _tasks.copy() if task.get_loop().is_closed()]
    # In another thread, so that their clean-up can't touch the running loop.
    if abandoned and (ended := in_thread(lambda: _end(abandoned))):
        ended.result()
    token = _IS_BACKGROUND.set(True)
    try:
        return start_task(work)
    finally:
        _IS_BACKGROUND.reset(token)


def _forget(task: asyncio.Future[Any]) -> None:
    _tasks.discard(task)
    # An error that nobody awaits any more must not be logged.
    if not task.cancelled():
        task.exception()


def _end(tasks: list[asyncio.Future[Any]]) -> None:
    """Unwinds tasks whose loop will not run again, which closes their sockets."""
    for task in tasks:
        if task.done():
            _forget(task)
            continue
        _tasks.discard(task)
        # asyncio has no public way to end a task without its loop.
        pending: Any = task
        pending._log_destroy_pending = False  # noqa: SLF001
        with contextlib.suppress(Exception, asyncio.CancelledError):
            while True:
                pending.get_coro().throw(asyncio.CancelledError())


@atexit.register
def _end_at_exit() -> None:
    _end([task for task in _tasks.copy() if not task.get_loop().is_running()])


def _kill_greenlets() -> None:
    """Unlike a thread, a greenlet survives a fork, and would read from the parent's sockets."""
    for greenlet in _greenlets.copy():
        greenlet.kill(block=False)


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_kill_greenlets)
