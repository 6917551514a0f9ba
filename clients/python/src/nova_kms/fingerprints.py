"""The text that stands for a secret in logs.

A constant text could silently become a key that everyone knows, so the text starts with a
fingerprint that only this process can compute.
"""

from __future__ import annotations

import hmac
import os

_KEY = os.urandom(32)
_FINGERPRINT_BYTES = 16


def stand_in(secret: bytes) -> str:
    """Returns text that differs for each value and process, and reveals no content."""
    # The process id separates forked processes, which inherit the key.
    mac = hmac.digest(_KEY, f"{os.getpid()}:".encode() + secret, "sha256")
    label = f"<{type(secret).__name__} of {len(secret)} bytes>"
    return f"{mac[:_FINGERPRINT_BYTES].hex()} (fingerprint of {label})"
