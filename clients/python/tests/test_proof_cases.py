"""The verifier decides the shared cases as the other clients, the command and the contracts do."""

from __future__ import annotations

import json
import threading
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import eth_abi
import pytest
from mock_chain import INSTANCE, KMS_APP, VERSION, ZERO
from programs import VECTORS

from nova_kms import InvalidProof, Registry, Unavailable, verify_key_proof
from nova_kms.ethereum import keccak256

FILE = json.loads((VECTORS / "proofs.json").read_text(encoding="utf-8"))
TRUSTED, REDIRECTED = "0x" + "aa" * 20, "0x" + "bb" * 20


class World(ThreadingHTTPServer):
    """The provider and all members of one case. A member's path names its endorsement."""

    def __init__(self) -> None:
        super().__init__(("127.0.0.1", 0), Handler)
        self.url = f"http://127.0.0.1:{self.server_port}"
        self.results: dict[tuple[str, str], str] = {}

    def arrange(self, case: Any) -> None:
        self.results.clear()
        named = REDIRECTED if "redirected" in case else TRUSTED
        secret_hash = bytes.fromhex(FILE["hashes"][case["hash"]][2:])
        self.answer(FILE["kms_registry"], "masterSecretHash()", [], "bytes32", secret_hash)
        self.answer(FILE["kms_registry"], "novaAppRegistry()", [], "address", named)
        self.register(TRUSTED, case["members"])
        self.register(REDIRECTED, case.get("redirected", []))

    def register(self, registry: str, members: list[Any]) -> None:
        wallets = [FILE["wallets"][member["node"]] for member in members]
        self.answer(registry, "getActiveInstances(uint256)", [KMS_APP], "address[]", wallets)
        version = [1, "v", bytes(32), "", "", "", "", 0, 0, ZERO]
        self.answer(registry, "getVersion(uint256,uint256)", [KMS_APP, 1], VERSION, version)
        for number, (member, wallet) in enumerate(zip(members, wallets, strict=True), 1):
            url = member.get("url", f"{self.url}/{member.get('says', 'silent')}")
            key = bytes.fromhex(member.get("tee_pubkey", FILE["tee_pubkey"]))
            record = [
                number,
                KMS_APP,
                1,
                ZERO,
                url,
                key,
                wallet,
                member.get("verified", True),
                0,
                0,
            ]
            self.answer(
                registry, "getInstanceByWallet(address)", [int(wallet, 16)], INSTANCE, record
            )

    def answer(self, to: str, function: str, arguments: list[int], type_: str, value: Any) -> None:
        data = keccak256(function.encode())[:4].hex() + "".join(f"{a:064x}" for a in arguments)
        self.results[to, "0x" + data] = "0x" + eth_abi.encode([type_], [value]).hex()


class Handler(BaseHTTPRequestHandler):
    server: World

    def do_GET(self) -> None:
        said = FILE["endorsements"].get(self.path[1:].removesuffix("/.well-known/cluster-key"))
        self.respond(200 if said else 503, said)

    def do_POST(self) -> None:
        request = json.loads(self.rfile.read(int(self.headers["content-length"])))
        result = hex(FILE["chain_id"])
        if request["method"] == "eth_call":
            call = request["params"][0]
            result = self.server.results.get((call["to"], call["data"]), "0x")
        self.respond(200, {"result": result})

    def respond(self, status: int, body: Any) -> None:
        self.send_response(status)
        self.end_headers()
        self.wfile.write(json.dumps(body).encode())

    def log_message(self, *words: Any) -> None:
        pass


@pytest.fixture(scope="module")
def world() -> Iterator[World]:
    with World() as world:
        threading.Thread(target=world.serve_forever, args=(0.01,), daemon=True).start()
        yield world
        world.shutdown()


@pytest.mark.parametrize("case", FILE["cases"], ids=lambda case: case["name"])
def test_case_is_decided_as_expected(world: World, case: Any) -> None:
    world.arrange(case)
    proof = json.dumps({**FILE["proofs"][case["proof"]], **case.get("change", {})})
    registry = None if case.get("offline") else Registry(TRUSTED, KMS_APP, world.url)
    options = {name: case.get(name) for name in ("cluster_key", "min_generation")}

    if case["expect"] == "valid":
        assert verify_key_proof(proof, registry, app_id=49, **options).name == "trésor"
    else:
        with pytest.raises(InvalidProof if case["expect"] == "invalid" else Unavailable):
            verify_key_proof(proof, registry, app_id=49, **options)


@pytest.mark.parametrize("options", [{}, {"min_generation": 0}, {"cluster_key": TRUSTED}])
def test_verifier_without_a_registry_needs_a_pin_and_a_minimum(options: Any) -> None:
    with pytest.raises(ValueError, match="both cluster_key and min_generation"):
        verify_key_proof(FILE["proofs"]["genuine"], app_id=49, **options)
