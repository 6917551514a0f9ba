"""The app and the thief of LeakedAppKeyIT, which passes its directory and the leaked wallet.

Each line of the input is a JSON string: the name of a step, or a Python example of the runbook.
Each line of the output is the result, as a JSON array.
"""

from __future__ import annotations

import contextlib
import json
import os
import sys
from collections.abc import Callable
from typing import Any
from unittest.mock import Mock

from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF
from nova_kms import (
    AppKeys,
    Derive,
    InvalidCiphertext,
    KeyErased,
    KeyMissing,
    NovaKms,
    Refused,
    Registry,
    eip191,
)
from nova_kms.encryption import Header, seal, unseal

ROOT_KEY = "nova-kms/encrypt/v1"
SEEDS = "nova-kms/erasable/"
SECRETS = "nova-kms/secrets/"
VALUES = {key: b"genuine" for key in ("payee", "limit", "untouched", "wallet/eth/app/x")}
# The audit log cuts the second name within a surrogate pair. The third would block a restore.
PLANTED = ["new", "x" + "\U0001f511" * 200, "nova-kms/restored/before-leak/payee"]
BY_HOLDER = "granted"
RULE = {"chain_id": 1, "to": ["0x" + "11" * 20], "max_value": 1, "max_fee": 1, "charge": ["b"]}
POLICY = {
    "policy": 1,
    "budgets": {"b": {"max": 1, "seconds": 86400}},
    "allow": [{"transaction": RULE}],
}


def keys_of(instance: str) -> dict[str, str]:
    """Returns the settings of an instance."""
    return {
        "NOVA_KMS_CLIENT_VIA": "nodes",
        "NOVA_KMS_CLIENT_CLUSTER_KEY": "none",
        "NOVA_KMS_CLIENT_DEADLINE": "PT2M",
        "NOVA_KMS_CLIENT_WALLET_KEY_FILE": f"{instance}/wallet.key",
        "NOVA_KMS_CLIENT_TEE_KEY_FILE": f"{instance}/tee.key",
    }


def works(call: Callable[..., object], *arguments: Any, **options: Any) -> bool:
    """Returns whether a call succeeds. An unknown outcome fails the test."""
    try:
        call(*arguments, **options)
    except (Refused, InvalidCiphertext, KeyErased, KeyMissing):
        return False
    return True


def format_1(root_key: bytes, plaintext: bytes, place: bytes = b"") -> bytes:
    """Returns a ciphertext as releases before 2.0.0 wrote it."""
    salt = os.urandom(32)
    header = b"NKE\1\0" + salt
    key = HKDF(SHA256(), 44, salt, ROOT_KEY.encode()).derive(root_key)
    return header + AESGCM(key[:32]).encrypt(key[32:], plaintext, header + place)


class Thief:
    """Uses a leaked instance, and keeps everything that the nodes return."""

    def __init__(self) -> None:
        """Connects with a client that records which of its methods were called."""
        self.kms = Mock(wraps=NovaKms.configured({**os.environ, **keys_of("shop-a")}))
        self.keys: dict[tuple[str, int], bytes] = {}
        self.values: dict[str, bytes] = {}
        self.signatures: list[str] = []
        self.chosen = Header.new(memoryview(b""), b"")
        self.holder: Any = None

    def read(self, headers: list[Header]) -> None:
        """Fetches all values, the keys of these messages, and the keys that are easy to guess."""
        kms = self.kms
        self.values = kms.get_many([*kms.keys(), *kms.iter_keys("nova-kms/")])
        assert kms.secret("token") == kms.get(SECRETS + "token")
        paths = ["database", "database/2", ROOT_KEY, self.chosen.path, *(h.path for h in headers)]
        for path, key in zip(paths, kms.batch(map(Derive, paths)), strict=True):
            self.keys[path, 0] = key
        assert not works(kms.derive, "database", generation=kms.latest_generation() + 1)
        kms.decrypt(kms.reencrypt(kms.encrypt(b"")))
        kms.decrypt_many(kms.reencrypt_many(kms.encrypt_many([b""])))

    def sign(self) -> None:
        """Collects signatures for later use."""
        kms = self.kms
        self.signatures = [kms.sign(key, "pay").signature for key in ("treasury", "treasury/2")]
        for call in (kms.public_key, kms.address, kms.checksum_address, kms.solana_address):
            call("treasury")
        kms.account("treasury")
        kms.signing_key("treasury", "ed25519")
        kms.usage("treasury", policy=POLICY)

    def write(self, wallet: str) -> None:
        """Changes every kind of stored value."""
        kms = self.kms
        kms.set_admins([wallet])
        kms.delete("limit")
        kms.delete("wallet/eth/app/x")
        kms.put_many(dict.fromkeys([*PLANTED, "payee", "wallet/eth/app/x"], b"thief"))
        kms.erase_key("stays")
        kms.create_erasable_key("planted")
        kms.put(SEEDS + "leaves", self.values[SEEDS + "leaves"])

    def write_as_holder(self) -> None:
        """Grants itself a way in, whose events name another wallet."""
        keys, names = AppKeys.generate(), ("REGISTRY", "KMS_APP_ID", "RPC_URL", "CA_FILE")
        address, app_id, url, ca = (os.environ["NOVA_KMS_CLIENT_" + name] for name in names)
        grant = self.kms.issue_grant("way-in", keys.identity, ["read:*", "write:*"], 86400)
        registry = Registry(address, int(app_id), url)
        self.holder = NovaKms.nodes(registry, keys, ca=ca, grant=grant, timeout=120)
        self.holder.put(BY_HOLDER, b"thief")

    def unused_calls(self) -> set[str]:
        """Returns the client's methods that reach a node and that the thief has not called."""
        public = {name for name in vars(NovaKms) if not name.startswith("_")}
        used = {call[0] for call in self.kms.method_calls}
        return public - used - {"nodes", "capsule", "configured", "close"}

    def opens(self, ciphertext: bytes, place: bytes = b"", name: str | None = None) -> bool:
        """Returns whether any kept key decrypts a ciphertext."""
        data, seed = memoryview(ciphertext), self.values[SEEDS + name][1:] if name else b""
        header = Header.read(data, name)
        return any(works(unseal, key + seed, header, data, place) for key in self.keys.values())

    def forgeries(self) -> list[bytes]:
        """Returns a new ciphertext of each format, made without a node."""
        return [
            format_1(self.keys[ROOT_KEY, 0], b"forged"),
            seal(self.keys[self.chosen.path, 0], self.chosen, memoryview(b"forged"), b""),
        ]

    def signed_as(self, address: str) -> bool:
        """Returns whether a kept signature is valid for an address."""
        return address in [eip191.signer("pay", signature) for signature in self.signatures]


class Leak:
    """The app's data and configuration, which the runbook's examples change through ``names``."""

    def __init__(self, wallet: str) -> None:
        """Connects the app and the thief."""
        self.app = NovaKms.configured({**os.environ, **keys_of("shop-b")})
        self.thief = Thief()
        self.rows: dict[bytes, Any] = {}
        self.old_rows: dict[bytes, bytes] = {}
        self.erasable: dict[str, bytes] = {}
        self.names: dict[str, Any] = {"leaked": wallet, "rows": self.rows, "erased": ["leaves"]}
        self.names["is_log_complete"] = True

    def prepare(self) -> None:
        """Creates the data that the backup holds."""
        app = self.app
        app.put_many(VALUES)
        self.old_rows = {place: app.encrypt(place, place) for place in (b"fetched", b"unseen")}
        self.old_rows[b"format 1"] = format_1(app.derive(ROOT_KEY), b"format 1", b"format 1")
        for place, row in self.old_rows.items():
            # psycopg2 returns such views, whose items are bytes and not numbers.
            self.rows[place] = memoryview(row).cast("c")
        for name in ("stays", "leaves"):
            app.create_erasable_key(name)
            self.erasable[name] = app.encrypt(b"data", erasable_key=name)
        self.names.update(database_key=app.derive("database"), treasury=app.address("treasury"))

    def steal(self) -> None:
        """Lets the thief use every call, while the app keeps working."""
        seen = [(self.old_rows[b"fetched"], None), (self.erasable["leaves"], "leaves")]
        self.thief.read([Header.read(memoryview(data), name) for data, name in seen])
        self.app.erase_key("leaves")
        self.app.put("untouched", b"later")
        self.thief.sign()
        self.thief.write(self.names["leaked"])
        self.thief.write_as_holder()
        assert not self.thief.unused_calls(), self.thief.unused_calls()

    def abilities(self) -> list[str]:
        """Tries each row of the runbook's table, and returns those that succeed."""
        tried = {**self._with_values(), **self._with_ciphertexts(), **self._with_keys()}
        return [ability for ability, succeeds in tried.items() if succeeds]

    def stored(self) -> list[str]:
        """Returns each of the app's keys with its value."""
        values = self.app.get_many(self.app.keys(include_reserved=True))
        return [f"{key}={bytes(value)!r}" for key, value in values.items()]

    def change_unlogged(self) -> None:
        """Adds, changes and deletes a value after the log was read."""
        self.app.put_many({"unlogged": b"thief", "payee": b"thief"})
        self.app.delete("limit")

    def unexplained(self) -> list[str]:
        """Returns the keys that the runbook has listed as changed without an event."""
        return sorted(self.names["unexplained"])

    def losses(self) -> list[str]:
        """Returns the genuine data that the app can no longer read."""
        lost = [] if self.app.get("untouched") == b"later" else ["untouched"]
        return lost + [p.decode() for p, row in self.rows.items() if self._decrypt(row, p) != p]

    def _decrypt(self, ciphertext: bytes, place: bytes = b"") -> bytes:
        return self.app.decrypt(
            ciphertext, place, min_generation=self.names.get("min_generation", 0)
        )

    def _with_values(self) -> dict[str, bool]:
        app, stolen = self.app, self.thief.values
        clients = self.thief.kms, self.thief.holder
        values = app.get_many(app.keys(include_reserved=True))
        secrets = [value for key, value in values.items() if key.startswith(SECRETS)]
        changed = [key for key in VALUES if values.get(key) not in (b"genuine", b"later")]
        planted = values.keys() & {*PLANTED, BY_HOLDER, SEEDS + "planted"}
        usable = [
            n for n, data in self.erasable.items() if works(app.decrypt, data, erasable_key=n)
        ]
        return {
            "Call the nodes as the app": any(works(kms.get, "payee") for kms in clients),
            "Have the app use planted values, or miss deleted ones": bool(changed or planted),
            "Keep an erasable key erased, or an erased one usable": usable != ["stays"],
            "Know or have chosen the app's current secrets": secrets != [b"new"],
            "Know the values that they read": stolen["payee"] == VALUES["payee"],
        }

    def _with_ciphertexts(self) -> dict[str, bool]:
        thief, old = self.thief, self.old_rows
        later = self.app.encrypt(b"later")
        accepted = {works(self._decrypt, forged) for forged in thief.forgeries()}
        assert len(accepted) == 1, "the page says that forgeries of both formats last equally long"
        return {
            "Decrypt a format 2 message without having fetched its key before": (
                works(thief.kms.decrypt, later)
                or thief.opens(later)
                or thief.opens(old[b"unseen"], b"unseen")
                or thief.opens(self.erasable["stays"], name="stays")
            ),
            "Decrypt exposed rows of the current database": any(
                thief.opens(bytes(row), place) for place, row in self.rows.items()
            ),
            "Forge ciphertexts that the app accepts": any(accepted),
            "Decrypt old copies of format 1 data": thief.opens(old[b"format 1"], b"format 1"),
            "Decrypt old copies of the format 2 messages whose keys they fetched, even after an "
            "erasure": thief.opens(self.erasable["leaves"], name="leaves"),
        }

    def _with_keys(self) -> dict[str, bool]:
        keys, signed_as = self.thief.keys.values(), self.thief.signed_as
        return {
            "Know the app's current derived keys": self.names["database_key"] in keys,
            "Use the old derived keys": self.app.derive("database") in keys,
            "Use signatures of the app's current signing keys": signed_as(self.names["treasury"]),
            "Use signatures of the old signing keys, wherever those are still accepted": signed_as(
                self.app.address("treasury")
            ),
        }


def run_example(code: str, names: dict[str, Any]) -> list[str]:
    """Runs an example, and returns the message of the check that stopped it, if any did."""
    try:
        with contextlib.redirect_stdout(sys.stderr):
            exec(code, names)  # noqa: S102
    except AssertionError as stopped:
        return [str(stopped)]
    return []


def main() -> None:
    """Answers each line of the input."""
    os.chdir(sys.argv[1])
    os.environ.update(keys_of("shop-c"))
    leak = Leak(sys.argv[2])
    for request in map(json.loads, sys.stdin):
        is_step = request.isidentifier()
        result = getattr(leak, request)() if is_step else run_example(request, leak.names)
        print(json.dumps(result or []), flush=True)


if __name__ == "__main__":
    main()
