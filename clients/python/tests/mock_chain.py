"""A provider on loopback, with the registry in memory."""

from __future__ import annotations

import contextlib
import json
import threading
from collections import deque
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import Any

import eth_abi
from mock_node import MockNode

KMS_APP = 1
INSTANCE = "(uint256,uint256,uint256,address,string,bytes,address,bool,uint8,uint256)"
VERSION = "(uint256,string,bytes32,string,string,string,string,uint8,uint256,address)"
# A newer registry has one field more.
APP = "(uint256,address,bytes32,address,string,uint256,uint256,uint8,address)"
ZERO = "0x" + "00" * 20


class Chain:
    """A provider with the registry in memory."""

    def __init__(self, selectors: dict[str, str], nodes: list[MockNode]) -> None:
        self.names = {selector: call.split("(")[0] for call, selector in selectors.items()}
        self.instances = [self.instance(i + 1, node) for i, node in enumerate(nodes)]
        self.version_status = {1: 0, 2: 1, 3: 2}
        self.is_older = False
        self.is_down = False
        self.may_answer = threading.Event()
        self.may_answer.set()
        self.calls = 0
        # The value of ``calls`` from which the provider is down.
        self.fails_at = -1
        # The status and body of the next responses. None stands for the proper answer.
        self.script: deque[tuple[int, str] | None] = deque()
        chain = self

        class Handler(BaseHTTPRequestHandler):
            protocol_version = "HTTP/1.1"

            def do_POST(self) -> None:
                body = json.loads(self.rfile.read(int(self.headers["content-length"])))
                chain.may_answer.wait(60)
                status, text = chain.respond(body["params"][0]["data"])
                answer = text.encode()
                self.send_response(status)
                self.send_header("Content-Length", str(len(answer)))
                # The client may have stopped waiting.
                with contextlib.suppress(ConnectionError):
                    self.end_headers()
                    self.wfile.write(answer)

            def log_message(self, *words: Any) -> None:
                pass

        self.server = ThreadingHTTPServer(("127.0.0.1", 0), Handler)
        threading.Thread(target=self.server.serve_forever, args=(0.01,), daemon=True).start()

    @staticmethod
    def instance(number: int, mock: MockNode, version: int = 1) -> list[Any]:
        node = mock.node
        key = bytes.fromhex(node.public_key)
        return [number, KMS_APP, version, ZERO, node.url, key, node.wallet, True, 0, 0]

    def respond(self, data: str) -> tuple[int, str]:
        with contextlib.suppress(IndexError):
            if scripted := self.script.popleft():
                return scripted
        self.is_down |= self.calls == self.fails_at
        return 503 if self.is_down else 200, json.dumps(self.answer(data))

    def answer(self, data: str) -> dict[str, Any]:
        self.calls += 1
        if self.is_down:
            return {"error": {"code": -32010, "message": "backend offline"}}
        name = self.names[data[:10]]
        arguments = [int(data[i : i + 64], 16) for i in range(10, len(data), 64)]
        if self.is_older and name == "getActiveInstances":
            return {"error": {"code": 3, "message": "execution reverted"}}
        type_, value = self.call(name, arguments)
        return {"result": "0x" + eth_abi.encode([type_], [value]).hex()}

    def call(self, name: str, arguments: list[int]) -> tuple[str, Any]:
        if name == "getActiveInstances":
            return "address[]", [i[6] for i in self.instances if i[8] == 0]
        if name == "getInstanceByWallet":
            return INSTANCE, next(i for i in self.instances if int(i[6], 16) == arguments[0])
        if name == "getInstance":
            return INSTANCE, self.instances[arguments[0] - 1]
        if name == "getInstancesForVersion":
            return "uint256[]", [i[0] for i in self.instances if i[2] == arguments[1]]
        if name == "getApp":
            return APP, [KMS_APP, ZERO, bytes(32), ZERO, "", 3, 0, 0, ZERO]
        status = self.version_status[arguments[1]]
        return VERSION, [arguments[1], "v", bytes(32), "", "", "", "", status, 0, ZERO]
