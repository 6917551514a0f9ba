"""The policies of `nova-kms policy new` fit what the real libraries ask a real node to sign."""

from __future__ import annotations

import subprocess
from typing import Any

import pytest
from programs import nova_kms
from safe_eth.eth import EthereumClient
from safe_eth.safe import SafeTx
from web3 import Web3
from x402.mechanisms.evm import EthAccountSigner
from x402.mechanisms.evm.exact import ExactEvmClientScheme
from x402.mechanisms.evm.upto.client import UptoEvmScheme
from x402.schemas import PaymentRequirements

from nova_kms import BudgetExceeded, NovaKms, Policy, PolicyDenied

USDC = Web3.to_checksum_address("0x833589fcd6edb6e08f4c7c32d4f71b54bda02913")
SELLER = Web3.to_checksum_address("0x" + "5e" * 19 + "01")
SAFE = Web3.to_checksum_address("0x" + "5a" * 19 + "01")
RECOVERY = Web3.to_checksum_address("0x" + "7e" * 19 + "01")
DOLLAR = 10**6


def recipe(*options: str) -> Policy:
    common = f"--chain 8453 --token {USDC} --decimals 6 --per-payment 1 --per-day 3"
    arguments = ["policy", "new", *options, *common.split(), "--recovery", RECOVERY]
    return Policy(subprocess.check_output([*nova_kms(), *arguments], text=True, timeout=120))


def invoice(scheme: str, **extra: str) -> PaymentRequirements:
    return PaymentRequirements(
        scheme=scheme,
        network="eip155:8453",
        asset=USDC,
        amount=str(DOLLAR),
        pay_to=SELLER,
        max_timeout_seconds=300,
        extra={"name": "USD Coin", "version": "2", **extra},
    )


def test_every_x402_scheme_is_paid_from_one_budget(real: NovaKms, name: str) -> None:
    policy = recipe("payer", "--payee", SELLER)
    signer = EthAccountSigner(real.account(name, policy=policy))
    exact = ExactEvmClientScheme(signer)

    exact.create_payment_payload(invoice("exact"))
    exact.create_payment_payload(invoice("exact", assetTransferMethod="permit2"))
    UptoEvmScheme(signer).create_payment_payload(invoice("upto", facilitatorAddress=SAFE))

    assert real.usage(name, policy=policy)["daily"].used == 3 * DOLLAR
    with pytest.raises(BudgetExceeded):
        exact.create_payment_payload(invoice("exact", assetTransferMethod="permit2"))


def test_safe_pays_but_never_delegates(real: NovaKms, anvil: str, name: str) -> None:
    policy = recipe("safe-owner", "--safe", SAFE)
    owner = real.account(name, policy=policy)
    arguments = Web3().codec.encode(["address", "uint256"], [SELLER, DOLLAR])
    transfer = Web3.keccak(text="transfer(address,uint256)")[:4] + arguments

    def typed_data(operation: int) -> Any:
        free_gas = (0, 0, 0, None, None)
        call = (EthereumClient(anvil), SAFE, USDC, 0, transfer, operation, *free_gas)
        return SafeTx(
            *call, safe_nonce=0, safe_version="1.4.1", chain_id=8453
        ).eip712_structured_data

    owner.sign_typed_data(full_message=typed_data(0))

    assert real.usage(name, policy=policy)["daily"].used == DOLLAR
    with pytest.raises(PolicyDenied, match="operation"):
        owner.sign_typed_data(full_message=typed_data(1))
