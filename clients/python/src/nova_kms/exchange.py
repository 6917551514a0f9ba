"""One request to one node: its proof and its envelope, and the checks of the answer."""

from __future__ import annotations

import contextlib
import dataclasses
import hashlib
import json
import time
from collections import OrderedDict, deque
from collections.abc import Mapping
from typing import Any

from . import eip191
from .answer import ATTESTATION_REQUIRED, FORBIDDEN, OK, Answer
from .envelope import Envelope
from .keys import Keys, attestation_of, from_hex
from .pin import require_certificate
from .request import PROBE_PATH, Node, Request
from .transport import Http, NoAnswer, Response, parse_object

_KEPT_NONCES = 64
_KEPT_ENVELOPES = 100_000
_NO_ENCLAVE = (
    "the key's policy needs an attestation, which only keys in an enclave can give; use "
    "CapsuleKeys, or unset NOVA_KMS_CLIENT_WALLET_KEY_FILE and NOVA_KMS_CLIENT_TEE_KEY_FILE"
)


class NodeClient:
    """An instance of an app that calls one node."""

    def __init__(self, node: Node, keys: Keys, http: Http, cluster_key: str | None = None) -> None:
        self.node = node
        self._cluster_key = cluster_key
        self._is_certified = False
        self._public_key = bytes.fromhex(node.public_key)
        self._keys = keys
        self._http = http
        # Each answer brings one for a later request. They end by time: the latest goes first.
        self._nonces: deque[str] = deque(maxlen=_KEPT_NONCES)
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
            self._is_certified = True
        answer = await self._ask(request)
        if not answer.is_proven or answer.status == OK or answer.code != ATTESTATION_REQUIRED:
            return answer
        attestation = await attestation_of(self._keys)
        if attestation is None:
            return dataclasses.replace(answer, fields={**answer.fields, "message": _NO_ENCLAVE})
        fields = {**request.fields, "attestation": dict(attestation)}
        return await self._ask(dataclasses.replace(request, fields=fields))

    async def _ask(self, request: Request) -> Answer:
        if nonce := self._kept_nonce():
            answer = await self._send(request, nonce)
            if answer.status != FORBIDDEN or answer.code != "unauthorized" or answer.is_proven:
                return answer
            # The nonce was too old, or the node has restarted.
        return await self._send(request, await self._fetch_nonce())

    async def is_older(self) -> bool:
        """Whether the node is one that seals no refusals. Its own envelopes prove that.

        Raises:
            NoAnswer: Where that can't be found out.
        """
        if self._is_older is None:
            fields = {"path": PROBE_PATH, "context": "", "length": 32}
            await self.ask(Request("POST", "/kms/derive", fields, "path"))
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
            raise NoAnswer(f"it answered /status with {response.status}", may_have_acted=False)
        listed = node.get("protocol")
        return sorted(
            name for name in extensions if not isinstance(listed, list) or name not in listed
        )

    def _kept_nonce(self) -> str | None:
        try:
            return self._nonces.pop()
        except IndexError:
            return None

    async def _fetch_nonce(self) -> str:
        try:
            response = await self._http.send("GET", self.node.url + "/nonce")
        except NoAnswer as e:
            raise NoAnswer(str(e), may_have_acted=False, is_permanent=e.is_permanent) from None
        nonce = response.json().get("nonce")
        if response.status != OK or not isinstance(nonce, str) or not nonce.isascii():
            message = f"it gave no nonce, but {response.status}"
            raise NoAnswer(message, may_have_acted=False)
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
        body = await self._seal(request, now) if request.has_body else None
        url = self.node.url + request.route
        response = await self._http.send(request.method, url, headers, body)

        is_signed = self._is_signed(response, signature)
        next_nonce = response.headers.get("x-kms-next-nonce")
        if is_signed and next_nonce and next_nonce.isascii():
            self._nonces.append(next_nonce)
        asked = {
            "method": request.method,
            "route": request.route,
            "status": response.status,
            "request": hashlib.sha256(signature.encode()).hexdigest(),
        }
        if response.status != OK:
            return await self._refusal(response, asked, is_signed)
        if not is_signed:
            raise NoAnswer("its answer is not signed by its wallet")
        fields = await self._open(response.json(), asked)
        if not request.is_echoed_by(fields):
            raise NoAnswer("its answer belongs to another request")
        return Answer(OK, fields, is_proven=True, is_signed=True)

    async def _seal(self, request: Request, now: float) -> dict[str, str]:
        # Which route the body is for, and when: a node takes it for no other.
        bound = {"method": request.method, "route": request.route, "at_ms": int(now * 1000)}
        text = json.dumps({**request.next_attempt(), "bound": bound}, ensure_ascii=False)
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
            fields,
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
