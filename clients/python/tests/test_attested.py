"""An instance in an enclave proves its image to a real node when a key's policy requires that."""

from __future__ import annotations

import json
import subprocess
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from mock_node import MockNode, Refusal
from programs import client_of, dev_cluster, nova_kms

from nova_kms import AppKeys, Derive, NovaKms, PolicyDenied, Put, Refused

pytestmark = pytest.mark.both_forms

OTHER_IMAGE = "0x" + "11" * 32


def policy(measurement: str) -> dict[str, Any]:
    return {"policy": 1, "callers": {"attested": {"measurements": [measurement]}}}


@pytest.fixture(scope="module")
def fresh() -> Iterator[Any]:
    """A node that remembers no attestation. Each test uses another of its apps."""
    with dev_cluster("--apps", "3") as description:
        yield description


def test_only_keys_in_the_listed_image_get_the_key(fresh: Any) -> None:
    listed = policy(fresh["apps"][0]["attested_measurement"])

    with client_of(fresh) as outside, pytest.raises(Refused, match="in an enclave") as refusal:
        outside.derive("p", policy=listed)
    with NovaKms.configured(fresh["env"]) as inside:
        assert inside.derive("p", policy=listed) != inside.derive("p")
        with pytest.raises(PolicyDenied):
            inside.derive("p", policy=policy(OTHER_IMAGE))

    assert refusal.value.code == "attestation_required"


def test_only_the_listed_image_reads_a_secret_with_a_policy(fresh: Any, tmp_path: Path) -> None:
    app = fresh["apps"][2]
    listed = policy(app["attested_measurement"])
    (tmp_path / "policy.json").write_text(json.dumps(listed))
    command = [*nova_kms(), "secret", "set", "api.key", "--policy", "policy.json"]
    command += ["--app", str(app["app_id"]), "--settings", fresh["settings_file"]]
    command += ["--key", fresh["owner"]["key_file"]]
    subprocess.run(command, input=b"sk-1", cwd=tmp_path, timeout=300, check=True)

    with client_of({**fresh, "apps": [app]}) as outside:
        assert b"sk-1" not in outside.get("nova-kms/secrets/api.key")
        with pytest.raises(Refused, match="in an enclave"):
            outside.secret("api.key", policy=listed)
    with NovaKms.configured({**fresh["env"], **app["env"]}) as inside:
        assert inside.secret("api.key", policy=listed).decode() == "sk-1"


def test_batch_is_attested_too(fresh: Any) -> None:
    app = fresh["apps"][1]
    listed = policy(app["attested_measurement"])

    with NovaKms.configured({**fresh["env"], **app["env"]}) as kms:
        written, key = kms.batch([Put("k", b"v", if_absent=True), Derive("p", policy=listed)])

        assert not isinstance(written, Exception)
        assert key == kms.derive("p", policy=listed)


def test_rejected_attestation_is_sent_once(app: AppKeys, nodes: list[MockNode]) -> None:
    class InEnclave:
        sign, seal, open, close = app.sign, app.seal, app.open, app.close

        async def attest(self) -> dict[str, str]:
            return {"document": "AA==", "signature": "0x00"}

    nodes[0].refuse = lambda asked: Refusal(403, "attestation_required")

    with NovaKms.nodes([nodes[0].node], InEnclave()) as kms, pytest.raises(Refused):
        kms.derive("p")

    assert ["attestation" in asked.fields for asked in nodes[0].asked] == [False, True]
