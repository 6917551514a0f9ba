"""Encrypts or decrypts the messages of one call, whose keys it fetches in batches."""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple

from .answer import UNKNOWN_GENERATION
from .batches import Batches, successes
from .encryption import Header, associated_bytes, ciphertext_view, plaintext_view, seal, unseal
from .erasable import ErasableKeys, check_name, seed_of
from .errors import GenerationRetired, InvalidCiphertext, KeyErased, KeyMissing, Refused
from .generations import MAX_GENERATION, check_generation
from .latest import LatestKeys
from .operations import Derive, Response, derived_key
from .policy import Policy
from .request import Deadline
from .rows import Row, RowResult
from .values import Value

# The node works on one batch while the client works on another. Other calls keep half of the slots.
BATCHES_AT_ONCE = 4


class Message(NamedTuple):
    """A row whose arguments were checked."""

    header: Header
    data: memoryview
    associated_data: bytes


def to_encrypt(row: Row) -> Message:
    """Checks a plaintext's arguments, and gives it a new salt."""
    data, associated = plaintext_view(row.data), associated_bytes(row.associated_data)
    name = None if row.erasable_key is None else check_name(row.erasable_key)
    return Message(Header.new(data, associated, name), data, associated)


def to_decrypt(min_generation: int, row: Row) -> Message | InvalidCiphertext:
    """Checks a ciphertext's arguments. An unacceptable header is a result, and is not raised."""
    data, associated = ciphertext_view(row.data), associated_bytes(row.associated_data)
    try:
        header = Header.read(data, row.erasable_key)
    except InvalidCiphertext as e:
        return e.with_traceback(None)
    if header.generation < min_generation:
        return InvalidCiphertext(
            f"the ciphertext has generation {header.generation}, but at least {min_generation} is "
            "required"
        )
    if row.erasable_key is not None:
        check_name(row.erasable_key)
    return Message(header, data, associated)


class _WholeResponse(Derive):
    """A derivation whose result is the response, which also names the latest generation."""

    def result(self, response: Response) -> Any:
        return response


class MessageCipher:
    """Serves one call, during which it reads each erasable key once.

    Its methods return the errors that belong to one message, and raise all others.
    """

    def __init__(
        self,
        batches: Batches,
        erasable: ErasableKeys,
        latest: LatestKeys,
        policy: Policy | None,
        new_deadline: Callable[[], Deadline],
    ) -> None:
        self._batches = batches
        self._erasable = erasable
        self._latest = latest
        self._policy = policy
        self._new_deadline = new_deadline
        self._stored: dict[str, Value | None] = {}

    async def encrypt(
        self, generation: int | None, messages: Sequence[Message], deadline: Deadline | None = None
    ) -> list[RowResult]:
        """Encrypts in ``generation``, or else in the latest one."""
        end = deadline or self._new_deadline()
        headers = [message.header for message in messages]

        async def fetch(number: int) -> list[Response]:
            headers[:] = [Header(h.format, number, h.salt, h.erasable_key) for h in headers]
            return successes(await self._fetch(headers, end))

        responses = await (
            self._latest.derive(fetch, end) if generation is None else fetch(generation)
        )
        return [
            self._apply(seal, response, header, message)
            for response, header, message in zip(responses, headers, messages, strict=True)
        ]

    async def decrypt(self, messages: Sequence[Message | InvalidCiphertext]) -> list[RowResult]:
        """Decrypts each message with the format and the generation that it names."""
        headers = [message.header for message in messages if isinstance(message, Message)]
        responses = iter(await self._fetch(headers, self._new_deadline()))
        return [self._open(m, next(responses)) if isinstance(m, Message) else m for m in messages]

    async def reencrypt(
        self, generation: int | None, messages: Sequence[Message | InvalidCiphertext]
    ) -> list[RowResult]:
        """Moves each ciphertext to ``generation``, or else to the latest, unless it is there."""
        deadline = self._new_deadline()
        early: list[Any] = []
        if generation is None:
            headers = [message.header for message in messages if isinstance(message, Message)]
            # An erasable key needs a majority, which a current ciphertext does not.
            is_plain = all(header.erasable_key is None for header in headers)
            if len(messages) == 1 and is_plain and self._latest.is_stale():
                # The response with the key names the latest generation, which saves asking for it.
                early = await self._fetch(headers, deadline)
            if early and not isinstance(early[0], Exception):
                latest = self._latest.note(early)
            else:
                used = (header.generation for header in headers if header.format != 1)
                latest = await self._latest.above(used, deadline)
            # A generation beyond the latest may be damage, which only decryption shows.
            current = range(latest, latest + 1)
        else:
            current = range(check_generation("generation", generation), MAX_GENERATION + 1)
        results: dict[int, RowResult] = {}
        old: dict[int, Message] = {}
        for index, message in enumerate(messages):
            if not isinstance(message, Message):
                results[index] = message
            elif message.header.format != 1 and message.header.generation in current:
                results[index] = bytes(message.data)
            else:
                old[index] = message
        needed = [message.header for message in old.values()]
        responses = early if early and needed else await self._fetch(needed, deadline)
        if generation is None:
            self._latest.note(r for r in responses if not isinstance(r, Exception))
        for (index, message), response in zip(old.items(), responses, strict=True):
            results[index] = self._open(message, response)
        plain = {
            index: to_encrypt(Row(opened, message.associated_data, message.header.erasable_key))
            for index, message in old.items()
            if isinstance(opened := results[index], bytes)
        }
        sealed = await self.encrypt(generation, list(plain.values()), deadline)
        results.update(zip(plain, sealed, strict=True))
        return [results[index] for index in range(len(messages))]

    def _open(self, message: Message, response: Any) -> RowResult:
        if isinstance(response, GenerationRetired):
            return GenerationRetired(str(response))
        if isinstance(response, Refused) and response.code == UNKNOWN_GENERATION:
            return Refused(
                f"the ciphertext names generation {message.header.generation}, which the cluster "
                f"does not have; it is damaged, or belongs to another cluster ({response})",
                UNKNOWN_GENERATION,
            )
        if isinstance(response, Exception):
            raise response
        return self._apply(unseal, response, message.header, message)

    def _apply(
        self,
        cipher: Callable[[bytes, Header, memoryview, bytes], bytes],
        response: Response,
        header: Header,
        message: Message,
    ) -> RowResult:
        key, name = derived_key(response), header.erasable_key
        try:
            seed = b"" if name is None else seed_of(name, self._stored[name])
            return cipher(key + seed, header, message.data, message.associated_data)
        except (InvalidCiphertext, KeyErased, KeyMissing) as e:
            return type(e)(str(e))

    async def _fetch(self, headers: Sequence[Header], deadline: Deadline) -> list[Any]:
        """Reads the new erasable keys, and returns each derivation's response or error."""
        named = dict.fromkeys(header.erasable_key for header in headers)
        names = [name for name in named if name is not None and name not in self._stored]
        keys = [(header.path, header.generation) for header in headers]
        derivations = {
            key: _WholeResponse(key[0], policy=self._policy, generation=key[1]) for key in keys
        }
        reads = map(self._erasable.read_operation, names)
        results = await self._batches.run(
            [*reads, *derivations.values()], deadline, BATCHES_AT_ONCE
        )
        self._stored.update(zip(names, successes(results[: len(names)]), strict=True))
        responses = dict(zip(derivations, results[len(names) :], strict=True))
        return [responses[key] for key in keys]
