"""Times 1,000 rows in each client, against Java's, against `batch` and against Vault's transit.

It needs `mvn package`, a built TypeScript client, and the Python client in this interpreter. It
starts one development node without a rate limit, and with `--vault` one Vault in memory. The
clients hold their own keys. All calls take turns, and the first half of the time only warms the
programs up.
"""

import argparse
import contextlib
import json
import os
import random
import socket
import statistics
import subprocess
import sys
import time
from collections import defaultdict
from collections.abc import Iterator
from pathlib import Path

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
CLIENTS = ("Python", "TypeScript", "Java")
METHODS = ("encrypt", "decrypt")
KEYS = ("plain", "erasable")

Case = tuple[str, str, str]


@contextlib.contextmanager
def running(command: list[str], **variables: str) -> Iterator[subprocess.Popen[str]]:
    """Runs a program with pipes for its input and output, until the block ends."""
    pipe, env = subprocess.PIPE, {**os.environ, **variables}
    with subprocess.Popen(command, stdin=pipe, stdout=pipe, env=env, text=True) as process:
        try:
            yield process
        finally:
            process.terminate()


def line_of(process: subprocess.Popen[str]) -> str:
    """Returns a program's next line."""
    return process.stdout.readline() or sys.exit(f"{process.args} has ended")


def start_node(stack: contextlib.ExitStack) -> dict[str, str]:
    """Returns the variables for a client."""
    options = "dev --port 0 --json --exit-with-stdin --set RATE_LIMIT_PER_MINUTE=10000000"
    command = [str(ROOT / "target/bin/nova-kms"), *options.split()]
    # The command turns off the optimizing compiler, which a server has.
    node = running(command, NOVA_KMS_JAVA_OPTIONS="-XX:TieredStopAtLevel=4")
    dev = json.loads(line_of(stack.enter_context(node)))
    files = ("wallet_key_file", "tee_key_file")
    return dev["env"] | {f"NOVA_KMS_CLIENT_{name.upper()}": dev["apps"][0][name] for name in files}


def start_vault(stack: contextlib.ExitStack, program: str) -> str:
    """Returns Vault's address."""
    with socket.create_server(("127.0.0.1", 0)) as probe:
        address = f"127.0.0.1:{probe.getsockname()[1]}"
    options = "server -dev -dev-no-store-token -dev-root-token-id=benchmark -log-level=error"
    vault = running([program, *options.split(), f"-dev-listen-address={address}"])
    process = stack.enter_context(vault)
    while "Root Token" not in line_of(process):
        pass
    return address


def measure(
    workers: dict[str, subprocess.Popen[str]], cases: list[Case], seconds: float
) -> dict[Case, list[float]]:
    """Returns the medians of each case in milliseconds: its duration, and the client's CPU time."""
    samples = defaultdict(list)
    end = time.monotonic() + seconds
    while time.monotonic() < end:
        for client, method, keys in random.sample(cases, len(cases)):
            print(method, keys, file=workers[client].stdin, flush=True)
            samples[client, method, keys].append(json.loads(line_of(workers[client])))
    print(f"{len(samples[cases[0]])} rounds", file=sys.stderr)
    return {case: list(map(statistics.median, zip(*samples[case], strict=True))) for case in cases}


def report(medians: dict[Case, list[float]]) -> None:
    """Prints a Markdown table."""
    print("| client | call | keys | ms | CPU ms | CPU against Java | against batch | against Vault |")
    print("|---" * 8 + "|")
    for (client, method, keys), (took, cpu) in medians.items():
        others = medians.get((client, "batch", keys)), medians.get(("Python", method, "vault"))
        ratios = " | ".join(f"{took / other[0]:.2f}" if other else "" for other in others)
        java = medians.get(("Java", method, keys))
        share = f"{cpu / java[1]:.2f}" if java else ""
        print(f"| {client} | {method} | {keys} | {took:.0f} | {cpu:.0f} | {share} | {ratios} |")


def main() -> None:
    """Starts the servers and one worker for each client."""
    target = ROOT / "clients/java/target"
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--seconds", type=float, default=80)
    parser.add_argument("--vault", help="Vault's program")
    parser.add_argument("--class-path", default=f"{target}/classes{os.pathsep}{target}/lib/*")
    options = parser.parse_args()
    with contextlib.ExitStack() as stack:
        env = start_node(stack)
        vault = [start_vault(stack, options.vault)] if options.vault else []
        cases = [(c, m, keys) for c in CLIENTS for keys in KEYS for m in ("batch", *METHODS)]
        cases += [("Python", method, "vault") for method in METHODS if vault]
        commands = {
            "Python": [sys.executable, str(HERE / "worker.py"), *vault],
            "TypeScript": ["node", str(HERE / "worker.mjs")],
            "Java": ["java", "-cp", options.class_path, str(HERE / "Worker.java")],
        }
        workers = {}
        for client, command in commands.items():
            workers[client] = stack.enter_context(running(command, **env))
            line_of(workers[client])
        measure(workers, cases, options.seconds / 2)
        report(measure(workers, cases, options.seconds / 2))


if __name__ == "__main__":
    main()
