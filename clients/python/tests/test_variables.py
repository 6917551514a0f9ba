"""All clients and the command treat the names of variables alike."""

from __future__ import annotations

import json

import pytest
from programs import VECTORS

from nova_kms import NovaKms, variables

NAMES = json.loads((VECTORS / "setting-names.json").read_text())


@pytest.mark.parametrize(("name", "meant"), NAMES["refused"].items())
def test_name_that_resembles_a_setting_stops_every_constructor(
    monkeypatch: pytest.MonkeyPatch, name: str, meant: str
) -> None:
    monkeypatch.setenv(name, "hunter2")

    for make in (NovaKms.configured, NovaKms.capsule, lambda: NovaKms.nodes([])):
        with pytest.raises(ValueError, match=f"is not a setting; rename it to {meant}, or"):
            make()


def test_only_other_unknown_names_are_logged_once(caplog: pytest.LogCaptureFixture) -> None:
    variables._warn.cache_clear()
    environment = dict.fromkeys(NAMES["accepted"] + NAMES["reported"], "hunter2")

    variables.check_names(environment)
    variables.check_names(environment)

    assert caplog.messages == [
        f"Nova KMS: '{name}' is not a setting and is ignored" for name in sorted(NAMES["reported"])
    ]
