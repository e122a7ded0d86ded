# SPDX-License-Identifier: MIT
"""The operations of openapi.json, and who may call them."""
import json
import pathlib
from typing import NamedTuple

from .world import Json

ROOT = pathlib.Path(__file__).resolve().parents[2]
ROLES = ("viewer", "responder", "editor", "admin", "operator")
CUSTOMER = "customer"  # has a key with the role admin for one organization
ACTORS = (*ROLES, CUSTOMER)
OWNER = "owner"  # has the key in admin.key, and prepares what a step needs
VISITOR = "visitor"  # has no key


class Route(NamedTuple):
    name: str
    method: str
    path: str
    query: dict[str, Json]  # the schemas of its parameters
    body: str  # the name of its schema, or else its media type; "": it has none
    role: str  # "": it needs no key
    by_organization: bool

    def actors(self) -> tuple[str, ...]:
        return ACTORS if self.role else (VISITOR,)

    def permits(self, actor: str) -> bool:
        if not self.role:
            return True
        if actor == CUSTOMER:
            return self.by_organization and self.permits("admin")
        return ROLES.index(actor) >= ROLES.index(self.role)


def read_route(method: str, path: str, operation: Json) -> Route:
    query = {p["name"]: p["schema"] for p in operation["parameters"] if p["in"] == "query"}
    contents = operation.get("requestBody", {}).get("content", {})
    bodies = [content["schema"].get("$ref", "").rpartition("/")[2] or media_type for media_type, content in contents.items()]
    return Route(operation["operationId"], method.upper(), path, query, bodies[0] if bodies else "",
                 operation.get("x-quorate-role", ""), operation.get("x-quorate-by-organization", False))


ROUTES = {operation["operationId"]: read_route(method, path, operation)
          for path, methods in json.loads((ROOT / "docs/reference/openapi.json").read_bytes())["paths"].items()
          for method, operation in methods.items()}
