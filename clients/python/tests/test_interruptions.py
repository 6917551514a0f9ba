"""Time-outs, cancellations and ``close`` end calls promptly, and leave nothing behind."""

from __future__ import annotations

import asyncio
import collections
import gc
import os
import random
import socket
import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
from mock_node import MockNode
from programs import settings_of

from nova_kms import AppKeys, AsyncNovaKms, Derive, Node, NovaKms, Unavailable
from nova_kms.request import MAX_IN_FLIGHT
from nova_kms.testing import AsyncFakeKms

pytestmark = pytest.mark.both_forms

HOUR = 3600
WORKERS = MAX_IN_FLIGHT + 4
lengths = pytest.mark.parametrize("calls", [400, pytest.param(20_000, marks=pytest.mark.soak)])


def open_files() -> int:
    return len(os.listdir("/dev/fd"))


@pytest.fixture
def without_collector() -> Any:
    """Keeps the garbage collector from closing what the client has lost."""
    gc.collect()
    gc.disable()
    yield
    gc.enable()


class Limits:
    """Draws time limits that follow the latency, so that about half of the calls are cut short."""

    def __init__(self) -> None:
        self.outcomes: collections.Counter[str] = collections.Counter()
        self.random = random.Random(1)
        self._longest = 0.05

    def draw(self) -> float:
        return self.random.uniform(0, self._longest)

    def record(self, outcome: str) -> None:
        self.outcomes[outcome] += 1
        self._longest = min(self._longest * (0.98 if outcome == "done" else 1.02), 5)


async def interrupted_call(kms: AsyncNovaKms, limits: Limits) -> str:
    how = limits.random.choice(["timeout", "wait_for", "cancel"])
    call = asyncio.ensure_future(
        kms.derive("p", timeout=limits.draw() if how == "timeout" else HOUR)
    )
    try:
        if how == "cancel":
            await asyncio.wait([call], timeout=limits.draw())
            if call.cancel():
                await asyncio.wait([call])
                assert call.cancelled(), "the cancellation was swallowed"
                return how
        await asyncio.wait_for(call, limits.draw() if how == "wait_for" else None)
    except TimeoutError, Unavailable:
        return how
    return "done"


@lengths
@pytest.mark.usefixtures("without_collector")
def test_interrupted_tasks_leave_no_file_thread_or_task(dev: Any, calls: int) -> None:
    limits = Limits()

    async def resources_after(kms: AsyncNovaKms, count: int) -> list[int]:
        todo = iter(range(count))

        async def work() -> None:
            for _ in todo:
                limits.record(await interrupted_call(kms, limits))

        await asyncio.gather(*(work() for _ in range(WORKERS)))
        # This fills the pool of connections, and would wait for ever if slots had been lost.
        await asyncio.gather(*(kms.derive("p") for _ in range(MAX_IN_FLIGHT)))
        return [open_files(), threading.active_count(), len(asyncio.all_tasks())]

    async def run() -> None:
        unused = open_files()
        async with AsyncNovaKms.configured(settings_of(dev)) as kms:
            await kms.derive("p")
            first, last = await resources_after(kms, 100), await resources_after(kms, calls - 100)
            assert all(now <= then for now, then in zip(last, first, strict=True)), (first, last)
        assert open_files() == unused

    asyncio.run(run())

    assert min(limits.outcomes[how] for how in ("done", "timeout", "wait_for", "cancel")) > 0


@lengths
@pytest.mark.usefixtures("without_collector")
def test_interrupted_threads_leave_no_file_or_thread(dev: Any, calls: int) -> None:
    limits, unused, threads = Limits(), open_files(), threading.active_count()

    def call(kms: NovaKms) -> None:
        try:
            kms.derive("p", timeout=limits.draw())
        except Unavailable:
            limits.record("timeout")
        else:
            limits.record("done")

    with NovaKms.configured(settings_of(dev)) as kms:
        kms.derive("p")
        # The connections to the chain stay, and those to the node may grow to one for each slot.
        most = open_files() + MAX_IN_FLIGHT - 1
        with ThreadPoolExecutor(WORKERS) as pool:
            list(pool.map(call, [kms] * calls))

        assert open_files() <= most
        assert threading.active_count() <= threads
    assert open_files() == unused
    assert min(limits.outcomes["done"], limits.outcomes["timeout"]) > 0


def test_cancellation_at_any_step_is_raised_and_frees_the_slot(
    app: AppKeys, nodes: list[MockNode]
) -> None:
    nodes[0].server.handle_error = lambda *request: None

    async def run() -> None:
        async with AsyncNovaKms.nodes([nodes[0].node], app, timeout=HOUR) as kms:
            for steps in range(40):
                calls = [asyncio.ensure_future(kms.derive("p")) for _ in range(WORKERS)]
                for _ in range(steps):
                    await asyncio.sleep(0)
                # One at a time, so that a slot reaches a waiting call that is then cancelled.
                cancelled = []
                for call in calls:
                    cancelled += [call] if call.cancel() else []
                    for _ in range(steps % 5):
                        await asyncio.sleep(0)
                await asyncio.wait(calls, timeout=60)
                assert all(call.cancelled() for call in cancelled)
            together = threading.Barrier(MAX_IN_FLIGHT, timeout=60)

            def meet(asked: Any) -> None:
                if asked.fields["path"] == "all":
                    together.wait()

            nodes[0].refuse = meet
            await asyncio.gather(*(kms.derive("all", timeout=60) for _ in range(MAX_IN_FLIGHT)))

    asyncio.run(run())


def test_close_ends_tasks_that_wait_for_a_node_or_a_slot(
    app: AppKeys, nodes: list[MockNode]
) -> None:
    async def run(silent: socket.socket) -> None:
        url, first = f"http://127.0.0.1:{silent.getsockname()[1]}", nodes[0].node
        kms = AsyncNovaKms.nodes([Node(url, first.wallet, first.public_key)], app, timeout=HOUR)
        calls = [asyncio.ensure_future(kms.derive("p")) for _ in range(WORKERS)]
        batch = asyncio.ensure_future(kms.batch([Derive("p")] * 250))
        connection, _ = await asyncio.get_running_loop().sock_accept(silent)
        with connection:
            await kms.close()
            await asyncio.wait([*calls, batch], timeout=60)

        errors = [call.exception() for call in calls] + batch.result()
        assert {(type(e), str(e)) for e in errors} == {(Unavailable, "the client was closed")}

    with socket.create_server(("127.0.0.1", 0)) as silent:
        silent.setblocking(False)
        asyncio.run(run(silent))


def test_close_ends_the_wait_for_a_secret_and_later_calls_work() -> None:
    async def run() -> None:
        kms = AsyncFakeKms()
        waiting = asyncio.ensure_future(kms.secret("api.key", wait=HOUR))
        await asyncio.sleep(0)

        await kms.close()

        with pytest.raises(Unavailable, match="closed"):
            await asyncio.wait_for(waiting, 60)
        asyncio.get_running_loop().call_soon(kms.set_secret, "api.key", "sk-1")
        assert await kms.secret("api.key", wait=HOUR) == b"sk-1"

    asyncio.run(run())
