"""Encodes the transactions and authorizations that :mod:`nova_kms.transactions` has converted."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from ..ethereum import keccak256, read_unsigned, to_hex

_SHORT = 55
_STRING = 0x80
_LIST = 0xC0
_SIGNED_AUTHORIZATION = ("chainId", "address", "nonce", "yParity", "r", "s")


def _rlp(item: Any) -> bytes:
    """Encodes lists, ints, decimal text as a number, and 0x text as bytes."""
    if isinstance(item, list):
        return _with_length(_LIST, b"".join(map(_rlp, item)))
    is_bytes = isinstance(item, str) and item.startswith("0x")
    data = bytes.fromhex(item[2:]) if is_bytes else _big_endian(int(item))
    return data if len(data) == 1 and data[0] < _STRING else _with_length(_STRING, data)


def _big_endian(number: int) -> bytes:
    return number.to_bytes((number.bit_length() + 7) // 8, "big")


def _with_length(offset: int, data: bytes) -> bytes:
    if len(data) <= _SHORT:
        return bytes([offset + len(data)]) + data
    length = _big_endian(len(data))
    return bytes([offset + _SHORT + len(length)]) + length + data


def _split(signature: bytes) -> list[int]:
    r, s = (int.from_bytes(signature[start : start + 32], "big") for start in (0, 32))
    return [signature[64] - 27, r, s]


def _encode(tx: Mapping[str, Any], signature: list[int]) -> bytes:
    call = [tx["gas_limit"], tx["to"] or "0x", tx["value"], tx["data"]]
    if "access_list" not in tx:
        chain = int(tx["chain_id"])
        end = [signature[0] + 35 + 2 * chain, *signature[1:]] if signature else [chain, 0, 0]
        return _rlp([tx["nonce"], tx["gas_price"], *call, *end])
    lists = [[[entry["address"], entry["storageKeys"]] for entry in tx["access_list"]]]
    kind, fees = 2, [tx.get("max_priority_fee_per_gas"), tx.get("max_fee_per_gas")]
    if "gas_price" in tx:
        kind, fees = 1, [tx["gas_price"]]
    elif "authorization_list" in tx:
        kind = 4
        lists.append(
            [[a[name] for name in _SIGNED_AUTHORIZATION] for a in tx["authorization_list"]]
        )
    return bytes([kind]) + _rlp([tx["chain_id"], tx["nonce"], *fees, *call, *lists, *signature])


def check_transaction(tx: Mapping[str, Any], sender: str) -> None:
    """Raises ValueError for a transaction that a node refuses."""
    if tx.get("from", sender) != sender:
        raise ValueError("'transaction.from' must be the key's address")
    numbers = {
        n: read_unsigned(f"transaction.{n}", tx[n], 64) for n in ("chain_id", "gas_limit", "nonce")
    }
    if not numbers["chain_id"] or not numbers["gas_limit"]:
        raise ValueError("'transaction.chain_id' and 'transaction.gas_limit' must not be 0")
    if int(tx.get("max_priority_fee_per_gas", 0)) > int(tx.get("max_fee_per_gas", 0)):
        raise ValueError("'transaction.max_priority_fee_per_gas' must not exceed 'max_fee_per_gas'")
    if tx["to"] is None and (tx["data"] == "0x" or "authorization_list" in tx):
        raise ValueError("'transaction.to' is required unless 'data' creates a contract")


def transaction_digest(tx: Mapping[str, Any]) -> bytes:
    """Returns the hash that the sender signs."""
    return keccak256(_encode(tx, []))


def signed_transaction(tx: Mapping[str, Any], signature: bytes) -> dict[str, str]:
    """Returns ``raw_transaction`` and ``transaction_hash``."""
    raw = _encode(tx, _split(signature))
    return {"raw_transaction": to_hex(raw), "transaction_hash": to_hex(keccak256(raw))}


def authorization_digest(authorization: Mapping[str, str]) -> bytes:
    """Returns the hash that the authority signs (EIP-7702)."""
    return keccak256(b"\x05" + _rlp([authorization[name] for name in _SIGNED_AUTHORIZATION[:3]]))


def signed_authorization(authorization: Mapping[str, str], signature: bytes) -> dict[str, str]:
    """Returns an entry for an ``authorizationList``."""
    numbers = [int(authorization["chainId"]), int(authorization["nonce"]), *_split(signature)]
    named = zip(("chainId", "nonce", "yParity", "r", "s"), map(hex, numbers), strict=True)
    return {"address": authorization["address"], **dict(named)}
