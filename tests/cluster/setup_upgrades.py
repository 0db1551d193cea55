# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py in which a town of release 0.7.0 is upgraded in a careless order, and downgraded."""
from __future__ import annotations

import subprocess
from concurrent import futures

from attack import NOT_RUN, ROOT, Skip, demand
from machines import Machine
from setup_actors import DOMAIN, LONG_S, TOWN, Administrator, Child, Visitors, upkeep

UPGRADE = "sudo kezek-setup upgrade --yes"
INSTALL = "sudo apt install ./new.deb"
UPGRADE_TO_NEW = f"{UPGRADE} new.deb"
DOWNGRADE = f"{UPGRADE} kezek_*.deb"
PARTNER_KEY = "5b" * 32


def released_package() -> str:
    """The first call builds it, which needs the network."""
    built = subprocess.run([ROOT / "ops/released", "--package"], stdout=subprocess.PIPE, text=True)
    if built.returncode == NOT_RUN:
        raise Skip("the released commit is not in this clone")
    built.check_returncode()
    return built.stdout.strip()


def last_downtime(machine: Machine) -> list[int]:
    """Returns when the node last began to stop, and when it was ready again. All machines share one clock."""
    return [int(machine.run(f"systemctl show --value --property Active{event}TimestampMonotonic kezekd"))
            for event in ("Exit", "Enter")]


def keep_the_quorum(admin: Administrator, second: Machine, third: Machine) -> None:
    before = last_downtime(third)
    for machine in (second, third):
        demand("restart of kezekd is pending" in machine.run(INSTALL, LONG_S), "apt does not name the restart")
    admin.mistype(third, "sudo kezek-setup check", "the node still runs")
    second.cut()
    admin.mistype(third, UPGRADE, f"{second.address}:7001")
    second.heal()
    demand(last_downtime(third) == before, "a refused upgrade restarted the node")
    third.run("sudo kezek endpoint health --timeout 60")
    with futures.ThreadPoolExecutor(2) as pool:
        outcomes = list(pool.map(lambda machine: machine.attempt(UPGRADE, LONG_S), (second, third)))
    for machine, (code, output) in zip((second, third), outcomes):
        admin.show(machine, UPGRADE, output)
        if code != 0:
            demand("quorum" in output, "an upgrade failed for another reason than the other's restart")
            admin.type(machine, UPGRADE)
    earlier, later = sorted(map(last_downtime, (second, third)))
    demand(0 < earlier[0] < earlier[1] < later[0], f"two nodes were down at once: {earlier}, {later}")
    demand("Restarted" not in admin.type(third, "sudo kezek-setup upgrade"), "a repetition restarted something")


def demand_service(admin: Administrator, visitors: Visitors, child: Child) -> None:
    """Each machine understands what the others send, and both portals serve families."""
    first, second, *others = admin.town
    upkeep(first, second, *others)
    for machine in admin.town:
        demand(admin.check(machine).keys() <= {"versions"}, f"check finds faults on {machine.name}")
    for machine in (second, first):
        visitors.outside.addresses[DOMAIN] = machine.address
        visitors.demand_duplicate(child)
        visitors.subscribe(visitors.apply())


def refuse_an_unknown_option(admin: Administrator, machine: Machine) -> None:
    machine.run("sudo sed -i '1a later-option = yes' /etc/kezek/kezekd.conf")
    admin.mistype(machine, DOWNGRADE, "later-option")
    machine.run("sudo sed -i /later-option/d /etc/kezek/kezekd.conf")


def repack(machine: Machine, name: str, control_edit: str) -> None:
    machine.run(f"dpkg-deb --raw-extract new.deb {name}; sed -i '{control_edit}' {name}/DEBIAN/control\n"
                f"echo >> {name}/etc/kezek/tell; dpkg-deb --root-owner-group -Znone --build {name}")


def upgrade_and_downgrade(admin: Administrator, visitors: Visitors) -> None:
    released = Administrator(admin.town, released_package())
    first, second, third, backup = (released.new_machine() for _ in range(4))
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    for machine, kind in ((second, "node"), (third, "node"), (backup, "backup")):
        admin.type(machine, admin.invite(first, kind))
    visitors.outside.point(DOMAIN, first.address, second.address)
    admin.take_recovery_file(first)
    upkeep(first, backup)
    visitors.subscribe(child := visitors.apply())
    for machine in admin.town:
        machine.put(admin.package, "new.deb")

    second.run("grep -x 'confine-reads = yes' /etc/kezek/kezekd.conf")  # Today's node must accept this obsolete line.
    keep_the_quorum(admin, second, third)
    demand_service(admin, visitors, child)
    refuse_an_unknown_option(admin, second)
    admin.type(second, DOWNGRADE)
    second.run("curl -sf 127.0.0.1:7003/metrics | grep -F 'version=\"0.7.0\"'")
    admin.type(backup, UPGRADE_TO_NEW)  # If this version has new rules, the first machine waits for the backup.
    upkeep(backup)
    admin.type(first, UPGRADE_TO_NEW)
    demand_service(admin, visitors, child)
    for steps in (((backup, DOWNGRADE),), ((backup, UPGRADE_TO_NEW), (first, DOWNGRADE)),
                  ((first, UPGRADE_TO_NEW), (second, UPGRADE_TO_NEW))):
        for machine, command in steps:
            admin.type(machine, command)
        demand_service(admin, visitors, child)
    admin.demand_clean()

    repack(first, "older", "/^Kezek-Rules:/d")
    admin.mistype(first, f"{UPGRADE} older.deb", "the oldest supported version is 0.7.0")
    repack(first, "later", "/^Version:/s/$/+1/; /^Kezek-Rules:/s/$/0/")
    admin.mistype(first, f"{UPGRADE} later.deb", f"would stop the backup at {backup.address}")
    repack(first, "newer", "/^Version:/s/$/+1/")
    first.run("echo '# edited' | sudo tee --append /etc/kezek/tell")
    demand("Restarted kezekd" in admin.type(first, "sudo kezek-setup upgrade newer.deb"), "the old node still runs")
    first.run("grep edited /etc/kezek/tell")
    admin.mistype(first, "sudo kezek-setup check", "FIX  versions")
    first.run("test -r /usr/share/kezek/kezek_setup/__pycache__/main.*.pyc")
    output = admin.type(first, "sudo apt purge --yes kezek")
    first.run("test ! -e /usr/share/kezek")
    demand("the pseudonym keys" in output and "kezek-setup retire" in output, "the purge does not say what remains")
    demand(":7005" not in first.run("ss -ltn"), "the transfer port is still open")
