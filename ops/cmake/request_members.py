# SPDX-License-Identifier: Apache-2.0
"""Prints the members that each POST route of the gateway accepts, as JSON: request_members.py OPENAPI_FILE

    {"/api/v1/applications/#/rest": {"plain": {"seen": {"state": null}}, "signed": {"record": null}}}

A route has one form for bodies with a signed record, and one for the others. An array has the members of its items,
and null stands for a value whose members are not described. The build embeds the result in the gateway.
"""
import json
import pathlib
import re
import sys
from typing import Any

Json = dict[str, Any]


def members_of(schema: Json, schemas: Json) -> Json | None:
    if "$ref" in schema:
        return members_of(schemas[schema["$ref"].rpartition("/")[2]], schemas)
    if "items" in schema:
        return members_of(schema["items"], schemas)
    if "properties" not in schema:
        return None
    return {name: members_of(inner, schemas) for name, inner in schema["properties"].items()}


def forms_of(body: Json, schemas: Json) -> Json:
    forms: Json = {}
    for variant in body.get("oneOf", [body]):
        members = members_of(variant, schemas) or {}
        forms.setdefault("signed" if "record" in members else "plain", {}).update(members)
    return forms


def main() -> None:
    described = json.loads(pathlib.Path(sys.argv[1]).read_bytes())
    routes = {}
    for path, operations in described["paths"].items():
        if body := operations.get("post", {}).get("requestBody"):
            schema = body["content"]["application/json"]["schema"]
            routes[re.sub(r"\{\w+\}", "#", path)] = forms_of(schema, described["components"]["schemas"])
    print(json.dumps(routes, separators=(",", ":")))


if __name__ == "__main__":
    main()
