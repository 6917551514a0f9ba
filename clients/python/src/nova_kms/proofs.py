"""Checks that a key belongs to an app. This needs the chain or a pin, and no identity."""

from __future__ import annotations

import functools
import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any, NamedTuple

from . import eip191
from .errors import InvalidProof, Unavailable
from .ethereum import (
    ChecksumAddress,
    checksummed,
    keccak256,
    prefixed,
    read_address,
    read_bytes,
    read_unsigned,
    to_hex,
)
from .generations import check_generation
from .network_errors import NoAnswer
from .pin import CLUSTER_KEY_ROUTE
from .policy import Policy
from .registry import ClusterState, Registry
from .request import Deadline, Node
from .runtime import Session, TimeUp, gather, within
from .snapshots import snapshots_arguments
from .transport import Http, parse_object
from .typed_data import typed_data_digest, typed_data_fields

_NO_POLICY = to_hex(bytes(32))
_APP_KEY = {
    "appId": "uint256",
    "name": "string",
    "algorithm": "string",
    "publicKey": "bytes",
    "policyHash": "bytes32",
    "generation": "uint32",
}
_SECONDS_PER_NODE = 10.0


@dataclass(frozen=True, slots=True)
class VerifiedKey:
    """A key that the cluster has certified.

    Attributes:
        app_id: The app that owns the key.
        name: The key's name.
        algorithm: The key's algorithm.
        public_key: The public key in hex.
        address: The Ethereum address of a secp256k1 key, in lower case.
        policy_hash: The hash of the key's policy, or None if the key has no policy.
        policy: That policy, if the proof includes it.
        generation: The generation of the master secret that the key comes from.
    """

    app_id: int
    name: str
    algorithm: str
    public_key: str
    address: str | None
    policy_hash: str | None
    policy: Policy | None
    generation: int

    @property
    def checksum_address(self) -> ChecksumAddress | None:
        """The address with its EIP-55 checksum, which web3.py and SIWE require."""
        return checksummed(self.address) if self.address else None


class _Claim(NamedTuple):
    key: VerifiedKey
    chain_id: int
    kms_registry: str
    signer: str


def verify_key_proof(
    proof: Mapping[str, Any] | str,
    registry: Registry | None = None,
    *,
    app_id: int,
    cluster_key: str | None = None,
    min_generation: int | None = None,
    ca: str | os.PathLike[str] | None = None,
    timeout: float = 30.0,
) -> VerifiedKey:
    """Checks a published key proof against the cluster's current members, a pin, or both.

    Args:
        proof: ``PublicKey.proof``, or its JSON text.
        registry: Names the cluster that you trust. A majority of its members must endorse the
            proof's signer. Without it, ``cluster_key`` and ``min_generation`` are required, and
            nothing is asked, so a rotation goes unnoticed.
        app_id: The app that you expect. Every app can get proofs, so do not take it from the proof.
        cluster_key: The address of the only signer to accept, whatever the registry's owner lists.
        min_generation: The oldest generation to accept; the latest if left out. After a compromise,
            a thief has the keys of older generations.
        ca: A PEM file with the nodes' certificate authority, if it is not a public one.
        timeout: Seconds.

    Raises:
        InvalidProof: If the proof is false, too old, or not from this cluster and app.
        Unavailable: If the chain or too many members did not respond. The proof may be true.
    """
    return Session().run(
        verify_key_proof_async(
            proof,
            registry,
            app_id=app_id,
            cluster_key=cluster_key,
            min_generation=min_generation,
            ca=ca,
            timeout=timeout,
        )
    )


@snapshots_arguments
async def verify_key_proof_async(
    proof: Mapping[str, Any] | str,
    registry: Registry | None = None,
    *,
    app_id: int,
    cluster_key: str | None = None,
    min_generation: int | None = None,
    ca: str | os.PathLike[str] | None = None,
    timeout: float = 30.0,
) -> VerifiedKey:
    """Does what :func:`verify_key_proof` does, for asyncio."""
    app = read_unsigned("app_id", app_id)
    if min_generation is not None:
        check_generation("min_generation", min_generation)
    pin = None if cluster_key is None else read_address("cluster_key", cluster_key)
    if registry is None and (pin is None or min_generation is None):
        raise ValueError("without a registry, both cluster_key and min_generation are required")
    deadline = Deadline(timeout)
    try:
        claim = _claim(parse_object(proof.lstrip("\ufeff")) if isinstance(proof, str) else proof)
    except KeyError as e:
        raise InvalidProof(f"the proof has no member {e}") from None
    except (ValueError, TypeError) as e:
        raise InvalidProof(f"the proof is invalid: {e}") from None
    if claim.key.app_id != app:
        raise InvalidProof(f"the proof is for app {claim.key.app_id}, not {app}")
    if pin is not None and claim.signer != pin:
        raise InvalidProof(
            f"the proof is signed by {claim.signer}, not by the pinned cluster key {pin}; after a "
            "rotation, get the new cluster key from a source that you trust"
        )
    if min_generation is not None and claim.key.generation < min_generation:
        raise InvalidProof(_too_old(claim.key.generation, min_generation))
    if registry is not None:
        votes = await _votes(registry, claim, ca, deadline)
        _require_majority(votes, claim.key.generation, only_latest=min_generation is None)
    return claim.key


async def _votes(
    registry: Registry, claim: _Claim, ca: str | os.PathLike[str] | None, deadline: Deadline
) -> list[int | str | None]:
    """Returns one result of :func:`_vote` for each member, whether or not it can be asked."""
    state = await registry.cluster_state(claim.kms_registry, deadline)
    if claim.chain_id != state.chain_id:
        raise InvalidProof(f"the proof is for chain {claim.chain_id}, not {state.chain_id}")
    if not any(state.master_secret_hash):
        raise Unavailable(
            f"the proof's registry {claim.kms_registry} has no master secret hash; "
            "if a rotation is in progress, try again afterwards"
        )
    http = Http(ca)
    try:
        ask = functools.partial(_vote, http, claim, state, deadline)
        votes = await gather([functools.partial(ask, node) for node in state.members])
    finally:
        await http.close()
    return [*votes, *(f"{w}: its registered URL or key is invalid" for w in state.unreachable)]


def _require_majority(
    votes: Sequence[int | str | None], generation: int, *, only_latest: bool
) -> None:
    """Checks that most members endorse the proof's signer and accept the key's generation."""
    if not votes:
        raise Unavailable("the registry lists no member of the cluster")
    # The endorsed text names the proof's KMSRegistry, so a majority also vouches for that address.
    endorsed = [vote for vote in votes if isinstance(vote, int)]
    objecting = [n for n in endorsed if n < generation or (only_latest and n > generation)]
    count = len(endorsed) - len(objecting)
    if 2 * count > len(votes):
        return
    silent = [vote for vote in votes if isinstance(vote, str)]
    words = f"only {count} of {len(votes)} members endorse the proof's signer"
    if 2 * (count + len(silent)) > len(votes):
        raise Unavailable("; ".join([words, *silent]))
    if not objecting:
        raise InvalidProof(f"{words}; after a rotation, the app must publish a new proof")
    latest = max(objecting)
    if generation > latest:
        raise InvalidProof(f"the key has generation {generation}, but the latest is {latest}")
    raise InvalidProof(_too_old(generation, latest))


def _too_old(generation: int, least: int) -> str:
    return (
        f"the key has generation {generation}, but at least {least} is required; pass a lower "
        "min_generation to accept an older generation that was not compromised"
    )


def proof_digest(response: Mapping[str, Any], chain_id: int, kms_registry: str) -> bytes:
    """Returns the digest that the cluster signs for a response of ``/kms/public-key``."""
    domain = {"name": "Nova KMS", "version": "1"}
    data = {
        "types": {"AppKey": [{"name": name, "type": kind} for name, kind in _APP_KEY.items()]},
        "domain": {**domain, "chainId": chain_id, "verifyingContract": kms_registry},
        "message": {
            "appId": response["app_id"],
            "name": response["key"],
            "algorithm": response["algorithm"],
            "publicKey": prefixed(response["public_key"]),
            "policyHash": response.get("policy_hash", _NO_POLICY),
            "generation": response.get("generation", 0),
        },
    }
    return typed_data_digest(typed_data_fields(data))


def _claim(response: Mapping[str, Any]) -> _Claim:
    """Checks everything that needs no network. Unsigned members must agree with signed ones."""
    proof = response["proof"]
    for optional in ("generation", "address", "policy_hash", "policy"):
        if optional in response and response[optional] is None:
            raise ValueError(f"'{optional}' must not be null")
    chain_id = read_unsigned("chain_id", proof["chain_id"])
    kms_registry = read_address("kms_registry", proof["kms_registry"])
    signer = read_address("signer", proof["signer"])
    signature = read_bytes("signature", proof["signature"]).hex()
    if eip191.recover(proof_digest(response, chain_id, kms_registry), signature) != signer:
        raise ValueError("its signature does not match its contents")
    public_key = read_bytes("public_key", prefixed(response["public_key"]))
    address = None
    if response["algorithm"] == "secp256k1":
        address = to_hex(keccak256(public_key[1:])[12:])
    if "address" in response and read_address("address", response["address"]) != address:
        raise ValueError("its address does not belong to its public key")
    policy_hash = to_hex(read_bytes("policy_hash", response.get("policy_hash", _NO_POLICY)))
    policy = Policy(response["policy"]) if "policy" in response else None
    if policy is not None and policy.hash != policy_hash:
        raise ValueError("its policy does not have the certified hash")
    key = VerifiedKey(
        read_unsigned("app_id", response["app_id"]),
        response["key"],
        response["algorithm"],
        public_key.hex(),
        address,
        None if policy_hash == _NO_POLICY else policy_hash,
        policy,
        read_unsigned("generation", response.get("generation", 0)),
    )
    return _Claim(key, chain_id, kms_registry, signer)


async def _vote(
    http: Http, claim: _Claim, state: ClusterState, deadline: Deadline, node: Node
) -> int | str | None:
    """Asks whether a member endorses the proof's signer.

    Returns:
        The member's latest generation if it does, None if it does not, or why that is unknown.
    """
    try:
        asked = http.send("GET", node.url + CLUSTER_KEY_ROUTE)
        response = await within(min(deadline.remaining(), _SECONDS_PER_NODE), asked)
    except (NoAnswer, TimeUp) as e:
        return f"{node}: {str(e) or 'no answer in time'}"
    said = response.json()
    names = ("chain_id", "kms_registry", "master_secret_hash", "signer", "latest_generation")
    values = [str(said.get(name)).lower() for name in names]
    text = ":".join(["NovaKMS:ClusterKey", *values])
    try:
        is_signed = eip191.signer(text, str(said.get("signature"))) == node.wallet
        latest = read_unsigned("latest_generation", values[4])
    except ValueError:
        is_signed = False
    if not is_signed:
        return f"{node}: status {response.status} without a signed endorsement"
    if values[:2] != [str(claim.chain_id), claim.kms_registry]:
        return None
    if values[2] != to_hex(state.master_secret_hash):
        return f"{node}: its master secret hash is not the chain's, as during a rotation"
    return latest if values[3] == claim.signer else None
