"""The client for ordinary code."""

from __future__ import annotations

import os
from collections.abc import Coroutine, Iterable, Mapping, Sequence
from datetime import timedelta
from types import TracebackType
from typing import TYPE_CHECKING, Any, Literal, cast, overload

from .batches import BatchResult
from .channel import PostQuantum
from .client import DEFAULT_TIMEOUT, AsyncNovaKms
from .cluster import Directory
from .ethereum import ChecksumAddress
from .grants import Grant
from .held_grant import GrantSource
from .keys import CAPSULE_URL, Keys
from .listing import KeyIterator
from .operations import Algorithm, Operation, WriteConcern
from .policy import PolicyLike
from .privacy import methods_hide_frames, stays_in_process
from .request import Node
from .rows import Row, RowResult
from .runtime import PerProcess, Session
from .signing_keys import Ed25519Key, MLDSA65Key, MLDSA87Key, P256Key, P384Key, SigningKey
from .snapshots import lend
from .values import BudgetUsage, KeyList, PublicKey, Signature, Value, Written

if TYPE_CHECKING:
    from .account import KmsAccount


@stays_in_process
@methods_hide_frames
class NovaKms:
    """A client of Nova KMS, for use by many threads at once.

    Every method has ``timeout``, the seconds after which the caller has its answer or an error;
    the client's own counts where it is left out. Until then other nodes are asked where one does
    not help, and all of them again, after a pause. Every method raises a :class:`NovaKmsError`.

    Calls do blocking I/O in the calling thread, so the client works under gevent and after
    ``fork``. Eight requests run at once, and further calls queue within their ``timeout``.
    """

    def __init__(self, client: AsyncNovaKms) -> None:
        """Use :meth:`nodes` or :meth:`capsule`."""
        self._client = client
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
    ) -> NovaKms:
        """A client that asks the nodes themselves, and believes only what they are proven to say.

        Args:
            nodes: The nodes, the nearest first.
            keys: Those of this instance; left out, the Capsule runtime has them.
            ca: File with the certificates that are trusted, PEM; the usual ones if left out.
            cluster_key: The address of a cluster key. Only nodes that it has certified are used.
                If left out, ``NOVA_KMS_CLIENT_CLUSTER_KEY`` applies. A :class:`Registry` requires
                one, or ``"none"`` to trust its provider.
            fallback_nodes: URLs of nodes to use until a :class:`Registry` has been read once. They
                need a ``cluster_key``. If left out, ``NOVA_KMS_CLIENT_FALLBACK_NODES`` applies.
            post_quantum: ``"require"`` calls no node without a channel. ``"prefer"`` uses envelopes
                with such a node, as native nodes need, and ``"off"`` with every node. If left out,
                ``NOVA_KMS_CLIENT_POST_QUANTUM`` applies, or else ``"require"``.
            grant: Makes the client act for the app that issued it. It is a :class:`Grant`, the
                path of a file that may be replaced, or a function that returns a new grant. If
                left out, ``NOVA_KMS_CLIENT_GRANT_FILE`` applies.
            timeout: Seconds that a call may take.
        """
        return cls(
            AsyncNovaKms.nodes(
                nodes,
                keys,
                ca=ca,
                cluster_key=cluster_key,
                fallback_nodes=fallback_nodes,
                post_quantum=post_quantum,
                grant=grant,
                timeout=timeout,
            )
        )

    @classmethod
    def capsule(
        cls,
        url: str = CAPSULE_URL,
        *,
        trusts_absence: bool = False,
        timeout: float = DEFAULT_TIMEOUT,
    ) -> NovaKms:
        """A client that asks the Capsule runtime, which asks the nodes by itself.

        The runtime has ``derive``, ``get``, ``put`` with a ``ttl``, and ``delete``; all else raises
        :class:`Refused`. It takes the word of any node for it that there is no value, so ``get``
        and ``delete`` raise :class:`Undecided` then. It has no post-quantum channels, so this
        raises a ValueError with ``NOVA_KMS_CLIENT_POST_QUANTUM=require``.

        Args:
            url: Where it listens.
            trusts_absence: Whether to take the runtime's word for it that there is no value.
            timeout: Seconds that a call may take.
        """
        return cls(AsyncNovaKms.capsule(url, trusts_absence=trusts_absence, timeout=timeout))

    @classmethod
    def configured(
        cls, environment: Mapping[str, str] | None = None, *, grant: GrantSource | None = None
    ) -> NovaKms:
        """Returns the client that the ``NOVA_KMS_CLIENT_*`` variables describe.

        Args:
            environment: The variables; those of the process if left out.
            grant: As for :meth:`nodes`.

        Raises:
            ValueError: If a variable is missing or wrong. The message names it.
        """
        return cls(AsyncNovaKms.configured(environment, grant=grant))

    def close(self) -> None:
        """Closes all connections, and ends calls that are under way. Later ones open new ones."""
        if session := self._sessions.pop():
            session.close()
        Session().run(self._client.close())

    def __enter__(self) -> NovaKms:
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        trace: TracebackType | None,
    ) -> None:
        self.close()

    def _run[T](self, call: Coroutine[Any, Any, T]) -> T:
        return self._sessions.get().run(call)

    def derive(
        self,
        path: str,
        context: str = "",
        length: int = 32,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> bytes:
        """Returns the app's key for ``path`` and ``context``: the same one on every instance.

        Args:
            path: Up to 4096 bytes; ``data_key`` is refused.
            context: A further part of the name. ``a`` with the context ``b`` is ``a:b``.
            length: Bytes, up to 1024.
            policy: The key's policy. A different policy gives a different key.
            generation: The generation of the master secret. Each has its own keys. The default is
                ``NOVA_KMS_CLIENT_GENERATION``, or else 0, which an app that is newer than a
                rotation must name.
            timeout: Seconds.
        """
        return self._run(
            self._client.derive(
                path, context, length, policy=policy, generation=generation, timeout=timeout
            )
        )

    def latest_generation(self, *, timeout: float | None = None) -> int:
        """Asks a node for the latest generation, which is the number of rotations so far.

        Raises:
            Refused: In Capsule mode, since the runtime does not report it.
        """
        return self._run(self._client.latest_generation(timeout=timeout))

    def encrypt(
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
        """Encrypts data so that any instance of this app can decrypt it, also after rotations.

        The plaintext stays in this process. The ciphertext is 54 bytes longer.

        Args:
            plaintext: The data, of at most 2^31 - 1 bytes.
            associated_data: What the data belongs to, such as a row's id. It is not stored, and
                :meth:`decrypt` needs the same value. Text is encoded as UTF-8.
            policy: Limits the app versions that get the key. :meth:`decrypt` needs the same one.
            generation: The generation to use; the latest if left out. Capsule mode can't learn the
                latest, and requires 0.
            format: Only 2, which is the default.
            erasable_key: The name of a key from :meth:`create_erasable_key`. :meth:`decrypt` needs
                the same name.
            timeout: Seconds.
        """
        return self._run(
            self._client.encrypt(
                lend(plaintext),
                associated_data,
                policy=policy,
                generation=generation,
                format=format,
                erasable_key=erasable_key,
                timeout=timeout,
            )
        )

    def decrypt(
        self,
        ciphertext: bytes,
        associated_data: bytes | str = b"",
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        erasable_key: str | None = None,
        timeout: float | None = None,
    ) -> bytes:
        """Decrypts a result of :meth:`encrypt` with the format and generation that it names.

        Args:
            ciphertext: The result of :meth:`encrypt`.
            associated_data: The value that :meth:`encrypt` was given.
            policy: The policy that :meth:`encrypt` was given.
            min_generation: The oldest generation to accept. Anyone who has stolen a generation can
                forge its ciphertexts.
            erasable_key: The name that :meth:`encrypt` was given.
            timeout: Seconds.

        Raises:
            InvalidCiphertext: If the ciphertext is not authentic, or its generation is too old.
            KeyErased: If the erasable key was erased.
            KeyMissing: If the erasable key does not exist.
        """
        return self._run(
            self._client.decrypt(
                lend(ciphertext),
                associated_data,
                policy=policy,
                min_generation=min_generation,
                erasable_key=erasable_key,
                timeout=timeout,
            )
        )

    @overload
    def encrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        return_errors: Literal[False] = False,
        timeout: float | None = None,
    ) -> list[bytes]: ...

    @overload
    def encrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        return_errors: bool,
        timeout: float | None = None,
    ) -> list[RowResult]: ...

    def encrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        return_errors: bool = False,
        timeout: float | None = None,
    ) -> Sequence[RowResult]:
        """Encrypts rows with few requests, and returns the ciphertexts in order.

        ``policy`` and ``generation`` are those of :meth:`encrypt`, and apply to all rows. The other
        arguments and the errors are those of :meth:`decrypt_many`.
        """
        return self._run(
            self._client.encrypt_many(
                rows,
                policy=policy,
                generation=generation,
                return_errors=return_errors,
                timeout=timeout,
            )
        )

    @overload
    def decrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        return_errors: Literal[False] = False,
        timeout: float | None = None,
    ) -> list[bytes]: ...

    @overload
    def decrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        return_errors: bool,
        timeout: float | None = None,
    ) -> list[RowResult]: ...

    def decrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        return_errors: bool = False,
        timeout: float | None = None,
    ) -> Sequence[RowResult]:
        """Decrypts rows of any format and generation with few requests, and keeps their order.

        Each row gets the checks of :meth:`decrypt`, and each erasable key is read once. The first
        bad row raises its error, whose ``index`` is the row's position.

        Args:
            rows: Each is its bytes, or a :class:`Row` with associated data or an erasable key.
            policy: The policy of all rows.
            min_generation: The oldest generation to accept.
            return_errors: Whether a bad row's error takes its place in the list. Such an error is
                ``InvalidCiphertext``, ``KeyErased``, ``KeyMissing``, ``GenerationRetired``, or
                ``Refused`` if the cluster lacks the row's generation. Any other failure, such as an
                outage, is always raised.
            timeout: Seconds for each 1,000 rows.
        """
        return self._run(
            self._client.decrypt_many(
                rows,
                policy=policy,
                min_generation=min_generation,
                return_errors=return_errors,
                timeout=timeout,
            )
        )

    def reencrypt(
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
        """Returns a ciphertext of the latest generation, or of ``generation``, for the same data.

        It keeps the associated data, the policy and the erasable key. The other arguments and the
        errors are those of :meth:`decrypt`. A ciphertext of format 2 that is already of that
        generation or a later one is returned as it is, without being decrypted.
        """
        return self._run(
            self._client.reencrypt(
                lend(ciphertext),
                associated_data,
                policy=policy,
                min_generation=min_generation,
                generation=generation,
                erasable_key=erasable_key,
                timeout=timeout,
            )
        )

    @overload
    def reencrypt_many(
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
    def reencrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        generation: int | None = None,
        return_errors: bool,
        timeout: float | None = None,
    ) -> list[RowResult]: ...

    def reencrypt_many(
        self,
        rows: Iterable[Row | bytes],
        *,
        policy: PolicyLike | None = None,
        min_generation: int = 0,
        generation: int | None = None,
        return_errors: bool = False,
        timeout: float | None = None,
    ) -> Sequence[RowResult]:
        """Does :meth:`reencrypt` for rows. Rows and errors are as in :meth:`decrypt_many`."""
        return self._run(
            self._client.reencrypt_many(
                rows,
                policy=policy,
                min_generation=min_generation,
                generation=generation,
                return_errors=return_errors,
                timeout=timeout,
            )
        )

    def create_erasable_key(self, name: str, *, timeout: float | None = None) -> None:
        """Creates a key for :meth:`encrypt` that can be erased. It does nothing if the key exists.

        The key is a stored value, so custodians can't recover it without a backup. Its name stays
        visible to the nodes, so use an id and not personal data.

        Raises:
            KeyErased: If a key of this name was erased.
        """
        self._run(self._client.create_erasable_key(name, timeout=timeout))

    def erase_key(self, name: str, *, timeout: float | None = None) -> None:
        """Makes all ciphertexts of an erasable key unreadable. It is safe to repeat.

        The nodes' journals and backups hold copies of the key until they are compacted or deleted.

        Raises:
            KeyMissing: If the key does not exist, so that a wrong name is not taken for an erasure.
        """
        self._run(self._client.erase_key(name, timeout=timeout))

    def get(
        self, key: str, *, consistent: bool | None = None, timeout: float | None = None
    ) -> Value | None:
        """Returns the value of ``key``; None where it is proven that there is none.

        Args:
            key: Any text of up to 2048 bytes.
            consistent: By default, the read sees every acknowledged write or fails, unless the
                cluster has nodes before release 2.0.0 or a write concern below ``majority``. True
                demands that in any cluster. False asks for one node's copy, which may be outdated.
            timeout: Seconds.

        Raises:
            Undecided: If no majority confirms the value or its absence. Don't take it for none.
        """
        return self._run(self._client.get(key, consistent=consistent, timeout=timeout))

    def put(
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
        """Writes a value. Of two writes without a condition the later one stays.

        Args:
            key: Any text of up to 2048 bytes.
            value: The value; may be empty.
            ttl: How long it lives, as a timedelta or in seconds; for ever if left out.
            if_absent: Write only where there is no value.
            if_version: Write only in the place of the value that has this version.
            id: A name of this write. For ten minutes another one of the same name is the same one,
                also after a restart of the app; the client's own repetitions have one anyway.
            write_concern: How many nodes have to hold it, where that is to be more than usual.
            timeout: Seconds.

        Raises:
            Conflict: Where the condition does not hold. Of any number of writes that start from the
                same value, one at most succeeds.
            Undecided: Where it can't be said what became of a write with a condition. Repeat it
                with the same ``id``.
            NotReplicated: Where too few nodes hold it. Repeat it.
            StorageFull: Where there is no room.
        """
        return self._run(
            self._client.put(
                key,
                value,
                ttl=ttl,
                if_absent=if_absent,
                if_version=if_version,
                id=id,
                write_concern=write_concern,
                timeout=timeout,
            )
        )

    def delete(
        self,
        key: str,
        *,
        if_version: str | None = None,
        id: str | None = None,  # noqa: A002
        write_concern: WriteConcern | None = None,
        timeout: float | None = None,
    ) -> bool:
        """Deletes a value; its arguments and errors are those of :meth:`put`.

        Returns:
            Whether there was one; native nodes also report False if an earlier
            attempt deleted it and its response was lost.
        """
        return self._run(
            self._client.delete(
                key, if_version=if_version, id=id, write_concern=write_concern, timeout=timeout
            )
        )

    def keys(
        self,
        prefix: str = "",
        *,
        include_reserved: bool | None = None,
        consistent: bool | None = None,
        timeout: float | None = None,
    ) -> KeyList:
        """Returns what :meth:`iter_keys` lists; ``is_complete`` tells if the nodes are sure."""
        return self._run(
            self._client.keys(
                prefix, include_reserved=include_reserved, consistent=consistent, timeout=timeout
            )
        )

    def iter_keys(
        self,
        prefix: str = "",
        *,
        page_size: int = 1000,
        include_reserved: bool | None = None,
        consistent: bool | None = None,
        timeout: float | None = None,
    ) -> KeyIterator:
        """Iterates over the sorted keys with ``prefix``. ``timeout`` applies to each page.

        The app's secrets, erasable keys and list of admins are stored under ``nova-kms/``. They are
        listed only if ``prefix`` starts with that, or with ``include_reserved=True``.
        ``consistent`` means what it does for :meth:`get`, for each page.
        """
        pages = self._client.iter_keys(
            prefix,
            page_size=page_size,
            include_reserved=include_reserved,
            consistent=consistent,
            timeout=timeout,
        )
        return KeyIterator(pages, self._run)

    def batch(
        self, operations: Iterable[Operation], *, timeout: float | None = None
    ) -> list[BatchResult]:
        """Performs any number of operations in few requests. A batch is not a transaction.

        Returns:
            For each operation, in order, its result or the :class:`NovaKmsError` that it met.

        Raises:
            ValueError: If a key is written and appears in another operation too.
        """
        return self._run(self._client.batch(operations, timeout=timeout))

    def get_many(
        self, keys: Iterable[str], *, consistent: bool | None = None, timeout: float | None = None
    ) -> dict[str, Value | None]:
        """Returns each key's value as :meth:`get` does, in few requests. Raises the first error."""
        return self._run(self._client.get_many(keys, consistent=consistent, timeout=timeout))

    def put_many(
        self,
        values: Mapping[str, bytes],
        *,
        ttl: timedelta | float | None = None,
        timeout: float | None = None,
    ) -> dict[str, Written]:
        """Writes values as :meth:`put` does, in few requests.

        It raises the first error, and the other values may be written then. :meth:`batch` reports
        each outcome.
        """
        return self._run(self._client.put_many(values, ttl=ttl, timeout=timeout))

    def secret(
        self,
        name: str,
        *,
        policy: PolicyLike | None = None,
        wait: timedelta | float | None = None,
        consistent: bool | None = None,
        timeout: float | None = None,
    ) -> Value:
        """Returns a secret that an admin has set. Its ``decode()`` gives the text.

        Args:
            name: The secret's name.
            policy: The policy of ``nova-kms secret set --policy``.
            wait: How long to keep asking until it is set, as a timedelta or in seconds.
            consistent: As for :meth:`get`.
            timeout: Seconds for each read.

        Raises:
            SecretNotSet: If it is proven that the secret has no value.
            Undecided: If that is unknown, as in Capsule mode without ``trusts_absence``.
            Refused: If the secret has a policy, and the call names none.
            PolicyDenied: If the policy does not allow this instance.
            InvalidCiphertext: If the secret was not set with this policy.
        """
        return self._run(
            self._client.secret(
                name, policy=policy, wait=wait, consistent=consistent, timeout=timeout
            )
        )

    def set_admins(self, addresses: Iterable[str], *, timeout: float | None = None) -> Written:
        """Names the wallets that may manage the app's secrets, in place of the app's owner.

        An empty list admits nobody.
        """
        return self._run(self._client.set_admins(addresses, timeout=timeout))

    def issue_grant(
        self,
        name: str,
        holder: Mapping[str, str],
        allow: Iterable[str],
        valid: timedelta | float,
        *,
        holder_app_id: int | None = None,
        timeout: float | None = None,
    ) -> Grant:
        """Lets a key pair act for this app with some rights. It ends if this instance is removed.

        Args:
            name: The name under which the grant is audited and revoked.
            holder: The holder's ``identity.json``, or :attr:`AppKeys.identity`.
            allow: The rights, such as ``read:orders/*``.
            valid: The grant's lifetime, of at most 366 days.
            holder_app_id: The app of a holder that is a registered instance. The grant then also
                ends if that instance is removed.
            timeout: Seconds.
        """
        return self._run(
            self._client.issue_grant(
                name, holder, allow, valid, holder_app_id=holder_app_id, timeout=timeout
            )
        )

    def public_key(
        self,
        key: str,
        algorithm: Algorithm = "secp256k1",
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        proof: bool = False,
        timeout: float | None = None,
    ) -> PublicKey:
        """Returns the public half of a signing key, whose private half nobody is ever given.

        There is one under every name, without anything being created. With ``proof``, the
        result has a proof that anyone can check with :func:`nova_kms.verify_key_proof`.
        """
        return self._run(
            self._client.public_key(
                key, algorithm, policy=policy, generation=generation, proof=proof, timeout=timeout
            )
        )

    def address(
        self,
        key: str,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> str:
        """Returns the Ethereum address of a signing key, in lower case.

        web3.py and SIWE refuse that form, so give them :meth:`checksum_address`.
        """
        return self._run(
            self._client.address(key, policy=policy, generation=generation, timeout=timeout)
        )

    def checksum_address(
        self,
        key: str,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> ChecksumAddress:
        """Returns the Ethereum address of a signing key, with its EIP-55 checksum."""
        return self._run(
            self._client.checksum_address(
                key, policy=policy, generation=generation, timeout=timeout
            )
        )

    def usage(
        self,
        key: str,
        *,
        policy: PolicyLike,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> dict[str, BudgetUsage]:
        """Returns the state of each budget of a signing key, by name, with all charges so far.

        Raises:
            ValueError: If the policy has no budgets.
        """
        return self._run(
            self._client.usage(key, policy=policy, generation=generation, timeout=timeout)
        )

    def solana_address(
        self,
        key: str,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> str:
        """Returns the Solana address of an Ed25519 signing key."""
        return self._run(
            self._client.solana_address(key, policy=policy, generation=generation, timeout=timeout)
        )

    def sign(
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
        """Has a signing key sign one thing.

        Args:
            key: The key's name.
            message: secp256k1 signs it as wallets do (EIP-191).
            digest: Bytes or their hex, signed as they are: 32, or 48 for P-384, or the 64 of
                ML-DSA's mu. Ed25519 takes none.
            typed_data: As ``eth_signTypedData_v4`` takes it (EIP-712); secp256k1 only.
            transaction: As web3.py builds it, of type 0, 1, 2 or 4; secp256k1 only.
            authorization: ``chainId``, ``address`` and ``nonce`` (EIP-7702); secp256k1 only.
            algorithm: That of the key.
            policy: The key's policy. A different policy gives a different key.
            generation: The generation of the master secret. Each has its own keys. The default is
                ``NOVA_KMS_CLIENT_GENERATION``, or else 0, which an app that is newer than a
                rotation must name.
            timeout: Seconds.
        """
        return self._run(
            self._client.sign(
                key,
                message,
                digest=digest,
                typed_data=typed_data,
                transaction=transaction,
                authorization=authorization,
                algorithm=algorithm,
                policy=policy,
                generation=generation,
                timeout=timeout,
            )
        )

    def account(
        self,
        key: str,
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        address: str | None = None,
        unsafe_sign_hash: bool = False,
        timeout: float | None = None,
    ) -> KmsAccount:
        """Returns an eth-account account for web3.py, x402, the Hyperliquid SDK and others.

        It needs the extra ``nova-kms[eth]``. If the key does not have the given ``address``, this
        raises :class:`UnexpectedKey`. With ``unsafe_sign_hash``, the account also signs bare
        digests, which the audit log can't interpret and a key with rules refuses.
        """
        return self._run(
            self._client.account(
                key,
                policy=policy,
                generation=generation,
                address=address,
                unsafe_sign_hash=unsafe_sign_hash,
                timeout=timeout,
            )
        )

    @overload
    def signing_key(
        self,
        key: str,
        algorithm: Literal["p256"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> P256Key: ...

    @overload
    def signing_key(
        self,
        key: str,
        algorithm: Literal["ed25519"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> Ed25519Key: ...

    @overload
    def signing_key(
        self,
        key: str,
        algorithm: Literal["p384"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> P384Key: ...

    @overload
    def signing_key(
        self,
        key: str,
        algorithm: Literal["ml-dsa-65"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> MLDSA65Key: ...

    @overload
    def signing_key(
        self,
        key: str,
        algorithm: Literal["ml-dsa-87"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> MLDSA87Key: ...

    def signing_key(
        self,
        key: str,
        algorithm: Literal["p256", "ed25519"] | Literal["p384", "ml-dsa-65", "ml-dsa-87"],
        *,
        policy: PolicyLike | None = None,
        generation: int | None = None,
        timeout: float | None = None,
    ) -> SigningKey:
        """Returns a private key object for ``cryptography``, which also signs JWTs and files.

        Its signing methods block. If ``cryptography`` was built without ML-DSA, such a key raises
        an ImportError.
        """
        made = self._client.signing_key(
            key, algorithm, policy=policy, generation=generation, timeout=timeout
        )
        return cast("SigningKey", self._run(made))
