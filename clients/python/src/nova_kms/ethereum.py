"""Ethereum's basic values, read from the forms that Python libraries and JSON use."""

from __future__ import annotations

import re
from decimal import Decimal
from typing import TYPE_CHECKING, cast

from Cryptodome.Hash import keccak

if TYPE_CHECKING:
    from eth_typing import ChecksumAddress as ChecksumAddress  # noqa: PLC0414
else:
    ChecksumAddress = str

WORD_BYTES = 32
ADDRESS_BYTES = 20

_INTEGER = re.compile(r"-?[0-9]{1,100}|0[xX][0-9a-fA-F]{1,100}")
_HEX = re.compile(r"0x[0-9a-fA-F]*")
_MAX_EXACT_FLOAT = 2**53


def keccak256(data: bytes) -> bytes:
    """Returns Ethereum's hash of ``data``."""
    return keccak.new(digest_bits=256, data=data).digest()


def checksummed(address: str) -> ChecksumAddress:
    """Returns an address in the mixed case of EIP-55."""
    digits = address[2:].lower()
    flags = keccak256(digits.encode()).hex()
    mixed = (d.upper() if f > "7" else d for d, f in zip(digits, flags, strict=False))
    return cast("ChecksumAddress", "0x" + "".join(mixed))


def to_hex(data: bytes) -> str:
    """Returns ``0x`` and the bytes in hex, also for subclasses that override ``hex``."""
    return "0x" + bytes(data).hex()


def read_integer(name: str, value: object) -> int:
    """Reads an int, decimal or ``0x`` text, or a Decimal or float that is exactly an integer."""
    if isinstance(value, int) and not isinstance(value, bool):
        return int(value)
    if isinstance(value, str) and _INTEGER.fullmatch(value):
        return int(value, 16 if value[:2] in ("0x", "0X") else 10)
    if isinstance(value, Decimal) and value.is_finite() and value == value.to_integral_value():
        return int(value)
    if isinstance(value, float) and value.is_integer() and abs(value) < _MAX_EXACT_FLOAT:
        return int(value)
    raise ValueError(f"'{name}' must be an exact integer: an int, decimal text or 0x text")


def read_unsigned(name: str, value: object, bits: int = 256) -> int:
    """Reads an integer that fits ``uint<bits>``."""
    number = read_integer(name, value)
    if not 0 <= number < 1 << bits:
        raise ValueError(f"'{name}' must be between 0 and 2^{bits} - 1")
    return number


def read_bytes(name: str, value: object, length: int | None = None) -> bytes:
    """Reads bytes, or hex text with ``0x``."""
    if isinstance(value, (bytes, bytearray, memoryview)):
        data = bytes(value)
    elif isinstance(value, str) and _HEX.fullmatch(value or "0x") and len(value) % 2 == 0:
        data = bytes.fromhex(value[2:])
    else:
        raise ValueError(f"'{name}' must be bytes, or hex text that starts with 0x")
    if length is not None and len(data) != length:
        raise ValueError(f"'{name}' must have {length} bytes, but has {len(data)}")
    return data


def read_address(name: str, value: object) -> str:
    """Reads an address and returns it in lower case. Mixed case must pass EIP-55."""
    address = to_hex(read_bytes(name, value, ADDRESS_BYTES))
    if isinstance(value, str):
        is_mixed = value[2:] not in (address[2:], address[2:].upper())
        if is_mixed and value != checksummed(address):
            raise ValueError(f"'{name}' has a wrong EIP-55 checksum; check the address for typos")
    return address


def prefixed(value: object) -> object:
    """Adds ``0x`` to hex text that lacks it, for fields in which that is not ambiguous."""
    if not isinstance(value, str):
        return value
    return "0x" + (value[2:] if value[:2] in ("0x", "0X") else value)


def word(number: int) -> bytes:
    """Returns a 32-byte ABI word, in two's complement."""
    return (number % (1 << 256)).to_bytes(WORD_BYTES, "big")
