"""Blocking sockets on which all steps of a request share one deadline.

A socket's own time-out applies to each read, so a peer that sends one byte at a time could hold a
call for ever. Looking up a name has no time-out at all.
"""

from __future__ import annotations

import concurrent.futures
import contextlib
import contextvars
import encodings.idna  # noqa: F401 - a lazy import can deadlock a process that is forked meanwhile
import ipaddress
import itertools
import math
import socket
import ssl
from collections.abc import Callable, Iterable
from typing import Any

import httpcore2

from .background import in_thread
from .network_errors import HandshakeError
from .runtime import BlockingCall, TimeUp, blocking_call, current_watch

_WRITE_BYTES = 16 * 1024
_SECONDS_PER_ADDRESS = 1.0


def _call() -> BlockingCall:
    call = blocking_call()
    if call is None:
        raise RuntimeError("blocking sockets were used outside a blocking call")
    return call


def _open(step: Callable[[], httpcore2.NetworkStream]) -> httpcore2.NetworkStream:
    """Runs a step that can't be resumed, in a thread if another attempt may overtake it."""
    watch, context = current_watch(), contextvars.copy_context()
    future = in_thread(lambda: context.run(step)) if watch and watch.is_raced else None
    if future is None:
        return step()
    try:
        while not future.done():
            concurrent.futures.wait([future], _call().next_wait())
    except BaseException:
        future.add_done_callback(_discard)
        raise
    return future.result()


def _discard(opened: concurrent.futures.Future[httpcore2.NetworkStream]) -> None:
    if opened.exception() is None:
        opened.result().close()


class _Stream(httpcore2.NetworkStream):
    def __init__(self, stream: httpcore2.NetworkStream) -> None:
        self._stream = stream
        self._socket: socket.socket = stream.get_extra_info("socket")

    def read(self, max_bytes: int, timeout: float | None = None) -> bytes:
        call = _call()
        with call.session.waiting_on(self._socket):
            while True:
                with contextlib.suppress(httpcore2.ReadTimeout):
                    return self._stream.read(max_bytes, call.next_wait())

    def write(self, buffer: bytes, timeout: float | None = None) -> None:
        call = _call()
        with call.session.waiting_on(self._socket):
            for start in range(0, len(buffer), _WRITE_BYTES):
                self._stream.write(buffer[start : start + _WRITE_BYTES], call.remaining())

    def start_tls(
        self,
        ssl_context: ssl.SSLContext,
        server_hostname: str | None = None,
        timeout: float | None = None,
    ) -> httpcore2.NetworkStream:
        return _open(lambda: self._secure(ssl_context, server_hostname))

    def _secure(self, context: ssl.SSLContext, host: str | None) -> httpcore2.NetworkStream:
        with contextlib.ExitStack() as on_failure:
            on_failure.callback(self.close)
            try:
                secured = self._stream.start_tls(context, host, _call().remaining())
            except httpcore2.ConnectError as e:
                raise HandshakeError(e.args[0] if e.args else e, host) from None
            on_failure.pop_all()
        return _Stream(secured)

    def close(self) -> None:
        self._stream.close()

    def get_extra_info(self, info: str) -> Any:
        return self._stream.get_extra_info(info)


class DeadlineSockets(httpcore2.NetworkBackend):
    """Opens connections whose waits end with the running blocking call's deadline."""

    def connect_tcp(
        self,
        host: str,
        port: int,
        timeout: float | None = None,
        local_address: str | None = None,
        socket_options: Iterable[httpcore2.SOCKET_OPTION] | None = None,
    ) -> httpcore2.NetworkStream:
        return _open(lambda: self._connect(host, port))

    def _connect(self, host: str, port: int) -> httpcore2.NetworkStream:
        call, sockets = _call(), httpcore2.SyncBackend()
        addresses = _addresses(host, call)
        # Each address first gets a second, so that a silent one does not hold up the others.
        limits = (_SECONDS_PER_ADDRESS, math.inf) if addresses[1:] else (math.inf,)
        *others, (_, last) = itertools.product(limits, addresses)
        for position, (limit, address) in enumerate(others):
            share = call.remaining() / (len(addresses) - position % len(addresses))
            with contextlib.suppress(httpcore2.ConnectError, httpcore2.ConnectTimeout):
                return _Stream(sockets.connect_tcp(address, port, min(share, limit)))
        return _Stream(sockets.connect_tcp(last, port, call.remaining()))


def _addresses(host: str, call: BlockingCall) -> list[str]:
    with contextlib.suppress(ValueError):
        return [str(ipaddress.ip_address(host))]
    found: list[str] = []

    def look_up() -> None:
        with contextlib.suppress(OSError, UnicodeError):
            records = socket.getaddrinfo(host, None, type=socket.SOCK_STREAM)
            found.extend(str(record[4][0]) for record in records)

    resolver = in_thread(look_up)
    if resolver is None:
        look_up()
    elif not concurrent.futures.wait([resolver], call.remaining()).done:
        raise TimeUp
    if not found:
        raise httpcore2.ConnectError(socket.gaierror(socket.EAI_NONAME, "unknown host"))
    return found
