"""The example in the repository's own README runs as written."""

from __future__ import annotations

import re
import subprocess
import sys

from eth_utils import is_checksum_address
from programs import REPOSITORY, nova_kms

(EXAMPLE,) = re.findall(
    r"```python\n(.*?)```", (REPOSITORY / "README.md").read_text(encoding="utf-8"), re.DOTALL
)


def run_example(*prefix: str) -> subprocess.CompletedProcess[str]:
    command = [*nova_kms(), "dev", "--port", "0", "--", *prefix, sys.executable, "-c", EXAMPLE]
    return subprocess.run(
        command, cwd=REPOSITORY, capture_output=True, text=True, timeout=300, check=False
    )


def test_example_prints_an_address_and_its_remaining_budget() -> None:
    done = run_example()

    assert done.returncode == 0, done.stderr
    address, remaining = done.stdout.split()
    assert len(EXAMPLE.splitlines()) <= 10
    assert is_checksum_address(address)
    assert remaining == "20000000"


def test_example_names_the_missing_setting_in_capsule_mode() -> None:
    done = run_example("env", "NOVA_KMS_CLIENT_VIA=capsule")

    assert done.returncode == 1
    assert re.search(r"Refused: .*no signing keys.*NOVA_KMS_CLIENT_VIA=nodes", done.stderr)
