"""The example in the repository's own README runs as written."""

from __future__ import annotations

import os
import re
import subprocess
import sys
from pathlib import Path
from typing import Any

from eth_account import Account
from eth_account.messages import encode_defunct

README = Path(__file__).parents[3] / "README.md"


def test_example_prints_an_address_and_its_signature(dev: Any) -> None:
    (example,) = re.findall(r"```python\n(.*?)```", README.read_text(), re.DOTALL)

    printed = subprocess.run(
        [sys.executable, "-c", example],
        env={**os.environ, **dev["env"]},
        stdout=subprocess.PIPE,
        text=True,
        timeout=300,
        check=True,
    ).stdout

    address, signature = printed.split()
    assert len(example.splitlines()) <= 10
    assert Account.recover_message(encode_defunct(text="hello"), signature=signature) == address
