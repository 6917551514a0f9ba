"""The text of a key reveals nothing, and can't be guessed if a library takes it for the key."""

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

TEXT_OF_RELEASE_1_1_0 = "<Secret of 32 bytes>"
PRINT_TWICE = "from nova_kms import Secret; print(Secret(b'k')); print(Secret(b'k'))"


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


@pytest.mark.parametrize("given", [lambda key: key, bytes.hex], ids=["by mistake", "as hex"])
def test_fastapi_refuses_a_session_of_another_key(given) -> None:
    key = FakeKms().derive("session")

    assert accepts(given(key), signed_with=given(FakeKms().derive("session")))
    assert not accepts(given(key), signed_with=given(FakeKms().derive("other")))
    assert not accepts(given(key), signed_with=TEXT_OF_RELEASE_1_1_0)
    assert not accepts(given(key), signed_with=repr(key))


@pytest.mark.parametrize("kind", [Secret, Value])
@pytest.mark.parametrize("show", [str, repr, format])
def test_text_hides_the_content_and_differs_from_its_start(kind, show) -> None:
    one, other = show(kind(b"hunter2")), show(kind(b"hunter3"))

    assert one[:16] != other[:16]
    assert "hunter" not in one
    assert b"hunter".hex() not in one
    assert f"<{kind.__name__} of 7 bytes>" in one


def test_each_process_has_its_own_text_and_warns_once() -> None:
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
    assert first.stderr.count(".hex()") == 1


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
