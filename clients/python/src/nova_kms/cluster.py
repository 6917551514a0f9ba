"""The way to the cluster that goes to its nodes: where one does not help, the next is asked."""

from __future__ import annotations

import math
import random
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from .answer import (
    ATTESTATION_REQUIRED,
    BAD_REQUEST,
    CONCLUSIVE,
    FINAL,
    FORBIDDEN,
    NOT_ALLOWED,
    NOT_FOUND,
    OK,
    TOO_LARGE,
    TOO_MANY,
    UNKNOWN_GENERATION,
    Answer,
)
from .constraints import BOUNDED
from .errors import (
    NotReplicated,
    NovaKmsError,
    PolicyDenied,
    Refused,
    Unavailable,
    Undecided,
)
from .exchange import NodeClient
from .keys import Keys
from .pin import NOT_CERTIFIED, NotCertified
from .request import BATCH, MAX_IN_FLIGHT, Deadline, NoBatches, Node, Request
from .runtime import Slot, Slots, TimeUp, sleep, within
from .transport import Http, NoAnswer

_FIRST_PAUSE = 0.1
_LONGEST_PAUSE = 2.0
_AGE_AFTER_FAILURE = 5.0
_OUTAGE = "the cluster can't read the chain, and refuses this call until it can"


class Directory(Protocol):
    """Who the nodes are."""

    async def nodes(self, deadline: Deadline, *, max_age: float = math.inf) -> Sequence[Node]:
        """Returns the nodes, at least one.

        Args:
            deadline: That of the caller.
            max_age: For how many seconds it may have been known who they are.

        Raises:
            NovaKmsError: Where that can't be found out by the deadline.
        """

    async def close(self) -> None:
        """Closes connections."""


class Listed:
    """Nodes that are given."""

    def __init__(self, nodes: Sequence[Node]) -> None:
        if not nodes:
            raise ValueError("nodes must not be empty")
        self._nodes = tuple(nodes)

    async def nodes(self, deadline: Deadline, *, max_age: float = math.inf) -> Sequence[Node]:
        return self._nodes

    async def close(self) -> None:
        pass


@dataclass(frozen=True, slots=True)
class _Failure:
    """Why a node did not help, where another one may."""

    node: Node
    kind: type[NovaKmsError]
    words: str
    wait: float = 0
    is_forbidden: bool = False
    is_sealed: bool = False
    is_chain_outage: bool = False
    is_late: bool = False
    is_permanent: bool = False
    is_limited: bool = False
    code: str = ""
    """If this node can't do the request at all: the code of the refusal if no node can."""


class _Call:
    """One call of the app, over all nodes and rounds."""

    def __init__(self, request: Request) -> None:
        self.request = request
        self._failures: list[_Failure] = []
        self._without_value: set[Node] = set()

    def add(self, failure: _Failure) -> None:
        self._failures.append(failure)

    def refusal(self, error: NovaKmsError) -> NovaKmsError:
        """Returns ``error``, unless its promise that nothing has changed may be false."""
        return Undecided(f"{error}; {self._doubt()}") if self.request.is_in_doubt else error

    def _doubt(self) -> str:
        change = "write" if self.request.is_write else "charge"
        return f"the outcome is unknown, and the {change} may still take effect"

    def has_majority_in_outage(self, members: int) -> bool:
        """Whether too many nodes lack the chain for a call that needs a majority."""
        fields = self.request.fields
        is_local = self.request.method == "GET" and "consistent" not in fields
        refusing = {failure.node for failure in self._failures if failure.is_chain_outage}
        return not is_local and 2 * len(refusing) > members

    def outage(self) -> NovaKmsError:
        """Returns the error for a call that can't succeed until the chain is back."""
        return self.refusal(Unavailable(f"{_OUTAGE}: {self.words()}"))

    def end_if_hopeless(self, failures: Sequence[_Failure]) -> None:
        """Raises the call's error if the failures of one round show that another can't help."""
        if all(failure.code for failure in failures):
            codes = {failure.code for failure in failures}
            code = UNKNOWN_GENERATION if UNKNOWN_GENERATION in codes else min(codes)
            raise Refused(self.words(), code)
        if all(failure.is_permanent or failure.code for failure in failures):
            raise self.error()
        sealed = [failure for failure in failures if failure.is_sealed]
        if sealed and all(failure.is_chain_outage for failure in sealed):
            raise self.outage()

    def is_without_value(self, node: Node, members: int) -> bool:
        """Counts the word of an older node; true once most nodes have given theirs."""
        self._without_value.add(node)
        return 2 * len(self._without_value) > members

    def words(self) -> str:
        """What became of it at each node in the end."""
        latest: dict[Node, str] = {}
        for failure in self._failures:
            # The last try has little time: that it was too short says less than the words before.
            if not failure.is_late or failure.node not in latest:
                latest[failure.node] = failure.words
        return "; ".join(f"{node}: {words}" for node, words in latest.items())

    def error(self) -> NovaKmsError:
        """What all the failures come to."""
        kinds = {failure.kind for failure in self._failures}
        if self.request.is_conditional and self.request.is_in_doubt:
            kinds.add(Undecided)
        words = self.words() or "the time-out passed before a node was asked"
        if self.request.is_in_doubt:
            words += f"; {self._doubt()}"
        for kind in (NotReplicated, Undecided):
            if kind in kinds:
                return kind(words)
        return Unavailable(words)


class Cluster:
    """Asks the nodes of a directory, that which answered last first.

    Each may take an even share of the time that is left, so that a silent one never uses up all of
    it. After a round without an answer comes a pause, each time a longer one.
    """

    def __init__(
        self, directory: Directory, keys: Keys, http: Http, cluster_key: str | None = None
    ) -> None:
        self._cluster_key = cluster_key
        self._directory = directory
        self._keys = keys
        self._http = http
        self._clients: dict[Node, NodeClient] = {}
        self._preferred: Node | None = None
        self._slots = Slots(MAX_IN_FLIGHT)

    async def close(self) -> None:
        await self._directory.close()
        await self._keys.close()
        await self._http.close()

    async def ask(self, request: Request, deadline: Deadline) -> Mapping[str, Any] | None:
        call = _Call(request)
        deadline = Deadline(
            min([deadline.remaining(), *(w.seconds_left() for w in request.writes)])
        )
        with Slot(self._slots) as slot:
            try:
                return await self._rounds(call, deadline, slot)
            except CONCLUSIVE:
                raise
            except FINAL as e:
                raise call.refusal(e) from None

    async def _rounds(
        self, call: _Call, deadline: Deadline, slot: Slot
    ) -> Mapping[str, Any] | None:
        pause = _FIRST_PAUSE
        max_age = math.inf
        while True:
            if not await slot.take(deadline.remaining()):
                raise call.error()
            nodes = await self._directory.nodes(deadline, max_age=max_age)
            max_age = _AGE_AFTER_FAILURE
            clients = self._in_order(nodes)
            failures = []
            for position, client in enumerate(clients):
                share = deadline.remaining() / (len(clients) - position)
                if share <= 0:
                    raise call.error()
                result = await self._within(share, client, call, len(clients))
                if not isinstance(result, _Failure):
                    self._preferred = client.node
                    return result
                call.add(result)
                failures.append(result)
                if call.has_majority_in_outage(len(clients)):
                    raise call.outage()
            if all(failure.is_forbidden for failure in failures):
                # A node that started anew has other keys, and refuses what is for its old ones.
                if set(await self._directory.nodes(deadline, max_age=0)) == set(nodes):
                    code = NOT_CERTIFIED if all(f.code for f in failures) else "forbidden"
                    raise Refused(call.words(), code)
                continue
            call.end_if_hopeless(failures)
            if not any(failure.is_limited for failure in failures):
                # After a 429 the slot stays taken, so that the queue slows down with this call.
                slot.free()
            wait = max(pause * random.uniform(0.5, 1), min(f.wait for f in failures))  # noqa: S311
            if wait >= deadline.remaining():
                raise call.error()
            await sleep(wait)
            pause = min(2 * pause, _LONGEST_PAUSE)

    def _in_order(self, nodes: Sequence[Node]) -> list[NodeClient]:
        """Their clients, from the preferred one on; those of nodes that are gone are dropped."""
        kept, preferred = self._clients, self._preferred
        clients = {
            n: kept.get(n)
            or kept.setdefault(n, NodeClient(n, self._keys, self._http, self._cluster_key))
            for n in nodes
        }
        if len(kept) > len(clients):
            self._clients = dict(clients)
        first = nodes.index(preferred) if preferred in nodes else 0
        return [clients[node] for node in (*nodes[first:], *nodes[:first])]

    async def _within(
        self, seconds: float, client: NodeClient, call: _Call, members: int
    ) -> Mapping[str, Any] | _Failure | None:
        node = client.node
        try:
            return await within(seconds, self._ask(client, call, members))
        except NotCertified as e:
            # As after a 403, the listed keys may be those of a node that has restarted since.
            return _Failure(node, Refused, str(e), is_forbidden=True, code=NOT_CERTIFIED)
        except NoAnswer as e:
            return _Failure(node, Unavailable, str(e), is_permanent=e.is_permanent)
        except TimeUp:
            words = f"no answer within {seconds:.1f} s"
            return _Failure(node, Unavailable, words, is_late=True)

    async def _ask(
        self, client: NodeClient, call: _Call, members: int
    ) -> Mapping[str, Any] | _Failure | None:
        request, node = call.request, client.node
        answer = await client.ask(request)
        if answer.status == OK:
            ignored = request.ignored_by(answer.fields)
            return (
                _Failure(node, Refused, ignored, code="unsupported") if ignored else answer.fields
            )
        if answer.is_proven and answer.code in (UNKNOWN_GENERATION, ATTESTATION_REQUIRED):
            return _Failure(node, Refused, str(answer.error()), code=answer.code)
        if answer.status == BAD_REQUEST and (missing := await client.lacks(request.extensions())):
            release = "1.3.0" if BOUNDED in missing else "1.2.0"
            needs = " and ".join(missing)
            words = f"the policy needs {needs}; upgrade the node to {release} or later"
            return _Failure(node, Refused, words, code="unsupported")
        if request.path == BATCH and answer.status in (NOT_FOUND, NOT_ALLOWED, TOO_LARGE):
            raise NoBatches
        if "limit" in request.fields and answer.status == TOO_LARGE:
            # An older node tries to return its whole list. Another one may have pages.
            return _Failure(node, Unavailable, str(answer.error()), is_permanent=True)
        if request.is_about_a_value and answer.status == NOT_FOUND:
            if answer.is_proven:
                return None
            if answer.is_signed and await client.is_older():
                if call.is_without_value(node, members):
                    return None
                return _Failure(node, Undecided, "it has no value, and too few nodes say so")
        return _failure(node, answer)


def _failure(node: Node, refusal: Answer) -> _Failure:
    """Why the next node is to be asked; raises what that one would say, too."""
    error = refusal.error()
    is_forbidden = refusal.status == FORBIDDEN and not isinstance(error, PolicyDenied)
    # A node may refuse a caller, or a time, that others don't: their clocks and caches differ.
    if refusal.is_proven and not is_forbidden and isinstance(error, FINAL):
        raise error
    return _Failure(
        node,
        type(error),
        str(error),
        wait=refusal.retry_after,
        is_forbidden=is_forbidden,
        is_sealed=refusal.is_proven,
        is_chain_outage=refusal.is_chain_outage,
        is_limited=refusal.status == TOO_MANY,
    )
