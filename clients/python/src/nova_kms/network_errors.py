"""Failures on the way to a server. Each names the hop that failed, and what to do."""

from __future__ import annotations

import ssl
from http import HTTPStatus
from urllib.parse import SplitResult

import httpcore2

_PASSING = (HTTPStatus.REQUEST_TIMEOUT, HTTPStatus.TOO_MANY_REQUESTS)
_ALLOW = (
    "have the proxy allow this host and port (an enclave's egress.allow), or add it to no_proxy"
)


class NoAnswer(Exception):
    """No answer came that can be believed.

    Attributes:
        may_have_acted: Whether the other side may have done what was asked.
        is_permanent: Whether a retry will fail too, because the client is misconfigured.
    """

    def __init__(
        self, message: str, may_have_acted: bool = True, *, is_permanent: bool = False
    ) -> None:
        super().__init__(message)
        self.may_have_acted = may_have_acted
        self.is_permanent = is_permanent


class HandshakeError(httpcore2.ConnectError):
    """TLS failed with ``host``, which is the server or its proxy."""

    def __init__(self, cause: object, host: str | None) -> None:
        super().__init__(cause)
        self.host = host


def through(proxy: SplitResult | None) -> str:
    """Returns the end of a message about a failure that the proxy, if any, may have caused."""
    return f" through {_name(proxy)}" if proxy else ""


def connect_failure(error: httpcore2.ConnectError, proxy: SplitResult | None) -> NoAnswer:
    """Explains why no connection was opened."""
    cause = error.args[0] if error.args else error
    is_beyond = isinstance(error, HandshakeError) and error.host != (proxy and proxy.hostname)
    failed_proxy = None if is_beyond else proxy
    if isinstance(cause, ssl.SSLCertVerificationError):
        whose = f"the TLS certificate of {_name(proxy)}" if failed_proxy else "its TLS certificate"
        message = (
            f"{whose} was rejected ({cause.verify_message}); check the URL, or name the "
            "certificate authority in NOVA_KMS_CLIENT_CA_FILE, or with ca= if your code builds "
            "the client"
        )
        return NoAnswer(message, may_have_acted=False, is_permanent=True)
    reason = getattr(cause, "reason", None) or getattr(cause, "strerror", None) or "no reason given"
    if failed_proxy:
        message = f"can't connect to {_name(proxy)} ({reason}); check https_proxy and http_proxy"
        return NoAnswer(message, may_have_acted=False)
    return NoAnswer(f"can't connect{through(proxy)} ({reason})", may_have_acted=False)


def tunnel_failure(status: int, proxy: SplitResult | None) -> NoAnswer:
    """Explains a proxy's refusal to open a tunnel."""
    if status == HTTPStatus.PROXY_AUTHENTICATION_REQUIRED:
        return NoAnswer(_wants_password(proxy), may_have_acted=False, is_permanent=True)
    if status >= HTTPStatus.INTERNAL_SERVER_ERROR or status in _PASSING:
        return NoAnswer(f"{_name(proxy)} could not connect to it ({status})", may_have_acted=False)
    message = f"{_name(proxy)} refused to connect to it ({status}); {_ALLOW}"
    return NoAnswer(message, may_have_acted=False, is_permanent=True)


def check_forwarded(status: int, body: bytes, forwarder: SplitResult | None) -> None:
    """Raises the refusal of a proxy that has seen the request, and may have passed it on."""
    if status == HTTPStatus.PROXY_AUTHENTICATION_REQUIRED:
        raise NoAnswer(_wants_password(forwarder), is_permanent=True)
    # Nodes and providers refuse in JSON.
    is_refusal = status in (HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN)
    if forwarder and is_refusal and not body.lstrip().startswith(b"{"):
        message = f"{_name(forwarder)}, or the server behind it, refused the request ({status})"
        raise NoAnswer(f"{message}; {_ALLOW}", is_permanent=True)


def _wants_password(proxy: SplitResult | None) -> str:
    return f"{_name(proxy)} wants a valid user and password (407); put them in the proxy's URL"


def _name(proxy: SplitResult | None) -> str:
    return f"the proxy {proxy.netloc.rpartition('@')[2]}" if proxy else "a proxy"
