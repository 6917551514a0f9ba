"""Starts the real programs that tests need. `mvn package` in the repository provides both."""

from __future__ import annotations

import contextlib
import json
import os
import subprocess
import threading
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from nova_kms import NovaKms

REPOSITORY = Path(__file__).parents[3]
VECTORS = REPOSITORY / "src" / "test" / "resources" / "vectors"
SEED = "client tests"


def command(variable: str, default: str) -> list[str]:
    """Returns the command in a variable, or else the built one; skips the test without either."""
    if variable in os.environ:
        return os.environ[variable].split()
    if not (REPOSITORY / default).exists():
        pytest.skip(f"{default} is missing: run mvn package, or set {variable}")
    return [str(REPOSITORY / default)]


def nova_kms() -> list[str]:
    return command("NOVA_KMS_COMMAND", "target/bin/nova-kms")


@contextlib.contextmanager
def _running(arguments: list[str], marker: str) -> Iterator[str]:
    """Yields the program's first line that contains ``marker``."""
    pipe = subprocess.PIPE
    with subprocess.Popen(arguments, stdin=pipe, stdout=pipe, text=True) as process:
        try:
            assert process.stdout is not None
            line = next((line for line in process.stdout if marker in line), None)
            assert line is not None, f"{arguments[0]} ended before it served"
            threading.Thread(target=_drain, args=(process.stdout,), daemon=True).start()
            yield line
        finally:
            process.terminate()
            process.wait(60)


def _drain(lines: Iterator[str]) -> None:
    with contextlib.suppress(ValueError):
        for _ in lines:
            pass


@contextlib.contextmanager
def dev_cluster(*more: str) -> Iterator[Any]:
    options = ["dev", "--port", "0", "--json", "--exit-with-stdin", "--seed", SEED, *more]
    with _running([*nova_kms(), *options], "{") as line:
        yield json.loads(line)


def client_of(dev: Any) -> NovaKms:
    """Returns a client for the first app of :func:`dev_cluster`."""
    return NovaKms.configured(settings_of(dev))


def settings_of(dev: Any) -> dict[str, str]:
    """Returns the variables of that client."""
    app = dev["apps"][0]
    files = {
        "NOVA_KMS_CLIENT_WALLET_KEY_FILE": app["wallet_key_file"],
        "NOVA_KMS_CLIENT_TEE_KEY_FILE": app["tee_key_file"],
    }
    return {**dev["env"], **files, "NOVA_KMS_CLIENT_DEADLINE": "PT2M"}


@contextlib.contextmanager
def anvil_url(*options: str) -> Iterator[str]:
    anvil = command("NOVA_KMS_ANVIL", "target/npm/node_modules/.bin/anvil")
    with _running(
        [*anvil, "--port", "0", *(options or ("--hardfork", "prague"))], "Listening on"
    ) as line:
        yield "http://" + line.split()[-1]
