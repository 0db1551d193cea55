# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py in which a town that release 0.7.0 made goes through a year of changes."""
from __future__ import annotations

import cluster
import stock_witness
from attack import demand
from machines import Machine
from setup_actors import (DOMAIN, TOWN, Administrator, Child, Visitors, add_village, call_first_child, kezek,
                          offset_at, portal, printed_link, roles, set_village_hour, upkeep)
from setup_upgrades import released_package
from setup_witnesses import NAME, SHOW, behind_https, demand_cosigning, printed_log

NEW_DOMAIN = "queue.test"
VILLAGE = 1
STEP_COUNT = 7


class Year:
    """Has one referred child for each step, which a head enrols in a browser that was registered before the upgrade."""

    def __init__(self, admin: Administrator, visitors: Visitors, first: Machine):
        self.admin, self.visitors, self.first, self.domain = admin, visitors, first, DOMAIN
        add_village(first, VILLAGE, STEP_COUNT)
        self.children = [visitors.apply(VILLAGE) for _ in range(STEP_COUNT)]
        self.waiting = visitors.apply(VILLAGE)
        for child in self.children:
            visitors.subscribe(child)
        key_hash = visitors.register_device("head").partition("#")[2][:64]
        kezek(first, f"actor add --role kindergarten --territory {VILLAGE} --kindergarten {VILLAGE} "
                     f"--key-hash {key_hash}")
        call_first_child(first, VILLAGE)

    def refer_the_children(self) -> None:
        for child in self.children:
            cluster.wait_for(lambda: self.visitors.state_of(child) == "called", what="the morning")
            claim = self.visitors.request(f"applications/{child.application}/claim", {"kindergartens": [VILLAGE]},
                                          child.code)
            demand(claim[0] == 200, f"the claim got {claim}")
        set_village_hour(self.first, VILLAGE, 12)

    def demand_notification(self, child: Child, earlier_count: int) -> None:
        texts = cluster.wait_for(lambda: self.visitors.mails_to(child.address)[earlier_count:],
                                 what="the notification of the enrolment")
        demand(f"https://{self.domain}/" in texts[-1], f"the notification does not link to {self.domain}: {texts}")

    def demand_service(self, step: str) -> None:
        print(f"-- after {step}", flush=True)
        visitors, child = self.visitors, self.children.pop()
        qr_code = f"/kk/n/{self.waiting.application}"
        status, _, page = visitors.outside.https(DOMAIN, qr_code)
        demand(status == 200, f"the old QR code got {status}: {page[:500]!r}")
        demand(visitors.use_browser("open", qr_code), "the old QR code does not open")
        earlier_count = len(visitors.mails_to(child.address))
        demand(visitors.use_browser("enrol", str(child.application), portal.iin(child.number), person="head"),
               "the head cannot enrol")
        demand(visitors.state_of(child) == "enrolled", "the enrolment is not in the ledger")
        self.demand_notification(child, earlier_count)
        demand_cosigning(visitors, self.first, DOMAIN)
        self.admin.demand_clean()


def change_everything(admin: Administrator, visitors: Visitors, year: Year, recovery_file: bytes) -> None:
    outside, (first, second, third, backup) = visitors.outside, admin.town
    for machine in (backup, first, second, third):
        admin.replace_package_file(machine)
        admin.type(machine, "sudo kezek-setup upgrade ./kezek_*.deb --yes")
        upkeep(first, second)
        demand("upkeep" not in admin.check(second), "the further portal does not follow the first machine")
    year.demand_service("the upgrade")

    outside.point(NEW_DOMAIN, second.address, first.address)  # The authority asks the further portal.
    output = admin.answer(first, f"sudo kezek-setup town --domain {NEW_DOMAIN}", ("Continue?", "yes"))
    year.domain = NEW_DOMAIN
    demand(outside.https(NEW_DOMAIN, "/kk/")[0] == 200, "the further portal does not serve the new name")
    demand(visitors.use_browser("accept", printed_link(output), domain=NEW_DOMAIN) and visitors.use_browser("write"),
           "the administrator does not have access under both names")
    year.demand_service("the new domain")

    first.renumber("10.0.0.101")
    for name in (DOMAIN, NEW_DOMAIN):
        outside.point(name, first.address, second.address)
    admin.type(first, "sudo kezek-setup move")
    year.demand_service("the new address")

    outside.mail.login = "kezek@kezek.test:second year"
    first.put(outside.mail.login.encode(), "login")
    admin.type(first, "sudo kezek-setup town --mail-login login")
    year.demand_service("the new mail password")

    standby = admin.new_machine()
    admin.type(standby, admin.invite(first, "standby"))
    demand([row["role"] for row in kezek(first, "member list")] == ["voter"] * 3 + ["standby"], "the roles are wrong")
    year.demand_service("the standby")

    mail_count = sum(len(visitors.mails_to(child.address)) for child in year.children)
    backup.put(recovery_file, "recovery.txt")
    admin.type(backup, "sudo kezek-setup rehearse --recovery-file recovery.txt && rm recovery.txt")
    demand(sum(len(visitors.mails_to(child.address)) for child in year.children) == mail_count,
           "the rehearsal wrote to a family")
    year.demand_service("the rehearsal")

    auditor_count = roles(first).count("auditor")
    admin.answer(first, f"sudo kezek-setup retire {standby.address}", ("Continue?", "yes"))
    admin.answer(standby, "sudo kezek-setup retire", ("Continue?", "yes"))
    standby.run("! sudo grep -rs 'second year' /etc/kezek /var/lib/kezek* /run/kezek* | grep .")
    standby.destroy()
    demand(roles(first).count("auditor") == auditor_count - 1, "the retired machine's key still has its role")
    year.demand_service("the retirement")


def live_a_second_year(admin: Administrator, visitors: Visitors) -> None:
    founder, outside = Administrator(admin.town, released_package()), visitors.outside
    first = founder.new_machine()
    outside.point(DOMAIN, first.address)
    outside.mail.login = "kezek@kezek.test:first year"
    first.put(outside.mail.login.encode(), "login")
    link = printed_link(founder.type(first, f"{TOWN} --mail-login login --utc-offset-minutes={offset_at(3)}"))
    demand(visitors.use_browser("accept", link), "the link made no administrator")
    recovery_file = founder.take_recovery_file(first)
    year = Year(admin, visitors, first)
    with stock_witness.Witness(outside.directory, NAME) as witness, behind_https(outside, witness) as url:
        witness.add_log(*printed_log(founder.type(first, SHOW)))
        founder.type(first, f"{SHOW} add '{witness.key} {url}'")
        second, third, backup = (founder.new_machine() for _ in range(3))
        for machine, kind in ((second, "node"), (third, "node"), (backup, "backup")):
            founder.type(machine, founder.invite(first, kind))
        outside.point(DOMAIN, first.address, second.address)
        year.refer_the_children()
        upkeep(first)
        change_everything(admin, visitors, year, recovery_file)
