# SPDX-License-Identifier: Apache-2.0
"""A staff member's browser: a P-256 key that signs records and questions, as client/portal/src/staff does."""
from __future__ import annotations

import base64
import hashlib
import json
import pathlib
import secrets
import struct
import time

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, utils

import portal  # finds the two below

import client
import cluster

SIGNED = 2
"""The flag of a record that has a signature."""


def url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


class Partner:
    """A company's portal: a key of kezek's, in the file `path`."""

    def __init__(self, path: pathlib.Path) -> None:
        self.private = serialization.load_pem_private_key(pathlib.Path(path).read_bytes(), None)
        self.key = self.private.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw)

    def sign(self, text: bytes) -> bytes:
        return self.private.sign(text)

    def introduce(self, method: str, path: str, *, body: object = None) -> dict[str, str]:
        """The header that says whose portal asks. See join() for `body`."""
        header = {"alg": "EdDSA", "jwk": {"kty": "OKP", "crv": "Ed25519", "x": url(self.key)}}
        return {"Kezek-Partner": join(self, header, method, path, body=body)}


def join(signer: Partner | Device, header: dict, method: str, path: str, ago_s: int = 0, *, body: object = None) -> str:
    """Returns the token for a request. `body` is its exact bytes, or a value that is encoded as Town.ask() does."""
    payload = {"method": method, "path": path, "iat": int(time.time()) - ago_s}
    if body is not None:
        payload["body_sha256"] = url(hashlib.sha256(body if isinstance(body, bytes) else json.dumps(body).encode()).digest())
    text = ".".join(url(json.dumps(part).encode()) for part in (header, payload))
    return f"{text}.{url(signer.sign(text.encode()))}"


class Device:
    def __init__(self, number: int, public_key: bytes | None = None) -> None:
        """`number` is its actor's. With another device's `public_key`, all its signatures are invalid."""
        self.number = number
        self.private = ec.generate_private_key(ec.SECP256R1())
        self.key = public_key or self.private.public_key().public_bytes(
            serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
        self.key_hash = hashlib.sha256(self.key).hexdigest()

    def sign(self, text: bytes) -> bytes:
        signature = self.private.sign(text, ec.ECDSA(hashes.SHA256()))
        return b"".join(part.to_bytes(32, "big") for part in utils.decode_dss_signature(signature))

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
