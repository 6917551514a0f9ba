"""Evaluates a policy in normal form against a converted request, as a node does."""

from __future__ import annotations

import base64
from collections.abc import Callable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from ..constraints import BOUNDED, BOUNDS
from ..errors import PolicyDenied, Refused
from ..ethereum import WORD_BYTES, keccak256, word
from ..policy import ANY, Policy
from ..signatures import function_parameters
from ..typed_data import DOMAIN, encode_type, encode_value
from .abi import is_canonical

_Json = Mapping[str, Any]
_Checks = Iterator[tuple[str, bool]]


class Caller(NamedTuple):
    """The registry's record of the calling version."""

    version: int
    enrolled_at: int
    measurement: str


def message_of(fields: _Json) -> bytes | None:
    """Returns the message of a signing request, if it has one."""
    if "message" in fields:
        return str(fields["message"]).encode()
    return base64.b64decode(fields["message_base64"]) if "message_base64" in fields else None


def check_supported(policy: _Json | None) -> None:
    """Raises :class:`Refused` for a policy with members that only a real node evaluates."""
    if policy and (extensions := Policy(policy).extensions - {BOUNDED}):
        raise Refused(
            f"the fake does not evaluate {' or '.join(sorted(extensions))}. Test this policy"
            " against `nova-kms dev`, or inject a refusal with fail_next(BudgetExceeded())",
            "unsupported",
        )


def check_caller(policy: _Json, caller: Caller, now: int) -> None:
    """Raises :class:`PolicyDenied` unless the caller meets all of ``callers``."""
    callers = policy.get("callers", {})
    age = now - caller.enrolled_at if caller.enrolled_at else -1
    holds: dict[str, Callable[[Any], bool]] = {
        "min_version": lambda least: caller.version >= int(least),
        "min_version_age_seconds": lambda least: age >= int(least),
        "measurements": lambda allowed: caller.measurement in allowed,
    }
    for name, limit in callers.items():
        if not holds[name](limit):
            raise PolicyDenied(f"the calling version does not meet 'callers.{name}'")


def check_content(policy: _Json, fields: _Json, now: int) -> None:
    """Raises :class:`PolicyDenied` unless a rule of ``allow`` matches, or there is no ``allow``."""
    if "allow" not in policy:
        return
    message = message_of(fields)
    kind = next(
        (k for k in ("transaction", "typed_data", "digest", "authorization") if k in fields),
        "message",
    )
    failures = []
    for position, rule in enumerate(policy["allow"]):
        if kind not in rule:
            continue
        if message is not None:
            checks = _message(rule[kind], message)
        elif kind == "transaction":
            checks = _transaction(rule[kind], fields[kind], now)
        else:
            checks = _typed_data(rule[kind], fields[kind], now)
        failed = [name for name, holds in checks if not holds]
        if not failed:
            return
        failures.append((len(failed), position, failed[0]))
    if not failures:
        raise PolicyDenied(f"the policy has no rule for a {kind}")
    _, position, reason = min(failures)
    raise PolicyDenied(f"the closest rule, allow[{position}], fails at {reason}")


def _message(rule: _Json, message: bytes) -> _Checks:
    yield "its length: a message of 32 bytes could be a digest", len(message) != WORD_BYTES
    yield "'prefix'", message.startswith(rule["prefix"].encode())


def _transaction(rule: _Json, tx: _Json, now: int) -> _Checks:
    yield "'type': an authorization list is never allowed", "authorization_list" not in tx
    yield "'chain_id'", rule["chain_id"] in (ANY, tx["chain_id"])
    yield "'to'", tx["to"] is not None and (rule["to"] == ANY or tx["to"] in rule["to"])
    yield _at_most("max_value", int(tx["value"]), int(rule["max_value"]))
    price = int(tx["gas_price"] if "gas_price" in tx else tx["max_fee_per_gas"])
    yield _at_most("max_fee", int(tx["gas_limit"]) * price, int(rule["max_fee"]))
    if limit := rule.get("nonce_limit"):
        earned = (
            max(0, now - int(limit["since"])) // int(limit["every_seconds"])
            if "since" in limit
            else 0
        )
        yield _at_most("nonce_limit", int(tx["nonce"]), int(limit["base"]) + earned)
    data = bytes.fromhex(tx["data"][2:])
    if "function" not in rule:
        yield "'data', which must be empty without a 'function'", not data
        return
    yield "'function'", data[:4] == keccak256(rule["function"].encode())[:4]
    parameters = function_parameters("function", rule["function"])
    constraints = rule.get("arguments", ())
    if any(not BOUNDS.isdisjoint(constraint) for constraint in constraints):
        kinds = [kind for kind, _ in parameters]
        yield "'data', which must be canonical", is_canonical(kinds, data[4:])
    words = [data[4 + offset : 4 + offset + WORD_BYTES] for _, offset in parameters]
    for i, constraint in enumerate(constraints):
        yield from _meets(
            f"arguments[{i}]", constraint, parameters[i][0], words[i], now, siblings=words
        )


def _typed_data(rule: _Json, data: _Json, now: int) -> _Checks:
    types, domain = data["types"], data["domain"]
    signed = {member["name"]: member["type"] for member in types[DOMAIN]}
    yield "'chain_id'", signed.get("chainId") == "uint256" and domain["chainId"] == rule["chain_id"]
    contract = domain["verifyingContract"] if signed.get("verifyingContract") == "address" else None
    yield "'verifying_contract'", contract == rule["verifying_contract"]
    is_same_type = encode_type(types, data["primaryType"]) == rule["type"]
    yield "'type'", is_same_type
    if is_same_type:
        members = {member["name"]: member["type"] for member in types[data["primaryType"]]}
        for name, constraint in rule.get("fields", {}).items():
            value = encode_value(types, members[name], data["message"][name])
            yield from _meets(f"fields.{name}", constraint, members[name], value, now)


def _meets(
    name: str,
    constraint: _Json,
    kind: str,
    value: bytes,
    now: int,
    *,
    siblings: Sequence[bytes] = (),
) -> _Checks:
    if constraint and len(value) != WORD_BYTES:
        yield f"'{name}': the call data is too short", False
        return
    number = int.from_bytes(value, "big")
    if "one_of" in constraint:
        yield f"'{name}'", any(encode_value({}, kind, v) == value for v in constraint["one_of"])
    if "max" in constraint:
        yield _at_most(name, number, int(constraint["max"]))
    if "max_seconds_ahead" in constraint:
        yield _at_most(name, number, now + int(constraint["max_seconds_ahead"]))
    if ratio := constraint.get("min_ratio"):
        product = int.from_bytes(siblings[int(ratio["of"])], "big") * int(ratio["times"])
        least = -(-product // int(ratio["per"]))
        yield f"'{name}' ({number}, but the minimum is {least})", number >= least
    for i, half in enumerate(constraint.get("halves", ())):
        part = word(divmod(number, 1 << 128)[i])
        yield from _meets(f"{name}.halves[{i}]", half, "uint128", part, now)


def _at_most(name: str, value: int, limit: int) -> tuple[str, bool]:
    return f"'{name}' ({value}, but the limit is {limit})", value <= limit
