"""Fails in many ways under Sentry's default settings, and prints the events.

The frames of this program never hold a secret, so any that an event has comes from the client.
"""

from __future__ import annotations

import asyncio
import json
import sys
import tempfile
from collections.abc import Callable, Iterator
from pathlib import Path
from typing import Any

import sentry_sdk
from mock_node import MockNode, Refusal, app_keys, p384
from sentry_sdk.transport import Transport

from nova_kms import AppKeys, AsyncNovaKms, NovaKms, Put
from nova_kms.testing import FakeKms


def secret() -> bytes:
    return sys.argv[1].encode()


class Printer(Transport):
    def capture_envelope(self, envelope: Any) -> None:
        if event := envelope.get_event():
            # The test passes the secret as an argument.
            del event["extra"]["sys.argv"]
            print(json.dumps(event))


class BrokenKeys(AppKeys):
    async def seal(self, *arguments: Any) -> Any:
        raise RuntimeError("a bug")


def with_key_files(folder: Path, tee: str) -> None:
    (folder / "wallet").write_text(secret().hex())
    (folder / "bad").write_text("00")
    settings = {"VIA": "nodes", "RPC_URL": "http://127.0.0.1:1", "REGISTRY": "0x" + "00" * 20}
    settings.update(
        KMS_APP_ID="1", WALLET_KEY_FILE=str(folder / "wallet"), TEE_KEY_FILE=str(folder / tee)
    )
    NovaKms.configured({"NOVA_KMS_CLIENT_" + name: value for name, value in settings.items()})


def raise_first(results: list[Any]) -> None:
    raise results[0]


def attach_value() -> None:
    kms = FakeKms()
    kms.put("k", secret())
    sentry_sdk.set_extra("value", kms.get("k"))
    raise KeyError("k")


def failures(folder: Path) -> Iterator[Callable[[], Any]]:
    app, fake = app_keys(), FakeKms()
    node = MockNode(app, {})
    node.spares_probes, node.refuse = False, lambda asked: Refusal(400, "bad_request")
    # The mock is no Capsule runtime, and hangs up.
    node.server.handle_error = lambda *request: None
    kms, capsule = NovaKms.nodes([node.node], app), NovaKms.capsule(node.node.url, timeout=1)
    tasks = AsyncNovaKms.nodes([node.node], app)
    broken = NovaKms.nodes([node.node], BrokenKeys(b"\1" * 32, p384()))

    yield lambda: with_key_files(folder, "mistyped")
    yield lambda: with_key_files(folder, "bad")
    yield lambda: AppKeys(secret(), "00")
    yield lambda: AppKeys(secret().hex() + "x", p384())
    yield lambda: capsule.put("k", secret())
    yield lambda: capsule.encrypt(secret())
    yield lambda: kms.put("k", secret())
    yield lambda: kms.put("k", secret().decode())
    yield lambda: kms.put("k", secret(), wrong=1)
    yield lambda: kms.put_many({"a": secret(), "b": secret()})
    yield lambda: raise_first(kms.batch([Put("a", secret())]))
    yield lambda: kms.sign("k", secret())
    yield lambda: kms.encrypt(secret())
    yield lambda: kms.encrypt(plaintext=secret().decode())
    yield lambda: kms.decrypt(secret())
    yield lambda: fake.decrypt(fake.encrypt(secret()), "other")
    yield lambda: broken.put("k", secret())
    yield lambda: asyncio.run(tasks.put("k", secret()))
    yield lambda: asyncio.run(tasks.encrypt(secret()))
    yield lambda: asyncio.run(asyncio.wait_for(tasks.put("k", secret(), timeout=0), 60))
    yield attach_value


def main() -> None:
    sentry_sdk.init("http://key@127.0.0.1:1/1", transport=Printer)
    with tempfile.TemporaryDirectory() as folder:
        for fail in failures(Path(folder)):
            try:
                fail()
            except Exception:
                sentry_sdk.capture_exception()


if __name__ == "__main__":
    main()
