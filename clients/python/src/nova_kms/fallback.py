"""Finds the nodes at configured URLs, for a client that starts during an outage of the chain."""

from __future__ import annotations

import contextlib
import functools
import math
import random
import time
from collections.abc import Sequence

from .errors import Unavailable
from .network_errors import NoAnswer
from .notices import Notice
from .pin import require_certificate
from .registry import Registry
from .request import Deadline, Node
from .runtime import Slot, Slots, TimeUp, gather, sleep, within
from .transport import Http

_FIRST_SECONDS = 3.0
_MAX_AGE = 60.0
_PAUSE = 1.0


class Fallback:
    """A registry, and nodes that stand in for its list until it has been read once.

    A node's status is unsigned, so its wallet and key count only if the pinned cluster key has
    certified them.
    """

    def __init__(self, registry: Registry, urls: Sequence[str], http: Http, pin: str) -> None:
        self._registry = registry
        self._urls = random.sample(urls, len(urls))
        self._http = http
        self._pin = pin
        self._found: dict[str, Node] = {}
        self._searched_at = -math.inf
        self._searcher = Slots(1)

    async def close(self) -> None:
        await self._registry.close()

    def answered(self, node: Node) -> None:
        """As :meth:`Registry.answered`."""
        self._registry.answered(node)

    async def nodes(self, deadline: Deadline, *, max_age: float = math.inf) -> Sequence[Node]:
        if not self._registry.has_nodes:
            with Slot(self._searcher) as slot:
                # One call searches for a whole burst.
                if self._is_due(max_age) and not await slot.take(deadline.remaining()):
                    raise Unavailable("neither the registry nor a fallback node answered in time")
                if self._is_due(max_age):
                    await self._search(deadline)
            if self._found and not self._registry.has_nodes:
                return list(self._found.values())
        return await self._registry.nodes(deadline, max_age=max_age)

    def _is_due(self, max_age: float) -> bool:
        is_old = time.monotonic() - self._searched_at >= min(max_age, _MAX_AGE)
        return not self._registry.has_nodes and (is_old or not self._found)

    async def _search(self, deadline: Deadline) -> None:
        """Returns when the registry has been read, or fallback nodes are known."""
        # Later attempts take longer, so that a provider that is only slow is read in the end.
        limit = _FIRST_SECONDS if self._searched_at == -math.inf else math.inf
        while True:
            self._searched_at = time.monotonic()
            try:
                await self._registry.refresh(min(limit, deadline.remaining() / 4))
            except (NoAnswer, TimeUp) as e:
                failures = [f"the registry can't be read: {_words(e)}"]
            else:
                self._found = {}
                return
            seconds = min(limit, deadline.remaining() / 4)
            asks = [functools.partial(self._ask, url, seconds) for url in self._urls]
            failures += filter(None, await gather(asks))
            if self._found:
                Notice.FALLBACK_NODES.log("; ".join(failures))
                return
            if deadline.remaining() <= _PAUSE:
                raise Unavailable("; ".join(failures))
            await sleep(_PAUSE)
            limit = math.inf

    async def _ask(self, url: str, seconds: float) -> str | None:
        """Records the node at ``url``, or returns why it can't be used."""
        try:
            node = await within(seconds, self._identify(url))
        except (NoAnswer, TimeUp) as e:
            return f"the fallback node {url}: {_words(e)}"
        self._found[url] = node
        return None

    async def _identify(self, url: str) -> Node:
        response = await self._http.send("GET", url + "/status")
        status, node = response.json().get("node"), None
        if isinstance(status, dict):
            with contextlib.suppress(ValueError):
                node = Node(url, str(status.get("tee_wallet")), str(status.get("tee_pubkey")))
        if node is None:
            raise NoAnswer(
                f"its /status ({response.status}) names no wallet and key{response.label}"
            )
        await require_certificate(self._http, node, self._pin)
        return node


def _words(error: Exception) -> str:
    return str(error) or "no answer in time"
