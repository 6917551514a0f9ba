"""Tests against a real local node: run `pytest test_with_kms.py` (see docs/guide/develop.md).

They need `nova-kms` on the PATH, and the Python client with its extras `eth` and `registry`.
In your project, move the two fixtures to conftest.py.
"""

import json
import os
import shlex
import subprocess
from collections.abc import Iterator

import pytest
from eth_account import Account
from eth_account.messages import encode_defunct
from nova_kms import NovaKms


@pytest.fixture(scope="session")
def kms_environment() -> Iterator[dict[str, str]]:
    """Starts one node for the test run, and returns the environment of its first app."""
    command = shlex.split(os.environ.get("NOVA_KMS_COMMAND", "nova-kms"))
    options = ["dev", "--port=0", "--seed=my-tests", "--json", "--exit-with-stdin"]
    # Leaving the block closes the node's standard input, which stops it.
    with subprocess.Popen(command + options, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as node:
        assert node.stdout is not None
        line = node.stdout.readline()
        assert line, "nova-kms dev did not start; see its standard error"
        yield json.loads(line)["env"]


@pytest.fixture
def kms(kms_environment: dict[str, str]) -> Iterator[NovaKms]:
    """Returns a client that acts as the app."""
    with NovaKms.configured(kms_environment) as client:
        yield client


def test_stores_a_value(kms: NovaKms) -> None:
    kms.put("greeting", b"hello")

    assert kms.get("greeting") == b"hello"


def test_signs_a_message(kms: NovaKms) -> None:
    account = kms.account("treasury")
    message = encode_defunct(text="hello")

    signed = account.sign_message(message)

    assert Account.recover_message(message, signature=signed.signature) == account.address
