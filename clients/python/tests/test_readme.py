"""The package installs outside the checkout, and the README's examples run as written."""

from __future__ import annotations

import os
import re
import shutil
import subprocess
import sys
from pathlib import Path
from typing import Any

import pytest

from nova_kms import NovaKms

PROJECT = Path(__file__).parents[1]
EXAMPLES = re.findall(r"```python\n(.*?)```", (PROJECT / "README.md").read_text(), re.DOTALL)


def run(*arguments: Any, **options: Any) -> str:
    done = subprocess.run(
        arguments, capture_output=True, text=True, timeout=300, check=False, **options
    )
    assert done.returncode == 0, done.stdout + done.stderr
    return done.stdout


def install(source: Any, folder: Path) -> Path:
    options = ["--no-deps", "--no-build-isolation", "--no-index", f"--target={folder}"]
    run(sys.executable, "-m", "pip", "install", *options, source)
    return folder


def test_examples_run_with_the_installed_wheel(
    dev: Any, real: NovaKms, anvil: str, tmp_path: Path
) -> None:
    run(sys.executable, "-m", "hatchling", "build", "-t", "wheel", "-d", tmp_path, cwd=PROJECT)
    installed = install(next(tmp_path.glob("*.whl")), tmp_path / "installed")
    environment = {**os.environ, **dev["env"], "RPC_URL": anvil, "PYTHONPATH": str(installed)}
    real.put("nova-kms/secrets/openai.key", b"sk-1")

    # Later examples continue the first one.
    script = "\n".join([*EXAMPLES, "test_retries()", "import nova_kms; print(nova_kms.__file__)"])
    printed = run(sys.executable, "-c", script, cwd=tmp_path, env=environment).splitlines()

    assert len(EXAMPLES[0].splitlines()) <= 10
    assert printed[0] == "1"
    assert printed[-1].startswith(str(installed))


def test_examples_pass_strict_type_checks(tmp_path: Path) -> None:
    (tmp_path / "example.py").write_text("\n".join(EXAMPLES))

    assert "Success" in run(
        sys.executable, "-m", "mypy", "--strict", tmp_path / "example.py", cwd=PROJECT
    )


@pytest.mark.skipif(not shutil.which("git"), reason="git is not installed")
def test_package_installs_from_a_git_url(tmp_path: Path) -> None:
    # A new repository, because pip can't clone a shallow checkout.
    clone = tmp_path / "clone"
    shutil.copytree(PROJECT, clone / "clients" / "python", ignore=shutil.ignore_patterns(".*"))
    for step in (
        "init",
        "add .",
        "-c user.name=test -c user.email=test@example.org commit -m test",
    ):
        run("git", *step.split(), cwd=clone)

    (requirement,) = re.findall(r'"(nova-kms\[.* @ git\+.*)"', (PROJECT / "README.md").read_text())
    requirement = requirement.replace("/path/to/clone", clone.as_uri().removeprefix("file://"))

    installed = install(requirement, tmp_path / "installed")

    script = "import nova_kms.testing as t; print(t.__file__, len(t.FakeKms().derive('p')))"
    printed = run(sys.executable, "-c", script, cwd=installed)
    assert printed.split() == [str(installed / "nova_kms" / "testing" / "__init__.py"), "32"]
