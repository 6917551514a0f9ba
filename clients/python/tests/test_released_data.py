"""What earlier releases stored still opens. src/test/resources/released/README.md describes it."""

from __future__ import annotations

import base64
import json
import runpy
import shutil
import zipfile
from collections.abc import Iterator
from typing import Any

import pytest
from programs import REPOSITORY, client_of, dev_cluster

from nova_kms import KeyErased, NovaKms

RELEASED = REPOSITORY / "src/test/resources/released"
EXPECTED = json.loads((RELEASED / "app/expected.json").read_text())
PASSWORD = "correct horse battery"


@pytest.fixture(scope="module")
def kms(tmp_path_factory: pytest.TempPathFactory) -> Iterator[NovaKms]:
    data = shutil.copytree(RELEASED / "app/dev", tmp_path_factory.mktemp("released") / "dev")
    with dev_cluster("--data", str(data)) as dev, client_of(dev) as client:
        yield client


def policy_of(entry: Any) -> Any:
    return EXPECTED["policy"] if entry.get("has_policy") else None


def decrypt(kms: NovaKms, entry: Any) -> bytes:
    return kms.decrypt(
        base64.b64decode(entry["base64"]),
        EXPECTED["associated_data"],
        policy=policy_of(entry),
        erasable_key=entry.get("erasable_key"),
    )


@pytest.mark.parametrize("entry", EXPECTED["ciphertexts"], ids=lambda entry: entry["by"])
def test_ciphertext_decrypts(kms: NovaKms, entry: Any) -> None:
    assert decrypt(kms, entry).decode() == EXPECTED["plaintext"]


def test_erased_key_stays_erased(kms: NovaKms) -> None:
    with pytest.raises(KeyErased):
        decrypt(kms, EXPECTED["erased"])


@pytest.mark.parametrize("entry", EXPECTED["secrets"], ids=lambda entry: entry["name"])
def test_secret_is_read(kms: NovaKms, entry: Any) -> None:
    assert kms.secret(entry["name"], policy=policy_of(entry)).decode() == entry["value"]


@pytest.mark.parametrize(
    ("release", "generation", "names"),
    [
        ("1.1.0", 0, ["anna", "ben"]),
        *((f"1.{minor}.0", 1, ["ben", "cleo"]) for minor in range(1, 11)),
        ("1.11.0", 0, ["anna", "ben"]),
        ("1.11.0", 1, ["anna", "cleo"]),
    ],
)
def test_manual_suffices_to_open_a_custody_file(
    release: str, generation: int, names: list[str]
) -> None:
    reader = runpy.run_path(str(REPOSITORY / "docs/examples/open_custody.py"))
    with zipfile.ZipFile(RELEASED / f"clusters/{release}.zip") as files:
        secret = bytes.fromhex(json.loads(files.read("expected.json"))["master_secret"])
        custody = files.read(f"generation-{generation}/custody.json").decode()
        pems = [files.read(f"custodians/{name}.pem").decode() for name in names]
    keys = [reader["read_key"](pem, PASSWORD) for pem in pems]

    assert reader["open_custody"](custody, keys) == secret[: 32 * (generation + 1)]
    with pytest.raises(ValueError, match="2 custodians"):
        reader["open_custody"](custody, keys[:1])
