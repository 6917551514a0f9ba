"""The registry's reader against the replies of real providers."""

from __future__ import annotations

import asyncio
import json
from collections.abc import Sequence
from typing import Any

import pytest
from mock_chain import KMS_APP, ZERO, Chain
from programs import VECTORS

from nova_kms import AppKeys, NovaKms, Registry, Unavailable, provider
from nova_kms.request import Deadline, Node

REPLIES = json.loads((VECTORS / "provider-replies.json").read_text("utf-8"))["replies"]


def replies(meaning: str) -> pytest.MarkDecorator:
    found = [reply for reply in REPLIES if reply["means"] == meaning]
    return pytest.mark.parametrize("reply", found, ids=[reply["name"] for reply in found])


def response(reply: dict[str, Any]) -> tuple[int, str]:
    error = reply.get("error")
    body = error if reply["form"] == "bare" else {"jsonrpc": "2.0", "id": 1, "error": error}
    return reply["status"], reply.get("text") or json.dumps(body)


def read(chain: Chain) -> Sequence[Node]:
    async def nodes() -> Sequence[Node]:
        registry = Registry(ZERO, KMS_APP, f"http://127.0.0.1:{chain.server.server_port}")
        try:
            return await registry.nodes(Deadline(30))
        finally:
            await registry.close()

    return asyncio.run(nodes())


@replies("rate_limit")
@pytest.mark.usefixtures("one_round")
def test_only_the_limited_call_is_repeated(
    chain: Chain, reply: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(provider, "_PAUSES", (0.001, 0.001))
    chain.script.extend([None, response(reply), response(reply)])

    assert len(read(chain)) == 3
    assert not chain.script
    assert chain.calls == 5  # the list, three nodes, and their version


@replies("rate_limit")
@pytest.mark.usefixtures("one_round")
def test_limit_that_lasts_is_named(
    chain: Chain, reply: dict[str, Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(provider, "_PAUSES", (0.001,))
    chain.script.extend([response(reply)] * 2)

    with pytest.raises(Unavailable, match="rate limit"):
        read(chain)


@replies("quota")
def test_exhausted_quota_is_named_without_a_retry(chain: Chain, reply: dict[str, Any]) -> None:
    chain.script.append(response(reply))

    with pytest.raises(Unavailable, match="quota of calls is used up"):
        read(chain)


@replies("backend")
@pytest.mark.usefixtures("one_round")
def test_failed_backend_is_not_a_missing_registry(chain: Chain, reply: dict[str, Any]) -> None:
    chain.script.append(response(reply))

    with pytest.raises(Unavailable, match=f"it refused a call.* error {reply['error']['code']}"):
        read(chain)


@replies("out_of_sync")
@pytest.mark.usefixtures("one_round")
def test_light_client_that_is_out_of_sync_is_named(chain: Chain, reply: dict[str, Any]) -> None:
    chain.script.append(response(reply))

    with pytest.raises(Unavailable, match="the light client is out of sync: 61 seconds behind"):
        read(chain)


def test_blocking_client_pauses_no_longer_than_its_deadline(
    chain: Chain, app: AppKeys, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(provider, "_PAUSES", (3600,))
    chain.script.append(response(REPLIES[0]))
    registry = Registry(ZERO, KMS_APP, f"http://127.0.0.1:{chain.server.server_port}")

    with (
        NovaKms.nodes(registry, app, timeout=1) as kms,
        pytest.raises(Unavailable, match="the chain"),
    ):
        kms.get("k")
