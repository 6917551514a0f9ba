"""The Capsule runtime's own way to the nodes, as its source has it."""

from __future__ import annotations

import json
import threading
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import pytest

from nova_kms import (
    Conflict,
    NotReplicated,
    NovaKms,
    Refused,
    StorageFull,
    Unavailable,
    Undecided,
)
from nova_kms.request import MAX_IN_FLIGHT

# From nova-enclave-capsule 1.8.1, the handlers of /v1/kms/kv/*.
NO_VALUE = (404, '{"found": false, "value": null}')
NODE_SAID_404 = (400, 'KMS HTTP 404: {"code": "not_found", "message": ""}')


class Runtime:
    """Answers each call with a status and a text."""

    def __init__(self) -> None:
        self.asked: list[tuple[str, Any]] = []
        self.answer: Callable[[], tuple[int, str]] = lambda: (200, "{}")
        runtime = self

        class Handler(BaseHTTPRequestHandler):
            def do_POST(self) -> None:
                body = self.rfile.read(int(self.headers["content-length"]))
                runtime.asked.append((self.path, json.loads(body)))
                status, text = runtime.answer()
                self.send_response(status)
                self.end_headers()
                self.wfile.write(text.encode())

            def log_message(self, *words: Any) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()


@pytest.fixture
def runtime() -> Iterator[Runtime]:
    runtime = Runtime()
    yield runtime
    runtime.server.shutdown()
    runtime.server.server_close()


@pytest.fixture
def kms(runtime: Runtime) -> Iterator[NovaKms]:
    with NovaKms.capsule(f"http://127.0.0.1:{runtime.server.server_port}") as kms:
        yield kms


def test_runtime_derives_writes_reads_and_deletes(kms: NovaKms, runtime: Runtime) -> None:
    runtime.answer = lambda: (200, '{"key": "AAEC"}')
    assert kms.derive("wallet/0", length=3) == b"\x00\x01\x02"
    runtime.answer = lambda: (200, '{"success": true}')
    assert kms.put("k", b"v").version is None
    assert kms.delete("k") is True
    runtime.answer = lambda: (200, '{"found": true, "value": "dg=="}')
    assert kms.get("k") == b"v"

    assert runtime.asked == [
        ("/v1/kms/derive", {"path": "wallet/0", "context": "", "length": 3}),
        ("/v1/kms/kv/put", {"key": "k", "value": "dg==", "ttl_ms": 0}),
        ("/v1/kms/kv/delete", {"key": "k"}),
        ("/v1/kms/kv/get", {"key": "k"}),
    ]


def test_waiting_reads_hold_up_no_derivation(kms: NovaKms, runtime: Runtime) -> None:
    arrived, over = threading.Semaphore(0), threading.Event()

    def hold() -> tuple[int, str]:
        arrived.release()
        over.wait(60)
        return 200, '{"found": true, "value": "AQ=="}'

    runtime.answer = hold
    with ThreadPoolExecutor(MAX_IN_FLIGHT) as threads:
        reads = [threads.submit(kms.get, "k", timeout=120) for _ in range(MAX_IN_FLIGHT)]
        assert all(arrived.acquire(timeout=60) for _ in reads)
        runtime.answer = lambda: (200, '{"key": "AQ=="}')
        try:
            assert kms.derive("p") == b"\x01"
        finally:
            over.set()


def test_runtimes_word_that_there_is_no_value_is_a_guess(kms: NovaKms, runtime: Runtime) -> None:
    runtime.answer = lambda: (404, '{"found": false, "value": null}')
    with pytest.raises(Undecided, match="trusts_absence"):
        kms.get("k")
    runtime.answer = lambda: (400, 'KMS HTTP 404: {"code": "not_found", "message": ""}')
    with pytest.raises(Undecided):
        kms.delete("k")
    # It has asked all nodes, more than once: there is nothing to wait for.
    assert len(runtime.asked) == 2


def test_runtimes_word_is_taken_where_the_app_says_so(runtime: Runtime) -> None:
    url = f"http://127.0.0.1:{runtime.server.server_port}"
    with NovaKms.capsule(url, trusts_absence=True) as kms:
        runtime.answer = lambda: (404, '{"found": false, "value": null}')
        assert kms.get("k") is None
        runtime.answer = [NO_VALUE, NODE_SAID_404].pop
        assert kms.delete("k") is False


def test_write_that_met_a_404_is_never_a_success(runtime: Runtime) -> None:
    url = f"http://127.0.0.1:{runtime.server.server_port}"
    with NovaKms.capsule(url, trusts_absence=True) as kms:
        runtime.answer = lambda: NODE_SAID_404
        with pytest.raises(Unavailable, match="no node confirmed"):
            kms.put("k", b"v")
        runtime.answer = [(200, '{"found": true, "value": "dg=="}'), NODE_SAID_404].pop
        with pytest.raises(Undecided, match="no node confirmed"):
            kms.delete("k")


@pytest.mark.parametrize(
    "response",
    [
        (400, "KMS HTTP 504: gateway time-out"),
        (503, "error sending request for url (https://registry.example/kms/data)"),
        (503, "operation timed out"),
    ],
)
def test_write_with_an_unknown_outcome_is_not_repeated(
    kms: NovaKms, runtime: Runtime, response: tuple[int, str]
) -> None:
    runtime.answer = lambda: response

    with pytest.raises(Unavailable, match="may still take effect"):
        kms.put("k", b"v")
    assert len(runtime.asked) == 1


@pytest.mark.parametrize("key", ["a b", "..", "a/../b"])
def test_key_that_the_runtime_cannot_read_is_refused(
    kms: NovaKms, runtime: Runtime, key: str
) -> None:
    with pytest.raises(Refused, match="space"):
        kms.put(key, b"v")
    with pytest.raises(Refused, match="space"):
        kms.get(key)
    assert runtime.asked == []


def test_secret_is_awaited_through_the_runtime(kms: NovaKms, runtime: Runtime) -> None:
    runtime.answer = [(200, '{"found": true, "value": "dg=="}'), NO_VALUE].pop

    assert kms.secret("api.key", wait=60) == b"v"
    assert runtime.asked == [("/v1/kms/kv/get", {"key": "nova-kms/secrets/api.key"})] * 2


def test_real_runtime_serves_values_batches_and_secrets(dev: Any, real: NovaKms, name: str) -> None:
    settings = {"NOVA_KMS_CLIENT_VIA": "capsule", "NOVA_KMS_CLIENT_TRUSTS_ABSENCE": "true"}
    key = name + "/a+b%ü?"
    with NovaKms.configured({**dev["env"], **settings}) as kms:
        assert kms.derive("wallet/0") == real.derive("wallet/0")
        kms.put_many({key: b"1", "nova-kms/secrets/capsule": b"2"})
        assert kms.get_many([key, name]) == {key: b"1", name: None}
        assert kms.secret("capsule") == b"2"
        assert (kms.delete(key), kms.delete(key)) == (True, False)


@pytest.mark.parametrize(
    ("status", "text", "error"),
    [
        (400, 'KMS HTTP 409: {"code": "conflict", "message": "another value"}', Conflict),
        (400, 'KMS HTTP 507: {"code": "storage_full", "message": ""}', StorageFull),
        (400, 'KMS HTTP 503: {"code": "undecided", "message": ""}', Undecided),
        (400, 'KMS HTTP 503: {"code": "not_replicated", "message": ""}', NotReplicated),
        (400, 'KMS HTTP 503: {"code": "service_unavailable", "message": ""}', Unavailable),
        (400, 'KMS HTTP 400: {"code": "bad_request", "message": "key"}', Refused),
        (400, "KMS HTTP 502: <html>a proxy's page</html>", Unavailable),
        (400, "KMS KV value cannot be empty", Refused),
        (400, "value must not be empty", Refused),  # the emulator of release 1.1.0
        (400, "KMS integration not configured", Refused),
        (400, "mutual response signature verification failed", Unavailable),
        (503, "registry discovery failed", Unavailable),
    ],
)
@pytest.mark.usefixtures("one_round")
def test_400_of_the_runtime_is_told_apart(
    kms: NovaKms, runtime: Runtime, status: int, text: str, error: type[Exception]
) -> None:
    runtime.answer = lambda: (status, text)

    with pytest.raises(error):
        kms.put("k", b"v")


def test_runtime_that_is_not_ready_is_asked_again(kms: NovaKms, runtime: Runtime) -> None:
    answers = [(200, '{"success": true}'), (503, "instance 0x is not ACTIVE on registry")]
    runtime.answer = answers.pop

    kms.put("k", b"v")
    assert not answers


def test_what_the_runtime_does_not_have_is_refused_before_it_is_asked(
    kms: NovaKms, runtime: Runtime
) -> None:
    for call in (
        kms.keys,
        lambda: kms.sign("treasury", "hello"),
        lambda: kms.put("k", b"v", if_absent=True),
        lambda: kms.get("k", consistent=True),
        lambda: kms.derive("disk", policy={"policy": 1, "callers": {"min_version": 2}}),
    ):
        with pytest.raises(Refused) as e:
            call()
        assert e.value.code == "unsupported"
    assert runtime.asked == []


@pytest.mark.usefixtures("one_round")
def test_runtime_that_is_away_is_unavailable(kms: NovaKms, runtime: Runtime) -> None:
    runtime.server.shutdown()
    runtime.server.server_close()

    with pytest.raises(Unavailable, match="can't connect"):
        kms.get("k")


def test_refusal_names_the_variable_and_the_manifest_entries(
    kms: NovaKms, runtime: Runtime
) -> None:
    runtime.answer = lambda: (200, '{"key": "AAEC"}')

    for call in (kms.address, kms.keys, lambda text: kms.encrypt(text.encode())):
        with pytest.raises(Refused, match=r"NOVA_KMS_CLIENT_VIA=nodes.*provider.*egress\.allow"):
            call("k")


def test_request_for_an_own_copy_is_an_ordinary_read(kms: NovaKms, runtime: Runtime) -> None:
    runtime.answer = lambda: (200, '{"found": true, "value": "dg=="}')

    assert kms.get("k", consistent=False) == b"v"
    assert runtime.asked == [("/v1/kms/kv/get", {"key": "k"})]
