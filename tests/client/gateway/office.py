# SPDX-License-Identifier: Apache-2.0
"""Staff of a test town, who read with a JWS and write with signed records."""
from __future__ import annotations

import json
import typing

import device
import portal

Response = tuple[int, typing.Any]


class Member:
    """A registered staff device."""

    def __init__(self, town: portal.Town, number: int, role: str, territory: int = 1, kindergarten: int = 0) -> None:
        self.town = town
        self.device = device.Device(number)
        town.kezek("actor", "set", number, "--role", role, "--territory", territory, "--kindergarten", kindergarten,
                   "--key-hash", self.device.key_hash)

    def read(self, path: str, body: object = None) -> Response:
        method = "GET" if body is None else "POST"
        status, _, text = self.town.ask(method, path, body, self.device.authorize(method, path, body=body))
        return status, json.loads(text)

    def write(self, path: str, kind: str, more: dict[str, object] | None = None, /, **fields: object) -> Response:
        """Signs a record of this kind. `more` has further members of the body."""
        body, key = self.device.command(kind, **fields)
        return self.town.post(path, body | (more or {}), key=key)


def refusal(response: Response) -> tuple[int, str]:
    """Returns the status, and the problem's reason or else its type."""
    status, body = response
    return status, body.get("reason", body.get("type"))
