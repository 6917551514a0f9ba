"""Keeps secrets from error reporters, and clients from being pickled.

Reporters such as Sentry send the local variables of every frame in a traceback. The frames of this
package and of the libraries below it hold keys and plaintexts, so errors leave without them.
"""

from __future__ import annotations

import functools
import inspect
import sys
import traceback
from collections.abc import Callable
from typing import Any, NoReturn, cast

from .errors import NovaKmsError


def without_frames[E: BaseException](error: E, outer: BaseException | None = None) -> E:
    """Removes the tracebacks of an error and its causes, up to the caller's own ``outer`` error.

    An unexpected error keeps its stack as text in a note, so that it can still be reported.
    """
    if isinstance(error, Exception) and not isinstance(
        error, (NovaKmsError, ValueError, TypeError)
    ):
        stack = "".join(traceback.format_tb(error.__traceback__)[1:])
        # Unlike add_note, this also works if the error is a frozen dataclass.
        vars(error).setdefault("__notes__", []).append(f"Raised in:\n{stack}".rstrip())
    todo: list[BaseException | None] = [error]
    seen = {id(None), id(outer)}
    while todo:
        if (link := todo.pop()) is not None and id(link) not in seen:
            seen.add(id(link))
            link.with_traceback(None)
            todo += [link.__cause__, link.__context__]
    return error


def hides_frames[F: Callable[..., Any]](function: F) -> F:
    """Makes a function raise its errors without its frames and arguments."""

    @functools.wraps(function)
    def call(*arguments: Any, **options: Any) -> Any:
        outer = sys.exception()
        try:
            return function(*arguments, **options)
        except BaseException as e:
            del arguments, options
            raise without_frames(e, outer)  # noqa: B904 - it is the same error

    @functools.wraps(function)
    async def awaited(*arguments: Any, **options: Any) -> Any:
        outer = sys.exception()
        try:
            return await function(*arguments, **options)
        except BaseException as e:
            del arguments, options
            raise without_frames(e, outer)  # noqa: B904

    return cast("F", awaited if inspect.iscoroutinefunction(function) else call)


def methods_hide_frames[C: type](kind: C) -> C:
    """Applies :func:`hides_frames` to each public method of a class."""
    for name, member in list(vars(kind).items()):
        if isinstance(member, classmethod):
            setattr(kind, name, classmethod(hides_frames(member.__func__)))
        elif inspect.isfunction(member) and not name.startswith("_"):
            setattr(kind, name, hides_frames(member))
    return kind


def stays_in_process[C: type](kind: C) -> C:
    """Makes pickling fail with a clear error. Copies still work, and share their connections."""

    def refuse(self: object, protocol: int) -> NoReturn:
        raise TypeError(
            f"{type(self).__name__} can't be pickled, because it holds connections and access to "
            "keys; create the client in each process, and pass it the key's name"
        )

    def copy(self: object, memo: object = None) -> object:
        other = object.__new__(type(self))
        vars(other).update(vars(self))
        return other

    for name, method in {"__reduce_ex__": refuse, "__copy__": copy, "__deepcopy__": copy}.items():
        if name not in vars(kind):
            setattr(kind, name, method)
    return kind
