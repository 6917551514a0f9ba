"""The two forms of a request on the wire: in an envelope, or in a channel."""

from __future__ import annotations

import functools
import hashlib
import json
import re
import time
from collections import OrderedDict
from collections.abc import Awaitable, Callable, Mapping
from dataclasses import dataclass, replace
from typing import Any

from . import eip191
from .answer import OK
from .channel import Channel, Opening, Party
from .envelope import Envelope
from .grants import Grant
from .keys import AppKeys, Keys, from_hex
from .network_errors import NoAnswer
from .request import Node, Request
from .transport import Response, parse_object

_CHANNEL_ROUTE = "/kms/channel"
_NONCE = re.compile(r"[A-Za-z0-9+/=]{1,128}")
_KEPT_ENVELOPES = 100_000
_WALLET_QUESTION = "NovaKMS:WalletAddress"


class ChangedRoute(NoAnswer):
    """The node answered this request's signature, but for another path or query."""


@dataclass(frozen=True, slots=True, repr=False)
class Outgoing:
    """One attempt that is ready to be sent, and the checks of its response.

    Attributes:
        method: The HTTP method.
        route: The path and the query.
        headers: The wallet's proof.
        body: The exact bytes, since a proof may name their hash.
        is_signed: Checks the node's signature. None in a channel, whose responses have none.
        open: Returns the plaintext of a sealed body with its status, or raises ``NoAnswer``.
        needs_channels: Whether it opens or uses a channel.
    """

    method: str
    route: str
    headers: Mapping[str, str]
    body: bytes | None
    is_signed: Callable[[Response], bool] | None
    open: Callable[[Mapping[str, Any], int], Awaitable[dict[str, Any]]]
    needs_channels: bool = False


class Forms:
    """Writes one instance's requests to one node, and opens the responses.

    Attributes:
        is_native: Whether the node is one that does not bind its responses; None while unknown.
    """

    def __init__(self, node: Node, keys: Keys) -> None:
        self._node = Party(node.wallet, bytes.fromhex(node.public_key))
        self._keys = keys
        self.is_native: bool | None = None
        # A native node's envelopes don't say which request they answer: none counts twice.
        self._opened: OrderedDict[bytes, object] = OrderedDict()

    async def in_envelope(self, request: Request, nonce: str, grant: Grant | None) -> Outgoing:
        """Returns the next attempt of ``request`` in the form that every node accepts."""
        now = time.time()
        text = f"NovaKMS:AppAuth:{nonce}:{self._node.wallet}:{int(now)}"
        signature = await self._sign(text, grant)
        route = request.next_route()
        # A node accepts the body only with these headers, and repeats this in its response.
        bound = _bound(request.method, route, signature)
        body = None
        if request.has_body:
            fields = {**request.next_attempt(), "bound": {**bound, "at_ms": int(now * 1000)}}
            body = _body(await self._seal(fields))
        is_signed = functools.partial(self._is_signed, signature)
        opens = functools.partial(self._open_envelope, bound, must_be_bound=bool(grant))
        headers = _headers(signature, nonce, now)
        return _as_holder(Outgoing(request.method, route, headers, body, is_signed, opens), grant)

    async def opening(
        self, nonce: str, grant: Grant | None
    ) -> tuple[Outgoing, Callable[[Mapping[str, Any]], Channel]]:
        """Returns the request that opens a channel, and the function that takes its response."""
        opening, wallet, now = Opening(), await self._wallet(), time.time()
        bound = {"method": "POST", "route": _CHANNEL_ROUTE, "at_ms": int(now * 1000)}
        envelope = await self._seal({**opening.fields(), "bound": {**bound, "signer": wallet}})
        body = _body(envelope)
        digest = hashlib.sha256(body).digest()
        route = f"{_CHANNEL_ROUTE}?digest={digest.hex()}"
        signature = await self._prove(nonce, now, "POST", route, grant)
        # Every node that has channels binds its responses.
        opens = functools.partial(
            self._open_envelope, _bound("POST", route, signature), must_be_bound=True
        )
        is_signed = functools.partial(self._is_signed, signature)
        headers = {**_headers(signature, nonce, now), "x-app-wallet": wallet}
        outgoing = Outgoing("POST", route, headers, body, is_signed, opens, needs_channels=True)
        caller = Party(wallet, envelope.sender)
        return _as_holder(outgoing, grant), functools.partial(
            opening.finish, caller, self._node, digest
        )

    async def in_channel(
        self, request: Request, nonce: str, channel: Channel, grant: Grant | None = None
    ) -> Outgoing:
        """Returns the next attempt of ``request`` with nothing but its method and path in plain."""
        now, method = time.time(), request.method if request.has_body else "POST"
        fields = request.next_attempt() if request.has_body else {"route": request.read_route()}
        context = f"request:{method}:{request.path}:{nonce}:{int(now)}"
        body = _json({"in_channel": channel.seal(context, _json(fields))})
        digest = hashlib.sha256(body).hexdigest()
        route = f"{request.path}?digest={digest}&channel={channel.ticket}"
        signature = await self._prove(nonce, now, method, route, grant)
        headers = {**_headers(signature, nonce, now), "x-app-wallet": channel.wallet}

        async def opens(sealed: Mapping[str, Any], status: int) -> dict[str, Any]:
            try:
                context = f"response:{status}:{digest}"
                return parse_object(channel.open(context, str(sealed.get("in_channel"))))
            except ValueError:
                raise NoAnswer("its answer is not sealed for this request in the channel") from None

        outgoing = Outgoing(method, route, headers, body, None, opens, needs_channels=True)
        return _as_holder(outgoing, grant)

    async def _prove(
        self, nonce: str, now: float, method: str, route: str, grant: Grant | None
    ) -> str:
        # With any other nonce, a front could make the text a proof of a request that it chose.
        if not _NONCE.fullmatch(nonce):
            raise NoAnswer("its nonce is not Base64", may_have_acted=False)
        text = f"NovaKMS:ChannelAuth:{nonce}:{self._node.wallet}:{int(now)}:{method}:{route}"
        return await self._sign(text, grant)

    async def _sign(self, text: str, grant: Grant | None) -> str:
        # A front can remove the grant's header, but no node takes this text for the signer's own.
        return await self._keys.sign(f"NovaKMS:GrantAuth:{grant.id}:{text}" if grant else text)

    async def _wallet(self) -> str:
        """Returns the caller's address. ``Keys`` has no method for it, but a signature shows it."""
        if type(self._keys) is AppKeys:
            return self._keys.address
        signature = await self._keys.sign(_WALLET_QUESTION)
        try:
            return eip191.signer(_WALLET_QUESTION, signature)
        except ValueError:
            message = "this instance's keys did not return a valid EIP-191 signature"
            raise NoAnswer(message, may_have_acted=False) from None

    async def _seal(self, fields: Mapping[str, Any]) -> Envelope:
        return await self._keys.seal(self._node.public_key, json.dumps(fields, ensure_ascii=False))

    def _is_signed(self, signature: str, response: Response) -> bool:
        text = f"NovaKMS:Response:{signature}:{self._node.wallet}"
        try:
            by = eip191.signer(text, response.headers.get("x-kms-response-signature", ""))
        except ValueError:
            return False
        return by == self._node.wallet

    async def _open_envelope(
        self,
        request: Mapping[str, str],
        envelope: Mapping[str, Any],
        status: int,
        *,
        must_be_bound: bool = False,
    ) -> dict[str, Any]:
        """What is in ``envelope``, if the node sealed it as the answer to just this request."""
        try:
            nonce = from_hex(str(envelope.get("nonce")))
            ciphertext = from_hex(str(envelope.get("encrypted_data")))
            # From the registry's key, whatever the envelope says.
            text = await self._keys.open(Envelope(self._node.public_key, nonce, ciphertext))
            fields = parse_object(text)
        except ValueError:
            raise NoAnswer("its answer is not sealed with its registered key") from None
        if "bound" not in fields and not must_be_bound:
            self._note_native(nonce, fields, status)
            return fields
        bound, asked = fields.get("bound"), {**request, "status": status}
        is_own = isinstance(bound, dict) and bound.get("request") == request["request"]
        if is_own and fields["bound"].get("route") != request["route"]:
            raise ChangedRoute(
                "its answer belongs to another request, whose path or query differs; "
                "check that no proxy sorts or changes them"
            )
        if not isinstance(bound, dict) or any(bound.get(k) != v for k, v in asked.items()):
            raise NoAnswer("its answer belongs to another request")
        self.is_native = False
        return fields

    def _note_native(self, nonce: bytes, fields: Mapping[str, Any], status: int) -> None:
        """Takes an answer that is not bound, as native nodes give it; only those do.

        What this instance sealed itself has no ``app_id``: both directions have the same key.
        """
        # One step checks and records the nonce, since other threads may get the same envelope.
        mark = object()
        is_new = self._opened.setdefault(nonce, mark) is mark
        if len(self._opened) > _KEPT_ENVELOPES:
            self._opened.popitem(last=False)
        if status != OK or "app_id" not in fields or not is_new:
            raise NoAnswer("its answer belongs to another request")
        if self.is_native is False:
            raise NoAnswer("its answer lacks 'bound', which its earlier answers had")
        self.is_native = True


def _as_holder(outgoing: Outgoing, grant: Grant | None) -> Outgoing:
    """Adds any grant to a request, and the check that the response names it."""
    if grant is None:
        return outgoing

    async def opens(sealed: Mapping[str, Any], status: int) -> dict[str, Any]:
        fields = await outgoing.open(sealed, status)
        bound = fields.get("bound")
        if not isinstance(bound, dict) or bound.get("grant") != grant.id:
            raise NoAnswer("its response does not name this client's grant")
        return fields

    headers = {"x-app-wallet": grant.holder[0], **outgoing.headers, "x-app-grant": grant.token}
    return replace(outgoing, headers=headers, open=opens)


def _bound(method: str, route: str, signature: str) -> dict[str, str]:
    request = hashlib.sha256(signature.encode()).hexdigest()
    return {"method": method, "route": route, "request": request}


def _headers(signature: str, nonce: str, now: float) -> dict[str, str]:
    return {"x-app-signature": signature, "x-app-nonce": nonce, "x-app-timestamp": str(int(now))}


def _body(envelope: Envelope) -> bytes:
    names = ("sender_tee_pubkey", "nonce", "encrypted_data")
    return _json({name: part.hex() for name, part in zip(names, envelope, strict=True)})


def _json(fields: Mapping[str, Any]) -> bytes:
    return json.dumps(fields, ensure_ascii=False, separators=(",", ":")).encode()
