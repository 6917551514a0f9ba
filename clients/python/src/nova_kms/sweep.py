"""Sends an account's whole balance of a token or of ether. It needs web3.py."""

from __future__ import annotations

from typing import Any, cast

import rlp  # type: ignore[import-untyped, unused-ignore]
from eth_account.signers.local import LocalAccount
from eth_typing import ChecksumAddress
from web3 import Web3
from web3.exceptions import ContractLogicError
from web3.types import TxParams, TxReceipt

from .ethereum import WORD_BYTES, keccak256, word

_PLAIN_TRANSFER_GAS = 21_000
# https://specs.optimism.io/protocol/predeploys.html#gaspriceoracle
_GAS_PRICE_ORACLE = Web3.to_checksum_address("0x420000000000000000000000000000000000000f")


def sweep(
    w3: Web3, account: LocalAccount, token: str | None, to: str, timeout: float
) -> TxReceipt | None:
    """Does what :meth:`nova_kms.account.KmsAccount.sweep` describes."""
    owner = account.address
    draft = _all_ether(w3, owner, to) if token is None else _all_tokens(w3, owner, token, to)
    if draft is None:
        return None
    gas = w3.eth.estimate_gas(cast("TxParams", {"from": owner, **draft}))
    # A legacy transaction pays its whole price, so no refund stays behind. The extra quarter
    # covers two blocks in which the base fee rises.
    transaction = {
        **draft,
        "chainId": w3.eth.chain_id,
        "nonce": w3.eth.get_transaction_count(owner, "pending"),
        "gas": gas if gas == _PLAIN_TRANSFER_GAS else gas * 6 // 5,
        "gasPrice": w3.eth.gas_price * 5 // 4,
    }
    fee = transaction["gas"] * transaction["gasPrice"] + _rollup_fee(w3, transaction)
    if token is None:
        transaction["value"] -= fee
        if transaction["value"] <= 0:
            return None
    elif (balance := w3.eth.get_balance(owner, "pending")) < fee:
        raise ValueError(
            f"{owner} has {balance} wei, but the transfer's fee is up to {fee}; send it ether, and "
            "sweep tokens before ether"
        )
    sent = w3.eth.send_raw_transaction(account.sign_transaction(transaction).raw_transaction)
    receipt = w3.eth.wait_for_transaction_receipt(sent, timeout)
    if not receipt["status"]:
        raise ContractLogicError(f"the transaction {sent.to_0x_hex()} reverted")
    return receipt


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


def _rollup_fee(w3: Web3, tx: dict[str, Any]) -> int:
    """Returns what an OP Stack chain takes beyond the gas. The L1 part is doubled, as it varies."""
    if not w3.eth.get_code(_GAS_PRICE_ORACLE):
        return 0
    to = bytes.fromhex(tx["to"][2:])
    unsigned = rlp.encode([tx["nonce"], tx["gasPrice"], tx["gas"], to, tx["value"], tx["data"]])
    argument = w3.codec.encode(["bytes"], [unsigned])
    l1_fee = _number(
        w3.eth.call({"to": _GAS_PRICE_ORACLE, "data": _call("getL1Fee(bytes)") + argument})
    )
    try:
        data = _call("getOperatorFee(uint256)", tx["gas"])
        return 2 * l1_fee + _number(w3.eth.call({"to": _GAS_PRICE_ORACLE, "data": data}))
    except ContractLogicError:
        # Chains before the Isthmus upgrade have no operator fee.
        return 2 * l1_fee


def _call(function: str, *arguments: int) -> bytes:
    return keccak256(function.encode())[:4] + b"".join(map(word, arguments))


def _number(result: bytes) -> int:
    return int.from_bytes(result[:WORD_BYTES], "big")
