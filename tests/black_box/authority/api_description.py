"""The operations of an OpenAPI description, with their parameters and fields."""

import dataclasses
import re

METHODS = ("get", "put", "post", "patch", "delete")


@dataclasses.dataclass
class Operation:
    """`scopes` has alternatives: a caller needs all the scopes of one of them."""

    id: str
    method: str
    path: str
    tags: list
    security: list
    scopes: list
    parameters: list
    content_type: str | None
    body: dict | None
    returns: set

    @property
    def is_public(self):
        return not self.security

    def fields(self):
        """The names of all that a request can have, such as `query limit` and `/quota/limit`."""
        parameters = {f"{each['in']} {each['name']}" for each in self.parameters}
        return parameters | set(fields_of_schema(self.body or {}))


def fields_of_schema(schema, pointer=""):
    for name, inner in schema.get("properties", {}).items():
        yield f"{pointer}/{name}"
        yield from fields_of_schema(inner, f"{pointer}/{name}")
    for inner in schema.get("oneOf", ()):
        yield from fields_of_schema(inner, pointer)
    if "items" in schema:
        yield from fields_of_schema(schema["items"], pointer)


def fields_of_value(value, pointer=""):
    if isinstance(value, dict):
        for name, inner in value.items():
            yield f"{pointer}/{name}"
            yield from fields_of_value(inner, f"{pointer}/{name}")
    elif isinstance(value, list):
        for inner in value:
            yield from fields_of_value(inner, pointer)


def resolved(node, description):
    """A copy without `$ref` and `allOf`. What was referred to has its name in `ref`."""
    if isinstance(node, list):
        return [resolved(each, description) for each in node]
    if not isinstance(node, dict):
        return node
    copy = {name: resolved(inner, description) for name, inner in node.items()}
    if "$ref" in copy:
        *_, section, name = copy.pop("$ref").split("/")
        target = resolved(description["components"][section][name], description)
        copy = target | copy | {"ref": name}
    for part in copy.pop("allOf", ()):
        properties = copy.get("properties", {}) | part.get("properties", {})
        required = copy.get("required", []) + part.get("required", [])
        copy = part | copy | {"properties": properties, "required": required}
    return copy


def needed_scopes(operation):
    """From a description that begins "Scope `a` or `b`." or "Scopes `a` and `b`."."""
    if {} in operation["security"]:  # a check, for which a trusted address would also do
        return [["keys:verify"]]
    sentence = re.match(r"Scopes? `[^.;]*", operation.get("description", ""))
    alternatives = re.split(r"\sor\s", sentence.group()) if sentence else [""]
    return [re.findall(r"`([a-z]+:[a-z]+|\*)`", each) for each in alternatives]


def result_properties(operation):
    found = {}
    for status, response in operation["responses"].items():
        if status.startswith("2"):
            schema = response.get("content", {}).get("application/json", {}).get("schema", {})
            for alternative in schema.get("oneOf", [schema]):
                found |= alternative.get("properties", {})
    return found


def operation_of(method, path, operation):
    content = operation.get("requestBody", {}).get("content", {})
    content_type = next(iter(content), None)
    body = content[content_type]["schema"] if content else None
    result = result_properties(operation)
    if method == "patch" and "properties" not in body:  # it patches what it returns
        body = body | {"properties": result}
    return Operation(
        id=operation["operationId"],
        method=method.upper(),
        path=path,
        tags=operation.get("tags", []),
        security=operation["security"],
        scopes=needed_scopes(operation),
        parameters=operation["parameters"],
        content_type=content_type,
        body=body,
        returns=set(result),
    )


def operations_of(description):
    """All operations, by their IDs."""
    operations = {}
    for path, item in resolved(description["paths"], description).items():
        for method in METHODS:
            if method in item:
                whole = {"security": description["security"]} | item[method]
                whole["parameters"] = item.get("parameters", []) + whole.get("parameters", [])
                operations[whole["operationId"]] = operation_of(method, path, whole)
    # The schema accepts any item, but only a check gets past the server's reader.
    operations["verifyBatch"].body["properties"]["checks"]["items"] = operations["verify"].body
    return operations


def has_succeeded(operation, answer):
    """A batch of checks gets 200 even if each of them is refused."""
    if operation.id == "verifyBatch" and answer.status == 200:
        return any(result["status"] == 200 for result in answer.json["results"])
    return 200 <= answer.status < 300
