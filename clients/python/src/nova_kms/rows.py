"""The rows of the calls that end in ``_many``, and the errors that name a row."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterable, Sequence
from dataclasses import dataclass, field

from .errors import NovaKmsError, Refused
from .snapshots import SnapshotFields

RowResult = bytes | NovaKmsError
"""A row's ciphertext or plaintext, or the error that belongs to that row."""

_PAGE_ROWS = 1000


@dataclass(frozen=True, slots=True)
class Row(SnapshotFields):
    """A plaintext or a ciphertext, with the arguments that ``encrypt`` or ``decrypt`` would get.

    It keeps a copy of a mutable buffer. An optional field that is None is absent.
    """

    data: bytes = field(repr=False)
    associated_data: bytes | str | None = b""
    erasable_key: str | None = None


async def map_rows[T](
    rows: Iterable[Row | bytes],
    check: Callable[[Row], T],
    process: Callable[[Sequence[T]], Awaitable[list[RowResult]]],
    return_errors: bool,
) -> list[RowResult]:
    """Checks the arguments of all rows, and then processes one page of them at a time."""
    checked = []
    for index, row in enumerate(rows):
        try:
            checked.append(check(row if isinstance(row, Row) else Row(row)))
        except (TypeError, ValueError) as e:
            kind = TypeError if isinstance(e, TypeError) else ValueError
            raise kind(f"row {index}: {e}") from None
    results: list[RowResult] = []
    for start in range(0, len(checked), _PAGE_ROWS):
        for index, result in enumerate(await process(checked[start : start + _PAGE_ROWS]), start):
            if not isinstance(result, NovaKmsError):
                results.append(result)
            elif return_errors:
                results.append(_of_row(index, result))
            else:
                raise _of_row(index, result)
    return results


def only(results: list[RowResult]) -> bytes:
    """Returns the result of a single call, or raises its error."""
    (result,) = results
    if isinstance(result, NovaKmsError):
        raise result
    return result


def _of_row(index: int, error: NovaKmsError) -> NovaKmsError:
    """Returns a new error, because the traceback of the original holds keys."""
    message = f"row {index}: {error}"
    indexed = type(error)(message)
    if isinstance(error, Refused) and isinstance(indexed, Refused):
        indexed.code = error.code
    indexed.index = index
    return indexed
