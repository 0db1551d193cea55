# SPDX-License-Identifier: Apache-2.0
"""The client of another machine's transfer server."""
import contextlib
import hashlib
import http.client
import json
import ssl
from collections.abc import Iterator
from pathlib import Path

from kezek_setup.base import files, network, paths
from kezek_setup.base.system import Failure
from kezek_setup.transfer import mailbox, ticket

TIMEOUT_S = 20
PROBE_TIMEOUT_S = 10
PARCEL_SIZE_MAX = 64 << 20
CHUNK_SIZE = 1 << 20
REFUSALS = {
    404: "does not know this invitation: it has expired or ended",
    410: "refuses this invitation, because it has already been used",
}


class Taken(Failure):
    """Another machine has claimed the mailbox, or it is closed."""


class Client:
    def __init__(self, opened: ticket.Ticket, machine_id: str) -> None:
        self.ticket = opened
        self.machine_id = machine_id
        self.local_address = ""  # This machine's address on the route to the server, after the first request.

    def connect(self, connection: http.client.HTTPSConnection) -> None:
        connection.connect()
        assert isinstance(connection.sock, ssl.SSLSocket)
        if ticket.short_digest(connection.sock.getpeercert(binary_form=True) or b"") != self.ticket.certificate_digest:
            raise Failure(f"the machine at {self.ticket.address} is not the one that issued the invitation, so nothing "
                          "was sent to it. Check the address, or get a new invitation with `sudo kezek-setup invite`")
        self.local_address = connection.sock.getsockname()[0]

    @contextlib.contextmanager
    def request(self, method: str, path: str, body: bytes | None = None) -> Iterator[http.client.HTTPResponse]:
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE  # connect() compares the certificate with the ticket instead.
        connection = http.client.HTTPSConnection(self.ticket.address, timeout=TIMEOUT_S, context=context)
        headers = {"Authorization": f"Bearer {ticket.token_of(self.ticket.secret)}", "Kezek-Machine": self.machine_id}
        with contextlib.closing(connection):
            try:
                self.connect(connection)
                connection.request(method, path, body, headers)
                response = connection.getresponse()
            except (OSError, http.client.HTTPException) as error:
                raise Failure(f"cannot reach {self.ticket.address} ({error}). Check that the machine is running, and "
                              "that its firewall allows this port. The port is also closed once all invitations have "
                              "expired or been used") from error
            if response.status not in (200, 204):
                refusal = REFUSALS.get(response.status, f"responded with status {response.status}")
                kind = Taken if response.status == 410 else Failure
                raise kind(f"{self.ticket.address} {refusal}. Get a new one there with `sudo kezek-setup invite`")
            try:
                yield response
            except (ConnectionError, TimeoutError, ssl.SSLError, http.client.HTTPException) as error:
                raise Failure(f"the transfer from {self.ticket.address} broke off ({error}); try again") from error

    def fetch_parcel(self) -> ticket.Parcel:
        with self.request("GET", "/parcel") as response:
            return ticket.unseal(self.ticket.secret, response.read(PARCEL_SIZE_MAX))

    def fetch_attachment(self, parcel: ticket.Parcel, path: Path) -> None:
        """Saves the attachment that PARCEL describes. PATH is replaced only by a complete and correct copy."""
        digest = hashlib.sha256()
        remaining = parcel["attachment"]["size"]
        with self.request("GET", "/attachment") as response, files.replacing(path) as file:
            while chunk := response.read(min(remaining, CHUNK_SIZE)):
                remaining -= len(chunk)
                digest.update(chunk)
                file.write(chunk)
            if digest.hexdigest() != parcel["attachment"]["sha256"]:
                raise Failure(f"the file from {self.ticket.address} arrived incomplete or has just changed; try again")

    def report(self, problem: str = "") -> None:
        with self.request("PUT", "/report", problem.encode()[:mailbox.REPORT_SIZE_MAX // 4]):
            pass

    def accept_invitation(self) -> ticket.Parcel:
        """Returns an invitation's parcel. It is kept on disk, so that an interrupted command can continue."""
        name = mailbox.name_of(self.ticket.secret)
        saved: ticket.Parcel = {}
        if paths.ACCEPTED_INVITATION.exists():
            saved = json.loads(paths.ACCEPTED_INVITATION.read_bytes())
        if saved.get("mailbox") != name:
            parcel = self.fetch_parcel()
            if ticket.cluster_digest(parcel["cluster_file"]) != self.ticket.cluster_digest:
                raise Failure(f"{self.ticket.address} describes another cluster than the invitation names")
            saved = {**parcel, "mailbox": name, "local_address": self.local_address}
            files.write(paths.ACCEPTED_INVITATION, json.dumps(saved).encode())
        return saved


def certificate_digest_at(address: str) -> bytes:
    """Returns the digest of whatever certificate the server at ADDRESS presents."""
    try:
        text = ssl.get_server_certificate((network.host_of(address), int(address.rpartition(":")[2])),
                                          timeout=PROBE_TIMEOUT_S)
    except OSError as error:
        raise Failure(f"cannot reach {address} ({error})") from error
    return ticket.short_digest(ssl.PEM_cert_to_DER_cert(text))


def describe_attachment(path: Path) -> dict[str, str | int]:
    with path.open("rb") as file:
        return {"size": path.stat().st_size, "sha256": hashlib.file_digest(file, "sha256").hexdigest()}
