"""The Python examples in the guide run as written, against a real node."""

from __future__ import annotations

import re
import subprocess
import sys

from programs import REPOSITORY, nova_kms


def test_examples_of_the_guide_run() -> None:
    pages = [
        (REPOSITORY / "docs" / "guide" / name).read_text(encoding="utf-8")
        for name in ("keys-and-values.md", "encryption.md", "signing.md")
    ]
    examples = re.findall(r"```python\n(.*?)```", "".join(pages), re.DOTALL)
    # test_manual.py runs the example that needs Tink.
    examples = [example for example in examples if "tink" not in example]
    program = "\n".join([*examples, "print(kms.get('counter').decode())"])

    done = subprocess.run(
        [*nova_kms(), "dev", "--port", "0", "--", sys.executable, "-c", program],
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )

    assert done.returncode == 0, done.stderr
    assert done.stdout.split() == ["1"]
