# SPDX-License-Identifier: Apache-2.0
"""A staff member's browser: a P-256 key that signs records and questions, as client/portal/src/staff does."""
from __future__ import annotations

import base64
import hashlib
import json
import pathlib
import secrets
import struct
import subprocess
import tempfile
import time

import portal  # finds the two below

import client
import cluster

SIGNED = 2
"""The flag of a record that has a signature."""


def openssl(*words: str, data: bytes = b"") -> bytes:
    return subprocess.run(["openssl", *words], input=data, check=True, capture_output=True).stdout


def url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def read_integer(der: bytes, at: int) -> tuple[bytes, int]:
    """An ASN.1 INTEGER as 32 bytes, and what stands behind it."""
    end = at + 2 + der[at + 1]
    return der[at + 2:end].lstrip(b"\0").rjust(32, b"\0"), end


class Partner:
    """A company's portal: a key of kezek's, in the file `path`."""

    def __init__(self, path: pathlib.Path) -> None:
        self.path = str(path)
        self.key = openssl("pkey", "-in", self.path, "-pubout", "-outform", "DER")[-32:]

    def sign(self, text: bytes) -> bytes:
        with tempfile.NamedTemporaryFile() as file:
            file.write(text)
            file.flush()
            return openssl("pkeyutl", "-sign", "-inkey", self.path, "-rawin", "-in", file.name)

    def introduce(self, method: str, path: str, *, body: object = None) -> dict[str, str]:
        """The header that says whose portal asks. See join() for `body`."""
        header = {"alg": "EdDSA", "jwk": {"kty": "OKP", "crv": "Ed25519", "x": url(self.key)}}
        return {"Kezek-Partner": join(self, header, method, path, body=body)}


def join(signer: Partner | Device, header: dict, method: str, path: str, ago_s: int = 0, *, body: object = None) -> str:
    """Returns the token for a request. `body` is its exact bytes, or a value that is encoded as Town.ask() does.

    Without `body`, the token has no hash, like that of a client written for version 0.2.
    """
    payload = {"method": method, "path": path, "iat": int(time.time()) - ago_s}
    if body is not None:
        payload["body_sha256"] = url(hashlib.sha256(body if isinstance(body, bytes) else json.dumps(body).encode()).digest())
    text = ".".join(url(json.dumps(part).encode()) for part in (header, payload))
    return f"{text}.{url(signer.sign(text.encode()))}"


class Device:
    def __init__(self, number: int) -> None:
        """`number` is its actor's."""
        self.number = number
        self.file = tempfile.NamedTemporaryFile(suffix=".pem")
        self.file.write(openssl("genpkey", "-algorithm", "EC", "-pkeyopt", "ec_paramgen_curve:P-256"))
        self.file.flush()
        self.key = openssl("pkey", "-in", self.file.name, "-pubout", "-outform", "DER")
        self.key_hash = hashlib.sha256(self.key).hexdigest()

    def sign(self, text: bytes) -> bytes:
        der = openssl("dgst", "-sha256", "-sign", self.file.name, data=text)
        r, end = read_integer(der, 2)
        return r + read_integer(der, end)[0]

    def authorize(self, method: str, path: str, ago_s: int = 0, *, body: object = None) -> dict[str, str]:
        """The header of a question that was signed so long ago. See join() for `body`."""
        x, y = url(self.key[-64:-32]), url(self.key[-32:])
        header = {"alg": "ES256", "jwk": {"kty": "EC", "crv": "P-256", "x": x, "y": y}}
        return {"Authorization": f"Staff {join(self, header, method, path, ago_s, body=body)}"}

    def command(self, kind: str, /, **fields: object) -> tuple[dict, str]:
        """The body of a staff member's write, and its key."""
        request = str(fields.get("request") or secrets.token_hex(16))
        record = client.encode({"type": kind, "request": request, "actor": self.number, **fields})
        signed_at = int(time.time() * 1000)
        record = struct.pack("<BBHq", max(2, record[0]), record[1], record[2] | SIGNED, signed_at) + record[12:]
        signature = self.sign(b"kezek command v1\n" + bytes.fromhex(cluster.CLUSTER_ID) + record)
        body = {"record": record, "key": self.key, "signature": signature}
        return {name: base64.b64encode(value).decode() for name, value in body.items()}, request
