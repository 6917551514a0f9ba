"""The nodes as ``NovaAppRegistry`` has them on the chain."""

from __future__ import annotations

import contextlib
import functools
import itertools
import math
import os
import random
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any, NamedTuple

from .errors import InvalidProof, Unavailable
from .ethereum import read_unsigned
from .keys import from_hex
from .network_errors import NoAnswer
from .provider import RATE_LIMITED, Provider, describe_refusal
from .readings import FULL, ROUTINE, Call, Extent, Results, Schedule
from .request import Deadline, Node
from .runtime import Slot, Slots, TimeUp, gather, sleep, within
from .transport import Http, check_url, origin, way_to

_PAUSE = 1.0
_MAX_DOUBLINGS = 3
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
    """The records of the members and of their versions, each with the call that returned it."""

    members: Mapping[Call, Any]
    versions: Mapping[Call, Any]

    def nodes(self) -> dict[str, Node | None]:
        """Returns each member's wallet once, with None if the member can't be called."""
        valid = {version[0] for version in self.versions.values() if version[7] != _REVOKED}
        nodes: dict[str, Node | None] = {}
        for instance in (i for i in self.members.values() if i[2] in valid):
            wallet = instance[6].lower()
            nodes[wallet] = _node(instance[4], wallet, instance[5]) or nodes.get(wallet)
        return nodes

    def after(self, results: Results, list_call: Call) -> _Reading:
        """Returns this reading without the members that later results contradict."""
        members = {
            call: member
            for call, member in self.members.items()
            if results.latest(call, member) == member
            and member[6] in results.latest(list_call, [member[6]])
        }
        return _Reading(members, {c: results.latest(c, v) for c, v in self.versions.items()})


_Get = Callable[[Call], Awaitable[Any]]


async def _each(get: _Get, calls: Sequence[Call]) -> dict[Call, Any]:
    results = await gather([functools.partial(get, call) for call in calls])
    return dict(zip(calls, results, strict=True))


class _RevertedError(Exception):
    """The contract refused the call, or does not have it."""


def _node(url: str, wallet: str, public_key: bytes) -> Node | None:
    try:
        return Node(url, wallet, public_key.hex())
    except ValueError:
        return None


class Registry:
    """Finds the nodes on the chain: it reads them every five minutes, and if none answers.

    It needs the extra ``nova-kms[registry]``.
    """

    def __init__(
        self,
        address: str,
        kms_app_id: int,
        rpc_url: str,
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
        self._list_call = Call(_GET_ACTIVE_INSTANCES, (kms_app_id,), "address[]")
        self._nodes: Sequence[Node] = ()
        self._has_had_nodes = False
        self._reading = _Reading({}, {})
        self._results = Results()
        self._schedule = Schedule()
        self._reader = Slots(1)

    @property
    def has_nodes(self) -> bool:
        """Whether the registry has ever listed a node, even if it lists none now."""
        return self._has_had_nodes

    async def close(self) -> None:
        await self._http.close()

    async def nodes(self, deadline: Deadline, *, max_age: float = math.inf) -> Sequence[Node]:
        with Slot(self._reader) as slot:
            await self._confirm(slot, deadline)
            if max_age == 0:
                # The caller gives up if the list is the same, so it waits for a running reading.
                await slot.take(deadline.remaining() / 4)
            if self._nodes and (extent := self._schedule.take(max_age)):
                seen = self._results.count
                await self._try_reading(deadline, extent)
                if extent is ROUTINE and self._results.count == seen:
                    self._schedule.unreadable()
            if nodes := self._nodes:
                return nodes
            # One call reads the chain for a whole burst.
            if not await slot.take(deadline.remaining()):
                raise Unavailable(self._failure(TimeUp()))
            return self._nodes or await self._find(deadline)

    def answered(self, node: Node) -> None:
        """Records that a node has ended a call. This is for the client's own use."""
        self._schedule.end_streak()

    async def refresh(self, seconds: float) -> None:
        """Reads the nodes once. This is for the client's own use, and raises internal errors."""
        await within(seconds, self._refresh(FULL))

    async def _confirm(self, slot: Slot, deadline: Deadline) -> None:
        """Waits for an overdue reading for as long as the provider delivers results."""
        first = self._results.count
        while self._nodes and self._schedule.is_overdue:
            seen = self._results.count
            if await slot.take(deadline.remaining() / 4) and self._schedule.is_overdue:
                await self._try_reading(deadline, ROUTINE)
                if self._results.count == first and self._schedule.is_overdue:
                    self._schedule.unreadable()
            if self._results.count == seen:
                return

    async def _try_reading(self, deadline: Deadline, extent: Extent) -> None:
        with contextlib.suppress(NoAnswer, TimeUp):
            # A silent provider leaves time for the nodes that are known.
            await within(deadline.remaining() / 4, self._refresh(extent))

    async def _refresh(self, extent: Extent) -> None:
        times: dict[Call, float] = {}

        async def get(call: Call) -> Any:
            max_age = extent.list_age if call == self._list_call else extent.record_age
            times[call], result = await self._results.get(call, max_age, self._call)
            return result

        self._schedule.started()
        try:
            self._reading = await self._read(get)
        finally:
            self._publish()
        self._results.retain(times)
        self._schedule.completed(min(times.values()))

    def _publish(self) -> None:
        members = self._reading.after(self._results, self._list_call).nodes()
        found = [node for node in members.values() if node]
        if set(found) != set(self._nodes):
            # Not in the registry's order, or all instances would ask the same node.
            self._nodes, self._has_had_nodes = random.sample(found, len(found)), True
            self._schedule.end_streak()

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
            secret_hash = await self._call(Call(_MASTER_SECRET_HASH, (), "bytes32"), kms_registry)
        except _RevertedError:
            message = f"the proof names {kms_registry}, which is not a KMSRegistry on this chain"
            raise InvalidProof(message) from None
        members = (await self._read(self._call)).nodes()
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

    async def _find(self, deadline: Deadline) -> Sequence[Node]:
        """Reads the registry until it lists a node."""
        doublings = 0
        while True:
            try:
                await self.refresh(deadline.remaining())
            except (NoAnswer, TimeUp) as e:
                why = self._failure(e)
                if isinstance(e, NoAnswer) and e.is_permanent:
                    raise Unavailable(why) from None
            else:
                why = f"the registry has no node of the app {self._app_id}"
            if nodes := self._nodes:
                return nodes
            if deadline.remaining() <= _PAUSE:
                raise Unavailable(why)
            pause = _PAUSE * 2**doublings * random.uniform(0.5, 1)  # noqa: S311
            # The pause leaves time for a last attempt.
            await sleep(min(pause, deadline.remaining() / 2))
            doublings = min(doublings + 1, _MAX_DOUBLINGS)

    async def _read(self, get: _Get) -> _Reading:
        try:
            members = {
                call: i
                for call, i in (await _each(get, await self._instance_calls(get))).items()
                if i[1] == self._app_id and i[7] and i[8] == _ACTIVE
            }
            ids = sorted({instance[2] for instance in members.values()})
            versions = [Call(_GET_VERSION, (self._app_id, v), _VERSION) for v in ids]
            return _Reading(members, await _each(get, versions))
        except _RevertedError:
            raise NoAnswer(f"there is no NovaAppRegistry at {self._address}") from None

    async def _instance_calls(self, get: _Get) -> list[Call]:
        try:
            wallets = await get(self._list_call)
        except _RevertedError:
            # An older registry, which lists instances by version only.
            app = await get(Call(_GET_APP, (self._app_id,), _APP))
            versions = [
                Call(_GET_INSTANCES_FOR_VERSION, (self._app_id, version), "uint256[]")
                for version in range(1, app[5] + 1)
            ]
            ids = itertools.chain(*(await _each(get, versions)).values())
            return [Call(_GET_INSTANCE, (instance,), _INSTANCE) for instance in ids]
        return [Call(_GET_INSTANCE_BY_WALLET, (int(w, 16),), _INSTANCE) for w in wallets]

    async def _call(self, call: Call, contract: str | None = None) -> Any:
        from eth_abi.abi import decode  # noqa: PLC0415
        from eth_abi.exceptions import DecodingError  # noqa: PLC0415

        data = "0x" + call.selector + "".join(f"{argument:064x}" for argument in call.arguments)
        target = {"to": contract or self._address, "data": data}
        status, answer = await self._provider.call("eth_call", [target, "latest"])
        error = answer.get("error")
        if isinstance(error, dict) and "revert" in str(error.get("message")).lower():
            raise _RevertedError
        returned = answer.get("result")
        if returned == "0x":
            raise _RevertedError
        if not isinstance(returned, str):
            raise NoAnswer(describe_refusal(status, error))
        try:
            return decode([call.result], from_hex(returned))[0]
        except ValueError, DecodingError:
            raise NoAnswer("its response is not a valid result of the registry") from None
