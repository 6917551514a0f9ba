"""An eth-account account whose key stays in the cluster. It needs the extra ``nova-kms[eth]``."""

from __future__ import annotations

import inspect
from collections.abc import Callable, Iterable, Mapping
from typing import TYPE_CHECKING, Any, NoReturn

from eth_account.datastructures import SignedMessage, SignedSetCodeAuthorization, SignedTransaction
from eth_account.messages import SignableMessage
from eth_account.signers.local import LocalAccount
from eth_keys.datatypes import Signature as RecoverableSignature
from hexbytes import HexBytes

from .eip191 import recover
from .errors import Refused, UnexpectedKey
from .ethereum import checksummed, keccak256, prefixed, read_address
from .operations import malformed
from .policy import Policy
from .privacy import stays_in_process
from .recovery import check_recipient, other_funds, recovery_address
from .transactions import authorization_fields, transaction_fields
from .typed_data import DOMAIN, hash_parts, typed_data_fields
from .values import Signature

if TYPE_CHECKING:
    from web3 import Web3
    from web3.types import TxReceipt

_PERSONAL_MESSAGE = b"E"
_TYPED_DATA = b"\x01"
_ETHEREUM_V = 27
_EIP155_V = 35


@stays_in_process
class KmsAccount(LocalAccount):
    """An account from :meth:`nova_kms.NovaKms.account`.

    It extends ``LocalAccount`` because web3.py's signing middleware accepts nothing else. It sends
    the whole transaction or message to the node, so policies and the audit log see what is signed.
    It raises :class:`nova_kms.UnexpectedKey` rather than return a signature of another address.
    Its methods block, also if an ``AsyncNovaKms`` made it.
    """

    def __init__(
        self,
        address: str,
        sign: Callable[..., Signature],
        *,
        unsafe_sign_hash: bool = False,
        policy: Policy | None = None,
    ) -> None:
        self._address = checksummed(address)
        self._request_signature = sign
        self._signs_hashes = unsafe_sign_hash
        self._policy = policy

    def __repr__(self) -> str:
        return f"KmsAccount({self.address})"

    @property
    def key(self) -> NoReturn:
        """Raises AttributeError, because the private key never leaves the cluster."""
        raise AttributeError("a Nova KMS account has no private key; call its sign_* methods")

    def encrypt(self, password: str, kdf: Any = None, iterations: int | None = None) -> NoReturn:
        """Raises :class:`Refused`, because the private key never leaves the cluster."""
        raise Refused("the private key of a Nova KMS account can't be exported", "unsupported")

    def unsafe_sign_hash(self, message_hash: Any) -> SignedMessage:
        """Signs a digest, which could stand for any action, if the account was made to allow it."""
        if not self._signs_hashes:
            raise Refused(
                "this account does not sign bare digests; use sign_typed_data, sign_message or "
                "sign_transaction, or allow it with kms.account(name, unsafe_sign_hash=True)",
                "unsupported",
            )
        return _signed_message(self._sign(digest=message_hash))

    def sign_message(self, signable_message: SignableMessage) -> SignedMessage:
        """Signs the result of ``encode_defunct``, or of ``encode_typed_data``.

        ``encode_typed_data`` keeps only two hashes. Libraries such as the Hyperliquid SDK call it
        just before this method, so the account looks among its caller's local variables for the
        typed data that has exactly those hashes, and signs a copy of that. So the signature is
        always for the message that was passed. If there is no such variable, it refuses, unless
        the account may sign bare digests.
        """
        version, header, body = map(bytes, signable_message)
        if (version, header) == (_PERSONAL_MESSAGE, b"thereum Signed Message:\n%d" % len(body)):
            return _signed_message(self._sign(body))
        frame = inspect.currentframe()
        variables = list(frame.f_back.f_locals.values()) if frame and frame.f_back else []
        del frame
        data = _typed_data_with(header + body, variables) if version == _TYPED_DATA else None
        if data is None and self._signs_hashes:
            return self.unsafe_sign_hash(keccak256(b"\x19" + version + header + body))
        if data is None:
            raise Refused(
                "this message contains only hashes, which an account does not sign, and the "
                "calling function has no local variable with its typed data; call "
                "sign_typed_data(full_message=...) with the typed data itself",
                "unsupported",
            )
        return _signed_message(self._sign(typed_data=data))

    def sign_typed_data(
        self,
        domain_data: Mapping[str, Any] | None = None,
        message_types: Mapping[str, Any] | None = None,
        message_data: Mapping[str, Any] | None = None,
        full_message: Mapping[str, Any] | None = None,
    ) -> SignedMessage:
        """Signs typed data (EIP-712), given in three parts or as ``full_message``."""
        parts = {"domain": domain_data, "types": message_types, "message": message_data}
        if full_message is not None and any(part is not None for part in parts.values()):
            raise ValueError("pass either full_message or its three parts")
        return _signed_message(self._sign(typed_data=_as_eth_account_reads(full_message or parts)))

    def sign_transaction(
        self, transaction_dict: Mapping[str, Any], blobs: Any = None
    ) -> SignedTransaction:
        """Signs a transaction of type 0, 1, 2 or 4."""
        if blobs:
            raise Refused("blob transactions (type 3) are not supported", "unsupported")
        transaction = dict(transaction_dict)
        sender = transaction.pop("from", None)
        if sender is not None and read_address("from", prefixed(sender)) != self.address.lower():
            raise Refused(f"'from' must be this account's address, {self.address}", "bad_request")
        signed = self._sign(transaction=transaction)
        r, s, parity = _split(signed)
        fields = transaction_fields(transaction)
        v = parity if "access_list" in fields else parity + _EIP155_V + 2 * int(fields["chain_id"])
        raw, hash_ = HexBytes(signed.raw_transaction or ""), HexBytes(signed.transaction_hash or "")
        return SignedTransaction(raw, hash_, r, s, v)

    # LocalAccount declares SignedMessage here, but returns this type too.
    def sign_authorization(  # type: ignore[override]
        self, authorization: Mapping[str, Any]
    ) -> SignedSetCodeAuthorization:
        """Signs an EIP-7702 authorization with ``chainId``, ``address`` and ``nonce``."""
        signed = self._sign(authorization=authorization)
        r, s, parity = _split(signed)
        fields = authorization_fields(authorization)
        return SignedSetCodeAuthorization(
            chain_id=int(fields["chainId"]),
            address=bytes.fromhex(fields["address"][2:]),
            nonce=int(fields["nonce"]),
            y_parity=parity,
            r=r,
            s=s,
            signature=RecoverableSignature(vrs=(parity, r, s)),
            authorization_hash=HexBytes(signed.digest or ""),
        )

    def sweep(
        self,
        w3: Web3,
        token: str | None = None,
        *,
        to: str | None = None,
        timeout: float = 120,
        own_address_only: bool = False,
    ) -> TxReceipt | None:
        """Sends the whole balance of a token, or all ether less the fee, to the recovery address.

        Sweep tokens first, because their transfers cost ether. A little ether stays behind if the
        recipient is a contract or the chain is a rollup, where the fee is not known in advance.
        Funds in a Safe or a smart account that the key controls do not move.

        Args:
            w3: The connection to the chain. It needs no signing middleware.
            token: The address of an ERC-20 token; ether if left out.
            to: The recipient; if left out, the one to which the key's policy allows any amount.
            timeout: Seconds to wait for the receipt.
            own_address_only: Accepts that there is nothing to send, although the key controls a
                Safe or a smart account.

        Returns:
            The receipt, or None if the balance is zero, or for ether no more than the fee.

        Raises:
            ValueError: If the recipient is not clear, or is a placeholder or a burn address;
                ``token`` is not a token; or the account can't pay the fee of a token's transfer or
                an unknown rollup's L1 fee.
            Refused: If there is nothing to send, and the funds may be in such an account.
        """
        from .sweep import sweep  # noqa: PLC0415

        contract = None if token is None else read_address("token", prefixed(token))
        if to is None:
            to = recovery_address(self._policy, w3.eth.chain_id, contract)
        recipient = check_recipient(read_address("to", prefixed(to)))
        receipt = sweep(w3, self, contract, recipient, timeout)
        if receipt is None and not own_address_only and (holder := other_funds(self._policy)):
            raise Refused(
                f"sweep found nothing to send at {self.address}, and does not reach the funds in "
                f'{holder}; see "Empty a Safe or a smart account" in the client\'s README, or pass '
                "own_address_only=True",
                code="funds_elsewhere",
            )
        return receipt

    def _sign(self, *message: bytes, **content: Any) -> Signature:
        signed = self._request_signature(*message, **content)
        try:
            signer = checksummed(recover(HexBytes(signed.digest or ""), signed.signature))
        except ValueError:
            raise malformed("signature") from None
        if signer != self.address:
            raise UnexpectedKey(
                f"the cluster signed with {signer}, but this account is {self.address}; the "
                "cluster or the app has changed, as after a restart of 'nova-kms dev' without "
                "--seed or --data"
            )
        return signed


def _as_eth_account_reads(data: Mapping[str, Any]) -> dict[str, Any]:
    """Drops what eth-account ignores: other members, and the declared order of the domain.

    Like eth-account, it raises ValueError if the domain does not have exactly the declared members.
    """
    read = {name: data.get(name) for name in ("types", "primaryType", "domain", "message")}
    if isinstance(types := read["types"], Mapping):
        if DOMAIN in types and isinstance(domain := read["domain"], Mapping):
            _require_declared_members(domain, types[DOMAIN])
        read["types"] = {name: members for name, members in types.items() if name != DOMAIN}
    return read


def _require_declared_members(domain: Mapping[str, Any], members: Any) -> None:
    try:
        declared = {member["name"] for member in members}
    except KeyError, TypeError:
        raise ValueError(f"each member of 'typed_data.types.{DOMAIN}' needs a 'name'") from None
    given = {name for name, value in domain.items() if value is not None}
    if missing := declared - given:
        raise ValueError(f"'typed_data.domain.{min(missing)}' is missing, but {DOMAIN} declares it")
    if undeclared := given - declared:
        raise ValueError(f"'typed_data.domain.{min(undeclared)}' is not a member of {DOMAIN}")


def _typed_data_with(hashes: bytes, candidates: Iterable[object]) -> Mapping[str, Any] | None:
    for candidate in candidates:
        if isinstance(candidate, dict) and "types" in candidate:
            try:
                # A copy, so that another thread can't change the data after this check.
                data = typed_data_fields(_as_eth_account_reads(candidate))
                if hash_parts(data) == hashes:
                    return data
            except ValueError, TypeError, AttributeError:
                continue
    return None


def _split(signed: Signature) -> tuple[int, int, int]:
    raw = bytes.fromhex(signed.signature[2:])
    return int.from_bytes(raw[:32], "big"), int.from_bytes(raw[32:64], "big"), raw[64] % _ETHEREUM_V


def _signed_message(signed: Signature) -> SignedMessage:
    r, s, parity = _split(signed)
    digest = HexBytes(signed.digest or "")
    return SignedMessage(digest, r, s, parity + _ETHEREUM_V, HexBytes(signed.signature))
