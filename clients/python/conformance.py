"""Plays this client for the conformance kit (docs/reference/conformance.md), which starts it.

mvn -q -Pconformance -Dclient='python clients/python/conformance.py'

With --registry the client finds the nodes on the chain, and knows all of them in each scene.
With --async instead, the client for asyncio calls the nodes.
"""

from __future__ import annotations

import asyncio
import base64
import json
import sys
from collections.abc import Callable
from typing import Any, cast

import nova_kms
from nova_kms import AppKeys, AsyncNovaKms, Grant, Node, NovaKms, NovaKmsError, Policy, Registry

ERRORS = {
    nova_kms.Undecided: "undecided",
    nova_kms.NotReplicated: "not_replicated",
    nova_kms.Conflict: "conflict",
    nova_kms.StorageFull: "storage_full",
    nova_kms.SecretNotSet: "not_found",
    nova_kms.KeyErased: "key_erased",
    nova_kms.KeyMissing: "key_missing",
    nova_kms.KeyDisabled: "key_disabled",
    nova_kms.GenerationRetired: "generation_retired",
    nova_kms.InvalidCiphertext: "invalid_ciphertext",
    nova_kms.PolicyDenied: "policy_denied",
    nova_kms.NotGranted: "not_granted",
    nova_kms.GrantRefused: "grant_refused",
    nova_kms.Refused: "refused",
    nova_kms.Unavailable: "unavailable",
}

NOT_FOUND = {"error": "not_found", "message": "there is no value"}


class Awaited:
    """Runs each call of an asynchronous client to its end, always in the same event loop."""

    _loop = asyncio.new_event_loop()

    def __init__(self, client: AsyncNovaKms) -> None:
        """Wraps ``client``."""
        self._client = client

    def __getattr__(self, name: str) -> Callable[..., Any]:
        """Returns the blocking form of a method."""
        method = getattr(self._client, name)
        return lambda *args, **options: self._loop.run_until_complete(method(*args, **options))


def connect(ask: dict[str, Any]) -> NovaKms:
    """Makes the client of a scene."""
    if ask.get("mode") == "capsule":
        return NovaKms.capsule(ask["capsuleUrl"], trusts_absence=ask["trustsAbsence"])
    if ask.get("mode") == "configured":
        if "--async" in sys.argv:
            return cast(NovaKms, Awaited(AsyncNovaKms.configured()))
        return NovaKms.configured()
    app = ask["app"]
    keys = AppKeys(app["walletPrivateKey"], app["teePrivateKeyPkcs8"])
    options: dict[str, Any] = {"post_quantum": ask.get("post_quantum")}
    if "grant" in ask:
        options["grant"] = Grant(ask["grant"])
    if "--registry" in sys.argv:
        registry = Registry(ask["novaAppRegistry"], ask["kmsAppId"], ask["rpcUrl"])
        return NovaKms.nodes(registry, keys, cluster_key="none", **options)
    nodes = [Node(node["url"], node["wallet"], node["teePubkey"]) for node in ask["nodes"]]
    if "--async" in sys.argv:
        return cast(NovaKms, Awaited(AsyncNovaKms.nodes(nodes, keys, **options)))
    return NovaKms.nodes(nodes, keys, **options)


def carry_out(kms: NovaKms, ask: dict[str, Any]) -> dict[str, Any]:
    """Does what the kit asks for, and tells what came of it."""
    # What is left of the time is for the way back.
    timeout = 0.8 * ask["deadline_ms"] / 1000
    policy = Policy(ask["policy"]) if "policy" in ask else None
    echo = {} if policy is None else {"policy_hash": policy.hash}
    match ask["do"]:
        case "derive" | "derive_generation":
            name = ask["path"], ask["context"], ask["length"]
            key = kms.derive(*name, generation=ask.get("generation"), timeout=timeout)
            return {"key": base64.b64encode(key).decode()}
        case "get":
            value = kms.get(ask["key"], consistent=ask.get("consistent"), timeout=timeout)
            if value is None:
                return NOT_FOUND
            return {"value": base64.b64encode(value).decode(), "version": value.version}
        case "put":
            written = kms.put(
                ask["key"],
                base64.b64decode(ask["value"]),
                if_absent=ask.get("if_absent", False),
                if_version=ask.get("if_version"),
                timeout=timeout,
            )
            return {"version": written.version}
        case "delete":
            is_done = kms.delete(ask["key"], if_version=ask.get("if_version"), timeout=timeout)
            return {} if is_done else NOT_FOUND
        case "keys":
            return {"keys": kms.keys(timeout=timeout)}
        case "public_key":
            found = kms.public_key(ask["key"], ask["algorithm"], policy=policy, timeout=timeout)
            return {"public_key": found.public_key, **echo}
        case "sign":
            signed = kms.sign(
                ask["key"],
                ask["message"],
                algorithm=ask["algorithm"],
                policy=policy,
                timeout=timeout,
            )
            return {"signature": signed.signature, **echo}
        case _:
            return carry_out_extension(kms, ask, timeout)


def carry_out_extension(kms: NovaKms, ask: dict[str, Any], timeout: float) -> dict[str, Any]:
    """Performs the calls for secrets, paged lists, batches and grants."""
    match ask["do"]:
        case "issue_grant":
            terms = ask["name"], ask["holder"], ask["allow"], ask["valid_seconds"]
            return {"grant": json.loads(kms.issue_grant(*terms, timeout=timeout).to_json())}
        case "secret":
            return {"value": base64.b64encode(kms.secret(ask["name"], timeout=timeout)).decode()}
        case "list":
            return {"keys": list(kms.iter_keys(ask["prefix"], timeout=timeout))}
        case "get_many":
            found = kms.get_many(ask["keys"], timeout=timeout).items()
            return {"values": {k: base64.b64encode(v).decode() for k, v in found if v is not None}}
        case "put_many":
            values = {key: base64.b64decode(value) for key, value in ask["values"].items()}
            kms.put_many(values, timeout=timeout)
            return {}
        case _:
            return carry_out_encryption(kms, ask, timeout)


def carry_out_encryption(kms: NovaKms, ask: dict[str, Any], timeout: float) -> dict[str, Any]:
    """Performs the calls for ciphertexts and erasable keys."""
    data = base64.b64decode(ask.get("value", "")), ask.get("associated_data", "")
    policy = Policy(ask["policy"]) if "policy" in ask else None
    echo = {} if policy is None else {"policy_hash": policy.hash}
    name = ask.get("erasable_key")
    options: dict[str, Any] = {"erasable_key": name, "policy": policy, "timeout": timeout}
    match ask["do"]:
        case "encrypt":
            sealed = kms.encrypt(*data, **options)
            return {"value": base64.b64encode(sealed).decode(), **echo}
        case "decrypt":
            opened = kms.decrypt(*data, **options)
            return {"value": base64.b64encode(opened).decode(), **echo}
        case "create_erasable_key":
            kms.create_erasable_key(ask["name"], timeout=timeout)
            return {}
        case "erase_key":
            kms.erase_key(ask["name"], timeout=timeout)
            return {}
        case _:
            return {"error": "unsupported", "message": "this client has no such call"}


def main() -> None:
    """Answers each line of the standard input with one."""
    kms: NovaKms | None = None
    for line in sys.stdin:
        ask = json.loads(line)
        try:
            if ask["do"] == "connect":
                if kms is not None:
                    kms.close()
                kms = connect(ask)
                answer = {"mode": ask.get("mode"), "grant": "grant" in ask}
            elif kms is None:
                raise ValueError("a scene begins with 'connect'")
            else:
                answer = carry_out(kms, ask)
        except NovaKmsError as e:
            name = next(name for kind, name in ERRORS.items() if isinstance(e, kind))
            answer = {"error": name, "message": str(e), "request_id": e.request_id}
        print(json.dumps(answer), flush=True)


if __name__ == "__main__":
    main()
