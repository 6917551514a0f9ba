"""Encrypts and decrypts as the holder of a grant, who gets only the keys of single messages."""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, ClassVar, cast

from .batches import successes
from .encryption import DataKey, Header, seal
from .errors import InvalidCiphertext, KeyErased, KeyMissing, NotGranted, NovaKmsError, Refused
from .generations import check_generation, generations_of
from .messages import BATCHES_AT_ONCE, Message, MessageCipher
from .operations import Operation, Response, derived_key, malformed
from .policy import Policy
from .request import MESSAGE_KEY, Deadline, Request
from .rows import RowResult

_OF_THE_ROW = {"key_erased": KeyErased, "key_missing": KeyMissing}


@dataclass(frozen=True)
class _MessageKey:
    """Asks for the key of a ciphertext, or for that of a new message with the node's salt."""

    op: ClassVar[str] = "message_key"
    header: Header
    policy: Policy | None
    is_new: bool

    def request(self) -> Request:
        # A new message's own salt depends on its content. The node repeats it as "nonce", so that
        # processes that resume from one memory image accept no key for two plaintexts.
        echo = "nonce" if self.is_new else "salt"
        fields: dict[str, Any] = {echo: self.header.salt.hex()}
        fields["generation"] = self.header.generation
        if self.header.erasable_key is not None:
            fields["erasable_key"] = self.header.erasable_key
        if self.policy is not None:
            fields["policy"] = self.policy.to_request()
        return Request("POST", MESSAGE_KEY, fields, echo, self.policy.hash if self.policy else None)

    def result(self, response: Response) -> Response:
        if not re.fullmatch("[0-9a-f]{64}", str((response or {}).get("salt"))):
            raise malformed("salt")
        return response


class HolderCipher(MessageCipher):
    """The node chooses each new message's salt and generation, and applies any erasable key."""

    async def encrypt(
        self, generation: int | None, messages: Sequence[Message], deadline: Deadline | None = None
    ) -> list[RowResult]:
        if generation is not None:
            check_generation("generation", generation)
        known = self._latest.note([]) if generation is None else generation
        headers = [message.header._replace(generation=known) for message in messages]
        responses = await self._fetch(headers, deadline or self._new_deadline(), is_new=True)
        keys = successes([r for r in responses if not isinstance(r, (KeyErased, KeyMissing))])
        self._latest.note(keys)
        if generation is not None and any(generations_of(r).generation != known for r in keys):
            raise NotGranted(
                "a holder encrypts only in the latest generation; leave out 'generation'"
            )
        return [
            r if isinstance(r, NovaKmsError) else self._apply(seal, r, _chosen(r, m.header), m)
            for r, m in zip(responses, messages, strict=True)
        ]

    def _open(self, message: Message, response: Any) -> RowResult:
        is_of_row = isinstance(response, (KeyErased, KeyMissing))
        return response if is_of_row else super()._open(message, response)

    def _apply(
        self,
        cipher: Callable[[bytes, Header, memoryview, bytes], bytes],
        response: Response,
        header: Header,
        message: Message,
    ) -> RowResult:
        key = derived_key(response)
        if len(key) != DataKey.BYTES:
            raise malformed("key")
        try:
            return cipher(DataKey(key), header, message.data, message.associated_data)
        except InvalidCiphertext as e:
            return InvalidCiphertext(str(e))

    async def _fetch(
        self, headers: Sequence[Header], deadline: Deadline, *, is_new: bool = False
    ) -> list[Any]:
        if any(header.format == 1 for header in headers):
            raise NotGranted("no grant decrypts format 1; have the app reencrypt the data first")
        operations = [cast("Operation", _MessageKey(h, self._policy, is_new)) for h in headers]
        return [
            _OF_THE_ROW[r.code](str(r)) if isinstance(r, Refused) and r.code in _OF_THE_ROW else r
            for r in await self._batches.run(operations, deadline, BATCHES_AT_ONCE)
        ]


def _chosen(response: Any, header: Header) -> Header:
    salt = bytes.fromhex(response["salt"])
    return header._replace(generation=generations_of(response).generation, salt=salt)
