"""One request to one node: its nonce, its channel, and what the response proves."""

from __future__ import annotations

import dataclasses
import time
from collections import deque
from collections.abc import Callable

from .answer import (
    ATTESTATION_REQUIRED,
    BAD_REQUEST,
    FORBIDDEN,
    NOT_ALLOWED,
    NOT_FOUND,
    OK,
    REQUEST_ID,
    SERVER_ERROR,
    TOO_MANY,
    Answer,
)
from .channel import Channel, PostQuantum
from .forms import ChangedRoute, Forms, Outgoing
from .grants import Grant
from .held_grant import HeldGrant, pin_of
from .keys import Keys, attestation_of
from .network_errors import NoAnswer
from .pin import require_certificate
from .request import DATA, PROBE_PATH, Node, Request
from .runtime import Slot, Slots
from .transport import Http, Response

_KEPT_NONCES = 64
# A node refuses an expired nonce without a seal, which would leave a write in doubt.
_NONCE_SECONDS = 30.0
_PROBE = Request("POST", "/kms/derive", {"path": PROBE_PATH, "context": "", "length": 32}, "path")
# A probe that only has to bring a sealed response, for which an opening is enough.
_ADMISSION = dataclasses.replace(_PROBE)
_MAJORITY_PROBE = Request("GET", DATA, {"key": PROBE_PATH, "consistent": "true"}, "key")
_MAX_TIMED_BYTES = 4000
# After this time, a call that waits for the opening of another call opens its own channel.
_OPENING_SECONDS = 1.0
# A front that hides a node's channels once must not keep a busy client in envelopes.
_FALLBACK_SECONDS = 300.0
_BLOCKED_CHANNEL = (
    "a front or a proxy seems to refuse channels; have it pass on every request under /kms/ "
    "unchanged, or set NOVA_KMS_CLIENT_POST_QUANTUM=off"
)
_NO_ENCLAVE = (
    "the key's policy needs an attestation, which only keys in an enclave can give; use "
    "CapsuleKeys, or unset NOVA_KMS_CLIENT_WALLET_KEY_FILE and NOVA_KMS_CLIENT_TEE_KEY_FILE"
)
_NO_CHANNELS = (
    "it offers no post-quantum channel; check that its front passes on /nonce and /kms/channel "
    "unchanged. If it is a native node, set "
    "NOVA_KMS_CLIENT_POST_QUANTUM=prefer"
)


class NoChannels(NoAnswer):
    """The client requires channels, and the node offers none."""


class _NotOpened(Exception):
    """The node refused to open a channel, so the request itself was not sent."""

    def __init__(self, refusal: Answer) -> None:
        super().__init__()
        self.refusal = refusal


class NodeClient:
    """An instance of an app that calls one node."""

    def __init__(
        self,
        node: Node,
        keys: Keys,
        http: Http,
        cluster_key: str | None,
        on_latency: Callable[[Node, float], None],
        *,
        post_quantum: PostQuantum,
        held: HeldGrant | None = None,
    ) -> None:
        self._held = held
        self._on_latency = on_latency
        self.node = node
        self._cluster_key = cluster_key
        self._certified_by: str | None = None
        self._knows_caller = False
        self._forms = Forms(node, keys)
        self._keys = keys
        self._http = http
        # Each answer brings one for a later request. They end by time: the latest goes first.
        self._nonces: deque[tuple[str, float]] = deque(maxlen=_KEPT_NONCES)
        self._post_quantum = post_quantum
        # The id with which the node last offered channels; None while envelopes are used.
        self._node_run: str | None = None
        self._channel: Channel | None = None
        self._next_fresh_nonce = 0.0
        self._openings = Slots(1)

    @property
    def _grant(self) -> Grant | None:
        return self._held.current if self._held else None

    async def ask(self, request: Request) -> Answer:
        """Sends a request, and once more with an attestation if the node asks for one.

        Raises:
            NoAnswer: Where none came that can be believed.
        """
        try:
            return await self._ask_attested(request)
        except _NotOpened as e:
            return e.refusal

    async def _ask_attested(self, request: Request) -> Answer:
        pin = pin_of(self._cluster_key, self._held)
        if pin is not None and pin != self._certified_by:
            await require_certificate(self._http, self.node, pin)
            # Every node that has certificates also binds its responses.
            self._certified_by, self._forms.is_native = pin, False
        if not self._knows_caller and request.changes and (refusal := await self._probe()):
            return refusal
        answer = await self._ask(request)
        if not answer.is_proven or answer.status == OK or answer.code != ATTESTATION_REQUIRED:
            return answer
        attestation = await attestation_of(self._keys)
        if attestation is None:
            return dataclasses.replace(answer, fields={**answer.fields, "message": _NO_ENCLAVE})
        fields = {**request.fields, "attestation": dict(attestation)}
        return await self._ask(dataclasses.replace(request, fields=fields))

    async def serves(self) -> bool:
        """Returns whether the node derives a key for this instance, which also measures it."""
        return (await self.ask(_PROBE)).status == OK

    async def reaches_majority(self) -> bool:
        """Returns whether the node can read consistently."""
        answer = await self.ask(_MAJORITY_PROBE)
        if answer.status not in (OK, NOT_FOUND):
            return False
        # A native node has no consistent reads, so its signature must do.
        return answer.is_proven or (answer.is_signed and await self.is_native())

    async def _probe(self) -> Answer | None:
        """Returns the node's refusal of a read, if the node does not accept this instance now.

        A node can't seal a refusal for a caller that it does not know, and an unsealed refusal
        does not prove that a write failed. So a write is sent only after a sealed response.
        """
        answer = await self._ask(_ADMISSION)
        if answer.is_proven:
            return None
        if answer.status in (FORBIDDEN, TOO_MANY) or answer.status >= SERVER_ERROR:
            return answer
        raise NoAnswer(f"it refused a read with {answer.error()}")

    async def _ask(self, request: Request) -> Answer:
        """Sends a request. Repeats it once after a restart, and once if its channel has expired."""
        nonce, has_restarted, has_expired = self._kept_nonce(), False, False
        while True:
            try:
                answer, channel = await self._ask_with(request, nonce or await self._fetch_nonce())
            except _NotOpened as e:
                if not (nonce and e.refusal.is_unauthorized):
                    raise
                answer, channel = e.refusal, None
            if channel and answer.is_channel_expired:
                self._drop(channel)
                if has_expired:
                    raise NoAnswer("it says that a new channel has expired; check its clock")
                nonce, has_expired = self._kept_nonce(), True
                continue
            # The node has restarted, its front has changed, or its nonces expire early.
            if channel and (answer.is_unauthorized or answer.is_unsealed(NOT_ALLOWED)):
                self._drop(channel)
            elif not (nonce and answer.is_unauthorized):
                return answer
            if has_restarted:
                return answer
            self._nonces.clear()
            nonce, has_restarted = None, True

    async def _ask_with(self, request: Request, nonce: str) -> tuple[Answer, Channel | None]:
        """Sends one attempt in the best form that the node offers, and returns its channel too."""
        channel = self._usable_channel()
        if channel is None and self._node_run is not None:
            with Slot(self._openings) as turn:
                await turn.take_within_attempt(_OPENING_SECONDS)
                if (channel := self._usable_channel()) is None:
                    channel = await self._open_channel(nonce)
                    if channel and request is _ADMISSION:
                        return Answer(OK, {}, is_proven=True), channel
                    nonce = self._kept_nonce() or await self._fetch_nonce()
                    if channel is None:
                        self._node_run = None
        if channel is not None:
            outgoing = await self._forms.in_channel(request, nonce, channel, self._grant)
            return await self._send(request, outgoing), channel
        if self._post_quantum == "require":
            raise NoChannels(_NO_CHANNELS, may_have_acted=False)
        outgoing = await self._forms.in_envelope(request, nonce, self._grant)
        return await self._send(request, outgoing), None

    def _usable_channel(self) -> Channel | None:
        channel = self._channel
        is_usable = channel and channel.node_run == self._node_run and not channel.ends_soon
        return channel if is_usable else None

    def _drop(self, channel: Channel) -> None:
        # Another call may have replaced it already.
        if self._channel is channel:
            self._channel = None

    async def _open_channel(self, nonce: str) -> Channel | None:
        """Returns a new channel, or None if the node has no route for that."""
        outgoing, finish = await self._forms.opening(nonce, self._grant)
        answer = await self._read(outgoing, await self._transmit(outgoing))
        if answer.is_unsealed(NOT_FOUND) or answer.is_unsealed(NOT_ALLOWED):
            self._nonces.clear()
            return None
        if answer.status in (FORBIDDEN, TOO_MANY) or answer.status >= SERVER_ERROR:
            raise _NotOpened(answer)
        if answer.status != OK:
            # The caller would take a 400 or a 404 for the final word on its own request.
            raise NoAnswer(f"it refused a channel with {answer.error()}")
        try:
            channel = finish(answer.fields)
        except ValueError:
            raise NoAnswer("it opened a channel with an invalid response") from None
        self._channel, self._node_run = channel, channel.node_run
        return channel

    async def is_native(self) -> bool:
        """Whether the node is one that seals no refusals. Its own envelopes prove that.

        Raises:
            NoAnswer: Where that can't be found out.
        """
        if self._forms.is_native is None:
            await self.ask(_PROBE)
        return self._forms.is_native is True

    def _kept_nonce(self) -> str | None:
        # Only a fresh nonce shows whether the node offers channels by now.
        is_due = self._post_quantum == "prefer" and time.monotonic() >= self._next_fresh_nonce
        if self._node_run is None and (is_due or self._post_quantum == "require"):
            return None
        try:
            nonce, received = self._nonces.pop()
        except IndexError:
            return None
        return nonce if time.monotonic() - received < _NONCE_SECONDS else None

    async def _fetch_nonce(self) -> str:
        response = await self._http.send("GET", self.node.url + "/nonce")
        nonce, node_run = map(response.json().get, ("nonce", "channels"))
        if response.status != OK or not isinstance(nonce, str) or not nonce.isascii():
            raise NoAnswer(f"it gave no nonce, but {response.status}{response.label}")
        is_offered = isinstance(node_run, str) and self._post_quantum != "off"
        self._node_run = node_run if is_offered else None
        self._next_fresh_nonce = time.monotonic() + _FALLBACK_SECONDS
        return nonce

    async def _transmit(self, outgoing: Outgoing) -> Response:
        url = self.node.url + outgoing.route
        return await self._http.send(outgoing.method, url, outgoing.headers, outgoing.body)

    async def _send(self, request: Request, outgoing: Outgoing) -> Answer:
        request.open_attempt()
        start = time.monotonic()
        try:
            response = await self._transmit(outgoing)
        except NoAnswer as e:
            if not e.may_have_acted:
                request.settle_attempt()
            raise
        seconds = time.monotonic() - start
        answer = await self._read(outgoing, response)
        if answer.status == OK:
            _check_success(request, answer, response)
            size = len(response.body) + len(outgoing.body or b"")
            if request.is_local(answer.fields) and size <= _MAX_TIMED_BYTES:
                self._on_latency(self.node, seconds)
        if answer.is_settled:
            request.settle_attempt()
        if answer.is_channel_expired or (answer.is_proven and answer.status == TOO_MANY):
            for write in request.writes:
                write.not_executed()
        return answer

    async def _read(self, outgoing: Outgoing, response: Response) -> Answer:
        is_signed = outgoing.is_signed is not None and outgoing.is_signed(response)
        if response.status != OK:
            answer = await _refusal(outgoing, response, is_signed)
        elif outgoing.is_signed is not None and not is_signed:
            raise NoAnswer(f"its answer is not signed by its wallet{response.label}")
        else:
            try:
                fields = await outgoing.open(response.json(), OK)
            except NoAnswer as e:
                raise NoAnswer(f"{e}{response.label}", is_permanent=e.is_permanent) from None
            answer = Answer(OK, fields, is_proven=True, is_signed=is_signed)
        next_nonce = response.headers.get("x-kms-next-nonce")
        if (is_signed or answer.is_proven) and next_nonce and next_nonce.isascii():
            self._nonces.append((next_nonce, time.monotonic()))
        if answer.is_proven or answer.status == FORBIDDEN:
            self._knows_caller = answer.is_proven
        return answer


def _check_success(request: Request, answer: Answer, response: Response) -> None:
    if not request.is_echoed_by(answer.fields):
        raise NoAnswer(f"its answer belongs to another request{response.label}")
    results = answer.fields.get("results") if request.entries else None
    for result in results if isinstance(results, list) else ():
        if isinstance(result, dict) and result.get("status") != OK:
            result[REQUEST_ID] = response.request_id


async def _refusal(outgoing: Outgoing, response: Response, is_signed: bool) -> Answer:
    fields, is_proven = response.json(), False
    sealed = fields.get("sealed")
    if isinstance(sealed, dict):
        try:
            fields, is_proven = await outgoing.open(sealed, response.status), True
        except ChangedRoute as e:
            fields = {**fields, "message": str(e)}
        except NoAnswer:
            # The plain words are then a hint, as they are without a seal.
            pass
    elif (
        outgoing.needs_channels
        and "code" not in fields
        and response.status in (BAD_REQUEST, FORBIDDEN, NOT_ALLOWED)
    ):
        fields = {"message": _BLOCKED_CHANNEL}
    after = response.headers.get("retry-after", "")
    return Answer(
        response.status,
        {**fields, REQUEST_ID: response.request_id},
        is_proven=is_proven,
        is_signed=is_signed,
        retry_after=float(after) if after.isdecimal() else 0,
    )
