"""Typed data (EIP-712): conversion to JSON by the declared types, and hashing."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from typing import Any

from .ethereum import (
    WORD_BYTES,
    keccak256,
    prefixed,
    read_address,
    read_bytes,
    read_integer,
    to_hex,
    word,
)

Types = Mapping[str, Sequence[Mapping[str, str]]]

DOMAIN = "EIP712Domain"
DOMAIN_MEMBERS = {
    "name": "string",
    "version": "string",
    "chainId": "uint256",
    "verifyingContract": "address",
    "salt": "bytes32",
}
_SIZED = re.compile(r"(bytes|uint|int)([1-9][0-9]{0,2})")
_ARRAY = re.compile(r"(.+)\[([1-9][0-9]{0,8})?\]")
_MAX_DEPTH = 64


def sized(kind: str) -> tuple[str, int] | None:
    """Splits a valid ``bytesN``, ``uintN`` or ``intN`` into its family and size."""
    match = _SIZED.fullmatch(kind)
    if match is None:
        return None
    family, size = match[1], int(match[2])
    is_valid = size <= WORD_BYTES if family == "bytes" else size % 8 == 0 and size <= 8 * WORD_BYTES
    return (family, size) if is_valid else None


def typed_data_fields(data: Mapping[str, Any]) -> dict[str, Any]:
    """Returns typed data as JSON for ``/kms/sign``, or raises ValueError.

    Message members that their type does not list are dropped, as wallets drop them.
    """
    for name in ("types", "domain", "message"):
        if not isinstance(data, Mapping) or not isinstance(data.get(name), Mapping):
            raise ValueError(f"'typed_data.{name}' must be a mapping")
    if unknown := data.keys() - {"types", "primaryType", "domain", "message"}:
        raise ValueError(f"'typed_data.{min(unknown)}' is not a field of typed data")
    try:
        types = {
            name: [{"name": member["name"], "type": member["type"]} for member in members]
            for name, members in data["types"].items()
        }
    except KeyError, TypeError:
        raise ValueError("each member in 'typed_data.types' needs a 'name' and a 'type'") from None
    domain = {name: value for name, value in data["domain"].items() if value is not None}
    types.setdefault(
        DOMAIN, [{"name": n, "type": kind} for n, kind in DOMAIN_MEMBERS.items() if n in domain]
    )
    if unsigned := domain.keys() - {member["name"] for member in types[DOMAIN]}:
        raise ValueError(f"'typed_data.domain.{min(unsigned)}' is not a member of {DOMAIN}")
    primary = data.get("primaryType") or _only_root(types)
    if not isinstance(primary, str) or primary == DOMAIN or primary not in types:
        raise ValueError("'typed_data.primaryType' must name a message type in 'types'")
    return {
        "types": types,
        "primaryType": primary,
        "domain": _convert(types, "typed_data.domain", DOMAIN, domain, 0),
        "message": _convert(types, "typed_data.message", primary, data["message"], 0),
    }


def _only_root(types: Types) -> str | None:
    """Returns the one type that no other type uses, as eth-account infers it."""
    used = {
        m["type"].split("[")[0] for n in types for m in types[n] if m["type"].split("[")[0] != n
    }
    roots = types.keys() - used - {DOMAIN}
    return roots.pop() if len(roots) == 1 else None


def _convert(types: Types, path: str, kind: str, value: Any, depth: int) -> Any:
    if value is None:
        raise ValueError(f"'{path}' is missing")
    if depth > _MAX_DEPTH:
        raise ValueError(f"'typed_data' must not be nested more than {_MAX_DEPTH} levels deep")
    if array := _ARRAY.fullmatch(kind):
        if not isinstance(value, (list, tuple)) or (array[2] and len(value) != int(array[2])):
            raise ValueError(f"'{path}' must be a list that fits {kind}")
        return [
            _convert(types, f"{path}[{i}]", array[1], v, depth + 1) for i, v in enumerate(value)
        ]
    if kind not in types:
        return _atom(path, kind, value)
    if not isinstance(value, Mapping):
        raise ValueError(f"'{path}' must be a mapping")
    members = ((member["name"], member["type"]) for member in types[kind])
    return {n: _convert(types, f"{path}.{n}", t, value.get(n), depth + 1) for n, t in members}


def _atom(path: str, kind: str, value: Any) -> Any:
    if kind in ("string", "bool"):
        if not isinstance(value, str if kind == "string" else bool):
            raise ValueError(f"'{path}' must be a {kind}")
        return value
    if kind == "address":
        return read_address(path, prefixed(value))
    if kind == "bytes":
        # Wallets do not read text without 0x as hex here, so they would sign another digest.
        is_marked = isinstance(value, str) and value.startswith("0X")
        return to_hex(read_bytes(path, prefixed(value) if is_marked else value))
    family, size = sized(kind) or ("", 0)
    if not family:
        raise ValueError(f"'{path}' has the unknown type '{kind}'")
    if family == "bytes":
        return to_hex(read_bytes(path, prefixed(value), size))
    number = read_integer(path, value)
    least = -(1 << size - 1) if family == "int" else 0
    if not least <= number < least + (1 << size):
        raise ValueError(f"'{path}' does not fit {kind}")
    return str(number)


def encode_type(types: Types, primary: str) -> str:
    """Returns ``encodeType``: the primary type, then the types that it uses, sorted by name."""
    found = [primary]
    for name in found:
        used = {member["type"].split("[")[0] for member in types[name]}
        found.extend(kind for kind in used if kind in types and kind not in found)
    return "".join(
        name + "(" + ",".join(f"{member['type']} {member['name']}" for member in types[name]) + ")"
        for name in (primary, *sorted(found[1:]))
    )


def encode_value(types: Types, kind: str, value: Any) -> bytes:
    """Returns the 32 bytes that stand for a converted value."""
    if array := _ARRAY.fullmatch(kind):
        return keccak256(b"".join(encode_value(types, array[1], element) for element in value))
    if kind in types:
        words = (encode_value(types, m["type"], value[m["name"]]) for m in types[kind])
        return keccak256(keccak256(encode_type(types, kind).encode()) + b"".join(words))
    if kind == "string":
        return keccak256(value.encode())
    if kind.startswith("bytes"):
        data = bytes.fromhex(value[2:])
        return keccak256(data) if kind == "bytes" else data.ljust(WORD_BYTES, b"\0")
    return word(int(value, 16) if kind == "address" else int(value))


def hash_parts(fields: Mapping[str, Any]) -> bytes:
    """Returns the domain separator and the message hash of :func:`typed_data_fields`' result."""
    types = fields["types"]
    domain = encode_value(types, DOMAIN, fields["domain"])
    return domain + encode_value(types, fields["primaryType"], fields["message"])


def typed_data_digest(fields: Mapping[str, Any]) -> bytes:
    """Returns the digest that is signed for :func:`typed_data_fields`' result."""
    return keccak256(b"\x19\x01" + hash_parts(fields))
