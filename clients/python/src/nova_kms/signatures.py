"""Parses the canonical function signatures and EIP-712 type strings that policies contain."""

from __future__ import annotations

import re

from .ethereum import WORD_BYTES
from .typed_data import DOMAIN, encode_type, sized

_NAME = r"[A-Za-z_$][A-Za-z0-9_$]*"
_FUNCTION = re.compile(rf"{_NAME}\((.*)\)")
_STRUCT = re.compile(r"([A-Za-z_$][A-Za-z0-9_$:]*)\(([^()]*)\)")
_MEMBER = re.compile(rf"([A-Za-z0-9_$:]+)((?:\[(?:[1-9][0-9]*)?\])*) ({_NAME})")
_PARAMETER = re.compile(r"(\(.+\)|[a-z0-9]+)((?:\[(?:[1-9][0-9]*)?\])*)")
_FIXED = re.compile(r"u?fixed([1-9][0-9]*)x([1-9]|[1-7][0-9]|80)")
_MAX_DEPTH = 32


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


def _static_bytes(kind: str, depth: int = 0) -> int | None:
    """Returns the encoded size of a static ABI type, and None for a dynamic one."""
    match = _PARAMETER.fullmatch(kind)
    if match is None or depth > _MAX_DEPTH:
        raise ValueError(kind)
    base, size = match[1], WORD_BYTES
    is_dynamic = base in ("string", "bytes") or "[]" in match[2]
    fixed = _FIXED.fullmatch(base)
    if base.startswith("("):
        sizes = [_static_bytes(part, depth + 1) for part in _split(base[1:-1])]
        is_dynamic |= None in sizes
        size = sum(part or 0 for part in sizes)
    elif not (_is_atomic(base) or base == "function" or (fixed and sized("int" + fixed[1]))):
        raise ValueError(kind)
    for length in re.findall("[0-9]+", match[2]):
        size *= int(length)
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
            offset += _static_bytes(kind) or WORD_BYTES
    except ValueError:
        raise ValueError(
            f"'{name}' must be a canonical ABI signature such as transfer(address,uint256)"
        ) from None
    return parameters


def primary_members(name: str, encoded: str) -> dict[str, str]:
    """Returns the types of the primary struct's members in an ``encodeType`` string."""
    problem = ValueError(f"'{name}' must be a complete, canonical EIP-712 encodeType string")
    types: dict[str, list[dict[str, str]]] = {}
    used = set()
    for struct, members in _STRUCT.findall(encoded):
        types[struct] = []
        for member in _split(members):
            match = _MEMBER.fullmatch(member)
            if match is None or any(match[3] == other["name"] for other in types[struct]):
                raise problem
            types[struct].append({"name": match[3], "type": match[1] + match[2]})
            used.add(match[1])
    primary = next(iter(types), DOMAIN)
    if primary == DOMAIN or encode_type(types, primary) != encoded:
        raise problem
    if any(map(_is_atomic, types)) or not all(kind in types or _is_atomic(kind) for kind in used):
        raise problem
    return {member["name"]: member["type"] for member in types[primary]}
