"""A client of the test cluster's API server, and a way to run programs."""

import json
import os
import ssl
import subprocess
import urllib.request
from pathlib import Path
from typing import Any

Json = dict[str, Any]

URL = "https://127.0.0.1:24502"
PODMAN = ("podman", "--runtime=runc")


def state() -> Path:
    """Returns the directory of the cluster's credentials, volumes and logs."""
    return Path(os.environ["KUBECONFIG"]).parent


def call(path: str, method: str = "GET", body: Json | None = None, group: str = "api/v1") -> Json:
    """Sends a request to an API group. Raises OSError unless it succeeds."""
    request = urllib.request.Request(f"{URL}/{group}/{path}", method=method)
    request.add_header("Authorization", "Bearer " + (state() / "token").read_text())
    if body is not None:
        request.data = json.dumps(body).encode()
        kind = "strategic-merge-patch+json" if method == "PATCH" else "json"
        request.add_header("Content-Type", "application/" + kind)
    tls = ssl.create_default_context(cafile=state() / "api.pem")
    with urllib.request.urlopen(request, context=tls, timeout=60) as response:
        result: Json = json.load(response)
        return result


def select_pods(namespace: str, labels: dict[str, str]) -> list[Json]:
    selector = ",".join(f"{name}%3D{value}" for name, value in labels.items())
    return list(call(f"namespaces/{namespace}/pods?labelSelector={selector}")["items"])


def run(*line: str) -> str:
    """Returns the output of a program, which must succeed."""
    return subprocess.run(line, check=True, text=True, stdout=subprocess.PIPE, timeout=300).stdout.strip()
