"""The manual's recipe for a lock runs as written, and keeps its promises."""

from __future__ import annotations

import re
from typing import Any

import pytest
from programs import REPOSITORY

from nova_kms import Conflict, NovaKms
from nova_kms.testing import FakeKms


def run_lock_recipe(kms: NovaKms) -> dict[str, Any]:
    return run_recipe(kms, "keys-and-values.md", "def acquire")


def run_recipe(kms: NovaKms, name: str, marker: str) -> dict[str, Any]:
    """Runs the example that contains ``marker``, and returns the names that it defines."""
    page = (REPOSITORY / "docs" / "guide" / name).read_text(encoding="utf-8")
    examples = re.findall(r"```python\n(.*?)```", page, re.DOTALL)
    (recipe,) = (example for example in examples if marker in example)
    names: dict[str, Any] = {"kms": kms}
    exec(recipe, names)
    return names


def test_lock_recipe_appends_and_releases(either: NovaKms) -> None:
    either.delete("ledger")
    run_lock_recipe(either)
    run_lock_recipe(either)

    assert either.get("ledger", consistent=True) == b"entry 17\n" * 2
    assert either.get("ledger/lock", consistent=True) is None


def test_new_holder_fences_the_former_one(either: NovaKms) -> None:
    either.delete("ledger")
    recipe = run_lock_recipe(either)
    lock, token, _ = recipe["acquire"](either, b"former")
    with pytest.raises(Conflict):
        recipe["acquire"](either, b"new")
    either.delete("ledger/lock", if_version=lock)  # as if it had expired

    lock, _, _ = recipe["acquire"](either, b"new")

    with pytest.raises(Conflict):
        recipe["put"](either, "ledger", b"late", if_version=token)
    either.delete("ledger/lock", if_version=lock)
    either.delete("ledger")


def test_lock_recipe_survives_lost_responses() -> None:
    kms = FakeKms()
    kms.fail_next(times=2, after_effect=True)

    run_lock_recipe(kms)

    assert kms.get("ledger") == b"entry 17\n"
