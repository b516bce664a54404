"""http/openapi.yaml explains every field, parameter and header."""

import unittest
from collections.abc import Iterator
from typing import Any

from harness.program import ROOT
from harness.yaml_text import parse_yaml

Node = dict[str, Any]

# These say what form a value has, but not what it means, so each use needs its own description.
SCHEMAS = {
    *("Time", "TimeOrNull", "TimeToSet", "TimeParameter", "Duration", "Seq", "KeyId", "NodeId"),
    *("Slug", "Tag", "Name", "Scope", "Scopes", "ScopeList", "MeterName"),
    *("Key", "Actor", "RateLimit", "Quota", "QuotaState", "UsageCounts", "UsageSums"),
}
FORMS = {("headers", "EncodedText"), *(("schemas", name) for name in SCHEMAS)}
# Examples are data, and conditions only refer to fields that are described elsewhere.
SKIPPED = {"example", "examples", "not", "if", "then", "else"}


def members(node: object, path: str = "") -> Iterator[tuple[str, Node]]:
    """Every field, parameter and header below the node, with its path."""
    if isinstance(node, list):
        node = {item.get("name", n): item for n, item in enumerate(node) if isinstance(item, dict)}
    if not isinstance(node, dict):
        return
    are_members = path.endswith((" properties", " parameters", " headers"))
    for name, child in node.items():
        if are_members:
            yield f"{path}/{name}", child
            yield from members(child, f"{path}/{name}")
        elif name not in SKIPPED:
            yield from members(child, f"{path} {name}")


def is_described(api: Node, member: Node) -> bool:
    if member.get("description", "").strip():
        return True
    if "$ref" not in member:
        return False
    kind, name = member["$ref"].split("/")[2:]
    return (kind, name) not in FORMS and is_described(api, api["components"][kind][name])


def undescribed(api: Node) -> list[str]:
    return [path.strip() for path, member in members(api) if not is_described(api, member)]


class Descriptions(unittest.TestCase):
    maxDiff = None

    def test_every_field_parameter_and_header_has_one(self) -> None:
        api = parse_yaml((ROOT / "http" / "openapi.yaml").read_text())
        self.assertEqual(undescribed(api), [])
        for kind, name in FORMS:
            self.assertIn(name, api["components"][kind])

    def test_a_missing_one_is_found_wherever_it_is(self) -> None:
        api = parse_yaml("""
            paths:
              /a: {get: {parameters: [{name: limit}], responses: {200: {headers: {ETag: {}}}}}}
            components:
              schemas:
                Time: {description: A time.}
                Reason: {description: Why you make the change.}
                Page:
                  allOf:
                    - properties:
                        reason: {$ref: '#/components/schemas/Reason'}
                        createdAt: {$ref: '#/components/schemas/Time'}
                        rows: {description: The rows., items: {properties: {example: {}}}}
        """)
        names = [path.rpartition("/")[2] for path in undescribed(api)]
        self.assertEqual(names, ["limit", "ETag", "createdAt", "example"])
