"""The way to the cluster that the Capsule runtime has built in: ``/v1/kms/*`` on loopback."""

from __future__ import annotations

import re
from collections.abc import Mapping
from typing import Any

from .answer import FINAL, NOT_FOUND, OK, UNAVAILABLE, Answer
from .errors import Refused, Unavailable, Undecided
from .network_errors import NoAnswer
from .request import BATCH, MAX_IN_FLIGHT, Deadline, Lane, NoBatches, Request
from .runtime import Slot, Slots, TimeUp, sleep, within
from .transport import Http, Response, check_url, parse_object

_ROUTES = {
    ("POST", "/kms/derive"): "/v1/kms/derive",
    ("GET", "/kms/data"): "/v1/kms/kv/get",
    ("PUT", "/kms/data"): "/v1/kms/kv/put",
    ("DELETE", "/kms/data"): "/v1/kms/kv/delete",
}
_SIGNING = ("/kms/public-key", "/kms/sign")
_FIELDS = {"path", "context", "length", "key", "value", "ttl_ms"}

# What a node refused stands in the runtime's own words, whose status is 400 for nearly everything.
_OF_A_NODE = re.compile(r"KMS HTTP (\d{3}): (.*)", re.DOTALL)
_OF_THE_RUNTIME = re.compile(r"reserved|(cannot|must not) be empty|not (configured|enabled)")

USE_NODES = (
    "To call the nodes directly, set NOVA_KMS_CLIENT_VIA=nodes, NOVA_KMS_CLIENT_RPC_URL, "
    "NOVA_KMS_CLIENT_REGISTRY and NOVA_KMS_CLIENT_KMS_APP_ID, or use NovaKms.nodes(). The "
    "enclave's manifest then needs 'api', and the hosts of the provider and the nodes in "
    "'egress.allow'"
)
"""The way out of each limit of Capsule mode."""

_NO_VALUE = (
    "the Capsule runtime found no value, but only a node can prove that there is none. To believe "
    "the runtime, set NOVA_KMS_CLIENT_TRUSTS_ABSENCE=true or pass trusts_absence=True. "
    f"{USE_NODES}"
)
_FAILED_WRITE = (
    "no node confirmed the {}: a node or a proxy answered 404, and the runtime hides the other "
    "nodes' errors"
)
# The runtime puts a get's key into a URL's path, with a plus for each space. It would read another
# key's value, and does not notice that.
_UNREADABLE_KEY = re.compile(r" |(^|/)\.\.?(/|\Z)")
_PAUSE = 1.0


class Capsule:
    """Asks the runtime, which asks the nodes."""

    is_holder = False

    def __init__(self, url: str, *, trusts_absence: bool) -> None:
        self._url = check_url("url", url).rstrip("/")
        self._trusts_absence = trusts_absence
        self._http = Http()
        self._slots = {lane: Slots(MAX_IN_FLIGHT) for lane in Lane}

    async def close(self) -> None:
        await self._http.close()

    async def ask(self, request: Request, deadline: Deadline) -> Mapping[str, Any] | None:
        route, fields = _translate(request)
        answer = await self._call(route, fields, request.lane, deadline)
        if answer.status == OK:
            # The runtime derives generation 0 only, and does not say whether there is a later one.
            return {**answer.fields, "generation": 0, "latest_generation": None}
        # The runtime has asked all nodes three times: there is nothing to wait for.
        if request.method == "GET":
            if not self._trusts_absence:
                raise Undecided(_NO_VALUE)
            return None
        if request.method != "DELETE":
            raise Unavailable(_FAILED_WRITE.format("request"))
        if not self._trusts_absence:
            raise Undecided(f"{_FAILED_WRITE.format('delete')}. Perhaps there was no value")
        # A failed delete looks like one of a missing key, so a read must tell them apart.
        if not _UNREADABLE_KEY.search(fields["key"]):
            read = await self._call(_ROUTES["GET", request.path], fields, Lane.READ, deadline)
            if read.status == NOT_FOUND:
                return None
        raise Undecided(_FAILED_WRITE.format("delete"))

    async def _call(
        self, route: str, fields: Mapping[str, Any], lane: Lane, deadline: Deadline
    ) -> Answer:
        """Asks until the runtime has done it, or says that there is no value."""
        while True:
            try:
                response = await self._send(route, fields, lane, deadline)
                answer = _answer(route, response)
                if answer.status in (OK, NOT_FOUND):
                    return answer
                error = answer.error()
                may_have_acted = not _is_before_any_node(response)
            except (TimeUp, NoAnswer) as e:
                words = str(e) or "no answer in time"
                error = Unavailable(f"the Capsule runtime at {self._url}: {words}")
                may_have_acted = not isinstance(e, NoAnswer) or e.may_have_acted
            if lane is Lane.CHANGE and may_have_acted and not isinstance(error, FINAL):
                # The runtime gives writes no identity, so a repetition could take effect twice.
                raise type(error)(f"{error}; the write may still take effect")
            if isinstance(error, FINAL) or deadline.remaining() <= _PAUSE:
                raise error
            await sleep(_PAUSE)

    async def _send(
        self, route: str, fields: Mapping[str, Any], lane: Lane, deadline: Deadline
    ) -> Response:
        with Slot(self._slots[lane]) as slot:
            if not await slot.take(deadline.remaining()):
                raise NoAnswer("the time-out passed in the queue", may_have_acted=False)
            sent = self._http.send("POST", self._url + route, body=fields)
            return await within(deadline.remaining(), sent)


def _translate(request: Request) -> tuple[str, dict[str, Any]]:
    """Returns the runtime's route and body, or raises if the runtime can't do the request."""
    if request.path == BATCH:
        raise NoBatches
    fields = dict(request.with_generation(0).fields)
    if not request.is_consistent:
        # The runtime can't ask for a node's own copy, and a default read is at least as recent.
        fields.pop("consistent", None)
    route = _ROUTES.get((request.method, request.path))
    beyond = ", ".join(sorted(fields.keys() - _FIELDS))
    if route is None or beyond or not fields:
        missing = "signing keys" if request.path in _SIGNING else request.path
        what = "key list" if "limit" in fields else beyond if route else missing
        raise Refused(f"the Capsule runtime has no {what}. {USE_NODES}", "unsupported")
    if request.method != "DELETE" and _UNREADABLE_KEY.search(fields.get("key", "")):
        raise Refused(
            "the Capsule runtime can't read a key that contains a space, or '.' or '..' between "
            f"slashes, so choose another key. {USE_NODES}",
            "unsupported",
        )
    return route, fields


def _is_before_any_node(response: Response) -> bool:
    """Returns whether the runtime failed at the registry. A node's time-out is a 503 as well."""
    words = response.body.decode(errors="replace").lower()
    names_a_request = "kms http" in words or "sending request" in words
    return response.status == UNAVAILABLE and "registry" in words and not names_a_request


def _answer(route: str, response: Response) -> Answer:
    """What the runtime says: a node's refusal, where there was one."""
    fields = response.json()
    if response.status in (OK, NOT_FOUND) and fields.get("found") is False:
        return Answer(NOT_FOUND, {})
    if response.is_ok:
        if fields.get("success") is True or "key" in fields or fields.get("found") is True:
            return Answer(OK, fields)
        raise NoAnswer(f"its response to {route} confirms nothing")
    words = response.body.decode(errors="replace")
    of_a_node = _OF_A_NODE.search(words)
    if of_a_node:
        try:
            fields = parse_object(of_a_node[2])
        except ValueError:
            fields = {"message": of_a_node[2]}
        return Answer(max(int(of_a_node[1]), OK + 1), fields)
    if response.status == NOT_FOUND:
        raise Unavailable(f"the Capsule runtime has no {route}: check its URL and its manifest")
    is_refused = _OF_THE_RUNTIME.search(words)
    return Answer(response.status if is_refused else UNAVAILABLE, {"message": words})
