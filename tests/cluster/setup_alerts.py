# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py in which the operator of four machines is told about each failure exactly once."""
from __future__ import annotations

import concurrent.futures
import time

import cluster
import machines
from attack import demand
from setup_actors import DOMAIN, EMAIL, TOWN, WAIT_FOR_GATEWAY, Administrator, Visitors, age_alerts, upkeep

PROMISE_S = 600


class Inbox:
    """The operator's alerts from now on."""

    def __init__(self, admin: Administrator, visitors: Visitors):
        self.town, self.mails, self.read_count = admin.town, visitors.outside.mails, len(visitors.outside.mails)

    def unread(self) -> list:
        """Omits the chores that a test town leaves undone."""
        chores = ("test of the alert", "not synchronized", "recovery file is still")
        return [mail for mail in self.mails[self.read_count:]
                if mail["To"] == EMAIL and not any(words in mail["Subject"] for words in chores)]

    def read(self, *subjects: str) -> str:
        """Demands exactly these subjects, and returns the texts."""
        mails, self.read_count = self.unread(), len(self.mails)
        text = "".join(f"Subject: {mail['Subject']}\n{mail.get_content()}\n" for mail in mails)
        print(text, flush=True)
        demand(sorted(mail["Subject"] for mail in mails) == sorted(f"Kezek: {subject}" for subject in subjects),
               f"the alerts above are not {subjects}")
        return text

    def run_upkeeps(self) -> None:
        first, *others = self.town
        with concurrent.futures.ThreadPoolExecutor() as pool:
            list(pool.map(upkeep, others))
        upkeep(first)

    def expect(self, *subjects: str) -> str:
        """Lets the machines exchange what they see, and lets that last for 20 minutes."""
        for _ in range(3):
            self.run_upkeeps()
        for machine in self.town:
            age_alerts(machine, 1200)
        self.run_upkeeps()
        return self.read(*subjects)

    def wait(self, subject: str) -> str:
        """Leaves the machines to their timers and the real clock."""
        start = time.monotonic()
        cluster.wait_for(self.unread, PROMISE_S, what=subject)
        print(f"The alert arrived after {time.monotonic() - start:.0f} s.")
        return self.expect(subject)


def set_up(admin: Administrator, visitors: Visitors) -> None:
    first, outside = admin.new_machine(), visitors.outside
    outside.point(DOMAIN, first.address)
    outside.mail.login, outside.mail.only_domain = "kezek:secret", DOMAIN
    first.put(b"kezek:secret\n", "login")
    admin.mistype(first, f"{TOWN} --mail-login login", "outside recipients")
    outside.mail.only_domain = None
    demand(f"_dmarc.{DOMAIN}" in admin.type(first, f"{TOWN} --mail-login login"), "the DNS records are not named")
    for kind in "node", "node", "backup":
        admin.type(admin.new_machine(), admin.invite(first, kind))
    demand(len({mail["Subject"] for mail in outside.mails}) == 4, "not every machine has tested its alerts")
    admin.take_recovery_file(first)
    visitors.subscribe(visitors.apply())


def fail_services(inbox: Inbox, first: machines.Machine, third: machines.Machine) -> None:
    subjects = ["node 3 does not work", f"kezek-gateway does not work on {first.name}"]
    third.run("sudo systemctl stop kezekd")
    first.run("sudo systemctl kill --signal STOP kezek-gateway")
    demand("kezekd is not running" in inbox.expect(*subjects), "the alert lacks the cause that the node's machine sees")
    third.run("sudo systemctl start kezekd")
    first.run(f"sudo systemctl kill --signal CONT kezek-gateway; {WAIT_FOR_GATEWAY}")
    inbox.expect(*(f"resolved: {subject}" for subject in subjects))


def refuse_families(inbox: Inbox, visitors: Visitors, first: machines.Machine) -> None:
    """The upkeep's probe has just succeeded, so only the notifier's results show the failure."""
    subject, child = "notifications by mail do not reach families", visitors.apply()
    visitors.outside.mail.only_domain = DOMAIN
    cluster.wait_for(lambda: visitors.request(f"applications/{child.application}/addresses", {
        "way": "mail", "address": child.address, "language": "kk"}, child.code)[0] == 200, what="the subscription")
    cluster.wait_for(lambda: "554" in first.run("curl -s 127.0.0.1:8080/readyz?of=mail"), what="the refusal")
    demand("554" in inbox.expect(subject), "the alert lacks the server's reply")
    visitors.outside.mail.only_domain = None
    first.run("sudo systemctl restart kezek-messages")
    cluster.wait_for(lambda: visitors.mails_to(child.address), what="the family's e-mail")
    first.attempt("sudo kezek-setup check")
    inbox.expect(f"resolved: {subject}")


def tell_the_operator(admin: Administrator, visitors: Visitors) -> None:
    set_up(admin, visitors)
    first, second, third, backup = admin.town
    inbox = Inbox(admin, visitors)
    inbox.expect()
    for machine in admin.town:
        demand(admin.check(machine) == {}, f"check finds faults on {machine.name}")
    start = int(time.time()) + 1
    inbox.run_upkeeps()
    for machine in admin.town:
        demand("asker_refused" not in machine.run(f"sudo journalctl -u kezekd --since @{start}"),
               "the upkeep fills a node's log with warnings")
    fail_services(inbox, first, third)
    refuse_families(inbox, visitors, first)

    lost = f"the machine at {third.address} does not respond"
    third.power_off()
    demand("--replaces 3" in inbox.expect(lost), "the alert does not say how to replace the node")
    third.power_on()
    third.wait_until_up()
    third.run("sudo systemctl start kezekd")
    inbox.expect(f"resolved: {lost}")

    first.destroy()
    advice = [inbox.wait(f"the machine at {first.address} does not respond")]
    for text in advice + [str(admin.check(machine)) for machine in (second, third, backup)]:
        demand("sudo kezek-setup take-over" in text and "on the first machine" not in text.lower()
               and f"On {first.address}" not in text, "the advice leads to the lost machine")
