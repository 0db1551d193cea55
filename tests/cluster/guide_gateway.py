# SPDX-License-Identifier: Apache-2.0
"""Installs the gateway of install.md for guide.py, and checks it as a family sees it: over HTTPS and by e-mail."""
from __future__ import annotations

import datetime
import itertools
import json
import pathlib
import re
import secrets
import sys

import cluster
from attack import demand
from guide_operator import Operator
from outside import Outside

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "client/gateway"))
from portal import Code  # noqa: E402

DOMAIN = "kezek.test"
MAIL_LOGIN = "kezek:pass word"


def identity_number(serial: int, birth_year: int) -> str:
    """Returns a well-formed number that belongs to nobody, because there is no month 99."""
    digits = f"{birth_year % 100:02}99995{serial:04}"
    for first_weight in (0, 2):
        check = sum(int(digit) * ((first_weight + place) % 11 + 1) for place, digit in enumerate(digits)) % 11
        if check < 10:
            return f"{digits}{check}"
    return identity_number(serial + 5000, birth_year)


class Family:
    serials = itertools.count(1)

    def __init__(self, outside: Outside):
        self.outside = outside
        self.birth_year = datetime.date.today().year - 3
        self.identity_number = identity_number(next(self.serials), self.birth_year)
        self.code = Code()
        self.application = 0

    def post(self, path: str, body: dict) -> tuple[int, dict]:
        headers = {"Content-Type": "application/json", "Idempotency-Key": secrets.token_hex(16)}
        if path != "applications":
            headers["Authorization"] = f"Receipt {self.code.digits}"
        status, _, response = self.outside.https(DOMAIN, f"/api/v1/{path}", "POST", json.dumps(body), headers)
        return status, json.loads(response) if response.startswith(b"{") else {}

    def apply(self, expected_status: int) -> None:
        status, response = self.post("applications", {
            "territory": 1, "birth_year": self.birth_year, "kind": "ordinary", "iin": self.identity_number,
            "secret_hash": self.code.hash})
        self.application = self.application or response.get("application", 0)
        demand(status == expected_status, f"an application got {status} instead of {expected_status}: {response}")

    def subscribe(self) -> int:
        """Asks for notifications by e-mail, and returns the HTTP status."""
        address = {"way": "mail", "address": f"{secrets.token_hex(4)}@family.test", "language": "en"}
        return self.post(f"applications/{self.application}/addresses", address)[0]

    def get_a_mail(self) -> None:
        """Subscribes, and waits for the request to confirm the address."""
        before = len(self.outside.mails)
        cluster.wait_for(lambda: self.subscribe() == 200, what="the notifier to accept an address")
        mail = cluster.wait_for(lambda: self.outside.mails[before:], what="an e-mail")[0]
        demand(f"https://{DOMAIN}/" in mail.get_content(), f"the e-mail has no link to the portal: {mail}")


def is_ready(operator: Operator) -> bool:
    return operator.gateway.attempt("curl --silent --fail 127.0.0.1:8080/readyz")[0] == 0


def wait_for_portal(operator: Operator) -> None:
    cluster.wait_for(lambda: is_ready(operator), what="the portal to serve")


def serve_over_https(operator: Operator, outside: Outside) -> None:
    outside.point(DOMAIN, operator.gateway.address)
    operator.values["kezek.example.kz"] = DOMAIN
    answers = (f"server = {outside.acme_url}\nemail = admin@{DOMAIN}\nagree-tos = true\nnon-interactive = true\n"
               "no-random-sleep-on-renew = true")  # certbot sleeps only if it has no terminal
    operator.gateway.run(f"echo '{answers}' | sudo install -D /dev/stdin /root/.config/letsencrypt/cli.ini")
    operator.follow("Get a certificate")
    operator.follow("Put nginx in front")
    for path in ("/kk/", "/kk/staff", "/ru/staff", "/en/staff"):
        status, _, page = outside.https(DOMAIN, path)
        demand(status == 200 and b"<html" in page, f"{path} returns {status}")
    operator.gateway.run("sudo certbot renew --force-renewal")


def add_contacts(operator: Operator, outside: Outside) -> None:
    example = re.search(r"```json\n(.*?)```", operator.sections["The contacts file"], re.DOTALL)[1]
    operator.gateway.put(example.encode(), "contacts.json")
    operator.gateway.run("sudo cp contacts.json /etc/kezek; sudo sed -i 's/^# contacts =/contacts =/' "
                         "/etc/kezek/gateway.conf; sudo systemctl restart kezek-gateway")
    wait_for_portal(operator)
    operator.gateway.run("""sudo sed -i 's/"2":/"1":/' /etc/kezek/contacts.json""")
    operator.follow("The contacts file")
    cluster.wait_for(lambda: b"00-00-02" in outside.https(DOMAIN, "/api/v1/territories")[2], what="the new contacts")


def set_up(operator: Operator, outside: Outside) -> Family:
    """Returns a family that has applied."""
    operator.copy("kezek.cluster", operator.home, [operator.gateway])
    operator.follow("Start the gateway")
    serve_over_https(operator, outside)
    operator.values["HASH"] = secrets.token_hex(32)  # from a browser's link
    operator.follow("Authorize the first administrator's browser")

    outside.mail.login = operator.answer = MAIL_LOGIN
    operator.values["mail.example.kz"] = "mail.test"
    operator.follow("Set up the notifier")
    wait_for_portal(operator)
    family = Family(outside)
    family.apply(201)
    family.get_a_mail()
    add_contacts(operator, outside)
    return family
