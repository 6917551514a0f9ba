"""Lets a plain read see the client's own writes, although calls move between nodes."""

from __future__ import annotations

import dataclasses
import math
import threading
from collections import Counter, OrderedDict
from collections.abc import Collection, Mapping
from time import monotonic
from typing import Any, NamedTuple

from .answer import NOT_FOUND, OK
from .request import Node, Request
from .runtime import PerProcess

# Members agree within two sync intervals, which are a minute each by default.
_SECONDS = 120.0
_MAX_KEYS = 10_000
_PUSH_SECONDS = 1.0


class _Write(NamedTuple):
    node: Node
    until: float
    has_majority: bool


class OwnWrites:
    """The node that acknowledged each recent write. Safe for use by many threads."""

    def __init__(self) -> None:
        self._lock = PerProcess(threading.Lock)
        self._writes: OrderedDict[str, _Write] = OrderedDict()
        self._pushed_at = -math.inf

    def record(
        self, request: Request, response: Mapping[str, Any] | None, node: Node, members: int
    ) -> None:
        """Remembers the writes that ``node`` has acknowledged in ``response``."""
        results = (response or {}).get("results") if request.entries else [response or {}]
        if not request.is_write or not isinstance(results, list):
            return
        if (latest := self._latest()) and latest.node != node:
            self._pushed_at = latest.until - _SECONDS + _PUSH_SECONDS
        with self._lock.get():
            for operation, result in zip(request.operations, results, strict=False):
                is_done = isinstance(result, dict) and result.get("status", OK) in (OK, NOT_FOUND)
                if operation.is_write and is_done:
                    # Only a majority confirms an absence. Native nodes report no replicas.
                    is_absent = response is None or result.get("status") == NOT_FOUND
                    replicas = math.inf if is_absent else result.get("replicas")
                    has_majority = isinstance(replicas, (int, float)) and 2 * replicas > members
                    key = operation.fields["key"]
                    self._writes[key] = _Write(node, monotonic() + _SECONDS, has_majority)
                    self._writes.move_to_end(key)
            while len(self._writes) > _MAX_KEYS:
                self._writes.popitem(last=False)

    def forget(self, nodes: Collection[Node]) -> None:
        """Forgets the writes at nodes that have failed, so that reads need no majority."""
        if nodes:
            with self._lock.get():
                for key in [key for key, write in self._writes.items() if write.node in nodes]:
                    del self._writes[key]

    def delay(self, request: Request) -> float:
        """Returns how long a list waits, so that the former node can push its last write."""
        return max(self._pushed_at - monotonic(), 0) if request.is_list else 0

    def holder(self, request: Request) -> Node | None:
        """Returns the node that must be asked first, if no consistent read can replace it."""
        if request.is_list:
            latest = self._latest()
            return latest.node if latest else None
        writes = filter(None, map(self._read_by, request.operations))
        # The node that took most of a batch's writes needs the fewest consistent reads.
        nodes = [write.node for write in writes if request.entries or not write.has_majority]
        return Counter(nodes).most_common(1)[0][0] if nodes else None

    def adapt(self, request: Request, exempt: Collection[Node]) -> Request:
        """Makes the reads of written keys consistent, unless they were written at ``exempt``."""
        if request.entries:
            entries = [(op, self.adapt(entry, exempt)) for op, entry in request.entries]
            is_same = entries == list(request.entries)
            return request if is_same else dataclasses.replace(request, entries=entries)
        write = self._read_by(request)
        if write is None or write.node in exempt:
            return request
        return request.as_consistent()

    def _read_by(self, request: Request) -> _Write | None:
        if not request.is_plain_get:
            return None
        with self._lock.get():
            return _unless_old(self._writes.get(request.fields["key"]))

    def _latest(self) -> _Write | None:
        with self._lock.get():
            return _unless_old(next(reversed(self._writes.values()), None))


def _unless_old(write: _Write | None) -> _Write | None:
    return write if write and monotonic() < write.until else None
