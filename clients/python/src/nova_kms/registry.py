"""The nodes as ``NovaAppRegistry`` has them on the chain."""

from __future__ import annotations

import functools
import itertools
import math
import os
import random
from collections.abc import Sequence
from time import monotonic
from typing import Any, NamedTuple

from .errors import InvalidProof, Unavailable
from .ethereum import read_unsigned
from .keys import from_hex
from .network_errors import NoAnswer
from .provider import RATE_LIMITED, Provider, describe_refusal
from .request import Deadline, Node
from .runtime import Slot, Slots, TimeUp, gather, sleep, within
from .transport import Http, check_url, origin, way_to

HELIOS_URL = "http://127.0.0.1:18545"
"""Where an enclave's own light client of the chain listens."""

_MAX_AGE = 300.0
_PAUSE = 1.0
_MAX_DOUBLINGS = 3
# While calls keep failing: the seconds before each reading, and between two full ones.
_STREAK_PAUSES = (0.0, 5.0, 10.0, 20.0, 30.0)
_STREAK_FULL_AGE = 120.0
_ACTIVE = 0
_REVOKED = 2

# What they return is one struct each; newer registries have further fields behind these.
_INSTANCE = "(uint256,uint256,uint256,address,string,bytes,address,bool,uint8,uint256)"
_VERSION = "(uint256,string,bytes32,string,string,string,string,uint8,uint256,address)"
_APP = "(uint256,address,bytes32,address,string,uint256,uint256,uint8)"

_GET_APP = "24f3a51b"
_GET_VERSION = "6987b075"
_GET_INSTANCE = "ebd348de"
_GET_INSTANCE_BY_WALLET = "9863f8a2"
_GET_INSTANCES_FOR_VERSION = "ba4f74fc"
_GET_ACTIVE_INSTANCES = "8c228cbf"
_MASTER_SECRET_HASH = "1ef99d10"  # noqa: S105 - a function selector


class ClusterState(NamedTuple):
    """The chain's id, the master secret's hash (zero if it is unset) and the current members.

    ``unreachable`` has the wallets of further members, whose registered URL or key is invalid.
    """

    chain_id: int
    master_secret_hash: bytes
    members: Sequence[Node]
    unreachable: Sequence[str] = ()


class _Reading(NamedTuple):
    """The registry's results. ``wallets`` is None if the contract can't list active instances."""

    wallets: Sequence[str] | None
    members: Sequence[Any]
    versions: Sequence[Any]

    def nodes(self) -> dict[str, Node | None]:
        """Returns each member's wallet once, with None if the member can't be called."""
        valid = {version[0] for version in self.versions if version[7] != _REVOKED}
        nodes: dict[str, Node | None] = {}
        for instance in (i for i in self.members if i[2] in valid):
            wallet = instance[6].lower()
            nodes[wallet] = _node(instance[4], wallet, instance[5]) or nodes.get(wallet)
        return nodes


class _RevertedError(Exception):
    """The contract refused the call, or does not have it."""


def _node(url: str, wallet: str, public_key: bytes) -> Node | None:
    try:
        return Node(url, wallet, public_key.hex())
    except ValueError:
        return None


class Registry:
    """Finds the nodes on the chain: it checks them every five minutes, and if none answers.

    It needs the extra ``nova-kms[registry]``.
    """

    def __init__(
        self,
        address: str,
        kms_app_id: int,
        rpc_url: str = HELIOS_URL,
        *,
        ca: str | os.PathLike[str] | None = None,
        trusts_public: bool = False,
    ) -> None:
        """Asks nothing yet.

        Args:
            address: That of ``NovaAppRegistry``.
            kms_app_id: The app that the nodes are instances of.
            rpc_url: A provider of the chain. It is believed: one that lies names other nodes.
            ca: A PEM file with the provider's certificate authority, if it is not a public one.
            trusts_public: Whether the public authorities are trusted beside those in ``ca``.
        """
        try:
            import eth_abi.abi  # noqa: F401, PLC0415
        except ImportError:
            raise ImportError("Registry needs an extra: pip install 'nova-kms[registry]'") from None
        self._address = address
        self._app_id = kms_app_id
        self._rpc_url = check_url("rpc_url", rpc_url)
        self._http = Http(ca, is_extra=trusts_public)
        self._provider = Provider(self._http, self._rpc_url)
        self._nodes: Sequence[Node] = ()
        self._read_at = 0.0
        self._reading: _Reading | None = None
        self._fully_read_at = 0.0
        self._in_use: Node | None = None
        # How many readings failed calls have caused since a node last answered.
        self._streak = 0
        # Whether the latest reading was made because all nodes had refused a call.
        self._was_read_for_refusal = False
        self._reader = Slots(1)

    @property
    def has_nodes(self) -> bool:
        """Whether a list of nodes is known from an earlier read."""
        return bool(self._nodes)

    async def close(self) -> None:
        await self._http.close()

    async def nodes(self, deadline: Deadline, *, max_age: float = math.inf) -> Sequence[Node]:
        with Slot(self._reader) as slot:
            # One call reads the chain for a whole burst.
            if not self._nodes and not await slot.take(deadline.remaining()):
                raise Unavailable(self._failure(TimeUp()))
            if max_age == 0:
                # The caller gives up if the list is the same, so it waits for a running reading.
                await slot.take(deadline.remaining() / 4)
            return await self._refreshed(deadline, max_age)

    def answered(self, node: Node) -> None:
        """Records the node that ended a call. This is for the client's own use."""
        self._in_use, self._streak = node, 0

    async def refresh(self, seconds: float, *, is_full: bool = True) -> None:
        """Reads the nodes once. This is for the client's own use, and raises internal errors."""
        self._read_at = monotonic()
        await within(seconds, self._refresh(is_full))

    async def _refresh(self, is_full: bool) -> None:
        if not is_full and await self._is_unchanged():
            return
        self._fully_read_at = self._read_at
        self._reading = await self._read()
        found = [node for node in self._reading.nodes().values() if node]
        if set(found) != set(self._nodes):
            # Not in the registry's order, or all instances would ask the same node.
            self._nodes, self._streak = random.sample(found, len(found)), 0

    async def cluster_state(self, kms_registry: str, deadline: Deadline) -> ClusterState:
        """Reads what a key proof is checked against. Nothing comes from a cache."""
        try:
            return await within(deadline.remaining(), self._cluster_state(kms_registry))
        except (NoAnswer, TimeUp) as e:
            raise Unavailable(self._failure(e)) from None

    async def _cluster_state(self, kms_registry: str) -> ClusterState:
        chain_id = (await self._provider.call("eth_chainId", []))[1].get("result")
        try:
            number = read_unsigned("chain id", chain_id)
        except ValueError:
            raise NoAnswer("it gave no chain id") from None
        try:
            secret_hash = await self._call(_MASTER_SECRET_HASH, [], "bytes32", kms_registry)
        except _RevertedError:
            message = f"the proof names {kms_registry}, which is not a KMSRegistry on this chain"
            raise InvalidProof(message) from None
        members = (await self._read()).nodes()
        nodes = [node for node in members.values() if node]
        unreachable = [wallet for wallet, node in members.items() if not node]
        return ClusterState(number, secret_hash, nodes, unreachable)

    def _failure(self, error: Exception) -> str:
        late = (
            RATE_LIMITED
            if self._provider.is_limited
            else f"no answer in time{way_to(self._rpc_url)}"
        )
        return f"the chain at {origin(self._rpc_url)}: {str(error) or late}"

    async def _refreshed(self, deadline: Deadline, max_age: float) -> Sequence[Node]:
        now, is_full = monotonic(), not self._nodes
        if self._nodes:
            if now - self._read_at > _STREAK_FULL_AGE:
                # An app's own Directory may wrap this one, and does not report its successes.
                self._streak = 0
            pause = _STREAK_PAUSES[min(self._streak, len(_STREAK_PAUSES) - 1)]
            # Restarted nodes refuse their former keys, so a list from before a refusal is suspect.
            is_suspect = max_age == 0 and not self._was_read_for_refusal
            if not is_suspect and now - self._read_at < min(max(max_age, pause), _MAX_AGE):
                return self._nodes
            self._was_read_for_refusal = max_age == 0
            if max_age < _MAX_AGE:
                is_old = now - self._fully_read_at >= _STREAK_FULL_AGE
                is_full = is_suspect or is_old or not self._streak
                self._streak += 1
        doublings = 0
        while True:
            # A chain that is silent leaves time for the nodes that are known.
            share = deadline.remaining() / (4 if self._nodes else 1)
            try:
                await self.refresh(share, is_full=is_full)
            except (NoAnswer, TimeUp) as e:
                why = self._failure(e)
                if isinstance(e, NoAnswer) and e.is_permanent and not self._nodes:
                    raise Unavailable(why) from None
            else:
                why = f"the registry has no node of the app {self._app_id}"
            if self._nodes:
                return self._nodes
            if deadline.remaining() <= _PAUSE:
                raise Unavailable(why)
            pause = _PAUSE * 2**doublings * random.uniform(0.5, 1)  # noqa: S311
            # The pause leaves time for a last attempt.
            await sleep(min(pause, deadline.remaining() / 2))
            doublings = min(doublings + 1, _MAX_DOUBLINGS)

    async def _is_unchanged(self) -> bool:
        """Compares the list, the versions, and the record of the node in use with the kept ones."""
        kept = self._reading
        if kept is None or kept.wallets is None or not kept.members:
            return False
        wallet = self._in_use and self._in_use.wallet
        member = next((m for m in kept.members if m[6].lower() == wallet), kept.members[0])
        try:
            return bool(
                await self._call(_GET_ACTIVE_INSTANCES, [self._app_id], "address[]") == kept.wallets
                and await self._versions(kept.members) == kept.versions
                # The node may have been registered again, on a version that is revoked.
                and await self._call(_GET_INSTANCE_BY_WALLET, [int(member[6], 16)], _INSTANCE)
                == member
            )
        except _RevertedError:
            return False

    async def _read(self) -> _Reading:
        try:
            wallets, instances = await self._instances()
            members = [i for i in instances if i[1] == self._app_id and i[7] and i[8] == _ACTIVE]
            return _Reading(wallets, members, await self._versions(members))
        except _RevertedError:
            raise NoAnswer(f"there is no NovaAppRegistry at {self._address}") from None

    async def _versions(self, members: Sequence[Any]) -> list[Any]:
        ids = sorted({instance[2] for instance in members})
        return await self._each(_GET_VERSION, [[self._app_id, v] for v in ids], _VERSION)

    async def _instances(self) -> tuple[Sequence[str] | None, list[Any]]:
        try:
            wallets = await self._call(_GET_ACTIVE_INSTANCES, [self._app_id], "address[]")
        except _RevertedError:
            # An older registry, which lists instances by version only.
            app = await self._call(_GET_APP, [self._app_id], _APP)
            versions = [[self._app_id, version] for version in range(1, app[5] + 1)]
            lists = await self._each(_GET_INSTANCES_FOR_VERSION, versions, "uint256[]")
            ids = [[instance] for instance in itertools.chain(*lists)]
            return None, await self._each(_GET_INSTANCE, ids, _INSTANCE)
        by_wallet = [[int(wallet, 16)] for wallet in wallets]
        return wallets, await self._each(_GET_INSTANCE_BY_WALLET, by_wallet, _INSTANCE)

    async def _each(self, selector: str, calls: Sequence[Sequence[int]], result: str) -> list[Any]:
        return await gather([functools.partial(self._call, selector, c, result) for c in calls])

    async def _call(
        self, selector: str, arguments: Sequence[int], result: str, contract: str | None = None
    ) -> Any:
        from eth_abi.abi import decode  # noqa: PLC0415
        from eth_abi.exceptions import DecodingError  # noqa: PLC0415

        data = "0x" + selector + "".join(f"{argument:064x}" for argument in arguments)
        call = {"to": contract or self._address, "data": data}
        status, answer = await self._provider.call("eth_call", [call, "latest"])
        error = answer.get("error")
        if isinstance(error, dict) and "revert" in str(error.get("message")).lower():
            raise _RevertedError
        returned = answer.get("result")
        if returned == "0x":
            raise _RevertedError
        if not isinstance(returned, str):
            raise NoAnswer(describe_refusal(status, error))
        try:
            return decode([result], from_hex(returned))[0]
        except (ValueError, DecodingError):
            raise NoAnswer("its response is not a valid result of the registry") from None
