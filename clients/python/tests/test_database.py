"""The guide's complete example, on SQLite and on a real PostgreSQL with both drivers."""

from __future__ import annotations

import os
import subprocess
import sys
from collections.abc import Iterator
from typing import Any
from uuid import UUID, uuid4

import customers as example
import pytest
from customers import Base, Customer, Customers
from format_1 import ROOT_KEY_PATH, format_1
from postgres import postgres_socket
from sqlalchemy import Engine, create_engine, event, insert, select, text, update
from sqlalchemy.exc import IntegrityError

from nova_kms import InvalidCiphertext, KeyErased, NovaKms, Row, Undecided
from nova_kms.testing import FakeKms


@pytest.fixture(scope="module")
def postgres() -> Iterator[str]:
    with postgres_socket() as folder:
        yield folder


@pytest.fixture(params=["sqlite", "psycopg", "psycopg2"])
def engine(request: pytest.FixtureRequest, tmp_path: Any) -> Iterator[Engine]:
    url = f"sqlite:///{tmp_path}/test.db"
    if request.param != "sqlite":
        folder = request.getfixturevalue("postgres")
        url = f"postgresql+{request.param}://test@/postgres?host={folder}"
    engine = create_engine(url)
    yield engine
    Base.metadata.drop_all(engine)
    engine.dispose()


def sql(engine: Engine, statement: Any, values: Any = None) -> Any:
    with engine.begin() as connection:
        result = connection.execute(statement, values)
        return result.all() if result.returns_rows else None


def add_format_1_rows(engine: Engine, kms: NovaKms, count: int) -> dict[UUID, str]:
    emails = {key: f"{key}@example.org" for key in sorted(uuid4() for _ in range(count))}
    root_key = kms.derive(ROOT_KEY_PATH)

    def row(key: UUID) -> dict[str, Any]:
        sealed = format_1(root_key, emails[key].encode(), f"customers/{key}/email".encode())
        return {"id": key, "email": sealed}

    sql(engine, insert(Customer), list(map(row, emails)))
    return emails


def stored(engine: Engine) -> list[bytes]:
    return [email for (email,) in sql(engine, select(Customer.email).order_by(Customer.id))]


def test_example_runs_with_a_real_node(engine: Engine, dev: Any) -> None:
    command = [sys.executable, example.__file__, str(engine.url)]

    printed = subprocess.check_output(command, env=os.environ | dev["env"], text=True, timeout=300)

    results = [line.split(": ")[1] for line in printed.splitlines()]
    assert results == ["{}", "['ada@example.org']", "True", "None"]


def test_erasure_covers_backups_and_blocks_no_later_sign_up(engine: Engine) -> None:
    kms = FakeKms()
    customers = Customers(engine, kms)
    grace, ada = customers.sign_up("grace@example.org"), customers.sign_up("ada@example.org")
    (backup,) = sql(engine, select(Customer).where(Customer.id == ada))
    seeds = kms.get_many(kms.keys(include_reserved=True))
    kms.fail_next()
    with pytest.raises(Undecided):
        customers.erase(ada)

    customers.erase(ada)

    customers.erase(customers.sign_up("ada@example.org"))
    assert customers.page() == {grace: "grace@example.org"}
    sql(engine, insert(Customer), backup._asdict())
    assert isinstance(customers.page()[ada], KeyErased)
    rebuilt = FakeKms()
    rebuilt.put_many(seeds)
    customers = Customers(engine, rebuilt)
    customers.repeat_erasures()
    assert (customers.find("ada@example.org"), customers.find("grace@example.org")) == (None, grace)


def test_hash_finds_only_its_own_row(engine: Engine) -> None:
    kms = FakeKms()
    customers = Customers(engine, kms)
    zoe = customers.sign_up("zo\u00eb@example.org")
    with pytest.raises(IntegrityError):
        customers.sign_up("ZO\u00cb@example.org")

    assert (customers.find(" Zoe\u0308@example.org"), len(kms.keys(include_reserved=True))) == (
        zoe,
        1,
    )
    sql(engine, update(Customer).values(email_hash=customers._hash("ada@example.org")))
    assert customers.find("ada@example.org") is None


def test_migration_resumes_and_reports_the_rows_that_it_left(engine: Engine) -> None:
    kms = FakeKms()
    customers = Customers(engine, kms, page_size=2)
    emails = add_format_1_rows(engine, kms, 5)
    first, *_, damaged = emails
    sql(engine, update(Customer).where(Customer.id == damaged).values(email=stored(engine)[0]))
    event.listen(engine, "commit", lambda _: kms.fail_next(), once=True)
    with pytest.raises(Undecided):
        customers.migrate(1)
    interrupted = stored(engine)

    errors = customers.migrate(1)

    assert {key: type(error) for key, error in errors.items()} == {damaged: InvalidCiphertext}
    assert [row[3] for row in interrupted + stored(engine)] == [2, 2, 1, 1, 1, 2, 2, 2, 2, 1]
    assert stored(engine)[:2] == interrupted[:2]
    strict = Customers(engine, kms, page_size=3, min_generation=kms.rotate())
    with pytest.raises(InvalidCiphertext):
        strict.find(emails[first])
    customers.migrate(2)
    assert strict.find(emails[first]) == first
    assert list(strict.page(first).items()) == list(emails.items())[1:4]


def test_migration_keeps_a_concurrent_write(engine: Engine, monkeypatch: Any) -> None:
    kms = FakeKms()
    customers = Customers(engine, kms)
    (key,) = add_format_1_rows(engine, kms, 1)
    write = update(Customer).values(email=kms.encrypt(b"new", f"customers/{key}/email"))
    encrypt_many = kms.encrypt_many
    monkeypatch.setattr(kms, "encrypt_many", lambda rows: sql(engine, write) or encrypt_many(rows))

    customers.migrate(1)

    # Plain SQL returns the driver's own type, which for psycopg2 is a memoryview of characters.
    ((email,),) = sql(engine, text("select email from customers"))
    assert kms.decrypt_many([Row(email, f"customers/{key}/email")]) == [b"new"]


@pytest.mark.soak
@pytest.mark.parametrize("engine", ["psycopg2"], indirect=True)
def test_100000_rows_migrate_under_the_default_limits(engine: Engine, dev: Any) -> None:
    with NovaKms.configured(dev["env"]) as kms:
        customers = Customers(engine, kms)
        emails = add_format_1_rows(engine, kms, 100_000)

        assert customers.migrate(1) == {}

        rows = dict(zip(emails, stored(engine), strict=True))
        assert {row[3] for row in rows.values()} == {2}
        opened = kms.decrypt_many(Row(row, f"customers/{key}/email") for key, row in rows.items())
        assert opened == [email.encode() for email in emails.values()]
