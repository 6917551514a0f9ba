"""What both clients owe to who uses them, whatever the nodes do."""

from __future__ import annotations

import asyncio
import copy
import inspect
import logging
import os
import pickle
import signal
import socket
import traceback
from concurrent.futures import ThreadPoolExecutor
from secrets import token_bytes

import pytest
from mock_node import MockNode, Refusal, p384

from nova_kms import (
    AppKeys,
    AsyncNovaKms,
    Conflict,
    Node,
    NovaKms,
    NovaKmsError,
    Unavailable,
    Value,
)
from nova_kms.testing import FakeKms


def methods(client: type) -> dict[str, object]:
    return {
        name: inspect.signature(method).parameters
        for name, method in vars(client).items()
        if inspect.isfunction(method) and not name.startswith("_")
    }


def test_both_clients_have_the_same_methods() -> None:
    assert methods(NovaKms) == methods(AsyncNovaKms)
    assert "derive" in methods(NovaKms)


def test_tasks_of_one_loop_share_a_client(app: AppKeys, nodes: list[MockNode]) -> None:
    async def writes() -> list[str]:
        async with AsyncNovaKms.nodes([node.node for node in nodes], app) as kms:
            await asyncio.gather(*(kms.put(f"k{i}", b"v") for i in range(20)))
            return await kms.keys()

    assert len(asyncio.run(writes())) == 20


def test_client_outlives_an_event_loop(app: AppKeys, nodes: list[MockNode]) -> None:
    kms = AsyncNovaKms.nodes([node.node for node in nodes], app)

    async def read() -> Value | None:
        value = await kms.get("k")
        await kms.close()
        return value

    assert asyncio.run(read()) is None
    assert asyncio.run(read()) is None


def test_threads_share_a_client(kms: NovaKms) -> None:
    with ThreadPoolExecutor(8) as threads:
        list(threads.map(lambda i: kms.put(f"k{i}", b"v"), range(40)))

    assert len(kms.keys()) == 40


def test_client_goes_on_after_it_was_closed(kms: NovaKms) -> None:
    kms.put("k", b"v")
    kms.close()

    assert kms.get("k") == b"v"


def test_closing_the_client_ends_a_call_that_waits(nodes: list[MockNode], app: AppKeys) -> None:
    with socket.create_server(("127.0.0.1", 0)) as silent, ThreadPoolExecutor(1) as threads:
        first = nodes[0].node
        url = f"http://127.0.0.1:{silent.getsockname()[1]}"
        kms = NovaKms.nodes([Node(url, first.wallet, first.public_key)], app, timeout=3600)
        waiting = threads.submit(kms.get, "k")
        silent.settimeout(30)
        with silent.accept()[0]:
            kms.close()
            with pytest.raises(Unavailable, match="closed"):
                waiting.result(30)


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_forked_process_has_connections_of_its_own(kms: NovaKms) -> None:
    kms.put("k", b"v")
    child = os.fork()
    if child == 0:
        signal.alarm(60)
        os._exit(0 if kms.get("k", timeout=30) == b"v" else 1)

    assert os.waitstatus_to_exitcode(os.waitpid(child, 0)[1]) == 0
    assert kms.get("k") == b"v"


@pytest.mark.usefixtures("one_round")
def test_secrets_are_in_no_text(
    nodes: list[MockNode], app: AppKeys, caplog: pytest.LogCaptureFixture
) -> None:
    caplog.set_level(logging.DEBUG)
    wallet, tee, stored = b"a wallet's private key: 32 bytes", p384(), token_bytes(16)
    keys = AppKeys(wallet, tee)
    for node in nodes:
        node.app = keys
    shown = [repr(keys), str(keys)]
    with NovaKms.nodes([node.node for node in nodes], keys) as kms:
        kms.put("k", stored)
        value, key = kms.get("k"), kms.derive("wallet/0")
        shown += [f"{value!r} {key!r} {kms!r}", repr(vars(kms))]
        for node in nodes:
            node.refuse = lambda asked: Refusal(500, "internal_error")
        with pytest.raises(NovaKmsError) as e:
            kms.put("k", stored)
        shown += traceback.format_exception(e.value)
    secrets = [wallet, tee, stored, bytes(key)]

    text = "".join([*shown, caplog.text])
    assert "k" in text
    for secret in secrets:
        assert secret.hex() not in text
        assert repr(secret)[2:-1] not in text


def test_proxy_of_the_environment_is_for_other_machines(
    nodes: list[MockNode], app: AppKeys, monkeypatch: pytest.MonkeyPatch
) -> None:
    with socket.create_server(("127.0.0.1", 0)) as proxy:
        monkeypatch.setenv("http_proxy", f"http://127.0.0.1:{proxy.getsockname()[1]}")
        monkeypatch.delenv("no_proxy", raising=False)
        first = nodes[0].node
        elsewhere = Node("http://kms.invalid", first.wallet, first.public_key)
        with NovaKms.nodes([elsewhere, nodes[1].node], app, timeout=6) as kms:
            kms.put("k", b"v")
        proxy.settimeout(30)
        with proxy.accept()[0] as asked:
            assert asked.recv(100).startswith(b"GET http://kms.invalid/nonce ")


def test_proxy_that_refuses_a_host_is_named(
    nodes: list[MockNode], app: AppKeys, monkeypatch: pytest.MonkeyPatch
) -> None:
    # An enclave's proxy refuses a host with 401.
    handler = nodes[0].server.RequestHandlerClass
    monkeypatch.setattr(handler, "do_CONNECT", lambda self: self.send_error(401), raising=False)
    monkeypatch.setenv("https_proxy", nodes[0].node.url)
    monkeypatch.delenv("no_proxy", raising=False)
    first = nodes[0].node
    elsewhere = Node("https://kms.invalid", first.wallet, first.public_key)
    kms = NovaKms.nodes([elsewhere], app, timeout=2)
    with kms, pytest.raises(Unavailable, match=r"egress\.allow"):
        kms.get("k")


def test_errors_go_from_process_to_process() -> None:
    error = pickle.loads(pickle.dumps(Conflict("words", "v1", 7)))

    assert (str(error), error.version, error.updated_at_ms) == ("words", "v1", 7)


def test_value_goes_from_process_to_process() -> None:
    value = Value(b"v")
    value.version = "v1"

    assert pickle.loads(pickle.dumps(value)).version == "v1"


def test_text_is_no_value(kms: NovaKms) -> None:
    with pytest.raises(TypeError, match="encode"):
        kms.put("k", "text")  # type: ignore[arg-type]


def test_client_and_keys_refuse_pickling_clearly_but_can_be_copied(
    kms: NovaKms, app: AppKeys
) -> None:
    keys = [FakeKms().signing_key("k", algorithm) for algorithm in ("p256", "ed25519")]

    for held in (kms, AsyncNovaKms.capsule(), FakeKms(), app, *keys):
        with pytest.raises(
            TypeError, match=f"{type(held).__name__} can't be pickled.*each process"
        ):
            pickle.dumps(held)
    assert copy.copy(kms).derive("p") == copy.deepcopy(kms).derive("p") == kms.derive("p")
