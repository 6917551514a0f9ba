"""Imitates the cluster's DNS while its upstream server is silent (RFC 1035, section 4.1)."""

import contextlib
import socket
import struct
import threading

import api
import network

_NO_SUCH_NAME = 3
_TYPE_A = b"\0\1"


def start() -> None:
    server = socket.socket(type=socket.SOCK_DGRAM)
    server.bind((network.GATEWAY, 53))
    threading.Thread(target=_serve, args=[server], daemon=True).start()


def resolv_conf(pod: api.Json) -> str:
    """Returns the file that a kubelet writes, on a machine that has a search domain of its own."""
    chosen = pod["spec"].get("dnsConfig", {}).get("options", [])
    options = {"ndots": "5"} | {option["name"]: option["value"] for option in chosen}
    return (
        f"search {pod['metadata']['namespace']}.svc.cluster.local svc.cluster.local cluster.local machines.example\n"
        f"nameserver {network.GATEWAY}\n"
        f"options {' '.join(map(':'.join, options.items()))}\n"
    )


def _serve(server: socket.socket) -> None:
    while True:
        query, client = server.recvfrom(512)
        with contextlib.suppress(OSError):
            if response := _respond(query):
                server.sendto(response, client)


def _respond(query: bytes) -> bytes | None:
    labels, end = [], 12
    while length := query[end]:
        labels.append(query[end + 1 : end + 1 + length].decode().lower())
        end += 1 + length
    name = ".".join(labels)
    if not name.endswith(".cluster.local"):
        with open(api.state() / "upstream-queries", "a") as log:
            print(name, file=log)
        return None
    address = network.service_addresses().get(name)
    answer = b""
    if address and query[end + 1 : end + 3] == _TYPE_A:
        answer = struct.pack("!HHHIH", 0xC00C, 1, 1, 30, 4) + socket.inet_aton(address)
    flags = 0x8580 | (0 if address else _NO_SUCH_NAME)
    return query[:2] + struct.pack("!5H", flags, 1, bool(answer), 0, 0) + query[12 : end + 5] + answer
