# SPDX-License-Identifier: Apache-2.0
"""Tests the mail server and sends alerts through it, under the same rules as the notifier."""
import base64
import contextlib
import email.message
import email.utils
import smtplib
import ssl
import urllib.parse
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path

from kezek_setup.base import files, network, paths
from kezek_setup.base.system import Failure

TIMEOUT_S = 15
OUTSIDE_RECIPIENT = "postmaster@gmail.com"
"""Stands for a family in probes, and gets no message. Servers refuse reserved domains such as example.com."""


@dataclass(frozen=True)
class MailServer:
    url: str
    sender: str
    login: str = ""  # NAME:PASSWORD

    @staticmethod
    def of_notifier() -> "MailServer | None":
        options = files.read_options(paths.NOTIFIER_CONFIG)
        if "mail-server" not in options:
            return None
        login = read_login(Path(options["mail-login"])) if "mail-login" in options else ""
        return MailServer(options["mail-server"], options.get("mail-from", ""), login)

    @property
    def is_local(self) -> bool:
        return network.is_loopback(urllib.parse.urlsplit(self.url).hostname or "")

    @contextlib.contextmanager
    def session(self) -> Iterator[smtplib.SMTP]:
        """Yields an authenticated session. Any server on another machine must offer TLS."""
        url = urllib.parse.urlsplit(self.url)
        host, context, name = url.hostname or "", ssl.create_default_context(), self.sender.rpartition("@")[2]
        try:
            with (smtplib.SMTP_SSL(host, url.port or 465, name, timeout=TIMEOUT_S, context=context)
                  if url.scheme == "smtps" else smtplib.SMTP(host, url.port or 25, name, TIMEOUT_S)) as smtp:
                if url.scheme == "smtp" and not self.is_local:
                    smtp.starttls(context=context)
                smtp.ehlo_or_helo_if_needed()
                if self.login:
                    user, _, password = self.login.partition(":")
                    log_in(smtp, user.strip(), password)
                yield smtp
        except smtplib.SMTPAuthenticationError as error:
            raise Failure(f"the mail server {self.url} refuses the login: {reply_of(error)}") from error
        except smtplib.SMTPResponseException as error:
            raise Failure(f"the mail server {self.url} refuses mail from {self.sender}: {reply_of(error)}") from error
        except smtplib.SMTPRecipientsRefused as error:
            recipient, reply = next(iter(error.recipients.items()))
            whom = "outside recipients, such as families" if recipient == OUTSIDE_RECIPIENT else recipient
            raise Failure(f"the mail server {self.url} refuses mail from {self.sender} to {whom}: "
                          f"{reply_of(smtplib.SMTPResponseException(*reply))}") from error
        except (OSError, UnicodeError) as error:
            raise Failure(f"cannot use the mail server {self.url}: {error}") from error

    def probe(self, recipient: str = OUTSIDE_RECIPIENT) -> None:
        """Fails unless the server accepts the login, the sender and the recipient. It sends no message."""
        with self.session() as smtp:
            code, reply = smtp.mail(self.sender)
            if code != 250:
                raise smtplib.SMTPSenderRefused(code, reply, self.sender)
            code, reply = smtp.rcpt(recipient)
            if code not in (250, 251):
                raise smtplib.SMTPRecipientsRefused({recipient: (code, reply)})

    def dns_advice(self) -> str:
        domain = self.sender.rpartition("@")[2]
        return (f"Large providers reject e-mail from {self.sender} unless these TXT records exist. Kezek does not\n"
                "check them. The operator of your mail server has the values in capitals:\n\n"
                f"  SPF    {domain}  \"v=spf1 ip4:SERVER-ADDRESS ~all\"\n"
                f"  DKIM   SELECTOR._domainkey.{domain}  \"v=DKIM1; p=PUBLIC-KEY\"\n"
                f"  DMARC  _dmarc.{domain}  \"v=DMARC1; p=none\"")

    def send(self, recipient: str, subject: str, text: str) -> None:
        message = email.message.EmailMessage()
        message["From"], message["To"], message["Subject"] = self.sender, recipient, subject
        message["Date"] = email.utils.formatdate()
        message["Message-ID"] = email.utils.make_msgid(domain=self.sender.rpartition("@")[2])
        message["Auto-Submitted"] = "auto-generated"
        message.set_content(text, cte="quoted-printable")
        with self.session() as smtp:
            smtp.send_message(message)


def log_in(smtp: smtplib.SMTP, user: str, password: str) -> None:
    if (user + password).isascii():
        smtp.login(user, password)
        return
    # smtplib handles only ASCII. The mechanism PLAIN (RFC 4616) is defined for UTF-8.
    code, reply = smtp.docmd("AUTH", "PLAIN " + base64.b64encode(f"\0{user}\0{password}".encode()).decode())
    if code != 235:
        raise smtplib.SMTPAuthenticationError(code, reply)


def reply_of(error: smtplib.SMTPResponseException) -> str:
    reply = error.smtp_error
    return f"{error.smtp_code} {reply.decode(errors='replace') if isinstance(reply, bytes) else reply}"


def read_login(path: Path) -> str:
    """Returns the first line that is not blank, as client/notifier/channels/mail_login.c does."""
    login = path.read_text(encoding="utf-8-sig", errors="replace").lstrip(" \t\n").partition("\n")[0]
    if ":" not in login[1:]:
        raise Failure(f"{path}: the first line must be NAME:PASSWORD")
    return login
