"""In-memory clients for an app's unit tests. They need no network and no cluster."""

from __future__ import annotations

import hashlib
from datetime import timedelta

from ..blocking import NovaKms
from ..client import AsyncNovaKms, secret_key
from ..errors import NovaKmsError, Undecided
from ..ethereum import WORD_BYTES, read_bytes, to_hex
from ..generations import MAX_GENERATION, check_generation
from ..grants import Grant
from ..operations import seconds
from ..policy import PolicyLike, as_policy
from .node import FakeNode, Fault
from .rules import Caller

__all__ = ["AsyncFakeKms", "FakeKms"]


class _Controls:
    """What a test can do to the fake cluster."""

    _node: FakeNode

    def fail_next(
        self, error: NovaKmsError | None = None, *, times: int = 1, after_effect: bool = False
    ) -> None:
        """Makes the next operations fail.

        Args:
            error: What they raise; :class:`nova_kms.Undecided` if left out.
            times: How many operations fail.
            after_effect: Whether they take effect first, like a write whose response is lost.
        """
        fault = Fault(error or Undecided("the test injected this failure"), after_effect)
        self._node.faults.extend([fault] * times)

    def set_secret(
        self, name: str, value: str | bytes, *, policy: PolicyLike | None = None
    ) -> None:
        """Sets a secret, as an admin does with ``nova-kms secret set`` and its ``--policy``."""
        data = value.encode() if isinstance(value, str) else value
        self._node.set(secret_key(name), data, as_policy(policy))

    def rotate(self) -> int:
        """Rotates the master secret, as an operator does, and returns the new generation."""
        return self._node.rotate()

    def disable_key(self, name: str) -> None:
        """Refuses to derive or sign under ``name`` and ``name:…``, as ``key disable`` does."""
        self._node.locks.disabled.add(name)

    def enable_key(self, name: str) -> None:
        """Undoes :meth:`disable_key` for exactly this name."""
        self._node.locks.disabled.discard(name)

    def set_min_generation(self, generation: int) -> None:
        """Refuses to derive or sign below a generation, as ``key min-generation`` does."""
        self._node.set_min_generation(check_generation("generation", generation))

    def revoke_grant(self, name: str) -> None:
        """Ends all grants of this name so far, as ``grant revoke`` does."""
        self._node.grants.revoke(name)

    def advance(self, span: timedelta | float) -> None:
        """Moves the fake's clock, which otherwise stands still. TTLs and policies use it."""
        self._node.store.now_ms += round(seconds("span", span) * 1000)

    def set_caller(
        self, version: int = 1, enrolled_at: int = 1, measurement: bytes | str = bytes(WORD_BYTES)
    ) -> None:
        """Sets the app version that a policy's ``callers`` sees. The time is in Unix seconds."""
        image = to_hex(read_bytes("measurement", measurement, WORD_BYTES))
        self._node.caller = Caller(version, enrolled_at, image)


def _node(seed: bytes | str, app_id: int, now: float | None) -> FakeNode:
    secret = hashlib.sha256(seed.encode()).digest() if isinstance(seed, str) else seed
    secret = read_bytes("seed", secret)
    if len(secret) % WORD_BYTES or not 0 < len(secret) // WORD_BYTES <= MAX_GENERATION + 1:
        raise ValueError(f"'seed' must have 32 bytes for each generation, but has {len(secret)}")
    return FakeNode(secret, app_id, now)


class FakeKms(NovaKms, _Controls):
    """A :class:`nova_kms.NovaKms` in memory, which derives real keys and enforces policies."""

    def __init__(
        self, seed: bytes | str = "test", app_id: int = 1, *, now: float | None = None
    ) -> None:
        """Starts with no values.

        Args:
            seed: The master secret (32 bytes for each generation), or text whose SHA-256 hash is.
                Anyone who knows the seed has all keys, so never send them real funds.
            app_id: The app's id, which is an input of its keys.
            now: The clock's start in Unix seconds; the present time if left out.
        """
        self._node = _node(seed, app_id, now)
        super().__init__(AsyncNovaKms(self._node))

    def holding(self, grant: Grant) -> NovaKms:
        """Returns the client of the holder of a grant that this fake has issued."""
        return NovaKms(AsyncNovaKms(self._node.holding(grant.token)))


class AsyncFakeKms(AsyncNovaKms, _Controls):
    """:class:`FakeKms` for asyncio."""

    def __init__(
        self, seed: bytes | str = "test", app_id: int = 1, *, now: float | None = None
    ) -> None:
        """As :class:`FakeKms`."""
        self._node = _node(seed, app_id, now)
        super().__init__(self._node)

    def holding(self, grant: Grant) -> AsyncNovaKms:
        """As :meth:`FakeKms.holding`."""
        return AsyncNovaKms(self._node.holding(grant.token))
