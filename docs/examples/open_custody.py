"""Opens a custody file as docs/design/protocol.md describes it, without any code of Nova KMS.

    pip install "cryptography>=51" pycryptodomex
    python open_custody.py custody.json anna.pem ben.pem

It prints the master secret, so run it only on an offline machine that you wipe afterwards.
"""

import base64
import getpass
import hashlib
import hmac
import json
import sys
from pathlib import Path
from typing import Any

from Cryptodome.Cipher import AES
from Cryptodome.Hash import keccak
from Cryptodome.IO import PEM, PKCS8
from Cryptodome.Util.asn1 import DerOctetString, DerSequence
from Cryptodome.Util.Padding import unpad
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, mlkem
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF, HKDFExpand

FORMATS = ("nova-kms-custody-1", "nova-kms-custody-2", "nova-kms-custody-3")
HYBRID_OID = "2.25.157866242181504246362206819832190072451"
SUITE = b"HPKE" + bytes.fromhex("0051 0002 0002")
P384 = ec.SECP384R1()


def octets(der: bytes) -> bytes:
    """Returns the content of an OCTET STRING."""
    return DerOctetString().decode(der).payload


def read_key(pem: str, password: str) -> tuple[Any, bytes | None]:
    """Returns a key file's P-384 key, and its hybrid seed if it has one."""
    scheme, encrypted = DerSequence().decode(PEM.decode(pem)[0])
    kdf, cipher = DerSequence().decode(DerSequence().decode(scheme)[1])
    salt, iterations = DerSequence().decode(DerSequence().decode(kdf)[1])[:2]
    key = hashlib.pbkdf2_hmac("sha256", password.encode(), octets(salt), iterations, 32)
    aes = AES.new(key, AES.MODE_CBC, iv=octets(DerSequence().decode(cipher)[1]))
    try:
        plain = unpad(aes.decrypt(octets(encrypted)), 16)
        algorithm, content, _ = PKCS8.unwrap(plain)
    except ValueError:
        raise ValueError("the password is wrong") from None
    if algorithm != HYBRID_OID:
        return serialization.load_der_private_key(plain, None), None
    seed, p384 = DerSequence().decode(content)
    return serialization.load_der_private_key(p384, None), octets(seed)


def open_box(seed: bytes, info: bytes, box: dict[str, str]) -> bytes:
    """Opens a box of section 21."""
    enc, ciphertext = (base64.urlsafe_b64decode(box[name] + "==") for name in ("enc", "ciphertext"))
    expanded = hashlib.shake_256(seed).digest(112)
    lattice = mlkem.MLKEM1024PrivateKey.from_seed_bytes(expanded[:64])
    curve = ec.derive_private_key(int.from_bytes(expanded[64:], "big"), P384)
    own_point = curve.public_key().public_bytes(
        serialization.Encoding.X962, serialization.PublicFormat.UncompressedPoint
    )
    point = enc[1568:]
    shared = hashlib.sha3_256(
        lattice.decapsulate(enc[:1568])
        + curve.exchange(ec.ECDH(), ec.EllipticCurvePublicKey.from_encoded_point(P384, point))
        + point
        + own_point
        + b"MLKEM1024-P384"
    ).digest()

    # The key schedule of RFC 9180, section 5.1, in base mode.
    def extract(salt: bytes, label: bytes, data: bytes) -> bytes:
        return hmac.digest(salt, b"HPKE-v1" + SUITE + label + data, "sha384")

    def expand(label: bytes, length: int) -> bytes:
        context = b"\0" + extract(b"", b"psk_id_hash", b"") + extract(b"", b"info_hash", info)
        labeled = length.to_bytes(2, "big") + b"HPKE-v1" + SUITE + label + context
        return HKDFExpand(hashes.SHA384(), length, labeled).derive(extract(shared, b"secret", b""))

    return AESGCM(expand(b"key", 32)).decrypt(expand(b"base_nonce", 12), ciphertext, None)


def open_share(file: Any, p384: Any, seed: bytes | None) -> tuple[int, bytes]:
    """Returns the index and the share of the custodian who has these keys."""
    public = p384.public_key().public_bytes(
        serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo
    )
    entry = next((e for e in file["custodians"] if e["public_key"] == public.hex()), None)
    if entry is None or ("hybrid_share" in entry and seed is None):
        raise ValueError("the custody file has no share for one of the key files")
    named = {"cluster": file["cluster"], "index": entry["index"], "name": entry["name"]}
    context = json.dumps(named, sort_keys=True, separators=(",", ":")).encode()
    if seed is not None and "hybrid_share" in entry:
        share = open_box(seed, b"NovaKMS:StoredShare:1:" + context, entry["hybrid_share"])
    else:
        sealed = {name: bytes.fromhex(text) for name, text in entry["sealed_share"].items()}
        sender = serialization.load_der_public_key(sealed["ephemeral_pubkey"])
        hkdf = HKDF(hashes.SHA256(), 32, b"nova-kms:custody-share:v1", context)
        key = hkdf.derive(p384.exchange(ec.ECDH(), sender))
        share = AESGCM(key).decrypt(sealed["nonce"], sealed["encrypted_data"], None)
    committed = b"nova-kms:custody-commitment:v1" + bytes([entry["index"]]) + share
    if hashlib.sha256(committed).hexdigest() != entry["commitment"]:
        raise ValueError(f"the share of {entry['name']} does not match its commitment")
    return entry["index"], share


def multiply(a: int, b: int) -> int:
    """Multiplies in GF(2^8)."""
    product = 0
    for bit in range(8):
        product ^= a * (b >> bit & 1)
        a = a << 1 ^ 0x11B * (a >> 7)
    return product


def combine(shares: dict[int, bytes]) -> bytes:
    """Returns the values at 0 of the polynomials through the shares."""
    result = bytes(32)
    for index, share in shares.items():
        weight = 1
        for other in shares.keys() - {index}:
            quotient = next(q for q in range(256) if multiply(q, index ^ other) == other)
            weight = multiply(weight, quotient)
        result = bytes(r ^ multiply(s, weight) for r, s in zip(result, share, strict=True))
    return result


def open_custody(text: str, keys: list[tuple[Any, bytes | None]]) -> bytes:
    """Returns the master secret, with 32 bytes for each generation."""
    copy = json.loads(text)
    file = copy[0] if isinstance(copy, list) else copy
    if file["format"] not in FORMATS:
        raise ValueError("the custody file has an unknown format")
    shares = dict(open_share(file, *key) for key in keys)
    if len(shares) < file["threshold"]:
        raise ValueError(f"the keys of {file['threshold']} custodians are needed")
    secret = combine(shares)
    if "encrypted_secret" in file:
        encrypted = bytes.fromhex(file["encrypted_secret"])
        secret = AESGCM(secret).decrypt(encrypted[:12], encrypted[12:], None)
    if keccak.new(data=secret, digest_bits=256).hexdigest() != file["cluster"]["master_secret_hash"]:
        raise ValueError("the shares do not give the secret that the file names")
    return secret


if __name__ == "__main__":
    custody, *key_files = (Path(name) for name in sys.argv[1:])
    opened = [read_key(f.read_text(), getpass.getpass(f"Password of {f}: ")) for f in key_files]
    print(open_custody(custody.read_text(), opened).hex())
