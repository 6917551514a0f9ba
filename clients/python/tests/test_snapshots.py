"""A call uses each value as it was when the caller handed it over."""

from __future__ import annotations

import asyncio
import copy
import functools
import inspect
import io
import pickle
from collections.abc import Iterator, Mapping
from typing import Any
from unittest import mock

import pytest

from nova_kms import (
    AsyncNovaKms,
    Derive,
    GetPublicKey,
    Put,
    Refused,
    Row,
    Sign,
    verify_key_proof_async,
)
from nova_kms.testing import AsyncFakeKms, FakeKms

NAMES = [b"ada", b"bob", b"eve"]
ADDRESS = "0x" + "11" * 20


def reused(values: list[bytes] = NAMES, *, as_view: bool = False) -> Iterator[Any]:
    """Yields each value in one buffer, as a loop around ``readinto`` does."""
    file, buffer = io.BytesIO(b"".join(values)), bytearray(len(values[0]))
    while file.readinto(buffer):
        yield memoryview(buffer).toreadonly() if as_view else buffer


def policy(version: int) -> dict[str, Any]:
    return {"policy": 1, "callers": {"min_version": version}}


def transaction(nonce: int) -> dict[str, Any]:
    access = [{"address": ADDRESS, "storageKeys": [nonce]}]
    fees = {"gas": 50_000, "gasPrice": 1}
    return {"chainId": 1, "nonce": nonce, "to": ADDRESS, "accessList": access, **fees}


def reused_transaction() -> Iterator[dict[str, Any]]:
    shared = transaction(0)
    for nonce in range(3):
        shared["nonce"] = shared["accessList"][0]["storageKeys"][0] = nonce
        yield shared


@pytest.mark.parametrize("as_view", [False, True])
def test_iterable_may_reuse_its_buffer(as_view: bool) -> None:
    kms = FakeKms()

    sealed = kms.encrypt_many(reused(as_view=as_view))

    assert [kms.decrypt(row) for row in sealed] == NAMES
    assert kms.decrypt_many(rows=reused(sealed, as_view=as_view)) == NAMES


def test_row_keeps_the_content_that_its_buffers_had() -> None:
    kms = FakeKms()

    sealed = kms.encrypt_many([Row(name, name) for name in reused()])

    assert [kms.decrypt(*pair) for pair in zip(sealed, NAMES, strict=True)] == NAMES


def test_operation_keeps_the_content_that_its_arguments_had() -> None:
    kms, rules = FakeKms(), policy(1)
    puts = [Put(name.decode(), name) for name in reused()]
    signs = [Sign("k", transaction=shared) for shared in reused_transaction()]
    keys = [Derive("k", policy=rules), GetPublicKey("k", policy=rules)]
    rules["callers"]["min_version"] = 2

    kms.batch(puts)

    assert [kms.get(name.decode()) for name in NAMES] == NAMES
    assert kms.batch(signs) == [kms.sign("k", transaction=transaction(n)) for n in range(3)]
    expected = [kms.derive("k", policy=policy(1)), kms.public_key("k", policy=policy(1))]
    assert kms.batch(keys) == expected


def test_mapping_may_reuse_its_buffer() -> None:
    class Records(Mapping[str, bytearray]):
        buffer = bytearray()

        def __getitem__(self, key: str) -> bytearray:
            self.buffer[:] = key.encode()
            return self.buffer

        def __iter__(self) -> Iterator[str]:
            return map(bytes.decode, NAMES)

        def __len__(self) -> int:
            return len(NAMES)

    kms = FakeKms()

    kms.put_many(Records())

    assert list(kms.get_many(Records()).values()) == NAMES


def test_asynchronous_calls_copy_their_arguments_before_they_are_awaited() -> None:
    async def main() -> None:
        kms = AsyncFakeKms()
        sealed = await asyncio.gather(*(kms.encrypt(name, name) for name in reused()))
        pairs = zip(reused(sealed), reused(), strict=True)
        assert await asyncio.gather(*(kms.decrypt(*pair) for pair in pairs)) == NAMES

        await asyncio.gather(*(kms.put(name.decode(), value=name) for name in reused()))
        assert [await kms.get(name.decode()) for name in NAMES] == NAMES

        signed = await asyncio.gather(*(kms.sign("k", transaction=t) for t in reused_transaction()))
        assert signed == [await kms.sign("k", transaction=transaction(n)) for n in range(3)]

    asyncio.run(main())


def test_containers_may_be_cleared_before_an_asynchronous_call_is_awaited() -> None:
    async def main() -> None:
        kms, rules = AsyncFakeKms(), policy(1)
        rows, puts, values = list(NAMES), [Put("a", b"1")], {"b": b"2"}
        keys = {"a": None, "b": None}
        calls = [
            kms.encrypt_many(rows, policy=rules),
            kms.batch(puts),
            kms.put_many(values),
            kms.get_many(keys.keys()),
        ]
        for container in (rules, rows, puts, values, keys):
            container.clear()

        sealed, _, _, stored = [await call for call in calls]

        assert await kms.decrypt_many(sealed, policy=policy(1)) == NAMES
        assert stored == {"a": b"1", "b": b"2"}

    asyncio.run(main())


def test_proof_may_be_changed_before_its_check_is_awaited() -> None:
    proof = FakeKms().public_key("k", proof=True).proof
    check = verify_key_proof_async(
        proof, cluster_key=proof["proof"]["signer"], min_generation=0, app_id=1
    )
    proof.clear()

    assert asyncio.run(check).name == "k"


def test_error_of_an_iterable_is_raised_at_the_await() -> None:
    call = AsyncFakeKms().encrypt_many(bytes(1 // n) for n in (1, 0))

    with pytest.raises(ZeroDivisionError):
        asyncio.run(call)


def test_value_that_contains_itself_is_still_refused_by_name() -> None:
    message: dict[str, Any] = {}
    message["left"] = message["right"] = message
    types = {"Tree": [{"name": "left", "type": "Tree"}]}
    data = {"types": types, "primaryType": "Tree", "domain": {}, "message": message}

    with pytest.raises(Refused, match="nested more than 64 levels"):
        FakeKms().sign("k", typed_data=data)


def test_tools_still_see_coroutine_functions() -> None:
    double = mock.create_autospec(AsyncNovaKms, instance=True)
    double.encrypt.return_value = b"sealed"

    assert asyncio.run(double.encrypt(b"")) == b"sealed"
    assert inspect.iscoroutinefunction(AsyncFakeKms().encrypt)
    with mock.patch.object(AsyncNovaKms, "get", return_value=None):
        assert asyncio.run(AsyncFakeKms().get("")) is None
    for function in (AsyncNovaKms.encrypt, verify_key_proof_async):
        assert pickle.loads(pickle.dumps(function)) is copy.deepcopy(function) is function


def test_blocking_wrapper_of_a_method_is_no_coroutine_function() -> None:
    kms = AsyncFakeKms()

    @functools.wraps(kms.encrypt)
    def encrypt(data: bytes) -> bytes:
        return asyncio.run(kms.encrypt(data))

    assert not inspect.iscoroutinefunction(encrypt)


def test_none_in_an_optional_field_of_a_row_is_absent() -> None:
    kms = FakeKms()

    (sealed,) = kms.encrypt_many([Row(b"data", None, None)])

    assert kms.decrypt_many([sealed, Row(sealed, None, None)]) == [b"data", b"data"]
