"""A key becomes text only with an encoding, and its repr reveals nothing."""

from __future__ import annotations

import asyncio
import subprocess
import sys

import httpx
import pytest
from fastapi import FastAPI, Request
from starlette.middleware.sessions import SessionMiddleware

from nova_kms import NovaKms, Secret, Value
from nova_kms.testing import FakeKms

PRINT_TWICE = "from nova_kms import Secret; print(*map(repr, [Secret(b'k')] * 2), sep='\\n')"


def call_app(secret_key: object, method: str, cookie: str = "") -> httpx.Response:
    app = FastAPI()
    app.add_middleware(SessionMiddleware, secret_key=secret_key)

    @app.post("/")
    def log_in(request: Request) -> None:
        request.session["user"] = "admin"

    @app.get("/")
    def user(request: Request) -> str | None:
        return request.session.get("user")

    async def call() -> httpx.Response:
        async with httpx.AsyncClient(transport=httpx.ASGITransport(app)) as client:
            return await client.request(method, "http://app.invalid/", headers={"cookie": cookie})

    return asyncio.run(call())


def accepts(secret_key: object, *, signed_with: object) -> bool:
    cookie = call_app(signed_with, "POST").cookies["session"]
    return call_app(secret_key, "GET", f"session={cookie}").json() == "admin"


def test_fastapi_takes_a_key_only_as_hex() -> None:
    key = FakeKms().derive("session")

    assert accepts(key.hex(), signed_with=FakeKms().derive("session").hex())
    assert not accepts(key.hex(), signed_with=FakeKms().derive("other").hex())
    with pytest.raises(TypeError, match=r"use \.hex\(\)"):
        call_app(key, "POST")


@pytest.mark.parametrize("kind", [Secret, Value])
@pytest.mark.parametrize("convert", [str, format, "{}".format, "%s".__mod__, print])
def test_conversion_without_an_encoding_raises(kind, convert) -> None:
    with pytest.raises(TypeError, match=r"\.hex\(\).*\.decode\(\)"):
        convert(kind(b"hunter2"))
    assert str(kind(b"hunter2"), "utf-8") == "hunter2"


@pytest.mark.parametrize("kind", [Secret, Value])
def test_repr_hides_the_content_and_differs_from_its_start(kind) -> None:
    one, other = repr(kind(b"hunter2")), repr(kind(b"hunter3"))

    assert one[:16] != other[:16]
    assert "hunter" not in one
    assert b"hunter".hex() not in one
    assert f"<{kind.__name__} of 7 bytes>" in one


def test_each_process_has_its_own_fingerprint() -> None:
    first, second = (
        subprocess.run(
            [sys.executable, "-W", "error", "-c", PRINT_TWICE],
            capture_output=True,
            text=True,
            timeout=60,
            check=True,
        )
        for _ in range(2)
    )

    assert len(set(first.stdout.splitlines())) == 1
    assert first.stdout != second.stdout


def test_reserved_keys_are_listed_only_on_request(either: NovaKms, name: str) -> None:
    reserved = {"nova-kms/secrets/listed", "nova-kms/secrets/listed.too"}
    either.put_many(dict.fromkeys([*reserved, name], b"v"))

    everything, own = either.keys(include_reserved=True), either.keys()

    assert reserved < set(everything)
    assert own == [key for key in everything if not key.startswith("nova-kms/")]
    assert name in own
    assert list(either.iter_keys("nova-kms", page_size=1)) == []
    assert set(either.keys("nova-kms/secrets/listed")) == reserved
    assert list(either.iter_keys("nova-kms/", page_size=1, include_reserved=False)) == []
