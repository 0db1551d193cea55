# SPDX-License-Identifier: Apache-2.0
"""Tests the mail server and sends alerts with `kezek-gateway mail`, which runs the notifier's own code."""
import contextlib
import os
import subprocess
import time
import urllib.parse
from dataclasses import dataclass, field
from pathlib import Path

from kezek_setup.base import files, network, paths, state
from kezek_setup.base.system import Failure, format_time

TIMEOUT_S = 30
SUBJECT_LENGTH_MAX = 250
DAILY_LIMIT_HOLD_S = 25 * 3600
"""As long as the notifier waits, because some providers extend their block at each attempt."""
LOGIN_PERIOD_S = 3600
"""A refused login is repeated in the next hour of the clock. All machines thus leave the account alone at the same
time, which lets the server reset its count of failed logins."""
OUTSIDE_RECIPIENT = "postmaster@gmail.com"
"""Stands for a family in probes, and gets no message. Servers refuse reserved domains such as example.com."""


@dataclass(frozen=True)
class MailServer:
    url: str
    sender: str
    login: str = ""  # NAME:PASSWORD
    helo: str = field(default="", compare=False)  # The notifier's `mail-helo`, or else the portal's host.

    @staticmethod
    def of_notifier() -> "MailServer | None":
        options = files.read_options(paths.NOTIFIER_CONFIG)
        if "mail-server" not in options:
            return None
        login = read_login(Path(options["mail-login"])) if "mail-login" in options else ""
        helo = options.get("mail-helo") or urllib.parse.urlsplit(options.get("portal", "")).hostname or ""
        return MailServer(options["mail-server"], options.get("mail-from", ""), login, helo)

    @property
    def is_local(self) -> bool:
        return network.is_loopback(urllib.parse.urlsplit(self.url).hostname or "")

    @property
    def hold_file(self) -> Path:
        return paths.RUNTIME / f"mail-hold-{state.digest(f'{self.url} {self.sender}'.encode())[:16]}"

    def held_until(self) -> float:
        """Returns the time until which this machine must not contact the server, or 0."""
        with contextlib.suppress(OSError, ValueError):
            until = float(self.hold_file.read_text())
            return until if 0 < until - time.time() <= DAILY_LIMIT_HOLD_S else 0
        return 0

    def hold(self, duration_s: float) -> None:
        with contextlib.suppress(OSError):
            files.write(self.hold_file, str(max(self.held_until(), time.time() + duration_s)).encode())

    @property
    def refusal_file(self) -> Path:
        return paths.RUNTIME / "mail-login-refusal"

    def login_attempt(self) -> str:
        """Identifies this login in the current period."""
        return state.digest(repr((self.url, self.login, int(time.time() // LOGIN_PERIOD_S))).encode())

    def login_refusal(self) -> str:
        """Returns why the server refused this login in the current period, or an empty string."""
        with contextlib.suppress(OSError, ValueError):
            attempt, _, reason = self.refusal_file.read_text(encoding="utf-8").partition(" ")
            if attempt == self.login_attempt():
                return f"{reason}; the login is repeated each hour, and by `sudo kezek-setup check`"
        return ""

    def run_client(self, arguments: list[str], text: str) -> "subprocess.CompletedProcess[str]":
        """Passes the login in a file that exists only in memory."""
        command = ["kezek-gateway", "mail", f"--mail-server={self.url}", f"--mail-from={self.sender}", *arguments]
        if host := self.helo.strip("[]"):
            command.append(f"--portal=https://[{host}]" if ":" in host else f"--portal=https://{host}")
        with open(os.memfd_create("mail-login"), "wb", buffering=0) as login:
            if self.login:
                login.write(self.login.encode(errors="surrogateescape"))
                command.append(f"--mail-login=/dev/fd/{login.fileno()}")
            return subprocess.run(command, input=text, capture_output=True, encoding="utf-8", errors="replace",
                                  pass_fds=[login.fileno()], timeout=TIMEOUT_S, check=False)

    def contact(self, arguments: list[str], text: str = "") -> None:
        if until := self.held_until():
            raise Failure(f"the daily limit of {self.sender} at {self.url} is used up, and an attempt before "
                          f"{format_time(until)} could extend the block. If the provider has lifted it, remove "
                          f"{self.hold_file}")
        try:
            result = self.run_client(arguments, text)
        except subprocess.TimeoutExpired as error:
            raise Failure(f"cannot use the mail server {self.url}: it did not answer within {TIMEOUT_S} s") from error
        except OSError as error:
            raise Failure(f"cannot run kezek-gateway: {error.strerror}") from error
        if result.returncode == os.EX_TEMPFAIL:
            self.hold(DAILY_LIMIT_HOLD_S)
        reason = result.stderr.strip().removeprefix("kezek-gateway: ")
        with contextlib.suppress(OSError):
            if result.returncode == os.EX_NOPERM:
                files.write(self.refusal_file, f"{self.login_attempt()} {reason}".encode())
            elif self.login_refusal():
                self.refusal_file.unlink()
        if result.returncode != 0:
            raise Failure(reason.replace(OUTSIDE_RECIPIENT, "outside recipients, such as families")
                          or f"`kezek-gateway mail` ended with the status {result.returncode}")

    def probe(self, recipient: str = OUTSIDE_RECIPIENT) -> None:
        """Fails unless the server accepts the login, the sender and the recipient. It sends no message."""
        self.contact([f"--to={recipient}"])

    def dns_advice(self) -> str:
        domain = self.sender.rpartition("@")[2]
        return (f"Large providers reject e-mail from {self.sender} unless these TXT records exist. Kezek does not\n"
                "check them. The operator of your mail server has the values in capitals:\n\n"
                f"  SPF    {domain}  \"v=spf1 ip4:SERVER-ADDRESS ~all\"\n"
                f"  DKIM   SELECTOR._domainkey.{domain}  \"v=DKIM1; p=PUBLIC-KEY\"\n"
                f"  DMARC  _dmarc.{domain}  \"v=DMARC1; p=none\"")

    def send(self, recipient: str, subject: str, text: str) -> None:
        if refusal := self.login_refusal():
            raise Failure(refusal)
        self.contact([f"--to={recipient}", f"--subject={subject[:SUBJECT_LENGTH_MAX]}"], text.replace("\0", "?"))


def read_login(path: Path) -> str:
    """Returns the first line that is not blank, as client/services/notifier/channels/mail_login.c does."""
    login = path.read_text(encoding="utf-8-sig", errors="replace").lstrip(" \t\n").partition("\n")[0]
    if "\0" in login or "\ufffd" in login:
        raise Failure(f"{path} is not in UTF-8; save it again in that encoding")
    if ":" not in login[1:]:
        raise Failure(f"{path}: the first line must be NAME:PASSWORD")
    return login
