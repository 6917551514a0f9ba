"""Imitates the three subcommands of kubectl that need a kubelet: logs, exec and port-forward.

The line that port-forward prints, and its end when the pod is gone, are those of client-go's
tools/portforward/portforward.go.
"""

import argparse
import os
import socket
import sys

import api
import network


def forward(namespace: str, service: str, port: int) -> None:
    target = network.endpoint(api.call(f"namespaces/{namespace}/services/{service}"), port)
    listener = socket.create_server(("127.0.0.1", 0))
    print(f"Forwarding from 127.0.0.1:{listener.getsockname()[1]} -> {target[1]}", flush=True)
    while True:
        network.relay(listener.accept()[0], target)


def main(words: list[str]) -> None:
    end = words.index("--") if "--" in words else len(words)
    parser = argparse.ArgumentParser()
    parser.add_argument("-n", "--namespace", default="default")
    for option in "--request-timeout", "--container", "--address":
        parser.add_argument(option)
    parser.add_argument("operands", nargs="+")
    options = parser.parse_intermixed_args(words[:end])
    verb, target, *ports = options.operands
    kind, _, name = target.rpartition("/")
    if verb == "port-forward":
        forward(options.namespace, name, int(ports[0].removeprefix(":")))
    if kind == "job":
        pod = api.select_pods(options.namespace, {"job-name": name})[0]
    else:
        pod = api.call(f"namespaces/{options.namespace}/pods/{name}")
    os.execvp("podman", [*api.PODMAN, verb, pod["metadata"]["uid"], *words[end + 1 :]])


if __name__ == "__main__":
    try:
        main(sys.argv[1:])
    except OSError as error:
        sys.exit(f"error: {error}")
