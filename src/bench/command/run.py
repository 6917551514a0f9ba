"""Measures the CPU time of the `nova-kms` command, as ratios within one run.

    python3 src/bench/command/run.py FORMER [PART...]

FORMER is the `bin` directory of another release. It needs `mvn package`, Linux, OpenSSL 3.5
and, in this interpreter, the Python client. Both releases call one development node of this
release, and take turns.
"""

import argparse
import json
import os
import resource
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path

BIN = Path(__file__).resolve().parents[3] / "target" / "bin"
MEGABYTE = 1_000_000
FILL = """
import os, nova_kms
with nova_kms.NovaKms.configured() as kms:
    for number in range(260):
        kms.put(f"value/{number}", os.urandom(250_000))
"""


class Bench:
    """Runs shell commands in one directory, against one node."""

    def __init__(self, node: subprocess.Popen[bytes], directory: Path, former: Path, rounds: int):
        assert node.stdout
        self.about = json.loads(node.stdout.readline())
        self.node, self.directory, self.former, self.rounds = node, directory, former, rounds

    def run(self, command: str, release: Path = BIN) -> tuple[float, float]:
        """Returns the CPU time of a command and its children, and the elapsed time."""
        env = {**os.environ, **self.about["env"], "XDG_CACHE_HOME": str(self.directory)}
        env["PATH"] = f"{release}:{env['PATH']}"
        before, start = resource.getrusage(resource.RUSAGE_CHILDREN), time.monotonic()
        done = subprocess.run(
            command, check=False, shell=True, cwd=self.directory, env=env, capture_output=True
        )
        if done.returncode:
            raise SystemExit(f"{command}: {done.stderr.decode()}")
        after = resource.getrusage(resource.RUSAGE_CHILDREN)
        cpu = after.ru_utime + after.ru_stime - before.ru_utime - before.ru_stime
        return cpu, time.monotonic() - start

    def node_cpu(self) -> float:
        """Returns the node's CPU time so far."""
        fields = Path(f"/proc/{self.node.pid}/stat").read_text().rpartition(")")[2].split()
        return (int(fields[11]) + int(fields[12])) / os.sysconf("SC_CLK_TCK")

    def against_former(self, name: str, command: str, release: Path = BIN) -> None:
        """Reports a command's CPU time and elapsed time against the other release's."""
        pairs = [
            (self.run(command, release), self.run(command, self.former)) for _ in range(self.rounds)
        ]
        report(name, [(ours[0], former[0]) for ours, former in pairs])
        report("  elapsed", [(ours[1], former[1]) for ours, former in pairs])


def report(name: str, pairs: list[tuple[float, float]]) -> None:
    """Prints the median ratio, and the median of each side."""
    ratio = statistics.median(ours / other for ours, other in pairs)
    ours, other = (statistics.median(side) for side in zip(*pairs))
    print(f"{name:44} {ratio:5.2f}  ({ours:.2f} s against {other:.2f} s)", flush=True)


def start(bench: Bench) -> None:
    """Short commands, without and with the ahead-of-time cache."""
    bench.run("printf value | nova-kms kv put key")
    bench.run("printf value | nova-kms kv put nova-kms/secrets/A")
    image = bench.directory / "image"
    for part in "bin", "lib":
        shutil.copytree(BIN.parent / part, image / part)
    creation = bench.run("nova-kms --prepare", image / "bin")[0]
    first = "unset HOME XDG_CACHE_HOME; nova-kms"
    report("--prepare, against a first kv get", [(creation, bench.run(f"{first} kv get key")[0])])
    bench.against_former("first kv get, not prepared", f"{first} kv get key")
    bench.against_former("first kv get", f"{first} kv get key", image / "bin")
    bench.against_former("first run", f"{first} run --secret A -- true", image / "bin")
    for _ in range(9):
        bench.run("nova-kms kv get key", bench.former)
    bench.against_former("later kv get", "nova-kms kv get key", image / "bin")


def hashing(bench: Bench) -> None:
    """A file of 1,000 MB. The time for an empty file is subtracted."""
    bench.run(f"truncate -s {1000 * MEGABYTE} large; : > empty; cksum large")
    for algorithm, digest in ("p256", "sha256"), ("p384", "sha384"), ("ml-dsa-87", "shake256"):
        sign = f"nova-kms sign release --algorithm {algorithm} --allow-empty --file"
        openssl = f"openssl dgst -{digest} {'-xoflen 64' if digest == 'shake256' else ''} large"
        pairs = [
            (bench.run(f"{sign} large")[0] - bench.run(f"{sign} empty")[0], bench.run(openssl)[0])
            for _ in range(bench.rounds)
        ]
        report(f"sign --file with {algorithm}, against OpenSSL", pairs)


def backup(bench: Bench) -> None:
    """A download of 65 MB, after one that warms the node up."""
    bench.run(f"{sys.executable} -c '{FILL}'")
    node = f"--node {bench.about['url']}"
    pairs = []
    for _ in range(bench.rounds + 1):
        fixed = bench.run(f"nova-kms node status {node}")[0]
        before = bench.node_cpu()
        whole = bench.run(f"nova-kms node backup --download - {node} > backup")[0]
        pairs.append((whole, fixed, bench.node_cpu() - before))
    report("backup, against the node", [(whole, at_node) for whole, _, at_node in pairs[1:]])
    report("  without its start", [(whole - fixed, at_node) for whole, fixed, at_node in pairs[1:]])
    bench.against_former("backup", f"nova-kms node backup --download - {node} > backup")


def secrets(bench: Bench) -> None:
    """1,000 secrets."""
    (bench.directory / "many.env").write_text("".join(f"S{i}=value{i}\n" for i in range(1000)))
    bench.run("nova-kms secret import many.env --app 2")
    # Each import has new names, because releases differ in how they replace a secret.
    store = 'sed "s/^/P$$/" many.env > new.env && nova-kms secret import new.env --app 2'
    bench.against_former("secret import", store)
    bench.against_former("run", "nova-kms run $(seq -f '--secret S%g' 0 999) -- true")


def main() -> None:
    parts = {part.__name__: part for part in (start, hashing, secrets, backup)}
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("former", type=Path)
    parser.add_argument("parts", nargs="*", help=", ".join(parts))
    parser.add_argument("--rounds", type=int, default=3)
    options = parser.parse_args()
    dev = f"dev --port 0 --json --exit-with-stdin --set MAX_APP_STORAGE_BYTES={100 * MEGABYTE}"
    dev += " --set RATE_LIMIT_PER_MINUTE=10000000"
    # The command turns off the optimizing compiler, which a server has.
    env = {**os.environ, "NOVA_KMS_JAVA_OPTIONS": "-XX:TieredStopAtLevel=4"}
    pipe = subprocess.PIPE
    with (
        tempfile.TemporaryDirectory() as directory,
        subprocess.Popen([BIN / "nova-kms", *dev.split()], stdin=pipe, stdout=pipe, env=env) as node,
    ):
        bench = Bench(node, Path(directory), options.former.resolve(), options.rounds)
        for name in options.parts or parts:
            parts[name](bench)


if __name__ == "__main__":
    main()
