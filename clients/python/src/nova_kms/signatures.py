"""Parses the canonical function signatures and EIP-712 type strings that policies contain."""

from __future__ import annotations

import re
from collections.abc import Mapping

from .ethereum import WORD_BYTES
from .typed_data import DOMAIN, DOMAIN_MEMBERS, encode_type, sized

Structs = Mapping[str, Mapping[str, str]]
"""The types of each struct's members, by name."""

_NAME = r"[A-Za-z_$][A-Za-z0-9_$]*"
_FUNCTION = re.compile(rf"{_NAME}\((.*)\)")
_STRUCT = re.compile(r"([A-Za-z_$][A-Za-z0-9_$:]{0,99})\(([^()]*)\)")
_MEMBER = re.compile(rf"([A-Za-z0-9_$:]+)((?:\[(?:[1-9][0-9]{{0,5}})?\])*) ({_NAME})")
_RESERVED = re.compile(r"address|bool|string|(bytes|u?int)[0-9]*")
_PARAMETER = re.compile(r"(\(.+\)|[a-z0-9]+)((?:\[(?:[1-9][0-9]*)?\])*)")
_FIXED = re.compile(r"u?fixed([1-9][0-9]*)x([1-9]|[1-7][0-9]|80)")
_MAX_DEPTH = 32
_MAX_STRUCTS = 100
_MAX_NAME_LENGTH = 100
_MAX_LENGTH_DIGITS = 10


def _is_atomic(kind: str) -> bool:
    return kind in ("address", "bool", "string", "bytes") or sized(kind) is not None


def _split(types: str) -> list[str]:
    """Splits a list at the commas that are outside parentheses."""
    parts, depth, start = [], 0, 0
    for position, character in enumerate(types):
        depth += (character == "(") - (character == ")")
        if character == "," and depth == 0:
            parts.append(types[start:position])
            start = position + 1
    return [*parts, types[start:]] if types else []


def _length(digits: str) -> int:
    """Reads an array's length. Its first digits are enough to exceed any request."""
    return int(digits[:_MAX_LENGTH_DIGITS])


def array_of(kind: str) -> tuple[str, int | None] | None:
    """Returns the element type and the fixed length of a valid array type, and otherwise None."""
    if not kind.endswith("]"):
        return None
    element, _, digits = kind[:-1].rpartition("[")
    return element, _length(digits) if digits else None


def components(kind: str) -> list[str]:
    """Returns the component types of a valid tuple type."""
    return _split(kind[1:-1])


def static_bytes(kind: str, depth: int = 0) -> int | None:
    """Returns the encoded size of a static ABI type, and None for a dynamic one."""
    match = _PARAMETER.fullmatch(kind)
    if match is None or depth > _MAX_DEPTH:
        raise ValueError(kind)
    base, size = match[1], WORD_BYTES
    is_dynamic = base in ("string", "bytes") or "[]" in match[2]
    fixed = _FIXED.fullmatch(base)
    if base.startswith("("):
        sizes = [static_bytes(part, depth + 1) for part in components(base)]
        is_dynamic |= None in sizes
        size = sum(part or 0 for part in sizes)
    elif not (_is_atomic(base) or base == "function" or (fixed and sized("int" + fixed[1]))):
        raise ValueError(kind)
    for length in re.findall("[0-9]+", match[2]):
        size *= _length(length)
    return None if is_dynamic else size


def function_parameters(name: str, signature: str) -> list[tuple[str, int]]:
    """Returns each parameter's type and its offset in the call data, after the selector."""
    try:
        match = _FUNCTION.fullmatch(signature)
        if match is None:
            raise ValueError(signature)
        parameters, offset = [], 0
        for kind in _split(match[1]):
            parameters.append((kind, offset))
            offset += static_bytes(kind) or WORD_BYTES
    except ValueError:
        raise ValueError(
            f"'{name}' must be a canonical ABI signature such as transfer(address,uint256)"
        ) from None
    return parameters


def struct_types(name: str, encoded: str) -> Structs:
    """Returns the structs of an ``encodeType`` string. The primary one is the first."""
    problem = ValueError(f"'{name}' must be a complete, canonical EIP-712 encodeType string")
    structs: dict[str, dict[str, str]] = {}
    used = set()
    for struct, members in _STRUCT.findall(encoded):
        structs[struct] = {}
        for member in _split(members):
            match = _MEMBER.fullmatch(member)
            if match is None or max(map(len, member.split(" "))) > _MAX_NAME_LENGTH:
                raise problem
            structs[struct][match[3]] = match[1] + match[2]
            used.add(match[1])
    types = {s: [{"name": n, "type": t} for n, t in structs[s].items()] for s in structs}
    if (
        not 1 <= len(structs) <= _MAX_STRUCTS
        or encode_type(types, next(iter(structs))) != encoded
        or any(map(_RESERVED.fullmatch, structs))
        or not all(kind in structs or _is_atomic(kind) for kind in used)
        or not structs.get(DOMAIN, {}).items() <= DOMAIN_MEMBERS.items()
    ):
        raise problem
    return structs
