"""Issuing and holding grants. A test with ``issuer`` is a contract for the fake and a real node."""

from __future__ import annotations

import asyncio
import json
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import pytest
from format_1 import format_1
from mock_node import p384
from programs import SEED, VECTORS, settings_of

from nova_kms import (
    AppKeys,
    AsyncNovaKms,
    Derive,
    Get,
    Grant,
    GrantRefused,
    InvalidCiphertext,
    KeyErased,
    KeyMissing,
    Node,
    NotGranted,
    NovaKms,
    Put,
    Refused,
    Registry,
    Row,
    Unavailable,
    forms,
    held_grant,
)
from nova_kms.network_errors import NoAnswer
from nova_kms.testing import FakeKms
from nova_kms.testing.grants import Rights

KNOWN = json.loads((VECTORS / "grants.json").read_text())
KEYS = AppKeys.generate()
HOUR = 3600

type Holding = Callable[..., NovaKms]


def issue(kms: NovaKms, *allow: str, valid: int = HOUR, keys: AppKeys = KEYS) -> Grant:
    return kms.issue_grant("job", keys.identity, allow, valid)


def changed(grant: Grant, **fields: Any) -> Grant:
    return Grant(json.loads(grant.to_json()) | fields)


@pytest.fixture
def connect(dev: Any) -> Iterator[Holding]:
    clients: list[NovaKms] = []

    def connect(grant: Any, **options: Any) -> NovaKms:
        registry = Registry(dev["app_registry"], dev["kms_app_id"], dev["rpc_url"])
        clients.append(NovaKms.nodes(registry, KEYS, grant=grant, **options))
        return clients[-1]

    yield connect
    for client in clients:
        client.close()


@pytest.fixture(params=["fake", "require", "off"])
def issuer(request: pytest.FixtureRequest) -> tuple[NovaKms, Holding]:
    """The app's client, and a function that returns a holder's client with the given rights."""
    if request.param == "fake":
        fake = FakeKms(SEED)
        return fake, lambda *allow: fake.holding(issue(fake, *allow))
    real, connect = map(request.getfixturevalue, ("real", "connect"))
    return real, lambda *allow: connect(issue(real, *allow), post_quantum=request.param)


def test_holder_gets_only_the_listed_rights(issuer: tuple[NovaKms, Holding], name: str) -> None:
    app, holding = issuer
    app.put_many({f"{name}/a": b"a", f"{name}/b": b"b"})
    job = holding(f"read:{name}/a", f"write:{name}/c", "derive:d", "sign:s")

    results = job.batch([Get(f"{name}/a"), Get(f"{name}/b"), Derive("d", "1"), Derive("e")])

    assert [results[0], results[2]] == [b"a", app.derive("d:1")]
    assert [type(results[1]), type(results[3])] == [NotGranted, NotGranted]
    assert job.keys(name) == [f"{name}/a"]
    assert job.sign("s", "hello").signature == app.sign("s", "hello").signature
    assert not isinstance(job.batch([Put(f"{name}/c", b"c")])[0], Exception)
    for call in (
        lambda: job.put(f"{name}/a", b""),
        lambda: job.get(f"{name}/c"),
        lambda: job.address("t"),
        lambda: job.secret("s"),
        lambda: job.encrypt(b""),
        lambda: job.derive("d", policy={"policy": 1, "callers": {"min_version": 1}}),
        lambda: job.set_admins([]),
        lambda: issue(job, "derive:d"),
    ):
        with pytest.raises(NotGranted):
            call()


def test_holder_and_app_read_each_others_ciphertexts(
    issuer: tuple[NovaKms, Holding], name: str
) -> None:
    app, holding = issuer
    app.create_erasable_key(name)
    writer, reader = holding("encrypt"), holding("decrypt")
    rows = [Row(b"same"), Row(b"same"), Row(b"own", "place", name)]

    sealed = writer.encrypt_many(rows)

    back = [
        Row(data, row.associated_data, row.erasable_key)
        for data, row in zip(sealed, rows, strict=True)
    ]
    assert app.decrypt_many(back) == reader.decrypt_many(back) == [b"same", b"same", b"own"]
    assert sealed[0] != sealed[1]
    assert reader.decrypt(app.encrypt(b"app", erasable_key=name), erasable_key=name) == b"app"
    with pytest.raises(NotGranted):
        writer.decrypt(sealed[0])
    with pytest.raises(NotGranted, match="format 1"):
        reader.decrypt(format_1(bytes(32), b""))
    app.erase_key(name)
    failed = reader.decrypt_many([back[2], Row(sealed[0], "elsewhere")], return_errors=True)
    failed += writer.encrypt_many([Row(b"", erasable_key=name + "?")], return_errors=True)
    assert list(map(type, failed)) == [KeyErased, InvalidCiphertext, KeyMissing]


def test_invalid_terms_are_refused(either: NovaKms) -> None:
    for right in KNOWN["invalid_rights"]:
        with pytest.raises(Refused, match="allow"):
            issue(either, right)
    with pytest.raises(Refused):
        issue(either, "encrypt", valid=367 * 24 * HOUR)


def test_fake_covers_names_as_the_vectors_say() -> None:
    for case in (case for case in KNOWN["rights"] if case["name"]):
        assert Rights([case["right"]]).covers(case["kind"], case["name"]) == case["covered"], case


def test_fake_ends_grants_and_hides_secrets_with_a_policy() -> None:
    fake = FakeKms()
    fake.set_secret("plain", "1")
    fake.set_secret("limited", "2", policy={"policy": 1, "callers": {"min_version": 1}})
    revoked = fake.holding(issue(fake, "secret:*"))
    fake.revoke_grant("job")
    job = fake.holding(issue(fake, "secret:*"))

    assert job.secret("plain") == b"1"
    with pytest.raises(NotGranted):
        job.get("nova-kms/secrets/limited")
    with pytest.raises(GrantRefused):
        revoked.secret("plain")
    fake.advance(HOUR)
    with pytest.raises(GrantRefused):
        job.secret("plain")


def test_holder_encrypts_only_in_the_latest_generation() -> None:
    fake = FakeKms()
    old, job = fake.encrypt(b"old"), fake.holding(issue(fake, "decrypt"))
    fake.rotate()

    assert fake.decrypt(job.encrypt(b"new"), min_generation=1) == b"new"
    assert fake.decrypt(job.reencrypt(old), min_generation=1) == b"old"
    with pytest.raises(NotGranted, match="latest"):
        job.encrypt(b"", generation=0)


def test_client_follows_a_replaced_file_of_the_same_app_and_holder(
    dev: Any, real: NovaKms, tmp_path: Path, caplog: pytest.LogCaptureFixture
) -> None:
    app, file = dev["apps"][0], tmp_path / "grant.json"
    keys = AppKeys(app["wallet_private_key"], app["tee_private_key"])
    first, second = (issue(real, f"derive:{path}", keys=keys) for path in "ab")
    file.write_text(first.to_json())
    with NovaKms.configured(settings_of(dev) | {"NOVA_KMS_CLIENT_GRANT_FILE": str(file)}) as job:
        other_app = changed(second, token="9" + second.token).to_json()
        for content in ("", other_app, issue(real, "derive:b").to_json()):
            file.write_text(content)
            assert job.derive("a") == real.derive("a")
        assert len(caplog.messages) == 1

        file.write_text(second.to_json())

        assert job.derive("b") == real.derive("b")
        with pytest.raises(NotGranted, match="derive:a"):
            job.derive("a")
    with pytest.raises(ValueError, match="VIA=nodes"):
        NovaKms.configured({"NOVA_KMS_CLIENT_VIA": "capsule"}, grant=file)


def test_function_is_called_at_half_time_and_after_a_refusal(
    real: NovaKms, connect: Holding, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(held_grant, "_PAUSE", 0)
    good = issue(real, "derive:a")
    damaged = changed(good, token=good.token.replace(".", ".AAAA", 1))
    grants = [damaged, good, issue(real, "derive:b")]
    job = connect(lambda: grants.pop(0))

    assert job.derive("a") == job.derive("a")
    monkeypatch.setattr(held_grant, "time", lambda: time.time() + HOUR * 0.6)
    assert job.derive("b") == job.derive("b")  # The second renewal fails.
    with pytest.raises(GrantRefused) as refused:
        connect(damaged).derive("a")
    assert refused.value.code == "grant_invalid"


def test_asyncio_client_awaits_its_function_once(dev: Any, real: NovaKms) -> None:
    grants = [issue(real, "derive:a")]

    async def supply() -> Grant:
        return grants.pop()

    async def derive() -> list[bytes]:
        registry = Registry(dev["app_registry"], dev["kms_app_id"], dev["rpc_url"])
        async with AsyncNovaKms.nodes(registry, KEYS, grant=supply) as job:
            return await asyncio.gather(*(job.derive("a") for _ in range(3)))

    assert asyncio.run(derive()) == [real.derive("a")] * 3


def test_function_that_hangs_ends_the_call_at_its_time_limit(connect: Holding) -> None:
    released = threading.Event()
    with pytest.raises(Unavailable, match="did not return in time"):
        connect(lambda: released.wait(60)).derive("a", timeout=0.05)
    released.set()


def test_grant_is_the_pin_unless_one_is_configured(
    dev: Any, real: NovaKms, connect: Holding
) -> None:
    grant = issue(real, "derive:a")
    elsewhere = changed(grant, cluster_key=KEYS.address)

    with pytest.raises(Refused, match="no certificate"):
        connect(elsewhere).derive("a")
    assert connect(grant, fallback_nodes=[dev["url"]]).derive("a") == real.derive("a")
    assert connect(elsewhere, cluster_key=grant.cluster_key).derive("a") == real.derive("a")


def test_client_warns_once_before_a_long_grant_expires(
    real: NovaKms, connect: Holding, caplog: pytest.LogCaptureFixture
) -> None:
    grant = issue(real, "derive:a")
    for hours in (0, 48):
        job = connect(changed(grant, issued_at=grant.issued_at - hours * HOUR))
        assert job.derive("a") == job.derive("a")

    assert ["expires at" in message for message in caplog.messages] == [True]


@pytest.mark.parametrize("path", ["missing.json", ""])
def test_no_client_ignores_the_variable(
    monkeypatch: pytest.MonkeyPatch, nodes: list[Any], path: str
) -> None:
    monkeypatch.setenv("NOVA_KMS_CLIENT_GRANT_FILE", path)
    monkeypatch.setenv("NOVA_KMS_CLIENT_VIA", "capsule")

    for make in (NovaKms.configured, NovaKms.capsule, lambda: NovaKms.nodes([nodes[0].node])):
        with pytest.raises(ValueError, match="GRANT_FILE"):
            make()


@pytest.mark.parametrize("bound", [{}, {"grant": "0" * 64}])
def test_proof_covers_the_grant_and_a_response_must_name_it(
    bound: dict[str, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    file = {"format": "nova-kms-grant-1", "token": KNOWN["token"], "cluster_key": KEYS.address}
    _, _, nonce, wallet, seconds = KNOWN["usual_text"].split(":")
    monkeypatch.setattr(forms.time, "time", lambda: int(seconds))
    keys = AppKeys(KNOWN["holder_private_key"], p384())
    form = forms.Forms(Node("http://127.0.0.1", wallet, KEYS.public_key.hex()), keys)
    sent = asyncio.run(form.in_envelope(Get("k").request(), nonce, Grant(KNOWN["terms"] | file)))
    usual = forms._bound("GET", sent.route, KNOWN["proof"]) | {"status": 200}
    _, iv, data = asyncio.run(KEYS.seal(keys.public_key, json.dumps({"bound": usual | bound})))

    assert sent.headers["x-app-signature"] == KNOWN["proof"]
    with pytest.raises(NoAnswer, match="does not name this client's grant"):
        asyncio.run(sent.open({"nonce": iv.hex(), "encrypted_data": data.hex()}, 200))
