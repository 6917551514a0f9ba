"""What can go wrong, with one meaning each."""

from __future__ import annotations

import re

_REQUEST = re.compile(r" \[request ([A-Za-z0-9._-]{1,64})\]")


def request_label(request_id: object) -> str:
    """Returns how a node's log names a request, to end a message; empty if the id is not valid."""
    label = f" [request {request_id}]"
    return label if isinstance(request_id, str) and _REQUEST.fullmatch(label) else ""


class NovaKmsError(Exception):
    """Nova KMS did not do what was asked; the base of all errors of this package.

    Attributes:
        index: The position of the refused row in a call with several rows. It is None if the
            error does not belong to a row.
    """

    index: int | None = None

    @property
    def request_id(self) -> str | None:
        """The id by which an operator finds the request in the node's logs, if a node responded.

        If several nodes did, it is the last one's. The message has the id of each.
        """
        return next(reversed(_REQUEST.findall(str(self))), None)


class Undecided(NovaKmsError):
    """It can't be said now whether there is a value, or what became of a write with a condition.

    It never means that there is no value: don't make a new one because of it. Ask again.
    """


class NotReplicated(NovaKmsError):
    """Too few nodes hold the write. It may survive; to repeat it does no harm."""


class Conflict(NovaKmsError):
    """Something else is there than the write starts from. Nothing has changed.

    Attributes:
        version: That of the value that is there; None where there is none.
        updated_at_ms: When that was written, in Unix milliseconds.
    """

    def __init__(
        self, message: str, version: str | None = None, updated_at_ms: int | None = None
    ) -> None:
        super().__init__(message)
        self.version = version
        self.updated_at_ms = updated_at_ms


class Expired(Conflict):
    """A repeated conditional put took effect earlier, but its value is gone by now.

    If the value was a lock, the caller does not hold it.
    """


class StorageFull(NovaKmsError):
    """There is no room for the value. Nothing has changed."""


class Refused(NovaKmsError):
    """The request is one that no node carries out: change it. Nothing has changed.

    Attributes:
        code: The node's code for the reason, such as ``reserved_path``; ``forbidden`` where every
            node refuses this instance, ``unknown_generation`` if no node has the generation,
            ``not_certified`` if no node belongs to the pinned cluster, and ``unsupported`` if the
            Capsule runtime or all nodes lack the feature, or a required channel.
    """

    def __init__(self, message: str, code: str = "") -> None:
        super().__init__(message)
        self.code = code


class Unavailable(NovaKmsError):
    """No node gave an answer in time that can be believed. A write may be stored all the same."""


class PolicyDenied(Refused):
    """The key's policy forbids the request. The message names the closest rule and the field."""

    def __init__(self, message: str, code: str = "policy_denied") -> None:
        super().__init__(message, code)


class KeyDisabled(Refused):
    """The key was disabled with ``nova-kms key disable``. The message says by whom, and when."""

    def __init__(self, message: str, code: str = "key_disabled") -> None:
        super().__init__(message, code)


class GenerationRetired(Refused):
    """The key's generation is below the minimum that ``nova-kms key min-generation`` has set."""

    def __init__(self, message: str, code: str = "generation_retired") -> None:
        super().__init__(message, code)


class NotGranted(Refused):
    """The client's grant does not allow the request. The message names the missing right."""

    def __init__(self, message: str, code: str = "not_granted") -> None:
        super().__init__(message, code)


class GrantRefused(Refused):
    """No node accepts the client's grant. The code is ``grant_ended`` or ``grant_invalid``."""

    def __init__(self, message: str, code: str = "grant_ended") -> None:
        super().__init__(message, code)


class UnexpectedKey(Refused):
    """The cluster's key is not the one that an adapter expects. The message names the keys."""

    def __init__(self, message: str, code: str = "unexpected_key") -> None:
        super().__init__(message, code)


class BudgetExceeded(PolicyDenied):
    """The signature would exceed a budget of the key's policy. Nothing was charged.

    Attributes:
        budget: The budget's name.
        remaining: What the budget still allows, in the unit of the charged values.
        retry_after_seconds: When the same request fits, unless others are charged first. None if
            it exceeds the budget's maximum, and so can never fit.
    """

    def __init__(
        self,
        message: str = "the signature would exceed a budget of the key's policy",
        budget: str = "",
        remaining: int = 0,
        retry_after_seconds: int | None = None,
    ) -> None:
        super().__init__(message, "budget_exceeded")
        self.budget = budget
        self.remaining = remaining
        self.retry_after_seconds = retry_after_seconds


class SecretNotSet(NovaKmsError):
    """The app's secret has no value. An admin sets it with ``nova-kms secret set``."""


class InvalidCiphertext(NovaKmsError):
    """The bytes are not a result of ``encrypt`` for this app, policy and associated data."""


class KeyErased(NovaKmsError):
    """The erasable key was erased. Its data is unreadable, and its name can't be used again."""


class KeyMissing(NovaKmsError):
    """The erasable key was never created, or its stored value was lost. This is not an erasure."""


class InvalidProof(NovaKmsError):
    """A key proof does not show that the key belongs to the app. Do not trust the key."""
