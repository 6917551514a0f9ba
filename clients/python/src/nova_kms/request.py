"""One request, as both ways to the cluster take it, and the nodes that may answer."""

from __future__ import annotations

import json
import re
import secrets
import time
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from enum import IntEnum, auto
from typing import Any, Protocol
from urllib.parse import quote, urlencode, urlsplit

from .envelope import public_key
from .keys import from_hex
from .once import Once

BATCH = "/kms/batch"
DATA = "/kms/data"
SIGN = "/kms/sign"
ISSUE = "/kms/grants/issue"
MESSAGE_KEY = "/kms/message-key"
PROBE_PATH = "nova-kms/version"
"""A path that the client derives only to learn about the node."""
MAX_IN_FLIGHT = 8
"""Requests of one client at once in each :class:`Lane`."""

_WALLET = re.compile("0x[0-9a-f]{40}")
_NAMES_NONE = "default_generation"
_RANDOM_BYTES = 16
_REQUEST_BYTES_A_SECOND = 32_000


class Lane(IntEnum):
    """The kinds of calls, by what a node waits for. Each has its own queue and usual time."""

    KEY = auto()
    """Uses a key, for which a node needs nobody."""
    OWN_COPY = auto()
    """Reads a node's own copy. Only an absence needs other nodes."""
    READ = auto()
    """Reads what a majority confirms."""
    CHANGE = auto()
    """Writes a value or charges a budget."""


@dataclass(slots=True)
class OpenAttempts:
    """Counts the attempts of a write or a charge that were sent and have no proven outcome."""

    count: int = 0


@dataclass(frozen=True, slots=True, repr=False)
class Request:
    """What is asked, in plain.

    Attributes:
        method: The HTTP method.
        path: The route, without its query.
        fields: Those of the body, or of the query where there is no body.
        echo: The field that an answer repeats; None where it repeats none.
        policy_hash: The hash of the key's policy, which a response must confirm.
        once: The identity of a write, unless the caller gave it an ``id``.
        entries: The operations of a batch, each with its name.
        open_attempts: Shared by all attempts, whether they are sent alone or in a batch.
    """

    method: str
    path: str
    fields: Mapping[str, Any]
    echo: str | None = None
    policy_hash: str | None = None
    once: Once | None = None
    entries: Sequence[tuple[str, Request]] = ()
    open_attempts: OpenAttempts = field(default_factory=OpenAttempts)

    @property
    def has_body(self) -> bool:
        """Whether the fields go into the body."""
        return self.method != "GET"

    def next_route(self) -> str:
        """Returns the path and query of the attempt that is about to be sent.

        Nodes ignore ``r``, but bind their response to it. Without it, a front that hands out one
        nonce twice could exchange the responses of two requests, whose signatures are then equal.
        """
        query = {**({} if self.has_body else self.fields), "r": secrets.token_hex(_RANDOM_BYTES)}
        return self.path + "?" + urlencode(query, quote_via=quote, safe="")

    def read_route(self) -> str:
        """Returns the path and query of a read, which a channel carries in the body."""
        return self.path + "?" + urlencode(self.fields, quote_via=quote, safe="")

    @property
    def is_about_a_value(self) -> bool:
        """Whether the answer may be that there is no value."""
        return self.path == DATA and "value" not in self.fields and "key" in self.fields

    @property
    def operations(self) -> list[Request]:
        """The operations of a batch, or else this request."""
        return [entry for _, entry in self.entries] or [self]

    @property
    def is_plain_get(self) -> bool:
        """Whether it reads a value, and a node may answer from its own copy."""
        return self.method == "GET" and "key" in self.fields and not self.is_consistent

    @property
    def is_consistent(self) -> bool:
        """Whether it is a get or a list that no node may answer from its own copy."""
        return self.fields.get("consistent") == "true"

    @property
    def is_list(self) -> bool:
        """Whether it lists keys."""
        return self.method == "GET" and "key" not in self.fields

    @property
    def is_plain_read(self) -> bool:
        """Whether it is a list or has a plain get, which a cut-off node may answer too."""
        return self.is_list or any(operation.is_plain_get for operation in self.operations)

    @property
    def lane(self) -> Lane:
        """The kind of the request. A batch has the last lane of any of its operations."""
        if self.entries:
            return max(entry.lane for _, entry in self.entries)
        if self.changes:
            return Lane.CHANGE
        if self.method == "GET":
            return Lane.OWN_COPY if self.fields.get("consistent") == "false" else Lane.READ
        return Lane.READ if self.fields.keys() & {"usage", "erasable_key"} else Lane.KEY

    def as_consistent(self) -> Request:
        """Returns this get as one that sees every acknowledged write."""
        return replace(self, fields={**self.fields, "consistent": "true"})

    def with_generation(self, generation: int | None) -> Request:
        """Returns the request with the client's generation, if it is about a key and names none."""
        if generation is None or _NAMES_NONE not in self.fields:
            return self
        fields = {name: value for name, value in self.fields.items() if name != _NAMES_NONE}
        return replace(self, fields={**fields, **generation_fields(generation)})

    def is_local(self, response: Mapping[str, Any]) -> bool:
        """Returns whether it is one operation that a node has carried out without its peers."""
        if self.method == "POST":
            return not self.entries and self.lane is Lane.KEY
        return self.is_plain_get and not response.get("fresh")

    def transfer_seconds(self) -> int:
        """Returns the extra time that the request needs on slow links; 0 unless it is large."""
        text = json.dumps([operation.fields for operation in self.operations])
        return len(text) // _REQUEST_BYTES_A_SECOND

    @property
    def is_conditional(self) -> bool:
        """Whether it is a write that starts from something."""
        return "id" in self.fields

    @property
    def is_write(self) -> bool:
        """Whether the request, or an operation in it, changes a value."""
        return self.method in ("PUT", "DELETE") or any(r.is_write for _, r in self.entries)

    @property
    def changes(self) -> list[Request]:
        """The operations in this request that write a value or may charge a budget."""
        return [
            r
            for r in (self, *(entry for _, entry in self.entries))
            if r.method in ("PUT", "DELETE")
            or (r.path == SIGN and "budgets" in r.fields.get("policy", ()))
        ]

    @property
    def is_in_doubt(self) -> bool:
        """Whether an attempt so far may have written a value or charged a budget."""
        return any(change.open_attempts.count for change in self.changes)

    def open_attempt(self) -> None:
        """Records that an attempt is about to leave this process."""
        for change in self.changes:
            change.open_attempts.count += 1

    def settle_attempt(self) -> None:
        """Records that the outcome of the latest attempt is proven."""
        for change in self.changes:
            change.open_attempts.count -= 1

    @property
    def writes(self) -> list[Once]:
        """The identities of the writes in this request."""
        return [r.once for r in (self, *(entry for _, entry in self.entries)) if r.once]

    def next_attempt(self) -> dict[str, Any]:
        """Returns the body of the attempt that is about to be sent."""
        body = dict(self.fields)
        if self.once is not None:
            body["once"] = self.once.next_attempt()
        if body.pop("consistent", None):
            # In a batch, nodes take "consistent": false for the default.
            body["consistent" if self.is_consistent else "local"] = True
        if self.entries:
            body["operations"] = [{"op": op, **entry.next_attempt()} for op, entry in self.entries]
        return body

    def is_echoed_by(self, response: Mapping[str, Any]) -> bool:
        """Returns whether a successful response names this request's key or path."""
        return not self.echo or response.get(self.echo) == self.fields[self.echo]

    def ignored_by(self, response: Mapping[str, Any]) -> str | None:
        """Returns what a node has ignored, if anything. Native nodes skip unknown fields."""
        if response.get("policy_hash") != self.policy_hash:
            return "it ignored the key's policy, as a native node does; use other nodes"
        is_chosen_by_node = self.path == MESSAGE_KEY and "salt" not in self.fields
        generation, asked = response.get("generation", 0), self.fields.get("generation", 0)
        if generation != asked and not (is_chosen_by_node and generation > asked):
            return "it ignored the key's generation, as a native node does; use other nodes"
        if self.fields.get("proof") and not isinstance(response.get("proof"), dict):
            return "it ignored the request for a proof, as a native node does; use other nodes"
        if self.is_list and self.is_consistent and not response.get("fresh"):
            return (
                "it did not confirm the list; consistent lists need nodes of release 2.0.0 or later"
            )
        return None


def generation_fields(generation: int | None) -> dict[str, Any]:
    """Returns the fields that select a generation. The Capsule runtime has no field for 0.

    A request without one says so, because nodes refuse it for an app that is newer than a rotation.
    """
    if generation is None:
        return {_NAMES_NONE: True}
    return {"generation": generation} if generation else {}


def consistency(consistent: bool | None) -> dict[str, str]:
    """Returns the query's field for the argument ``consistent`` of a read."""
    return {} if consistent is None else {"consistent": "true" if consistent else "false"}


class NoBatches(Exception):
    """The batch must be sent as single requests, ``at_once`` of them at a time."""

    def __init__(self, at_once: int = MAX_IN_FLIGHT) -> None:
        self.at_once = at_once


class DefaultTimeout(float):
    """A time limit that the app did not choose, and that grows for large requests."""


class Deadline:
    """The time by which the caller has its answer."""

    def __init__(self, seconds: float) -> None:
        self._end = time.monotonic() + seconds
        self._is_default = isinstance(seconds, DefaultTimeout)

    def extend_default(self, seconds: float) -> None:
        """Adds time, unless the app chose the limit."""
        if self._is_default:
            self._end += seconds

    def remaining(self) -> float:
        """Seconds until then; none or fewer once it is over."""
        return self._end - time.monotonic()


class Way(Protocol):
    """A way to the cluster."""

    is_holder: bool
    """Whether the client acts under a grant."""

    async def ask(self, request: Request, deadline: Deadline) -> Mapping[str, Any] | None:
        """Returns the answer's fields; None where it is proven that there is no value.

        Raises:
            NovaKmsError: Where there is no such answer by the deadline.
        """

    async def close(self) -> None:
        """Closes connections."""


def node_url(name: str, url: str) -> str:
    """Returns a node's URL without a trailing slash, or raises a ValueError that names ``name``."""
    parts = urlsplit(url)
    is_plain = not (parts.username or parts.query or parts.fragment)
    if parts.scheme not in ("http", "https") or not parts.hostname or not is_plain:
        raise ValueError(
            f"{name}: a node's URL must be https://host, with an optional port and path"
        )
    return url.rstrip("/")


@dataclass(frozen=True, slots=True)
class Node:
    """A node of the cluster, as ``NovaAppRegistry`` has it.

    Attributes:
        url: Where it answers.
        wallet: Its wallet's address, by which it signs.
        public_key: Its ``teePubkey`` (P-384, DER), in hex.
    """

    url: str
    wallet: str
    public_key: str

    def __post_init__(self) -> None:
        url = node_url("url", self.url)
        wallet = self.wallet.lower()
        if not _WALLET.fullmatch(wallet):
            raise ValueError("wallet: an address must be 0x and 40 hex digits")
        try:
            key = public_key(from_hex(self.public_key)).hex()
        except ValueError:
            raise ValueError("public_key: the key is not a P-384 public key in DER") from None
        object.__setattr__(self, "url", url)
        object.__setattr__(self, "wallet", wallet)
        object.__setattr__(self, "public_key", key)

    def __str__(self) -> str:
        return self.url
