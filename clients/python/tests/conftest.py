from __future__ import annotations

import json
import os
from collections.abc import Iterator
from typing import Any

import pytest
from mock_chain import Chain
from mock_node import MockNode, app_keys
from programs import REPOSITORY, SEED, anvil_url, client_of, dev_cluster

from nova_kms import AppKeys, NovaKms, capsule, choice, cluster, registry
from nova_kms.testing import FakeKms


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if metafunc.definition.get_closest_marker("both_forms") and "channels" in metafunc.fixturenames:
        metafunc.parametrize("channels", [True, False], ids=["channels", "envelopes"])


class Clock:
    now = 0.0


@pytest.fixture(autouse=True)
def clock(monkeypatch: pytest.MonkeyPatch) -> Clock:
    """The clock of the node choice. While it stands still, no probe or early attempt is due."""
    clock = Clock()
    monkeypatch.setattr(choice, "monotonic", lambda: clock.now)
    return clock


@pytest.fixture(scope="session")
def vectors() -> Any:
    path = REPOSITORY / "src" / "test" / "resources" / "vectors" / "protocol.json"
    return json.loads(path.read_text())


@pytest.fixture
def app() -> AppKeys:
    return app_keys()


@pytest.fixture
def channels() -> bool:
    """Whether the mock nodes offer channels. The mark ``both_forms`` runs a test twice."""
    return True


@pytest.fixture
def envelopes_allowed(monkeypatch: pytest.MonkeyPatch) -> None:
    """The setting that a cluster with native nodes needs."""
    monkeypatch.setenv("NOVA_KMS_CLIENT_POST_QUANTUM", "prefer")


@pytest.fixture
def nodes(app: AppKeys, channels: bool, request: pytest.FixtureRequest) -> Iterator[list[MockNode]]:
    if not channels:
        request.getfixturevalue("envelopes_allowed")
    store: dict[str, Any] = {}
    nodes = [MockNode(app, store, channels=channels) for _ in range(3)]
    yield nodes
    for node in nodes:
        node.stop()


@pytest.fixture
def chain(vectors: Any, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch) -> Iterator[Chain]:
    monkeypatch.setenv("NOVA_KMS_CLIENT_CLUSTER_KEY", "none")
    chain = Chain(vectors["function_selectors"], nodes)
    yield chain
    chain.server.shutdown()
    chain.server.server_close()


@pytest.fixture
def kms(app: AppKeys, nodes: list[MockNode]) -> Iterator[NovaKms]:
    with NovaKms.nodes([node.node for node in nodes], app) as kms:
        yield kms


@pytest.fixture
def one_round(monkeypatch: pytest.MonkeyPatch) -> None:
    """Ends a call where it would pause, to ask all once more."""
    monkeypatch.setattr(cluster, "_FIRST_PAUSE", 1e6)
    monkeypatch.setattr(capsule, "_PAUSE", 1e6)
    monkeypatch.setattr(registry, "_PAUSE", 1e6)


@pytest.fixture(scope="session")
def dev() -> Iterator[Any]:
    """A real node, as `nova-kms dev --json` describes it."""
    with dev_cluster() as description:
        yield description


@pytest.fixture(scope="session")
def anvil() -> Iterator[str]:
    with anvil_url() as url:
        yield url


@pytest.fixture(scope="session")
def real(dev: Any) -> Iterator[NovaKms]:
    with client_of(dev) as kms:
        yield kms


@pytest.fixture(params=["fake", "real"])
def either(request: pytest.FixtureRequest) -> NovaKms:
    """The fake, and then a real node: a test with this fixture is a contract for both."""
    return FakeKms(SEED) if request.param == "fake" else request.getfixturevalue("real")


@pytest.fixture
def name() -> str:
    """A key that no other test uses."""
    return "test/" + os.urandom(8).hex()
