"""Sockets for asyncio that can be closed without awaiting anything.

A cancelled task can't be relied on to finish an ``await`` in its clean-up. httpcore2's own backend
therefore loses sockets if a request is cancelled while it connects or closes.
"""

from __future__ import annotations

import asyncio
import contextlib
import functools
import ipaddress
import socket
import ssl
import weakref
from collections.abc import Callable, Iterable
from typing import Any

import httpcore2

from .network_errors import HandshakeError
from .runtime import TimeUp, within

_READ_BYTES = 64 * 1024
_SECONDS_PER_ADDRESS = 1.0


class _Stream(httpcore2.AsyncNetworkStream):
    def __init__(self, connection: socket.socket) -> None:
        self._socket = connection

    async def read(self, max_bytes: int, timeout: float | None = None) -> bytes:
        # A read that finds data does not suspend, so a fast sender could keep the loop from its
        # timers.
        await asyncio.sleep(0)
        try:
            return await asyncio.get_running_loop().sock_recv(self._socket, max_bytes)
        except OSError as e:
            raise httpcore2.ReadError(e) from None

    async def write(self, buffer: bytes, timeout: float | None = None) -> None:
        try:
            await asyncio.get_running_loop().sock_sendall(self._socket, buffer)
        except OSError as e:
            raise httpcore2.WriteError(e) from None

    async def start_tls(
        self,
        ssl_context: ssl.SSLContext,
        server_hostname: str | None = None,
        timeout: float | None = None,
    ) -> httpcore2.AsyncNetworkStream:
        secured = _TlsStream(self, self._socket, ssl_context, server_hostname)
        try:
            await secured.shake_hands()
        except (ssl.SSLError, httpcore2.NetworkError) as e:
            raise HandshakeError(e, server_hostname) from None
        return secured

    async def aclose(self) -> None:
        self._socket.close()

    def get_extra_info(self, info: str) -> Any:
        if info != "is_readable":
            return None
        try:
            self._socket.recv(1, socket.MSG_PEEK)
        except OSError as e:
            return not isinstance(e, BlockingIOError)
        return True


class _TlsStream(_Stream):
    """TLS over another stream, which is itself TLS behind an HTTPS proxy."""

    def __init__(
        self, inner: _Stream, connection: socket.socket, context: ssl.SSLContext, host: str | None
    ) -> None:
        super().__init__(connection)
        self._inner = inner
        self._incoming, self._outgoing = ssl.MemoryBIO(), ssl.MemoryBIO()
        self._tls = context.wrap_bio(self._incoming, self._outgoing, server_hostname=host)

    async def shake_hands(self) -> None:
        await self._complete(self._tls.do_handshake)

    async def read(self, max_bytes: int, timeout: float | None = None) -> bytes:
        try:
            return await self._complete(functools.partial(self._tls.read, max_bytes))
        except ssl.SSLEOFError:
            # HTTP notices a truncated response by itself.
            return b""

    async def write(self, buffer: bytes, timeout: float | None = None) -> None:
        rest = memoryview(buffer)
        while rest:
            rest = rest[await self._complete(functools.partial(self._tls.write, rest)) :]

    async def _complete[T](self, step: Callable[[], T]) -> T:
        while True:
            with contextlib.suppress(ssl.SSLWantReadError):
                result = step()
                await self._flush()
                return result
            await self._flush()
            if received := await self._inner.read(_READ_BYTES):
                self._incoming.write(received)
            else:
                self._incoming.write_eof()

    async def _flush(self) -> None:
        if self._outgoing.pending:
            await self._inner.write(self._outgoing.read())


def _close_all(sockets: list[socket.socket]) -> None:
    while sockets:
        sockets.pop().close()


class AsyncSockets(httpcore2.AsyncNetworkBackend):
    """Owns the socket of a pool that has one connection at a time."""

    def __init__(self) -> None:
        self._open: list[socket.socket] = []
        weakref.finalize(self, _close_all, self._open)

    def close(self) -> None:
        """Closes the socket at once, in whatever state it is."""
        _close_all(self._open)

    async def connect_tcp(
        self,
        host: str,
        port: int,
        timeout: float | None = None,
        local_address: str | None = None,
        socket_options: Iterable[httpcore2.SOCKET_OPTION] | None = None,
    ) -> httpcore2.AsyncNetworkStream:
        try:
            *others, last = await _addresses(host, port)
            for family, address in others:
                with contextlib.suppress(OSError, TimeUp):
                    return await within(_SECONDS_PER_ADDRESS, self._connect(family, address))
            return await self._connect(*last)
        except (OSError, UnicodeError) as e:
            raise httpcore2.ConnectError(e) from None

    async def _connect(self, family: int, address: Any) -> _Stream:
        self.close()
        connection = socket.socket(family, socket.SOCK_STREAM, socket.IPPROTO_TCP)
        self._open.append(connection)
        connection.setblocking(False)
        connection.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        await asyncio.get_running_loop().sock_connect(connection, address)
        return _Stream(connection)


async def _addresses(host: str, port: int) -> list[tuple[int, Any]]:
    with contextlib.suppress(ValueError):
        is_v6 = isinstance(ipaddress.ip_address(host), ipaddress.IPv6Address)
        return [(socket.AF_INET6 if is_v6 else socket.AF_INET, (host, port))]
    records = await asyncio.get_running_loop().getaddrinfo(host, port, type=socket.SOCK_STREAM)
    # The first address is tried again without a limit, in case the network is only slow.
    return [
        (record[0], record[4]) for record in (records + records[:1] if records[1:] else records)
    ]
