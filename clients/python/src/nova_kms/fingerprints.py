"""The text that stands for a secret in logs.

Libraries call ``str`` on a key that they expect as text. A constant text would silently become a
key that everyone knows, so the text starts with a fingerprint that only this process can compute.
"""

from __future__ import annotations

import hmac
import logging
import os
import threading

_KEY = os.urandom(32)
_FINGERPRINT_BYTES = 16
_warning = threading.Lock()


def stand_in(secret: bytes, purpose: str) -> str:
    """Returns text that differs for each value, purpose and process, and reveals no content."""
    # The process id separates forked processes, which inherit the key.
    mac = hmac.digest(_KEY, f"{os.getpid()}:{purpose}:".encode() + secret, "sha256")
    label = f"<{type(secret).__name__} of {len(secret)} bytes>"
    return f"{mac[:_FINGERPRINT_BYTES].hex()} (fingerprint of {label})"


def warn_once() -> None:
    """Logs the advice. It is not a Python warning, because a filter can turn those into errors."""
    if _warning.acquire(blocking=False):
        logging.getLogger("nova_kms").warning(
            "Nova KMS: str() of a key or value gives a fingerprint that changes with each process, "
            "and not the content. Use .hex() for a key as text, .decode() for stored text, and "
            "repr() in logs."
        )
