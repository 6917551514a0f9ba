"""Chooses the HTTP library, and hides the differences between the two.

httpcore is no longer maintained. Its successor httpcore2 has the same API, but needs Python 3.11.
"""

from __future__ import annotations

import sys

if sys.version_info >= (3, 11):
    import httpcore2 as httpcore
else:
    import httpcore

__all__ = ["bare_host", "httpcore", "parse_url"]


def parse_url(url: str) -> httpcore.URL:
    """Returns a URL whose IPv6 address keeps its brackets in a request to a proxy."""
    parsed = httpcore.URL(url)
    if sys.version_info < (3, 11) and b":" in parsed.host:
        parsed.host = b"[" + parsed.host + b"]"
    return parsed


def bare_host(host: str) -> str:
    """Returns the host of such a URL as sockets and TLS take it."""
    return host.strip("[]")
