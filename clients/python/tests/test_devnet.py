"""A real cluster, which `mvn -Pdevnet` starts: NOVA_KMS_DEVNET names its devnet.json."""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest

from nova_kms import AppKeys, CapsuleKeys, Conflict, Node, NovaKms, Refused, Registry

FILE = os.environ.get("NOVA_KMS_DEVNET", "")

pytestmark = pytest.mark.skipif(not FILE, reason="NOVA_KMS_DEVNET names no devnet.json")


@pytest.fixture(scope="module")
def devnet() -> Any:
    return json.loads(Path(FILE).read_text())


@pytest.fixture(params=["given", "capsule"])
def kms(devnet: Any, request: pytest.FixtureRequest) -> Iterator[NovaKms]:
    app = devnet["apps"][0]
    keys = (
        AppKeys(app["walletPrivateKey"], app["teePrivateKeyPkcs8"])
        if request.param == "given"
        else CapsuleKeys(app["capsuleApiUrl"])
    )
    nodes = [Node(node["url"], node["wallet"], node["teePubkey"]) for node in devnet["nodes"]]
    with NovaKms.nodes(nodes, keys, ca=devnet["caCertificate"], timeout=60) as kms:
        yield kms


def test_nodes_are_found_in_the_registry(devnet: Any) -> None:
    app = devnet["apps"][0]
    keys = AppKeys(app["walletPrivateKey"], app["teePrivateKeyPkcs8"])
    registry = Registry(devnet["novaAppRegistry"], devnet["kmsAppId"], devnet["rpcUrl"])
    ca = devnet["caCertificate"]
    with NovaKms.nodes(registry, keys, ca=ca, cluster_key="none", timeout=60) as kms:
        assert len(kms.derive("wallet/0")) == 32


def test_cluster_does_all_that_the_client_asks(kms: NovaKms) -> None:
    kms.delete("python/ключ ?&")
    assert kms.get("python/ключ ?&") is None

    first = kms.put("python/ключ ?&", b"\x00one", if_absent=True)
    with pytest.raises(Conflict) as conflict:
        kms.put("python/ключ ?&", b"two", if_absent=True)
    assert conflict.value.version == first.version
    kms.put("python/ключ ?&", b"two", if_version=first.version)
    value = kms.get("python/ключ ?&", consistent=True)
    assert value == b"two"
    assert kms.keys().count("python/ключ ?&") == 1
    assert kms.delete("python/ключ ?&", if_version=value.version)
    assert kms.get("python/ключ ?&") is None

    assert len(kms.derive("wallet/0", "context", 64)) == 64
    assert kms.public_key("treasury", "ed25519").address is None
    assert kms.sign("treasury", b"\x00", algorithm="p256").signature.startswith("0x30")
    with pytest.raises(Refused) as refused:
        kms.derive("data_key")
    assert refused.value.code == "reserved_path"
