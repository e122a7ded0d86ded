# SPDX-License-Identifier: MIT
"""Compares every answer of a coordinator's API with the coordinator's own description of it, GET /api/v1/openapi.json.

The tests are stricter than the document: a member that the document does not describe is a mistake here, while clients have to expect new
ones. What is found is told when the test ends, so that one run shows all of it, also what came in threads.
"""
import json
import re
from collections.abc import Callable, Iterator
from typing import TYPE_CHECKING, Any

from kit import quick_schema

if TYPE_CHECKING:
    from lab import Api, Coordinator, Response

Schema = dict[str, Any]
# Of a long list so many items are looked at from either end: a page may have 500.
LIST_ENDS = 10
FORMATS = {
    "uuid": re.compile(r"[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}"),
    "date-time": re.compile(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)"),
}


def mistakes(value: Any, schema: Schema) -> Iterator[tuple[str, str]]:
    """Where VALUE differs from SCHEMA, and how."""
    import jsonschema  # takes a third of the time that a test needs to start, and only mistakes need it
    formats = jsonschema.FormatChecker(formats=())
    for name, pattern in FORMATS.items():
        formats.checks(name)(lambda value, pattern=pattern: not isinstance(value, str) or bool(pattern.fullmatch(value)))
    for error in jsonschema.Draft202012Validator(schema, format_checker=formats).iter_errors(value):
        yield ".".join("[]" if isinstance(part, int) else part for part in error.absolute_path), error.message  # all items of a list are wrong alike


def whole(schema: Any, schemas: Schema, closed: bool) -> Any:
    """SCHEMA with the schemas that it refers to in their places, which makes it much faster. CLOSED: it rejects members that it does not name."""
    if isinstance(schema, list):
        return [whole(one, schemas, closed) for one in schema]
    if not isinstance(schema, dict):
        return schema
    if "$ref" in schema:
        schema = {**schemas[schema["$ref"].rsplit("/", 1)[1]], **{k: v for k, v in schema.items() if k != "$ref"}}
    out: Schema = {}
    for key, value in schema.items():
        if key == "properties":
            out[key] = {name: whole(one, schemas, closed) for name, one in value.items()}
        elif key not in ("description", "default", "readOnly"):
            out[key] = whole(value, schemas, closed)
    if closed and "properties" in out:
        out.setdefault("additionalProperties", False)
    return out


class Contract:
    """One document: its operations, and which of their answers were seen."""

    def __init__(self, document: Schema, closed: bool) -> None:
        self.closed = closed
        self.document, self.schemas = document, document["components"]["schemas"]
        self.operations: list[tuple[str, str, str, Schema]] = []
        # a path without captures comes before one that would capture it
        for path, methods in sorted(document["paths"].items(), key=lambda item: "{" in item[0]):
            pattern = re.sub(r"\\{\w+\\}", "[^/]+", re.escape(path))
            self.operations += [(method.upper(), path.partition("{")[0], pattern, operation) for method, operation in methods.items()]
        self.judges: dict[str, tuple[Schema, Callable[[Any], bool]]] = {}
        self.seen: set[int] = set()
        self.reached: set[tuple[str, int]] = set()

    def find(self, method: str, path: str) -> Schema | None:
        wanted = "GET" if method == "HEAD" else method
        # The prefix saves each test from compiling the patterns of all paths.
        return next((o for m, prefix, pattern, o in self.operations
                     if m == wanted and path.startswith(prefix) and re.fullmatch(pattern, path.partition("?")[0])), None)

    def complaints_about(self, value: Any, schema: Schema, what: str) -> Iterator[str]:
        """Says where VALUE differs from SCHEMA; WHAT names both."""
        if what not in self.judges:
            entire = whole(schema, self.schemas, self.closed)
            self.judges[what] = entire, quick_schema.judge(entire, FORMATS)
        entire, is_right = self.judges[what]
        if not is_right(value):
            for place, message in mistakes(value, entire):
                yield f"{what}: {place or 'the whole'}: {message[:300]}"

    def complaints_about_answer(self, method: str, path: str, answer: "Response") -> Iterator[str]:
        operation = self.find(method, path)
        if operation is None and (path.endswith("/") or answer.headers.get("content-type", "").startswith("text/html")):  # a page for browsers
            return
        if operation is None:  # a refusal all the same
            yield from self.complaints_about(answer.json, {"$ref": "#/problem"}, "an address that there is not") if method != "HEAD" else ()
            return
        what = f"{operation['operationId']} {answer.status}"
        self.reached.add((operation["operationId"], answer.status))
        described = operation["responses"].get(str(answer.status))
        if described is None:
            yield f"{what} is not among the answers in openapi.json: {answer.body[:300]!r}"
        elif method != "HEAD":
            yield from self.complaints_about_content(described.get("content", {}), answer, what)

    def complaints_about_content(self, content: Schema, answer: "Response", what: str) -> Iterator[str]:
        kind = answer.headers.get("content-type", "").partition(";")[0]
        if not content and not answer.body:
            return
        if kind not in content:
            yield f"{what}: its type is {kind!r}; openapi.json has {', '.join(content) or 'no content'}"
        elif kind.endswith("json"):
            value = answer.json
            if isinstance(value, dict) and len(value.get("items") or ()) > 2 * LIST_ENDS:
                value["items"] = value["items"][:LIST_ENDS] + value["items"][-LIST_ENDS:]
            yield from self.complaints_about(value, content[kind]["schema"], what)

    def complaints_about_event(self, event: Schema) -> Iterator[str]:
        """EVENT: the data of one event of the stream."""
        yield from self.complaints_about(event, {"$ref": "#/event"}, "event")
        if event["type"].startswith("alert."):
            yield from self.complaints_about(event["data"], {"$ref": "#/alert"}, f"the alert of {event['type']}")

    def unreached(self) -> list[str]:
        """Operations that have not succeeded yet."""
        done = {name for name, status in self.reached if status < 400}
        return [o["operationId"] for *_, o in self.operations if o["operationId"] not in done]


class Watcher:
    """Looks at what the clients of the laboratory get from its coordinators."""

    def __init__(self) -> None:
        self.contracts: dict[int | str, Contract] = {}  # by port, and by the path of a socket
        self.programs: dict[int, str] = {}  # by port: the program whose document is in force
        self.complaints: dict[str, None] = {}  # each once, in their order

    def started(self, coordinator: "Coordinator") -> None:
        places = (coordinator.port, coordinator.conf["api"]["socket"])
        if self.programs.get(coordinator.port) == coordinator.argv[0]:
            return
        self.programs[coordinator.port] = coordinator.argv[0]
        for place in places:  # after an upgrade, the document of the earlier version does not apply
            self.contracts.pop(place, None)
        answer = coordinator.api.get("/api/v1/openapi.json", key=None)
        document = answer.json
        if "operationId" in document["paths"]["/healthz"]["get"]:  # the first release described less
            # After a rollback, a released version passes on the members that a newer one has stored in an alert.
            contract = Contract(document, closed="build/released/" not in coordinator.argv[0])
            self.contracts.update({place: contract for place in places})
            self.answered(coordinator.api, "GET", "/api/v1/openapi.json", answer)

    def of(self, api: "Api") -> Contract | None:
        return self.contracts.get(api.socket_path or api.port)

    def answered(self, api: "Api", method: str, path: str, answer: "Response") -> None:
        contract = self.of(api)
        if contract is None:
            return
        known = hash((method, path, answer.status, answer.body))  # tests ask the same again until it changes
        if known not in contract.seen:
            contract.seen.add(known)
            self.complaints.update(dict.fromkeys(contract.complaints_about_answer(method, path, answer)))

    def event(self, api: "Api", event: str, operation: str) -> None:
        contract = self.of(api)
        if contract is not None:
            contract.reached.add((operation, 200))
            self.complaints.update(dict.fromkeys(contract.complaints_about_event(json.loads(event))))
