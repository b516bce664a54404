"""Random requests for any operation of an OpenAPI description."""

import collections
import dataclasses
import json
import re
import urllib.parse

from authority.api_description import Operation, fields_of_value

FROM_SCHEMA = object()  # what a source of values returns for a field that it doesn't know
# For a string with a pattern. A description's examples are not used: they name other hosts.
WORDS = ("word", "7", "1h", "3650d", "a:read", "agent/1", "application/json", "Europe/Madrid")


@dataclasses.dataclass
class Request:
    operation: Operation
    parameters: dict  # by place and name: ("query", "limit")
    body: object = None

    def fields(self):
        parameters = {f"{place} {name}" for place, name in self.parameters}
        return parameters | set(fields_of_value(self.body))

    def _texts(self, wanted):
        def text(value):
            if isinstance(value, list):
                return ",".join(map(text, value))
            return value if isinstance(value, str) else json.dumps(value)

        return {
            name: text(value) for (place, name), value in self.parameters.items() if place == wanted
        }

    def target(self):
        path = self.operation.path
        for name, text in self._texts("path").items():
            path = path.replace(f"{{{name}}}", urllib.parse.quote(text, safe="/:,*"))
        query = urllib.parse.urlencode(self._texts("query"))
        return f"{path}?{query}" if query else path

    def headers(self):
        content_type = {} if self.body is None else {"Content-Type": self.operation.content_type}
        return self._texts("header") | content_type

    def content(self):
        if self.body is None:
            return None
        if self.operation.content_type.endswith("json"):
            return json.dumps(self.body).encode()
        return urllib.parse.urlencode(self.body).encode()

    def __str__(self):
        parts = (self.operation.method, self.target(), self._texts("header"), self.body)
        return " ".join(p if isinstance(p, str) else json.dumps(p) for p in parts if p)


class RequestMaker:
    """Fills in a request from its schema, and asks `values` first for each value.

    `values.of(name, schema)` returns a value or FROM_SCHEMA, and `values.chance_of(name)` may
    say how often to send an optional field. A field that the server keeps refusing from one kind of
    caller is sent less often, so that most requests get past its first checks.
    """

    def __init__(self, choice):
        self.choice = choice
        self.sent, self.blamed = collections.Counter(), collections.Counter()

    def make(self, operation, caller_kind, values, everything=False):
        """With `everything`, the request has all optional fields."""
        self.values, self.everything = values, everything
        self.subject = (operation.id, caller_kind)
        described = {(each["in"], each["name"]): each for each in operation.parameters}
        parameters = {}
        for (place, name), each in described.items():
            if each.get("required") or self._includes(name, max(5, len(described))):
                parameters[place, name] = self._value(name, each["schema"], nullable=False)
        body = operation.body and self._value("", operation.body, nullable=False)
        return Request(operation, parameters, body)

    def learn(self, request, caller_kind, answer):
        """Notes which fields of the request the response blames."""
        subject = (request.operation.id, caller_kind)
        self.sent.update({(subject, re.split("[ /]", field)[-1]) for field in request.fields()})
        if answer.status in (400, 403, 412) and answer.body.startswith(b"{"):
            for error in answer.json.get("errors") or ():
                name = error.get("parameter") or error.get("header") or error["pointer"]
                self.blamed.update((subject, part) for part in name.split("/"))

    def _includes(self, name, siblings):
        if self.everything:
            return True
        chance = self.values.chance_of(name) or min(0.4, 1.2 / siblings)
        refused = self.blamed[self.subject, name] / (self.sent[self.subject, name] + 1)
        return self.choice.random() < chance * max(0.15, 1 - refused)

    def _value(self, name, schema, nullable=True):
        alternatives = schema.get("oneOf", [schema])
        types = [type_names(each) for each in alternatives]
        may_be_null = nullable and not self.everything and any("null" in each for each in types)
        if may_be_null and self.choice.random() < self.values.chance_of_null():
            return None
        schema = self.choice.choice([each for each in alternatives if each.get("type") != "null"])
        live = FROM_SCHEMA if self._must_expand(schema) else self.values.of(name, schema)
        return self._from_schema(name, schema) if live is FROM_SCHEMA else live

    def _must_expand(self, schema):
        return self.everything and "properties" in schema.get("items", schema)

    def _from_schema(self, name, schema):
        types = type_names(schema)
        if "const" in schema:
            return schema["const"]
        if "enum" in schema:
            return self.choice.choice([each for each in schema["enum"] if each is not None])
        if "object" in types or "properties" in schema:
            return self._object(schema)
        if "array" in types:
            return self._array(name, schema)
        if "boolean" in types:
            return self.choice.random() < 0.5
        if "integer" in types or "number" in types:
            least = schema.get("minimum", 0)
            return min(least + self.choice.randrange(4), schema.get("maximum", least + 4))
        return next((word for word in WORDS if re.search(schema.get("pattern", ""), word)), "word")

    def _object(self, schema):
        properties, required = schema.get("properties", {}), schema.get("required", ())
        return {
            name: self._value(name, inner, nullable=name not in required)
            for name, inner in properties.items()
            if name in required or self._includes(name, len(properties))
        }

    def _array(self, name, schema):
        least = max(schema.get("minItems", 0), int(self.everything))
        size = max(least, self.choice.choice((0, 1, 1, 1, 1, 2, 2, 3)))
        items = [self._value(name, schema["items"]) for _ in range(size)]
        return [item for place, item in enumerate(items) if item not in items[:place]]


def type_names(schema):
    names = schema.get("type", [])
    return [names] if isinstance(names, str) else names
