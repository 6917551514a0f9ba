"""A table of customers whose email addresses are encrypted, searchable and erasable.

    pip install sqlalchemy
    nova-kms dev --data .nova-kms -- python customers.py [DATABASE_URL]

It works with SQLite, and with PostgreSQL through psycopg or psycopg2.
"""

from __future__ import annotations

import contextlib
import hmac
import sys
import unicodedata
from collections.abc import Sequence
from uuid import UUID, uuid4

from sqlalchemy import ColumnElement, Engine, bindparam, create_engine, select, update
from sqlalchemy.orm import DeclarativeBase, Mapped, mapped_column, sessionmaker

from nova_kms import KeyErased, KeyMissing, NovaKms, NovaKmsError, Row

START = UUID(int=0)


class Base(DeclarativeBase):
    """The example's tables."""


class Customer(Base):
    """A row. Its id is a UUID, because a database can reuse a number but an erased key can't."""

    __tablename__ = "customers"

    id: Mapped[UUID] = mapped_column(primary_key=True)
    email: Mapped[bytes]
    # A row from before the app had hashes and erasable keys has NULL in these two columns.
    email_hash: Mapped[bytes | None] = mapped_column(unique=True)
    erasable_key: Mapped[str | None]
    # The number of the last migration that encrypted this row again.
    migration: Mapped[int] = mapped_column(server_default="0")

    def row(self, data: bytes) -> Row:
        """Binds data to this customer and column, so that a copy elsewhere does not decrypt."""
        return Row(data, f"customers/{self.id}/email", self.erasable_key)


class Erasure(Base):
    """A key that must stay erased."""

    __tablename__ = "erasures"

    erasable_key: Mapped[str] = mapped_column(primary_key=True)


class Customers:
    """Reads and writes the table. Raise ``min_generation`` after a rotation and a migration."""

    def __init__(
        self, engine: Engine, kms: NovaKms, *, page_size: int = 1000, min_generation: int = 0
    ) -> None:
        Base.metadata.create_all(engine)
        self._sessions = sessionmaker(engine, expire_on_commit=False)
        self._kms = kms
        self._page_size = page_size
        self._min_generation = min_generation
        self._hash_key = kms.derive("customers/email-hash")

    def sign_up(self, email: str) -> UUID:
        """Adds a customer. This is the only place that creates an erasable key."""
        customer = Customer(id=uuid4(), email=b"", email_hash=self._hash(email))
        customer.erasable_key = f"customers/{customer.id}"
        with self._sessions.begin() as session:
            session.add(customer)
            session.flush()  # A duplicate address fails here, before a key takes up quota.
            self._kms.create_erasable_key(customer.erasable_key)
            (customer.email,) = self._kms.encrypt_many([customer.row(email.encode())])
        return customer.id

    def page(self, after: UUID = START) -> dict[UUID, str | NovaKmsError]:
        """Returns the next customers. A row that can't be read has its error as its value."""
        emails = self._decrypt(self._select(Customer.id > after))
        return {customer.id: email for customer, email in emails.items()}

    def find(self, email: str) -> UUID | None:
        """Returns the customer with this address, without decrypting any other row."""
        wanted = self._hash(email)
        for customer, found in self._decrypt(self._select(Customer.email_hash == wanted)).items():
            if isinstance(found, KeyErased):
                continue  # The row came back with a backup of the database.
            if isinstance(found, NovaKmsError):
                raise found
            # Anyone who can write to the database could have moved the hash to another row.
            if self._hash(found) == wanted:
                return customer.id
        return None

    def erase(self, customer_id: UUID) -> None:
        """Makes all copies of a customer's ciphertext unreadable. Repeat it if it fails."""
        for customer in self._select(Customer.id == customer_id):
            if customer.erasable_key is not None:
                with self._sessions.begin() as session:
                    session.merge(Erasure(erasable_key=customer.erasable_key))
                self._kms.erase_key(customer.erasable_key)
            with self._sessions.begin() as session:
                session.delete(customer)

    def repeat_erasures(self) -> None:
        """Erases all recorded keys again. Call it after each restore of the KMS from a backup."""
        with self._sessions() as session:
            names = session.scalars(select(Erasure.erasable_key)).all()
        for name in names:
            with contextlib.suppress(KeyMissing):  # The backup is older than the key.
                self._kms.erase_key(name)

    def migrate(self, number: int) -> dict[UUID, NovaKmsError]:
        """Encrypts every row again, in format 2 and the latest generation, while the app runs.

        Number the migrations from 1. After an interruption, pass the same number to resume.
        Returns the errors of the rows that it had to leave unchanged.
        """
        errors: dict[UUID, NovaKmsError] = {}
        after = START
        while customers := self._select(Customer.id > after, Customer.migration < number):
            errors |= self._migrate_page(customers, number)
            after = customers[-1].id
        return errors

    def _migrate_page(self, customers: Sequence[Customer], number: int) -> dict[UUID, NovaKmsError]:
        opened = self._decrypt(customers)
        errors = {c.id: error for c, error in opened.items() if isinstance(error, NovaKmsError)}
        emails = {c: email for c, email in opened.items() if isinstance(email, str)}
        sealed = self._kms.encrypt_many(c.row(email.encode()) for c, email in emails.items())
        changes = [
            {"row": c.id, "old": c.email, "email": new, "email_hash": self._hash(email)}
            for (c, email), new in zip(emails.items(), sealed, strict=True)
        ]
        # A row that the app has written meanwhile keeps its newer value.
        unchanged = Customer.id == bindparam("row"), Customer.email == bindparam("old")
        if changes:
            with self._sessions.begin() as session:
                statement = update(Customer).where(*unchanged).values(migration=number)
                session.connection().execute(statement, changes)
        return errors

    def _select(self, *conditions: ColumnElement[bool]) -> Sequence[Customer]:
        query = select(Customer).where(*conditions).order_by(Customer.id).limit(self._page_size)
        with self._sessions() as session:
            return session.scalars(query).all()

    def _decrypt(self, customers: Sequence[Customer]) -> dict[Customer, str | NovaKmsError]:
        results = self._kms.decrypt_many(
            [customer.row(customer.email) for customer in customers],
            min_generation=self._min_generation,
            return_errors=True,
        )
        return {
            customer: result.decode() if isinstance(result, bytes) else result
            for customer, result in zip(customers, results, strict=True)
        }

    def _hash(self, email: str) -> bytes:
        """Returns a keyed hash. Its key can confirm a guessed address, even after an erasure."""
        normal = unicodedata.normalize("NFC", email.strip().lower())
        return hmac.digest(self._hash_key, normal.encode(), "sha256")


def main(url: str = "sqlite://") -> None:
    """Takes one customer from sign-up to erasure. The default database is in memory."""
    with NovaKms.configured() as kms:
        customers = Customers(create_engine(url), kms)
        ada = customers.sign_up("ada@example.org")
        print("not migrated:", customers.migrate(1))
        print("page:", list(customers.page().values()))
        print("found:", customers.find("Ada@example.org") == ada)
        customers.erase(ada)
        print("after the erasure:", customers.find("ada@example.org"))


if __name__ == "__main__":
    main(*sys.argv[1:])
