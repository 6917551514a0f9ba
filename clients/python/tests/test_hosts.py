"""The blocking client on real hosts: gevent, fork, TLS, proxies, settings and slow peers."""

from __future__ import annotations

import asyncio
import base64
import contextlib
import datetime
import gc
import ipaddress
import json
import os
import signal
import socket
import ssl
import subprocess
import sys
import threading
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import httpcore2
import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec
from mock_chain import KMS_APP, Chain
from mock_node import MockNode
from programs import VECTORS

from nova_kms import AppKeys, AsyncNovaKms, Node, NovaKms, Registry, Unavailable, sockets, transport
from nova_kms.jobs import Job
from nova_kms.network_errors import NoAnswer
from nova_kms.runtime import Session, within

pytestmark = pytest.mark.both_forms

UNDER_GEVENT = """
from gevent import monkey; monkey.patch_all()
import socket, gevent
from mock_node import MockNode, app_keys
from nova_kms import Node, NovaKms, Unavailable

app = app_keys()
node = MockNode(app, {}).node
by_name = node.url.replace("127.0.0.1", "localhost")
kms = NovaKms.nodes([Node(by_name, node.wallet, node.public_key)], app)
print(len({job.get() for job in [gevent.spawn(kms.derive, f"p/{i}") for i in range(20)]}))
silent = socket.create_server(("127.0.0.1", 0))
try:
    NovaKms.capsule(f"http://127.0.0.1:{silent.getsockname()[1]}").get("k", timeout=0.2)
except Unavailable:
    print("timed out")
"""

# Each program leaves probes waiting for a node that is silent.
WITH_PROBES = """
import asyncio, gc, os, socket, sys, threading, time
from mock_node import MockNode, app_keys
from nova_kms import AsyncNovaKms, Node, NovaKms, choice

app = app_keys()
node, silent = MockNode(app, {}).node, socket.create_server(("127.0.0.1", 0))
nodes = [node] + [
    Node(f"{scheme}://localhost:{silent.getsockname()[1]}", node.wallet, node.public_key)
    for scheme in ("http", "https")
]
choice.Choice.take_early_attempt = lambda *_: 60
choice.Choice.take_sweeps = lambda _: [[other] for other in nodes[1:]]
"""
FORKS_UNDER_GEVENT = f"""
from gevent import monkey; monkey.patch_all()
{WITH_PROBES}
import gevent, warnings
warnings.simplefilter("ignore", DeprecationWarning)
kms = NovaKms.nodes(nodes, app)
kms.derive("p")
connections = [silent.accept()[0] for _ in range(2)]
for connection in connections:
    connection.recv(1)
choice.Choice.probed = lambda *_: print("a probe went on", file=sys.stderr)
if os.fork() == 0:
    for connection in connections:
        connection.shutdown(socket.SHUT_RDWR)
    choice.Choice.take_sweeps = lambda _: []
    print(len(kms.derive("p")), flush=True)
    gevent.idle()
    os._exit(0)
choice.Choice.probed = lambda *_: None
os.wait()
"""
FORKS_DURING_A_WAIT = """
from gevent import monkey; monkey.patch_all()
import gevent, os, threading, warnings
from nova_kms.background import in_thread
warnings.simplefilter("ignore", DeprecationWarning)
work = in_thread(threading.Event().wait)
gevent.idle()
if os.fork() == 0:
    print(work.exception(60), flush=True)
    os._exit(0)
os.wait()
"""
EXITS_DURING_A_WAIT = """
import asyncio, atexit
atexit.register(print, "exit")
from nova_kms.background import start_background_task

async def wait():
    try:
        await asyncio.Event().wait()
    finally:
        print("ended")

async def start():
    start_background_task(wait())

asyncio.new_event_loop().run_until_complete(start())
"""
CLOSES_ITS_LOOPS = f"""
{WITH_PROBES}
kms = AsyncNovaKms.nodes(nodes, app)
for _ in range(3):
    loop = asyncio.new_event_loop()
    key = loop.run_until_complete(kms.derive("p"))
    loop.close()
    gc.collect()
del kms
gc.collect()
print(len(key))
"""


def at(url: str, node: MockNode) -> list[Node]:
    return [Node(url, node.node.wallet, node.node.public_key)]


@contextlib.contextmanager
def serving(handle: Callable[[socket.socket], None]) -> Iterator[str]:
    """Handles one connection, and yields the address."""

    def serve() -> None:
        with contextlib.suppress(OSError), server.accept()[0] as connection:
            handle(connection)

    with socket.create_server(("127.0.0.1", 0)) as server:
        threading.Thread(target=serve, daemon=True).start()
        yield f"127.0.0.1:{server.getsockname()[1]}"


def test_calls_run_and_time_out_under_gevent() -> None:
    run = subprocess.run(
        [sys.executable, "-c", UNDER_GEVENT],
        cwd=Path(__file__).parent,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )

    assert run.stdout.splitlines() == ["20", "timed out"], run.stderr


@pytest.mark.parametrize("program", [FORKS_UNDER_GEVENT, CLOSES_ITS_LOOPS], ids=["fork", "loop"])
def test_probes_end_silently(program: str) -> None:
    run = subprocess.run(
        [sys.executable, "-c", program],
        cwd=Path(__file__).parent,
        capture_output=True,
        text=True,
        timeout=120,
        check=False,
    )

    assert (run.stdout, run.stderr) == ("32\n", "")


@pytest.mark.parametrize(
    ("program", "expected"),
    [
        (FORKS_DURING_A_WAIT, "the process was forked during the call\n"),
        (EXITS_DURING_A_WAIT, "ended\nexit\n"),
    ],
    ids=["fork", "exit"],
)
def test_background_work_ends_at_a_fork_or_an_exit(program: str, expected: str) -> None:
    command = [sys.executable, "-c", program]
    run = subprocess.run(command, capture_output=True, text=True, timeout=120, check=False)

    assert run.stdout == expected, run.stderr


def test_next_background_job_ends_those_of_a_closed_loop() -> None:
    ended = threading.Event()

    async def wait() -> None:
        try:
            await asyncio.Event().wait()
        finally:
            ended.set()

    async def start(work: Any) -> Any:
        return Job.start(work)

    loop = asyncio.new_event_loop()
    job = loop.run_until_complete(start(wait()))
    loop.close()
    asyncio.run(start(asyncio.sleep(0)))

    assert job.is_over
    assert ended.is_set()


@pytest.mark.filterwarnings("ignore::DeprecationWarning")
def test_child_is_served_although_lost_threads_hold_every_slot(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    kms.put("k", b"v")
    arrived, release = threading.Barrier(9, timeout=60), threading.Event()

    def hold(asked: Any) -> None:
        if asked.fields.get("key") == "busy":
            arrived.wait()
            release.wait(120)

    nodes[0].refuse = hold
    busy = [threading.Thread(target=lambda: kms.get("busy", timeout=360)) for _ in range(8)]
    for thread in busy:
        thread.start()
    arrived.wait()
    child = os.fork()
    if child == 0:
        signal.alarm(60)
        try:
            os._exit(0 if kms.get("k") == b"v" else 1)
        finally:
            os._exit(2)
    status = os.waitpid(child, 0)[1]
    release.set()
    for thread in busy:
        thread.join()

    assert os.waitstatus_to_exitcode(status) == 0


def test_dropped_client_leaves_no_thread_or_socket(app: AppKeys, nodes: list[MockNode]) -> None:
    before = set(threading.enumerate())
    kms = NovaKms.nodes([nodes[0].node], app)
    kms.put("k", b"v")
    (handler,) = set(threading.enumerate()) - before

    del kms
    gc.collect()

    # The only new thread is the mock's, and it ends when the client's socket closes.
    handler.join(60)
    assert not handler.is_alive()


def test_peer_that_trickles_bytes_cannot_outlast_the_timeout() -> None:
    done = threading.Event()

    def trickle(connection: socket.socket) -> None:
        connection.sendall(b"HTTP/1.1 200 OK\r\nx: ")
        while not done.wait(0.05):
            connection.sendall(b"x")

    with serving(trickle) as address, NovaKms.capsule("http://" + address) as kms:
        with pytest.raises(Unavailable, match="in time"):
            kms.get("k", timeout=0.3)
        done.set()


def test_name_lookup_cannot_outlast_the_timeout(monkeypatch: pytest.MonkeyPatch) -> None:
    done = threading.Event()
    monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: done.wait() and [])

    with pytest.raises(Unavailable, match="in time"):
        NovaKms.capsule("http://localhost:1").get("k", timeout=0.1)
    done.set()


def test_own_keys_may_use_an_event_loop(app: AppKeys, nodes: list[MockNode]) -> None:
    class Waiting:
        seal, open, close = app.seal, app.open, app.close

        async def sign(self, text: str) -> str:
            return await asyncio.create_task(app.sign(text))

    with NovaKms.nodes([nodes[0].node], Waiting()) as kms:
        assert len(kms.derive("wallet/0")) == 32


def self_signed(file: Path) -> ssl.SSLContext:
    """Returns a server's context, and saves its certificate as an editor may."""
    key = ec.generate_private_key(ec.SECP256R1())
    subject = x509.Name.from_rfc4514_string(f"CN={file.stem}")
    span = (datetime.datetime(2020, 1, 1), datetime.datetime(2120, 1, 1))
    names = x509.SubjectAlternativeName(
        [x509.IPAddress(ipaddress.ip_address(ip)) for ip in ("127.0.0.1", "::1")]
        + [x509.DNSName("kms.invalid")]
    )
    builder = x509.CertificateBuilder(subject, subject, key.public_key(), 1, *span)
    pem = serialization.Encoding.PEM
    certificate = builder.add_extension(names, False).sign(key, hashes.SHA256()).public_bytes(pem)
    private = key.private_bytes(
        pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
    )
    file.write_bytes(certificate + private)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(file)
    file.write_bytes(b"\xef\xbb\xbf" + certificate.replace(b"\n", b"\r\n"))
    return context


def turn_on_tls(server: Any, file: Path) -> None:
    context = self_signed(file)
    server.get_request = lambda: (context.wrap_socket(server.socket.accept()[0], True), "")


@pytest.fixture
def authority(nodes: list[MockNode], tmp_path: Path) -> Path:
    """Turns on TLS at the first node, and returns its certificate."""
    turn_on_tls(nodes[0].server, tmp_path / "ca.pem")
    return tmp_path / "ca.pem"


@pytest.mark.usefixtures("one_round")
@pytest.mark.parametrize("is_public", [False, True])
def test_provider_may_have_a_public_authority_or_that_of_the_ca_file(
    chain: Chain, tmp_path: Path, monkeypatch: pytest.MonkeyPatch, is_public: bool
) -> None:
    own, other = tmp_path / "own.pem", tmp_path / "other.pem"
    turn_on_tls(chain.server, own)
    self_signed(other)
    chain.instances.clear()
    monkeypatch.setenv("SSL_CERT_FILE", str(own if is_public else other))
    settings = {
        "VIA": "nodes",
        "CLUSTER_KEY": "none",
        "RPC_URL": f"https://127.0.0.1:{chain.server.server_port}",
        "REGISTRY": "0x" + "00" * 20,
        "KMS_APP_ID": str(KMS_APP),
        "CA_FILE": str(other if is_public else own),
    }
    kms = NovaKms.configured({"NOVA_KMS_CLIENT_" + k: v for k, v in settings.items()})

    with kms, pytest.raises(Unavailable, match="the registry has no node"):
        kms.get("k")


def test_ca_file_replaces_the_public_authorities_for_nodes(
    app: AppKeys, nodes: list[MockNode], authority: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    self_signed(other := authority.with_name("other.pem"))
    monkeypatch.setenv("SSL_CERT_FILE", str(authority))
    secured = at(nodes[0].node.url.replace("http", "https"), nodes[0])

    with NovaKms.nodes(secured, app, ca=other) as kms, pytest.raises(Unavailable, match="rejected"):
        kms.get("k")


def test_missing_authority_is_named_at_once(
    app: AppKeys, nodes: list[MockNode], authority: Path
) -> None:
    secured = at(nodes[0].node.url.replace("http", "https"), nodes[0])

    async def read() -> None:
        async with AsyncNovaKms.nodes(secured, app, timeout=3600) as kms:
            await kms.get("k")

    with pytest.raises(Unavailable, match=r"self.signed certificate.*ca="):
        NovaKms.nodes(secured, app, timeout=3600).get("k")
    with pytest.raises(Unavailable, match=r"self.signed certificate.*ca="):
        asyncio.run(read())
    with NovaKms.nodes(secured, app, ca=authority) as kms:
        assert kms.get("k") is None


def test_tasks_exchange_large_values_over_tls_and_survive_a_closed_connection(
    app: AppKeys, nodes: list[MockNode], authority: Path
) -> None:
    secured, value = at(nodes[0].node.url.replace("http", "https"), nodes[0]), os.urandom(700_000)
    accept, accepted = nodes[0].server.get_request, []
    nodes[0].server.get_request = lambda: accepted.append(accept()) or accepted[-1]

    async def run() -> None:
        async with AsyncNovaKms.nodes(secured, app, ca=authority, timeout=120) as kms:
            await kms.put("k", value)
            assert await kms.get("k") == value
            assert len(accepted) == 1
            socket.socket.shutdown(accepted[0][0], socket.SHUT_RDWR)
            assert await kms.get("k") == value

    asyncio.run(run())


def test_task_tries_each_address_of_a_name(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    async def derive() -> bytes:
        async with AsyncNovaKms.nodes(at("http://localhost:1", nodes[0]), app) as kms:
            return await kms.derive("p")

    with socket.socket() as refusing:
        refusing.bind(("127.0.0.1", 0))
        addresses = (refusing.getsockname(), nodes[0].server.server_address)
        records = [(socket.AF_INET, socket.SOCK_STREAM, 0, "", address) for address in addresses]
        monkeypatch.setattr(socket, "getaddrinfo", lambda *_, **__: records)

        assert len(asyncio.run(derive())) == 32


def test_each_address_gets_a_second_before_any_gets_more(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    connect, limits = httpcore2.SyncBackend().connect_tcp, []

    def slowly(_: object, address: str, port: int, seconds: float) -> Any:
        limits.append(seconds)
        if len(limits) < 3:
            raise httpcore2.ConnectTimeout
        return connect(address, port, seconds)

    monkeypatch.setattr(sockets, "_addresses", lambda *_: ["127.0.0.1"] * 2)
    monkeypatch.setattr(httpcore2.SyncBackend, "connect_tcp", slowly)
    with NovaKms.nodes([nodes[0].node], app, timeout=3600) as kms:
        kms.derive("p")

    assert limits[:2] == [1, 1]
    assert limits[2] > 1000


@pytest.mark.usefixtures("one_round")
def test_name_lookup_works_if_no_thread_can_start(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(sockets, "in_thread", lambda _: None)
    named = at(nodes[0].node.url.replace("127.0.0.1", "localhost"), nodes[0])

    with NovaKms.nodes(named, app) as kms:
        assert len(kms.derive("p")) == 32


@pytest.mark.parametrize(
    "case", json.loads((VECTORS / "proxies.json").read_text())["cases"], ids=lambda c: c["name"]
)
def test_proxy_is_the_one_that_all_clients_choose(
    case: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    for name in [name for name in os.environ if name.lower().endswith("_proxy")]:
        monkeypatch.delenv(name)
    for name, value in case["environment"].items():
        monkeypatch.setenv(name, value)

    proxy = transport.Http()._options(transport.origin(case["url"])).get("proxy")

    assert (proxy and str(proxy.url.origin)) == case["proxy"]


def test_malformed_proxy_url_is_refused_without_its_password(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("https_proxy", "http://me:hunter2/x@127.0.0.1:1")
    monkeypatch.delenv("no_proxy", raising=False)
    with pytest.raises(ValueError, match="the proxy in the environment") as e:
        NovaKms.nodes(at("https://kms.invalid", nodes[0]), app, timeout=5).get("k")

    assert "hunter2" not in str(e.value)


@pytest.mark.parametrize("password", ["hunter2#x", "hunter2?x", "12#hunter2"])
def test_proxy_password_that_needs_encoding_is_explained(
    password: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("https_proxy", f"http://me:{password}@127.0.0.1:1")
    monkeypatch.delenv("no_proxy", raising=False)
    with pytest.raises(ValueError, match="write them as %23") as e:
        transport._proxy("https://kms.invalid")

    assert "hunter2" not in str(e.value)


def test_proxy_gets_its_password_and_a_407_is_named(
    app: AppKeys, nodes: list[MockNode], monkeypatch: pytest.MonkeyPatch
) -> None:
    received = []

    def refuse(connection: socket.socket) -> None:
        received.append(connection.recv(4096))
        connection.sendall(b"HTTP/1.1 407 No\r\ncontent-length: 0\r\n\r\n")

    with serving(refuse) as address:
        monkeypatch.setenv("https_proxy", f"http://me:p%40ss@{address}")
        monkeypatch.delenv("no_proxy", raising=False)
        with pytest.raises(Unavailable, match="user and password") as e:
            NovaKms.nodes(at("https://kms.invalid", nodes[0]), app, timeout=3600).get("k")

    assert base64.b64encode(b"me:p@ss") in received[0]
    assert "p%40ss" not in str(e.value)


def respond(connection: socket.socket, status: int, body: str = "") -> None:
    request = b""
    while not request.endswith(b"\r\n\r\n") and (part := connection.recv(4096)):
        request += part
    connection.sendall(f"HTTP/1.1 {status} X\r\ncontent-length: {len(body)}\r\n\r\n{body}".encode())


@pytest.fixture(params=["blocking", "async"])
def fetch(request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch) -> Callable[..., int]:
    """Returns the status of one GET through a proxy."""

    def run(url: str, proxy: str | None, ca: Path | None = None) -> int:
        async def send() -> int:
            http = transport.Http(ca)
            try:
                return (await within(120, http.send("GET", url))).status
            finally:
                await http.close()

        monkeypatch.setattr(transport, "proxy_for", lambda _: proxy)
        return asyncio.run(send()) if request.param == "async" else Session().run(send())

    return run


@pytest.mark.parametrize(
    ("scheme", "status", "is_permanent"),
    [("https", 403, True), ("https", 429, False), ("https", 503, False), ("http", 403, True)],
)
def test_only_a_refusal_of_the_proxy_is_permanent(
    fetch: Any, scheme: str, status: int, is_permanent: bool
) -> None:
    with serving(lambda c: respond(c, status)) as address, pytest.raises(NoAnswer) as e:
        fetch(f"{scheme}://kms.invalid", f"http://me:hunter2@{address}")

    assert e.value.is_permanent == is_permanent
    assert str(e.value).startswith(f"the proxy {address}")


def test_refusal_of_the_server_is_not_blamed_on_a_proxy(fetch: Any, tmp_path: Path) -> None:
    tls = self_signed(tmp_path / "ca.pem")

    def tunnel(connection: socket.socket) -> None:
        respond(connection, 200)
        with tls.wrap_socket(connection, True) as secured:
            respond(secured, 403)

    with serving(lambda c: respond(c, 403)) as address:
        assert fetch(f"http://{address}", None) == 403
    with serving(lambda c: respond(c, 403, "{}")) as address:
        assert fetch("http://kms.invalid", f"http://{address}") == 403
    with serving(tunnel) as address:
        assert fetch("https://kms.invalid", f"http://{address}", tmp_path / "ca.pem") == 403
    with serving(tunnel) as address, pytest.raises(NoAnswer, match=r"^its TLS certificate"):
        fetch("https://kms.invalid", f"http://{address}")


@pytest.mark.parametrize(
    ("scheme", "line"), [("http", b"GET http://[::1]:8443/ "), ("https", b"CONNECT [::1]:8443 ")]
)
def test_ipv6_address_keeps_its_brackets_behind_a_proxy(
    fetch: Any, tmp_path: Path, scheme: str, line: bytes
) -> None:
    tls, received = self_signed(tmp_path / "ca.pem"), []

    def answer_as_the_server(connection: socket.socket) -> None:
        received.append(connection.recv(len(line), socket.MSG_PEEK))
        respond(connection, 200)
        if scheme == "https":
            with tls.wrap_socket(connection, True) as secured:
                respond(secured, 200)

    with serving(answer_as_the_server) as address:
        assert fetch(f"{scheme}://[::1]:8443", f"http://{address}", tmp_path / "ca.pem") == 200

    assert received == [line]


def test_ipv6_address_is_reached_without_a_proxy(fetch: Any) -> None:
    try:
        server = socket.create_server(("::1", 0), family=socket.AF_INET6)
    except OSError:
        pytest.skip("this machine has no IPv6")

    def serve() -> None:
        with server.accept()[0] as connection:
            respond(connection, 200)

    with server:
        threading.Thread(target=serve, daemon=True).start()
        assert fetch(f"http://[::1]:{server.getsockname()[1]}", None) == 200


def test_failed_handshake_behind_a_proxy_leaves_no_connection(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    http = transport.Http()

    with serving(lambda connection: respond(connection, 200)) as address:
        monkeypatch.setattr(transport, "proxy_for", lambda _: f"http://{address}")
        with pytest.raises(NoAnswer, match="can't connect through the proxy"):
            Session().run(within(120, http.send("GET", "https://kms.invalid")))

    assert [pool.connections for pool in http._of_process.get().blocking] in ([], [[]])


def test_certificate_of_a_proxy_needs_the_ca_file(fetch: Any, tmp_path: Path) -> None:
    tls = self_signed(tmp_path / "ca.pem")

    def forward(connection: socket.socket) -> None:
        with tls.wrap_socket(connection, True) as secured:
            respond(secured, 200)

    with serving(forward) as address, pytest.raises(NoAnswer, match="certificate of the proxy"):
        fetch("http://kms.invalid", f"https://{address}")
    with serving(forward) as address:
        assert fetch("http://kms.invalid", f"https://{address}", tmp_path / "ca.pem") == 200


@pytest.mark.usefixtures("one_round")
def test_error_hides_the_providers_api_key(app: AppKeys) -> None:
    with serving(lambda connection: None) as address:
        registry = Registry("0x" + "00" * 20, 1, f"http://u:APIKEY@{address}/v2/APIKEY?k=APIKEY")
        with pytest.raises(Unavailable, match=f"the chain at http://{address}: ") as e:
            NovaKms.nodes(registry, app, cluster_key="none").get("k")

    assert "APIKEY" not in str(e.value)


@pytest.mark.parametrize(
    ("variable", "value"),
    [
        ("VIA", ""),
        ("VIA", "peers"),
        ("RPC_URL", "host/APIKEY"),
        ("REGISTRY", "0x12"),
        ("KMS_APP_ID", "one"),
        ("DEADLINE", "30"),
        ("CA_FILE", "APIKEY"),
        ("CA_FILE", __file__),
        ("WALLET_KEY_FILE", "APIKEY"),
    ],
)
def test_wrong_setting_is_named_and_not_shown(variable: str, value: str) -> None:
    good = {
        "VIA": ' "nodes"\r',
        "CLUSTER_KEY": "none",
        "RPC_URL": "http://127.0.0.1:1",
        "REGISTRY": "0x" + "00" * 20,
        "KMS_APP_ID": "1",
    }
    environment = {"NOVA_KMS_CLIENT_" + k: v for k, v in {**good, variable: value}.items()}

    with pytest.raises(ValueError, match="NOVA_KMS_CLIENT_" + variable) as e:
        NovaKms.configured(environment)
    assert "APIKEY" not in str(e.value)
