"""Readers for the values of a policy. Each returns the normal form, or raises ValueError."""

from __future__ import annotations

import json
import re
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .ethereum import read_bytes, read_unsigned, to_hex

Reader = Callable[[str, Any], Any]
"""Takes a member's path, for messages, and its value."""

_DIGITS = re.compile(r"(0x)0*([1-9a-fA-F][0-9a-fA-F]{0,63}|0)|0*([1-9][0-9]{0,77}|0)")


def canonical(value: Any) -> str:
    """Returns canonical JSON."""
    return json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))


def members(
    path: str, value: Any, required: Mapping[str, Reader], optional: Mapping[str, Reader]
) -> dict[str, Any]:
    """Reads an object that has no other members than the given ones."""
    if not isinstance(value, Mapping):
        raise ValueError(f"'{path}' must be an object")
    readers = {**required, **optional}
    for name in (*value, *required):
        if name not in readers:
            raise ValueError(f"'{path}.{name}' is unknown; expected one of {', '.join(readers)}")
        if value.get(name) is None:
            raise ValueError(f"'{path}.{name}' must have a value")
    return {name: readers[name](f"{path}.{name}", member) for name, member in value.items()}


def some_of(optional: Mapping[str, Reader]) -> Reader:
    """Returns a reader of objects that have at least one of the given members."""

    def read(path: str, value: Any) -> dict[str, Any]:
        if not (given := members(path, value, {}, optional)):
            raise ValueError(f"'{path}' must have at least one of {', '.join(optional)}")
        return given

    return read


def elements(path: str, value: Any) -> Sequence[Any]:
    """Reads a list that is not empty, and leaves its elements as they are."""
    if not isinstance(value, (list, tuple)) or not value:
        raise ValueError(f"'{path}' must be a list that is not empty")
    return value


def list_of(read: Reader) -> Reader:
    """Returns a reader of lists, which keeps their order."""

    def read_list(path: str, value: Any) -> list[Any]:
        given = elements(path, list(value) if isinstance(value, (set, frozenset)) else value)
        return [read(f"{path}[{i}]", element) for i, element in enumerate(given)]

    return read_list


def as_set(normal: Sequence[Any]) -> list[Any]:
    """Drops duplicates and sorts the rest."""
    by_bytes = {canonical(element).encode(): element for element in normal}
    return [by_bytes[key] for key in sorted(by_bytes)]


def set_of(read: Reader) -> Reader:
    """Returns a reader of sets."""
    return lambda path, value: as_set(list_of(read)(path, value))


def integer(path: str, value: Any, bits: int = 256) -> str:
    """Reads an integer that fits ``uint<bits>``. Text may have any number of leading zeros."""
    if isinstance(value, str) and (digits := _DIGITS.fullmatch(value)):
        value = int(digits[2], 16) if digits[1] else int(digits[3])
    if isinstance(value, (float, str)):
        raise ValueError(
            f"'{path}' must be an integer below 2^{bits}, without a sign, fraction or exponent"
        )
    return str(read_unsigned(path, value, bits))


def positive(path: str, value: Any) -> str:
    """Reads an integer of at least 1."""
    number = integer(path, value)
    if number == "0":
        raise ValueError(f"'{path}' must be at least 1")
    return number


def any_text(path: str, value: Any) -> str:
    """Reads text, which may be empty."""
    if not isinstance(value, str):
        raise ValueError(f"'{path}' must be text")
    return value


def text(path: str, value: Any) -> str:
    """Reads text that is not empty."""
    if not isinstance(value, str) or not value:
        raise ValueError(f"'{path}' must be text that is not empty")
    return value


def boolean(path: str, value: Any) -> bool:
    """Reads true or false."""
    if not isinstance(value, bool):
        raise ValueError(f"'{path}' must be true or false")
    return value


def hex_bytes(length: int | None) -> Reader:
    """Returns a reader of ``length`` bytes, or of any number of them for None."""

    def read(path: str, value: Any) -> str:
        if isinstance(value, str) and not value:
            raise ValueError(f"'{path}' must be hex text that starts with 0x")
        return to_hex(read_bytes(path, value, length))

    return read


def later(path: str, value: Any) -> Any:
    """Keeps a member whose meaning depends on another one."""
    return value
