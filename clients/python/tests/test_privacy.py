"""Errors carry no secret to an error reporter."""

from __future__ import annotations

import base64
import json
import subprocess
import sys
from pathlib import Path

import pytest

from nova_kms import InvalidCiphertext
from nova_kms.testing import FakeKms

SECRET = b"a-secret-of-exactly-32-bytes-007"


def test_sentry_gets_no_secret_from_the_clients_frames() -> None:
    program = Path(__file__).with_name("reported_errors.py")

    printed = subprocess.check_output([sys.executable, program, SECRET], text=True, timeout=300)

    events = printed.splitlines()
    forms = [SECRET.decode(), SECRET.hex(), base64.b64encode(SECRET).decode()[:40]]
    assert len(events) == 21
    assert all("vars" in event for event in events)
    assert [i for i, event in enumerate(events) if any(form in event for form in forms)] == []
    # An unexpected error still says where it came from.
    assert "in seal" in json.loads(events[16])["exception"]["values"][-1]["value"]


def test_error_that_the_caller_is_handling_keeps_its_traceback() -> None:
    try:
        raise KeyError("the caller's own")
    except KeyError:
        with pytest.raises(InvalidCiphertext) as raised:
            FakeKms().decrypt(b"")

    assert isinstance(raised.value.__context__, KeyError)
    assert raised.value.__context__.__traceback__ is not None
