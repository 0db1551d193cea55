# SPDX-License-Identifier: Apache-2.0
"""Sends HTTP requests to a gateway, classifies each response, and retries those that are not final."""
import contextlib
import dataclasses
import email.message
import http.client
import json
import random
import re
import ssl
import time
import urllib.parse
import urllib.request
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from .errors import RateLimited, Refused, SetupError, StartAgain, Unavailable


@dataclasses.dataclass(frozen=True)
class Response:
    """A successful response."""

    json: Any
    """The parsed body, or None if it has another type, such as CSV."""
    content: bytes
    index: int | None
    """The last ledger entry that the response reflects (`Kezek-Index`)."""
    as_of: str | None
    """If the gateway is outdated, the time of its data (`Kezek-As-Of`). Show it to users."""

    @property
    def entry(self) -> int | None:
        """After a write to the ledger, the index to compare with `StartAgain.kept`. It is never below the write's."""
        members = self.json or {}
        return next((members[name] for name in ("index", "referral", "application") if name in members), None)


def make_target(segments: Sequence[str | int], query: Mapping[str, str | int | None] | None = None) -> str:
    """Returns a path with its query. No argument can add a segment or a parameter, and None omits a parameter."""
    for segment in segments:
        if segment in ("", ".", ".."):
            raise ValueError(f"{segment!r} cannot be a segment of a path")
    path = "/".join(urllib.parse.quote(str(segment), safe="") for segment in segments)
    given = {name: value for name, value in (query or {}).items() if value is not None}
    return f"/api/v1/{path}" + (f"?{urllib.parse.urlencode(given, quote_via=urllib.parse.quote)}" if given else "")


def number_in(headers: email.message.Message, name: str) -> int | None:
    text = headers.get(name, "")
    return int(text) if text.isdecimal() else None


class Transport:
    """The connection to one URL. It sends the highest index that it has seen, so that it reads its own writes."""

    def __init__(self, url: str, timeout_s: float, patience_s: float) -> None:
        if not re.fullmatch(r"https?://([\w.-]+|\[[\da-fA-F:]+\])(:\d{1,5})?/*", url):
            raise SetupError(f"the gateway's URL must be like https://HOST or http://HOST:PORT, not {url!r}")
        self._url, self._timeout_s, self._patience_s = url.rstrip("/"), timeout_s, patience_s
        self._index = 0
        # This opener follows no redirect, which would pass the token and the family code to another host.
        self._opener = urllib.request.OpenerDirector()
        for handler in urllib.request.ProxyHandler(), urllib.request.HTTPHandler(), urllib.request.HTTPSHandler():
            self._opener.add_handler(handler)

    def retry(self, attempt: Callable[[], Response]) -> Response:
        """Calls `attempt` until its outcome is final, or until the next call would begin too late."""
        deadline = time.monotonic() + self._patience_s
        while True:
            try:
                return attempt()
            except Unavailable as error:
                if time.monotonic() + error.retry_after_s > deadline:
                    raise
                time.sleep(error.retry_after_s + random.random() / 2)

    def send(self, target: str, headers: dict[str, str], body: bytes | None) -> Response:
        """Makes one attempt, which is a POST if it has a body."""
        sent_index = self._index
        request = urllib.request.Request(self._url + target, body, headers)
        if sent_index:
            request.add_header("Kezek-Index", str(sent_index))
        try:
            with self._opener.open(request, timeout=self._timeout_s) as reply:
                response = self._classify(reply.status, reply.headers, reply.read())
        except (OSError, http.client.HTTPException) as error:
            reason = getattr(error, "reason", None) or error
            if isinstance(reason, ssl.SSLCertVerificationError):
                raise SetupError(f"cannot verify the certificate of {self._url}: {reason.verify_message}") from error
            if isinstance(reason, ssl.SSLError) and reason.reason == "WRONG_VERSION_NUMBER":
                raise SetupError(f"{self._url} does not use TLS; check the URL's scheme and port") from error
            raise Unavailable(f"no response from {self._url}: {str(reason)!r}") from error
        if response.index is not None:  # An index below the one that was sent means that the ledger was restored.
            self._index = response.index if response.index < sent_index else max(self._index, response.index)
        return response

    def _classify(self, status: int, headers: email.message.Message, content: bytes) -> Response:
        content_type, as_of, body = headers.get_content_type(), headers["Kezek-As-Of"], None
        if content_type.endswith("json"):
            with contextlib.suppress(ValueError):
                body = json.loads(content)
        is_problem = isinstance(body, dict) and body.keys() >= {"type", "title", "status"}
        problem: dict[str, Any] = body if is_problem and body else {}

        # An outdated gateway may not know a new code or role yet.
        if status >= 500 or status in (408, 429) or (status in (401, 403) and as_of):
            message = f"{self._url} responded with {Refused(problem) if problem else status}"
            raise (RateLimited if status == 429 else Unavailable)(message, number_in(headers, "Retry-After") or 1)
        if status >= 400 and problem:
            raise (StartAgain if problem["type"] == "start_again" else Refused)(problem)
        if 300 <= status < 400:
            raise SetupError(f"{self._url} redirects to {headers['Location']}; use the gateway's own URL")
        if status >= 400 or content_type == "text/html" or (content_type.endswith("json") and body is None):
            raise SetupError(f"{self._url} responded with {status} and {content_type}, unlike a gateway; "
                             "check the URL and its proxy")
        return Response(body, content, number_in(headers, "Kezek-Index"), as_of)
