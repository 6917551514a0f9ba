"""Performs the calls that run.py names. It also calls Vault, and creates the erasable keys."""

import json
import os
import sys
import time
from base64 import b64decode, b64encode
from collections.abc import Callable
from functools import partial
from http.client import HTTPConnection
from typing import Any

from nova_kms import Derive, Get, NovaKms, NovaKmsError, Operation, Row

ROWS = range(1000)
DATA = bytes(100)

kms = NovaKms.configured()
vault = HTTPConnection(sys.argv[1], timeout=60) if sys.argv[1:] else None


def post(route: str, **body: object) -> Any:
    """Returns Vault's response."""
    assert vault
    vault.request("POST", f"/v1/{route}", json.dumps(body).encode(), {"X-Vault-Token": "benchmark"})
    return json.loads(vault.getresponse().read() or "{}")


def transit(method: str, field: str, values: list[str]) -> list[dict[str, str]]:
    """Sends one batch, in which all rows share one key."""
    rows = [{field: values[i], "associated_data": b64encode(b"rows/%d" % i).decode()} for i in ROWS]
    return post(f"transit/{method}/rows", batch_input=rows)["data"]["batch_results"]


def vault_encrypt() -> list[str]:
    """Returns the ciphertexts."""
    results = transit("encrypt", "plaintext", [b64encode(DATA).decode() for _ in ROWS])
    return [result["ciphertext"] for result in results]


def vault_decrypt(sealed: list[str]) -> list[bytes]:
    """Returns the plaintexts."""
    return [b64decode(result["plaintext"]) for result in transit("decrypt", "ciphertext", sealed)]


def fetch_keys(paths: list[str], names: list[str | None]) -> None:
    """Fetches what the rows need, without encrypting."""
    reads: list[Operation] = [Get(f"nova-kms/erasable/{n}", consistent=True) for n in names if n]
    for result in kms.batch([*reads, *map(Derive, paths)]):
        if isinstance(result, NovaKmsError):
            raise result


def calls_with(keys: str, names: list[str | None]) -> dict[str, Callable[[], object]]:
    """Returns the calls for rows with these erasable keys."""
    plain = [Row(DATA, f"rows/{i}", names[i]) for i in ROWS]
    sealed = [Row(data, f"rows/{i}", names[i]) for i, data in enumerate(kms.encrypt_many(plain))]
    paths = [f"nova-kms/encrypt/v2/{os.urandom(32).hex()}" for _ in ROWS]
    return {
        f"batch {keys}": partial(fetch_keys, paths, names),
        f"encrypt {keys}": partial(kms.encrypt_many, plain),
        f"decrypt {keys}": partial(kms.decrypt_many, sealed),
    }


kms.put_many({f"nova-kms/erasable/rows/{i}": b"\1" + os.urandom(32) for i in ROWS})
calls = {
    **calls_with("plain", [None for _ in ROWS]),
    **calls_with("erasable", [f"rows/{i}" for i in ROWS]),
}
if vault:
    post("sys/mounts/transit", type="transit")
    calls["encrypt vault"] = vault_encrypt
    calls["decrypt vault"] = partial(vault_decrypt, vault_encrypt())
print("ready", flush=True)
for line in sys.stdin:
    start, cpu = time.perf_counter(), time.process_time()
    calls[line.strip()]()
    print([1000 * (time.perf_counter() - start), 1000 * (time.process_time() - cpu)], flush=True)
