"""Imitates the pods' network, kube-proxy, the outbound ports of network policies, and an HTTP proxy."""

import contextlib
import os
import socket
import threading
from collections.abc import Callable

import api
from api import Json

GATEWAY = "198.51.100.1"
SERVICE_RANGE = "192.0.2.0/24"
_POLICIES = "apis/networking.k8s.io/v1"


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
    for address, handler in (("", 443), _route), ((GATEWAY, 3128), _proxy):
        threading.Thread(target=_accept, args=[socket.create_server(address), handler], daemon=True).start()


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


def restrict_egress(pod: Json, namespace: str) -> None:
    """Limits a pod's network namespace to the ports that its network policies open to every host."""
    policies = [
        policy["spec"]
        for policy in api.call(f"namespaces/{pod['metadata']['namespace']}/networkpolicies", group=_POLICIES)["items"]
        if policy["spec"]["podSelector"]["matchLabels"].items() <= pod["metadata"].get("labels", {}).items()
    ]
    if policies:
        ports = [port for policy in policies for rule in policy["egress"] if "to" not in rule for port in rule["ports"]]
        rules = "".join(f"{port['protocol'].lower()} dport {port['port']} accept; " for port in ports)
        chain = f"type filter hook output priority 0; policy drop; oif lo accept; ct state established accept; {rules}"
        api.run("ip", "netns", "exec", namespace, "nft", f"table ip pod {{ chain out {{ {chain} }}; }}")


def service_addresses() -> dict[str, str]:
    """Returns the address of each Service by its name. Only pods can resolve these names."""
    return {
        "{name}.{namespace}.svc.cluster.local".format(**service["metadata"]): service["spec"]["clusterIP"]
        for service in api.call("services")["items"]
        if service["spec"]["clusterIP"] != "None"
    }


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


def _accept(listener: socket.socket, handler: Callable[[socket.socket], None]) -> None:
    while True:
        threading.Thread(target=handler, args=[listener.accept()[0]], daemon=True).start()


def _proxy(client: socket.socket) -> None:
    """Acts as an HTTP proxy outside the cluster, which knows only the host chain.example."""
    request = client.recv(65536, socket.MSG_PEEK)
    if request.startswith(b"CONNECT chain.example:"):
        client.recv(len(request))
        client.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
    elif not request.startswith(b"POST http://chain.example:"):
        client.close()
        return
    with contextlib.suppress(OSError):
        relay(client, (GATEWAY, 8545))


def _route(client: socket.socket) -> None:
    address, port = client.getsockname()
    try:
        service = next(one for one in api.call("services")["items"] if one["spec"]["clusterIP"] == address)
        relay(client, endpoint(service, port))
    except (OSError, StopIteration):
        client.close()
