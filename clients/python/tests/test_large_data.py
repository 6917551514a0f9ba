"""Encryption needs little more memory than its input and its output."""

from __future__ import annotations

import mmap
import os
import subprocess
import sys

import pytest
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.ciphers.aead import AESGCM
from cryptography.hazmat.primitives.kdf.hkdf import HKDF

from nova_kms import InvalidCiphertext, Secret
from nova_kms.testing import FakeKms

MIB = 1 << 20
PEAKS = """
import sys
from nova_kms.testing import FakeKms

def peak():
    with open("/proc/self/status") as status:
        return next(int(line.split()[1]) << 10 for line in status if line.startswith("VmHWM"))

kms, size = FakeKms(), 200 << 20
kms.decrypt(kms.encrypt(b""))
before = peak()
data = {"bytes": bytes, "bytearray": bytearray}[sys.argv[1]](b"x") * size
data = kms.encrypt(data)
print((peak() - before) / size)
data = kms.decrypt(data)
print((peak() - before) / size)
assert data.count(b"x") == size
"""


@pytest.mark.skipif(sys.platform != "linux", reason="reads the peak memory from /proc")
@pytest.mark.parametrize("kind", ["bytes", "bytearray"])
def test_200_mib_take_at_most_2_2_times_their_size_in_each_direction(kind: str) -> None:
    printed = subprocess.check_output([sys.executable, "-c", PEAKS, kind], text=True, timeout=300)

    encrypting, decrypting = map(float, printed.split())
    assert 1.9 < encrypting <= decrypting <= 2.2


@pytest.mark.parametrize("size", [0, MIB - 1, MIB, MIB + 1, 3 * MIB + 5])
def test_data_of_several_chunks_is_one_aes_gcm_message(size: int) -> None:
    kms, data = FakeKms(), os.urandom(size)

    ciphertext = kms.encrypt(memoryview(data), "row")

    header, salt, info = ciphertext[:38], ciphertext[6:38], "nova-kms/encrypt/v2"
    key = HKDF(hashes.SHA256(), 44, salt, info.encode()).derive(kms.derive(f"{info}/{salt.hex()}"))
    assert AESGCM(key[:32]).decrypt(key[32:], ciphertext[38:], header + b"row") == data
    plaintext = kms.decrypt(bytearray(ciphertext), "row")
    assert (type(ciphertext), type(plaintext)) == (bytes, Secret)
    assert (plaintext, hash(plaintext)) == (data, hash(data))
    with pytest.raises(InvalidCiphertext):
        kms.decrypt(ciphertext[:-17] + bytes([ciphertext[-17] ^ 1]) + ciphertext[-16:], "row")


def test_plaintext_beyond_the_limit_is_refused_before_any_request() -> None:
    kms = FakeKms()
    kms.fail_next()

    with pytest.raises(ValueError, match=r"at most 2147483647 bytes, but has 2147483648.*in parts"):
        kms.encrypt(memoryview(mmap.mmap(-1, 2**31)))
