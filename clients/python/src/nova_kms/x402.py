"""A signer for x402's clients. It needs the extra ``nova-kms[eth]`` and x402 itself."""

from __future__ import annotations

from typing import Any

from x402.mechanisms.evm.signers import EthAccountSignerWithRPC

from .account import KmsAccount
from .ethereum import to_hex


class KmsSigner(EthAccountSignerWithRPC):
    """x402's signer with an RPC URL, for an account whose private key can't be read.

    Use it if a seller may sponsor the Permit2 approval. x402's own class fails at that step, after
    the payment has been signed and charged.
    """

    def __init__(self, account: KmsAccount, rpc_url: str) -> None:
        super().__init__(account, rpc_url)

    def sign_transaction(self, tx: dict[str, Any]) -> str:
        return to_hex(self._account.sign_transaction(tx).raw_transaction)
