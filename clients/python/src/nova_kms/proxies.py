"""Chooses a proxy from the environment, by the rules that the clients for all languages share."""

from __future__ import annotations

import contextlib
import ipaddress
import re
from urllib.parse import SplitResult
from urllib.request import getproxies, getproxies_environment, proxy_bypass

_SEPARATORS = re.compile(r"""[\s,;"']+""")
_WITH_PORT = re.compile(r"(\[.*\]|[^:]*):([0-9]{1,5})")
_PORTS = {"http": 80, "https": 443}


def proxy_for(target: SplitResult) -> str | None:
    """Returns the unchecked URL of the proxy for ``target``, or None for a direct connection."""
    host, port = (target.hostname or "").rstrip("."), target.port or _PORTS[target.scheme]
    # Without variables, these are the system's settings on macOS and Windows.
    settings = {name: unquoted(value) for name, value in getproxies().items()}
    url = settings.get(target.scheme)
    if not url:
        url = settings.get("all")
        # ALL_PROXY often names a SOCKS proxy for other programs.
        if not url or not _with_scheme(url).lower().startswith(("http://", "https://")):
            return None
    entries = _SEPARATORS.split(settings.get("no", "").lower())
    if _is_loopback(host) or any(_covers(entry, host, port) for entry in entries if entry):
        return None
    if not getproxies_environment() and proxy_bypass(target.netloc):
        return None
    return _with_scheme(url)


def unquoted(value: str) -> str:
    """Trims a variable. Docker's ``--env-file`` keeps the quotes that a shell would remove."""
    text = value.strip()
    is_quoted = len(text) > 1 and text[0] == text[-1] and text[0] in "\"'"
    return text[1:-1].strip() if is_quoted else text


def _with_scheme(url: str) -> str:
    return url if "://" in url else "http://" + url


def _is_loopback(host: str) -> bool:
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(host).is_loopback
    return host == "localhost"


def _covers(entry: str, host: str, port: int) -> bool:
    if parts := _WITH_PORT.fullmatch(entry):
        return int(parts[2]) == port and _covers(parts[1], host, port)
    with contextlib.suppress(ValueError):
        return ipaddress.ip_address(host) in ipaddress.ip_network(entry.strip("[]"), strict=False)
    domain = entry.removeprefix("*").strip(".")
    return entry == "*" or f".{host}".endswith(f".{domain}")
