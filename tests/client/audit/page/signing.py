# SPDX-License-Identifier: Apache-2.0
"""Signs entries without starting a process for each, for the page's tests and its benchmark."""
import base64
import hashlib
import pathlib
import sys

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))

from test_signatures import golden, r_and_s  # noqa: E402

CLUSTER = "c1" * 16
ALGORITHMS = ("Ed25519", "P-256")


class Key:
    def __init__(self, algorithm: str) -> None:
        self.is_ed25519 = algorithm == "Ed25519"
        self.private = (ed25519.Ed25519PrivateKey.generate() if self.is_ed25519
                        else ec.generate_private_key(ec.SECP256R1()))
        self.spki = self.private.public_key().public_bytes(serialization.Encoding.DER,
                                                           serialization.PublicFormat.SubjectPublicKeyInfo)
        self.hash = hashlib.sha256(self.spki).hexdigest()

    def sign(self, text: bytes) -> bytes:
        if self.is_ed25519:
            return self.private.sign(text)
        return r_and_s(self.private.sign(text, ec.ECDSA(hashes.SHA256())))

    def sign_entry(self, line: dict) -> dict:
        empty = {"signed_at": line["time"], "key": "", "signature": ""}
        record = golden.record(line | empty)[:-len(golden.signature(empty))]
        signature = self.sign(b"kezek command v1\n" + bytes.fromhex(CLUSTER) + record)
        return line | empty | {"key": base64.b64encode(self.spki).decode(),
                               "signature": base64.b64encode(signature).decode()}
