"""The fake's disabled names and its minimum generation."""

from __future__ import annotations

from ..errors import GenerationRetired, KeyDisabled
from ..request import PROBE_PATH

# The name that also covers the keys of single messages, and that of format 1.
_MESSAGES = "nova-kms/encrypt/v2"
_FORMAT_1 = "nova-kms/encrypt/v1"


class Locks:
    """The locks of one app."""

    def __init__(self) -> None:
        self.disabled: set[str] = set()
        self.min_generation = 0

    def check(self, name: str, generation: int) -> None:
        """Raises if a node would refuse to derive or sign under this name."""
        if name == PROBE_PATH:
            return
        if any(_covers(locked, name) for locked in self.disabled.copy()):
            raise KeyDisabled("this key was disabled by the test")
        self.check_generation(generation)

    def check_generation(self, generation: int) -> None:
        """Raises if the generation is retired."""
        if generation < self.min_generation:
            raise GenerationRetired(
                f"generation {generation} is below this app's minimum of {self.min_generation}, "
                "which the test set"
            )


def _covers(locked: str, name: str) -> bool:
    is_message = name == _FORMAT_1 or name.startswith(_MESSAGES + "/")
    return (is_message and locked == _MESSAGES) or f"{name}:".startswith(f"{locked}:")
