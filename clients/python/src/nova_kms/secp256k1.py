"""ECDSA on secp256k1, with signatures from which the signer can be recovered.

OpenSSL signs, in constant time and deterministically (RFC 6979), and this module recovers signers.
The arithmetic in this module sees only public values.
"""

from __future__ import annotations

import functools
import itertools

from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec, utils
from cryptography.hazmat.primitives.serialization import Encoding, PublicFormat

from .ethereum import WORD_BYTES, keccak256, to_hex, word

ORDER = 0xFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFFEBAAEDCE6AF48A03BBFD25E8CD0364141

_PRIME = 2**256 - 2**32 - 977
_GENERATOR = (
    0x79BE667EF9DCBBAC55A06295CE870B07029BFCDB2DCE28D959F2815B16F81798,
    0x483ADA7726A3C4655DA4FBFC0E1108A8FD17B448A68554199C47D08FFB10D4B8,
)
_INFINITY = (0, 1, 0)
_WINDOW_BITS = 6
_DIGITS = 1 << _WINDOW_BITS

type _Affine = tuple[int, int]
type _Jacobian = tuple[int, int, int]
type _Table = list[list[_Affine]]


class PrivateKey:
    """A private key.

    Attributes:
        public_key: The uncompressed point.
        address: The Ethereum address, in lower case.
    """

    def __init__(self, secret: bytes) -> None:
        """Takes a big-endian number, and raises ValueError unless it is a valid key."""
        number = int.from_bytes(secret, "big")
        if not 0 < number < ORDER:
            raise ValueError("the key is not a secp256k1 private key")
        self._key = ec.derive_private_key(number, ec.SECP256K1())
        point = self._key.public_key().public_bytes(Encoding.X962, PublicFormat.UncompressedPoint)
        self.public_key = point
        self.address = address_of(point)

    def sign(self, digest: bytes) -> bytes:
        """Returns r, s in the lower half, and v as 0 or 1."""
        method = ec.ECDSA(utils.Prehashed(hashes.SHA256()), deterministic_signing=True)
        r, s = utils.decode_dss_signature(self._key.sign(digest, method))
        s = min(s, ORDER - s)
        # OpenSSL does not report its point, so it is computed as a verifier does (SEC 1, 4.1.4).
        inverse = pow(s, -1, ORDER)
        factor = int.from_bytes(digest, "big") * inverse % ORDER
        total = _add_multiple(_INFINITY, factor, _generator_table())
        ((_, y),) = _all_affine([_add_multiple(total, r * inverse % ORDER, self._table)])
        return word(r) + word(s) + bytes([y % 2])

    @functools.cached_property
    def _table(self) -> _Table:
        numbers = self._key.public_key().public_numbers()
        return _table_of((numbers.x, numbers.y))


def address_of(public_key: bytes) -> str:
    """Returns the lower-case Ethereum address of an uncompressed point."""
    return to_hex(keccak256(public_key[1:])[12:])


def recover(digest: bytes, signature: bytes) -> bytes:
    """Returns the uncompressed public key that signed ``digest`` (SEC 1, section 4.1.6).

    Args:
        digest: 32 bytes.
        signature: r, s, and v as 0 or 1.

    Raises:
        ValueError: If no key can have made the signature.
    """
    r, s = (int.from_bytes(signature[at : at + WORD_BYTES], "big") for at in (0, WORD_BYTES))
    parity = signature[2 * WORD_BYTES :]
    is_in_range = 0 < r < ORDER and 0 < s < ORDER and parity in (b"\0", b"\1")
    if not is_in_range or len(digest) != WORD_BYTES:
        raise ValueError("the signature is invalid")
    inverse = pow(r, -1, ORDER)
    factor = -int.from_bytes(digest, "big") * inverse % ORDER
    point = _affine(_sum_of_multiples(factor, s * inverse % ORDER, _lift(r, parity[0])))
    if point is None:
        raise ValueError("the signature is invalid")
    return b"\4" + word(point[0]) + word(point[1])


def _lift(x: int, parity: int) -> _Affine:
    square = (x**3 + 7) % _PRIME
    y = pow(square, (_PRIME + 1) // 4, _PRIME)
    if y * y % _PRIME != square:
        raise ValueError("the signature is invalid")
    return x, y if y % 2 == parity else _PRIME - y


def _sum_of_multiples(a: int, b: int, point: _Affine) -> _Jacobian:
    """Returns ``a`` times the generator plus ``b`` times ``point``, with Shamir's trick."""
    addends = (None, _GENERATOR, point, _affine(_add((*_GENERATOR, 1), point)))
    total = _INFINITY
    for bit in reversed(range(ORDER.bit_length())):
        total = _double(total)
        if addend := addends[(a >> bit & 1) + 2 * (b >> bit & 1)]:
            total = _add(total, addend)
    return total


@functools.cache
def _generator_table() -> _Table:
    return _table_of(_GENERATOR)


def _table_of(point: _Affine) -> _Table:
    """Returns, for each digit of a factor, the multiples of ``point`` that it can stand for."""
    table = []
    for _ in range(0, ORDER.bit_length(), _WINDOW_BITS):
        multiples = itertools.accumulate([point] * (_DIGITS - 1), _add, initial=(*point, 1))
        *row, point = _all_affine(list(multiples))
        table.append(row)
    return table


def _add_multiple(total: _Jacobian, factor: int, table: _Table) -> _Jacobian:
    """Adds ``factor`` times the point of ``table``, which needs no doubling."""
    for row in table:
        factor, digit = divmod(factor, _DIGITS)
        if digit:
            total = _add(total, row[digit - 1])
    return total


def _all_affine(points: list[_Jacobian]) -> list[_Affine]:
    """Converts finite points with one inversion in total (Montgomery's trick)."""
    products = [1]
    for _, _, z in points:
        products.append(products[-1] * z % _PRIME)
    rest, converted = pow(products.pop(), -1, _PRIME), []
    for x, y, z in reversed(points):
        inverse, rest = rest * products.pop() % _PRIME, rest * z % _PRIME
        square = inverse * inverse % _PRIME
        converted.append((x * square % _PRIME, y * square * inverse % _PRIME))
    return converted[::-1]


def _double(point: _Jacobian) -> _Jacobian:
    x, y, z = point
    yy = y * y % _PRIME
    s, m = 4 * x * yy % _PRIME, 3 * x * x % _PRIME
    x3 = (m * m - 2 * s) % _PRIME
    return x3, (m * (s - x3) - 8 * yy * yy) % _PRIME, 2 * y * z % _PRIME


def _add(point: _Jacobian, other: _Affine) -> _Jacobian:
    x, y, z = point
    if z == 0:
        return (*other, 1)
    zz = z * z % _PRIME
    h, r = (other[0] * zz - x) % _PRIME, (other[1] * zz * z - y) % _PRIME
    if h == 0:
        return _double(point) if r == 0 else _INFINITY
    hh = h * h % _PRIME
    hhh, v = h * hh % _PRIME, x * hh % _PRIME
    x3 = (r * r - hhh - 2 * v) % _PRIME
    return x3, (r * (v - x3) - y * hhh) % _PRIME, z * h % _PRIME


def _affine(point: _Jacobian) -> _Affine | None:
    x, y, z = point
    if z == 0:
        return None
    inverse = pow(z, -1, _PRIME)
    return x * inverse**2 % _PRIME, y * inverse**3 % _PRIME
