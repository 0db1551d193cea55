# SPDX-License-Identifier: Apache-2.0
"""HTTP requests as bytes, for tests and benchmarks that control when each is sent."""
from __future__ import annotations

import json
import secrets
import socket
import typing

import portal

APPLICATIONS = "/api/v1/applications"
Headers = dict[str, str]
Family = tuple[int, portal.Code]


def encode_body(body: object) -> bytes:
    return json.dumps(body, separators=(",", ":")).encode()


def encode(path: str, body: object = None, headers: Headers | None = None) -> bytes:
    """Returns a GET request or, with a body, a POST request that has a new idempotency key."""
    method, content, fields = "GET", b"", {"Host": "a", "Accept-Language": "en"}
    if body is not None:
        method, content = "POST", encode_body(body)
        fields |= {"Content-Length": str(len(content)), "Idempotency-Key": secrets.token_hex(16)}
    lines = "".join(f"{name}: {value}\r\n" for name, value in (fields | (headers or {})).items())
    return f"{method} {path} HTTP/1.1\r\n{lines}\r\n".encode() + content


def shrink_buffers(unconnected: socket.socket) -> None:
    """Makes unread responses stay in the gateway. With loopback's large segments, the kernel would hold megabytes."""
    unconnected.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
    unconnected.setsockopt(socket.IPPROTO_TCP, socket.TCP_MAXSEG, 536)


def receipt(code: portal.Code) -> Headers:
    return {"Authorization": f"Receipt {code.digits}"}


def seen_of(view: dict[str, typing.Any], action: str = "claim") -> dict[str, object]:
    """Returns the `seen` that client/portal/src/data/change.ts sends with ACTION from a page that shows VIEW."""
    names = "referral", "attends", "until", "wishes" if action == "wish" else "transfer"
    return {"index": view["index"], "state": view["state"]} | {name: view["family"][name] for name in names}


def portal_claim(family: Family, kindergartens: list[int], view: dict[str, typing.Any]) -> bytes:
    """Returns the claim that the portal sends from a page that shows VIEW."""
    return encode(f"{APPLICATIONS}/{family[0]}/claim", {"kindergartens": kindergartens, "seen": seen_of(view)},
                  receipt(family[1]) | {"Kezek-Index": str(view["index"])})


def application_form(child: int, code: portal.Code | None = None) -> dict[str, object]:
    return {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(child),
            "secret_hash": (code or portal.Code()).hash}
