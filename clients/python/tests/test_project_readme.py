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
AGENT = """
from pathlib import Path
policy = Path("docs/examples/agent.json").read_text()
agent = kms.account("agent", policy=policy)
print(agent.address, kms.usage("agent", policy=policy)["daily"].remaining)
"""


def run_example(code: str, *prefix: str) -> subprocess.CompletedProcess[str]:
    command = [*nova_kms(), "dev", "--port", "0", "--", *prefix, sys.executable, "-c", code]
    return subprocess.run(
        command, cwd=REPOSITORY, capture_output=True, text=True, timeout=300, check=False
    )


def test_example_prints_its_value_and_extends_to_an_agent_with_a_budget() -> None:
    done = run_example(EXAMPLE + AGENT)

    assert done.returncode == 0, done.stderr
    value, agent = done.stdout.splitlines()
    address, remaining = agent.split()
    assert value == "32 hello"
    assert len(EXAMPLE.splitlines()) <= 10
    assert is_checksum_address(address)
    assert remaining == "20000000"


def test_example_works_in_capsule_mode_where_an_agent_names_the_missing_setting() -> None:
    done = run_example(EXAMPLE + AGENT, "env", "NOVA_KMS_CLIENT_VIA=capsule")

    assert done.stdout.strip() == "32 hello"
    assert done.returncode == 1
    assert re.search(r"Refused: .*no signing keys.*NOVA_KMS_CLIENT_VIA=nodes", done.stderr)
