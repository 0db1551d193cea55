# SPDX-License-Identifier: Apache-2.0
"""Validates the gateway's responses against openapi.json.

The description lets responses gain members and enum values, so that clients accept later versions. These checks do not.
"""
from __future__ import annotations

import functools
import json
import pathlib
import re

import jsonschema

ROOT = pathlib.Path(__file__).resolve().parents[3]
DESCRIBED = json.loads((ROOT / "client/services/gateway/openapi.json").read_text())
FORMATS = {"date": r"^\d{4}-\d\d-\d\d$", "date-time": r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d[+-]\d\d:\d\d$"}
TEXT_PARAMETERS = {"kind": "[^/]+", "key": "[^/]+", "lang": "(kk|ru|en)", "tile": ".+"}
PATHS = {template: re.compile(re.sub(r"\{(\w+)\}", lambda name: TEXT_PARAMETERS.get(name[1], r"\d+"), template))
         for template in DESCRIBED["paths"]}
EVENTS = {"entry": "EntryEvent", "list": "Bulletins", "position": "Application"}
STATUSES_WITHOUT_ROUTE = {400, 404, 405, 413, 429, 503}


def resolve(schema: dict) -> dict:
    while "$ref" in schema:
        found = DESCRIBED
        for part in schema["$ref"][2:].split("/"):
            found = found[part]
        schema = found
    return schema


def strict(schema: object) -> object:
    """Returns the schema with closed objects and enums. References are inlined, which makes validation faster."""
    if isinstance(schema, list):
        return [strict(item) for item in schema]
    if not isinstance(schema, dict):
        return schema
    result = {name.removeprefix("x-extensible-"): strict(value) for name, value in resolve(schema).items()}
    if "properties" in result:
        result.setdefault("additionalProperties", False)
    if "format" in result:
        result["pattern"] = FORMATS[result.pop("format")]
    return result


@functools.cache
def validator(template: str, method: str, status: int, kind: str) -> jsonschema.Draft202012Validator:
    responses = DESCRIBED["paths"][template][method]["responses"]
    assert str(status) in responses, "the status is not described"
    content = resolve(responses[str(status)]).get("content", {"": {"schema": {}}})  # A redirect has no body.
    assert kind in content, f"the type {kind!r} is not described"
    return jsonschema.Draft202012Validator(strict(content[kind]["schema"]))


@functools.cache
def problem_validator() -> jsonschema.Draft202012Validator:
    return jsonschema.Draft202012Validator(strict({"$ref": "#/components/schemas/Problem"}))


@functools.cache
def event_validator(name: str) -> jsonschema.Draft202012Validator:
    stream = DESCRIBED["paths"]["/api/v1/events"]["get"]["responses"]["200"]["content"]["text/event-stream"]
    schemas = stream["schema"]["contentSchema"]["anyOf"]
    schema = schemas[-1] if name == "again" else {"$ref": f"#/components/schemas/{EVENTS[name]}"}
    assert schema in schemas, f"the event {name} is not described"
    return jsonschema.Draft202012Validator(strict(schema))


def check_event(name: str, data: object) -> None:
    """Raises an AssertionError if the data of a server-sent event is not as described."""
    error = jsonschema.exceptions.best_match(event_validator(name).iter_errors(data))
    assert error is None, f"the event {name} violates openapi.json: {error.json_path}: {error.message}"


def find_template(method: str, path: str) -> str | None:
    return next((template for template, pattern in PATHS.items()
                 if pattern.fullmatch(path) and method in DESCRIBED["paths"][template]), None)


def check(method: str, path: str, status: int, kind: str | None, body: bytes) -> None:
    """Raises an AssertionError if the response to a GET or a POST is not as described."""
    if method in ("HEAD", "OPTIONS") or status == 304:
        return
    template = find_template(method.lower(), path.split("?")[0])
    kind = (kind or "").split(";")[0]
    try:
        if template is None:
            is_page = method == "GET" and not path.startswith("/api/")
            assert is_page or status in STATUSES_WITHOUT_ROUTE, "the route is not described"
            described = problem_validator() if kind == "application/problem+json" else None
        else:
            described = validator(template, method.lower(), status, kind)
        if described is not None and kind.endswith("json"):
            error = jsonschema.exceptions.best_match(described.iter_errors(json.loads(body)))
            assert error is None, f"{error.json_path}: {error.message}"
    except AssertionError as failure:
        raise AssertionError(f"{method} {path}: {status} violates openapi.json: {failure}: {body[:300]!r}") from None
