# SPDX-License-Identifier: Apache-2.0
"""Scenarios of setup_town.py that follow rows of the table in backup-and-recovery.md, with the manual's commands.

Before each step, `check` must name the cause and that step. After each row, a family applies and `check` is clean.
"""
from __future__ import annotations

import concurrent.futures
import datetime
import re

import cluster
import guide
import guide_operator
import machines
from attack import demand
from machines import Machine
from setup_actors import (DOMAIN, LONG_S, TOWN, WAIT_FOR_GATEWAY, Administrator, Child, Visitors, kezek,
                          let_time_pass, printed_command, roles, upkeep)
from setup_survival import TAKE_OVER, add

SECTIONS = guide_operator.read_sections()
BLOCK = re.compile(r"^```sh (\w+)\n(.*?)\n```$", re.MULTILINE | re.DOTALL)
ONE_LEFT, ROLLED_BACK = "When two of three nodes are lost", "When all nodes were rolled back"
RECONNECT = "Reconnect the clients after a restore"
EXCHANGE_COUNT_MAX = 3  # A machine finds a successor, gets its files, and reports that, each in one upkeep.
ADDRESSES = "/var/lib/kezek-messages/addresses"


def block(title: str, place: str, values: dict[str, str] | None = None) -> str:
    """Returns a section's first block for PLACE, with VALUES for its examples."""
    script = next(script for where, script in BLOCK.findall(SECTIONS[title]) if where == place)
    for example, value in (values or {}).items():
        demand(example in script, f'"{title}" no longer has {example}')
        script = re.sub(rf"(?<!\w){re.escape(example)}(?!\w)", value, script)
    return script


class Town:
    """A town of one machine, in which a family has applied and subscribed."""

    def __init__(self, admin: Administrator, visitors: Visitors):
        self.admin, self.visitors, self.first = admin, visitors, admin.new_machine()
        self.point(self.first)
        admin.type(self.first, TOWN)
        self.recovery_file = admin.take_recovery_file(self.first)
        self.children = [visitors.apply()]
        visitors.subscribe(self.children[0])

    def point(self, *portals: Machine) -> None:
        self.visitors.outside.point(DOMAIN, *(machine.address for machine in portals))

    def demand_advice(self, machine: Machine, part: str, *phrases: str) -> str:
        """Waits until a line of `check` has all PHRASES, and returns it."""
        def line() -> str | None:
            faults = self.admin.check(machine)
            demand(not re.search(rf"(If|On) {re.escape(machine.address)}\b.*kezek-setup check", "\n".join(
                faults.values())), "check refers the operator to the machine on which it runs")
            return faults[part] if all(phrase in faults.get(part, "") for phrase in phrases) else None

        return cluster.wait_for(line, what=f"`{part}` on {machine.name} to say {phrases}")

    def demand_recovery(self, row: str) -> None:
        print(f"-- recovered: {row}", flush=True)
        self.first.run(WAIT_FOR_GATEWAY)
        cluster.wait_for(lambda: self.first.attempt("systemctl is-active nginx")[0] == 0, what="nginx")
        self.visitors.demand_duplicate(self.children[-1])
        self.children.append(self.visitors.apply())
        others = [machine for machine in self.admin.town if machine is not self.first]
        for _ in range(EXCHANGE_COUNT_MAX):
            upkeep(self.first, *others)
            with concurrent.futures.ThreadPoolExecutor() as pool:
                faults = list(pool.map(self.admin.check, self.admin.town))
            if not any(faults):
                return
        demand(False, f"check finds faults: {faults}")

    def with_recovery_file(self, command: str) -> str:
        self.first.put(self.recovery_file, "recovery.txt")
        output = self.admin.type(self.first, command)
        self.first.run("rm recovery.txt")
        return output

    def restore(self, backup: Machine) -> str:
        return self.with_recovery_file(f"{self.admin.invite(backup, 'restore')} --recovery-file recovery.txt")

    def take_over(self, survivor: Machine) -> None:
        self.demand_advice(survivor, "machines", "with the recovery file: sudo kezek-setup take-over")
        self.first = survivor
        self.point(survivor)
        self.with_recovery_file(TAKE_OVER)

    def reconnect(self, node: Machine) -> None:
        for machine in (node, list(self.admin.town)[-1]):
            self.demand_advice(machine, "quorum", "cluster.kezek is outdated", f"{node.address}:7001", RECONNECT)
        self.admin.type(node, block(RECONNECT, "town", {"10.0.0.1": node.address}))
        cluster_file = node.get("kezek.cluster")
        for machine in self.admin.town:
            machine.put(cluster_file, "kezek.cluster")
            self.admin.type(machine, block(RECONNECT, "everywhere"))

    def addresses_of(self, child: Child):
        path = f"applications/{child.application}/addresses"
        return cluster.wait_for(lambda: (reply := self.visitors.request(path, code=child.code))[0] == 200 and reply[1],
                                what="the notifier")


def boot(*chosen: Machine) -> None:
    for machine in chosen:
        machine.power_on()
    for machine in chosen:
        machine.wait_until_up()


def cut_the_power(town: Town, nodes: list[Machine], backup: Machine) -> None:
    """The nodes' disks are copied meanwhile, for roll_back()."""
    for machine in (*nodes, backup):
        machine.power_off()
    for machine in nodes:
        machines.host(f"cd {machine.root}; tar --numeric-owner -Scf ../disk.tar etc/kezek var/lib/kezek*")
    boot(*nodes, backup)
    town.demand_recovery("all nodes lost power")


def roll_back(town: Town, nodes: list[Machine], backup: Machine) -> None:
    """The gateways' mirrors are on the nodes' disks, so only the backup is newer."""
    admin = town.admin
    town.visitors.subscribe(subscribed := town.children[-1])
    upkeep(town.first, backup, town.first, backup)
    for machine in nodes:
        machine.power_off()
    for machine in nodes:
        machines.host(f"cd {machine.root}; rm -r etc/kezek var/lib/kezek*; tar --numeric-owner -xf ../disk.tar")
    boot(*nodes)
    town.demand_advice(backup, "backup", ROLLED_BACK)
    upkeep(town.first, backup)
    town.demand_advice(town.first, "backup", ROLLED_BACK)
    for machine in nodes:
        machine.run("sudo systemctl stop kezekd")
    admin.type(backup, dict(guide.ROW.findall(SECTIONS["Choose the ledger to restore"]))["the continuous backup"])
    best = backup.copy("tar --create best", b"")
    for machine in nodes:
        machine.copy("tar --extract", best)
    restore = block("Restore a cluster from a backup", "together", {"LABEL": "rollback"})
    with concurrent.futures.ThreadPoolExecutor() as pool:
        list(pool.map(lambda node: admin.type(node, restore), nodes))
    for machine in admin.town:
        admin.type(machine, block(ROLLED_BACK, "mirrors"))
    town.reconnect(nodes[-1])
    town.demand_recovery("all disks were rolled back")
    date = re.search(r"--date \S+-before-rollback", backup.attempt("sudo kezek-setup check", LONG_S)[1])[0]
    town.first.run(f"sudo systemctl stop kezek-messages; sudo mv {ADDRESSES} {ADDRESSES}.rolled-back")
    town.with_recovery_file(f"{admin.invite(backup, 'restore')} --recovery-file recovery.txt {date}")
    demand(town.addresses_of(subscribed)["addresses"], "the address from after the disks' copy is lost")
    town.demand_recovery("the newer addresses were put back")


def leave_one(town: Town, survivor: Machine, *lost: Machine) -> None:
    for machine in lost:
        machine.power_off()
    town.demand_advice(survivor, "quorum", f"nodes that respond: {survivor.address}:7001", ONE_LEFT)
    options = dict(re.findall(r"^(id|peer) = (.*)", survivor.get("/etc/kezek/kezekd.conf").decode(), re.MULTILINE))
    town.admin.type(survivor, block(ONE_LEFT, "left", {"1=10.0.0.1:7002": "{id}={peer}".format(**options)}))
    town.reconnect(survivor)
    town.point(survivor)
    if town.first in lost:
        town.take_over(survivor)
    town.demand_recovery(f"{len(lost)} lost, and {survivor.name} is left")
    demand(roles(survivor).count("portal") == 1, f"a lost portal still has its rights: {roles(survivor)}")


def reuse(town: Town, machine: Machine) -> None:
    boot(machine)
    town.demand_advice(machine, "quorum", "belongs to the former cluster")
    town.admin.type(machine, guide.MOVE_ASIDE_SCRIPT)
    town.admin.type(machine, town.admin.invite(town.first, "node"))


def erase(town: Town, machine: Machine) -> None:
    """The advice must be right both before and after the machine's first upkeep."""
    boot(machine)
    line = town.demand_advice(machine, "machines", "no longer a member")
    upkeep(machine)
    faults = town.admin.check(machine)
    demand(faults.keys() == {"machines"} and line[-40:] in faults["machines"], "a replaced machine gets other advice")
    town.admin.answer(machine, re.search(r"sudo kezek-setup retire$", line)[0], ("Continue?", "yes"))
    machine.run("sudo test ! -e /var/lib/kezek-pseudonyms/keys -a ! -e /var/lib/kezek/ledger")


def replace_machines(town: Town, second: Machine, third: Machine) -> Machine:
    """The first machine and the third are replaced, and return. The first is reused. Returns the new machine."""
    admin, first = town.admin, town.first
    first.power_off()
    town.take_over(second)
    fourth = add(admin, second, "node --replaces 1", True)
    town.point(second, fourth)
    town.demand_recovery("the first machine is lost")
    erase(town, first)

    third.run("sudo systemctl stop kezekd")
    town.demand_advice(third, "services", "sudo systemctl enable --now kezekd")
    third.power_off()
    line = town.demand_advice(second, "machines", "--replaces")
    admin.type(first, printed_command(admin.type(second, re.search(r"sudo kezek-setup invite node .*", line)[0])))
    town.demand_recovery("another node is lost")
    erase(town, third)
    third.destroy()
    return fourth


def lose_nodes_and_disks(admin: Administrator, visitors: Visitors) -> None:
    """Each recovery must also work in a town that has been through the earlier ones."""
    town = Town(admin, visitors)
    first = town.first
    second, third, backup = add(admin, first, "node", True), add(admin, first, "node"), add(admin, first, "backup")
    town.point(first, second)
    upkeep(first)
    cut_the_power(town, [first, second, third], backup)
    roll_back(town, [first, second, third], backup)
    fourth = replace_machines(town, second, third)
    leave_one(town, second, first, fourth)
    town.restore(backup)  # It must recognize the restored cluster as the town's, and as running.
    reuse(town, fourth)
    upkeep(second, fourth, backup)
    leave_one(town, fourth, second)
    demand(town.addresses_of(town.children[0])["addresses"], "the family's notification address is lost")


def lose_secrets(town: Town, backup: Machine) -> None:
    first = town.first
    show = "sudo sha256sum /var/lib/kezek-pseudonyms/keys /etc/kezek/log-key"
    before = first.run(show), town.addresses_of(town.children[0])
    first.run(f"sudo systemctl stop kezek-messages; sudo rm -r {ADDRESSES}; sudo systemctl start kezek-messages")
    town.addresses_of(town.children[0])
    upkeep(first, backup)
    town.demand_advice(first, "backup", "were lost")
    first.run(f"sudo systemctl stop kezek-messages; sudo mv {ADDRESSES} {ADDRESSES}.new")
    first.run("sudo rm /var/lib/kezek-pseudonyms/keys /etc/kezek/log-key")
    town.restore(backup)
    demand((first.run(show), town.addresses_of(town.children[0])) == before, "other files were put back")
    town.demand_recovery("files were put back")


def delete_the_ledger(town: Town, backup: Machine) -> None:
    """A running node saves its files. A stopped one cannot."""
    first, admin = town.first, town.admin
    first.run("sudo rm -r /var/lib/kezek/ledger")
    town.demand_advice(first, "services", "rescued-1", "can be put back")
    admin.type(first, "sudo cp -a /var/lib/kezek/rescued-1/. /var/lib/kezek && sudo systemctl start kezekd && "
                      "sudo rm -r /var/lib/kezek/rescued-1")
    town.demand_recovery("a running node's files were deleted")
    first.run("sudo systemctl stop kezekd; sudo rm -r /var/lib/kezek/ledger; ! sudo systemctl start kezekd")
    town.demand_advice(first, "services", "invite restore")
    guide.mount_in_place(first)
    admin.type(first, guide.MOVE_ASIDE_SCRIPT)
    output = town.restore(backup)
    town.demand_advice(backup, "quorum", "is outdated", "a new invitation")
    admin.type(backup, printed_command(output))
    town.demand_recovery("a stopped node's files were deleted")


def replace_mirror(town: Town, lost: Machine, kind: str) -> Machine:
    first = town.first
    lost.destroy()
    let_time_pass(first, 600)
    town.demand_advice(first, "machines", f"sudo kezek-setup retire {lost.address} && sudo kezek-setup invite {kind}")
    town.admin.answer(first, f"sudo kezek-setup retire {lost.address}", ("Continue?", "yes"))
    return add(town.admin, first, kind, kind == "gateway")


def lose_files_and_mirrors(town: Town) -> tuple[Machine, Machine]:
    """Returns the further gateway and the backup that the town has in the end."""
    admin, first = town.admin, town.first
    backup = add(admin, first, "backup")
    upkeep(first, backup)
    lose_secrets(town, backup)
    delete_the_ledger(town, backup)

    gateway = add(admin, first, "gateway", True)
    upkeep(first)
    before = roles(first)
    gateway = replace_mirror(town, gateway, "gateway")
    backup = replace_mirror(town, backup, "backup")
    town.point(gateway, first)
    town.demand_recovery("a gateway and the backup are lost")
    demand(roles(first) == before, f"the keys of lost machines still have rights: {roles(first)}")
    return gateway, backup


def declare_a_day_off(town: Town) -> None:
    first = town.first
    example = re.search(r"^kezek local-calendar set 3 \S+ --working false", (
        guide_operator.MANUAL.parent / "using/command-line.md").read_text(), re.MULTILINE)[0]
    offset = datetime.timedelta(minutes=kezek(first, "territory list")[0]["utc_offset_minutes"])
    today = datetime.datetime.now(datetime.timezone(offset)).date()
    town.admin.type(first, "sudo " + re.sub(r"3 \S+", f"1 {today}", example, count=1))
