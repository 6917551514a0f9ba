"""Notices misspelled ``NOVA_KMS_CLIENT_*`` variables, which would leave a default in force."""

from __future__ import annotations

import functools
import re
from collections.abc import Mapping

from .notices import Notice

PREFIX = "NOVA_KMS_CLIENT_"

# The settings of all clients, because apps may share an environment.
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
        "GRANT_FILE",
        "KMS_APP_ID",
        "OLDER_NODES",
        "POST_QUANTUM",
        "REGISTRY",
        "RPC_URL",
        "TEE_KEY_FILE",
        "TRUSTS_ABSENCE",
        "VIA",
        "WALLET_KEY_FILE",
    )
)
_FORMER = PREFIX + "CIPHERTEXT_FORMAT"
_MAX_TYPOS = 2
_LETTERS_PER_TYPO = 3


def check_names(environment: Mapping[str, str]) -> None:
    """Logs a warning for each unknown variable.

    Raises:
        ValueError: If one resembles a setting.
    """
    for name in sorted(environment.keys() - {*_KNOWN, _FORMER}):
        # An editor's byte order mark ends up in the name of a file's first variable.
        plain = re.sub("[.-]", "_", name.replace("\ufeff", "").strip().upper())
        for setting in _KNOWN:
            if _resembles(plain, setting):
                raise ValueError(f"{name!a} is not a setting; rename it to {setting}, or remove it")
        if plain.startswith(PREFIX):
            _warn(name)


def _resembles(name: str, setting: str) -> bool:
    """Returns whether the two differ only by typos, or by words at the end."""
    typos = min(_MAX_TYPOS, (len(setting) - len(PREFIX)) // _LETTERS_PER_TYPO)
    if abs(len(name) - len(setting)) <= typos and _distance(name, setting) <= typos:
        return True
    return name.startswith(setting + "_") or (
        name.startswith(PREFIX) and setting.startswith(name + "_")
    )


@functools.cache
def _warn(name: str) -> None:
    """Logs once for each name."""
    Notice.UNKNOWN_SETTING.log(name)


@functools.cache
def _distance(first: str, second: str) -> int:
    """Returns the Levenshtein distance."""
    row = list(range(len(second) + 1))
    for i, a in enumerate(first, 1):
        above, row = row, [i]
        for j, b in enumerate(second):
            row.append(min(above[j] + (a != b), above[j + 1] + 1, row[j] + 1))
    return row[-1]
