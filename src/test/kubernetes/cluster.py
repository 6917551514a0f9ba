"""Runs a command beside a real Kubernetes control plane with imitated machines.

    unshare --net python3 cluster.py DIRECTORY COMMAND...

etcd, kubectl and Kubernetes' servers must be on CLUSTER_PATH. DIRECTORY gets the state and the logs.
CLUSTER_MACHINES lists the architecture of each machine, separated by blanks.
The control plane listens on loopback, in a network namespace that has no way out.
"""

import contextlib
import os
import secrets
import shutil
import subprocess
import sys
import time
from pathlib import Path

import api
import dns
import network
from kubelet import PodRunner

STORE = "http://127.0.0.1:24500"
PEER = "http://127.0.0.1:24501"
CLIENT = "--kubeconfig=kubeconfig --leader-elect=false --bind-address=127.0.0.1 --secure-port=0"
ETCD = f"""etcd --data-dir=etcd --listen-client-urls={STORE} --advertise-client-urls={STORE} --unsafe-no-fsync
    --listen-peer-urls={PEER} --initial-advertise-peer-urls={PEER} --initial-cluster=default={PEER}"""
API_SERVER = f"""kube-apiserver --bind-address=127.0.0.1 --advertise-address=127.0.0.1 --secure-port=24502
    --etcd-servers={STORE} --endpoint-reconciler-type=none --service-cluster-ip-range={network.SERVICE_RANGE}
    --tls-cert-file=api.pem --tls-private-key-file=api.key --token-auth-file=users --authorization-mode=RBAC
    --service-account-issuer={api.URL} --service-account-key-file=api.key --service-account-signing-key-file=api.key
    --disable-admission-plugins=TaintNodesByCondition"""
CONTROLLERS = (
    f"kube-controller-manager {CLIENT} --controllers=statefulset,disruption,cronjob,job,ttl-after-finished,"
    "namespace,garbagecollector,serviceaccount,persistentvolume-binder,pvc-protection"
)

# Shorter than the test's own limit, which would kill this program before it has removed its containers.
MAX_SECONDS = 55 * 60


def create_credentials() -> None:
    state, token = api.state(), secrets.token_hex()
    state.mkdir(mode=0o700)
    (state / "token").write_text(token)
    (state / "users").write_text(f"{token},admin,admin,system:masters\n")
    names = "-subj /CN=test -addext subjectAltName=IP:127.0.0.1"
    for line in (
        f"openssl req -x509 -newkey rsa:2048 -nodes {names} -keyout api.key -out api.pem",
        f"kubectl config set-cluster test --server={api.URL} --certificate-authority=api.pem",
        f"kubectl config set-credentials admin --token={token}",
        "kubectl config set-context test --cluster=test --user=admin",
        "kubectl config use-context test",
    ):
        subprocess.run(line.split(), cwd=state, check=True, capture_output=True, timeout=120)


def start(cleanup: contextlib.ExitStack, line: str) -> None:
    with open(api.state() / f"{line.split()[0]}.log", "wb") as log:
        cleanup.callback(subprocess.Popen(line.split(), cwd=api.state(), stdout=log, stderr=log).kill)


def await_api_server() -> None:
    deadline = time.monotonic() + 600
    while time.monotonic() < deadline:
        with contextlib.suppress(OSError):
            api.call("namespaces/default")
            return
        time.sleep(1)
    raise TimeoutError(f"the API server did not start; see {api.state()}")


def add_machine(name: str, architecture: str) -> None:
    labels = {"kubernetes.io/hostname": name, "kubernetes.io/os": "linux", "kubernetes.io/arch": architecture}
    capacity = {"cpu": "2", "memory": "4Gi", "pods": "110", "ephemeral-storage": "20Gi"}
    api.call("nodes", "POST", {"metadata": {"name": name, "labels": labels}, "status": {"capacity": capacity}})


def provision_volumes() -> None:
    existing = {volume["metadata"]["name"] for volume in api.call("persistentvolumes")["items"]}
    for claim in api.call("persistentvolumeclaims")["items"]:
        if (uid := claim["metadata"]["uid"]) not in existing:
            spec = {
                "accessModes": claim["spec"]["accessModes"],
                "capacity": claim["spec"]["resources"]["requests"],
                "claimRef": {field: claim["metadata"][field] for field in ("namespace", "name", "uid")},
                "csi": {"driver": "directories.example.com", "volumeHandle": uid},
            }
            api.call("persistentvolumes", "POST", {"metadata": {"name": uid}, "spec": spec})


def run_pods(runners: dict[str, PodRunner]) -> None:
    pods = {pod["metadata"]["uid"]: pod for pod in api.call("pods")["items"] if "nodeName" in pod["spec"]}
    for uid in pods.keys() - runners.keys():
        runners[uid] = PodRunner(pods[uid], len(runners) + 2)
        runners[uid].start()
    for uid, runner in runners.items():
        if uid not in pods or "deletionTimestamp" in pods[uid]["metadata"]:
            runner.deleted.set()


def stop_pods(runners: dict[str, PodRunner]) -> None:
    for runner in runners.values():
        runner.deleted.set()


def main(directory: str, *command: str) -> int:
    deadline = time.monotonic() + MAX_SECONDS
    state = Path(directory).resolve()
    os.environ.update(KUBECONFIG=str(state / "kubeconfig"), KUBECACHEDIR=str(state / "cache"))
    os.environ["PATH"] = f"{os.environ['CLUSTER_PATH']}:{os.environ['PATH']}"
    network.create()
    dns.start()
    create_credentials()
    os.environ["REAL_KUBECTL"] = str(shutil.which("kubectl"))
    os.environ["PATH"] = f"{Path(__file__).resolve().parent / 'bin'}:{os.environ['PATH']}"
    os.environ.update(GATEWAY=network.GATEWAY, CLUSTER_PYTHON=sys.executable)
    runners: dict[str, PodRunner] = {}
    with contextlib.ExitStack() as cleanup:
        start(cleanup, ETCD)
        start(cleanup, API_SERVER)
        await_api_server()
        start(cleanup, CONTROLLERS)
        start(cleanup, f"kube-scheduler {CLIENT}")
        for number, architecture in enumerate(os.environ["CLUSTER_MACHINES"].split()):
            add_machine(f"{architecture}-{number}", architecture)
        cleanup.callback(stop_pods, runners)
        process = subprocess.Popen(command)
        cleanup.callback(process.terminate)
        while time.monotonic() < deadline:
            provision_volumes()
            run_pods(runners)
            with contextlib.suppress(subprocess.TimeoutExpired):
                return process.wait(2)
        raise TimeoutError("the command did not end in time")


if __name__ == "__main__":
    sys.exit(main(*sys.argv[1:]))
