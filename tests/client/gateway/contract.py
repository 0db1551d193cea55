# SPDX-License-Identifier: Apache-2.0
"""What openapi.json says of an answer. All answers that the tests get are compared with it."""
from __future__ import annotations

import json
import pathlib
import re

DESCRIBED = json.loads((pathlib.Path(__file__).resolve().parents[3] / "client/gateway/openapi.json").read_text())
TYPES = {"object": dict, "array": list, "string": str, "integer": int, "boolean": bool, "null": type(None), "number": (int, float)}
FORMATS = {"date": r"\d{4}-\d\d-\d\d", "date-time": r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[+-]\d\d:\d\d"}


def resolve(schema: dict) -> dict:
    while "$ref" in schema:
        found = DESCRIBED
        for part in schema["$ref"][2:].split("/"):
            found = found[part]
        schema = found
    return schema


def is_type(value: object, name: str) -> bool:
    return isinstance(value, TYPES[name]) and (name == "boolean" or not isinstance(value, bool))


def faults(value: object, schema: dict, at: str = "") -> list[str]:
    """What of the value is not as the schema says: the keywords that openapi.json uses."""
    schema = resolve(schema)
    if "oneOf" in schema:
        found = [faults(value, one, at) for one in schema["oneOf"]]
        return [] if [] in found else found[0]
    types = schema.get("type", [])
    if types and not any(is_type(value, name) for name in ([types] if isinstance(types, str) else types)):
        return [f"{at}: {value!r} is no {types}"]
    words = schema.get("enum") or schema.get("x-extensible-enum") or [value]
    if value not in words:
        return [f"{at}: {value!r} is not of {words}"]
    if isinstance(value, dict):
        known = schema.get("properties", {})
        wrong = [f"{at}: has no {name}" for name in schema.get("required", []) if name not in value]
        wrong += [f"{at}: {name} is not described" for name in value if known and name not in known]
        return wrong + [fault for name in value if name in known for fault in faults(value[name], known[name], f"{at}/{name}")]
    if isinstance(value, list):
        return [fault for i, item in enumerate(value) for fault in faults(item, schema.get("items", {}), f"{at}/{i}")]
    if isinstance(value, str):
        pattern = schema.get("pattern") or FORMATS.get(schema.get("format", ""), "")
        return [] if re.search(pattern if "pattern" in schema else f"^{pattern}" + "$" * bool(pattern), value) else [f"{at}: {value!r} is no {pattern}"]
    return [f"{at}: {value!r} is below {schema['minimum']}"] if isinstance(value, int) and value < schema.get("minimum", value) else []


def find(method: str, path: str) -> dict | None:
    """The call that a path belongs to."""
    path = path.split("?")[0]
    for described, calls in DESCRIBED["paths"].items():
        pattern = re.sub(r"\\\{[^}]*\\\}", "[^/]+", re.escape(described))
        if re.fullmatch(pattern, path) and method.lower() in calls:
            return calls[method.lower()]
    return None


def check(method: str, path: str, status: int, kind: str | None, body: bytes) -> None:
    """Raises: AssertionError when an answer to a known call is not as described."""
    call = find(method, path)
    if call is None or not path.startswith("/api/"):
        return
    anywhere = {"$ref": f"#/components/responses/E{status}"} if status in (400, 401, 503) else {}
    answer = resolve(call["responses"].get(str(status), anywhere))
    assert answer, f"{method} {path}: {status} is not described: {body[:300]!r}"
    content = answer["content"].get((kind or "").split(";")[0])
    assert content, f"{method} {path}: {status} has no {kind}"
    if "json" in kind:
        wrong = faults(json.loads(body), content["schema"])
        assert not wrong, f"{method} {path}: {status}: {wrong}"
