"""An agent that pays x402 invoices within a budget: a real node, the real library, a real EVM."""

from __future__ import annotations

import json
import subprocess
import time
from typing import Any

import pytest
from eth_account import Account
from programs import REPOSITORY, nova_kms
from safe_eth.eth.contracts import get_example_erc20_contract
from web3 import Web3
from web3.middleware import SignAndSendRawMiddlewareBuilder
from x402 import x402ClientSync, x402FacilitatorSync
from x402.extensions.erc20_approval_gas_sponsoring import ERC20_APPROVAL_GAS_SPONSORING_KEY
from x402.mechanisms.evm import EthAccountSigner, FacilitatorWeb3Signer
from x402.mechanisms.evm.constants import PERMIT2_ADDRESS
from x402.mechanisms.evm.exact import ExactEvmClientScheme, ExactEvmFacilitatorScheme
from x402.schemas import PaymentRequired, PaymentRequirements

from nova_kms import BudgetExceeded, NovaKms
from nova_kms.x402 import KmsSigner

CHAIN_ID = 31337
NETWORK = f"eip155:{CHAIN_ID}"
SELLER = Web3.to_checksum_address("0x" + "5e" * 20)
RECOVERY = Web3.to_checksum_address("0x" + "7e" * 19 + "01")
DOLLAR = 10**6
WINDOW = 60  # The shortest that a policy can have.


def policy_for(token: str) -> Any:
    """Returns what `nova-kms policy new pay` writes, with a day shortened to one window."""
    options = (
        f"policy new pay --chain {CHAIN_ID} --token {token} --decimals 6"
        f" --per-payment 1 --per-day 3 --recovery {RECOVERY} --max-fee 0.01 --accept-warnings"
    )
    written = subprocess.run([*nova_kms(), *options.split()], capture_output=True, check=True)
    policy = json.loads(written.stdout)
    for budget in policy["budgets"].values():
        budget["seconds"] = WINDOW
    return policy


def deploy_token(w3: Web3) -> Any:
    artifact = REPOSITORY / "target" / "solidity" / "AuthorizedToken.json"
    if not artifact.exists():
        pytest.skip("the test contracts are missing: run mvn package")
    compiled = json.loads(artifact.read_text())
    factory = w3.eth.contract(abi=compiled["abi"], bytecode=compiled["bytecode"])
    receipt = w3.eth.wait_for_transaction_receipt(factory.constructor().transact())
    return w3.eth.contract(receipt["contractAddress"], abi=compiled["abi"])


def fund(w3: Web3, address: Any) -> None:
    w3.eth.wait_for_transaction_receipt(w3.eth.send_transaction({"to": address, "value": 10**18}))


class Shop:
    """Issues invoices, and settles their payments through x402's facilitator."""

    def __init__(self, w3: Web3, rpc_url: str, token: str) -> None:
        relayer = Account.create()
        fund(w3, relayer.address)
        signer = FacilitatorWeb3Signer(relayer.key.hex(), rpc_url)
        self.token = token
        self.facilitator = x402FacilitatorSync()
        self.facilitator.register([NETWORK], ExactEvmFacilitatorScheme(signer))

    def sell(self, buyer: x402ClientSync, price: int) -> None:
        invoice = PaymentRequirements(
            scheme="exact",
            network=NETWORK,
            asset=self.token,
            amount=str(price),
            pay_to=SELLER,
            max_timeout_seconds=300,
            extra={"name": "Test Dollar", "version": "1"},
        )
        payment = buyer.create_payment_payload(PaymentRequired(accepts=[invoice]))
        settled = self.facilitator.settle(payment, invoice)
        assert settled.success, settled


def test_agent_pays_within_its_budget_and_can_always_recover_its_funds(
    real: NovaKms, anvil: str, name: str
) -> None:
    w3 = Web3(Web3.HTTPProvider(anvil))
    w3.eth.default_account = w3.eth.accounts[0]
    token = deploy_token(w3)
    balance = token.functions.balanceOf
    policy = policy_for(token.address)
    agent = real.account(name, policy=policy)
    w3.middleware_onion.inject(SignAndSendRawMiddlewareBuilder.build(agent), layer=0)
    fund(w3, agent.address)
    w3.eth.wait_for_transaction_receipt(token.functions.mint(agent.address, 50 * DOLLAR).transact())
    shop = Shop(w3, anvil, token.address)
    buyer = x402ClientSync().register(NETWORK, ExactEvmClientScheme(EthAccountSigner(agent)))
    buyer.set_spend_controls(False)  # Only the KMS limits this agent.

    for _ in range(3):
        shop.sell(buyer, 900_000)
    with pytest.raises(BudgetExceeded) as refused:
        shop.sell(buyer, 900_000)
    assert (refused.value.budget, refused.value.remaining) == ("daily", 300_000)
    assert balance(SELLER).call() == real.usage(name, policy=policy)["daily"].used == 2_700_000

    deadline = time.monotonic() + 3 * WINDOW
    while real.usage(name, policy=policy)["daily"].used > 0:
        assert time.monotonic() < deadline, "the window did not pass"
        time.sleep(1)
    for _ in range(3):
        shop.sell(buyer, DOLLAR)
    assert real.usage(name, policy=policy)["daily"].remaining == 0

    everything = balance(agent.address).call()
    with pytest.raises(BudgetExceeded):
        token.functions.transfer(SELLER, 1).transact({"from": agent.address})
    sent = token.functions.transfer(RECOVERY, everything).transact({"from": agent.address})
    w3.eth.wait_for_transaction_receipt(sent)
    assert (balance(agent.address).call(), balance(RECOVERY).call()) == (0, 44_300_000)


def test_agent_signs_the_permit2_approval_that_a_seller_sponsors(
    real: NovaKms, anvil: str, name: str
) -> None:
    w3 = Web3(Web3.HTTPProvider(anvil))
    w3.eth.default_account = w3.eth.accounts[0]
    deploy = get_example_erc20_contract(w3).constructor("Test", "T", 6, SELLER, 0)
    receipt = w3.eth.wait_for_transaction_receipt(deploy.transact())
    token = get_example_erc20_contract(w3, receipt["contractAddress"])
    policy = policy_for(token.address)
    agent = real.account(name, policy=policy)
    invoice = PaymentRequirements(
        scheme="exact",
        network=NETWORK,
        asset=token.address,
        amount=str(DOLLAR),
        pay_to=SELLER,
        max_timeout_seconds=300,
        extra={"assetTransferMethod": "permit2"},
    )

    paid = ExactEvmClientScheme(KmsSigner(agent, anvil)).create_payment_payload(
        invoice, {ERC20_APPROVAL_GAS_SPONSORING_KEY: {}}
    )

    approval = paid["__extensions"][ERC20_APPROVAL_GAS_SPONSORING_KEY]["info"]["signedTransaction"]
    assert Account.recover_transaction(approval) == agent.address
    fund(w3, agent.address)
    w3.eth.wait_for_transaction_receipt(w3.eth.send_raw_transaction(approval))
    assert token.functions.allowance(agent.address, PERMIT2_ADDRESS).call() == 2**256 - 1
    assert real.usage(name, policy=policy)["daily"].used == DOLLAR
