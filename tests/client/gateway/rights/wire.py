# SPDX-License-Identifier: Apache-2.0
"""Keys, requests and a persistent connection, for tests that send thousands of signed requests."""
import dataclasses
import hashlib
import itertools
import json
import re
import secrets
import time

import device

VISITORS = itertools.count()


class Key(device.Device):
    """A device whose tokens may have any claims."""

    def token(self, claims):
        jwk = {"kty": "EC", "crv": "P-256", "x": device.url(self.key[-64:-32]), "y": device.url(self.key[-32:])}
        parts = {"alg": "ES256", "jwk": jwk}, {"iat": int(time.time())} | claims
        text = ".".join(device.url(json.dumps(part).encode()) for part in parts)
        return f"{text}.{device.url(self.sign(text.encode()))}"


def body_hash(body):
    return device.url(hashlib.sha256(body).digest())


@dataclasses.dataclass
class Request:
    """A POST request if it has a body or a record, and otherwise a GET request."""

    path: str
    body: dict | None = None
    record: tuple | None = None  # The type and the fields of the record that `signer` signs.
    signer: Key | None = None
    code: object = None
    staff: Key | None = None
    partner: Key | None = None
    claims: dict = dataclasses.field(default_factory=dict)  # Overrides the tokens' payload. None removes a member.
    id: str = dataclasses.field(default_factory=lambda: secrets.token_hex(16))

    def but(self, **changes):
        return dataclasses.replace(self, **changes)

    def encode(self):
        body, data = self.body, b""
        if self.record:
            body = (body or {}) | self.signer.command(self.record[0], request=self.id, **self.record[1])[0]
        method = "GET" if body is None else "POST"
        # Each request names another visitor, as a local proxy would, so that no limit per address interferes.
        headers = {"Host": "localhost", "Accept-Language": "en",
                   "X-Real-IP": "198.18.%d.%d" % divmod(next(VISITORS) % 65536, 256)}
        claims = {"method": method, "path": self.path}
        if body is not None:
            data = json.dumps(body).encode()
            headers |= {"Content-Length": len(data), "Idempotency-Key": self.id}
            claims["body_sha256"] = body_hash(data)
        claims = {name: value for name, value in (claims | self.claims).items() if value is not None}
        if self.code:
            headers["Authorization"] = f"Receipt {self.code.digits}"
        if self.staff:
            headers["Authorization"] = f"Staff {self.staff.token(claims)}"
        if self.partner:
            headers["Kezek-Partner"] = self.partner.token(claims)
        lines = "".join(f"{name}: {value}\r\n" for name, value in headers.items())
        return f"{method} {self.path} HTTP/1.1\r\n{lines}\r\n".encode() + data


@dataclasses.dataclass
class Response:
    status: int
    head: str
    text: str

    def __str__(self):
        return f"{self.status} {self.json()['type']}" if "problem+json" in self.head else str(self.status)

    def json(self):
        return json.loads(self.text)


class Connection:
    def __init__(self, town):
        self.town = town
        self.file = None

    def close(self):
        if self.file:
            self.file.close()
        self.file = None

    def read_through(self, end):
        data = b""
        while not data.endswith(end):
            line = self.file.readline()
            if not line:
                raise ConnectionError("the gateway closed the connection")
            data += line
        return data.decode()

    def exchange(self, data):
        """Returns the response. Of an event stream, it has everything up to the first event's data."""
        if not self.file:
            with self.town.connect() as connected:
                self.file = connected.makefile("rwb")
        self.file.write(data)
        self.file.flush()
        head = self.read_through(b"\r\n\r\n")
        size = re.search(r"Content-Length: (\d+)", head)
        text = self.file.read(int(size[1])).decode(errors="replace") if size else self.read_through(b"}\n")
        if not size or "Connection: close" in head:
            self.close()
        return Response(int(head.split()[1]), head, text)

    def send(self, request):
        """Sends the request until the response is not 503, which a busy machine can cause at any time."""
        def attempt():
            was_open = self.file is not None
            try:
                response = self.exchange(request.encode())
            except ConnectionError:
                self.close()
                if was_open:  # The gateway closes idle connections.
                    return None
                raise
            return response.status != 503 and response

        return device.cluster.wait_for(attempt, what=f"a response other than 503 to {request.path}")
