"""Imitates the pods' network, kube-proxy and the cluster's DNS. No network policy is enforced."""

import contextlib
import os
import socket
import threading

import api
from api import Json

GATEWAY = "198.51.100.1"
SERVICE_RANGE = "192.0.2.0/24"


def _ip(*commands: str) -> None:
    for command in commands:
        api.run("ip", *command.split())


def create() -> None:
    """Creates a bridge for the pods, and accepts connections to every Service's port 443."""
    if api.run("ip", "-oneline", "link", "show", "up"):
        raise SystemExit("The cluster needs a network namespace of its own: use unshare --net")
    _ip(
        "link set lo up",
        "link add name pods address 02:00:00:00:00:01 type bridge",
        f"address add {GATEWAY}/24 dev pods",
        "link set pods up",
        f"route add local {SERVICE_RANGE} dev lo",
    )
    threading.Thread(target=_proxy, args=[socket.create_server(("", 443))], daemon=True).start()


def attach(number: int) -> tuple[str, str]:
    """Returns the name and the address of a new network namespace on the bridge."""
    name, address = f"nova-kms-{os.getpid()}-{number}", f"198.51.100.{number}"
    _ip(
        f"netns add {name}",
        f"link add name pod{number} type veth peer name eth0 netns {name}",
        f"link set pod{number} master pods up",
        f"-n {name} link set lo up",
        f"-n {name} address add {address}/24 dev eth0",
        f"-n {name} link set eth0 up",
        f"-n {name} route add default via {GATEWAY}",
    )
    return name, address


def host_entries() -> list[str]:
    """Returns NAME:ADDRESS for each Service. Only pods get these names."""
    return [
        "{name}.{namespace}.svc.cluster.local:".format(**service["metadata"]) + service["spec"]["clusterIP"]
        for service in api.call("services")["items"]
        if service["spec"]["clusterIP"] != "None"
    ]


def container_port(pod: Json, name: str) -> int:
    return next(int(port["containerPort"]) for port in pod["spec"]["containers"][0]["ports"] if port["name"] == name)


def endpoint(service: Json, port: int) -> tuple[str, int]:
    """Returns the address of a pod behind a Service's port. Raises OSError if there is none."""
    spec = service["spec"]
    target = next(entry["targetPort"] for entry in spec["ports"] if entry["port"] == port)
    for pod in api.select_pods(service["metadata"]["namespace"], spec["selector"]):
        status = pod["status"]
        if "podIP" in status and (spec.get("publishNotReadyAddresses") or status["containerStatuses"][0]["ready"]):
            return status["podIP"], container_port(pod, target)
    raise ConnectionRefusedError("the Service has no running pod")


def relay(client: socket.socket, address: tuple[str, int]) -> None:
    """Connects to an address, and copies both directions in the background."""
    server = socket.create_connection(address, timeout=5)
    server.settimeout(None)
    for ends in (client, server), (server, client):
        threading.Thread(target=_copy, args=ends, daemon=True).start()


def _copy(source: socket.socket, target: socket.socket) -> None:
    with contextlib.suppress(OSError):
        while data := source.recv(65536):
            target.sendall(data)
    with contextlib.suppress(OSError):
        target.shutdown(socket.SHUT_WR)


def _proxy(listener: socket.socket) -> None:
    while True:
        threading.Thread(target=_route, args=[listener.accept()[0]], daemon=True).start()


def _route(client: socket.socket) -> None:
    address, port = client.getsockname()
    try:
        service = next(one for one in api.call("services")["items"] if one["spec"]["clusterIP"] == address)
        relay(client, endpoint(service, port))
    except (OSError, StopIteration):
        client.close()
