"""Reads how much of its budgets a key has used."""

from __future__ import annotations

from dataclasses import replace

from .operations import GetPublicKey, Response, malformed
from .policy import Policy
from .request import Request
from .values import BudgetUsage


def usage_request(key: str, policy: Policy, generation: int | None) -> Request:
    """Returns the request for a key's usage, or raises ValueError if the policy has no budget."""
    if "budgets" not in policy.extensions:
        raise ValueError("the policy has no 'budgets', so the key has no usage")
    request = GetPublicKey(key, policy=policy, generation=generation).request()
    return replace(request, fields={**request.fields, "usage": True})


def usage_of(response: Response, policy: Policy) -> dict[str, BudgetUsage]:
    """Returns the usage of each budget of ``policy``."""
    try:
        given = (response or {})["budgets"]
        return {
            name: BudgetUsage(*(int(given[name][part]) for part in ("max", "used", "remaining")))
            for name in policy.to_dict()["budgets"]
        }
    except KeyError, TypeError, ValueError:
        raise malformed("budgets") from None
