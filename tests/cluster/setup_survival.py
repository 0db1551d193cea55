# SPDX-License-Identifier: Apache-2.0
"""Scenarios of setup_town.py in which the recommended town keeps serving families while its machines are lost."""
from __future__ import annotations

import concurrent.futures
import json
import re

import cluster
from attack import demand
from machines import Machine
from setup_actors import (DOMAIN, LONG_S, TOWN, WAIT_FOR_GATEWAY, Administrator, Child, Visitors, add_village,
                          call_first_child, kezek, printed_command, printed_link, roles, set_village_hour, upkeep)
from setup_failures import type_with_interruptions
from setup_upgrades import PARTNER_KEY, released_package

TAKE_OVER = "sudo kezek-setup take-over --recovery-file recovery.txt"
RENEW = "sudo certbot renew --force-renewal --no-random-sleep-on-renew"
LOCAL_KEY = "5c" * 32


def add(admin: Administrator, first: Machine, words: str, has_portal: bool = False) -> Machine:
    machine = admin.new_machine()
    output = admin.type(machine, admin.invite(first, words))
    demand(("Add a DNS record" in output) == has_portal, f"`invite {words}` decided wrongly about the portal")
    return machine


def lose(visitors: Visitors, victim: Machine, portals: list[Machine], called: Child, village: int) -> None:
    """Turns VICTIM off while a browser applies. If it has a portal, that is the one which the browser uses."""
    portals = sorted(portals, key=lambda machine: machine is not victim)
    visitors.outside.point(DOMAIN, *(machine.address for machine in portals))
    # The machine falls silent first, because Chromium would notice a closed connection or a link that goes down.
    visitors.apply_in_browser(lambda: victim.run("sudo ip address flush dev host0"))
    victim.power_off()
    visitors.outside.addresses[DOMAIN] = portals[-1].address
    cluster.wait_for(lambda: visitors.state_of(called) == "called", what="the morning")
    claim = visitors.request(f"applications/{called.application}/claim", {"kindergartens": [village]}, called.code)
    demand(claim[0] == 200, f"without {victim.name}, the claim got {claim}")


def wait_for_loss(machine: Machine) -> None:
    cluster.wait_for(lambda: not all(row["connected"] for row in kezek(machine, "member list")), what="a lost node")


def fail_the_gateway(visitors: Visitors, machine: Machine) -> None:
    """The machine's nginx stays up, so browsers keep using it."""
    visitors.outside.point(DOMAIN, machine.address)
    for failure, repair in (("stop kezek-pseudonyms", "start kezek-pseudonyms"),
                            ("kill --signal STOP kezek-gateway", "kill --signal CONT kezek-gateway"),
                            ("stop kezek-gateway", "start kezek-gateway")):
        machine.run(f"sudo systemctl restart nginx; sudo systemctl {failure}")
        demand(visitors.state_of(visitors.apply()) == "waiting", f"the position is missing after {failure}")
        machine.run(f"sudo systemctl {repair}; {WAIT_FOR_GATEWAY}")


def demand_following(first: Machine, *others: Machine) -> None:
    upkeep(*others, first, *others)
    members = {row["id"] for row in kezek(first, "member list")}
    for machine in others:
        town = json.loads(machine.run("sudo cat /var/lib/kezek-setup/roster.json"))["machines"]
        demand([one["address"] for one in town if "first" in one["duties"]] == [first.address],
               f"{machine.name} does not follow {first.name}: {town}")
        listed = {node["id"] for node in json.loads(machine.get("/etc/kezek/cluster.kezek"))["nodes"]
                  if "until" not in node}
        demand(listed == members, f"the cluster file of {machine.name} has the nodes {listed}")


def race_to_take_over(admin: Administrator, *rivals: Machine) -> list[Machine]:
    """Returns the winner and the loser."""
    with concurrent.futures.ThreadPoolExecutor(2) as both:
        results = dict(zip(rivals, both.map(lambda machine: machine.attempt(TAKE_OVER, LONG_S), rivals)))
    for machine, (_, output) in results.items():
        admin.show(machine, TAKE_OVER, output)
    demand(sorted(code for code, _ in results.values()) == [0, 1], "not exactly one takeover has succeeded")
    return sorted(rivals, key=results.get)


def bring_back(admin: Administrator, visitors: Visitors, old: Machine, first: Machine) -> None:
    old.power_on()
    old.wait_until_up()
    upkeep(old)
    states = old.attempt("systemctl is-active kezek-messages kezek-gateway nginx kezekd")[1].split()
    demand([state == "active" for state in states] == [False, False, False, True], f"its services are {states}")
    admin.mistype(old, "sudo kezek-setup town", "already joined")
    admin.mistype(old, "sudo kezek-setup check", "has taken this machine's place")
    admin.type(old, admin.invite(first, "gateway"))
    visitors.outside.point(DOMAIN, old.address)
    visitors.subscribe(visitors.apply())


def lose_each_machine(admin: Administrator, visitors: Visitors) -> None:
    first, outside = admin.new_machine(), visitors.outside
    outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    recovery_file = admin.take_recovery_file(first)
    children = {}
    for village in range(2, 7):
        add_village(first, village)
        children[village] = visitors.apply(village)
    for village in range(2, 6):
        call_first_child(first, village)
    second, third, backup = add(admin, first, "node", True), add(admin, first, "node"), add(admin, first, "backup")
    demand_following(first, second, third, backup)
    for machine in (first, second):
        fail_the_gateway(visitors, machine)
    first.run(RENEW)  # The certificate authority reaches the second portal.
    visitors.subscribe(due := children[6])

    lose(visitors, third, [first, second], children[2], 2)
    third.destroy()
    wait_for_loss(first)
    third = add(admin, first, "node --replaces 3")
    lose(visitors, second, [first, second], children[3], 3)
    second.destroy()
    wait_for_loss(first)
    second = add(admin, first, "node --replaces 2", True)
    lose(visitors, backup, [first, second], children[4], 4)
    backup.destroy()
    admin.type(first, f"sudo kezek-setup retire {backup.address} --yes")
    backup = add(admin, first, "backup")
    demand_following(first, second, third, backup)
    demand(roles(first).count("portal") == 2, f"the lost portal still has its rights: {roles(first)}")

    for machine, refusal in ((first, "is already"), (second, "still running"), (third, "still running"),
                             (backup, "cannot take over")):
        machine.put(recovery_file, "recovery.txt")
        admin.mistype(machine, TAKE_OVER, refusal)
    old_keys = first.run("for name in setup gateway messages; do sudo kezek --key /var/lib/kezek-$name/key key show; "
                         "done; sudo systemctl stop kezek-messages").split()
    call_first_child(first, 6)
    cluster.wait_for(lambda: visitors.state_of(due) == "called", what="the morning")
    set_village_hour(first, 6, 12)
    lose(visitors, first, [first, second], children[5], 5)
    status, body = visitors.request(f"applications/{due.application}/addresses", code=due.code)
    demand(status == 503 and body["type"] == "busy", f"without a notifier, the addresses got {status}: {body}")
    demand(len(visitors.mails_to(due.address)) == 1, "the notification was sent before the takeover")

    winner, loser = race_to_take_over(admin, second, third)
    cluster.wait_for(lambda: len(visitors.mails_to(due.address)) == 2, what="the notification that was due")
    demand({row["role"] for row in kezek(winner, "actor list") if row["key_hash"] in old_keys} == {"none"},
           "a key of the lost machine still has a role")
    outside.point(DOMAIN, second.address)
    demand_following(winner, loser, backup)  # Only then does the other portal pass challenges on to the winner.
    winner.run("sudo rm recovery.txt /run/kezek-setup/certificate-requested")  # An hour passes.
    upkeep(winner)
    visitors.subscribe(visitors.apply())
    demand(not admin.check(winner).keys() & {"backup", "certificate", "keys"}, "the takeover is incomplete")
    winner.run(RENEW)
    bring_back(admin, visitors, first, winner)
    demand(len(visitors.mails_to(due.address)) == 2, "the old notifier has sent the notification again")


def empty_the_only_node(admin: Administrator, visitors: Visitors) -> None:
    """The node refuses to start a second ledger. The town is restored in place, and its backup follows it again."""
    first = admin.new_machine()
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    first.put(admin.take_recovery_file(first), "recovery.txt")
    child = visitors.apply()
    backup = add(admin, first, "backup")
    upkeep(first)
    first.run("sudo systemctl stop kezekd; sudo rm -r /var/lib/kezek; ! sudo systemctl start kezekd")
    demand("invite restore" in admin.check(first)["services"], "check does not lead to the restore")
    output = admin.type(first, f"{admin.invite(backup, 'restore')} --recovery-file recovery.txt")
    demand("Delete it from this machine" in output, "the restore does not mention the recovery file")
    visitors.demand_duplicate(child)
    admin.type(backup, printed_command(output))
    upkeep(first, backup)
    demand("backup" not in admin.check(first) | admin.check(backup), "the backup does not follow the restored town")


def keys_with_roles(machine: Machine) -> set[str]:
    return {row["key_hash"] for row in kezek(machine, "actor list") if row["role"] != "none"}


def invite_unnoticed(admin: Administrator, first: Machine, others: list[Machine], *kinds: str) -> set[str]:
    """Issues invitations that the archives on the OTHERS lack, and returns their keys."""
    for machine in others:
        machine.run("sudo systemctl stop kezek-upkeep.timer")
    demand_following(first, *others)
    before = keys_with_roles(first)
    for kind in kinds:
        admin.type(first, f"sudo kezek-setup invite {kind}")
    return keys_with_roles(first) - before


def admit_browser(admin: Administrator, visitors: Visitors, first: Machine) -> str:
    """Returns the hash of the browser's key."""
    link = printed_link(admin.type(first, "sudo kezek-setup invite administrator"))
    before = keys_with_roles(first)
    demand(visitors.use_browser("accept", link) and visitors.use_browser("write"), "the link made no administrator")
    [key_hash] = keys_with_roles(first) - before
    return key_hash


def unconfirmed_actors(admin: Administrator, machine: Machine) -> list[str]:
    numbers = re.findall(r"^(\d+) .*UNCONFIRMED", admin.type(machine, "sudo kezek-setup keys"), re.MULTILINE)
    demand(bool(numbers) == ("unconfirmed" in admin.check(machine).get("keys", "")), "check and keys disagree")
    return numbers


def end_late_invitations(admin: Administrator, visitors: Visitors) -> None:
    """Two first machines in turn are lost just after they have issued invitations, one of which a browser uses."""
    first, second, third, fourth, backup = (admin.new_machine() for _ in range(5))
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    recovery_file = admin.take_recovery_file(first)
    earlier, later = (admin.type(first, "sudo kezek-setup invite node") for _ in range(2))
    demand("two voters" in earlier and "3 voters" in later, "an open invitation is not counted")
    admin.type(second, printed_command(later))
    demand("another invited node" in admin.type(third, printed_command(earlier)), "both nodes have become portals")
    admin.type(backup, admin.invite(first, "backup"))
    demand("Next," not in admin.type(first, "sudo kezek-setup town"), "a running town is called new")
    kezek(first, f"actor add --role portal --key-hash {PARTNER_KEY}")

    late = invite_unnoticed(admin, first, [second, third, backup], "administrator", "standby", "gateway", "backup")
    late.add(browser := admit_browser(admin, visitors, first))
    admin.type(fourth, admin.invite(first, "node"))
    local = kezek(first, f"actor add --role administrator --territory 1 --key-hash {LOCAL_KEY}")["number"]
    first.destroy()
    admin.mistype(second, "sudo kezek-setup invite node --replaces 1", "kezek-setup take-over")
    for machine in (second, third, backup):
        machine.put(recovery_file, "recovery.txt")
    admin.mistype(backup, TAKE_OVER, "cannot take over")
    demand("recovery.txt" in admin.check(backup).get("keys", ""), "check overlooks the recovery file")
    visitors.outside.point(DOMAIN, second.address)
    output = admin.type(second, f"{TAKE_OVER} && rm recovery.txt")
    demand(not late & keys_with_roles(second) and PARTNER_KEY in keys_with_roles(second), "the wrong keys have roles")
    demand(LOCAL_KEY in output and f"at {fourth.address}:7001 is not in" in output, "a later right is not listed")
    demand(browser in output and "needs a new link" in output, "the takeover does not say who needs a new link")
    demand(unconfirmed_actors(admin, second) == [str(local)], "the wrong keys are unconfirmed")
    admin.type(second, f"sudo kezek-setup keys --confirm {local}")
    admin.type(second, f"sudo kezek-setup retire {first.address} --yes")
    admin.type(fourth, admin.invite(second, "node --no-portal"))
    demand("keys" not in admin.check(second), "check still reports a key")

    browser = admit_browser(admin, visitors, second)
    late = invite_unnoticed(admin, second, [third, fourth, backup], "administrator", "standby")
    admin.check(backup)  # It waits until the mirror has those entries.
    for machine in (second, third, fourth):
        machine.destroy()
    visitors.outside.point(DOMAIN, backup.address)
    output = admin.type(backup, "sudo kezek-setup restore --recovery-file recovery.txt && rm recovery.txt")
    demand(all(key in output for key in late) and not late & keys_with_roles(backup),
           "the restore overlooks an invitation")
    demand(browser in keys_with_roles(backup), "the restore has revoked a browser that the secrets confirm")
    demand("keys" not in admin.check(backup), "check still reports a key")


def take_over_after_an_upgrade(admin: Administrator, visitors: Visitors) -> None:
    """An upgraded plain node takes over in a town of release 0.7.0, and then its own successor does."""
    released = Administrator(admin.town, released_package())
    first, second, third, backup = (released.new_machine() for _ in range(4))
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    recovery_file = admin.take_recovery_file(first)
    for machine, kind in ((second, "node"), (third, "node"), (backup, "backup")):
        admin.type(machine, f"{admin.invite(first, kind)} --no-portal")
    visitors.subscribe(child := visitors.apply())
    admin.replace_package_file(third)
    admin.type(third, "sudo kezek-setup upgrade ./kezek_*.deb --yes")
    upkeep(first)
    demand_following(first, second, third, backup)

    first.destroy()
    visitors.outside.point(DOMAIN, third.address)
    third.put(recovery_file, "recovery.txt")
    demand("Keeping" not in type_with_interruptions(admin, third, TAKE_OVER, 8), "the takeover warns of its own files")
    visitors.demand_duplicate(child)
    fourth = add(admin, third, "node --replaces 1", True)
    demand_following(third, second, fourth, backup)

    third.destroy()
    visitors.outside.point(DOMAIN, fourth.address)
    fourth.put(recovery_file, "recovery.txt")
    admin.answer(fourth, "sudo kezek-setup take-over", ("recovery file", "~/recovery.txt"), ("Continue?", "yes"))
    demand_following(fourth, second, backup)
    addresses = visitors.request(f"applications/{child.application}/addresses", code=child.code)[1]["addresses"]
    demand(len(addresses) == 1, "the notification address is lost")
    demand(roles(fourth).count("portal") == 1, f"a lost gateway still has its rights: {roles(fourth)}")
