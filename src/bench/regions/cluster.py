"""A chain and nodes on the hosts of `links`, set up with the commands of the guide."""

import contextlib
import json
import os
import shutil
import signal
import ssl
import subprocess
import time
import urllib.request
from collections.abc import Callable
from pathlib import Path
from typing import Any

from links import Links, address
from nova_kms import AppKeys, Node, NovaKms

ROOT = Path(__file__).resolve().parents[3]
PUBLIC_ANVIL_KEY = "ac0974bec39a17e36ba4a6b4d238ff944bacb478cbed5efcae784d7bf4f2ff80"
SETTINGS = (
    "MAX_APP_STORAGE_BYTES=600MB",
    "RATE_LIMIT_PER_MINUTE=1000000",
    "NONCE_RATE_LIMIT_PER_MINUTE=1000000",
    "PUBLIC_RATE_LIMIT_PER_MINUTE=1000000",
    "KMS_ALLOW_PRIVATE_PEERS=true",
    "KMS_WARM_UP_SECONDS=0",
)
# A node of 2.0.0 keeps 256 nonces for a wallet, so 500 callers need several.
INSTANCES = ("app", "app-2", "app-3")
HEAP = "1536m"


def wait_until(condition: Callable[[], object], what: str, seconds: float = 900) -> None:
    """Returns once the condition holds, and ends the benchmark if it does not in time."""
    deadline = time.monotonic() + seconds
    while not condition():
        if time.monotonic() > deadline:
            raise SystemExit(f"waited {seconds:.0f} s for {what}; see the logs")
        time.sleep(0.5)


class Cluster:
    """Node 2 runs on WildFly or from another release's checkout, if one is given."""

    def __init__(self, links: Links, work: Path, former: Path | None, wildfly: Path | None) -> None:
        self.links, self.work = links, work
        self._former, self._wildfly = former, wildfly
        self.is_mixed = bool(former or wildfly)
        self._processes: dict[int, subprocess.Popen[bytes]] = {}

    def set_up(self) -> None:
        """Starts the chain and three nodes, and registers an app."""
        anvil = ROOT / "target/npm/node_modules/.bin/anvil"
        self._spawn(0, [str(anvil), "--host", address(0), "--block-time", "1"])
        wait_until(lambda: "Listening" in (self.work / "host-0.log").read_text(), "the chain", 60)
        (self.work / "owner.key").write_text(PUBLIC_ANVIL_KEY)
        self._command(f"registry deploy --rpc http://{address(0)}:8545 --yes")
        self._command("registry enroll benchmark --yes")
        for instance in INSTANCES:
            self._command(f"init-app {instance}")
        self._command("registry enroll app --new-app --yes")
        for instance in INSTANCES:
            self._command(f"registry register --app 2 --identity {instance} --yes")
        self.add(1, 2, 3)
        self._command("registry fund all 0.05 --yes")
        if self._wildfly:
            self._install_wildfly(self._wildfly)
        for node in (1, 2, 3):
            self.start(node)
        if self._wildfly:
            self._deploy_on_wildfly()
        self.await_caught_up(1, 2, 3)

    def add(self, *nodes: int) -> None:
        """Creates and registers nodes."""
        settings = " ".join(f"--set {setting}" for setting in SETTINGS)
        for node in nodes:
            place = f"--host {address(node)} --port 9441 --health-port {9500 + node}"
            self._command(f"init node-{node} --dev-ca ca {place} {settings}")
        self._command(f"registry register --yes --identity {' '.join(f'node-{n}' for n in nodes)}")

    def start(self, node: int) -> None:
        """Starts a node's server."""
        if node == 2 and self._wildfly:
            self._spawn(node, ["wildfly/bin/standalone.sh"])
            return
        checkout = self._former if node == 2 and self._former else ROOT
        # Four optimizing compilers would take the cores from the relay, and distort its delays.
        options = ["--heap", HEAP, "--java-option=-XX:TieredStopAtLevel=1"]
        self._spawn(node, [f"{checkout}/target/bin/nova-kms", "server", f"node-{node}", *options])

    def stop(self, node: int) -> None:
        """Shuts a node down, as an operator does."""
        self._processes[node].terminate()
        self._processes[node].wait(120)

    def close(self) -> None:
        """Kills the nodes and the chain."""
        for process in self._processes.values():
            if process.poll() is None:
                os.killpg(process.pid, signal.SIGKILL)

    def state(self, node: int) -> dict[str, Any]:
        """Returns the field `node` of a node's status, which is empty if it does not respond."""
        return dict(self._status(node).get("node", {}))

    def ticks(self, node: int) -> int:
        """Returns how many ticks a node has finished, or 1 during its first."""
        return int((self._status(node).get("last_tick") or {"number": 1})["number"])

    def cpu_seconds(self, node: int) -> float:
        """Returns the CPU time that a node's processes have used."""
        ticks = 0
        for status in Path("/proc").glob("[0-9]*/stat"):
            with contextlib.suppress(OSError):
                fields = status.read_text().rpartition(")")[2].split()
                if int(fields[3]) == self._processes[node].pid:  # the session
                    ticks += int(fields[11]) + int(fields[12])
        return ticks / os.sysconf("SC_CLK_TCK")

    def stored_megabytes(self, node: int = 1) -> float:
        """Returns the size of a node's records."""
        return float(self._status(node)["data_store"]["total_bytes"]) / 1e6

    def _status(self, node: int) -> dict[str, Any]:
        trust = ssl.create_default_context(cafile=self.work / "ca/ca.pem")
        url = f"https://{address(node)}:9441/status"
        with (
            contextlib.suppress(OSError),
            urllib.request.urlopen(url, None, 5, context=trust) as got,
        ):
            return dict(json.load(got))
        return {}

    def await_caught_up(self, *nodes: int) -> None:
        """Waits until the nodes serve and count in majorities."""
        wait_until(
            lambda: all(
                state.get("service_available") and state.get("vouches")
                for state in map(self.state, nodes)
            ),
            f"the nodes {nodes}",
        )

    def client(self, *nodes: int) -> NovaKms:
        """Returns a client of the given nodes that has made one call."""
        keys = AppKeys(self._read("app/wallet.key"), self._read("app/tee.key"))
        identities = [json.loads(self._read(f"node-{node}/identity.json")) for node in nodes]
        listed = [Node(one["url"], one["wallet"], one["teePubkey"]) for one in identities]
        client = NovaKms.nodes(listed, keys, ca=str(self.work / "ca/ca.pem"))
        client.derive("first")
        return client

    def _read(self, name: str) -> str:
        return (self.work / name).read_text().strip()

    def _install_wildfly(self, home: Path) -> None:
        shutil.copytree(home, self.work / "wildfly")
        script = ROOT / "server-config/wildfly/configure.sh"
        self._run([*self.links.prefix(2), str(script), "wildfly", "node-2"])

    def _deploy_on_wildfly(self) -> None:
        wait_until(lambda: "started in" in (self.work / "host-2.log").read_text(), "WildFly")
        deploy = f'--command=deploy "{ROOT}/target/nova-kms.war"'
        cli = ["wildfly/bin/jboss-cli.sh", "--connect", "--timeout=60000"]
        self._run([*self.links.prefix(2), *cli, deploy])

    def _command(self, arguments: str) -> None:
        variables = ["NOVA_KMS_KEY_FILE=owner.key", "NOVA_KMS_SETTINGS=cluster.env"]
        self._run(["env", *variables, f"{ROOT}/target/bin/nova-kms", *arguments.split()])

    def _run(self, command: list[str]) -> None:
        with (self.work / "commands.log").open("a") as log:
            subprocess.check_call(command, cwd=self.work, stdout=log, stderr=log, timeout=600)

    def _spawn(self, host: int, command: list[str]) -> None:
        with (self.work / f"host-{host}.log").open("a") as log:
            self._processes[host] = subprocess.Popen(
                [*self.links.prefix(host), *command],
                cwd=self.work,
                stdin=subprocess.DEVNULL,
                stdout=log,
                stderr=log,
                start_new_session=True,
            )
