"""Objects of real libraries go in unchanged, and the same libraries accept what comes out."""

from __future__ import annotations

import asyncio
import copy
import datetime
from typing import Any

import jwt
import pytest
from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, utils
from eth_account import Account
from eth_account.messages import encode_defunct, encode_typed_data
from hyperliquid.utils import signing as hyperliquid
from safe_eth.eth import EthereumClient
from safe_eth.safe import SafeTx
from safe_eth.safe.safe_signature import SafeSignature
from siwe import SiweMessage
from solders.pubkey import Pubkey
from solders.signature import Signature as SolanaSignature
from web3 import Web3
from web3.middleware import SignAndSendRawMiddlewareBuilder
from x402.mechanisms.evm import EthAccountSigner
from x402.mechanisms.evm.eip712 import hash_eip3009_authorization
from x402.mechanisms.evm.exact import ExactEvmClientScheme
from x402.mechanisms.evm.types import ExactEIP3009Payload
from x402.mechanisms.evm.verify import verify_eoa_signature
from x402.schemas import PaymentRequirements

from nova_kms import NovaKms, PolicyDenied, Refused
from nova_kms.account import KmsAccount
from nova_kms.testing import AsyncFakeKms, FakeKms

PAYEE = Web3.to_checksum_address("0x" + "1a" * 19 + "01")
USDC = "0x833589fCD6eDb6E08f4c7C32D4f71b54bdA02913"
FEES = {"maxFeePerGas": 10**10, "maxPriorityFeePerGas": 10**9}
ACCESS = [{"address": PAYEE, "storageKeys": ["0x" + "00" * 32]}]
TRANSFER = {
    "type": "function",
    "name": "transfer",
    "inputs": [{"name": "to", "type": "address"}, {"name": "amount", "type": "uint256"}],
    "outputs": [],
}
# Creates a contract that stores the second argument of any call in slot 0.
RECORDER = "0x666024356000550060005260076019f3"


def members(text: str) -> list[dict[str, str]]:
    return [dict(zip(("type", "name"), m.split(), strict=True)) for m in text.split(",")]


PERMIT = {
    "domain": {"name": "USD Coin", "version": "2", "chainId": 8453, "verifyingContract": USDC},
    "types": {
        "Permit": members(
            "address owner,address spender,uint256 value,uint256 nonce,uint256 deadline"
        )
    },
    "message": {
        "owner": PAYEE,
        "spender": PAYEE,
        "value": 2**256 - 1,
        "nonce": 0,
        "deadline": 2**64,
    },
}
PERMIT2 = {
    "domain": {"name": "Permit2", "chainId": 1, "verifyingContract": USDC},
    "types": {
        "PermitBatch": members("PermitDetails[] details,address spender,uint256 sigDeadline"),
        "PermitDetails": members("address token,uint160 amount,uint48 expiration,uint48 nonce"),
    },
    "message": {
        "details": [{"token": USDC, "amount": 2**160 - 1, "expiration": 2**48 - 1, "nonce": 0}],
        "spender": PAYEE,
        "sigDeadline": 10**18,
    },
}
EVERY_TYPE = {
    "domain": {"salt": b"\x01" * 32},
    "types": {"All": members("bytes a,bytes4 b,int8 c,bool d,string e,uint8[2][] f,address g")},
    "message": {
        "a": b"",
        "b": b"abcd",
        "c": -128,
        "d": True,
        "e": "ü",
        "f": [[1, 2]],
        "g": b"\x01" * 20,
    },
}


def connect(anvil: str, account: Any) -> Web3:
    w3 = Web3(Web3.HTTPProvider(anvil, {"timeout": 60}))
    w3.middleware_onion.inject(SignAndSendRawMiddlewareBuilder.build(account), layer=0)
    w3.provider.make_request("anvil_setBalance", [account.address, hex(10**20)])
    w3.eth.default_account = account.address
    return w3


@pytest.mark.parametrize(
    ("kind", "fields"),
    [
        (0, {"gasPrice": 10**10}),
        (1, {"gasPrice": 10**10, "accessList": ACCESS}),
        (2, {}),
        (4, FEES),
    ],
)
def test_web3_transaction_is_mined(
    either: NovaKms, anvil: str, name: str, kind: int, fields: Any
) -> None:
    account = either.account(name)
    w3 = connect(anvil, account)
    if kind == 4:
        delegation = {"chainId": w3.eth.chain_id, "address": PAYEE, "nonce": 1}
        signed = account.sign_authorization(delegation)
        assert signed.authority == bytes.fromhex(account.address[2:])
        fields = {**fields, "authorizationList": [signed], "gas": 100_000}

    sent = w3.eth.send_transaction({"to": PAYEE, "value": 10**16, "data": b"\x01", **fields})

    receipt = w3.eth.wait_for_transaction_receipt(sent)
    assert (receipt["status"], receipt["type"], receipt["from"]) == (1, kind, account.address)
    delegated = b"\xef\x01\x00" + bytes.fromhex(PAYEE[2:])
    assert w3.eth.get_code(account.address) == (delegated if kind == 4 else b"")


def test_transact_works_within_a_policy(either: NovaKms, anvil: str, name: str) -> None:
    w3 = connect(anvil, either.account(name))
    created = w3.eth.contract(abi=[], bytecode=RECORDER).constructor().transact()
    token = w3.eth.wait_for_transaction_receipt(created)["contractAddress"]
    rule = {
        "chain_id": w3.eth.chain_id,
        "to": [token],
        "max_value": 0,
        "max_fee": 10**16,
        "function": "transfer(address,uint256)",
        "arguments": [{"one_of": [PAYEE]}, {"max": 50}],
    }
    w3 = connect(
        anvil, either.account(name, policy={"policy": 1, "allow": [{"transaction": rule}]})
    )
    transfer = w3.eth.contract(token, abi=[TRANSFER]).functions.transfer

    w3.eth.wait_for_transaction_receipt(transfer(PAYEE, 50).transact())
    with pytest.raises(PolicyDenied, match="arguments"):
        transfer(PAYEE, 51).transact()
    assert int.from_bytes(w3.eth.get_storage_at(token, 0), "big") == 50


@pytest.mark.parametrize("fees", [{"gasPrice": 1}, FEES])
def test_signed_transaction_has_the_fields_of_eth_account(either: NovaKms, fees: Any) -> None:
    account = either.account("k")
    transaction = {"chainId": 8453, "nonce": 0, "gas": 21000, "to": PAYEE, "value": 1, **fees}

    signed = account.sign_transaction({**transaction, "from": account.address})

    assert Account.recover_transaction(signed.raw_transaction) == account.address
    assert signed.hash == Web3.keccak(signed.raw_transaction)
    assert signed.v in ((0, 1) if fees is FEES else (16941, 16942))
    with pytest.raises(Refused, match="from"):
        account.sign_transaction({**transaction, "from": PAYEE})
    with pytest.raises(Refused, match="blob"):
        account.sign_transaction(transaction, blobs=[b"data"])


@pytest.mark.parametrize("data", [PERMIT, PERMIT2, EVERY_TYPE], ids=["permit", "permit2", "all"])
def test_eth_account_recovers_typed_data(either: NovaKms, data: Any) -> None:
    account = either.account("k")

    signed = account.sign_typed_data(data["domain"], data["types"], data["message"])

    signable = encode_typed_data(full_message=data)
    assert Account.recover_message(signable, signature=signed.signature) == account.address


def test_domain_is_ordered_as_eth_account_orders_it(either: NovaKms) -> None:
    account = either.account("k")
    domain = members("address verifyingContract,uint256 chainId,string version,string name")
    data = {**PERMIT, "types": {**PERMIT["types"], "EIP712Domain": domain}}

    signed = account.sign_typed_data(full_message=data)

    signable = encode_typed_data(full_message=data)
    assert Account.recover_message(signable, signature=signed.signature) == account.address


@pytest.mark.parametrize(
    ("declared", "domain", "problem"),
    [
        ("string name,uint256 chainId", {"name": "T"}, "chainId' is missing"),
        ("string name,uint256 chainId", {"name": "T", "chainId": None}, "chainId' is missing"),
        ("string name", {"name": "T", "chainId": 1}, "chainId' is not a member"),
    ],
)
def test_domain_that_differs_from_its_type_is_refused_as_eth_account_refuses_it(
    either: NovaKms, declared: str, domain: dict[str, Any], problem: str
) -> None:
    account = either.account("k")
    types = {**PERMIT["types"], "EIP712Domain": members(declared)}
    data = {**PERMIT, "types": types, "domain": domain}

    with pytest.raises(Exception, match="chainId"):
        encode_typed_data(full_message=data)
    with pytest.raises(ValueError, match=problem):
        account.sign_typed_data(full_message=data)
    with pytest.raises(ValueError, match=problem):
        account.sign_typed_data(domain, types, PERMIT["message"])


def test_account_never_signs_a_bare_digest(either: NovaKms) -> None:
    account = either.account("k")
    another_message = PERMIT2
    assert another_message is not PERMIT

    with pytest.raises(Refused, match="only hashes"):
        account.sign_message(encode_typed_data(full_message=PERMIT))
    with pytest.raises(Refused, match="bare digests"):
        account.unsafe_sign_hash(bytes(32))
    assert not hasattr(account, "key")


def test_account_signs_the_typed_data_that_it_has_checked() -> None:
    kms, data = FakeKms(), copy.deepcopy(PERMIT)
    signable = encode_typed_data(full_message=data)

    def sign_after_a_change(**content: Any) -> Any:
        data["message"]["value"] = 2**255
        return kms.sign("k", **content)

    account = KmsAccount(kms.address("k"), sign_after_a_change)
    signed = account.sign_message(signable)

    assert Account.recover_message(signable, signature=signed.signature) == account.address


def test_safe_recovers_its_owner(either: NovaKms, anvil: str) -> None:
    account = either.account("k")
    transaction = SafeTx(
        EthereumClient(anvil),
        USDC,
        PAYEE,
        10**18,
        b"\x01",
        0,
        0,
        0,
        0,
        None,
        None,
        safe_nonce=0,
        safe_version="1.4.1",
        chain_id=1,
    )

    signed = account.sign_typed_data(full_message=transaction.eip712_structured_data)

    (signature,) = SafeSignature.parse_signature(signed.signature, transaction.safe_tx_hash)
    assert signature.owner == account.address


def test_siwe_verifies_the_sign_in(either: NovaKms) -> None:
    account = either.account("k")
    message = SiweMessage(
        domain="example.org",
        address=account.address,
        uri="https://example.org",
        version="1",
        chain_id=1,
        nonce="12345678",
        issued_at="2026-01-01T00:00:00Z",
    )

    signed = account.sign_message(encode_defunct(text=message.prepare_message()))

    message.verify(signed.signature.to_0x_hex())  # raises unless the address signed it


def test_x402_verifies_its_eip3009_payment(either: NovaKms) -> None:
    account = either.account("k")
    requirements = PaymentRequirements(
        scheme="exact",
        network="eip155:8453",
        asset=USDC,
        amount="10000",
        pay_to=PAYEE,
        max_timeout_seconds=60,
        extra={"name": "USD Coin", "version": "2"},
    )

    made = ExactEvmClientScheme(EthAccountSigner(account)).create_payment_payload(requirements)

    payment = ExactEIP3009Payload.from_dict(made)
    digest = hash_eip3009_authorization(payment.authorization, 8453, USDC, "USD Coin", "2")
    assert verify_eoa_signature(digest, bytes.fromhex(payment.signature[2:]), account.address)


def test_hyperliquid_recovers_orders_and_transfers_signed_as_typed_data(either: NovaKms) -> None:
    zero = "0x" + "00" * 20
    transfer_type = "HyperliquidTransaction:UsdSend"
    rules = [
        {"chain_id": 1337, "type": "Agent(string source,bytes32 connectionId)"},
        {
            "chain_id": 421614,
            "type": transfer_type
            + "(string hyperliquidChain,string destination,string amount,uint64 time)",
        },
    ]
    # A key with a policy signs no digest, so this shows that the node got the typed data.
    policy = {
        "policy": 1,
        "allow": [{"typed_data": {**r, "verifying_contract": zero}} for r in rules],
    }
    account = either.account("k", policy=policy)
    order = {"type": "cancel", "cancels": [{"a": 1, "o": 2}]}
    transfer = {"type": "usdSend", "destination": PAYEE, "amount": "1", "time": 1767225600000}

    of_order = hyperliquid.sign_l1_action(account, order, None, 7, None, True)
    of_transfer = hyperliquid.sign_usd_transfer_action(account, transfer, True)

    assert account.address == hyperliquid.recover_agent_or_user_from_l1_action(
        order, of_order, None, 7, None, True
    )
    assert account.address == hyperliquid.recover_user_from_user_signed_action(
        transfer, of_transfer, hyperliquid.USD_SEND_SIGN_TYPES, transfer_type, True
    )


@pytest.mark.parametrize(("algorithm", "jose"), [("p256", "ES256"), ("ed25519", "EdDSA")])
def test_pyjwt_and_x509_accept_the_key(either: NovaKms, algorithm: Any, jose: str) -> None:
    key = either.signing_key("k", algorithm)
    subject = x509.Name.from_rfc4514_string("CN=app")
    start = datetime.datetime(2026, 1, 1)
    builder = x509.CertificateBuilder(subject, subject, key.public_key(), 1, start, start)

    token = jwt.encode({"sub": "app"}, key, jose)
    certificate = builder.sign(key, hashes.SHA256() if algorithm == "p256" else None)

    assert jwt.decode(token, key.public_key(), [jose]) == {"sub": "app"}
    certificate.verify_directly_issued_by(certificate)


def test_key_object_refuses_prehashed_input(either: NovaKms) -> None:
    with pytest.raises(Refused, match="whole messages"):
        either.signing_key("k", "p256").sign(bytes(32), ec.ECDSA(utils.Prehashed(hashes.SHA256())))


def test_solders_verifies_a_signature_against_the_solana_address(either: NovaKms) -> None:
    signature = SolanaSignature(either.signing_key("k", "ed25519").sign(b"message"))

    assert signature.verify(Pubkey.from_string(either.solana_address("k")), b"message")


def test_account_of_the_asynchronous_client_signs_inside_the_event_loop() -> None:
    async def signers() -> tuple[str, str]:
        account, message = await AsyncFakeKms().account("k"), encode_defunct(b"hello")
        signature = account.sign_message(message).signature
        return account.address, Account.recover_message(message, signature=signature)

    address, recovered = asyncio.run(signers())
    assert address == recovered
