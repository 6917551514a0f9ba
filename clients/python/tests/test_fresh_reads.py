"""What a read asks of a node for each value of ``consistent``."""

from __future__ import annotations

from typing import Any
from unittest.mock import Mock

import pytest
from mock_node import MockNode, Refusal

from nova_kms import NovaKms, Refused, Undecided, choice

SECRET = "nova-kms/secrets/s"


def choices(nodes: list[MockNode]) -> list[Any]:
    return [a.fields.get("consistent") for n in nodes for a in n.asked if a.method == "GET"]


def confirm_reads(node: MockNode) -> None:
    act = node.act
    node.act = lambda *request: {**act(*request), "fresh": True}


@pytest.mark.parametrize(("consistent", "sent"), [(None, None), (True, "true"), (False, "false")])
def test_every_read_passes_on_the_choice(
    kms: NovaKms, nodes: list[MockNode], consistent: bool | None, sent: str | None
) -> None:
    kms.put(SECRET, b"v")
    confirm_reads(nodes[0])

    kms.get(SECRET, consistent=consistent)
    kms.secret("s", consistent=consistent)
    kms.keys(consistent=consistent)
    list(kms.iter_keys(consistent=consistent))

    assert choices(nodes) == [sent] * 4


@pytest.mark.parametrize(
    ("consistent", "fields"), [(None, {}), (True, {"consistent": True}), (False, {"local": True})]
)
def test_batch_names_the_own_copy_with_its_own_field(
    kms: NovaKms, nodes: list[MockNode], consistent: bool | None, fields: dict[str, bool]
) -> None:
    kms.get_many(["a", "b"], consistent=consistent)

    assert nodes[0].asked[0].fields["operations"] == [
        {"op": "get", "key": key, **fields} for key in "ab"
    ]


@pytest.mark.usefixtures("one_round")
def test_unconfirmed_read_never_falls_back_to_an_own_copy(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    kms.put("k", b"v")
    for node in nodes:
        node.refuse = lambda asked: (
            None if asked.fields.get("consistent") == "false" else Refusal(503, "undecided")
        )

    with pytest.raises(Undecided):
        kms.get("k")
    assert kms.get("k", consistent=False) == b"v"


def test_own_write_is_read_where_consistent_reads_are_refused(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    kms.put("k", b"v")
    nodes[0].refuse = Mock(return_value=Refusal(503, "service_unavailable"))
    outage = Refusal(503, "service_unavailable", reason="chain_unreachable")
    for node in nodes[1:]:
        node.refuse = lambda asked: outage if asked.fields.get("consistent") == "true" else None
    kms._client._way._choice.failed(nodes[0].node)

    assert kms.get("k") == b"v"
    assert {"true", None} == set(choices(nodes))


def test_consistent_list_skips_nodes_that_ignore_the_demand(
    kms: NovaKms, nodes: list[MockNode]
) -> None:
    with pytest.raises(Refused, match=r"release 2\.0\.0"):
        kms.keys(consistent=True)
    confirm_reads(nodes[2])

    assert kms.keys(consistent=True) == []


@pytest.mark.parametrize("is_fresh", [False, True])
def test_only_a_read_of_the_own_copy_measures_a_node(
    nodes: list[MockNode], request: pytest.FixtureRequest, monkeypatch: Any, is_fresh: bool
) -> None:
    monkeypatch.setattr(choice.Choice, "measured", measured := Mock())
    kms = request.getfixturevalue("kms")
    kms.put("k", b"v")
    if is_fresh:
        confirm_reads(nodes[0])
    measured.reset_mock()

    kms.get("k")

    assert measured.called != is_fresh


@pytest.mark.parametrize("consistent", [None, True, False])
def test_fake_and_real_node_take_each_choice(
    either: NovaKms, name: str, consistent: bool | None
) -> None:
    either.put(name, b"v")

    assert either.get_many([name, name + "x"], consistent=consistent) == {
        name: b"v",
        name + "x": None,
    }
    assert either.keys(name, consistent=consistent) == [name]
