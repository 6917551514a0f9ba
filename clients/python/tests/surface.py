"""Describes the package's public API. `python tests/surface.py` prints one fact on each line."""

from __future__ import annotations

import dataclasses
import inspect
import json
from typing import Any

import nova_kms
from nova_kms import account, testing

SPECIAL = ("__init__", "__enter__", "__exit__", "__aenter__", "__aexit__")


def _function(function: Any) -> dict[str, Any]:
    signature = inspect.signature(function)
    return {
        "is_async": inspect.iscoroutinefunction(function),
        "returns": str(signature.return_annotation),
        "parameters": [
            {
                "name": p.name,
                "kind": p.kind.name,
                "default": None if p.default is p.empty else repr(p.default),
                "type": "" if p.annotation is p.empty else str(p.annotation),
            }
            for p in signature.parameters.values()
            if p.name != "self"
        ],
    }


def _class(kind: type) -> dict[str, Any]:
    methods, attributes = {}, set(inspect.get_annotations(kind))
    for name, member in inspect.getmembers(kind):
        if name.startswith("_") and name not in SPECIAL:
            continue
        if isinstance(member, property):
            attributes.add(name)
        elif (inspect.isfunction(member) or inspect.ismethod(member)) and (
            dataclasses.is_dataclass(kind) or member.__module__.startswith("nova_kms")
        ):
            methods[name] = _function(member)
    return {
        "bases": [base.__name__ for base in kind.__mro__[1:]],
        "attributes": sorted(name for name in attributes if not name.startswith("_")),
        "methods": methods,
    }


def surface() -> dict[str, Any]:
    """Returns the bases, attributes and signatures of each exported class, and of the package."""
    exported = {name: getattr(m, name) for m in (nova_kms, testing) for name in m.__all__}
    exported["KmsAccount"] = account.KmsAccount
    functions = {name: _function(f) for name, f in exported.items() if inspect.isfunction(f)}
    return {
        "nova_kms": {"bases": [], "attributes": sorted(exported), "methods": functions},
        **{name: _class(kind) for name, kind in exported.items() if inspect.isclass(kind)},
    }


if __name__ == "__main__":
    for owner, description in surface().items():
        for part, names in description.items():
            for name in names:
                print(json.dumps([owner, part, name, names[name] if part == "methods" else None]))
