"""The client for asyncio."""

from __future__ import annotations

import contextlib
import functools
import json
import os
import re
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from datetime import timedelta
from types import TracebackType
from typing import TYPE_CHECKING, Any, Literal, overload

from .batches import Batches, BatchResult, successes
from .budgets import usage_of, usage_request
from .capsule import Capsule
from .channel import PostQuantum
from .cluster import Cluster, Directory, Listed
from .encryption import is_secret_with_policy
from .erasable import ErasableKeys
from .errors import (
    InvalidCiphertext,
    Refused,
    SecretNotSet,
    Unavailable,
    Undecided,
    UnexpectedKey,
)
from .ethereum import ChecksumAddress, checksummed, prefixed, read_address
from .foreign import ForeignDirectory, ForeignKeys
from .generations import check_generation
from .grants import Grant, issue_request
from .held_grant import GrantSource, pin_of
from .holder_messages import HolderCipher
from .keys import CAPSULE_URL, AppKeys, CapsuleKeys, Keys
from .latest import LatestKeys
from .listing import MAX_PAGE_SIZE, AsyncKeyIterator
from .messages import MessageCipher, to_decrypt, to_encrypt
from .operations import (
    Algorithm,
    Delete,
    Derive,
    Get,
    GetPublicKey,
    Operation,
    Put,
    Sign,
    WriteConcern,
    malformed,
    seconds,
)
from .policy import Policy, PolicyLike, as_policy
from .privacy import methods_hide_frames, stays_in_process
from .registry import Registry
from .request import Deadline, DefaultTimeout, Node, Request, Way
from .rows import Row, RowResult, map_rows, only
from .runtime import PerProcess, Session, sleep
from .settings import Settings
from .signing_keys import (
    KEY_CLASSES,
    Ed25519Key,
    MLDSA65Key,
    MLDSA87Key,
    P256Key,
    P384Key,
    SigningKey,
    base58,
)
from .snapshots import methods_snapshot_arguments
from .transport import Http
from .values import BudgetUsage, KeyList, PublicKey, Signature, Value, Written

if TYPE_CHECKING:
    from .account import KmsAccount

DEFAULT_TIMEOUT: float = DefaultTimeout(30)
SECRETS = "nova-kms/secrets/"
ADMINS = "nova-kms/admins"

_SECRET_NAME = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}")
_FIRST_POLL = 0.25
_LONGEST_POLL = 2.0


@stays_in_process
@methods_snapshot_arguments
@methods_hide_frames
class AsyncNovaKms:
    """The client for asyncio: the methods of :class:`nova_kms.NovaKms`, to be awaited.

    It may be used by many tasks of one event loop at once. A method copies its mutable arguments
    when it is called, so the caller may reuse them before it awaits the result.
    """

    def __init__(
        self, way: Way, timeout: float = DEFAULT_TIMEOUT, generation: int | None = None
    ) -> None:
        """Use :meth:`nodes` or :meth:`capsule`."""
        self._way = way
        self._timeout = seconds("timeout", timeout)
        self._generation = generation
        self._batches = Batches(way, generation)
        self._latest = LatestKeys(way)
        self._erasable = ErasableKeys(way)
        self._sessions = PerProcess(Session)

    @classmethod
    def nodes(
        cls,
        nodes: Sequence[Node] | Directory,
        keys: Keys | None = None,
        *,
        ca: str | os.PathLike[str] | None = None,
        cluster_key: str | None = None,
        fallback_nodes: Iterable[str] | None = None,
        post_quantum: PostQuantum | None = None,
        grant: GrantSource | None = None,
        timeout: float = DEFAULT_TIMEOUT,
    ) -> AsyncNovaKms:
        """As :meth:`nova_kms.NovaKms.nodes`."""
        settings, http = Settings(os.environ), Http(ca)
        held = settings.grant(grant)
        pin = settings.pin(cluster_key, is_required=isinstance(nodes, Registry) and not held)
        urls = None if fallback_nodes is None else list(_several("fallback_nodes", fallback_nodes))
        directory = Listed(nodes) if isinstance(nodes, Sequence) else nodes
        if type(directory) is Registry:
            directory = settings.with_fallback(directory, http, pin_of(pin, held), urls)
        elif urls:
            raise ValueError("fallback_nodes stand in for a Registry, so 'nodes' must be one")
        elif type(directory) is not Listed:
            directory = ForeignDirectory(directory)
        if keys is not None and type(keys) not in (AppKeys, CapsuleKeys):
            keys = ForeignKeys(keys)
        mode = settings.post_quantum(post_quantum)
        return cls(
            Cluster(directory, keys or CapsuleKeys(), http, pin, mode, held=held),
            timeout,
            settings.generation(),
        )

    @classmethod
    def capsule(
        cls,
        url: str = CAPSULE_URL,
        *,
        trusts_absence: bool = False,
        timeout: float = DEFAULT_TIMEOUT,
    ) -> AsyncNovaKms:
        """As :meth:`nova_kms.NovaKms.capsule`."""
        Settings(os.environ).check_capsule_mode()
        return cls(Capsule(url, trusts_absence=trusts_absence), timeout)

    @classmethod
    def configured(
        cls, environment: Mapping[str, str] | None = None, *, grant: GrantSource | None = None
    ) -> AsyncNovaKms:
        """As :meth:`nova_kms.NovaKms.configured`."""
        settings = Settings(os.environ if environment is None else environment)
        return cls(
            settings.way(grant), settings.timeout() or DEFAULT_TIMEOUT, settings.generation()
        )

    async def close(self) -> None:
        """As :meth:`nova_kms.NovaKms.close`."""
        if session := self._sessions.pop():
            session.close()
        await self._way.close()

    async def __aenter__(self) -> AsyncNovaKms:
        return self

    async def __aexit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        await self.close()

    async def derive(
        self,
        path: str,
        context: str = "",
        length: int = 32,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> bytes:
        """As :meth:`nova_kms.NovaKms.derive`."""
        derive = Derive(path, context, length, policy=policy, generation=generation)
        return derive.result(await self._ask(derive.request(), timeout))

    async def latest_generation(self, *, timeout: float | None = None) -> int:
        """As :meth:`nova_kms.NovaKms.latest_generation`."""
        with self._call(timeout) as deadline:
            return await self._latest.ask(deadline)

    async def encrypt(
        self,
        plaintext: bytes,
        associated_data: bytes | str = b"",
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        format: int | None = None,  # noqa: A002
        erasable_key: str | None = None,
        timeout: float | None = None,
    ) -> bytes:
        """As :meth:`nova_kms.NovaKms.encrypt`."""
        if format not in (None, 2):
            raise ValueError(
                "only format 2 is written, because a removed instance can decrypt later data of "
                "format 1; leave out 'format'"
            )
        message = to_encrypt(Row(plaintext, associated_data, erasable_key))
        with self._cipher(policy, timeout) as cipher:
            return only(await cipher.encrypt(generation, [message]))

    async def decrypt(
        self,
        ciphertext: bytes,
        associated_data: bytes | str = b"",
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        erasable_key: str | None = None,
        timeout: float | None = None,
    ) -> bytes:
        """As :meth:`nova_kms.NovaKms.decrypt`."""
        row = Row(ciphertext, associated_data, erasable_key)
        message = to_decrypt(check_generation("min_generation", min_generation), row)
        with self._cipher(policy, timeout) as cipher:
            return only(await cipher.decrypt([message]))

    @overload
    async def encrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        return_errors: Literal[False] = False,
        timeout: float | None = None,
    ) -> list[bytes]: ...

    @overload
    async def encrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        return_errors: bool,
        timeout: float | None = None,
    ) -> list[RowResult]: ...

    async def encrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        return_errors: bool = False,
        timeout: float | None = None,
    ) -> Sequence[RowResult]:
        """As :meth:`nova_kms.NovaKms.encrypt_many`."""
        with self._cipher(policy, timeout) as cipher:
            encrypt = functools.partial(cipher.encrypt, generation)
            return await map_rows(rows, to_encrypt, encrypt, return_errors)

    @overload
    async def decrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        return_errors: Literal[False] = False,
        timeout: float | None = None,
    ) -> list[bytes]: ...

    @overload
    async def decrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        return_errors: bool,
        timeout: float | None = None,
    ) -> list[RowResult]: ...

    async def decrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        return_errors: bool = False,
        timeout: float | None = None,
    ) -> Sequence[RowResult]:
        """As :meth:`nova_kms.NovaKms.decrypt_many`."""
        check = functools.partial(to_decrypt, check_generation("min_generation", min_generation))
        with self._cipher(policy, timeout) as cipher:
            return await map_rows(rows, check, cipher.decrypt, return_errors)

    async def reencrypt(
        self,
        ciphertext: bytes,
        associated_data: bytes | str = b"",
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        generation: int | None = None,
        erasable_key: str | None = None,
        timeout: float | None = None,
    ) -> bytes:
        """As :meth:`nova_kms.NovaKms.reencrypt`."""
        row = Row(ciphertext, associated_data, erasable_key)
        message = to_decrypt(check_generation("min_generation", min_generation), row)
        with self._cipher(policy, timeout) as cipher:
            return only(await cipher.reencrypt(generation, [message]))

    @overload
    async def reencrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        generation: int | None = None,
        return_errors: Literal[False] = False,
        timeout: float | None = None,
    ) -> list[bytes]: ...

    @overload
    async def reencrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        generation: int | None = None,
        return_errors: bool,
        timeout: float | None = None,
    ) -> list[RowResult]: ...

    async def reencrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        generation: int | None = None,
        return_errors: bool = False,
        timeout: float | None = None,
    ) -> Sequence[RowResult]:
        """As :meth:`nova_kms.NovaKms.reencrypt_many`."""
        check = functools.partial(to_decrypt, check_generation("min_generation", min_generation))
        with self._cipher(policy, timeout) as cipher:
            reencrypt = functools.partial(cipher.reencrypt, generation)
            return await map_rows(rows, check, reencrypt, return_errors)

    async def create_erasable_key(self, name: str, *, timeout: float | None = None) -> None:
        """As :meth:`nova_kms.NovaKms.create_erasable_key`."""
        with self._call(timeout) as deadline:
            await self._erasable.create(name, deadline)

    async def erase_key(self, name: str, *, timeout: float | None = None) -> None:
        """As :meth:`nova_kms.NovaKms.erase_key`."""
        with self._call(timeout) as deadline:
            await self._erasable.erase(name, deadline)

    async def get(
        self, key: str, *, consistent: bool | None = None, timeout: float | None = None
    ) -> Value | None:
        """As :meth:`nova_kms.NovaKms.get`."""
        get = Get(key, consistent=consistent)
        return get.result(await self._ask(get.request(), timeout))

    async def put(
        self,
        key: str,
        value: bytes,
        *,
        ttl: timedelta | float | None = None,
        if_absent: bool = False,
        if_version: str | None = None,
        id: str | None = None,  # noqa: A002
        write_concern: WriteConcern | None = None,
        timeout: float | None = None,
    ) -> Written:
        """As :meth:`nova_kms.NovaKms.put`."""
        put = Put(
            key,
            value,
            ttl=ttl,
            if_absent=if_absent,
            if_version=if_version,
            id=id,
            write_concern=write_concern,
        )
        return put.result(await self._ask(put.request(), timeout))

    async def delete(
        self,
        key: str,
        *,
        if_version: str | None = None,
        id: str | None = None,  # noqa: A002
        write_concern: WriteConcern | None = None,
        timeout: float | None = None,
    ) -> bool:
        """As :meth:`nova_kms.NovaKms.delete`."""
        delete = Delete(key, if_version=if_version, id=id, write_concern=write_concern)
        return delete.result(await self._ask(delete.request(), timeout))

    async def keys(
        self,
        prefix: str = "",
        *,
        include_reserved: bool | None = None,
        consistent: bool | None = None,
        timeout: float | None = None,
    ) -> KeyList:
        """As :meth:`nova_kms.NovaKms.keys`."""
        with self._call(timeout) as deadline:
            ask = functools.partial(self._way.ask, deadline=deadline)
            pages = AsyncKeyIterator(
                ask, prefix, MAX_PAGE_SIZE, include_reserved=include_reserved, consistent=consistent
            )
            keys = KeyList([key async for key in pages])
        keys.is_complete = pages.is_complete
        return keys

    def iter_keys(
        self,
        prefix: str = "",
        *,
        page_size: int = 1000,
        include_reserved: bool | None = None,
        consistent: bool | None = None,
        timeout: float | None = None,
    ) -> AsyncKeyIterator:
        """As :meth:`nova_kms.NovaKms.iter_keys`, for ``async for``."""
        ask = functools.partial(self._ask, timeout=timeout)
        return AsyncKeyIterator(
            ask, prefix, page_size, include_reserved=include_reserved, consistent=consistent
        )

    async def batch(
        self, operations: Iterable[Operation], *, timeout: float | None = None
    ) -> list[BatchResult]:
        """As :meth:`nova_kms.NovaKms.batch`."""
        with self._call(timeout) as deadline:
            return await self._batches.run(list(operations), deadline)

    async def get_many(
        self, keys: Iterable[str], *, consistent: bool | None = None, timeout: float | None = None
    ) -> dict[str, Value | None]:
        """As :meth:`nova_kms.NovaKms.get_many`."""
        gets = [Get(key, consistent=consistent) for key in dict.fromkeys(_several("keys", keys))]
        results = successes(await self.batch(gets, timeout=timeout))
        return dict(zip((get.key for get in gets), results, strict=True))

    async def put_many(
        self,
        values: Mapping[str, bytes],
        *,
        ttl: timedelta | float | None = None,
        timeout: float | None = None,
    ) -> dict[str, Written]:
        """As :meth:`nova_kms.NovaKms.put_many`."""
        puts = [Put(key, value, ttl=ttl) for key, value in values.items()]
        results = successes(await self.batch(puts, timeout=timeout))
        return dict(zip((put.key for put in puts), results, strict=True))

    async def secret(
        self,
        name: str,
        *,
        policy: PolicyLike | None = None,
        wait: timedelta | float | None = None,
        consistent: bool | None = None,
        timeout: float | None = None,
    ) -> Value:
        """As :meth:`nova_kms.NovaKms.secret`."""
        key, session, readers = secret_key(name), self._sessions.get(), as_policy(policy)
        end, pause = Deadline(0 if wait is None else seconds("wait", wait)), _FIRST_POLL
        while True:
            try:
                value = await self.get(key, consistent=consistent, timeout=timeout)
                if value is not None:
                    value = await self._open_secret(name, value, readers, timeout)
            except Undecided, Unavailable:
                if end.remaining() <= 0:
                    raise
            else:
                if value is not None:
                    return value
                if end.remaining() <= 0:
                    raise SecretNotSet(f"the secret '{name}' is not set: use 'nova-kms secret set'")
            with session.joined():
                await sleep(max(min(pause, end.remaining()), 0))
            pause = min(2 * pause, _LONGEST_POLL)

    async def _open_secret(
        self, name: str, stored: Value, policy: Policy | None, timeout: float | None
    ) -> Value:
        if policy is None:
            if is_secret_with_policy(stored):
                raise Refused(
                    f"the secret '{name}' was set with a policy: pass it as 'policy'. To read the "
                    f"ciphertext, use get('{secret_key(name)}')",
                    "policy_required",
                )
            return stored
        try:
            opened = Value(
                await self.decrypt(stored, secret_key(name), policy=policy, timeout=timeout)
            )
        except InvalidCiphertext:
            raise InvalidCiphertext(
                f"the secret '{name}' was not set with this policy, or was changed since; set it "
                "with 'nova-kms secret set --policy'"
            ) from None
        opened.version, opened.updated_at_ms = stored.version, stored.updated_at_ms
        return opened

    async def set_admins(
        self, addresses: Iterable[str], *, timeout: float | None = None
    ) -> Written:
        """As :meth:`nova_kms.NovaKms.set_admins`."""
        admins = [read_address("addresses", a) for a in _several("addresses", addresses)]
        value = json.dumps(list(dict.fromkeys(admins))).encode()
        return await self.put(ADMINS, value, timeout=timeout)

    async def issue_grant(
        self,
        name: str,
        holder: Mapping[str, str],
        allow: Iterable[str],
        valid: timedelta | float,
        *,
        holder_app_id: int | None = None,
        timeout: float | None = None,
    ) -> Grant:
        """As :meth:`nova_kms.NovaKms.issue_grant`."""
        request = issue_request(name, holder, _several("allow", allow), valid, holder_app_id)
        return Grant(await self._ask(request, timeout) or {})

    async def public_key(
        self,
        key: str,
        algorithm: Algorithm = "secp256k1",
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        proof: bool = False,
        timeout: float | None = None,
    ) -> PublicKey:
        """As :meth:`nova_kms.NovaKms.public_key`."""
        get = GetPublicKey(key, algorithm, policy=policy, generation=generation, proof=proof)
        return get.result(await self._ask(get.request(), timeout))

    async def address(
        self,
        key: str,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> str:
        """As :meth:`nova_kms.NovaKms.address`."""
        address = (
            await self.public_key(key, policy=policy, generation=generation, timeout=timeout)
        ).address
        if address is None:
            raise malformed("address")
        return address

    async def checksum_address(
        self,
        key: str,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> ChecksumAddress:
        """As :meth:`nova_kms.NovaKms.checksum_address`."""
        return checksummed(
            await self.address(key, policy=policy, generation=generation, timeout=timeout)
        )

    async def usage(
        self,
        key: str,
        *,
        policy: PolicyLike,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> dict[str, BudgetUsage]:
        """As :meth:`nova_kms.NovaKms.usage`."""
        rules = Policy(policy)
        return usage_of(await self._ask(usage_request(key, rules, generation), timeout), rules)

    async def solana_address(
        self,
        key: str,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> str:
        """As :meth:`nova_kms.NovaKms.solana_address`."""
        found = await self.public_key(
            key, "ed25519", policy=policy, generation=generation, timeout=timeout
        )
        return base58(bytes.fromhex(found.public_key))

    async def sign(
        self,
        key: str,
        message: str | bytes | None = None,
        *,
        digest: bytes | str | None = None,
        typed_data: Mapping[str, Any] | None = None,
        transaction: Mapping[str, Any] | None = None,
        authorization: Mapping[str, Any] | None = None,
        algorithm: Algorithm = "secp256k1",
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> Signature:
        """As :meth:`nova_kms.NovaKms.sign`."""
        sign = Sign(
            key,
            message,
            digest=digest,
            typed_data=typed_data,
            transaction=transaction,
            authorization=authorization,
            algorithm=algorithm,
            policy=policy,
            generation=generation,
        )
        return sign.result(await self._ask(sign.request(), timeout))

    async def account(
        self,
        key: str,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        address: str | None = None,
        unsafe_sign_hash: bool = False,
        timeout: float | None = None,
    ) -> KmsAccount:
        """As :meth:`nova_kms.NovaKms.account`."""
        try:
            from .account import KmsAccount  # noqa: PLC0415
        except ImportError as e:
            raise ImportError("account() needs an extra: pip install 'nova-kms[eth]'") from e
        policy = as_policy(policy)
        pin = None if address is None else read_address("address", prefixed(address.strip()))
        found = await self.address(key, policy=policy, generation=generation, timeout=timeout)
        if pin is not None and pin != found.lower():
            raise UnexpectedKey(
                f"the key '{key}' has the address {checksummed(found)}, but {checksummed(pin)} is "
                "expected; check the key's name, policy and generation, the app and the cluster"
            )
        sign = self._signer(key, policy=policy, generation=generation, timeout=timeout)
        return KmsAccount(found, sign, unsafe_sign_hash=unsafe_sign_hash, policy=policy)

    @overload
    async def signing_key(
        self,
        key: str,
        algorithm: Literal["p256"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> P256Key: ...

    @overload
    async def signing_key(
        self,
        key: str,
        algorithm: Literal["ed25519"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> Ed25519Key: ...

    @overload
    async def signing_key(
        self,
        key: str,
        algorithm: Literal["p384"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> P384Key: ...

    @overload
    async def signing_key(
        self,
        key: str,
        algorithm: Literal["ml-dsa-65"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> MLDSA65Key: ...

    @overload
    async def signing_key(
        self,
        key: str,
        algorithm: Literal["ml-dsa-87"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> MLDSA87Key: ...

    async def signing_key(
        self,
        key: str,
        algorithm: Literal["p256", "ed25519"] | Literal["p384", "ml-dsa-65", "ml-dsa-87"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> SigningKey:
        """As :meth:`nova_kms.NovaKms.signing_key`."""
        if algorithm not in KEY_CLASSES:
            names = ", ".join(KEY_CLASSES)
            raise ValueError(f"algorithm must be one of {names}; for secp256k1 use account()")
        policy = as_policy(policy)
        found = await self.public_key(
            key, algorithm, policy=policy, generation=generation, timeout=timeout
        )
        sign = self._signer(
            key, algorithm=algorithm, policy=policy, generation=generation, timeout=timeout
        )
        return KEY_CLASSES[algorithm](bytes.fromhex(found.public_key), sign)

    @contextlib.contextmanager
    def _call(self, timeout: float | None) -> Iterator[Deadline]:
        """Starts a call, which ends at its deadline or when the client is closed."""
        with self._sessions.get().joined():
            yield self._deadline(timeout)

    @contextlib.contextmanager
    def _cipher(self, policy: PolicyLike | None, timeout: float | None) -> Iterator[MessageCipher]:
        """Starts a call that has a deadline for each page of rows."""
        with self._sessions.get().joined():
            new_deadline = functools.partial(self._deadline, timeout)
            yield (HolderCipher if self._way.is_holder else MessageCipher)(
                self._batches, self._erasable, self._latest, as_policy(policy), new_deadline
            )

    def _deadline(self, timeout: float | None) -> Deadline:
        return Deadline(self._timeout if timeout is None else seconds("timeout", timeout))

    async def _ask(self, request: Request, timeout: float | None) -> Mapping[str, Any] | None:
        with self._call(timeout) as deadline:
            return await self._way.ask(request.with_generation(self._generation), deadline)

    def _signer(self, key: str, **options: Any) -> Callable[..., Signature]:
        """Returns a blocking ``sign`` for the adapters, whose libraries can't await."""

        def sign(message: bytes | None = None, **content: Any) -> Signature:
            return self._sessions.get().run(self.sign(key, message, **content, **options))

        return sign


def secret_key(name: str) -> str:
    """Returns the key under which a secret is stored."""
    if not _SECRET_NAME.fullmatch(name):
        raise ValueError(f"a secret's name must match {_SECRET_NAME.pattern}")
    return SECRETS + name


def _several(name: str, texts: Iterable[str]) -> Iterable[str]:
    if isinstance(texts, str):
        raise TypeError(f"{name} must be a list, not one string")
    return texts
