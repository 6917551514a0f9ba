"""The way to the cluster that goes to its nodes: where one does not help, the next is asked."""

from __future__ import annotations

import contextlib
import functools
import math
import random
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from .answer import (
    ATTESTATION_REQUIRED,
    CONCLUSIVE,
    FINAL,
    FORBIDDEN,
    NOT_ALLOWED,
    NOT_FOUND,
    OF_THE_KEY,
    OK,
    TOO_LARGE,
    TOO_MANY,
    UNKNOWN_GENERATION,
    Answer,
)
from .channel import PostQuantum
from .choice import PROBE_SECONDS, Choice
from .errors import (
    GrantRefused,
    NotReplicated,
    NovaKmsError,
    Refused,
    Unavailable,
    Undecided,
)
from .exchange import NoChannels, NodeClient
from .fallback import Fallback
from .grants import signed
from .held_grant import HeldGrant
from .jobs import Job
from .keys import Keys
from .network_errors import NoAnswer
from .own_writes import OwnWrites
from .pin import NOT_CERTIFIED, NotCertified
from .race import Attempt, Race
from .registry import Registry
from .request import BATCH, ISSUE, MAX_IN_FLIGHT, Deadline, Lane, NoBatches, Node, Request
from .runtime import Slot, Slots, TimeUp, sleep, watched, within
from .transport import Http, way_to

_FIRST_PAUSE = 0.1
_LONGEST_PAUSE = 2.0
_AGE_AFTER_FAILURE = 5.0
_NO_GRANTS = "it issues no grants; upgrade all nodes to release 3.0.0"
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
    is_overtaken: bool = False
    is_permanent: bool = False
    is_limited: bool = False
    grant_code: str = ""
    code: str = ""
    """If this node can't do the request at all: the code of the refusal if no node can."""


class _Call:
    """One call of the app, over all nodes and rounds."""

    def __init__(self, request: Request) -> None:
        self.request = request
        self.lane = request.lane
        self.transfer_seconds = request.transfer_seconds()
        self.is_first_round = True
        self.is_adapted = False
        # Until the first node fails, the other nodes must show that they reach a majority.
        self.is_guarded = request.is_plain_read
        self._failures: list[_Failure] = []
        self._without_value: set[Node] = set()

    @property
    def may_overlap(self) -> bool:
        """Whether the next round may have several attempts at once."""
        return self.is_first_round and not self.transfer_seconds and self.lane is not Lane.CHANGE

    @property
    def failed_nodes(self) -> set[Node]:
        """The nodes that have failed, and were not just slower than another one."""
        return {failure.node for failure in self._failures if not failure.is_overtaken}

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
        is_local = self.request.method == "GET" and not self.request.is_consistent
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

    def forbidden(self, failures: Sequence[_Failure]) -> Refused:
        """Returns the error for a caller that every node turns away."""
        if codes := [failure.grant_code for failure in failures if failure.grant_code]:
            return GrantRefused(self.words(), min(codes))
        return Refused(
            self.words(), NOT_CERTIFIED if all(f.code for f in failures) else "forbidden"
        )

    def is_without_value(self, node: Node, members: int) -> bool:
        """Counts the word of a native node; true once most nodes have given theirs."""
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
    """Asks the nodes of a directory, the nearest healthy one first.

    Each may take an even share of the time that is left, so that a silent one never uses up all of
    it. After a round without an answer comes a pause, each time a longer one.
    """

    def __init__(
        self,
        directory: Directory,
        keys: Keys,
        http: Http,
        cluster_key: str | None,
        post_quantum: PostQuantum,
        *,
        held: HeldGrant | None = None,
    ) -> None:
        self._held = held
        self.is_holder = held is not None
        self._post_quantum = post_quantum
        self._cluster_key = cluster_key
        self._directory = directory
        self._keys = keys
        self._http = http
        self._clients: dict[Node, NodeClient] = {}
        self._registry = directory if isinstance(directory, (Registry, Fallback)) else None
        self._choice = Choice(is_ordered=self._registry is None)
        self._writes = OwnWrites()
        self._probes: list[Job[None]] = []
        self._slots = {lane: Slots(MAX_IN_FLIGHT) for lane in Lane}

    async def close(self) -> None:
        await Job.stop(self._probes)
        if self._held:
            self._held.close()
        await self._directory.close()
        await self._keys.close()
        await self._http.close()

    async def ask(self, request: Request, deadline: Deadline) -> Mapping[str, Any] | None:
        call = _Call(request)
        deadline.extend_default(call.transfer_seconds)
        deadline = Deadline(
            min([deadline.remaining(), *(w.seconds_left() for w in request.writes)])
        )
        if 0 < (delay := self._writes.delay(request)) < deadline.remaining() / 2:
            await sleep(delay)
        with Slot(self._slots[call.lane]) as slot:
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
            grant = self._held and await self._held.refresh(deadline)
            if not await slot.take(deadline.remaining()):
                raise call.error()
            nodes = await self._directory.nodes(deadline, max_age=max_age)
            max_age = _AGE_AFTER_FAILURE
            failures = await self._round(call, nodes, deadline)
            if not isinstance(failures, list):
                return failures
            call.is_first_round = call.is_guarded = False
            if call.is_adapted:
                # The plain read may succeed although the consistent one did not.
                call.is_adapted = False
                continue
            if all(failure.is_forbidden for failure in failures):
                if self._held and await self._held.refresh(deadline, is_refused=True) != grant:
                    continue
                # A node that started anew has other keys, and refuses what is for its old ones.
                if set(await self._directory.nodes(deadline, max_age=0)) == set(nodes):
                    raise call.forbidden(failures)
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

    async def _round(
        self, call: _Call, nodes: Sequence[Node], deadline: Deadline
    ) -> Mapping[str, Any] | list[_Failure] | None:
        """Returns the first response that decides the call, or else each node's failure."""
        if call.is_first_round:
            self._start_probes(nodes)
        order = self._choice.order(nodes, is_plain_read=call.request.is_plain_read)
        if len(self._clients) > len(order):
            self._clients = {node: self._client(node) for node in order}
        holder = self._writes.holder(call.request)
        order.sort(key=lambda node: node != holder)
        race = Race(
            order,
            deadline,
            self._choice if call.may_overlap and holder not in order else None,
            functools.partial(self._attempt, call, order),
            lambda result: isinstance(result, _Failure),
            lane=call.lane,
        )
        failures = []
        try:
            for position, node in enumerate(order):
                if deadline.remaining() <= 0:
                    raise call.error()
                result = await race.outcome(position)
                if not isinstance(result, _Failure):
                    self._choice.answered(node)
                    if self._registry:
                        self._registry.answered(node)
                    if call.is_guarded and position > 0:
                        self._choice.probed(node, has_passed=True)
                    self._writes.forget(call.failed_nodes - {node})
                    self._writes.record(call.request, result, node, len(order))
                    return result
                self._choice.failed(node, is_overtaken=result.is_overtaken)
                call.add(result)
                failures.append(result)
                if call.has_majority_in_outage(len(order)):
                    raise call.outage()
                if call.is_guarded and position == 0 and not result.is_overtaken:
                    call.is_guarded = False
                    if race.has_overlapped:
                        break
            else:
                return failures
        finally:
            await race.close()
        # The early attempts may wait for a majority, which the read no longer needs.
        return await self._round(call, nodes, deadline)

    def _client(self, node: Node) -> NodeClient:
        return self._clients.get(node) or self._clients.setdefault(
            node,
            NodeClient(
                node,
                self._keys,
                self._http,
                self._cluster_key,
                self._choice.measured,
                post_quantum=self._post_quantum,
                held=self._held,
            ),
        )

    def _start_probes(self, members: Sequence[Node]) -> None:
        for due in self._choice.take_sweeps():
            if job := Job.start(self._sweep([node for node in due if node in members])):
                self._probes = [job, *(other for other in self._probes if not other.is_over)]

    async def _sweep(self, nodes: Sequence[Node]) -> None:
        try:
            for node in nodes:
                await self._probe(node)
        finally:
            self._choice.swept()

    async def _probe(self, node: Node) -> None:
        client, has_passed = self._client(node), False

        async def passes() -> bool:
            # A node that is cut off from its peers still derives keys.
            if not await client.reaches_majority():
                return False
            # The first request may have to open a connection.
            return await client.serves() and await client.serves()

        with contextlib.suppress(NoAnswer, TimeUp):
            has_passed = await within(PROBE_SECONDS, passes())
        self._choice.probed(node, has_passed)

    async def _attempt(
        self, call: _Call, order: Sequence[Node], node: Node, attempt: Attempt
    ) -> Mapping[str, Any] | _Failure | None:
        client, request = self._client(node), call.request
        if call.is_first_round:
            request = self._writes.adapt(request, {node, *call.failed_nodes})
            if request is not call.request:
                call.is_adapted = True
        try:
            if call.is_guarded and node != order[0]:
                if call.request.is_plain_get:
                    request = request.as_consistent()
                elif not await watched(attempt, client.reaches_majority()):
                    return _Failure(node, Unavailable, "it does not reach a majority")
            if call.transfer_seconds > attempt.share / 2 and node != order[-1]:
                # A silent node must not get the time that the other nodes would need.
                await watched(attempt, client.serves())
            attempt.share += call.transfer_seconds
            result = await watched(attempt, self._ask(client, request, call, len(order)))
        except NotCertified as e:
            # As after a 403, the listed keys may be those of a node that has restarted since.
            return _Failure(node, Refused, str(e), is_forbidden=True, code=NOT_CERTIFIED)
        except NoChannels as e:
            return _Failure(node, Refused, str(e), code="unsupported")
        except NoAnswer as e:
            return _Failure(node, Unavailable, str(e), is_permanent=e.is_permanent)
        except TimeUp:
            words = f"no answer within {attempt.elapsed:.1f} s{way_to(node.url)}"
            return _Failure(
                node, Unavailable, words, is_late=True, is_overtaken=attempt.is_overtaken
            )
        if not isinstance(result, _Failure):
            self._choice.took(node, call.lane, attempt.elapsed)
        return result

    async def _ask(
        self, client: NodeClient, request: Request, call: _Call, members: int
    ) -> Mapping[str, Any] | _Failure | None:
        node = client.node
        answer = await client.ask(request)
        if request.path == ISSUE and answer.status == OK:
            return await signed(self._keys, answer.fields)
        if request.path == ISSUE and answer.is_unsealed(NOT_FOUND):
            return _Failure(node, Refused, _NO_GRANTS, code="unsupported")
        if answer.status == OK:
            ignored = request.ignored_by(answer.fields)
            return (
                _Failure(node, Refused, ignored, code="unsupported") if ignored else answer.fields
            )
        if answer.is_proven and answer.code in (UNKNOWN_GENERATION, ATTESTATION_REQUIRED):
            return _Failure(node, Refused, str(answer.error()), code=answer.code)
        if request.path == BATCH and answer.status in (NOT_FOUND, NOT_ALLOWED, TOO_LARGE):
            raise NoBatches
        if "limit" in request.fields and answer.status == TOO_LARGE:
            # A native node tries to return its whole list. Another one may have pages.
            return _Failure(node, Unavailable, str(answer.error()), is_permanent=True)
        if request.is_about_a_value and answer.status == NOT_FOUND:
            if answer.is_proven:
                return None
            if answer.is_signed and await client.is_native():
                if call.is_without_value(node, members):
                    return None
                return _Failure(node, Undecided, "it has no value, and too few nodes say so")
        return _failure(node, answer)


def _failure(node: Node, refusal: Answer) -> _Failure:
    """Why the next node is to be asked; raises what that one would say, too."""
    error = refusal.error()
    is_forbidden = refusal.status == FORBIDDEN and not isinstance(error, OF_THE_KEY)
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
        grant_code=refusal.code if refusal.code in ("grant_ended", "grant_invalid") else "",
    )
