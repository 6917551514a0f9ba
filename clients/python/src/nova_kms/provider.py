"""JSON-RPC calls to a provider of the chain, repeated while it reports a rate limit."""

from __future__ import annotations

import random
import re
from http import HTTPStatus
from typing import Any, Literal

from .network_errors import NoAnswer
from .runtime import blocking_call, sleep
from .transport import Http, Response

RATE_LIMITED = "its rate limit is exceeded"

_QUOTA_USED = "the account's quota of calls is used up; raise it, or change providers"
_PAUSES = (0.25, 0.5, 1.0, 2.0, 4.0)
_MAX_RETRY_AFTER = 60.0

# Codes differ between providers, so the words count too.
_LIMIT_CODES = (429, -32005)
_LIMIT_WORDS = re.compile(
    "limit exceeded|limit reached|rate ?limit|rate exceeded|request limit|credits limited"
    "|too many|per second|throughput|capacity|throttl|exceeded the quota"
)
_QUOTA_WORDS = re.compile("daily request|daily credit|monthly capacity|monthly quota")
_OUT_OF_SYNC = re.compile("out of sync: [0-9]{1,20} seconds behind")


def _limit(status: int, answer: dict[str, Any]) -> Literal["rate", "quota"] | None:
    # Infura also sends the bare error in the place of a response.
    error = answer["error"] if isinstance(answer.get("error"), dict) else answer
    code, words = error.get("code"), str(error.get("message")).lower()
    if "result" in answer or "revert" in words:
        return None
    if HTTPStatus.PAYMENT_REQUIRED in (status, code) or _QUOTA_WORDS.search(words):
        return "quota"
    if status in _LIMIT_CODES or code in _LIMIT_CODES or _LIMIT_WORDS.search(words):
        return "rate"
    return None


def describe_refusal(status: int, error: object) -> str:
    """Says why a call has no result, without the provider's text, which may quote an API key."""
    details = error if isinstance(error, dict) else {}
    if lag := _OUT_OF_SYNC.search(str(details.get("message"))):
        return f"the light client is {lag[0]}; check its consensus_rpc and the clock"
    code = details.get("code")
    cause = f" and JSON-RPC error {code}" if isinstance(code, int) else ""
    return f"it refused a call, with status {status}{cause}"


def _retry_after(response: Response) -> float:
    seconds = response.headers.get("retry-after", "")
    return min(float(seconds), _MAX_RETRY_AFTER) if seconds.isdecimal() else 0.0


class Provider:
    """One provider. The caller bounds the time of a call.

    Attributes:
        is_limited: Whether its latest response was a rate limit.
    """

    def __init__(self, http: Http, url: str) -> None:
        self._http = http
        self._url = url
        self.is_limited = False

    async def call(self, method: str, parameters: list[Any]) -> tuple[int, dict[str, Any]]:
        """Returns the HTTP status and the body of the first response that is not a rate limit.

        Raises:
            NoAnswer: If no response came, the limit lasts, or the quota is used up.
        """
        body = {"jsonrpc": "2.0", "id": 1, "method": method, "params": parameters}
        pauses = iter(_PAUSES)
        while True:
            response = await self._http.send("POST", self._url, body=body)
            answer = response.json()
            limit = _limit(response.status, answer)
            self.is_limited = limit == "rate"
            if limit is None:
                return response.status, answer
            if limit == "quota":
                raise NoAnswer(_QUOTA_USED, is_permanent=True)
            pause = next(pauses, None)
            if pause is None:
                raise NoAnswer(RATE_LIMITED)
            # Calls that were refused together must not return together.
            jitter = random.uniform(0.5, 1)  # noqa: S311
            seconds = max(pause * jitter, _retry_after(response))
            call = blocking_call()
            await sleep(min(seconds, call.remaining()) if call else seconds)
