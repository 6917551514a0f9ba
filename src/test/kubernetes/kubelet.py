"""Imitates a kubelet's work for one pod. Probes only set its status, and nothing is restarted."""

import contextlib
import http.client
import ssl
import subprocess
import threading
import time

import api
import container
import dns
import network
from api import Json


def _now() -> str:
    return time.strftime("%Y-%m-%dT%H:%M:%SZ", time.gmtime())


class PodRunner(threading.Thread):
    """Runs a scheduled pod until `deleted` is set."""

    def __init__(self, pod: Json, number: int) -> None:
        super().__init__()
        self.deleted = threading.Event()
        self._pod = pod
        self._uid = pod["metadata"]["uid"]
        self._spec = pod["spec"]["containers"][0]
        self._path = "namespaces/{namespace}/pods/{name}".format(**pod["metadata"])
        self._network, self._address = network.attach(number)
        self._start_time = _now()

    def run(self) -> None:
        try:
            if process := self._launch():
                self._watch(process)
                self._terminate(process)
        finally:
            api.run(*api.PODMAN, "rm", "--force", "--ignore", "--time=0", self._uid)
            api.run("ip", "netns", "delete", self._network)
        with contextlib.suppress(OSError):
            api.call(self._path, "DELETE", {"gracePeriodSeconds": 0, "preconditions": {"uid": self._uid}})

    def _launch(self) -> subprocess.Popen[bytes] | None:
        name = self._pod["metadata"]["name"]
        line = [*api.PODMAN, "run", f"--name={self._uid}", f"--hostname={name}", "--pull=never", "--no-healthcheck"]
        line += [f"--network=ns:/run/netns/{self._network}", "--no-hosts", "--dns=none", "--http-proxy=false"]
        line += ["--ulimit=nofile=1024:20000", "--ulimit=nproc=20000:20000", "--ulimit=core=-1:-1"]
        files = {"hosts": f"127.0.0.1 localhost\n{self._address} {name}\n", "resolv.conf": dns.resolv_conf(self._pod)}
        for file, text in files.items():
            path = api.state() / f"{self._uid}-{file}"
            path.write_text(text)
            line.append(f"--volume={path}:/etc/{file}:ro")
        if not self._pod["spec"]["nodeName"].startswith("amd64"):
            line = ["sh", "-c", "echo exec format error; exit 255"]
        while not self.deleted.wait(1):
            with contextlib.suppress(OSError), open(api.state() / f"{name}-{self._uid}.log", "wb") as log:
                network.restrict_egress(self._pod, self._network)
                return subprocess.Popen(line + container.arguments(self._pod), stdout=log, stderr=log)
        return None

    def _watch(self, process: subprocess.Popen[bytes]) -> None:
        running = started = False
        reported = None
        while not self.deleted.wait(2):
            code = process.poll()
            running = (
                running or code is not None or bool(api.run(*api.PODMAN, "ps", "-q", f"--filter=name={self._uid}"))
            )
            started = running and code is None and (started or self._passes("startupProbe"))
            state = (code, started, started and self._passes("readinessProbe"))
            if running and state != reported:
                with contextlib.suppress(OSError):
                    self._report(*state)
                    reported = state

    def _passes(self, probe: str) -> bool:
        if probe not in self._spec:
            return True
        request = self._spec[probe]["httpGet"]
        # A kubelet does not verify a pod's certificate.
        tls = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        tls.check_hostname = False
        tls.verify_mode = ssl.CERT_NONE
        port = network.container_port(self._pod, request["port"])
        pod = http.client.HTTPSConnection(self._address, port, timeout=self._spec[probe]["timeoutSeconds"], context=tls)
        try:
            with contextlib.closing(pod):
                pod.request("GET", request["path"])
                return 200 <= pod.getresponse().status < 400
        except (OSError, http.client.HTTPException):
            return False

    def _report(self, code: int | None, started: bool, ready: bool) -> None:
        has_ended = code is not None and self._pod["spec"]["restartPolicy"] == "Never"
        state = {"running": {}} if code is None else {"terminated": {"exitCode": code, "finishedAt": _now()}}
        status = {
            "phase": ("Failed" if code else "Succeeded") if has_ended else "Running",
            "podIP": self._address,
            "startTime": self._start_time,
            "conditions": [{"type": "Ready", "status": str(ready), "lastTransitionTime": _now()}],
            "containerStatuses": [{"name": self._spec["name"], "started": started, "ready": ready, "state": state}],
        }
        api.call(self._path + "/status", "PATCH", {"status": status})

    def _terminate(self, process: subprocess.Popen[bytes]) -> None:
        if process.poll() is None:
            if hook := self._spec.get("lifecycle", {}).get("preStop"):
                api.run(*api.PODMAN, "exec", self._uid, *hook["exec"]["command"])
            api.run(*api.PODMAN, "stop", f"--time={self._pod['spec']['terminationGracePeriodSeconds']}", self._uid)
