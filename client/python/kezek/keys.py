# SPDX-License-Identifier: Apache-2.0
"""Private keys, and the tokens (compact JWS) with which they sign requests."""
import base64
import hashlib
import json
import os
import pathlib
import time

from cryptography.exceptions import UnsupportedAlgorithm
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, utils

from .errors import SetupError


def base64url(data: bytes) -> str:
    return base64.urlsafe_b64encode(data).decode().rstrip("=")


def read_private_key(path: pathlib.Path) -> ed25519.Ed25519PrivateKey | ec.EllipticCurvePrivateKey:
    try:
        key = serialization.load_pem_private_key(path.read_bytes(), None)
    except OSError as error:
        raise SetupError(f"cannot read the key file {path}: {error.strerror}; correct the path") from error
    except (ValueError, TypeError, UnsupportedAlgorithm):
        key = None
    if isinstance(key, ed25519.Ed25519PrivateKey):
        return key
    if isinstance(key, ec.EllipticCurvePrivateKey) and isinstance(key.curve, ec.SECP256R1):
        return key
    raise SetupError(f"{path} is not an unencrypted Ed25519 or P-256 private key in PEM format; "
                     "`kezek --key NEW-FILE key show` creates one")


class Key:
    """An Ed25519 or P-256 key from a PEM file. `hash` is what an administrator needs to grant it a role."""

    def __init__(self, path: str | os.PathLike[str]) -> None:
        self._private = read_private_key(pathlib.Path(path))
        self.public: bytes = self._private.public_key().public_bytes(
            serialization.Encoding.DER, serialization.PublicFormat.SubjectPublicKeyInfo)
        self.hash = hashlib.sha256(self.public).hexdigest()

    def sign(self, message: bytes) -> bytes:
        """Returns a signature of 64 bytes."""
        if isinstance(self._private, ed25519.Ed25519PrivateKey):
            return self._private.sign(message)
        r, s = utils.decode_dss_signature(self._private.sign(message, ec.ECDSA(hashes.SHA256())))
        return r.to_bytes(32) + s.to_bytes(32)

    def token(self, method: str, target: str, body: bytes | None = None) -> str:
        """Returns the token for one request, which is valid for 5 minutes. `target` is the path with its query."""
        if isinstance(self._private, ed25519.Ed25519PrivateKey):
            header = {"alg": "EdDSA", "jwk": {"kty": "OKP", "crv": "Ed25519", "x": base64url(self.public[-32:])}}
        else:
            point = {"x": base64url(self.public[-64:-32]), "y": base64url(self.public[-32:])}
            header = {"alg": "ES256", "jwk": {"kty": "EC", "crv": "P-256", **point}}
        payload = {"method": method, "path": target, "iat": int(time.time())}
        if body is not None:
            payload["body_sha256"] = base64url(hashlib.sha256(body).digest())
        text = ".".join(base64url(json.dumps(part).encode()) for part in (header, payload))
        return f"{text}.{base64url(self.sign(text.encode()))}"
