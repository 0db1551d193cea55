#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A portal of one's own, in Python: what a company does over Kezek's HTTP interface.

    portal.py apply TERRITORY BIRTH_YEAR IIN     enters a child, and draws the family's code
    portal.py show NUMBER                        says where it stands
    portal.py listen NUMBER                      waits for its turn
    portal.py claim NUMBER CODE KINDERGARTEN     takes a place
    portal.py report BIRTH_YEAR PLACES           a kindergarten's staff report free places, signed

KEZEK_PORTAL is the portal's address. KEZEK_KEY is the file of a key, which `kezek --key FILE key show` makes: for
`apply` the company's, for `report` that of the member of staff. Without a key nothing but Python is needed; signing needs
python3-cryptography.
"""
from __future__ import annotations

import base64
import hashlib
import json
import os
import secrets
import struct
import sys
import time
import urllib.error
import urllib.request
from typing import Any

PORTAL = os.environ.get("KEZEK_PORTAL", "http://127.0.0.1:8080")
KEY_FILE = os.environ.get("KEZEK_KEY")
DAMM = ["0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
        "3674209581", "5869720134", "8945362017", "9438617205", "2581436790"]
VACANCY, SIGNED = 14, 2  # docs/reference/ledger-format.md


class Key:
    """An Ed25519 key of kezek's."""

    def __init__(self, path: str) -> None:
        from cryptography.hazmat.primitives import serialization
        with open(path, "rb") as file:
            self.private: Any = serialization.load_pem_private_key(file.read(), None)
        self.public: bytes = self.private.public_key().public_bytes(
            serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)

    def line(self, method: str, path: str, body: str | None = None) -> str:
        """Returns the token for one request, which is valid for 5 minutes. It covers the exact body of a POST."""
        header = {"alg": "EdDSA", "jwk": {"kty": "OKP", "crv": "Ed25519", "x": url64(self.public[-32:])}}
        payload = {"method": method, "path": path, "iat": int(time.time())}
        if body is not None:
            payload["body_sha256"] = url64(hashlib.sha256(body.encode()).digest())
        text = ".".join(url64(json.dumps(part).encode()) for part in (header, payload))
        return f"{text}.{url64(self.private.sign(text.encode()))}"


def url64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def call(method: str, path: str, body: object = None, request: str = "", **headers: str) -> Any:
    """Asks the portal. Without an answer it asks again with the same key, and the portal acts on each key once."""
    headers |= {"Accept-Language": "en", "Content-Type": "application/json", "Idempotency-Key": request or secrets.token_hex(16)}
    data = None if body is None else json.dumps(body).encode()
    for _ in range(20):
        try:
            with urllib.request.urlopen(urllib.request.Request(PORTAL + path, data, headers, method=method), timeout=30) as answer:
                return json.load(answer)
        except urllib.error.HTTPError as error:
            if error.code not in (502, 503, 504):
                problem = json.load(error)
                sys.exit(f"{problem['title']} ({problem['type']}: {problem.get('detail', '')})")
            time.sleep(int(error.headers["Retry-After"] or 1))
        except OSError:
            time.sleep(1)
    sys.exit("no answer from the portal")


def draw_code() -> tuple[str, str]:
    """A family's code, and what the queue keeps of it."""
    code = secrets.token_bytes(16)
    digits, check = f"{int.from_bytes(code, 'big'):039d}", 0
    for digit in digits:
        check = int(DAMM[check][int(digit)])
    return f"{digits}{check}", hashlib.sha256(code).hexdigest()


def apply(territory: str, birth_year: str, iin: str) -> None:
    code, secret_hash = draw_code()
    path = "/api/v1/applications"
    child = {"territory": int(territory), "birth_year": int(birth_year), "kind": "ordinary", "iin": iin, "secret_hash": secret_hash}
    company = {"Kezek-Partner": Key(KEY_FILE).line("POST", path, json.dumps(child))} if KEY_FILE else {}
    entered = call("POST", path, child, **company)
    print(f"application {entered['application']}, position {entered['position']}, code {code}")


def show(number: str) -> None:
    child = call("GET", f"/api/v1/applications/{number}")
    print(f"application {number} is {child['state']}, position {child['position']}")


def listen(number: str) -> None:
    call("GET", f"/api/v1/applications/{number}")  # ends if there is none
    while True:  # a connection may end at any time; the next one tells the present state again
        try:
            with urllib.request.urlopen(f"{PORTAL}/api/v1/events?application={number}", timeout=30) as events:
                for line in events:
                    child = json.loads(line[6:]) if line.startswith(b"data: {") else {}
                    if child.get("state") == "called":
                        print(f"application {number} is called, until {child['last_day']}")
                        return
        except OSError:
            time.sleep(1)


def claim(number: str, code: str, kindergarten: str) -> None:
    taken = call("POST", f"/api/v1/applications/{number}/claim", {"kindergartens": [int(kindergarten)]},
                 Authorization=f"Receipt {code}")
    print(f"kindergarten {taken['kindergarten']}, papers until {taken['last_day']}")


def report(birth_year: str, places: str) -> None:
    key, path = Key(KEY_FILE or sys.exit("KEZEK_KEY is missing")), "/api/v1/staff"
    staff = call("GET", path, Authorization=f"Staff {key.line('GET', path)}")
    actor = next((one for one in staff["actors"] if one["role"] == "kindergarten"), None) or sys.exit("the key is no kindergarten's")
    request = secrets.token_bytes(16)
    record = struct.pack("<BBHq16sIIHBi", 2, VACANCY, SIGNED, staff["clock"], request, actor["number"],
                         actor["kindergarten"], int(birth_year), 0, int(places))
    signature = key.private.sign(b"kezek command v1\n" + bytes.fromhex(staff["cluster"]) + record)
    body = {"record": record, "key": key.public, "signature": signature}
    own = call("POST", "/api/v1/vacancies", {name: base64.b64encode(value).decode() for name, value in body.items()}, request.hex())
    print(f"kindergarten {own['kindergarten']}: {sum(each['free'] for each in own['places'])} free")


COMMANDS = {"apply": apply, "show": show, "listen": listen, "claim": claim, "report": report}

if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1] not in COMMANDS:
        sys.exit(__doc__)
    COMMANDS[sys.argv[1]](*sys.argv[2:])
