"""The Python examples in the guide run as written, against a real node."""

from __future__ import annotations

import json
import os
import re
import shlex
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest
from programs import REPOSITORY, client_of, dev_cluster, nova_kms

from nova_kms import GrantRefused, NovaKms

# Gives the guide's verification a token that another key signed under the published key's id.
FORGED_TOKEN = """
token = kms.signing_key("another", "p384").sign_jwt(claims, {"kid": token_key.jwk["kid"]})
try:
    exec(verification)
except jwt.InvalidSignatureError:
    print("refused")
"""


def test_examples_of_the_guide_run() -> None:
    pages = [
        (REPOSITORY / "docs" / "guide" / name).read_text(encoding="utf-8")
        for name in ("keys-and-values.md", "encryption.md", "signing.md")
    ]
    examples = re.findall(r"```python\n(.*?)```", "".join(pages), re.DOTALL)
    (verification,) = re.findall(r"found = jwt\..*\n.*", "".join(examples))
    checks = ["print(kms.get('counter').decode())", f"{verification=}", FORGED_TOKEN]
    program = "\n".join([*examples, *checks])

    done = subprocess.run(
        [*nova_kms(), "dev", "--port", "0", "--", sys.executable, "-c", program],
        capture_output=True,
        text=True,
        timeout=300,
        check=False,
    )

    assert done.returncode == 0, done.stderr
    assert done.stdout.split() == ["1", "refused"]


def test_tasks_with_grants_run_and_a_revoked_job_is_refused(tmp_path: Path) -> None:
    page = (REPOSITORY / "docs" / "guide" / "grants.md").read_text(encoding="utf-8")
    script = "".join(re.findall(r"```sh\n(.*?)```", page, re.DOTALL))
    script = re.sub("(?m)(^|\\| )nova-kms", lambda m: m[1] + shlex.join(nova_kms()), script)
    (example,) = re.findall(r"```python\n(.*?)```", page, re.DOTALL)
    with dev_cluster("--apps", "2") as dev, client_of(dev) as kms:
        shop, billing = dev["apps"]
        for name, app in {"shop": shop, "billing": billing}.items():
            (tmp_path / name).symlink_to(Path(app["wallet_key_file"]).parent)
        identity = {"wallet": billing["wallet"], "teePubkey": billing["tee_pubkey"]}
        (tmp_path / "billing" / "identity.json").write_text(json.dumps(identity))
        kms.put("nova-kms/secrets/db.password", b"hunter2")

        def run(app: Any, *command: str) -> str:
            env = {**os.environ, **app["env"]}
            return subprocess.check_output(command, cwd=tmp_path, env=env, text=True, timeout=600)

        assert "\nhunter2\n" in run(shop, "bash", "-euo", "pipefail", "-c", script)
        shared = example + "print(token.decode())"
        assert run(billing, sys.executable, "-c", shared) == "example\n"
        files = {"WALLET_KEY": "wallet.key", "TEE_KEY": "tee.key", "GRANT": "grant.json"}
        env = {f"NOVA_KMS_CLIENT_{k}_FILE": str(tmp_path / "report" / v) for k, v in files.items()}
        with NovaKms.configured(dev["env"] | env) as job, pytest.raises(GrantRefused):
            job.secret("db.password")


def test_one_erasure_is_undone_above_half_the_quota(tmp_path: Path) -> None:
    page = (REPOSITORY / "docs" / "guide" / "encryption.md").read_text(encoding="utf-8")
    restore, put_back = re.findall(r"```(?:sh|py)\n(.*?)```", page, re.DOTALL)
    script = f"nova-kms node backup --download before.backup --node $url\n{restore}"
    backup, restore = script.replace("nova-kms node", " ".join([*nova_kms(), "node"])).splitlines()
    names = ["customers/a", "customers/ab", "customers/b"]
    with dev_cluster("--set", "MAX_APP_STORAGE_BYTES=1048576") as dev, client_of(dev) as kms:
        env = {**os.environ, **dev["env"], "name": names[0], "url": dev["url"]}
        kms.put("filler", bytes(600_000))
        for name in names:
            kms.create_erasable_key(name)
        sealed = kms.encrypt(b"data", erasable_key=names[0])
        subprocess.run(backup, shell=True, cwd=tmp_path, env=env, timeout=300, check=True)
        for name in names:
            kms.erase_key(name)

        subprocess.run(restore, shell=True, cwd=tmp_path, env=env, timeout=300, check=True)
        exec(put_back, {"kms": kms, "name": names[0]})

        assert kms.decrypt(sealed, erasable_key=names[0]) == b"data"
        assert list(kms.get_many(kms.keys("nova-kms/")).values())[1:] == [b"\0", b"\0"]
