"""The registry of the chain, and the provider that is asked for it."""

from __future__ import annotations

import asyncio
import os
from collections.abc import Iterator
from typing import Any

import pytest
from mock_chain import KMS_APP, ZERO, Chain
from mock_node import MockNode, p384

from nova_kms import AppKeys, NovaKms, Registry, Unavailable
from nova_kms.envelope import EnvelopeCipher
from nova_kms.request import Deadline
from nova_kms.secp256k1 import PrivateKey


@pytest.fixture
def kms(chain: Chain, app: AppKeys) -> Iterator[NovaKms]:
    url = f"http://127.0.0.1:{chain.server.server_port}"
    with NovaKms.nodes(Registry(ZERO, KMS_APP, url), app, cluster_key="none") as kms:
        yield kms


def found(chain: Chain) -> list[str]:
    """The URLs of the nodes that a client would ask, in their order."""

    async def read() -> list[str]:
        registry = Registry(ZERO, KMS_APP, f"http://127.0.0.1:{chain.server.server_port}")
        nodes = await registry.nodes(Deadline(30))
        await registry.close()
        return [node.url for node in nodes]

    return asyncio.run(read())


@pytest.mark.parametrize("is_older", [False, True])
@pytest.mark.parametrize(
    ("field", "value"),
    [(1, KMS_APP + 1), (2, 3), (5, b"no key"), (4, "ftp://host"), (7, False), (8, 1)],
    ids=["other-app", "revoked-version", "no-key", "no-url", "not-verified", "stopped"],
)
def test_instance_that_must_not_serve_is_left_out(
    chain: Chain, nodes: list[MockNode], is_older: bool, field: int, value: Any
) -> None:
    chain.is_older = is_older
    chain.instances[0][field] = value
    chain.instances[1][2] = 2  # deprecated, and good

    assert set(found(chain)) == {nodes[1].node.url, nodes[2].node.url}


def test_instances_of_an_app_begin_with_different_nodes(chain: Chain) -> None:
    assert len({found(chain)[0] for _ in range(20)}) > 1


def test_registry_is_read_once_for_many_requests(kms: NovaKms, chain: Chain) -> None:
    for _ in range(5):
        kms.put("k", b"v")

    assert chain.calls == 5  # the list, three nodes, and their version


def test_nodes_that_started_anew_are_found_by_their_new_keys(
    kms: NovaKms, chain: Chain, nodes: list[MockNode], app: AppKeys
) -> None:
    kms.put("k", b"v")
    for number, node in enumerate(nodes):
        node.wallet, node.envelopes = PrivateKey(os.urandom(32)), EnvelopeCipher(p384())
        chain.instances[number] = chain.instance(number + 1, node)

    assert kms.get("k") == b"v"


def test_chain_that_is_away_later_does_not_matter(kms: NovaKms, chain: Chain) -> None:
    kms.put("k", b"v")
    chain.is_down = True

    assert kms.get("k") == b"v"


@pytest.mark.parametrize("is_silent", [False, True])
def test_known_nodes_are_used_in_time_if_reading_them_again_fails(
    chain: Chain, *, is_silent: bool
) -> None:
    async def read_twice() -> None:
        registry = Registry(ZERO, KMS_APP, f"http://127.0.0.1:{chain.server.server_port}")
        before = await registry.nodes(Deadline(30))
        chain.is_down = True
        if is_silent:
            chain.may_answer.clear()
        call = Deadline(6)
        try:
            assert await registry.nodes(call, max_age=0) == before
            assert call.remaining() > 0
        finally:
            chain.may_answer.set()
            await registry.close()

    asyncio.run(read_twice())


@pytest.mark.usefixtures("one_round")
def test_chain_that_is_away_at_first_is_no_empty_cluster(kms: NovaKms, chain: Chain) -> None:
    chain.is_down = True

    with pytest.raises(Unavailable, match="the chain at"):
        kms.get("k")


@pytest.mark.usefixtures("one_round")
def test_address_without_a_registry_is_named(kms: NovaKms, chain: Chain) -> None:
    chain.answer = lambda data: {"result": "0x"}  # type: ignore[method-assign]

    with pytest.raises(Unavailable, match="no NovaAppRegistry at 0x"):
        kms.get("k")
