"""A new warning has to be added to ``Notice``, with its reason."""

from __future__ import annotations

import re
from pathlib import Path

import nova_kms


def test_no_other_module_logs_or_warns() -> None:
    modules = Path(nova_kms.__file__).parent.rglob("*.py")
    warns = re.compile(r"^\s*(import|from) (logging|warnings)\b|sys\.stderr", re.MULTILINE)

    assert [m.name for m in modules if warns.search(m.read_text("utf-8"))] == ["notices.py"]
