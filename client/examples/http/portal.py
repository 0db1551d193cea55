#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A small portal that takes a family from its application to its place, through Kezek's HTTP API.

usage: portal.py apply FILE TERRITORY BIRTH_YEAR IIN   Apply. It is safe to repeat this.
       portal.py wish FILE [KINDERGARTEN...]           Name up to five, best first.
       portal.py claim FILE KINDERGARTEN               Take a place when called.
       portal.py follow FILE                           Print the family's news.
       portal.py report BIRTH_YEAR PLACES              Report free places, as a kindergarten.
       portal.py pseudonym IIN                         Print a child's pseudonym, for libkezek.

FILE stores one family. KEZEK_PORTAL is the gateway's URL. KEZEK_KEY names the partner's key, which is optional except
for `pseudonym`, or the kindergarten's key for `report`. Signing with a key needs python3-cryptography.
"""
from __future__ import annotations

import base64
import contextlib
import hashlib
import http.client
import inspect
import json
import os
import random
import re
import secrets
import struct
import sys
import tempfile
import time
import urllib.error
import urllib.request
from collections.abc import Callable, Iterator
from typing import Any

PORTAL = os.environ.get("KEZEK_PORTAL", "http://127.0.0.1:8080").rstrip("/")
KEY_FILE = os.environ.get("KEZEK_KEY", "")
DAMM = ["0317598642", "7092154863", "4206871359", "1750983426", "6123045978",
        "3674209581", "5869720134", "8945362017", "9438617205", "2581436790"]
VACANCY, SIGNED = 14, 2  # docs/reference/ledger-format.md
YEARS, PLACES = (2000, 2199), (-2**31, 2**31 - 1)


def number(text: str, low: int = 1, high: int = 2**32 - 1) -> int:
    if not re.fullmatch(r"-?[0-9]+", text) or not low <= int(text) <= high:
        sys.exit(f'"{text}" must be a whole number from {low} to {high}.')
    return int(text)


# ---- Requests ----

class Key:
    """The Ed25519 key in KEZEK_KEY."""

    def __init__(self) -> None:
        from cryptography.hazmat.primitives import serialization
        try:
            with open(KEY_FILE or sys.exit("This command needs a key. Set KEZEK_KEY to its file."), "rb") as file:
                self.private: Any = serialization.load_pem_private_key(file.read(), None)
        except (OSError, ValueError):
            sys.exit(f"{KEY_FILE} is not a readable private key. Set KEZEK_KEY to the key's file.")
        self.public: bytes = self.private.public_key().public_bytes(
            serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)

    def token(self, method: str, path: str, body: bytes | None) -> str:
        """Returns the token for one request, which is valid for 5 minutes. It covers the exact body of a POST."""
        header = {"alg": "EdDSA", "jwk": {"kty": "OKP", "crv": "Ed25519", "x": url64(self.public[-32:])}}
        payload = {"method": method, "path": path, "iat": int(time.time())}
        if body is not None:
            payload["body_sha256"] = url64(hashlib.sha256(body).digest())
        text = ".".join(url64(json.dumps(part).encode()) for part in (header, payload))
        return f"{text}.{url64(self.private.sign(text.encode()))}"


def url64(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def send(path: str, body: object = None, code: str = "", request: str = "", as_staff: bool = False) -> Any:
    """Sends one request, which is a POST if it has a body. Returns the open response."""
    path, method = f"/api/v1/{path}", "GET" if body is None else "POST"
    data = None if body is None else json.dumps(body).encode()
    headers = {"Accept-Language": "en"}
    if body is not None:
        headers |= {"Content-Type": "application/json", "Idempotency-Key": request}
    if code:
        headers["Authorization"] = f"Receipt {code}"
    if as_staff:
        headers["Authorization"] = f"Staff {Key().token(method, path, data)}"
    elif KEY_FILE:
        headers["Kezek-Partner"] = Key().token(method, path, data)
    return urllib.request.urlopen(urllib.request.Request(PORTAL + path, data, headers, method=method), timeout=30)


def read_json(response: Any) -> Any:
    if "json" not in response.headers.get_content_type():
        sys.exit(f"{PORTAL} sent status {response.status} without JSON. Set KEZEK_PORTAL to the gateway's URL.")
    return json.load(response)


def call(path: str, body: object = None, code: str = "", request: str = "", as_staff: bool = False) -> Any:
    """Sends a request until its outcome is final. All attempts have one request id, so it is executed only once."""
    request = request or secrets.token_hex(16)
    while True:
        try:
            with send(path, body, code, request, as_staff) as response:
                return read_json(response)
        except urllib.error.HTTPError as error:
            delay_s, reason = int(error.headers["Retry-After"] or 1), str(error)
            if error.code not in (429, 502, 503, 504) or delay_s > 60:
                problem = read_json(error)
                sys.exit(f"{problem['title']} ({problem['type']}: {problem.get('detail', '')})")
        except (urllib.error.URLError, http.client.HTTPException, ConnectionError, TimeoutError) as error:
            delay_s, reason = 1, str(error)
        print(f"will retry {PORTAL}: {reason}", file=sys.stderr)
        time.sleep(delay_s + random.random())


# ---- The family's file. A real portal would use its database. ----

def save(path: str, family: dict[str, Any]) -> None:
    """Replaces the file atomically. Only its owner can read it, because it holds the family code."""
    with tempfile.NamedTemporaryFile("w", dir=os.path.dirname(path) or ".", delete=False) as file:
        json.dump(family, file)
        file.flush()
        os.fsync(file.fileno())
    os.replace(file.name, path)


def load(path: str) -> dict[str, Any]:
    if not os.path.exists(path):
        return {}
    with open(path) as file, contextlib.suppress(ValueError):
        family = json.load(file)
        if isinstance(family, dict) and "secret_hash" in family:
            return family
    sys.exit(f"{path}: this file was not written by `apply`; use a new file")


def load_applicant(path: str) -> dict[str, Any]:
    family = load(path)
    if "application" not in family:
        sys.exit(f"{path}: this family has no application; check the path, or run `apply`")
    return family


# ---- The family's actions ----

def new_family() -> dict[str, Any]:
    secret = secrets.token_bytes(16)
    digits, check = f"{int.from_bytes(secret, 'big'):039d}", 0
    for digit in digits:
        check = int(DAMM[check][int(digit)])
    return {"request": secrets.token_hex(16), "code": f"{digits}{check}",
            "secret_hash": hashlib.sha256(secret).hexdigest(), "told": [], "status": ""}


def was_refused(request: str) -> bool:
    """A refusal uses up the request id, so the corrected application needs a new one."""
    try:
        with send(f"requests/{request}") as response:
            return bool(read_json(response)["result"] != "ok")
    except (OSError, http.client.HTTPException):
        return False  # It is always safe to keep the id.


def apply(path: str, territory: str, birth_year: str, iin: str) -> None:
    """The gateway refuses an application for a closed territory or birth year."""
    family = load(path) or new_family()
    if was_refused(family["request"]):
        family["request"] = secrets.token_hex(16)
    save(path, family)  # A run after a crash then sends the same request.
    child = {"territory": number(territory), "birth_year": number(birth_year, *YEARS), "kind": "ordinary", "iin": iin,
             "secret_hash": family["secret_hash"]}
    family["application"] = call("applications", child, request=family["request"])["application"]
    save(path, family)
    print(f"Your application has the number {family['application']}. Please keep its code: {family['code']}")


def wish(path: str, *kindergartens: str) -> None:
    family = load_applicant(path)
    call(f"applications/{family['application']}/wish", {"kindergartens": [*map(number, kindergartens)]}, family["code"])
    print(f"Your list of kindergartens is {'saved' if kindergartens else 'now empty'}.")


def claim(path: str, kindergarten: str) -> None:
    family = load_applicant(path)
    call(f"applications/{family['application']}/claim", {"kindergartens": [number(kindergarten)]}, family["code"])
    print("The place is reserved for your child.")


# ---- The family's news ----

def wake_ups(application: int) -> Iterator[None]:
    """Yields whenever the application may have changed. A transfer causes no event, but `alive` comes every 15 s."""
    while True:
        yield
        try:
            with send(f"events?application={application}") as events:
                yield from (None for line in events if line.startswith(b"event:"))
        except (OSError, http.client.HTTPException):
            pass
        time.sleep(10)  # The stream was closed or refused, so poll until it opens again.


def describe(child: dict[str, Any]) -> str:
    family, transfer = child["family"], child["family"].get("transfer")
    place = "Kindergarten {} has a place for your child. Please bring the documents by {}."
    if child["state"] == "waiting":
        return f"Your child is number {child['position']} in the queue."
    if child["state"] == "called":
        return f"Please choose a kindergarten by {child['last_day']}."
    if child["state"] == "referred":  # When places go by wishes, this can follow "waiting" directly.
        return place.format(family["kindergarten"], family["last_day"])
    if transfer and not transfer["confirmed"]:
        return place.format(transfer["destination"], transfer["last_day"])
    if transfer:
        return "Your documents are accepted. Please wait for the transfer."
    if family.get("attends"):
        return f"Your child is enrolled in kindergarten {family['attends']}."
    return f"Your application is {child['state']}."


def tell_history(family: dict[str, Any], sentences: dict[str, str]) -> None:
    """Prints the events that the family has not heard of, including those while this program was not running."""
    history = call(f"applications/{family['application']}/changes?from=all&causes=3", code=family["code"])
    for day in reversed(history["days"]):
        for move in day["moves"]:
            event = f"{day['date']} {move['cause']} {move['last_index']}"
            if move["cause"].startswith("own_") and event not in family["told"]:
                values = move | {"n": move["count"]}
                sentence = re.sub(r"\{(\w+)\}", lambda name: str(values.get(name[1])), sentences[move["cause"]])
                print(f"{day['date']}: {sentence}.", flush=True)
                family["told"].append(event)


def follow(path: str) -> None:
    """Tells the family before it saves its progress, so a crash can repeat news but not lose it."""
    family, sentences = load_applicant(path), call("sentences")["cause"]
    for _ in wake_ups(family["application"]):
        tell_history(family, sentences)
        child = call(f"applications/{family['application']}", code=family["code"])
        if describe(child) != family["status"]:
            family["status"] = describe(child)
            print(family["status"], flush=True)
        save(path, family)
        if child["state"] == "withdrawn" or (child["state"] == "enrolled" and not child["family"].get("wishes")):
            return


# ---- Other uses of a key ----

def report(birth_year: str, places: str) -> None:
    """Staff sign the ledger's record itself."""
    key, staff = Key(), call("staff", as_staff=True)
    actors = [actor for actor in staff["actors"] if actor["role"] == "kindergarten"]
    actor = actors[0] if actors else sys.exit("KEZEK_KEY is not the key of a kindergarten.")
    request = secrets.token_bytes(16)
    record = struct.pack("<BBHq16sIIHBi", 2, VACANCY, SIGNED, staff["clock"], request, actor["number"],
                         actor["kindergarten"], number(birth_year, *YEARS), 0, number(places, *PLACES))
    signature = key.private.sign(b"kezek command v1\n" + bytes.fromhex(staff["cluster"]) + record)
    parts = {"record": record, "key": key.public, "signature": signature}
    body = {name: base64.b64encode(value).decode() for name, value in parts.items()}
    own = call("vacancies", body, request=request.hex(), as_staff=True)
    print(f"Free places in kindergarten {own['kindergarten']}: {sum(each['free'] for each in own['places'])}")


def pseudonym(iin: str) -> None:
    print(call("pseudonyms", {"iin": [iin]})["child"][0] or sys.exit(f'"{iin}" is not a valid identity number.'))


def main() -> None:
    commands: dict[str, Callable[..., None]] = {
        "apply": apply, "wish": wish, "claim": claim, "follow": follow, "report": report, "pseudonym": pseudonym}
    try:
        command = commands[sys.argv[1]]
        inspect.signature(command).bind(*sys.argv[2:])
    except (LookupError, TypeError):
        sys.exit(__doc__)
    if not re.match("https?://", PORTAL):
        sys.exit(f'Set KEZEK_PORTAL to a URL that begins with http:// or https://, not "{PORTAL}".')
    try:
        command(*sys.argv[2:])
    except (OSError, ValueError) as error:
        sys.exit(f"portal.py: {error}")
    except KeyboardInterrupt:
        pass


if __name__ == "__main__":
    main()
