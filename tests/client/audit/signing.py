# SPDX-License-Identifier: Apache-2.0
"""Signs entries as staff do. The signed text comes from the second encoder, and not from the product's."""
import base64
import hashlib
import importlib.machinery
import importlib.util
import pathlib

from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519, utils

CLUSTER = "c1" * 16


def load(path):
    loader = importlib.machinery.SourceFileLoader("golden", str(path))
    module = importlib.util.module_from_spec(importlib.util.spec_from_loader("golden", loader))
    loader.exec_module(module)
    return module


golden = load(pathlib.Path(__file__).resolve().parents[2] / "statemachine/record/golden/generate")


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
        signature = self.private.sign(text, ec.ECDSA(hashes.SHA256()))
        return b"".join(part.to_bytes(32, "big") for part in utils.decode_dss_signature(signature))

    def sign_entry(self, line: dict) -> dict:
        """Returns the entry LINE with a signature that was made a second before its time."""
        empty = {"signed_at": line["time"] - 1000, "key": "", "signature": ""}
        record = golden.record(line | empty | {"time": empty["signed_at"]})[:-len(golden.signature(empty))]
        signature = self.sign(b"kezek command v1\n" + bytes.fromhex(CLUSTER) + record)
        return line | empty | {"key": base64.b64encode(self.spki).decode(),
                               "signature": base64.b64encode(signature).decode()}
