#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Types the commands of docs/operating/setup.md and backup-and-recovery.md on fresh Debian machines.

    setup_town.py PACKAGE.deb [SCENARIO…]

Each scenario boots its own machines. Without a name, all of them run.
"""
from __future__ import annotations

import concurrent.futures
import re
import sys
import threading

import cluster
import machines
import setup_alerts
import setup_by_hand
import setup_changes
import setup_failures
import setup_full_stop
import setup_keys
import setup_recovery
import setup_restores
import setup_second_year
import setup_survival
import setup_thefts
import setup_upgrades
import setup_witnesses
import stock_witness
from attack import NOT_RUN, Skip, demand
from debian_root import PREINSTALLED, THIS_RELEASE
from outside import Outside
from setup_actors import (DOMAIN, EMAIL, TOWN, WAIT_FOR_GATEWAY, Administrator, Child, Visitors, add_village,
                          call_first_child, device, kezek, printed_command, printed_link, roles, set_village_hour,
                          upkeep)


def create_town(admin: Administrator, visitors: Visitors) -> tuple[machines.Machine, Child]:
    """From the package to a family's application over HTTPS and its e-mail, with two commands."""
    first, outside = admin.new_machine(), visitors.outside
    outside.point(DOMAIN, first.address)
    outside.mail.login = "kezek@kezek.test:құпия secret"
    output = admin.answer(
        first, f"sudo kezek-setup town --acme-server {outside.acme_url}",
        ("Domain name", "kezek test"), ("Domain name", f"https://{DOMAIN}/"), ("Name of the town", "Көктал"),
        ("Mail server", "mail.test:587"), ("User name", "kezek@kezek.test"), ("Password", "wrong"), ("Sender", ""),
        ("Mail server", ""), ("User name", ""), ("Password", "құпия secret"), ("Sender", ""),
        ("Your own e-mail", EMAIL), ("Continue?", "yes"))
    demand("құпия" not in output and "the queue is lost" in output, "the output of town is wrong")
    demand("holidays" not in admin.check(first), "town has not entered the holidays")
    demand([mail["To"] for mail in outside.mails] == [EMAIL], "no test of the alert was sent")
    child = visitors.apply()
    visitors.subscribe(child)
    demand(visitors.use_browser("accept", printed_link(output)), "the link made no administrator")
    return first, child


def grow(admin: Administrator, visitors: Visitors, first: machines.Machine) -> tuple[machines.Machine, list[Child]]:
    """Adds two voters and a backup, while families keep applying. Returns the backup and those families."""
    others = [admin.new_machine() for _ in range(3)]
    is_done = threading.Event()

    def keep_applying() -> list[Child]:
        children = []
        while not is_done.wait(0.3):
            children.append(visitors.apply())
        return children

    admin.command_count = 0
    with concurrent.futures.ThreadPoolExecutor(1) as families:
        applying = families.submit(keep_applying)
        try:
            for machine, kind in zip(others, ("node", "node", "backup")):
                admin.type(machine, admin.invite(first, kind))
        finally:
            is_done.set()
    demand(admin.command_count <= 8, f"three voters and a backup took {admin.command_count} commands")
    demand([row["role"] for row in kezek(first, "member list")] == ["voter"] * 3, "there are not three voters")
    visitors.outside.point(DOMAIN, first.address, others[0].address)
    return others[2], applying.result()


def lose_everything(admin: Administrator, visitors: Visitors) -> None:
    first, waiting = create_town(admin, visitors)
    demand(admin.check(first).keys() == {"keys", "backup"}, "check misjudges a new town")
    recovery_file = admin.take_recovery_file(first)
    add_village(first, 2)
    add_village(first, 3)
    referred, later = visitors.apply(2), visitors.apply(3)
    visitors.subscribe(later)
    call_first_child(first, 2)
    head = device.Device(0)
    head.number = kezek(first, "actor add --role kindergarten --territory 2 --kindergarten 2 "
                               f"--key-hash {head.key_hash}")["number"]
    first.run("""echo '{"territories": {"1": {"phone": "+7 7172 00-00-02"}}}' | sudo tee /etc/kezek/contacts.json
        echo 'contacts = /etc/kezek/contacts.json' | sudo tee -a /etc/kezek/gateway.conf
        sudo systemctl restart kezek-gateway""")
    first.run(WAIT_FOR_GATEWAY)

    backup, children = grow(admin, visitors, first)
    cluster.wait_for(lambda: visitors.state_of(referred) == "called", what="the morning")
    claim = visitors.request(f"applications/{referred.application}/claim", {"kindergartens": [2]}, referred.code)
    demand(claim[0] == 200, f"the claim got {claim}")
    upkeep(first, backup)
    for machine in admin.town:
        demand(admin.check(machine) == {}, f"check finds faults on {machine.name}")
    demand(roles(first).count("operator") == 1, "an invited node has kept the right to change the membership")
    owners = admin.type(first, "sudo kezek-setup keys")
    demand(owners.count("somebody else") == 2 and f"the backup at {backup.address}" in owners, "the owners are wrong")
    pseudonym_key = first.run("sudo sed -n 's/^22 //p' /var/lib/kezek-pseudonyms/keys").strip()
    backup.run(f"! sudo grep -rlE '{waiting.address}|{pseudonym_key}|құпия' /var/lib/kezek* /etc/kezek")
    addresses = visitors.request(f"applications/{waiting.application}/addresses", code=waiting.code)[1]
    proof = cluster.wait_for(lambda: visitors.request(f"applications/{waiting.application}/proof")[1].get("proof"))

    children.append(visitors.apply())
    show = f"sudo -u kezek-backup kezek-audit show {children[-1].application} --data /var/lib/kezek-backup/ledger"
    cluster.wait_for(lambda: backup.attempt(show)[0] == 0, what="the last application to reach the backup")
    for machine in list(admin.town):
        if machine is not backup:
            machine.destroy()

    demand("invite restore" in admin.check(backup)["backup"], "check does not lead to the restore")
    new = admin.new_machine()
    new.put(b"\xef\xbb\xbf" + recovery_file.replace(b"\n", b"\r\n"), "recovery.txt")
    restore = admin.invite(backup, "restore")
    admin.mistype(new, f"{restore} --recovery-file kezek_*.deb", "is not a complete recovery file")
    output = admin.answer(new, restore, ("recovery file", "~/recovery.txt"), ("Continue?", "yes"))
    demand("uses the old certificate" in output, "the restore does not say that the certificate is the old one")
    visitors.outside.point(DOMAIN, new.address)

    demand(all(visitors.state_of(child) == "waiting" for child in children), "an acknowledged application is lost")
    visitors.demand_duplicate(waiting)
    visitors.enrol(head, referred)
    call_first_child(new, 3)
    demand(visitors.use_browser("write"), "the administrator's browser no longer works")
    demand(visitors.request(f"applications/{waiting.application}/addresses", code=waiting.code)[1] == addresses,
           "the notification addresses or the push key have changed")
    demand("00-00-02" in str(visitors.request("territories")[1]), "the contacts are lost")
    new.put(proof.encode(), "saved.proof")
    admin.mistype(new, "kezek-audit check saved.proof", "restored since", exit_code=3)
    demand(admin.check(new).keys() == {"machines", "certificate", "keys", "backup"}, "check misjudges a restored town")
    admin.type(backup, printed_command(output))
    admin.type(new, "rm recovery.txt && sudo kezek-setup town && grep -q contacts /etc/kezek/gateway.conf")
    upkeep(new, backup)
    demand(admin.check(new) == {} and admin.check(backup) == {}, "check finds faults after the restore")
    demand(roles(new) == [*["administrator"] * 3, "auditor", "auditor", "kindergarten", "operator", "portal"],
           f"the keys of lost machines still have rights: {roles(new)}")
    # If it is night in the village, the notifier holds the e-mail back. A restart makes it check the hour again.
    cluster.wait_for(lambda: visitors.state_of(later) == "called", what="the morning")
    set_village_hour(new, 3, 12)
    new.run("sudo systemctl restart kezek-messages")
    cluster.wait_for(lambda: len(visitors.mails_to(later.address)) == 2, what="the notification of the family's turn")
    demand(not any("does not advance" in text for text in visitors.mails_to(EMAIL)), "the backup has stalled")
    backup.run("sudo systemctl start kezek-verify")


def lose_the_first_machine(admin: Administrator, visitors: Visitors) -> None:
    """The other two voters and a further gateway carry on, and a new machine takes the first one's place."""
    first, outside = admin.new_machine(), visitors.outside
    outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    old_recovery_file = admin.take_recovery_file(first)
    backup, children = grow(admin, visitors, first)
    second = admin.town[2]
    admin.mistype(backup, admin.invite(first, "gateway"), "cannot share a machine")
    outside.addresses[DOMAIN] = second.address
    visitors.demand_duplicate(children[0])
    visitors.subscribe(children[0])

    first.run("sudo sed -i '/^15 /d' /var/lib/kezek-pseudonyms/keys; sudo certbot renew --force-renewal "
              "--no-random-sleep-on-renew")
    admin.type(first, "sudo kezek-setup renew")
    recovery_file = admin.take_recovery_file(first)
    upkeep(first, second, backup)
    second.run("! sudo grep '^15 ' /var/lib/kezek-pseudonyms/keys")
    demand(second.run("cat /etc/ssl/kezek/certificate.pem")
           == first.run(f"sudo cat /etc/letsencrypt/live/{DOMAIN}/fullchain.pem"), "the new certificate is not copied")
    first.put(recovery_file, "recovery.txt")
    first.put(backup.copy("sudo sh -c 'cat /var/lib/kezek-backup/secrets/*.age'", b""), "secrets.age")
    years = first.run("age --decrypt --identity recovery.txt secrets.age | tar xzO var/lib/kezek-pseudonyms/keys")
    demand(re.findall(r"^1[456]", years, re.MULTILINE) == ["14", "16"], "the retired key is still in the backup")

    first.run("sudo rm /var/lib/kezek-pseudonyms/keys")
    cluster.wait_for(lambda: first.attempt("curl -sf 127.0.0.1:8080/readyz")[0] != 0, what="the gateway to notice")
    upkeep(first, second, backup)
    demand({"keys", "backup"} <= admin.check(first).keys(), "check misses the lost pseudonym keys")
    admin.type(first, f"{admin.invite(backup, 'restore')} --recovery-file recovery.txt")
    upkeep(first, second, backup)
    demand(admin.check(first).keys() <= {"keys"}, "the pseudonym keys were not put back")

    new = admin.new_machine()
    new.put(old_recovery_file, "old.txt")
    new.put(recovery_file, "recovery.txt")
    restore = admin.invite(backup, "restore")
    admin.mistype(new, f"{restore} --recovery-file old.txt", "does not open")
    admin.mistype(new, f"{restore} --recovery-file recovery.txt", "first machine is still running")
    first.destroy()
    cluster.wait_for(lambda: second.attempt("sudo kezek territory list")[0] == 0, what="a new leader")
    children.append(visitors.apply())
    admin.town[3].cut()
    admin.mistype(new, f"{restore} --recovery-file recovery.txt", "have no quorum")
    admin.town[3].heal()
    cluster.wait_for(lambda: second.attempt("sudo kezek territory list")[0] == 0, what="the quorum")
    outside.point(DOMAIN, new.address)
    output = admin.type(new, f"{restore} --recovery-file recovery.txt")
    demand([(row["id"], row["role"]) for row in kezek(new, "member list")] == [(n, "voter") for n in (2, 3, 4)],
           "the lost node was not replaced")
    visitors.demand_duplicate(children[-1])
    admin.type(backup, printed_command(output))
    outside.point(DOMAIN, new.address, second.address)
    new.run("rm recovery.txt old.txt")
    upkeep(new, second, admin.town[3], backup)
    for machine in admin.town:
        demand(admin.check(machine) == {}, f"check finds faults on {machine.name}")
    demand(roles(new).count("portal") == 2, f"an old gateway's key still has rights: {roles(new)}")


def use_debian_13(admin: Administrator, visitors: Visitors) -> None:
    first, child = create_town(admin, visitors)
    backup = admin.new_machine()
    admin.type(backup, admin.invite(first, "backup"))
    setup_failures.stop_the_backup(admin, visitors, backup)
    backup.put(admin.take_recovery_file(first), "recovery.txt")
    first.destroy()
    visitors.outside.point(DOMAIN, backup.address)
    admin.type(backup, "sudo kezek-setup restore --recovery-file recovery.txt")
    visitors.demand_duplicate(child)
    demand(admin.check(backup).keys() == {"keys", "backup"}, "check misjudges the restored town")


SCENARIOS = {function.__name__: function for function in (
    lose_everything, lose_the_first_machine, setup_failures.interrupt_and_mistype, setup_failures.fail_the_backup,
    setup_failures.use_other_certificates, setup_by_hand.adopt_a_released_town, setup_witnesses.keep_a_witness,
    setup_survival.lose_each_machine, setup_survival.take_over_after_an_upgrade, setup_survival.empty_the_only_node,
    setup_alerts.tell_the_operator, setup_changes.change_the_settings, setup_changes.change_the_machines,
    setup_restores.rehearse_and_rewind, setup_upgrades.upgrade_and_downgrade, setup_second_year.live_a_second_year,
    setup_recovery.lose_nodes_and_disks, setup_keys.lose_files_and_keys, setup_survival.end_late_invitations,
    setup_full_stop.upgrade_with_a_full_stop, setup_full_stop.thaw_each_release, setup_thefts.undo_thefts,
    use_debian_13)}
# The scenarios that follow each row of the table in backup-and-recovery.md, and of "All keys" in keys.md.
RECOVERY_ROWS = {
    "All nodes lost power.": ["lose_nodes_and_disks"],
    "The portal was down for hours.": ["lose_files_and_keys"],
    "The first machine is lost.": ["lose_nodes_and_disks", "lose_each_machine"],
    "Only the backup is left.": ["lose_everything", "use_debian_13"],
    "The latest entries are wrong.": ["rehearse_and_rewind", "undo_thefts"],
    "Pseudonym keys, the log key or notification addresses are lost.": ["lose_files_and_keys", "keep_a_witness"],
    "Another node is lost.": ["lose_nodes_and_disks", "lose_each_machine"],
    "A further gateway or the backup is lost.": ["lose_files_and_keys"],
    "Two of three nodes are lost, or one of two.": ["lose_nodes_and_disks"],
    "A ledger's files were deleted.": ["lose_files_and_keys", "empty_the_only_node"],
    "All nodes' disks were rolled back.": ["lose_nodes_and_disks"],
    "A key or the recovery file is lost or leaked.": ["lose_files_and_keys"]}
KEY_ROWS = {
    **dict.fromkeys(("Staff browser", "Administrator, operator", "Recovery file", "Partner", "Gateway",
                     "Notifier, backup", "Push key", "Mail login", "TLS key", "Family code", "Pseudonym keys"),
                    ["lose_files_and_keys"]),
    "Machine": ["lose_the_first_machine", "lose_files_and_keys"], "Node": ["lose_nodes_and_disks"],
    "Log key": ["keep_a_witness"]}
# These start from a minimal Debian, to show that the package declares all that it needs.
MINIMAL_ROOTS = {"lose_everything": THIS_RELEASE, "live_a_second_year": THIS_RELEASE, "use_debian_13": "trixie"}


def main(package: str, *names: str) -> None:
    releases = {name: MINIMAL_ROOTS.get(name, PREINSTALLED) for name in names or SCENARIOS}
    if releases.keys() & {"keep_a_witness", "adopt_a_released_town", "rehearse_and_rewind", "live_a_second_year"}:
        stock_witness.programs()  # The namespaces have no route to the package archive.
    if releases.keys() & {"upgrade_and_downgrade", "live_a_second_year", "adopt_a_released_town",
                          "take_over_after_an_upgrade"}:
        setup_upgrades.released_package()
    machines.enter(*set(releases.values()))
    for name, release in releases.items():
        print(f"== {name}", flush=True)
        with machines.Machines(0, release) as town, Outside(town) as outside:
            SCENARIOS[name](Administrator(town, package), Visitors(outside))


if __name__ == "__main__":
    try:
        main(*sys.argv[1:])
    except Skip as reason:
        print(f"setup_town: not run: {reason}")
        sys.exit(NOT_RUN)
