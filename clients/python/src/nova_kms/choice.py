"""Chooses the node for a call, by the rule in ``docs/reference/clients.md``."""

from __future__ import annotations

import math
import random
import threading
from collections.abc import Sequence
from dataclasses import dataclass, field
from time import monotonic

from .request import Lane, Node
from .runtime import PerProcess

PROBE_SECONDS = 5.0
"""The time limit of a probe."""

_PROBE_INTERVAL = 15.0
_MAX_PROBE_INTERVAL = 600.0
_PERIOD = 10.0
_FRESH = 30.0
_JOIN_FACTOR, _JOIN_MARGIN = 1.25, 0.010
_STAY_FACTOR, _STAY_MARGIN = 1.5, 0.025
_MIN_SAMPLES = 2
_FIRST_SAMPLE_MARGIN = 0.15
_MAX_REST = 80.0
_FORGIVEN_AFTER = 300.0
_EARLY_DELAY = 0.3
_EARLY_BURST = 32
_UNTIMED_READ = 0.3
_MAX_USUAL = 1.0
_SAMPLE_WEIGHT = 0.25


@dataclass(slots=True, eq=False)
class _Standing:
    """What the client knows about one node. Times are in seconds."""

    rank: float
    probe_at: float
    interval: float = _PROBE_INTERVAL
    is_spared: bool = False
    has_failed: bool = False
    failed_at: float = -math.inf
    passed_at: float = -math.inf
    rest: float = 0
    samples: int = 0
    # Moving averages of the times of whole attempts.
    usual: dict[Lane, float] = field(default_factory=dict)
    # The least response times of two periods, so that a short stall does not count.
    period_start: float = -math.inf
    least: float = math.inf
    least_before: float = math.inf

    @property
    def latency(self) -> float:
        return min(self.least, self.least_before)


class Choice:
    """The nodes' latencies and failures, and the node in use. Safe for use by many threads."""

    def __init__(self, *, is_ordered: bool) -> None:
        """Prefers equally near nodes in their given order, or else in a random one."""
        self._is_ordered = is_ordered
        self._lock = PerProcess(threading.Lock)
        self._nodes: dict[Node, _Standing] = {}
        self._current = _Standing(0, 0, has_failed=True)
        # The node in use. While it counts as failed, the current one only stands in for it.
        self._home = self._current
        self._is_home_only_slow = False
        self._search_at = -math.inf
        self._switched_at = -math.inf
        self._early_spent_until = -math.inf
        self._sweep_lock = PerProcess(threading.Lock)
        # A time rather than a flag, because a fork or a closed loop ends a sweep without notice.
        self._sweep_ends_at = -math.inf
        self._latency_at_sweep = math.inf

    def order(self, nodes: Sequence[Node], *, is_plain_read: bool = False) -> list[Node]:
        """Returns the nodes in the order in which a call tries them, and forgets all others."""
        with self._lock.get():
            if self._nodes.keys() != set(nodes):
                self._reset_intervals()
            known = self._nodes = {
                node: self._nodes.get(node) or _Standing(random.random(), monotonic())  # noqa: S311
                for node in nodes
            }
            if self._is_ordered:
                for rank, standing in enumerate(known.values()):
                    standing.rank = rank
            order = sorted(known, key=lambda node: self._precedence(known[node]))
            if order:
                self._current = known[order[0]]
            if self._home not in known.values():
                self._home = self._current
            if is_plain_read and self._is_home_only_slow:
                order.sort(key=lambda node: known[node] is not self._home)
            return order

    def _precedence(self, node: _Standing) -> tuple[bool, bool, float, float]:
        return node.has_failed, node is not self._current, node.latency, node.rank

    def failed(self, node: Node, *, is_overtaken: bool = False) -> None:
        """Records that a call had to go on to another node."""
        with self._lock.get():
            standing, now = self._nodes.get(node), monotonic()
            if standing is self._home and standing.has_failed:
                self._is_home_only_slow &= is_overtaken
            elif standing is self._home:
                self._is_home_only_slow, self._search_at = is_overtaken, now
                self._reset_intervals()
            if standing is None or standing.has_failed:
                return
            is_repeated = now - standing.failed_at < _FORGIVEN_AFTER
            standing.rest = min(2 * standing.rest, _MAX_REST) if is_repeated else _PERIOD
            standing.has_failed, standing.failed_at = True, now
            standing.probe_at, standing.interval = now + standing.rest, _PROBE_INTERVAL
            standing.least = standing.least_before = math.inf

    def answered(self, node: Node) -> None:
        """Records the node that ended a call."""
        with self._lock.get():
            if self._current.has_failed and (standing := self._nodes.get(node)):
                standing.has_failed = False
                self._current = standing

    def measured(self, node: Node, seconds: float) -> None:
        """Records the time of a verified success for which the node needed no peer."""
        with self._lock.get():
            if standing := self._nodes.get(node):
                self._add_sample(standing, seconds)
                self._reconsider()

    def took(self, node: Node, lane: Lane, seconds: float) -> None:
        """Records the time of an attempt that ended its call."""
        # With a maximum, a node that was slow and then hangs is still left soon.
        sample = min(seconds, _MAX_USUAL)
        with self._lock.get():
            if standing := self._nodes.get(node):
                usual = standing.usual.get(lane, sample)
                standing.usual[lane] = usual + _SAMPLE_WEIGHT * (sample - usual)

    def probed(self, node: Node, has_passed: bool) -> None:
        """Records whether a node has shown that it reaches a majority, as a probe requires."""
        with self._lock.get():
            if (standing := self._nodes.get(node)) is None:
                return
            if has_passed:
                standing.interval = min(2 * standing.interval, _MAX_PROBE_INTERVAL)
                if self._home.has_failed:
                    self._current = self._home = standing
                    self._reset_intervals()
                standing.has_failed, standing.passed_at = False, monotonic()
            elif standing is not self._home or standing.has_failed:
                standing.has_failed = True
                _reset_interval(standing)
            else:
                # The process may have been suspended, so one probe does not end a node's use.
                self._add_sample(standing, PROBE_SECONDS)
            self._reconsider()

    def take_sweeps(self) -> list[list[Node]]:
        """Returns lists of nodes to probe now, each one node after the other.

        There is one list at a time, until :meth:`swept`, unless the node in use has failed.
        """
        with self._sweep_lock.get():
            if self._home.has_failed:
                return [[node] for node in self.take_probes()]
            if monotonic() < self._sweep_ends_at or not (due := self.take_probes()):
                return []
            self._sweep_ends_at = monotonic() + len(due) * PROBE_SECONDS
            self._latency_at_sweep = self._current.latency
            return [due]

    def swept(self) -> None:
        """Records that the probes of one list have ended."""
        self._sweep_ends_at = -math.inf

    def take_probes(self) -> list[Node]:
        """Returns the nodes whose probe is due, in the order of their ranks."""
        with self._lock.get():
            due, now, current = [], monotonic(), self._current
            margin = _STAY_MARGIN if current.samples >= _MIN_SAMPLES else _FIRST_SAMPLE_MARGIN
            is_searching = self._home.has_failed and now > self._search_at
            if is_searching:
                self._search_at = now + _PROBE_INTERVAL
            for node, standing in sorted(self._nodes.items(), key=lambda item: item[1].rank):
                if is_searching and standing is not self._home:
                    standing.probe_at = now + _PROBE_INTERVAL
                    due.append(node)
                if now <= standing.probe_at or len(self._nodes) == 1:
                    continue
                if standing is current and not standing.is_spared:
                    # The call that is starting may measure it.
                    standing.is_spared = True
                elif standing.rank <= current.rank or current.latency > margin:
                    standing.probe_at = now + standing.interval
                    due.append(node)
            return due

    def early_attempt_at(self, node: Node, lane: Lane) -> float:
        """Returns when an attempt that starts now at ``node`` is overdue."""
        standing = self._nodes.get(node) or _Standing(0, 0)
        # A first call is slow at any node, which must not override the app's order.
        unmeasured = _EARLY_DELAY / 2 if self._is_ordered else 0
        latency = standing.latency if standing.latency < math.inf else 0
        untimed = _UNTIMED_READ if lane is Lane.READ else latency or unmeasured
        return monotonic() + _EARLY_DELAY + 2 * max(standing.usual.get(lane, untimed), latency)

    def take_early_attempt(self, due_at: float) -> float:
        """Returns 0 if an early attempt may start now, or else the seconds until it may."""
        with self._lock.get():
            now = monotonic()
            wait = max(due_at, self._early_spent_until - (_EARLY_BURST - 1)) - now
            if wait <= 0:
                self._early_spent_until = max(self._early_spent_until, now) + 1
            return max(wait, 0)

    def _add_sample(self, node: _Standing, seconds: float) -> None:
        now = monotonic()
        if now - node.period_start >= _PERIOD:
            node.period_start, node.least_before, node.least = now, node.least, math.inf
        node.least = min(node.least, seconds)
        node.samples += 1
        if node.samples >= _MIN_SAMPLES and not node.has_failed:
            node.probe_at, node.is_spared = now + node.interval, False
        is_slower = node.latency > _STAY_FACTOR * self._latency_at_sweep + _STAY_MARGIN
        if node is self._current and is_slower:
            self._latency_at_sweep = node.latency
            self._reset_intervals()

    def _reset_intervals(self) -> None:
        for node in self._nodes.values():
            if not node.has_failed:
                _reset_interval(node)

    def _reconsider(self) -> None:
        now, current = monotonic(), self._current
        # A node's first response includes a handshake and a look-up in the registry.
        if current.samples < _MIN_SAMPLES or now - self._switched_at < _PERIOD:
            return
        usable = [
            node
            for node in self._nodes.values()
            if not node.has_failed and (node is current or now - node.passed_at < _FRESH)
        ]
        best = min((node.latency for node in usable), default=math.inf)
        stay, join = _STAY_FACTOR * best + _STAY_MARGIN, _JOIN_FACTOR * best + _JOIN_MARGIN
        near = (node for node in usable if node.latency <= (stay if node is current else join))
        first = min(near, key=lambda node: node.rank, default=current)
        if first is not current:
            self._current, self._home, self._switched_at = first, first, now
            self._latency_at_sweep = first.latency
            self._reset_intervals()


def _reset_interval(node: _Standing) -> None:
    node.interval = _PROBE_INTERVAL
    node.probe_at = min(node.probe_at, monotonic() + _PROBE_INTERVAL)
