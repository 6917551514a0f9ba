"""The normal form of a policy's constraints, which depends on the types of their values."""

from __future__ import annotations

import re
from collections.abc import Collection, Sequence
from functools import partial
from typing import Any

from . import policy_values as read
from .ethereum import read_address
from .signatures import Structs, array_of, components, function_parameters
from .typed_data import sized

NESTED = "nested_policies"
BOUNDED = "bounded_policies"

_MAX_DEPTH = 16
_MAX_SECONDS_AHEAD = 31_622_400
_RANGE = {"min", "max", "charge", "max_seconds_ahead", "min_ratio"}
BOUNDS = frozenset({"max_seconds_ahead", "min_ratio", "halves"})
_BUDGET_NAME = re.compile(r"[a-z][a-z0-9_]{0,31}")


def budget_name(path: str, value: Any) -> str:
    """Reads the name of a budget."""
    if not isinstance(value, str) or not _BUDGET_NAME.fullmatch(value):
        raise ValueError(
            f"'{path}' must be a budget's name: up to 32 lower-case letters, digits and"
            " underscores, starting with a letter"
        )
    return value


class Constraints:
    """Reads the constraints of one policy. A top-level constraint has depth 1.

    Attributes:
        charged: The names of the budgets that are charged so far, once for each charge.
        is_bounded: Whether a member so far needs the extension ``bounded_policies``.
        is_nested: Whether a constraint so far needs the extension ``nested_policies``.
    """

    def __init__(self) -> None:
        self.charged: list[str] = []
        self.is_bounded = False
        self.is_nested = False

    def charge(self, path: str, value: Any) -> list[str]:
        """Reads the ``charge`` of a rule or a constraint."""
        names: list[str] = read.set_of(budget_name)(path, value)
        self.charged += names
        return names

    def call(self, path: str, call: dict[str, Any], depth: int) -> dict[str, Any]:
        """Normalizes the ``arguments`` of an object that may have a ``function``."""
        kinds = []
        if "function" in call:
            kinds = [kind for kind, _ in function_parameters(f"{path}.function", call["function"])]
        if "arguments" not in call:
            return call
        if len(call["arguments"]) != len(kinds):
            raise ValueError(f"'{path}.arguments' needs one entry for each parameter of 'function'")
        arguments = self._list(
            f"{path}.arguments", call["arguments"], kinds, {}, depth, has_siblings=True
        )
        return {**call, "arguments": arguments}

    def fields(self, path: str, value: Any, struct: str, structs: Structs, depth: int) -> Any:
        """Reads the constraints on the members of a struct."""
        readers = {
            name: partial(self._constraint, kind=kind, structs=structs, depth=depth)
            for name, kind in structs[struct].items()
        }
        return read.some_of(readers)(path, value)

    def _list(
        self,
        path: str,
        given: Sequence[Any],
        kinds: Sequence[str],
        structs: Structs,
        depth: int,
        *,
        has_siblings: bool,
    ) -> list[Any]:
        numbers = {i for i, kind in enumerate(kinds) if _is_uint(kind)} if has_siblings else set()
        return [
            self._constraint(
                f"{path}[{i}]", constraint, kinds[i], structs, depth, siblings=numbers - {i}
            )
            for i, constraint in enumerate(given)
        ]

    def _constraint(
        self,
        path: str,
        value: Any,
        kind: str,
        structs: Structs,
        depth: int,
        *,
        siblings: Collection[int] = (),
    ) -> dict[str, Any]:
        """``siblings`` has the positions of the values that a ``min_ratio`` may refer to."""
        if depth > _MAX_DEPTH:
            raise ValueError(f"'{path}' is nested more than {_MAX_DEPTH} constraints deep")
        readers = self._readers(kind, structs, depth + 1)
        if not readers and value != {}:
            raise ValueError(f"'{path}' must be {{}}, because a {kind} can't be constrained")
        normal = read.members(path, value, {}, readers)
        if len(normal) > 1 and not normal.keys() <= _RANGE:
            raise ValueError(
                f"'{path}' must have one member; only 'min', 'max', 'charge', "
                "'max_seconds_ahead' and 'min_ratio' can be combined"
            )
        if "min_ratio" in normal and int(normal["min_ratio"]["of"]) not in siblings:
            raise ValueError(
                f"'{path}.min_ratio.of' must be the index, from 0, of another uint in the same "
                "'arguments', or in the 'items' of the same tuple"
            )
        self.is_bounded |= not BOUNDS.isdisjoint(normal)
        if "min" in normal and int(normal["min"]) > int(normal.get("max", normal["min"])):
            raise ValueError(f"'{path}' must not have a 'min' that exceeds its 'max'")
        self.is_nested |= bool(normal) and (
            kind in ("string", "bytes")
            or not normal.keys() <= {"one_of", "max", *BOUNDS}
            or "self" in normal.get("one_of", ())
        )
        return normal

    def _readers(self, kind: str, structs: Structs, depth: int) -> dict[str, read.Reader]:
        """Returns the members that a type allows. ``depth`` is that of their inner constraints."""
        items = partial(self._items, kind=kind, structs=structs, depth=depth)
        family, size = sized(kind) or ("", 0)
        if array := array_of(kind):
            each = partial(self._constraint, kind=array[0], structs=structs, depth=depth)
            return {"items": items, "each": each}
        if kind.startswith("("):
            return {"items": items}
        if kind in structs:
            return {"fields": partial(self.fields, struct=kind, structs=structs, depth=depth)}
        if family == "uint":
            number = partial(read.integer, bits=size)
            one_of = read.set_of(number)
            bounds = {"max_seconds_ahead": _seconds_ahead, "min_ratio": _ratio}
            return {"one_of": one_of, "min": number, "max": number, "charge": self.charge, **bounds}
        if family == "bytes":
            halves = {"halves": partial(self._halves, depth=depth)} if kind == "bytes32" else {}
            return {"one_of": read.set_of(read.hex_bytes(size)), **halves}
        if kind == "bytes":
            call = partial(self._inner_call, depth=depth)
            return {"one_of": read.set_of(read.hex_bytes(None)), "call": call}
        values: dict[str, read.Reader] = {
            "address": _address_or_self,
            "bool": read.boolean,
            "string": read.any_text,
        }
        return {"one_of": read.set_of(values[kind])} if kind in values else {}

    def _items(self, path: str, value: Any, kind: str, structs: Structs, depth: int) -> list[Any]:
        given = read.elements(path, value)
        array = array_of(kind)
        kinds = [array[0]] * len(given) if array else components(kind)
        count = array[1] if array and array[1] else len(kinds)
        if len(given) != count:
            raise ValueError(f"'{path}' needs one entry for each part of {kind}")
        return self._list(path, given, kinds, structs, depth, has_siblings=not array)

    def _halves(self, path: str, value: Any, depth: int) -> list[Any]:
        given, kinds = read.elements(path, value), ("uint128", "uint128")
        if len(given) != len(kinds):
            raise ValueError(f"'{path}' must have two constraints: for the high and the low half")
        return self._list(path, given, kinds, {}, depth, has_siblings=False)

    def _inner_call(self, path: str, value: Any, depth: int) -> dict[str, Any]:
        call = read.members(path, value, {"function": read.text}, {"arguments": read.elements})
        return self.call(path, call, depth)


def _is_uint(kind: str) -> bool:
    return (sized(kind) or ("", 0))[0] == "uint"


def _seconds_ahead(path: str, value: Any) -> str:
    seconds = read.positive(path, value)
    if int(seconds) > _MAX_SECONDS_AHEAD:
        raise ValueError(f"'{path}' must be from 1 to {_MAX_SECONDS_AHEAD}")
    return seconds


def _ratio(path: str, value: Any) -> dict[str, Any]:
    return read.members(
        path, value, {"of": read.integer, "times": read.positive, "per": read.positive}, {}
    )


def _address_or_self(path: str, value: Any) -> str:
    return "self" if isinstance(value, str) and value == "self" else read_address(path, value)
