"""The way out takes one call, and a denial blocks no later transaction. Both on a real EVM."""

from __future__ import annotations

import threading
from concurrent.futures import ThreadPoolExecutor
from typing import Any

import pytest
import rlp  # type: ignore[import-untyped, unused-ignore]
from hexbytes import HexBytes
from programs import anvil_url
from safe_eth.eth.contracts import get_proxy_contract, get_safe_V1_4_1_contract
from test_libraries import PAYEE, connect
from test_paying_agent import deploy_token, fund, policy_for
from web3 import Web3

from nova_kms import NovaKms, PolicyDenied, Refused
from nova_kms.testing import FakeKms

ETHER = 10**18
ZERO = "0x" + "00" * 20
ORACLE = "0x420000000000000000000000000000000000000F"
SCROLL_ORACLE = "0x5300000000000000000000000000000000000002"
MORPH_ORACLE = "0x530000000000000000000000000000000000000F"
L1_FEE = 10**15
L1_BLOCK = "0x4200000000000000000000000000000000000015"


def chain_at(url: str) -> Web3:
    w3 = Web3(Web3.HTTPProvider(url, {"timeout": 60}))
    w3.eth.default_account = w3.eth.accounts[0]
    return w3


@pytest.fixture
def w3(anvil: str) -> Web3:
    return chain_at(anvil)


def way_out(*recipients: str) -> Any:
    anywhere = {"chain_id": "any", "max_fee": ETHER}
    transfer = {"function": "transfer(address,uint256)", "arguments": [{"one_of": recipients}, {}]}
    return {
        "policy": 1,
        "allow": [
            {"transaction": {**anywhere, "to": [PAYEE], "max_value": 5}},
            {"transaction": {**anywhere, "to": recipients, "max_value": 2**256 - 1}},
            {"transaction": {**anywhere, "to": "any", "max_value": 0, **transfer}},
        ],
    }


def mined(w3: Web3, call: Any) -> Any:
    return w3.eth.wait_for_transaction_receipt(call.transact())


def deploy_safe(w3: Web3) -> Any:
    singleton = mined(w3, get_safe_V1_4_1_contract(w3).constructor())["contractAddress"]
    address = mined(w3, get_proxy_contract(w3).constructor(singleton))["contractAddress"]
    setup = get_safe_V1_4_1_contract(w3, address).functions.setup
    mined(w3, setup([w3.eth.accounts[1]], 1, ZERO, b"", ZERO, ZERO, 0, ZERO))
    return address


@pytest.mark.parametrize("is_safe", [False, True])
def test_sweep_empties_the_account(either: NovaKms, w3: Web3, name: str, is_safe: bool) -> None:
    recovery = deploy_safe(w3) if is_safe else w3.eth.account.create().address
    account, token = either.account(name, policy=way_out(recovery)), deploy_token(w3)
    mined(w3, token.functions.mint(account.address, 77))
    with pytest.raises(ValueError, match="send it ether"):
        account.sweep(w3, token.address)
    fund(w3, account.address)

    receipts = [account.sweep(w3, token.address.lower()), account.sweep(w3)]

    fees = sum(receipt["gasUsed"] * receipt["effectiveGasPrice"] for receipt in receipts)
    left = w3.eth.get_balance(account.address)
    assert token.functions.balanceOf(recovery).call() == 77
    assert w3.eth.get_balance(recovery) == ETHER - fees - left
    assert left < fees / 5 if is_safe else left == 0
    assert [account.sweep(w3, token.address), account.sweep(w3)] == [None, None]


def test_sweep_finds_the_way_out_of_a_released_recipe(real: NovaKms, w3: Web3, name: str) -> None:
    token, other = deploy_token(w3), deploy_token(w3)
    account = real.account(name, policy=policy_for(token.address))
    mined(w3, token.functions.mint(account.address, 77 * ETHER))
    fund(w3, account.address)

    with pytest.raises(ValueError, match="no recovery addresses"):
        account.sweep(w3, other.address)
    account.sweep(w3, token.address)
    account.sweep(w3)

    assert token.functions.balanceOf(account.address).call() == 0
    assert w3.eth.get_balance(account.address) == 0


def test_sweep_leaves_room_for_the_l1_fee_of_a_rollup() -> None:
    with anvil_url("--network", "optimism") as url:
        w3 = chain_at(url)
        # The L1 base fee and its scalar, from which anvil computes the fee that it charges.
        for slot, value in {1: 10**11, 3: 10**6 << 96}.items():
            w3.manager.request_blocking(
                "anvil_setStorageAt", [L1_BLOCK, hex(slot), f"0x{value:064x}"]
            )
        recovery = w3.eth.account.create().address
        account = FakeKms().account("k", policy=way_out(recovery))
        fund(w3, account.address)
        # anvil has no oracle. This one states the fee of 100 bytes, the minimum size.
        l1_fee = 100 * 16 * 10**11
        w3.manager.request_blocking("anvil_setCode", [ORACLE, oracle_of(l1_fee)])

        receipt = account.sweep(w3)

        gas_fee = receipt["gasUsed"] * receipt["effectiveGasPrice"]
        assert w3.eth.get_balance(recovery) == ETHER - gas_fee - 2 * l1_fee
        assert w3.eth.get_balance(account.address) == l1_fee


class Rollup(Web3.HTTPProvider):
    """Refuses a transaction that leaves less than ``l1_fee``.

    The check and the text are those of VerifyFee in scroll-tech/go-ethereum, rollup/fees.
    """

    l1_fee = 0

    def make_request(self, method: Any, params: Any) -> Any:
        if method == "eth_sendRawTransaction":
            _, price, gas, _, value, *_ = (
                int.from_bytes(field, "big") for field in rlp.decode(HexBytes(params[0]))
            )
            if value + gas * price + self.l1_fee > ETHER:
                message = "invalid transaction: insufficient funds for l1fee + gas * price + value"
                return {"jsonrpc": "2.0", "id": 1, "error": {"code": -32000, "message": message}}
        return super().make_request(method, params)


def oracle_of(l1_fee: int) -> str:
    """Returns code that answers getL1Fee, and reverts for any other function."""
    return f"0x60003560e01c6349948e0e14601357600080fd5b7f{l1_fee:064x}60005260206000f3"


@pytest.mark.parametrize(
    ("contracts", "most_left"),
    [
        ({SCROLL_ORACLE: oracle_of(L1_FEE)}, 2 * L1_FEE),
        ({MORPH_ORACLE: oracle_of(L1_FEE), SCROLL_ORACLE: "0x60006000fd"}, 2 * L1_FEE),
        ({MORPH_ORACLE: "0x60006000fd", SCROLL_ORACLE: oracle_of(L1_FEE)}, 2 * L1_FEE),
        ({}, 4 * L1_FEE),
    ],
    ids=["scroll", "morph", "another contract first", "unknown"],
)
def test_sweep_pays_the_l1_fee_of_other_rollups(
    w3: Web3, anvil: str, name: str, contracts: dict[str, str], most_left: int
) -> None:
    recovery, rollup = w3.eth.account.create().address, Rollup(anvil, {"timeout": 60})
    account = FakeKms().account(name, policy=way_out(recovery))
    fund(w3, account.address)
    try:
        for address, code in contracts.items():
            w3.manager.request_blocking("anvil_setCode", [address, code])
        rollup.l1_fee = ETHER // 50
        with pytest.raises(ValueError, match=r"more than the expected fee.*some rollups"):
            account.sweep(Web3(rollup))

        rollup.l1_fee = L1_FEE
        account.sweep(Web3(rollup))
    finally:
        for address in contracts:
            w3.manager.request_blocking("anvil_setCode", [address, "0x"])

    left = w3.eth.get_balance(account.address)
    assert left == most_left if contracts else L1_FEE <= left <= most_left


@pytest.mark.parametrize(
    ("struct", "holder"),
    [("SafeTx", f"the Safe {PAYEE.lower()}"), ("PackedUserOperation", "the key's smart account")],
)
def test_sweep_that_finds_nothing_names_where_funds_may_be(
    w3: Web3, name: str, struct: str, holder: str
) -> None:
    policy = way_out(PAYEE)
    rule = {"chain_id": 1, "verifying_contract": PAYEE, "type": f"{struct}(uint256 nonce)"}
    policy["allow"].append({"typed_data": rule})

    account = FakeKms().account(name, policy=policy)
    with pytest.raises(Refused, match=f"the funds in {holder}.*own_address_only"):
        account.sweep(w3)
    assert account.sweep(w3, own_address_only=True) is None


@pytest.mark.parametrize(
    "digits", ["3" * 40, "deadbeef" * 5, "0" * 36 + "dead", "dead" + "0" * 16 + "42069" * 4]
)
def test_nothing_is_sent_to_a_placeholder_or_a_burn_address(
    w3: Web3, name: str, digits: str
) -> None:
    account = FakeKms().account(name, policy=way_out("0x" + digits))
    fund(w3, account.address)

    for to in (None, "0x" + digits):
        with pytest.raises(ValueError, match="placeholder or a burn address"):
            account.sweep(w3, to=to)
    assert w3.eth.get_transaction_count(account.address) == 0


def test_unclear_recipient_or_token_is_named(w3: Web3, name: str) -> None:
    first, second = w3.eth.accounts[2:4]
    account = FakeKms().account(name, policy=way_out(first, second))
    fund(w3, account.address)

    with pytest.raises(ValueError, match=r"2 recovery addresses for ether.*'to'"):
        account.sweep(w3)
    with pytest.raises(ValueError, match="not an ERC-20 token"):
        account.sweep(w3, PAYEE, to=first)
    with pytest.raises(PolicyDenied):
        account.sweep(w3, to=PAYEE)
    assert account.sweep(w3, to=second)["to"] == second


def test_denial_among_concurrent_sends_leaves_no_gap(anvil: str, name: str) -> None:
    account = FakeKms().account(name, policy=way_out(ZERO))
    w3, sending = connect(anvil, account), threading.Lock()

    def send(value: int) -> Any:
        with sending:
            sent = w3.eth.send_transaction({"to": PAYEE, "value": value})
        return w3.eth.wait_for_transaction_receipt(sent)["status"]

    with ThreadPoolExecutor(5) as threads:
        sends = [threads.submit(send, value) for value in (1, 6, 2, 6, 3)]

    assert [type(s.exception()) if s.exception() else s.result() for s in sends] == [
        1,
        PolicyDenied,
    ] * 2 + [1]
