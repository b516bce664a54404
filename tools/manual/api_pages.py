"""The API reference, from http/openapi.yaml and the recorded examples.

It has an overview, and a page for each tag, which api_parts.py may split. The pages are Markdown,
so that the site's search finds every route and field.
"""

import json
import re
import sys
from collections import Counter
from collections.abc import Iterable, Iterator
from typing import Any

from api_parts import LIMIT_SCHEMAS, PARTS, SCHEMAS, part_of, part_of_schema
from example_sections import Examples
from split_pages import moved_link, part_page

Node = dict[str, Any]
Row = tuple[str, str]

METHODS = ("get", "head", "post", "put", "patch", "delete", "options", "trace")
SHARED = "Shared"
INTRODUCTION = (
    "This reference shows how to issue, check, limit and revoke keys over HTTP. It is generated "
    "from [openapi.yaml](../../http/openapi.yaml), and its responses come from a real server."
)
CONVENTIONS = "explain paging, errors, idempotency and revisions."
FACTS = {
    "enum": "Values",
    "const": "Always",
    "default": "Default",
    "minimum": "Minimum",
    "maximum": "Maximum",
    "minLength": "Minimum length",
    "maxLength": "Maximum length",
    "minItems": "Minimum items",
    "maxItems": "Maximum items",
    "maxProperties": "Maximum fields",
    "pattern": "Pattern",
    "examples": "Example",
}


def api_pages(api: Node, recording: Node) -> dict[str, str]:
    """Ends the build if a description is on no page, as a new kind of schema could cause."""
    reference = Reference(api, Examples(recording))
    pages = {"api.md": reference.overview()}
    for tag in reference.tags:
        pages |= {f"api/{name}": text for name, text in reference.subject(tag).items()}
    pages["api/shared.md"] = reference.shared()
    shown = letters("".join(pages.values()))
    for text in set(texts_named("description", api | {"servers": []})):
        if any(letters(part) not in shown for part in lead_and_details(text)):
            sys.exit(f"tools/site: the API reference lacks this description: {text}")
    return pages


def lead_and_details(description: str) -> tuple[str, str]:
    """The first paragraph, with the list that it may introduce, comes before the example."""
    lead, *rest = re.split(r"(?<!:)\n\n(?!- )", description, maxsplit=1)
    return lead, "".join(rest)


def letters(text: str) -> str:
    return re.sub(r"<br>|\W", "", text)


def texts_named(name: str, node: object) -> Iterator[str]:
    if isinstance(node, list):
        for item in node:
            yield from texts_named(name, item)
    elif isinstance(node, dict):
        for key, value in node.items():
            if key == name and isinstance(value, str):
                yield value
            elif key not in ("example", "examples"):
                yield from texts_named(name, value)


def paragraphs(*texts: str) -> str:
    return "\n\n".join(text.strip() for text in texts if text) + "\n"


def table(heading: str, rows: Iterable[Row]) -> str:
    def cell(text: str) -> str:
        text = re.sub(r"\n\n+|\n(?=- )", "<br>", text.strip())
        return text.replace("\n", " ").replace("|", r"\|")

    body = "".join(f"| {cell(name)} | {cell(text)} |\n" for name, text in rows)
    return body and f"| {heading} | Description |\n|---|---|\n{body}"


def literal(value: object) -> str:
    return value if value and isinstance(value, str) else json.dumps(value, default=str)


def parts_of(schema: Node) -> list[Node]:
    return [part for key in ("allOf", "oneOf", "anyOf") for part in schema.get(key, [])]


def anchor(ref: str) -> str:
    return ref.removeprefix("#/components/").replace("/", "-")


def page_of(subject: str, part: str = "") -> str:
    return part_page(f"{subject.lower()}.md", part)


def address_of(operation: Node) -> str:
    return f"{page_of(operation['tags'][0], operation['part'])}#{operation['operationId']}"


class Reference:
    def __init__(self, api: Node, examples: Examples) -> None:
        self.api, self.examples = api, examples
        self.uses = Counter(texts_named("$ref", api))
        self.inlined: set[str] = set()
        self.operations: dict[str, list[Node]] = {tag["name"]: [] for tag in api["tags"]}
        users: dict[str, Counter[str]] = {}
        # The parts of a subject that use a schema, by subject and schema.
        self.using_parts: dict[tuple[str, str], set[str]] = {}
        for path, item in (api["paths"] | api.get("webhooks", {})).items():
            for method in (key for key in item if key in METHODS):
                operation = item[method] | {
                    "route": f"{method.upper()} {path}" if path in api["paths"] else path,
                    "parameters": item.get("parameters", []) + item[method].get("parameters", []),
                    "introduction": item.get("description", ""),
                }
                tag = operation["tags"][0]
                operation["part"] = part_of(tag, operation["operationId"])
                self.operations[tag].append(operation)
                for ref in self.reachable(operation, set()):
                    users.setdefault(ref, Counter())[tag] += 1
                    self.using_parts.setdefault((tag, ref), set()).add(operation["part"])
        # Everyday operations come first, and so do their pages. The rest keep their order.
        for operations in self.operations.values():
            operations.sort(key=self.rank)
        self.tags = sorted(api["tags"], key=lambda tag: self.rank(self.operations[tag["name"]][0]))
        # A schema belongs to the subject that uses it most, unless most subjects use it.
        self.homes = {
            ref: tags.most_common(1)[0][0]
            for ref, tags in users.items()
            if "/schemas/" in ref and len(tags) <= len(self.operations) / 2
        }

    def rank(self, operation: Node) -> int:
        return self.examples.rank(operation["operationId"])

    def place(self, ref: str) -> tuple[str, str]:
        """The subject and the part that show a component."""
        subject = self.homes.get(ref, SHARED)
        return subject, part_of_schema(subject, ref, self.using_parts.get((subject, ref), set()))

    def overview(self) -> str:
        subjects = (
            (f"[{tag['name']}](api/{page_of(tag['name'])})", tag["description"])
            for tag in self.tags
        )
        by_id = {op["operationId"]: op for ops in self.operations.values() for op in ops}
        addresses = {name: f"api/{address_of(op)}" for name, op in by_id.items()}
        everyday = (
            (f"[`{by_id[name]['route']}`]({addresses[name]})", by_id[name]["summary"])
            for name in self.examples.everyday
        )
        schemes = (
            (f"`{name}`" + (f" (`{one['name']}`)" if "name" in one else ""), one["description"])
            for name, one in self.api["components"].get("securitySchemes", {}).items()
        )
        return paragraphs(
            "# HTTP API",
            INTRODUCTION,
            "## Everyday requests",
            "Most applications need only these. Each is shown with `curl` and with the "
            "[client libraries](../build/clients.md) for Python, TypeScript and Go.",
            table("Request", everyday),
            "## All subjects",
            table("Subject", subjects),
            "## Run the examples",
            self.examples.instructions(addresses),
            "## Conventions",
            f"[The conventions](conventions.md) {CONVENTIONS}",
            self.api["info"]["description"],
            "## Credentials",
            table("Scheme", schemes),
        )

    def subject(self, tag: Node) -> dict[str, str]:
        """The subject's own page, which lists all its routes and schemas, and then its parts."""
        name = tag["name"]
        operations = self.operations[name]
        # Operations come first, because they decide which schemas are shown in place.
        parts = ("", *PARTS.get(name, {}), SCHEMAS, LIMIT_SCHEMAS)
        sections: dict[str, list[str]] = {part: [] for part in parts}
        for operation in operations:
            sections[operation["part"]].append(self.operation(operation))
        pages = {}
        for part, texts in sections.items():
            schemas = self.components("schemas", name, part)
            routes = (self.route(op, part) for op in operations if part in ("", op["part"]))
            if part and not texts and not schemas:
                continue
            pages[page_of(name, part)] = paragraphs(
                f"# {name} API" + (part and f": {part}"),
                f"This page is part of the [{name} API]({page_of(name)})."
                if part
                else tag["description"],
                "The overview says how to [run the examples](../api.md#run-the-examples), and "
                f"[the conventions](../conventions.md) {CONVENTIONS}",
                table("Request", routes),
                *texts,
                schemas if part else schemas or self.moved_schemas(name),
            )
        return pages

    def route(self, operation: Node, shown_in: str) -> Row:
        text, name = f"`{operation['route']}`", operation["operationId"]
        if operation["part"] == shown_in:
            return f"[{text}](#{name})", operation["summary"]
        page = page_of(operation["tags"][0], operation["part"])
        return moved_link(text, page, name), operation["summary"]

    def moved_schemas(self, subject: str) -> str:
        links = [
            moved_link(name, page_of(*self.place(ref)), anchor(ref))
            for name, ref, _ in self.listed("schemas", subject)
        ]
        return paragraphs("## Schemas", ", ".join(links)) if links else ""

    def shared(self) -> str:
        kinds = ("responses", "headers", "schemas")
        return paragraphs("# Shared definitions", *(self.components(k, SHARED, "") for k in kinds))

    def listed(self, kind: str, subject: str) -> Iterator[tuple[str, str, Node]]:
        """The subject's components that have sections of their own."""
        for name, node in sorted(self.api["components"].get(kind, {}).items()):
            ref = f"#/components/{kind}/{name}"
            if self.homes.get(ref, SHARED) == subject and ref not in self.inlined:
                yield name, ref, node

    def components(self, kind: str, subject: str, part: str) -> str:
        render = {"schemas": self.schema, "responses": self.message, "headers": self.meaning}[kind]
        sections = []
        for name, ref, node in self.listed(kind, subject):
            if self.place(ref) == (subject, part):
                sections += [f"### {name} {{#{anchor(ref)}}}", render(node)]
        return paragraphs(f"## {kind.title()}", *sections) if sections else ""

    def operation(self, operation: Node) -> str:
        lead, details = lead_and_details(operation.get("description", ""))
        texts = [
            f"## {operation['summary']} {{#{operation['operationId']}}}",
            f"```text\n{operation['route']}\n```",
            lead,
            self.examples.section(operation["operationId"]),
            operation["introduction"],
            details,
        ]
        if "security" in operation:
            ways = (" with ".join(way) or "none" for way in operation["security"] or [{}])
            texts.append(f"[Credentials](../api.md#credentials): {' or '.join(ways)}.")
        texts.append(table("Parameter", map(self.parameter, operation["parameters"])))
        if "requestBody" in operation:
            body = self.resolved(operation["requestBody"])
            label = "Request body" if body.get("required") else "Optional request body"
            texts.append(f"**{label}.** {self.message(body)}")
        others = []
        for status, response in operation.get("responses", {}).items():
            if set(response) == {"$ref"} and not status.startswith("2"):
                others.append(f"{status} {self.link(response['$ref'])}")
            else:
                texts.append(f"**Response {status}.** {self.message(self.resolved(response))}")
        return paragraphs(*texts, f"**Other responses:** {', '.join(others)}." if others else "")

    def parameter(self, node: Node) -> Row:
        node = self.resolved(node)
        notes = f"{self.type_of(node.get('schema', {}))}, in {node['in']}"
        notes += ", **required**" if node.get("required") else ""
        return f"`{node['name']}`<br>{notes}", self.meaning(node)

    def message(self, message: Node) -> str:
        """A request's body, or a response. A schema that nothing else uses is shown in place."""
        texts = [message.get("description", "")]
        for media_type, content in message.get("content", {}).items():
            schema = content.get("schema", {})
            if set(schema) == {"$ref"} and self.uses[schema["$ref"]] == 1:
                self.inlined.add(schema["$ref"])
                schema = self.resolved(schema)
            texts.append(f"`{media_type}`: {self.schema(schema)}")
            # A single `example` would only repeat the recorded one. Named ones show other cases.
            for example in content.get("examples", {}).values():
                value, language = example["value"], "text"
                if not isinstance(value, str):
                    value = json.dumps(value, indent=2, default=str, ensure_ascii=False)
                    language = "json"
                texts += [example.get("summary", ""), f"```{language}\n{value}\n```"]
        links, rows = [], []
        for name, header in message.get("headers", {}).items():
            if set(header) == {"$ref"}:
                links.append(self.link(header["$ref"], name))
            else:
                rows.append((f"`{name}`", self.meaning(self.resolved(header))))
        texts += [table("Header", rows), f"Headers: {', '.join(links)}." if links else ""]
        return paragraphs(*texts)

    def schema(self, schema: Node) -> str:
        summary = f"*{self.type_of(schema)}*. {self.meaning(schema)}"
        return paragraphs(summary, table("Field", self.fields(schema, "")))

    def fields(self, schema: object, path: str) -> Iterator[Row]:
        if not isinstance(schema, dict):
            return
        members = dict(schema.get("properties", {}))
        if isinstance(schema.get("additionalProperties"), dict):
            members["*"] = schema["additionalProperties"]
        for name, member in members.items():
            if isinstance(member, dict):
                field = f"{path}.{name}".removeprefix(".")
                notes = ", **required**" if name in schema.get("required", []) else ""
                notes += ", read-only" if member.get("readOnly") else ""
                yield f"`{field}`<br>{self.type_of(member)}{notes}", self.meaning(member)
                yield from self.fields(member, field)
        yield from self.fields(schema.get("items"), f"{path}[]")
        for part in schema.get("allOf", []):
            yield from self.fields(self.resolved(part), path)
        choices = (*schema.get("oneOf", []), *schema.get("anyOf", []))
        forms = [rows for choice in choices if (rows := list(self.fields(choice, path)))]
        for number, rows in enumerate(forms, 1):
            if len(forms) > 1:
                yield f"**Alternative {number}**", ""
            yield from rows

    def type_of(self, schema: Node) -> str:
        if "$ref" in schema:
            return self.link(schema["$ref"])
        types = schema.get("type", [])
        names = [
            f"array of {self.type_of(schema.get('items', {}))}" if name == "array" else name
            for name in ([types] if isinstance(types, str) else types)
        ]
        parts = [name for name in map(self.type_of, parts_of(schema)) if name != "value"]
        word = " and " if "allOf" in schema else " or "
        return word.join(dict.fromkeys(parts or names)) or "value"

    def meaning(self, node: Node) -> str:
        """The description and the bounds, with those of the unnamed schemas inside."""
        if "$ref" in node and "description" not in node:
            return self.meaning(self.resolved(node)).partition("\n\n")[0]
        texts = [node.get("description", "").strip()]
        for key, label in FACTS.items():
            if key in node:
                values = node[key] if key in ("enum", "examples") else [node[key]]
                texts.append(f"{label}: {', '.join(f'`{literal(one)}`' for one in values)}.")
        for key, label in (("schema", ""), ("items", "Each item: "), ("propertyNames", "Names: ")):
            if key in node and set(node[key]) != {"$ref"} and (text := self.meaning(node[key])):
                texts.append(label + text)
        texts += [self.meaning(part) for part in parts_of(node) if set(part) != {"$ref"}]
        if not any(texts) and "schema" in node:
            return self.meaning(node["schema"])
        return " ".join(filter(None, texts))

    def link(self, ref: str, text: str = "") -> str:
        return f"[{text or ref.rpartition('/')[2]}]({page_of(*self.place(ref))}#{anchor(ref)})"

    def resolved(self, node: Node) -> Node:
        if "$ref" not in node:
            return node
        kind, name = node["$ref"].split("/")[2:]
        target: Node = self.api["components"][kind][name]
        return target | {key: value for key, value in node.items() if key != "$ref"}

    def reachable(self, node: Node, found: set[str]) -> set[str]:
        for ref in texts_named("$ref", node):
            if ref not in found:
                found.add(ref)
                self.reachable(self.resolved({"$ref": ref}), found)
        return found
