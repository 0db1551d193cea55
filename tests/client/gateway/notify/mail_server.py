# SPDX-License-Identifier: Apache-2.0
"""An SMTP server on loopback that records what it receives, and that can fail as real mail servers do.

    server = MailServer()
    server.fault = FAULTS["relay_denied"]              # for every recipient, until it is set to None
    server.faults["a@example.kz"] = FAULTS["hangs"]    # for one recipient, until it is deleted
    server.unknown.add("b@example.kz")                 # this recipient does not exist
    server.repair()                                    # removes both kinds of faults, and ends all hangs

Like a strict Postfix, it refuses a client without a fully qualified name. Like Debian's Exim, it keeps back every
e-mail after the tenth of a connection: these are in `kept_back`, not in `messages`.
"""
from __future__ import annotations

import base64
import contextlib
import dataclasses
import email
import email.message
import email.policy
import socketserver
import threading

HANG = "hang"  # The server does not reply until repair() is called, and then continues normally.
CLOSE = "close"  # The server closes the connection without a reply.
DELIVERED_PER_CONNECTION = 10


@dataclasses.dataclass(frozen=True)
class Fault:
    stage: str  # GREETING, EHLO, AUTH, MAIL, RCPT, DATA, QUIT, or END for the end of the data.
    reply: str  # HANG, CLOSE, or the reply's lines. "{to}" stands for the recipient.


# None of these says that the recipient does not exist, so a client must try again after each.
FAULTS = {
    "no_service": Fault("GREETING", "554 5.3.2 No SMTP service here"),
    "too_many_connections": Fault("GREETING", "421 4.7.0 Error: too many connections"),
    "closes_at_once": Fault("GREETING", CLOSE),
    "never_greets": Fault("GREETING", HANG),
    "name_refused": Fault("EHLO", "550 5.7.1 Helo command rejected: Access denied"),
    "login_required": Fault("MAIL", "530 5.7.0 Authentication required"),
    "sender_unknown": Fault("MAIL", "550 5.1.1 User unknown"),
    "sender_rejected": Fault("RCPT", "550 5.1.0 <kezek@example.kz>: Sender address rejected: User unknown"),
    "sender_domain_unknown": Fault("RCPT", "553 5.1.8 <kezek@example.kz>: Domain does not exist"),
    "sender_not_verified": Fault("RCPT", "550-Verification failed for <kezek@example.kz>\r\n"
                                         "550-550 5.1.1 No such user\r\n550 Sender verify failed"),
    "relay_denied": Fault("RCPT", "550 relay not permitted"),
    "policy": Fault("RCPT", "554 5.7.1 <{to}>: Recipient address rejected: Access denied"),
    "greylisted": Fault("RCPT", "450 4.2.0 <{to}>: Recipient address rejected: Greylisted"),
    "mailbox_full": Fault("RCPT", "552 5.2.2 <{to}>: Mailbox is full"),
    "hangs_at_recipient": Fault("RCPT", HANG),
    "data_refused": Fault("DATA", "554 5.5.1 Error: no valid recipients"),
    "taken_for_spam": Fault("END", "550 Message to {to} was rejected as spam"),
    "disk_full": Fault("END", "452 4.3.1 Insufficient system storage"),
    "closes_before_confirming": Fault("END", CLOSE),
    "hangs": Fault("END", HANG),
}
DAILY_LIMIT = Fault("END", "550 5.4.5 Daily user sending limit exceeded")
WRONG_PASSWORD = Fault("AUTH", "535 5.7.8 Wrong password")


class MailServer(socketserver.ThreadingTCPServer):
    daemon_threads = True
    request_queue_size = 128

    def __init__(self) -> None:
        self.messages: list[email.message.EmailMessage] = []  # The delivered e-mails.
        self.envelopes: list[tuple[str, str]] = []  # The argument of MAIL, and the recipient, of each of them.
        self.sources: list[bytes] = []  # The bytes of each of them.
        self.kept_back: list[email.message.EmailMessage] = []
        self.names: list[str] = []  # The argument of each EHLO.
        self.failures: list[tuple[Fault, str]] = []  # Each fault that took effect, and the recipient if known.
        self.mechanisms = ""  # What EHLO offers after AUTH.
        self.logins: list[list[str]] = []  # The mechanism and the decoded responses of each login.
        self.unknown: set[str] = set()
        self.fault: Fault | None = None
        self.faults: dict[str, Fault] = {}
        self.repaired = threading.Event()
        self.lock = threading.Lock()
        super().__init__(("127.0.0.1", 0), MailSession)
        threading.Thread(target=self.serve_forever, daemon=True).start()

    @property
    def url(self) -> str:
        return f"smtp://127.0.0.1:{self.server_address[1]}"

    def repair(self) -> None:
        with self.lock:
            self.fault = None
            self.faults.clear()
            self.repaired.set()
            self.repaired = threading.Event()

    def messages_to(self, recipient: str) -> list[email.message.EmailMessage]:
        with self.lock:
            return [message for message, (_, to) in zip(self.messages, self.envelopes) if to == recipient]


class MailSession(socketserver.StreamRequestHandler):
    server: MailServer
    disable_nagle_algorithm = True
    name = sender = recipient = ""
    message_count = 0

    def reply(self, text: str) -> None:
        self.wfile.write(f"{text}\r\n".encode())

    def fails(self, stage: str) -> bool:
        """Applies the fault of this stage, if there is one. Returns true if it has replied."""
        with self.server.lock:
            faults = (self.server.faults.get(self.recipient), self.server.fault)
            fault = next((each for each in faults if each and each.stage == stage), None)
            repaired = self.server.repaired
        if fault is None:
            return False
        self.server.failures.append((fault, self.recipient))
        if fault.reply == CLOSE:
            raise ConnectionAbortedError
        if fault.reply == HANG:
            repaired.wait()
            return False
        self.reply(fault.reply.replace("{to}", self.recipient))
        return True

    def handle(self) -> None:
        with contextlib.suppress(ConnectionError):
            if self.fails("GREETING"):
                return
            self.reply("220 mail.example.kz")
            for line in self.rfile:
                verb, _, argument = line.decode().strip().partition(" ")
                if verb.upper() == "QUIT":
                    return None if self.fails("QUIT") else self.reply("221 Bye")
                self.execute(verb.upper().replace("HELO", "EHLO"), argument)

    def execute(self, verb: str, argument: str) -> None:
        if verb == "EHLO":
            self.name = argument
            self.server.names.append(argument)
        elif verb == "AUTH":
            self.read_login(argument)
        elif verb == "MAIL":
            self.sender, self.recipient = argument, ""
        elif verb == "RCPT":
            self.recipient = argument.removeprefix("TO:").strip("<>")
        if self.fails(verb):
            return
        if verb == "RCPT" and "." not in self.name and not self.name.startswith("["):
            self.reply(f"504 5.5.2 <{self.name}>: Helo command rejected: need fully-qualified hostname")
        elif verb == "RCPT" and self.recipient in self.server.unknown:
            self.reply(f"550 5.1.1 <{self.recipient}>: Recipient address rejected: User unknown")
        elif verb == "EHLO" and self.server.mechanisms:
            self.reply(f"250-mail.example.kz\r\n250 AUTH {self.server.mechanisms}")
        elif verb == "AUTH":
            self.reply("235 2.7.0 Authentication successful")
        elif verb == "DATA":
            self.receive()
        else:
            self.reply("250 mail.example.kz")

    def read_login(self, mechanism: str) -> None:
        login = [mechanism]
        for challenge in {"LOGIN": [b"Username:", b"Password:"], "CRAM-MD5": [b"<1@mail>"]}.get(mechanism, [b""]):
            self.reply(f"334 {base64.b64encode(challenge).decode()}")
            login += base64.b64decode(self.rfile.readline()).decode(errors="replace").strip("\0").split("\0")
        self.server.logins.append(login)

    def receive(self) -> None:
        self.reply("354 End data with a dot")
        source = b""
        while (line := self.rfile.readline()) != b".\r\n":
            if not line:
                raise ConnectionAbortedError
            source += line.removeprefix(b".")
        if self.fails("END"):
            return
        message = email.message_from_bytes(source, policy=email.policy.default)
        self.message_count += 1
        with self.server.lock:
            if self.message_count > DELIVERED_PER_CONNECTION:
                self.server.kept_back.append(message)
            else:
                self.server.envelopes.append((self.sender, self.recipient))
                self.server.sources.append(source)
                self.server.messages.append(message)
        self.reply("250 2.0.0 Queued")
