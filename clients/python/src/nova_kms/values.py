"""What the methods of a client return."""

from __future__ import annotations

from dataclasses import dataclass, field
from typing import Any

from .ethereum import ChecksumAddress, checksummed
from .fingerprints import stand_in


class Secret(bytes):
    """Bytes that no log or traceback shows.

    ``repr`` gives a fingerprint that changes with each process, and ``str`` raises ``TypeError``.
    For text, use ``hex()`` for a key, and ``decode()`` for stored text.
    """

    def __repr__(self) -> str:
        return stand_in(self)

    def __sentry_repr__(self) -> str:
        # Sentry would decode bytes that an app attaches to an event.
        return repr(self)

    def __str__(self) -> str:
        raise TypeError(
            "a key or value of Nova KMS is bytes: use .hex() for a key as text, .decode() for "
            "stored text, and repr() in logs"
        )


class Value(Secret):
    """A stored value.

    Attributes:
        version: Names what was written, for ``if_version``; None where the way has no versions.
        updated_at_ms: When it was written, in Unix milliseconds; None likewise.
    """

    version: str | None = None
    updated_at_ms: int | None = None


class KeyList(list[str]):
    """The keys of values, sorted.

    Attributes:
        is_complete: Whether these are all; False where the node can't be sure yet.
    """

    is_complete: bool = False


@dataclass(frozen=True, slots=True)
class Written:
    """What is known of a write.

    Attributes:
        version: Names what was written, for ``if_version``; None where the way has no versions.
        updated_at_ms: The time that the node gave it, in Unix milliseconds; None likewise.
        replicas: How many nodes are known to hold it; None likewise.
    """

    version: str | None = None
    updated_at_ms: int | None = None
    replicas: int | None = None


@dataclass(frozen=True, slots=True)
class PublicKey:
    """The public half of a signing key.

    Attributes:
        public_key: Hex of the uncompressed point, or of the raw key for Ed25519 and ML-DSA.
        address: The Ethereum address of a secp256k1 key, in lower case.
        policy_hash: The hash of the key's policy, if it has one.
        proof: If requested, the JSON object to publish, which ``verify_key_proof`` checks.
        generation: The generation of the master secret that the key comes from.
        latest_generation: The cluster's latest generation.
    """

    public_key: str
    address: str | None = None
    policy_hash: str | None = None
    proof: dict[str, Any] | None = field(default=None, hash=False)
    generation: int = 0
    latest_generation: int | None = field(default=None, compare=False)

    @property
    def checksum_address(self) -> ChecksumAddress | None:
        """The address with its EIP-55 checksum, which web3.py and SIWE require."""
        return checksummed(self.address) if self.address else None


@dataclass(frozen=True, slots=True)
class BudgetUsage:
    """The state of one budget of a key, in the unit of the charged values.

    Attributes:
        max: The highest total in the budget's window.
        used: The total of the charges that still count.
        remaining: What the key can still sign for.
    """

    max: int
    used: int
    remaining: int


@dataclass(frozen=True, slots=True)
class Signature:
    """A signature.

    Attributes:
        signature: Hex with 0x: r, s and v for secp256k1, DER for P-256 and P-384, or else raw.
        digest: What was signed, in hex. None if Ed25519 or ML-DSA signed a message.
        raw_transaction: The signed transaction, ready to be sent, where there is one.
        transaction_hash: Its hash.
        authorization: The signed EIP-7702 authorization, ready for an ``authorizationList``.
        generation: The generation of the master secret that the key comes from.
        latest_generation: The cluster's latest generation.
    """

    signature: str
    digest: str | None = None
    raw_transaction: str | None = None
    transaction_hash: str | None = None
    authorization: dict[str, str] | None = field(default=None, hash=False)
    generation: int = 0
    latest_generation: int | None = field(default=None, compare=False)
