"""What a node answered, and what a refusal means."""

from __future__ import annotations

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any

from .errors import (
    BudgetExceeded,
    Conflict,
    Expired,
    GenerationRetired,
    KeyDisabled,
    NotGranted,
    NotReplicated,
    NovaKmsError,
    PolicyDenied,
    Refused,
    StorageFull,
    Unavailable,
    Undecided,
    request_label,
)

OK = 200
BAD_REQUEST = 400
FORBIDDEN = 403
NOT_FOUND = 404
NOT_ALLOWED = 405
CONFLICT = 409
TOO_LARGE = 413
TOO_MANY = 429
SERVER_ERROR = 500
UNAVAILABLE = 503
STORAGE_FULL = 507

UNKNOWN_GENERATION = "unknown_generation"
"""The code of a refusal that holds for one node only, which may not have seen a rotation yet."""

ATTESTATION_REQUIRED = "attestation_required"
"""The code with which a node asks for proof of the enclave that this instance runs in."""

REQUEST_ID = "request_id"
"""The field in which the client keeps the ``X-Request-Id`` of a refusal."""

FINAL = (Conflict, Refused, StorageFull)
"""Errors that every node would tell."""

OF_THE_KEY = (PolicyDenied, KeyDisabled, GenerationRetired, NotGranted)
"""The errors of status 403 that every node would tell. Nodes can differ in whom they admit."""

CONCLUSIVE = (Conflict, PolicyDenied)
"""Errors that also hold for a request's earlier attempts, which a node would have recognized.

Any other refusal covers only its own attempt: a front can provoke a 400 by damaging a retry.
"""

_OUTAGE = "chain_unreachable"
_UNAVAILABLE: Mapping[str, type[NovaKmsError]] = {
    "not_replicated": NotReplicated,
    "undecided": Undecided,
}
_REFUSED: Mapping[str, type[Refused]] = {
    "generation_retired": GenerationRetired,
    "key_disabled": KeyDisabled,
    "not_granted": NotGranted,
    "policy_denied": PolicyDenied,
}
# These have the status of a failed condition, but are not about a write.
_NO_CONFLICTS = ("key_erased", "key_missing", "upgrade_pending")
_MAX_WORDS = 500


@dataclass(frozen=True, slots=True)
class Answer:
    """An answer.

    Attributes:
        status: The HTTP status.
        fields: What is in the envelope; of a refusal that is not sealed, what stands in plain.
        is_proven: Whether the node sealed it for just this request.
        is_signed: Whether the node signed that it took the request.
        retry_after: Seconds after which the node wants to be asked again.
    """

    status: int
    fields: Mapping[str, Any] = field(repr=False)
    is_proven: bool = False
    is_signed: bool = False
    retry_after: float = 0

    @property
    def code(self) -> str:
        """The error's code; empty where it has none."""
        return self._text("code")

    @property
    def is_chain_outage(self) -> bool:
        """Whether the node has proven that it refuses because it can't read the chain."""
        return self.is_proven and self.status == UNAVAILABLE and self._text("reason") == _OUTAGE

    def is_unsealed(self, status: int) -> bool:
        """Returns whether it has ``status``, and a front or a native node may have sent it."""
        return self.status == status and not self.is_proven

    @property
    def is_unauthorized(self) -> bool:
        """Whether the node seems not to know the request's nonce, channel or wallet."""
        return self.is_unsealed(FORBIDDEN) and self.code == "unauthorized"

    @property
    def is_channel_expired(self) -> bool:
        """Whether the node has proven that it did nothing, because the channel has ended."""
        return self.is_proven and self.status == FORBIDDEN and self.code == "channel_expired"

    @property
    def is_settled(self) -> bool:
        """Whether the answer proves the attempt's outcome: a success, or no change at all."""
        return self.is_proven and (
            self.status < SERVER_ERROR
            or self.status == STORAGE_FULL
            or self.is_chain_outage
            or self._text("reason") == "stale_block"
        )

    def error(self) -> NovaKmsError:
        """What the refusal means, if it is to be believed."""
        words = f"{self.status} {self.code}: {self._text('message')}"
        if not self.is_proven:
            words += " (nothing proves that the node said so)"
        words += request_label(self.fields.get(REQUEST_ID))
        if self.status == CONFLICT and self.code not in _NO_CONFLICTS:
            kind = Expired if self.code == "expired" else Conflict
            return kind(words, self.fields.get("version"), self.fields.get("updated_at_ms"))
        if self.status == STORAGE_FULL:
            return StorageFull(words)
        if self.status == UNAVAILABLE:
            return _UNAVAILABLE.get(self.code, Unavailable)(words)
        if self.status == TOO_MANY or self.status >= SERVER_ERROR:
            return Unavailable(words)
        if self.code == "budget_exceeded" and self._text("remaining").isdecimal():
            wait = self.fields.get("retry_after_seconds")
            return BudgetExceeded(words, self._text("budget"), int(self._text("remaining")), wait)
        return _REFUSED.get(self.code, Refused)(words, self.code)

    def _text(self, name: str) -> str:
        value = self.fields.get(name)
        text = value[:_MAX_WORDS] if isinstance(value, str) else ""
        return "".join(c if c.isprintable() else " " for c in text)
