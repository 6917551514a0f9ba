"""Each response here has one defect, so that no other check can hide a missing one."""

from __future__ import annotations

import dataclasses
from collections.abc import Callable
from typing import Any

import pytest
from mock_node import MockNode, Reply

from nova_kms import NovaKms, Unavailable

pytestmark = pytest.mark.both_forms


@pytest.mark.parametrize("part", ["method", "route", "signature"])
def test_response_that_is_bound_to_another_request_is_discarded(
    kms: NovaKms, nodes: list[MockNode], part: str
) -> None:
    seal, nodes[0].channels = nodes[0].seal, None
    nodes[0].seal = lambda asked, *rest: seal(dataclasses.replace(asked, **{part: "x"}), *rest)

    assert kms.get("k") is None
    assert len(nodes[1].asked) == 1


@pytest.mark.usefixtures("envelopes_allowed")
def test_older_nodes_value_cannot_be_passed_off_as_a_sealed_404(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    nodes[0].is_older = True
    kms.put("k", b"v")
    nodes[0].lie = lambda asked, reply: Reply(404, {"sealed": reply.body}, reply.headers)

    assert kms.get("k") == b"v"


@pytest.mark.parametrize(
    ("name", "fields", "call"),
    [
        ("value", {"key": "k", "value": "d!g=="}, lambda kms: kms.get("k")),
        ("value", {"key": "k"}, lambda kms: kms.get("k")),
        ("keys", {"prefix": "a", "keys": [1]}, lambda kms: list(kms.iter_keys("a"))),
        ("keys", {"prefix": "a", "keys": "ab"}, lambda kms: list(kms.iter_keys("a"))),
        ("results", {}, lambda kms: kms.get_many(["a", "b"])),
        ("prefix", {"prefix": "b", "keys": []}, lambda kms: list(kms.iter_keys("a"))),
        ("next", {"prefix": "a", "keys": [], "next": "a1"}, lambda kms: list(kms.iter_keys("a"))),
        ("results", {"results": [{"status": 404}]}, lambda kms: kms.get_many(["a", "b"])),
        ("results", {"results": [{}, {}]}, lambda kms: kms.get_many(["a", "b"])),
    ],
)
def test_invalid_field_of_a_genuine_response_is_named(
    kms: NovaKms,
    nodes: list[MockNode],
    name: str,
    fields: dict[str, Any],
    call: Callable[[NovaKms], object],
) -> None:
    responses = [fields, fields]
    nodes[0].act = lambda *request: responses.pop() if responses else {}

    with pytest.raises(Unavailable, match=name):
        call(kms)
