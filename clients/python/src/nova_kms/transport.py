"""HTTP, bounded in what it reads. Who calls it bounds the time."""

from __future__ import annotations

import base64
import contextlib
import functools
import json
import os
import re
import ssl
import weakref
from collections import deque
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from http import HTTPStatus
from typing import Any, NamedTuple
from urllib.parse import SplitResult, quote, unquote, urlsplit

import certifi
import httpcore2

from .async_sockets import AsyncSockets
from .errors import request_label
from .network_errors import NoAnswer, check_forwarded, connect_failure, through, tunnel_failure
from .proxies import proxy_for
from .runtime import PerLoop, PerProcess, TimeUp, blocking_call, current_watch
from .sockets import DeadlineSockets

_MAX_ANSWER_BYTES = 64 << 20
_MAX_IDLE_CONNECTIONS = 32
_LIMITS: Mapping[str, Any] = {
    "max_connections": None,
    "max_keepalive_connections": _MAX_IDLE_CONNECTIONS,
    "keepalive_expiry": 20,
}
_HEADERS = {"accept": "application/json", "accept-encoding": "identity", "user-agent": "nova-kms"}
_URL_CHARACTERS = "%/:=&?~+!$,;'@()*[]"


def origin(url: str) -> str:
    """Returns a URL's scheme, host and port. Providers put API keys in all its other parts."""
    parts = urlsplit(url)
    return f"{parts.scheme}://{parts.netloc.rpartition('@')[2]}"


def check_url(name: str, url: str) -> str:
    """Returns ``url``, or raises a ValueError that does not repeat it."""
    try:
        parts = urlsplit(url)
        if parts.scheme in ("http", "https") and parts.hostname and parts.port != 0:
            return url
    except ValueError:
        pass
    raise ValueError(f"{name} must be a URL that starts with http:// or https://")


def parse_object(text: bytes | str) -> dict[str, Any]:
    """Reads a JSON object.

    Raises:
        ValueError: Where it is none.
    """
    try:
        value = json.loads(text)
    except RecursionError:
        raise ValueError("too deep") from None
    if not isinstance(value, dict):
        raise ValueError("not an object")
    return value


@dataclass(frozen=True, slots=True, repr=False)
class Response:
    """An answer, read whole."""

    status: int
    headers: Mapping[str, str]
    body: bytes

    @property
    def is_ok(self) -> bool:
        """Whether the status is 200."""
        return self.status == HTTPStatus.OK

    @property
    def request_id(self) -> str | None:
        """The unchecked ``X-Request-Id``."""
        return self.headers.get("x-request-id")

    @property
    def label(self) -> str:
        """The request's id, as it ends a message."""
        return request_label(self.request_id)

    def json(self) -> dict[str, Any]:
        """The body, an object; empty where it is none."""
        try:
            return parse_object(self.body)
        except ValueError:
            return {}


@functools.cache
def _usual_trust(extra: str | None = None) -> ssl.SSLContext:
    """Trusts the public authorities and those in ``extra``. Reading them takes long."""
    file, folder = os.environ.get("SSL_CERT_FILE"), os.environ.get("SSL_CERT_DIR")
    if folder and not file:
        trust = ssl.create_default_context(capath=folder)
    else:
        trust = ssl.create_default_context(cafile=file or certifi.where())
    if extra:
        trust.load_verify_locations(cadata=extra)
    return trust


@functools.cache
def _proxy_trust(extra: str | None) -> ssl.SSLContext:
    """Trusts the system's authorities too, where a company installs that of its proxy."""
    trust = ssl.create_default_context()
    trust.load_verify_locations(certifi.where())
    if extra:
        trust.load_verify_locations(cadata=extra)
    return trust


class _Pools:
    """Connection pools, kept by origin, since each may need a different proxy."""

    def __init__(self) -> None:
        # A blocking request has a pool to itself. A shared one would poll all its idle sockets
        # twice for each request, while it holds a lock for which the other threads wait.
        self.blocking: set[httpcore2.ConnectionPool] = set()
        self.idle: dict[str, deque[httpcore2.ConnectionPool]] = {}


class _Line(NamedTuple):
    """A pool for one asynchronous request at a time, and the owner of its socket."""

    pool: httpcore2.AsyncConnectionPool
    sockets: AsyncSockets


def _close_blocking(pools: PerProcess[_Pools]) -> None:
    for pool in (pools.pop() or _Pools()).blocking.copy():
        pool.close()


class Http:
    """Connections that are kept and shared by the requests of one process or event loop."""

    def __init__(self, ca: str | os.PathLike[str] | None = None, *, is_extra: bool = False) -> None:
        """Opens nothing yet.

        Args:
            ca: File with the certificates that are trusted, PEM; None for the usual ones.
            is_extra: Whether the usual ones are trusted too. For a proxy they always are.
        """
        self._authorities: str | None
        self._authorities, trust = _read_authorities(ca) if ca else (None, None)
        self._trust = None if is_extra else trust
        self._of_process = PerProcess(_Pools)
        self._of_loop: PerLoop[dict[str, list[_Line]]] = PerLoop(dict)
        weakref.finalize(self, _close_blocking, self._of_process)

    async def send(
        self,
        method: str,
        url: str,
        headers: Mapping[str, str] | None = None,
        body: Mapping[str, Any] | bytes | None = None,
    ) -> Response:
        """Sends one request; never follows a redirect.

        Raises:
            NoAnswer: Where no whole answer came.
        """
        try:
            request = _request(method, urlsplit(url), headers or {}, body)
            if blocking_call() is None:
                response = await self._send_async(origin(url), request)
            else:
                response = self._send_blocking(origin(url), request)
        except httpcore2.TimeoutException:
            raise TimeUp from None
        except httpcore2.ConnectError as e:
            # Only this error precedes the request's first byte. A certificate can also be rejected
            # later, if the server renegotiates.
            raise connect_failure(e, _proxy(url)) from None
        except httpcore2.ProxyError as e:
            raise tunnel_failure(int(str(e).partition(" ")[0]), _proxy(url)) from None
        except (httpcore2.NetworkError, httpcore2.ProtocolError, ssl.SSLError) as e:
            raise NoAnswer(f"the exchange{way_to(url)} failed ({type(e).__name__})") from None
        if not response.is_ok:
            is_tunnelled = urlsplit(url).scheme == "https"
            check_forwarded(response.status, response.body, None if is_tunnelled else _proxy(url))
        return response

    def _send_blocking(self, place: str, request: Mapping[str, Any]) -> Response:
        pools = self._of_process.get()
        idle = pools.idle.setdefault(place, deque())
        try:
            pool = idle.pop()
        except IndexError:
            pool = httpcore2.ConnectionPool(
                **self._options(place), network_backend=DeadlineSockets()
            )
            pools.blocking.add(pool)
        with contextlib.ExitStack() as unless_kept:
            unless_kept.callback(pool.close)
            unless_kept.callback(pools.blocking.discard, pool)
            with pool.stream(**request) as answer:
                read = bytearray()
                for chunk in answer.iter_stream():
                    _append(read, chunk)
            if len(idle) < _MAX_IDLE_CONNECTIONS:
                idle.append(pool)
                unless_kept.pop_all()
        return _response(answer.status, answer.headers, read)

    async def _send_async(self, place: str, request: Mapping[str, Any]) -> Response:
        idle = self._of_loop.get().setdefault(place, [])
        line = idle.pop() if idle else self._new_line(place)
        with contextlib.ExitStack() as unless_kept:
            unless_kept.callback(line.sockets.close)
            async with line.pool.stream(**request) as answer:
                read = bytearray()
                async for chunk in answer.aiter_stream():
                    _append(read, chunk)
            if len(idle) < _MAX_IDLE_CONNECTIONS:
                idle.append(line)
                unless_kept.pop_all()
        return _response(answer.status, answer.headers, read)

    def _new_line(self, place: str) -> _Line:
        sockets = AsyncSockets()
        return _Line(
            httpcore2.AsyncConnectionPool(**self._options(place), network_backend=sockets), sockets
        )

    def _options(self, place: str) -> dict[str, Any]:
        options = dict(_LIMITS)
        if urlsplit(place).scheme == "https":
            options["ssl_context"] = self._trust or _usual_trust(self._authorities)
        if proxy := _proxy(place):
            trust = _proxy_trust(self._authorities) if proxy.scheme == "https" else None
            address = origin(proxy.geturl())
            options["proxy"] = httpcore2.Proxy(address, _credentials(proxy), ssl_context=trust)
        return options

    async def close(self) -> None:
        """Closes the connections of this process and of the running loop."""
        _close_blocking(self._of_process)
        if blocking_call() is None:
            for lines in (self._of_loop.pop() or {}).values():
                for line in lines:
                    line.sockets.close()


def _read_authorities(file: str | os.PathLike[str]) -> tuple[str, ssl.SSLContext]:
    """Returns a file's text, and a context that trusts only its certificates."""
    with open(file, "rb") as pem:
        # Editors add byte order marks and comments, which OpenSSL does not take as data.
        text = pem.read().decode("ascii", errors="ignore")
    try:
        if "BEGIN" in text:
            return text, ssl.create_default_context(cadata=text)
    except ssl.SSLError:
        pass
    raise ssl.SSLError(0, f"ca: {os.fspath(file)} must contain certificates in PEM format")


def _proxy(url: str) -> SplitResult | None:
    """Returns the proxy that the environment names for ``url``. It is an enclave's only way out."""
    proxy = proxy_for(urlsplit(url))
    if proxy is None:
        return None
    if re.search(r"://.*[#/?].*@", proxy):
        raise ValueError(
            "the proxy in the environment has #, / or ? in its user or password; "
            "write them as %23, %2F and %3F"
        )
    return urlsplit(check_url("the proxy in the environment", proxy))


def way_to(url: str) -> str:
    """Returns the end of a message about a time-out at ``url``, which names its proxy, if any."""
    with contextlib.suppress(ValueError):
        return through(_proxy(url))
    return ""


def _credentials(url: SplitResult) -> tuple[bytes, bytes] | None:
    if url.username is None:
        return None
    return unquote(url.username).encode(), unquote(url.password or "").encode()


def _request(
    method: str,
    url: SplitResult,
    headers: Mapping[str, str],
    body: Mapping[str, Any] | bytes | None,
) -> dict[str, Any]:
    host = url.netloc.rpartition("@")[2]
    sent = {"host": host if host.isascii() else host.encode("idna").decode(), **_HEADERS, **headers}
    content = json.dumps(body, ensure_ascii=False).encode() if isinstance(body, Mapping) else body
    if content is not None:
        sent["content-type"] = "application/json"
    if credentials := _credentials(url):
        sent["authorization"] = "Basic " + base64.b64encode(b":".join(credentials)).decode()
    target = quote((url.path or "/") + ("?" + url.query if url.query else ""), _URL_CHARACTERS)
    address = f"{url.scheme}://{sent['host']}{target}"
    return {"method": method, "url": httpcore2.URL(address), "headers": sent, "content": content}


def _append(read: bytearray, chunk: bytes) -> None:
    read += chunk
    if watch := current_watch():
        watch.received(len(chunk))
    if len(read) > _MAX_ANSWER_BYTES:
        raise NoAnswer("the answer is too long")


def _response(status: int, headers: Iterable[tuple[bytes, bytes]], body: bytearray) -> Response:
    named = {name.decode("latin-1").lower(): value.decode("latin-1") for name, value in headers}
    return Response(status, named, bytes(body))
