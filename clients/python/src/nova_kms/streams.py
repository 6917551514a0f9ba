"""Reads a file to its end, and refuses a stream that was already used."""

from __future__ import annotations

import contextlib
import io
import os
import weakref
from collections.abc import Iterator
from typing import IO

File = str | os.PathLike[str] | IO[bytes] | io.BufferedIOBase
"""A path, or a binary stream that is read to its end."""

_Stream = IO[bytes] | io.BufferedIOBase
_CHUNK_BYTES = 1 << 20
_USED_UP = (
    "the stream was already read, or yields nothing; rewind it with seek(0), or pass a path or "
    "a new stream. To sign an empty message, use sign()"
)
_taken: weakref.WeakSet[_Stream] = weakref.WeakSet()


def chunks(file: File) -> Iterator[bytes]:
    """Yields the bytes of a file.

    Raises:
        ValueError: If a stream is not at position 0, and yields nothing or was given to an earlier
            call. The rest of such a stream is not the file that the caller means.
    """
    if isinstance(file, (str, os.PathLike)):
        with open(file, "rb") as opened:
            yield from _rest(opened)
        return
    if isinstance(file, io.TextIOBase) or not hasattr(file, "read"):
        raise TypeError("file must be a path or a stream in binary mode; give bytes to sign()")
    is_whole = _is_at_start(file)
    # Some streams allow no hash or weak reference.
    with contextlib.suppress(TypeError):
        if not is_whole and file in _taken:
            raise ValueError(_USED_UP)
        _taken.add(file)
    for chunk in _rest(file):
        is_whole = True
        yield chunk
    if not is_whole:
        raise ValueError(_USED_UP)


def _rest(stream: _Stream) -> Iterator[bytes]:
    while (chunk := stream.read(_CHUNK_BYTES)) != b"":
        yield chunk


def _is_at_start(stream: _Stream) -> bool:
    try:
        return stream.tell() == 0
    except AttributeError, OSError:
        return False
