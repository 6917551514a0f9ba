"""Generations of the master secret. Each rotation adds one, and each has its own keys."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple

from .errors import Unavailable

MAX_GENERATION = 63


class Generations(NamedTuple):
    """The generation of a response's key, and the cluster's latest one if that is known."""

    generation: int
    latest: int | None


def check_generation(name: str, value: object) -> int:
    """Returns an argument that must be a generation."""
    if isinstance(value, bool) or not isinstance(value, int):
        raise TypeError(f"{name} must be an int")
    if not 0 <= value <= MAX_GENERATION:
        raise ValueError(f"{name} must be between 0 and {MAX_GENERATION}, but is {value}")
    return value


def generations_of(response: Mapping[str, Any] | None) -> Generations:
    """Reads the generations in a successful response."""
    if response is None or "generation" not in response:
        # A node that has no generations can serve only a cluster that has never rotated.
        return Generations(0, 0)
    generation, latest = response["generation"], response.get("latest_generation")
    if latest is None or (type(latest) is int and generation <= latest <= MAX_GENERATION):
        return Generations(generation, latest)
    raise Unavailable("the node's response has no valid 'latest_generation'")
