"""A client that starts during an outage of its provider uses the whole time of its call."""

from __future__ import annotations

from unittest.mock import Mock

import pytest
from mock_chain import KMS_APP, ZERO, Chain

from nova_kms import Registry
from nova_kms import registry as registry_module
from nova_kms.runtime import Session


@pytest.mark.parametrize("timeout", [5, 10, 30])
def test_finds_nodes_if_the_provider_returns_shortly_before_the_deadline(
    chain: Chain, monkeypatch: pytest.MonkeyPatch, timeout: float
) -> None:
    pauses: list[float] = []
    chain.is_down = True

    def remaining() -> float:
        return timeout - sum(pauses)

    async def sleep(seconds: float) -> None:
        pauses.append(seconds)
        chain.is_down = remaining() > 1

    monkeypatch.setattr(registry_module, "sleep", sleep)
    monkeypatch.setattr("random.uniform", lambda _, most: most)
    registry = Registry(ZERO, KMS_APP, f"http://127.0.0.1:{chain.server.server_port}")
    # The clock is simulated, so a reading gets real time of its own.
    monkeypatch.setattr(registry_module, "within", lambda _, reading: reading)

    try:
        assert Session().run(registry.nodes(Mock(remaining=remaining)))
    finally:
        Session().run(registry.close())
    assert len(pauses) < 10
