"""One request to one node: its proof and its envelope, and the checks of the answer."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import time
from collections import OrderedDict, deque
from collections.abc import Callable, Mapping
from typing import Any

from . import eip191
from .answer import (
    ATTESTATION_REQUIRED,
    FORBIDDEN,
    NOT_FOUND,
    OK,
    REQUEST_ID,
    SERVER_ERROR,
    TOO_MANY,
    Answer,
)
from .envelope import Envelope
from .keys import Keys, attestation_of, from_hex
from .network_errors import NoAnswer
from .pin import require_certificate
from .request import DATA, PROBE_PATH, Node, Request
from .transport import Http, Response, parse_object

_KEPT_NONCES = 64
# A node refuses an expired nonce without a seal, which would leave a write in doubt.
_NONCE_SECONDS = 30.0
_PROBE = Request("POST", "/kms/derive", {"path": PROBE_PATH, "context": "", "length": 32}, "path")
_MAJORITY_PROBE = Request("GET", DATA, {"key": PROBE_PATH, "consistent": "true"}, "key")
_MAX_TIMED_BYTES = 4000
_KEPT_ENVELOPES = 100_000
_NO_ENCLAVE = (
    "the key's policy needs an attestation, which only keys in an enclave can give; use "
    "CapsuleKeys, or unset NOVA_KMS_CLIENT_WALLET_KEY_FILE and NOVA_KMS_CLIENT_TEE_KEY_FILE"
)


class NodeClient:
    """An instance of an app that calls one node."""

    def __init__(
        self,
        node: Node,
        keys: Keys,
        http: Http,
        cluster_key: str | None,
        on_latency: Callable[[Node, float], None],
    ) -> None:
        self._on_latency = on_latency
        self.node = node
        self._cluster_key = cluster_key
        self._is_certified = False
        self._knows_caller = False
        self._public_key = bytes.fromhex(node.public_key)
        self._keys = keys
        self._http = http
        # Each answer brings one for a later request. They end by time: the latest goes first.
        self._nonces: deque[tuple[str, float]] = deque(maxlen=_KEPT_NONCES)
        # An older node's envelopes don't say which request they answer: none counts twice.
        self._opened: OrderedDict[bytes, object] = OrderedDict()
        self._is_older: bool | None = None

    async def ask(self, request: Request) -> Answer:
        """Sends a request, and once more with an attestation if the node asks for one.

        Raises:
            NoAnswer: Where none came that can be believed.
        """
        if self._cluster_key is not None and not self._is_certified:
            await require_certificate(self._http, self.node, self._cluster_key)
            # Every node that has certificates also binds its responses.
            self._is_certified, self._is_older = True, False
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
        # An older node has no consistent reads, so its signature must do.
        return answer.is_proven or (answer.is_signed and await self.is_older())

    async def _probe(self) -> Answer | None:
        """Returns the node's refusal of a read, if the node does not accept this instance now.

        A node can't seal a refusal for a caller that it does not know, and an unsealed refusal
        does not prove that a write failed. So a write is sent only after a sealed response.
        """
        answer = await self._ask(_PROBE)
        if answer.is_proven:
            return None
        if answer.status in (FORBIDDEN, TOO_MANY) or answer.status >= SERVER_ERROR:
            return answer
        raise NoAnswer(f"it refused a read with {answer.error()}")

    async def _ask(self, request: Request) -> Answer:
        if nonce := self._kept_nonce():
            answer = await self._send(request, nonce)
            if answer.status != FORBIDDEN or answer.code != "unauthorized" or answer.is_proven:
                return answer
            # The node has restarted, or its nonces expire early.
            self._nonces.clear()
        return await self._send(request, await self._fetch_nonce())

    async def is_older(self) -> bool:
        """Whether the node is one that seals no refusals. Its own envelopes prove that.

        Raises:
            NoAnswer: Where that can't be found out.
        """
        if self._is_older is None:
            await self.ask(_PROBE)
        return self._is_older is True

    async def lacks(self, extensions: frozenset[str]) -> list[str]:
        """Returns those of ``extensions`` that the node's unsigned status does not list.

        Raises:
            NoAnswer: If the status can't be read.
        """
        if not extensions:
            return []
        response = await self._http.send("GET", self.node.url + "/status")
        node = response.json().get("node")
        if response.status != OK or not isinstance(node, dict):
            raise NoAnswer(f"it answered /status with {response.status}{response.label}")
        listed = node.get("protocol")
        return sorted(
            name for name in extensions if not isinstance(listed, list) or name not in listed
        )

    def _kept_nonce(self) -> str | None:
        try:
            nonce, received = self._nonces.pop()
        except IndexError:
            return None
        return nonce if time.monotonic() - received < _NONCE_SECONDS else None

    async def _fetch_nonce(self) -> str:
        response = await self._http.send("GET", self.node.url + "/nonce")
        nonce = response.json().get("nonce")
        if response.status != OK or not isinstance(nonce, str) or not nonce.isascii():
            raise NoAnswer(f"it gave no nonce, but {response.status}{response.label}")
        return nonce

    async def _send(self, request: Request, nonce: str) -> Answer:
        now = time.time()
        proof = f"NovaKMS:AppAuth:{nonce}:{self.node.wallet}:{int(now)}"
        signature = await self._keys.sign(proof)
        headers = {
            "x-app-signature": signature,
            "x-app-nonce": nonce,
            "x-app-timestamp": str(int(now)),
        }
        route = request.next_route()
        # A node accepts the body only with these headers, and repeats this in its response.
        bound = {
            "method": request.method,
            "route": route,
            "request": hashlib.sha256(signature.encode()).hexdigest(),
        }
        body = await self._seal(request, bound, now) if request.has_body else None
        request.open_attempt()
        start = time.monotonic()
        try:
            response = await self._http.send(request.method, self.node.url + route, headers, body)
        except NoAnswer as e:
            if not e.may_have_acted:
                request.settle_attempt()
            raise
        seconds = time.monotonic() - start
        try:
            answer = await self._check(request, response, signature, bound)
        except NoAnswer as e:
            raise NoAnswer(f"{e}{response.label}", is_permanent=e.is_permanent) from None
        size = len(response.body) + (len(body["encrypted_data"]) if body else 0)
        if answer.status == OK and request.is_local and size <= _MAX_TIMED_BYTES:
            self._on_latency(self.node, seconds)
        if answer.is_settled:
            request.settle_attempt()
        if answer.is_proven and answer.status == TOO_MANY:
            for write in request.writes:
                write.rate_limited()
        if answer.is_proven or answer.status == FORBIDDEN:
            self._knows_caller = answer.is_proven
        return answer

    async def _check(
        self, request: Request, response: Response, signature: str, bound: Mapping[str, str]
    ) -> Answer:
        is_signed = self._is_signed(response, signature)
        next_nonce = response.headers.get("x-kms-next-nonce")
        if is_signed and next_nonce and next_nonce.isascii():
            self._nonces.append((next_nonce, time.monotonic()))
        asked = {**bound, "status": response.status}
        if response.status != OK:
            return await self._refusal(response, asked, is_signed)
        if not is_signed:
            raise NoAnswer("its answer is not signed by its wallet")
        fields = await self._open(response.json(), asked)
        if not request.is_echoed_by(fields):
            raise NoAnswer("its answer belongs to another request")
        results = fields.get("results") if request.entries else None
        for result in results if isinstance(results, list) else ():
            if isinstance(result, dict) and result.get("status") != OK:
                result[REQUEST_ID] = response.request_id
        return Answer(OK, fields, is_proven=True, is_signed=True)

    async def _seal(self, request: Request, bound: Mapping[str, str], now: float) -> dict[str, str]:
        fields = {**request.next_attempt(), "bound": {**bound, "at_ms": int(now * 1000)}}
        text = json.dumps(fields, ensure_ascii=False)
        envelope = await self._keys.seal(self._public_key, text)
        return {
            "sender_tee_pubkey": envelope.sender.hex(),
            "nonce": envelope.nonce.hex(),
            "encrypted_data": envelope.ciphertext.hex(),
        }

    def _is_signed(self, response: Response, signature: str) -> bool:
        text = f"NovaKMS:Response:{signature}:{self.node.wallet}"
        try:
            by = eip191.signer(text, response.headers.get("x-kms-response-signature", ""))
        except ValueError:
            return False
        return by == self.node.wallet

    async def _refusal(
        self, response: Response, asked: Mapping[str, object], is_signed: bool
    ) -> Answer:
        fields, is_proven = response.json(), False
        sealed = fields.get("sealed")
        if isinstance(sealed, dict):
            # Where it can't be opened, the plain words are a hint, as they are without it.
            with contextlib.suppress(NoAnswer):
                fields, is_proven = await self._open(sealed, asked), True
        after = response.headers.get("retry-after", "")
        return Answer(
            response.status,
            {**fields, REQUEST_ID: response.request_id},
            is_proven=is_proven,
            is_signed=is_signed,
            retry_after=float(after) if after.isdecimal() else 0,
        )

    async def _open(
        self, envelope: Mapping[str, Any], asked: Mapping[str, object]
    ) -> dict[str, Any]:
        """What is in ``envelope``, if the node sealed it as the answer to just this request."""
        try:
            nonce = from_hex(str(envelope.get("nonce")))
            ciphertext = from_hex(str(envelope.get("encrypted_data")))
            # From the registry's key, whatever the envelope says.
            text = await self._keys.open(Envelope(self._public_key, nonce, ciphertext))
            fields = parse_object(text)
        except ValueError:
            raise NoAnswer("its answer is not sealed with its registered key") from None
        if "bound" not in fields:
            self._note_older(nonce, fields, asked)
            return fields
        bound = fields["bound"]
        if not isinstance(bound, dict) or any(bound.get(k) != v for k, v in asked.items()):
            raise NoAnswer("its answer belongs to another request")
        self._is_older = False
        return fields

    def _note_older(
        self, nonce: bytes, fields: Mapping[str, Any], asked: Mapping[str, object]
    ) -> None:
        """Takes an answer that is not bound, as older nodes give it; only those do.

        What this instance sealed itself has no ``app_id``: both directions have the same key.
        """
        # One step checks and records the nonce, since other threads may get the same envelope.
        mark = object()
        is_new = self._opened.setdefault(nonce, mark) is mark
        if len(self._opened) > _KEPT_ENVELOPES:
            self._opened.popitem(last=False)
        if asked["status"] != OK or "app_id" not in fields or not is_new:
            raise NoAnswer("its answer belongs to another request")
        if self._is_older is False:
            raise NoAnswer("its answer lacks 'bound', which its earlier answers had")
        self._is_older = True
