# SPDX-License-Identifier: Apache-2.0
"""Root's side of the mailboxes that the transfer server offers to other machines.

A mailbox is a directory with these files:

    parcel       written by root: encrypted JSON
    attachment   written by root, optionally: a large file, whose SHA-256 is in the parcel
    expires      written by root for an invitation: the time until which it can be claimed
    voter        written by root for an invitation that adds a voter
    claim        written by the server: the ID of the first machine that came, which is the only one served
    report       written by the server: the latest message of that machine. It closes an invitation.

The server is not trusted, so whatever it wrote is validated here.
"""
import datetime
import json
import re
import shutil
import ssl
from dataclasses import dataclass
from pathlib import Path

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import ec

from kezek_setup.base import files, paths, system
from kezek_setup.transfer import ticket

PORT = 7005
SOCKET_UNIT = "kezek-transfer.socket"
OWNER = "root:kezek-transfer"
IDENTITY = "identity.pem"
REPORT_SIZE_MAX = 4096


@dataclass(frozen=True)
class Report:
    received: float
    machine_id: str
    address: str
    problem: str


def name_of(secret: bytes) -> str:
    return ticket.mailbox_of(ticket.token_of(secret))


def certificate_digest() -> bytes:
    """Returns the digest of the server's self-signed certificate, after generating it if necessary."""
    files.make_directory(paths.MAILBOXES, 0o750, OWNER)
    path = paths.MAILBOXES / IDENTITY
    if not path.exists():
        key = ec.generate_private_key(ec.SECP256R1())
        name = x509.Name([x509.NameAttribute(x509.NameOID.COMMON_NAME, "kezek-transfer")])
        # Clients compare the certificate's digest and ignore its dates.
        certificate = x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number(),
                                              datetime.datetime(2000, 1, 1), datetime.datetime(2200, 1, 1))
        files.write(path, key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8,
                                            serialization.NoEncryption())
                    + certificate.sign(key, hashes.SHA256()).public_bytes(serialization.Encoding.PEM), 0o640, OWNER)
    text = path.read_text()
    return ticket.short_digest(ssl.PEM_cert_to_DER_cert(text[text.index(ssl.PEM_HEADER):]))


def directory_of(secret: bytes) -> Path:
    """Returns a mailbox, after creating it if necessary. The sticky bit protects root's files from the server."""
    directory = paths.MAILBOXES / name_of(secret)
    files.make_directory(directory, 0o1770, OWNER)
    return directory


def put(secret: bytes, parcel: ticket.Parcel, expires: float | None = None) -> None:
    directory = directory_of(secret)
    if expires is not None:
        files.write(directory / "expires", str(expires).encode(), 0o640, OWNER)
    files.write(directory / "parcel", ticket.seal(secret, parcel), 0o640, OWNER)


def is_claimed(name: str) -> bool:
    return (paths.MAILBOXES / name / "claim").exists()


def read_report(name: str) -> Report | None:
    path = paths.MAILBOXES / name / "report"
    try:
        report = json.loads(files.read_untrusted(path, 2 * REPORT_SIZE_MAX))
        texts = [re.sub(r"[\x00-\x1f\x7f-\x9f ]+", " ", report[field]) for field in ("machine", "address", "problem")]
        return Report(path.lstat().st_mtime, *texts)
    except (OSError, ValueError, TypeError, KeyError, RecursionError, system.Failure):
        return None


def keep_only(names: set[str]) -> None:
    """Deletes all other mailboxes. The port is open only while a mailbox exists."""
    if not paths.MAILBOXES.exists():
        return
    for directory in paths.MAILBOXES.iterdir():
        if directory.is_dir() and directory.name not in names:
            shutil.rmtree(directory)
    if names and not system.is_active(SOCKET_UNIT):
        system.start_service(SOCKET_UNIT)
    elif not names and system.is_enabled(SOCKET_UNIT):
        system.run("systemctl", "disable", "--quiet", "--now", SOCKET_UNIT)
