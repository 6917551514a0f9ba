"""Sends an account's whole balance of a token or of ether. It needs web3.py."""

from __future__ import annotations

import re
from typing import Any, cast

from eth_account.signers.local import LocalAccount
from eth_typing import ChecksumAddress
from hexbytes import HexBytes
from web3 import Web3
from web3.exceptions import ContractLogicError, Web3RPCError
from web3.types import TxParams, TxReceipt

from .ethereum import WORD_BYTES, keccak256, word
from .rollups import rollup_fee

_PLAIN_TRANSFER_GAS = 21_000
# The most of a balance that may stay behind for a fee that no oracle stated.
_MAX_RESERVE_PERCENT = 1
_MIN_RESERVE = 10**9
_MAX_ATTEMPTS = 10


def sweep(
    w3: Web3, account: LocalAccount, token: str | None, to: str, timeout: float
) -> TxReceipt | None:
    """Does what :meth:`nova_kms.account.KmsAccount.sweep` describes."""
    owner = account.address
    draft = _all_ether(w3, owner, to) if token is None else _all_tokens(w3, owner, token, to)
    if draft is None:
        return None
    # With the whole balance as the value, some providers find no ether left for the gas.
    probe = {"from": owner, **draft, "value": min(draft["value"], 1)}
    gas = w3.eth.estimate_gas(cast("TxParams", probe))
    # A legacy transaction pays its whole price, so no refund stays behind. The extra quarter
    # covers two blocks in which the base fee rises.
    transaction = {
        **draft,
        "chainId": w3.eth.chain_id,
        "nonce": w3.eth.get_transaction_count(owner, "pending"),
        "gas": gas if gas == _PLAIN_TRANSFER_GAS else gas * 6 // 5,
        "gasPrice": w3.eth.gas_price * 5 // 4,
    }
    fee = transaction["gas"] * transaction["gasPrice"] + rollup_fee(w3, transaction)
    if token is None:
        balance = draft["value"]
        if balance <= fee:
            return None
        values = [balance - reserve for reserve in _reserves(fee, balance)]
    elif (balance := w3.eth.get_balance(owner, "pending")) < fee:
        raise ValueError(
            f"{owner} has {balance} wei, but the transfer's fee is up to {fee}; send it ether, and "
            "sweep tokens before ether"
        )
    else:
        values = [0]
    sent = _send_first_affordable(w3, account, transaction, values)
    if sent is None:
        remedy = (
            "send it ether" if token else "send a smaller amount with a transaction of your own"
        )
        raise ValueError(
            f"chain {transaction['chainId']} asks for more than the expected fee of {fee} wei, as "
            f"some rollups do, and {owner} has {balance}; {remedy}"
        )
    receipt = w3.eth.wait_for_transaction_receipt(sent, timeout)
    if not receipt["status"]:
        raise ContractLogicError(f"the transaction {sent.to_0x_hex()} reverted")
    return receipt


def _reserves(fee: int, balance: int) -> list[int]:
    """Returns the amounts to keep for the fee: the expected one, then more for unknown rollups."""
    more = (fee + (fee + _MIN_RESERVE) * 4**step for step in range(_MAX_ATTEMPTS - 1))
    return [fee, *(amount for amount in more if amount <= balance * _MAX_RESERVE_PERCENT // 100)]


def _send_first_affordable(
    w3: Web3, account: LocalAccount, transaction: dict[str, Any], values: list[int]
) -> HexBytes | None:
    for value in values:
        signed = account.sign_transaction({**transaction, "value": value})
        try:
            return w3.eth.send_raw_transaction(signed.raw_transaction)
        except Web3RPCError as error:
            if not re.search("insufficient (funds|balance)", str(error), re.IGNORECASE):
                raise
    return None


def _all_ether(w3: Web3, owner: ChecksumAddress, to: str) -> dict[str, Any] | None:
    balance = w3.eth.get_balance(owner, "pending")
    return {"to": Web3.to_checksum_address(to), "value": balance, "data": b""} if balance else None


def _all_tokens(w3: Web3, owner: ChecksumAddress, token: str, to: str) -> dict[str, Any] | None:
    contract = Web3.to_checksum_address(token)
    balance = w3.eth.call(
        {"to": contract, "data": _call("balanceOf(address)", int(owner, 16))}, "pending"
    )
    if len(balance) < WORD_BYTES:
        raise ValueError(f"{contract} is not an ERC-20 token on chain {w3.eth.chain_id}")
    if not (amount := _number(balance)):
        return None
    data = _call("transfer(address,uint256)", int(to, 16), amount)
    # Some tokens return nothing, and some return false instead of reverting.
    if w3.eth.call({"from": owner, "to": contract, "data": data}, "pending") == word(0):
        raise ContractLogicError(f"the token {contract} refuses the transfer")
    return {"to": contract, "value": 0, "data": data}


def _call(function: str, *arguments: int) -> bytes:
    return keccak256(function.encode())[:4] + b"".join(map(word, arguments))


def _number(result: bytes) -> int:
    return int.from_bytes(result[:WORD_BYTES], "big")
