# SPDX-License-Identifier: Apache-2.0
"""The two clients, which differ in how they sign a request: `Partner` and `Staff`. Threads may share a client."""
import abc
import json
import re
import urllib.parse
import warnings
from collections.abc import Mapping
from typing import Any

from . import records
from .errors import Refused, SetupError
from .feed import Page
from .keys import Key
from .transport import Response, Transport, make_target

Body = Mapping[str, Any]


def check_request_id(request_id: str) -> None:
    if not re.fullmatch(r"[0-9a-f]{32}|[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", request_id):
        raise ValueError(f"request_id must be a UUID or a result of new_request_id(), not {request_id!r}")


class Client(abc.ABC):
    """Each method retries until the outcome is final, and raises the exceptions of `kezek.errors`.

    An attempt fails after `timeout_s` of silence, and no attempt begins after `patience_s`. `language` (kk, ru or en)
    is that of texts for users.
    """

    def __init__(self, url: str, key: Key, *, language: str = "kk", timeout_s: float = 30,
                 patience_s: float = 60) -> None:
        if not isinstance(key, Key):
            raise TypeError(f"key must be a kezek.Key, such as kezek.Key(PATH), not {type(key).__name__}")
        self._transport, self._key, self._language = Transport(url, timeout_s, patience_s), key, language

    @abc.abstractmethod
    def _credentials(self, token: str) -> dict[str, str]:
        """Returns the header that carries the token."""

    def get(self, *path: str | int, query: Mapping[str, str | int | None] | None = None,
            code: str | None = None) -> Response:
        """Reads a resource. `path` has the segments after /api/v1, and `code` is a family code."""
        target = make_target(path, query)
        return self._transport.retry(lambda: self._attempt(target, code=code))

    def post(self, *path: str | int, body: Body, request_id: str, code: str | None = None) -> Response:
        """Sends a write. Kezek executes it only once, however often it is sent with this `request_id`."""
        check_request_id(request_id)
        target = make_target(path)
        return self._transport.retry(lambda: self._attempt(target, body, request_id, code))

    def territory_changes(self, territory: int, after: str | None, *, wait_s: int = 0) -> Page:
        """Returns the page after the cursor `after`, or the first page of present rows if it is None.

        If nothing has changed, the gateway waits for up to `wait_s` (at most 10). After a restore, this raises
        `StartAgain`.
        """
        return self._changes("territories", territory, after, wait_s)

    def _changes(self, feed: str, number: int, after: str | None, wait_s: int) -> Page:
        try:
            response = self.get(feed, number, "changes", query={"after": after, "wait": wait_s})
        except Refused as refusal:
            if refusal.status == 403:
                raise SetupError(f"the key {self._key.hash} may not read this feed: {refusal}") from refusal
            raise
        return Page(response.json["changes"], response.json["next"], response.json["more"], response.as_of)

    def _attempt(self, target: str, body: Body | None = None, request_id: str = "",
                 code: str | None = None) -> Response:
        data = None if body is None else json.dumps(body).encode()
        headers = self._credentials(self._key.token("GET" if data is None else "POST", target, data))
        headers["Accept-Language"] = self._language
        if data is not None:
            headers |= {"Content-Type": "application/json", "Idempotency-Key": request_id}
        if code is not None:  # A family may have typed anything, and the gateway explains a wrong code to it.
            headers["Authorization"] = f"Receipt {urllib.parse.quote(''.join(code.split()))}"
        try:
            response = self._transport.send(target, headers, data)
        except Refused as refusal:
            if refusal.status == 401 and code is None:  # This is no verdict on the write, so it must not look final.
                raise SetupError(f"the gateway did not authenticate the request: {refusal}") from refusal
            raise
        if isinstance(response.json, dict) and response.json.get("unknown_members"):
            warnings.warn(f"{target} ignored these members of the body: {response.json['unknown_members']}")
        return response


class Partner(Client):
    """Signs as an actor with the role `portal`, which acts for families."""

    def _credentials(self, token: str) -> dict[str, str]:
        return {"Kezek-Partner": token}


class Staff(Client):
    """Signs as an actor with any other role, such as `auditor` or `kindergarten`."""

    def _credentials(self, token: str) -> dict[str, str]:
        return {"Authorization": f"Staff {token}"}

    def kindergarten_changes(self, kindergarten: int, after: str | None, *, wait_s: int = 0) -> Page:
        """Like `territory_changes`, for the children of one kindergarten or section."""
        return self._changes("kindergartens", kindergarten, after, wait_s)

    def report_places(self, kindergarten: int, birth_year: int, kind: records.Kind, places: int, *,
                      request_id: str) -> Response:
        """Adds free places."""
        fields = records.places_fields(kindergarten, birth_year, kind, places)
        return self._submit(make_target(["vacancies"]), kindergarten, records.EntryType.VACANCY, fields, request_id, {})

    def retract_places(self, kindergarten: int, birth_year: int, kind: records.Kind, places: int, *,
                       request_id: str) -> Response:
        """Takes free places back."""
        fields = records.places_fields(kindergarten, birth_year, kind, places)
        target = make_target(["retractions"])
        return self._submit(target, kindergarten, records.EntryType.RETRACT, fields, request_id, {})

    def enrol(self, kindergarten: int, application: int, *, request_id: str, iin: str | None = None,
              document: str | None = None, seen: Body | None = None) -> Response:
        """Enrols a referred child, or confirms one that arrives by a transfer. It needs `iin` or `document`."""
        fields, target = records.enrol_fields(application), make_target(["applications", application, "enrol"])
        given = {"iin": iin, "document": document, "seen": seen}
        members = {name: value for name, value in given.items() if value is not None}
        return self._submit(target, kindergarten, records.EntryType.ENROL, fields, request_id, members)

    def _submit(self, target: str, kindergarten: int, entry_type: records.EntryType, fields: bytes, request_id: str,
                members: Body) -> Response:
        """Each attempt signs the record again, because a signature expires, and a restore changes the cluster's ID."""
        check_request_id(request_id)

        def attempt() -> Response:
            staff = self._attempt(make_target(["staff"])).json
            # The head of several sections has one actor for each.
            actors = [actor["number"] for actor in staff["actors"]
                      if actor["role"] == "kindergarten" and actor["kindergarten"] == kindergarten]
            if not actors:
                raise SetupError(f"the key {self._key.hash} is not that of a head of kindergarten {kindergarten}; "
                                 "check the number, or ask an administrator for the role")
            signed = records.sign(self._key, entry_type, fields, cluster=staff["cluster"], clock_ms=staff["clock"],
                                  request_id=request_id, actor=actors[0])
            return self._attempt(target, {**members, **signed}, request_id)

        return self._transport.retry(attempt)
