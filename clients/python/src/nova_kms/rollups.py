"""The fees that rollups take from the sender's balance beyond the gas. It needs web3.py."""

from __future__ import annotations

from typing import Any

import rlp  # type: ignore[import-untyped, unused-ignore]
from eth_typing import ChecksumAddress
from web3 import Web3
from web3.exceptions import ContractLogicError

from .ethereum import WORD_BYTES, keccak256, word

# https://specs.optimism.io/protocol/predeploys.html#gaspriceoracle
_OP_STACK = Web3.to_checksum_address("0x420000000000000000000000000000000000000f")
_MORPH = Web3.to_checksum_address("0x530000000000000000000000000000000000000f")
_SCROLL = Web3.to_checksum_address("0x5300000000000000000000000000000000000002")
# Scroll charges for the signed bytes: rollup/fees/rollup_fee.go in scroll-tech/go-ethereum.
_SIGNATURE = b"\xff" * 72


def rollup_fee(w3: Web3, tx: dict[str, Any]) -> int:
    """Returns the fee that the chain's oracle states, or 0. The varying L1 part is doubled."""
    to = bytes.fromhex(tx["to"][2:])
    unsigned = rlp.encode([tx["nonce"], tx["gasPrice"], tx["gas"], to, tx["value"], tx["data"]])
    for oracle in (_OP_STACK, _MORPH, _SCROLL):
        if not w3.eth.get_code(oracle):
            continue
        priced = unsigned if oracle == _OP_STACK else unsigned + _SIGNATURE
        l1_fee = _ask(w3, oracle, "getL1Fee(bytes)", w3.codec.encode(["bytes"], [priced]))
        if l1_fee is None:
            continue
        if oracle != _OP_STACK:
            return 2 * l1_fee
        return 2 * l1_fee + (_ask(w3, oracle, "getOperatorFee(uint256)", word(tx["gas"])) or 0)
    return 0


def _ask(w3: Web3, oracle: ChecksumAddress, function: str, arguments: bytes) -> int | None:
    try:
        result = w3.eth.call({"to": oracle, "data": keccak256(function.encode())[:4] + arguments})
    except ContractLogicError:
        # The address may hold another contract, or an oracle from before the operator's fee.
        return None
    return int.from_bytes(result[:WORD_BYTES], "big") if len(result) >= WORD_BYTES else None
