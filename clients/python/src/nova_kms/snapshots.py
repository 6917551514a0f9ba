"""Copies the caller's mutable values at the moment when the caller hands them over.

That moment is the creation of a row or an operation, the call of a method, or the ``yield`` of an
iterable's element. The rest of this package can then keep a value for as long as it needs to.
"""

from __future__ import annotations

import dataclasses
import functools
import inspect
import types
from collections.abc import Callable, Iterable, Mapping, MutableSequence
from typing import Any, NoReturn, cast

from .privacy import hides_frames

# Every call refuses a value beyond these limits, so it is passed on without a copy.
_MAX_BYTES = 2**31 + 64
_MAX_DEPTH = 100


def snapshot(value: Any, parents: tuple[int, ...] = ()) -> Any:
    """Returns a deep copy of a buffer or a container, and any other value itself."""
    if value is None or isinstance(value, (str, bytes, int)):
        return value
    if isinstance(value, (bytearray, memoryview)):
        return value if memoryview(value).nbytes > _MAX_BYTES else bytes(value)
    if id(value) in parents or len(parents) > _MAX_DEPTH:
        return value
    parents = (*parents, id(value))
    if isinstance(value, Mapping):
        return {name: snapshot(member, parents) for name, member in value.items()}
    if isinstance(value, MutableSequence):
        return [snapshot(element, parents) for element in value]
    if isinstance(value, tuple) and not hasattr(value, "_fields"):
        return tuple(snapshot(element, parents) for element in value)
    return set(value) if isinstance(value, set) else value


class SnapshotFields:
    """The base of a frozen dataclass that keeps a snapshot of each field."""

    __slots__ = ()

    def __post_init__(self: Any) -> None:
        for field in dataclasses.fields(self):
            object.__setattr__(self, field.name, snapshot(getattr(self, field.name)))


@dataclasses.dataclass(frozen=True, repr=False)
class Lent:
    """A buffer that is used without a copy, because its owner is blocked until the call ends."""

    buffer: bytearray | memoryview


def lend(data: bytes) -> Any:
    """Exempts the argument of a blocking call from its snapshot, which saves its size in memory."""
    return Lent(data) if isinstance(data, (bytearray, memoryview)) else data


class _SnapshotsArguments:
    """A coroutine function that takes a snapshot of its arguments as soon as it is called.

    The body of an ``async def`` starts only when it is awaited, which is too late for a call that
    was passed to ``asyncio.gather`` or ``create_task``. A plain function could take the snapshot in
    time, but ``functools.wraps`` would copy its mark as a coroutine function to an app's blocking
    wrapper. This object therefore presents itself as the function that it wraps.
    """

    def __init__(self, function: Callable[..., Any]) -> None:
        self._function = function
        functools.update_wrapper(self, function)
        parameters = inspect.signature(function).parameters.values()
        # Holds both the position and the name, because a caller may use either.
        self._iterables = {
            place
            for position, parameter in enumerate(parameters)
            if str(parameter.annotation).startswith("Iterable[")
            for place in (position, parameter.name)
        }

    def __call__(self, /, *arguments: Any, **options: Any) -> Any:
        try:
            return self._function(
                *[self._snapshot(position, value) for position, value in enumerate(arguments)],
                **{name: self._snapshot(name, value) for name, value in options.items()},
            )
        except Exception as e:
            return _fail(e)

    def __get__(self, instance: object, owner: type | None = None) -> Any:
        return self if instance is None else types.MethodType(self, instance)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._function, name)

    @property  # type: ignore[misc]
    def __class__(self) -> type:
        return types.FunctionType

    def __reduce_ex__(self, protocol: object) -> str:
        # Like a function, it is pickled by its name and is never copied.
        return self._function.__qualname__

    def _snapshot(self, place: int | str, value: Any) -> Any:
        if place in self._iterables and isinstance(value, Iterable) and not isinstance(value, str):
            return [snapshot(element) for element in value]
        return snapshot(value)


@hides_frames
async def _fail(error: Exception) -> NoReturn:
    """Raises an error where the caller of a coroutine function expects it: at the ``await``."""
    raise error


def snapshots_arguments[F: Callable[..., Any]](function: F) -> F:
    """Makes a coroutine function use its arguments as they were when it was called."""
    return cast("F", _SnapshotsArguments(function))


def methods_snapshot_arguments[C: type](kind: C) -> C:
    """Applies :func:`snapshots_arguments` to each public coroutine method of a class."""
    for name, member in list(vars(kind).items()):
        if inspect.iscoroutinefunction(member) and not name.startswith("_"):
            setattr(kind, name, snapshots_arguments(member))
    return kind
