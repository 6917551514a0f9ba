"""Key policies: their normal form and hash, which are inputs of the key derivation."""

from __future__ import annotations

import json
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .ethereum import WORD_BYTES, keccak256, read_address, read_bytes, read_unsigned, to_hex
from .signatures import function_parameters, primary_members
from .typed_data import sized

_MAX_BYTES = 8192
_MAX_RULES = 32
_MAX_JSON_INTEGER = 2**53

_Reader = Callable[[str, Any], Any]


class Policy:
    """A restriction that is part of a key: a different policy gives a different key.

    Attributes:
        normal_form: The canonical JSON text, which is the same for all spellings of the policy.
        hash: The keccak256 hash of the normal form, as ``0x`` hex.
    """

    __slots__ = ("hash", "normal_form")

    def __init__(self, policy: Policy | Mapping[str, Any] | str) -> None:
        """Checks and normalizes a policy, given as a mapping or as JSON text.

        Raises:
            ValueError: If the policy is invalid. The message names the member.
        """
        given = policy.normal_form if isinstance(policy, Policy) else policy
        try:
            normal = _canonical(_policy(_parse(given) if isinstance(given, str) else given))
            encoded = normal.encode()
        except UnicodeError:
            raise ValueError("'policy' must not contain lone surrogates") from None
        if len(encoded) > _MAX_BYTES:
            raise ValueError(f"'policy' must have at most {_MAX_BYTES} bytes in normal form")
        self.normal_form: str = normal
        self.hash: str = to_hex(keccak256(encoded))

    def to_dict(self) -> dict[str, Any]:
        """Returns the normal form as a new dictionary."""
        return dict(json.loads(self.normal_form))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Policy) and other.hash == self.hash

    def __hash__(self) -> int:
        return hash(self.hash)

    def __repr__(self) -> str:
        return f"Policy({self.normal_form!r})"


PolicyLike = Policy | Mapping[str, Any] | str
"""A :class:`Policy`, or anything that its constructor accepts."""


def as_policy(policy: PolicyLike | None) -> Policy | None:
    """Converts an argument, without normalizing a :class:`Policy` again."""
    return policy if policy is None or isinstance(policy, Policy) else Policy(policy)


def _parse(text: str) -> Any:
    def unique(members: list[tuple[str, Any]]) -> dict[str, Any]:
        if len(dict(members)) < len(members):
            raise ValueError("'policy' must not have duplicate members")
        return dict(members)

    def exact(digits: str) -> int:
        if digits.startswith("-") or int(digits) >= _MAX_JSON_INTEGER:
            raise ValueError("JSON numbers in 'policy' must be 0 to 2^53 - 1; quote larger ones")
        return int(digits)

    try:
        return json.loads(text.removeprefix("\ufeff"), object_pairs_hook=unique, parse_int=exact)
    except (json.JSONDecodeError, RecursionError) as e:
        raise ValueError(f"'policy' is not valid JSON: {e}") from None


def _canonical(value: Any) -> str:
    return json.dumps(value, ensure_ascii=False, sort_keys=True, separators=(",", ":"))


def _object(
    path: str, value: Any, required: Mapping[str, _Reader], optional: Mapping[str, _Reader]
) -> dict[str, Any]:
    if not isinstance(value, Mapping):
        raise ValueError(f"'{path}' must be an object")
    readers = {**required, **optional}
    for name in (*value, *required):
        if name not in readers:
            raise ValueError(f"'{path}.{name}' is unknown; expected one of {', '.join(readers)}")
        if value.get(name) is None:
            raise ValueError(f"'{path}.{name}' must have a value")
    return {name: readers[name](f"{path}.{name}", member) for name, member in value.items()}


def _list(path: str, value: Any) -> Sequence[Any]:
    if not isinstance(value, (list, tuple)) or not value:
        raise ValueError(f"'{path}' must be a list that is not empty")
    return value


def _set_of(read: _Reader) -> _Reader:
    def read_set(path: str, value: Any) -> list[Any]:
        given = _list(path, list(value) if isinstance(value, (set, frozenset)) else value)
        elements = [read(f"{path}[{i}]", element) for i, element in enumerate(given)]
        by_bytes = {_canonical(element).encode(): element for element in elements}
        return [by_bytes[key] for key in sorted(by_bytes)]

    return read_set


def _integer(path: str, value: Any, bits: int = 256) -> str:
    if isinstance(value, float) or (isinstance(value, str) and value.startswith(("-", "0X"))):
        raise ValueError(f"'{path}' must be an integer without a sign, fraction or exponent")
    return str(read_unsigned(path, value, bits))


def _positive(path: str, value: Any) -> str:
    number = _integer(path, value)
    if number == "0":
        raise ValueError(f"'{path}' must be at least 1")
    return number


def _text(path: str, value: Any) -> str:
    if not isinstance(value, str) or not value:
        raise ValueError(f"'{path}' must be text that is not empty")
    return value


def _boolean(path: str, value: Any) -> bool:
    if not isinstance(value, bool):
        raise ValueError(f"'{path}' must be true or false")
    return value


def _fixed_bytes(length: int) -> _Reader:
    return lambda path, value: to_hex(read_bytes(path, value, length))


def _later(path: str, value: Any) -> Any:
    """Keeps a member whose meaning depends on another one."""
    return value


def _policy(value: Any) -> dict[str, Any]:
    optional = {"callers": _callers, "allow": _set_of(_rule)}
    policy = _object("policy", value, {"policy": _integer}, optional)
    if policy["policy"] != "1":
        raise ValueError("'policy.policy' must be 1")
    if len(policy) == 1:
        raise ValueError("'policy' needs 'callers', 'allow' or both")
    if len(policy.get("allow", ())) > _MAX_RULES:
        raise ValueError(f"'policy.allow' must have at most {_MAX_RULES} rules")
    return policy


def _callers(path: str, value: Any) -> dict[str, Any]:
    conditions: dict[str, _Reader] = {
        "min_version": _integer,
        "min_version_age_seconds": _integer,
        "measurements": _set_of(_fixed_bytes(WORD_BYTES)),
    }
    callers = _object(path, value, {}, conditions)
    if not callers:
        raise ValueError(f"'{path}' must have at least one condition")
    return callers


def _rule(path: str, value: Any) -> dict[str, Any]:
    kinds = {"transaction": _transaction, "typed_data": _typed_data, "message": _message}
    rule = _object(path, value, {}, kinds)
    if len(rule) != 1:
        raise ValueError(f"'{path}' must have exactly one of {', '.join(kinds)}")
    return rule


def _message(path: str, value: Any) -> dict[str, Any]:
    return _object(path, value, {"prefix": _text}, {})


def _transaction(path: str, value: Any) -> dict[str, Any]:
    rule = _object(
        path,
        value,
        {
            "chain_id": _positive,
            "to": _set_of(read_address),
            "max_value": _integer,
            "max_fee": _integer,
        },
        {"function": _text, "arguments": _list, "nonce_limit": _nonce_limit},
    )
    parameters = []
    if "function" in rule:
        parameters = function_parameters(f"{path}.function", rule["function"])
    if "arguments" in rule:
        if len(rule["arguments"]) != len(parameters):
            raise ValueError(f"'{path}.arguments' needs one entry for each parameter of 'function'")
        rule["arguments"] = [
            _constraint(f"{path}.arguments[{i}]", parameters[i][0], constraint)
            for i, constraint in enumerate(rule["arguments"])
        ]
    return rule


def _nonce_limit(path: str, value: Any) -> dict[str, Any]:
    limit = _object(
        path, value, {"base": _integer}, {"since": _integer, "every_seconds": _positive}
    )
    if ("since" in limit) != ("every_seconds" in limit):
        raise ValueError(f"'{path}' must have both 'since' and 'every_seconds', or neither")
    return limit


def _typed_data(path: str, value: Any) -> dict[str, Any]:
    rule = _object(
        path,
        value,
        {"chain_id": _integer, "verifying_contract": read_address, "type": _text},
        {"fields": _later},
    )
    members = primary_members(f"{path}.type", rule["type"])
    if "fields" in rule:
        fields = _object(f"{path}.fields", rule["fields"], {}, dict.fromkeys(members, _later))
        if not fields:
            raise ValueError(f"'{path}.fields' must not be empty")
        rule["fields"] = {
            name: _constraint(f"{path}.fields.{name}", members[name], constraint)
            for name, constraint in fields.items()
        }
    return rule


def _constraint(path: str, kind: str, value: Any) -> dict[str, Any]:
    family, size = sized(kind) or (kind, 0)
    readers: dict[str, _Reader] = {}
    if family == "uint" and size:
        readers["max"] = lambda where, number: _integer(where, number, size)
        readers["one_of"] = _set_of(readers["max"])
    elif family == "bytes" and size:
        readers["one_of"] = _set_of(_fixed_bytes(size))
    elif kind in ("address", "bool"):
        readers["one_of"] = _set_of(read_address if kind == "address" else _boolean)
    elif value != {}:
        raise ValueError(f"'{path}' must be {{}}, because a {kind} can't be constrained")
    constraint = _object(path, value, {}, readers)
    if len(constraint) > 1:
        raise ValueError(f"'{path}' must not have both 'max' and 'one_of'")
    return constraint
