"""Finds the way out in a policy: the address that may receive everything, without a budget."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from .policy import ANY, Policy

_EVERYTHING = str(2**256 - 1)
_TRANSFER = "transfer(address,uint256)"
# Nobody has a key for a short pattern that repeats, the range of precompiles and 0x…dEaD, or an
# address that starts with 0xdEaD and zeros.
_PLACEHOLDER = re.compile(r"0x((.{1,10})\2+|0{36}.*|dead0{16}.*)")


def check_recipient(address: str) -> str:
    """Returns the address, or raises ValueError if it is a placeholder or a burn address."""
    if _PLACEHOLDER.fullmatch(address.lower()):
        raise ValueError(
            f"{address} is a placeholder or a burn address, so nothing was sent; pass an address "
            "that you control as 'to', or send a transaction of your own to burn the funds"
        )
    return address


def recovery_address(policy: Policy | None, chain_id: int, token: str | None) -> str:
    """Returns the one address to which a key may send all of a token, or all its ether.

    Raises:
        ValueError: If the policy names no such address, or several.
    """
    rules = policy.to_dict().get("allow", ()) if policy else ()
    found = {
        address
        for rule in (rule["transaction"] for rule in rules if "transaction" in rule)
        if rule["chain_id"] in (ANY, str(chain_id)) and not rule.keys() & {"charge", "nonce_limit"}
        for address in _recipients(rule, token)
    }
    if len(found) != 1:
        raise ValueError(
            f"the key's policy names {len(found) or 'no'} recovery addresses for "
            f"{token or 'ether'} on chain {chain_id}; pass the recipient as 'to'"
        )
    return found.pop()


def other_funds(policy: Policy | None) -> str | None:
    """Names the Safe or smart account that the policy lets its key control, if there is one."""
    rules = policy.to_dict().get("allow", ()) if policy else ()
    for rule in (rule["typed_data"] for rule in rules if "typed_data" in rule):
        if rule["type"].startswith("SafeTx("):
            return f"the Safe {rule['verifying_contract']}"
        if rule["type"].startswith("PackedUserOperation("):
            return "the key's smart account"
    return None


def _recipients(rule: Mapping[str, Any], token: str | None) -> list[str]:
    if token is None:
        is_free = "function" not in rule and rule["max_value"] == _EVERYTHING
        return rule["to"] if is_free else []
    if rule.get("function") != _TRANSFER or (rule["to"] != ANY and token not in rule["to"]):
        return []
    recipient, amount = rule.get("arguments", ({}, {}))
    is_free = amount in ({}, {"max": _EVERYTHING})
    return [a for a in recipient.get("one_of", ()) if a != "self"] if is_free else []
