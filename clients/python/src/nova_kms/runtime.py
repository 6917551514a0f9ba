"""Runs the same protocol code with asyncio or with blocking I/O.

The protocol is written once, as coroutines that wait only through this module and
:mod:`nova_kms.transport`. Inside :meth:`Session.run` those waits block the calling thread, so the
coroutine never suspends and needs no event loop. That is what gevent and ``fork`` require.
"""

from __future__ import annotations

import asyncio
import contextlib
import math
import os
import socket
import threading
import time
from collections import deque
from collections.abc import Awaitable, Callable, Coroutine, Iterable, Iterator, Sequence
from contextvars import ContextVar
from typing import Any, NamedTuple, Protocol, Self

from .background import start_task
from .errors import Unavailable
from .turns import Turns

_MAX_WAIT = 86_400.0
_POLL_SECONDS = 0.1


class TimeUp(Exception):
    """The time given to :func:`within` or :meth:`Slots.acquire` has run out."""


class Watch(Protocol):
    """A time limit that can change during a wait.

    Attributes:
        is_raced: Whether :meth:`next_wait` must be called even while a connection is opened.
    """

    is_raced: bool

    def remaining(self) -> float:
        """Returns the seconds that are left now."""

    def next_wait(self) -> float:
        """Returns the seconds after which to call this again, or raises :class:`TimeUp`."""

    def received(self, count: int) -> None:
        """Records that ``count`` bytes of a response have arrived."""


class Session:
    """The calls of one client, which another thread or task can end."""

    def __init__(self) -> None:
        self.closed = threading.Event()
        self._sockets: set[socket.socket] = set()
        self._waits: set[asyncio.Future[None]] = set()

    def run[T](self, call: Coroutine[Any, Any, T], end: float = math.inf) -> T:
        """Runs ``call`` to its end in this thread."""
        token = _CALL.set(BlockingCall(self, end))
        try:
            call.send(None)
        except StopIteration as done:
            result: T = done.value
            return result
        else:
            call.close()
            raise RuntimeError("a blocking call tried to wait for an event loop")
        finally:
            _CALL.reset(token)

    @contextlib.contextmanager
    def joined(self) -> Iterator[None]:
        """Lets :meth:`close` end the running task's waits within the block."""
        token = _SESSION.set(self)
        try:
            yield
        finally:
            # The garbage collector ends an abandoned coroutine in another context.
            with contextlib.suppress(ValueError):
                _SESSION.reset(token)

    async def wait(self, seconds: float, event: asyncio.Future[Any] | None = None) -> None:
        """Suspends a task until ``event`` is done or the time is up."""
        loop = asyncio.get_running_loop()
        woken: asyncio.Future[None] = loop.create_future()
        timer = loop.call_later(min(max(seconds, 0), _MAX_WAIT), _wake, woken)
        if event is not None:
            event.add_done_callback(lambda _: _wake(woken))
        self._waits.add(woken)
        try:
            self.check()
            await woken
        finally:
            timer.cancel()
            self._waits.discard(woken)
        self.check()

    def close(self) -> None:
        """Ends the calls in progress with :class:`Unavailable`."""
        self.closed.set()
        for woken in self._waits.copy():
            with contextlib.suppress(RuntimeError):  # Its loop may have been closed.
                woken.get_loop().call_soon_threadsafe(_wake, woken)
        for waiting in self._sockets.copy():
            with contextlib.suppress(OSError), _duplicate(waiting) as copy:
                copy.shutdown(socket.SHUT_RDWR)

    def check(self) -> None:
        """Raises :class:`Unavailable` if the client was closed."""
        if self.closed.is_set():
            raise Unavailable("the client was closed")

    @contextlib.contextmanager
    def waiting_on(self, connection: socket.socket) -> Iterator[None]:
        """Lets :meth:`close` interrupt the wait for ``connection``."""
        self._sockets.add(connection)
        try:
            self.check()
            yield
        finally:
            self._sockets.discard(connection)
            self.check()


def _wake(woken: asyncio.Future[None]) -> None:
    if not woken.done():
        woken.set_result(None)


def _duplicate(connection: socket.socket) -> socket.socket:
    """Duplicates a socket, so that shutting it down leaves the TLS state to its own thread."""
    return socket.fromfd(connection.fileno(), connection.family, connection.type)


class BlockingCall(NamedTuple):
    """The session of the running blocking call, and the monotonic time by which a wait ends."""

    session: Session
    end: float

    def remaining(self) -> float:
        """Returns the seconds that the next wait may take, or raises :class:`TimeUp`."""
        self.session.check()
        watch = _WATCH.get()
        seconds = min(self.end - time.monotonic(), watch.remaining() if watch else math.inf)
        if seconds <= 0:
            raise TimeUp
        return min(seconds, _MAX_WAIT)

    def next_wait(self) -> float:
        """As :meth:`remaining`, for a wait that the caller resumes after that time."""
        watch = _WATCH.get()
        return min(self.remaining(), watch.next_wait() if watch else math.inf)


_CALL: ContextVar[BlockingCall | None] = ContextVar("nova_kms_call", default=None)
_SESSION: ContextVar[Session | None] = ContextVar("nova_kms_session", default=None)
_WATCH: ContextVar[Watch | None] = ContextVar("nova_kms_watch", default=None)


def blocking_call() -> BlockingCall | None:
    """Returns the running blocking call, or None under asyncio."""
    return _CALL.get()


def current_watch() -> Watch | None:
    """Returns the limit of the enclosing :func:`watched`."""
    return _WATCH.get()


def _session() -> Session:
    return _SESSION.get() or Session()


async def within[T](seconds: float, work: Awaitable[T]) -> T:
    """Awaits ``work``, and raises :class:`TimeUp` if it takes longer than ``seconds``."""
    call = _CALL.get()
    if call is None:
        return await _as_task([seconds], work)
    token = _CALL.set(call._replace(end=min(call.end, time.monotonic() + seconds)))
    try:
        return await work
    finally:
        _CALL.reset(token)


async def watched[T](watch: Watch, work: Awaitable[T]) -> T:
    """Awaits ``work``, and raises :class:`TimeUp` when ``watch`` does."""
    token = _WATCH.set(watch)
    try:
        return await (work if _CALL.get() else _as_task(iter(watch.next_wait, None), work))
    finally:
        # The garbage collector ends an abandoned coroutine in another context.
        with contextlib.suppress(ValueError):
            _WATCH.reset(token)


async def _as_task[T](waits: Iterable[float], work: Awaitable[T]) -> T:
    task = start_task(work)
    try:
        for seconds in waits:
            await _session().wait(seconds, task)
            if task.done():
                return task.result()
        raise TimeUp
    finally:
        if task.cancel():
            await asyncio.wait([task])


async def sleep(seconds: float) -> None:
    """Pauses the call."""
    call = _CALL.get()
    if call is None:
        await _session().wait(seconds)
    else:
        call.session.closed.wait(seconds)
        call.session.check()


async def gather[T](jobs: Sequence[Callable[[], Awaitable[T]]], at_once: int = 8) -> list[T]:
    """Runs jobs concurrently. Returns their results in order, or raises the first error."""
    todo = deque(enumerate(jobs))
    results: dict[int, T] = {}
    errors: list[Exception] = []

    async def work() -> None:
        while not errors:
            try:
                position, job = todo.popleft()
            except IndexError:
                return
            try:
                results[position] = await job()
            except Exception as e:
                errors.append(e)

    workers = range(min(len(jobs), at_once))
    call = _CALL.get()
    if call is None:
        await asyncio.gather(*(work() for _ in workers))
    else:
        helpers = [
            threading.Thread(target=call.session.run, args=(work(), call.end), daemon=True)
            for _ in workers[1:]
        ]
        for helper in helpers:
            helper.start()
        try:
            await work()
        finally:
            todo.clear()
        for helper in helpers:
            helper.join()
    if errors:
        raise errors[0]
    return [results[position] for position in range(len(jobs))]


class PerProcess[T]:
    """A value that a forked process makes anew, since a lost thread may hold its locks."""

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._values: dict[int, T] = {}

    def get(self) -> T:
        """Returns this process's value."""
        pid = os.getpid()
        value = self._values.get(pid)
        return self._values.setdefault(pid, self._make()) if value is None else value

    def pop(self) -> T | None:
        """Removes this process's value and returns it."""
        return self._values.pop(os.getpid(), None)


class PerLoop[T]:
    """A value that belongs to the running event loop."""

    def __init__(self, make: Callable[[], T]) -> None:
        self._make = make
        self._current: tuple[asyncio.AbstractEventLoop, T] | None = None

    def get(self) -> T:
        """Returns the running loop's value."""
        loop, current = asyncio.get_running_loop(), self._current
        if current is None or current[0] is not loop:
            current = self._current = (loop, self._make())
        return current[1]

    def pop(self) -> T | None:
        """Removes the value, and returns it if it belongs to the running loop."""
        current, self._current = self._current, None
        return current[1] if current and current[0] is asyncio.get_running_loop() else None


class _TaskTurns:
    """A semaphore that loses no turn if a time-out or a cancellation coincides with it."""

    def __init__(self, count: int) -> None:
        self._free = count
        self._waiting: deque[asyncio.Future[None]] = deque()

    async def acquire(self, seconds: float) -> None:
        if self._free:
            self._free -= 1
            return
        turn: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._waiting.append(turn)
        try:
            await _session().wait(seconds, turn)
        except BaseException:
            if not turn.cancel():
                self.release()
            raise
        if turn.cancel():
            raise TimeUp

    def release(self) -> None:
        while self._waiting:
            turn = self._waiting.popleft()
            if not turn.cancelled():
                turn.set_result(None)
                return
        self._free += 1


class Slots:
    """Limits how many calls do something at once. The others queue."""

    def __init__(self, count: int) -> None:
        self._threads = PerProcess(lambda: Turns(count))
        self._tasks = PerLoop(lambda: _TaskTurns(count))

    async def acquire(self, seconds: float) -> Callable[[], None]:
        """Takes a slot and returns the function that frees it, or raises :class:`TimeUp`."""
        if _CALL.get() is not None:
            threads = self._threads.get()
            if not threads.acquire(min(max(seconds, 0), _MAX_WAIT)):
                raise TimeUp
            return threads.release
        tasks = self._tasks.get()
        await tasks.acquire(seconds)
        return tasks.release


class Slot:
    """One call's place among :class:`Slots`, which is freed at the end of a ``with`` block."""

    def __init__(self, slots: Slots) -> None:
        self._slots = slots
        self._release: Callable[[], None] | None = None

    async def take(self, seconds: float) -> bool:
        """Waits for the slot unless the call has it, and returns whether it has it now."""
        with contextlib.suppress(TimeUp):
            self._release = self._release or await self._slots.acquire(seconds)
        return self._release is not None

    async def take_within_attempt(self, seconds: float) -> None:
        """As :meth:`take`, but an enclosing limit or a closed client raises its error."""
        call, end = _CALL.get(), time.monotonic() + seconds
        while (left := end - time.monotonic()) > 0:
            # Under asyncio, both cancel the task.
            if await self.take(min(left, call.next_wait(), _POLL_SECONDS) if call else left):
                return

    def free(self) -> None:
        """Lets the next call have the slot."""
        release, self._release = self._release, None
        if release is not None:
            release()

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *error: object) -> None:
        self.free()
