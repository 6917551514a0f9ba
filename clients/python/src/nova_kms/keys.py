"""The two key pairs of an app's instance, and where they are."""

from __future__ import annotations

import base64
import hashlib
import os
from collections.abc import Mapping
from typing import Protocol

from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat

from . import eip191, secp256k1
from .envelope import Envelope, EnvelopeCipher
from .network_errors import NoAnswer
from .privacy import hides_frames, stays_in_process
from .transport import Http, check_url

CAPSULE_URL = "http://127.0.0.1:18000"
"""Where the Capsule runtime listens inside an enclave, unless the manifest says otherwise."""


class Keys(Protocol):
    """What an instance does with its keys. Both are in ``NovaAppRegistry``, which nodes ask.

    For keys with ``callers.attested``, an implementation also needs :meth:`CapsuleKeys.attest`.
    """

    async def sign(self, text: str) -> str:
        """Signs ``text`` with the wallet's key (EIP-191)."""

    async def seal(self, receiver: bytes, plaintext: str) -> Envelope:
        """Seals ``plaintext`` for the owner of the public key ``receiver`` (P-384, DER)."""

    async def open(self, envelope: Envelope) -> str:
        """Opens what the envelope's sender sealed; ValueError where it did not."""

    async def close(self) -> None:
        """Ends what these keys hold open."""


async def attestation_of(keys: Keys) -> Mapping[str, str] | None:
    """Returns the proof that ``keys`` are in an enclave, or None if they can't give one."""
    attest = getattr(keys, "attest", None)
    return None if attest is None else await attest()


def from_hex(text: str | bytes) -> bytes:
    """Bytes as they are, or from hex with or without 0x; ValueError, without the text, else."""
    if isinstance(text, bytes):
        return text
    try:
        return bytes.fromhex(text.removeprefix("0x"))
    except ValueError:
        raise ValueError("that is not hex") from None


@stays_in_process
class AppKeys:
    """Keys that are given, for apps outside a TEE."""

    @hides_frames
    def __init__(self, wallet: str | bytes, tee: str | bytes) -> None:
        """Takes both private keys, as bytes or in hex.

        Args:
            wallet: secp256k1, 32 bytes.
            tee: P-384, DER-encoded (PKCS #8).

        Raises:
            ValueError: Where one of them is no such key.
        """
        try:
            self._wallet = secp256k1.PrivateKey(from_hex(wallet))
        except ValueError:
            raise ValueError("wallet: the key is not a secp256k1 private key") from None
        try:
            self._envelopes = EnvelopeCipher(from_hex(tee))
        except ValueError, TypeError:
            raise ValueError("tee: the key is not a P-384 private key in DER (PKCS #8)") from None

    @classmethod
    def generate(cls) -> AppKeys:
        """Returns new keys that exist only in this process, for the holder of a short grant."""
        tee = ec.generate_private_key(ec.SECP384R1())
        der = tee.private_bytes(Encoding.DER, PrivateFormat.PKCS8, NoEncryption())
        return cls(os.urandom(32), der)

    @property
    def identity(self) -> dict[str, str]:
        """The public keys, as in an ``identity.json``."""
        return {"wallet": self.address, "teePubkey": self.public_key.hex()}

    @property
    def address(self) -> str:
        """The wallet's address, which the registry has to know."""
        return self._wallet.address

    @property
    def public_key(self) -> bytes:
        """The P-384 public key that the registry has to know, DER-encoded."""
        return self._envelopes.public_key

    def __repr__(self) -> str:
        return f"AppKeys({self.address})"

    async def sign(self, text: str) -> str:
        return eip191.sign(self._wallet, text)

    async def seal(self, receiver: bytes, plaintext: str) -> Envelope:
        return self._envelopes.seal(receiver, plaintext)

    async def open(self, envelope: Envelope) -> str:
        return self._envelopes.open(envelope)

    async def close(self) -> None:
        pass


class CapsuleKeys:
    """Keys that stay in the TEE, which the Capsule runtime asks to sign, seal and open."""

    def __init__(self, url: str = CAPSULE_URL) -> None:
        """Takes the URL of the Capsule API."""
        self._url = check_url("url", url).rstrip("/")
        self._http = Http()

    def __repr__(self) -> str:
        return f"CapsuleKeys({self._url})"

    async def _call(self, path: str, body: dict[str, object], *fields: str) -> list[str]:
        answer = await self._http.send("POST", self._url + path, body=body)
        values = [answer.json().get(field) for field in fields]
        texts = [value for value in values if isinstance(value, str)]
        if not answer.is_ok or len(texts) < len(fields):
            raise ValueError(f"it answered {path} with {answer.status}")
        return texts

    async def _must(self, path: str, body: dict[str, object], *fields: str) -> list[str]:
        """A call without which nothing can be sent to a node."""
        try:
            return await self._call(path, body, *fields)
        except (NoAnswer, ValueError) as e:
            message = f"the Capsule API at {self._url}: {e}"
            raise NoAnswer(message, may_have_acted=False) from None

    async def sign(self, text: str) -> str:
        body: dict[str, object] = {"message": text, "include_attestation": False}
        return (await self._must("/v1/eth/sign", body, "signature"))[0]

    async def seal(self, receiver: bytes, plaintext: str) -> Envelope:
        body: dict[str, object] = {
            "plaintext": plaintext,
            "client_public_key": "0x" + receiver.hex(),
        }
        fields = ("enclave_public_key", "nonce", "encrypted_data")
        return Envelope(*map(from_hex, await self._must("/v1/encryption/encrypt", body, *fields)))

    async def open(self, envelope: Envelope) -> str:
        body: dict[str, object] = {
            "client_public_key": "0x" + envelope.sender.hex(),
            "nonce": "0x" + envelope.nonce.hex(),
            "encrypted_data": "0x" + envelope.ciphertext.hex(),
        }
        return (await self._call("/v1/encryption/decrypt", body, "plaintext"))[0]

    async def attest(self) -> Mapping[str, str]:
        """Returns the enclave's ``document``, and its wallet's ``signature`` of its key."""
        try:
            key = await self._http.send("GET", self._url + "/v1/encryption/public_key")
            document = await self._http.send("POST", self._url + "/v1/attestation", body={})
            if not (key.is_ok and document.is_ok):
                status = document.status if key.is_ok else key.status
                raise NoAnswer(f"it gave no attestation, but status {status}")
            key_hash = hashlib.sha256(from_hex(str(key.json().get("public_key_der")))).hexdigest()
        except (NoAnswer, ValueError) as e:
            raise NoAnswer(f"the Capsule API at {self._url}: {e}", may_have_acted=False) from None
        return {
            "document": base64.b64encode(document.body).decode(),
            "signature": await self.sign("NovaKMS:EnclaveKey:" + key_hash),
        }

    async def close(self) -> None:
        await self._http.close()
