# SPDX-License-Identifier: Apache-2.0
"""The settings of a town's portal: their options, the questions for missing ones, and their validation."""
import argparse
import getpass
import ipaddress
import re
import ssl
import sys
import urllib.parse
from collections.abc import Callable
from pathlib import Path

from kezek_setup.base import files, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import mail, portal

HOST_NAME = r"(?:[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?\.)*[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?"
NAME_SIZE_MAX = 120
PROXY_SIZE_MAX = 170
NONE = "none"
CERTIFICATE_OPTIONS = ("certificate", "certificate_key", "proxy", "acme_server")

Answers = dict[str, str]


class Invalid(Failure):
    """A value that the operator gave is wrong. The command exits with code 2."""


def parse_domain(text: str) -> str:
    name = re.sub(r"^https?://|/$", "", text.lower()).removesuffix(".")
    try:
        name = name.encode("idna").decode()
    except UnicodeError:
        name = ""
    if len(name) > 253 or not re.fullmatch(HOST_NAME, name) or not re.search(r"\.[a-z][^.]*$", name):
        raise Invalid(f'the domain must be a name such as kezek.example.kz, not "{text}"')
    return name


def parse_name(text: str) -> str:
    if not text.isprintable() or not 0 < len(text.encode()) <= NAME_SIZE_MAX:
        raise Invalid("the town's name must be one line of up to 120 Latin or 60 Cyrillic letters")
    return text


def parse_mail_server(text: str) -> str:
    match = re.fullmatch(rf"(?:(smtps?)://)?({HOST_NAME}|\[[0-9a-f:]+\])(?::([0-9]{{1,5}}))?/?", text.lower())
    if match is None or not 0 < int(match[3] or 25) < 65536:
        raise Invalid(f'the mail server must be a host such as mail.example.kz:587, or none, not "{text}"')
    scheme = match[1] or ("smtps" if match[3] == "465" else "smtp")
    return NONE if match[0] == NONE else f"{scheme}://{match[2]}" + (f":{match[3]}" if match[3] else "")


def parse_email(text: str) -> str:
    if text != NONE and not re.fullmatch(rf"[\w.+=-]{{1,64}}@{HOST_NAME}", text, re.ASCII | re.IGNORECASE):
        raise Invalid(f'an e-mail address must look like name@example.kz, not "{text}"')
    return text


def parse_proxy(text: str) -> str:
    try:
        return str(ipaddress.ip_network(text, strict=False))
    except ValueError as error:
        raise Invalid(f'the proxy must be an IP address or a range such as 10.0.0.0/24, not "{text}"') from error


def parse_file(text: str) -> str:
    path = Path(system.invoking_user().pw_dir, text[2:]) if text.startswith("~/") else Path(text).absolute()
    if not path.is_file():
        raise Invalid(f"there is no file {path}")
    return str(path)


def parse_nginx_file(text: str) -> str:
    if not re.fullmatch(r"[\w ./@+,=-]+", path := parse_file(text)):
        raise Invalid(f"nginx cannot use {path}; choose a path with only letters, digits, spaces and ./@+,=-_")
    return path


def parse_url(text: str) -> str:
    if not re.fullmatch(r"https://[!-~]+", text):
        raise Invalid(f'the ACME directory must be an https:// URL, not "{text}"')
    return text


def parse_outbound_proxy(text: str) -> str:
    """The value is not repeated in the error, because it may contain a password."""
    match = re.fullmatch(rf"(?:http://)?((?:[\w.~%-]+:[\w.~%-]*@)?(?:{HOST_NAME}|\[[0-9a-f:]+\]):([0-9]{{1,5}}))/?",
                         text, re.ASCII | re.IGNORECASE)
    if text != NONE and (match is None or not 0 < int(match[2]) < 65536 or len(text) > PROXY_SIZE_MAX):
        raise Invalid(f"the proxy must be http://HOST:PORT or http://NAME@HOST:PORT, with at most "
                      f"{PROXY_SIZE_MAX} characters, or none. Percent-encode punctuation in the name, as %40 for @")
    return f"http://{match[1]}" if match else NONE


def with_password(url: str) -> str:
    """Asks for the password of a URL that names only a user, because sudo logs the command line."""
    if (match := re.fullmatch(r"((?:http://)?[^:@/]+)(@[^@]+)", url)) is None:
        return url
    password = getpass.getpass("Password for the proxy: ") if sys.stdin.isatty() else input()
    return f"{match[1]}:{urllib.parse.quote(password, safe='')}{match[2]}"


def parse_limit(text: str) -> str:
    if text != NONE and not re.fullmatch("[1-9][0-9]{0,5}", text):
        raise Invalid(f'the limit must be between 1 and 999999, or none, not "{text}"')
    return text


PARSERS: dict[str, Callable[[str], str]] = {
    "domain": parse_domain, "name": parse_name, "mail_server": parse_mail_server, "mail_from": parse_email,
    "mail_login": parse_file, "email": parse_email, "certificate": parse_nginx_file,
    "certificate_key": parse_nginx_file, "proxy": parse_proxy, "acme_server": parse_url,
    "outbound_proxy": parse_outbound_proxy, "mail_per_minute": parse_limit, "mail_per_day": parse_limit,
}


def add_options(parser: argparse.ArgumentParser) -> None:
    add = parser.add_argument
    add("--domain", metavar="NAME", help="Domain name of the portal. It must lead to this machine.")
    add("--mail-server", metavar="HOST[:PORT]", help="Server that sends e-mail to families, or none.")
    add("--mail-login", metavar="FILE", help="File that contains NAME:PASSWORD for the mail server.")
    add("--mail-from", metavar="ADDRESS", help="Sender of the e-mail (default: the login if it is an address, or "
                                               "kezek@ and the domain).")
    add("--email", metavar="ADDRESS", help="Your own address, for alerts and for the certificate authority.")
    add("--certificate", metavar="FILE", help="Use this certificate chain (PEM) instead of one from Let's Encrypt.")
    add("--certificate-key", metavar="FILE", help="File with the private key of --certificate (PEM).")
    add("--acme-server", metavar="URL", help="Get the certificate from this ACME directory instead of Let's Encrypt.")
    add("--proxy", metavar="ADDRESS", help="Use no certificate, because the proxy at this address provides HTTPS and "
                                           "forwards to port 8081.")
    add("--address", metavar="HOST", help="Address at which other machines reach this one (default: detected).")


def ask(question: str, parse: Callable[[str], str], default: str = "") -> str:
    """Asks until the answer is valid."""
    while True:
        answer = input(f"{question}{f' [{default}]' if default else ''}: ").strip() or default
        try:
            return parse(answer)
        except Invalid as error:
            say(f"{str(error)[0].upper()}{str(error)[1:]}.")


def given(arguments: argparse.Namespace, earlier: Answers) -> Answers:
    """Returns the earlier answers, changed by the options on the command line."""
    answers = {}
    for name, parse in PARSERS.items():
        if (value := getattr(arguments, name, None)) is not None:
            try:
                answers[name] = parse(value.strip())
            except Invalid as error:
                raise Invalid(f"--{name.replace('_', '-')}: {error}") from error
    if ("certificate" in answers) != ("certificate_key" in answers):
        raise Invalid("--certificate and --certificate-key must be given together")
    if len(answers.keys() & {"certificate", "proxy", "acme_server"}) > 1:
        raise Invalid("give only one of --certificate, --acme-server and --proxy")
    if "certificate" in answers:
        try:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(answers["certificate"], answers["certificate_key"], password="")
        except ssl.SSLError as error:
            raise Invalid(f"{answers['certificate']} and {answers['certificate_key']} are not a certificate and its "
                          "key, in PEM format and without a password") from error
    is_new_certificate = bool(answers.keys() & set(CERTIFICATE_OPTIONS))
    return {name: value for name, value in earlier.items()
            if not (is_new_certificate and name in CERTIFICATE_OPTIONS)} | answers


def in_effect(state: State, arguments: argparse.Namespace) -> Answers:
    """Returns the earlier answers, corrected by messages.conf. A new domain alone does not change the sender."""
    if not paths.NOTIFIER_CONFIG.exists():
        return state.answers
    unset = dict.fromkeys(("mail_server", *(name.replace("-", "_") for name in portal.OPTIONAL)), NONE)
    answers = state.answers | unset | portal.settings()
    sender = files.read_options(paths.NOTIFIER_CONFIG).get("mail-from", "")
    is_login = paths.MAIL_LOGIN.exists() and paths.MAIL_LOGIN.read_bytes().startswith(f"{sender}:".encode())
    is_default = "mail_from" not in answers and (is_login or sender == f"kezek@{answers['domain']}")
    if sender and (not is_default or (arguments.domain and not is_login and not arguments.mail_login)):
        answers["mail_from"] = sender
    return answers


def changes_mail(answers: Answers, earlier: Answers) -> bool:
    return any(answers.get(name) != earlier.get(name) for name in ("mail_server", "mail_from", "mail_login"))


def complete(answers: Answers, earlier: Answers, needs_name: bool) -> mail.MailServer | None:
    """Asks for what ANSWERS lacks, and returns the mail server, which is tested if it is new."""
    missing = [name for name in ("domain", "name", "mail_server")
               if name not in answers and (needs_name or name != "name")]
    if missing and not sys.stdin.isatty():
        raise Invalid(f"missing: {', '.join('--' + name.replace('_', '-') for name in missing)}. On a terminal, this "
                      "command asks for them")
    if "domain" in missing:
        answers["domain"] = ask("Domain name of the portal, such as kezek.example.kz", parse_domain)
    if "name" in missing:
        answers["name"] = ask("Name of the town, as families will read it", parse_name)
    server = (ask_mail_server(answers) if "mail_server" in missing else
              given_mail_server(answers, must_test=changes_mail(answers, earlier)))
    if missing and "email" not in answers:
        answers["email"] = ask("Your own e-mail address, for alerts", parse_email, NONE)
    return server


def default_sender(answers: Answers, login: str) -> str:
    user = login.partition(":")[0]
    return answers.get("mail_from") or (parse_email(user) if "@" in user else f"kezek@{answers['domain']}")


def mail_server(answers: Answers, sender: str, login: str) -> mail.MailServer:
    helo = files.read_options(paths.NOTIFIER_CONFIG).get("mail-helo") or answers["domain"]
    return mail.MailServer(answers["mail_server"], sender, login, helo)


def given_mail_server(answers: Answers, must_test: bool) -> mail.MailServer | None:
    login_file = answers.pop("mail_login", None)
    if answers["mail_server"] == NONE:
        return None
    current = mail.MailServer.of_notifier()
    host = urllib.parse.urlsplit(answers["mail_server"]).hostname
    if login_file is not None:
        login = mail.read_login(Path(login_file))
    elif current is not None and urllib.parse.urlsplit(current.url).hostname == host:
        login = current.login  # A password is sent only to the server that it was given for.
    else:
        login = ""
    server = mail_server(answers, default_sender(answers, login), login)
    try:
        if must_test or current is None:
            server.probe()
    except Failure as error:
        later = "" if current else ". To add e-mail later, use --mail-server none"
        raise Failure(f"{error}\nCorrect --mail-server, --mail-login or --mail-from{later}") from error
    return server


def ask_mail_server(answers: Answers) -> mail.MailServer | None:
    user = ""
    while True:
        answers["mail_server"] = ask("Mail server for notifications, such as mail.example.kz:587, or none",
                                     parse_mail_server, answers.get("mail_server", ""))
        if answers["mail_server"] == NONE or "mail_login" in answers:
            return given_mail_server(answers, must_test=True)
        user = ask("User name on the mail server, or none", str, user or NONE)
        login = "" if user == NONE else f"{user}:{getpass.getpass('Password: ')}"
        server = mail_server(answers, ask("Sender of the notifications", parse_email, default_sender(answers, login)),
                             login)
        try:
            server.probe()
        except Failure as error:
            say(f"That does not work: {error}")
        else:
            answers["mail_from"] = server.sender
            return server
