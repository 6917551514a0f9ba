"""Notices misspelled ``NOVA_KMS_CLIENT_*`` variables, above all a pin that would be dropped."""

from __future__ import annotations

import functools
from collections.abc import Mapping

from .notices import Notice

PREFIX = "NOVA_KMS_CLIENT_"

_PIN = PREFIX + "CLUSTER_KEY"
_KNOWN = tuple(
    PREFIX + name
    for name in (
        "CAPSULE_URL",
        "CA_FILE",
        "CLUSTER_KEY",
        "CONFIG_CONSISTENT",
        "DEADLINE",
        "FALLBACK_NODES",
        "GENERATION",
        "KMS_APP_ID",
        "POST_QUANTUM",
        "REGISTRY",
        "RPC_URL",
        "TEE_KEY_FILE",
        "TRUSTS_ABSENCE",
        "VIA",
        "WALLET_KEY_FILE",
    )
)
_MAX_TYPOS = 2


def check_names(environment: Mapping[str, str], *, is_pinned: bool) -> None:
    """Logs a warning for each unknown variable.

    Raises:
        ValueError: If one looks like a misspelled pin, and no pin is set.
    """
    for name in sorted(environment):
        # An editor's byte order mark ends up in the name of a file's first variable.
        plain = name.strip().lstrip("\ufeff").upper()
        is_like_pin = (
            abs(len(plain) - len(_PIN)) <= _MAX_TYPOS and _distance(plain, _PIN) <= _MAX_TYPOS
        )
        if name in _KNOWN or not (is_like_pin or plain.startswith(PREFIX)):
            continue
        if is_like_pin and not is_pinned:
            raise ValueError(
                f"{name!a} is not a setting, so the client would run without a pin; rename it to "
                f"{_PIN}, or remove it"
            )
        _warn(name, min(_KNOWN, key=functools.partial(_distance, plain)))


@functools.cache
def _warn(name: str, closest: str) -> None:
    """Logs once for each name."""
    Notice.UNKNOWN_SETTING.log(name, closest)


def _distance(first: str, second: str) -> int:
    """Returns the Levenshtein distance."""
    row = list(range(len(second) + 1))
    for i, a in enumerate(first, 1):
        above, row = row, [i]
        for j, b in enumerate(second):
            row.append(min(above[j] + (a != b), above[j + 1] + 1, row[j] + 1))
    return row[-1]
