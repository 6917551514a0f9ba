"""Starts a real PostgreSQL server, which listens only on a socket in its own directory."""

from __future__ import annotations

import contextlib
import os
import shutil
import subprocess
import tempfile
from collections.abc import Iterator
from pathlib import Path

import pytest


@contextlib.contextmanager
def postgres_socket() -> Iterator[str]:
    """Yields the socket's directory. ``NOVA_KMS_POSTGRES=required`` forbids skipping."""
    debian = Path("/usr/lib/postgresql").glob("*/bin/pg_ctl")
    program = shutil.which("pg_ctl") or max(debian, default=None)
    if program is None:
        assert os.environ.get("NOVA_KMS_POSTGRES") != "required", "PostgreSQL is not installed"
        pytest.skip("PostgreSQL is not installed")
    # The server refuses to run as root.
    user = "nobody" if os.geteuid() == 0 else None
    with tempfile.TemporaryDirectory(dir="/tmp") as folder:

        def pg_ctl(*words: str) -> None:
            command = [program, "--silent", "-D", "data", *words]
            subprocess.run(command, cwd=folder, user=user, check=True, timeout=300)

        if user:
            shutil.chown(folder, user)
        pg_ctl("init", "-o", "--no-sync --no-locale -E UTF8 -A trust -U test")
        pg_ctl("start", "-l", "log", "-o", f"-F -h '' -k {folder}")
        try:
            yield folder
        finally:
            pg_ctl("stop", "-m", "immediate")
