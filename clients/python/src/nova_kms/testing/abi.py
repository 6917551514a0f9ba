"""Checks that call data is canonical, so that a contract reads the values that a rule checked."""

from __future__ import annotations

import itertools
from collections.abc import Iterable

from ..ethereum import ADDRESS_BYTES, WORD_BYTES
from ..signatures import array_of, components, static_bytes

_FUNCTION_BYTES = 24


def is_canonical(kinds: list[str], data: bytes) -> bool:
    """Returns whether ``data`` starts with the canonical ABI encoding of values of these types."""
    try:
        _sequence(kinds, _head_bytes(kinds), data, 0)
    except ValueError:
        return False
    return True


def _head_bytes(kinds: Iterable[str]) -> int:
    return sum(static_bytes(kind) or WORD_BYTES for kind in kinds)


def _sequence(kinds: Iterable[str], head_bytes: int, data: bytes, start: int) -> int:
    """Checks a tuple's components or an array's elements, and returns where they end."""
    head, tail = start, start + head_bytes
    _require(tail <= len(data))
    for kind in kinds:
        if static_bytes(kind) is None:
            _require(_number(data, head) == tail - start)
            head, tail = head + WORD_BYTES, _value(kind, data, tail)
        else:
            head = _value(kind, data, head)
    return tail


def _value(kind: str, data: bytes, start: int) -> int:
    if array := array_of(kind):
        element, count = array
        if count is None:
            count, start = _number(data, start), start + WORD_BYTES
        _require(count <= len(data))
        return _sequence(
            itertools.repeat(element, count), count * _head_bytes([element]), data, start
        )
    if kind.startswith("("):
        return _sequence(components(kind), _head_bytes(components(kind)), data, start)
    number, start = _number(data, start), start + WORD_BYTES
    if kind not in ("string", "bytes"):
        _require(_fits(kind, number))
        return start
    end = start + number + -number % WORD_BYTES
    _require(end <= len(data) and not any(data[start + number : end]))
    return end


def _fits(kind: str, number: int) -> bool:
    """Returns whether a word has the padding of its type."""
    if kind in ("address", "bool"):
        return number >> (8 * ADDRESS_BYTES if kind == "address" else 1) == 0
    if kind.startswith(("bytes", "function")):
        size = _FUNCTION_BYTES if kind == "function" else int(kind.removeprefix("bytes"))
        return number % (1 << 8 * (WORD_BYTES - size)) == 0
    bits = int(kind.lstrip("ufixednt").partition("x")[0])
    sign_offset = 0 if kind.startswith("u") else 1 << bits - 1
    return (number + sign_offset) % (1 << 8 * WORD_BYTES) >> bits == 0


def _number(data: bytes, start: int) -> int:
    _require(start + WORD_BYTES <= len(data))
    return int.from_bytes(data[start : start + WORD_BYTES], "big")


def _require(condition: bool) -> None:
    if not condition:
        raise ValueError("the call data is not canonical")
