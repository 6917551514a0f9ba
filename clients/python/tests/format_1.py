"""Makes the ciphertexts that releases before 2.0.0 wrote, from the manual's description."""

from __future__ import annotations

import os

from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.hashes import SHA256
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

ROOT_KEY_PATH = "nova-kms/encrypt/v1"


def format_1(root_key: bytes, plaintext: bytes, associated_data: bytes = b"") -> bytes:
    salt = os.urandom(32)
    header = b"NKE\1\0" + salt
    key = HKDF(SHA256(), 44, salt, ROOT_KEY_PATH.encode()).derive(root_key)
    return header + AESGCM(key[:32]).encrypt(key[32:], plaintext, header + associated_data)
