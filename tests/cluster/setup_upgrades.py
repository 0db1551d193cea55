# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py in which a town of release 58186e3 is upgraded in a careless order, and downgraded."""
from __future__ import annotations

import pathlib
import re
import subprocess
from concurrent import futures

import cluster
from attack import NOT_RUN, Skip, demand
from machines import Machine
from setup_actors import DOMAIN, LONG_S, TOWN, Administrator, Visitors, upkeep

UPGRADE = "sudo kezek-setup upgrade --yes"
INSTALL = "sudo apt install ./new.deb"
DOWNGRADE = f"{UPGRADE} kezek_*.deb"


def released_package() -> str:
    """The first call builds it, which needs the network."""
    built = subprocess.run([pathlib.Path(__file__).resolve().parents[2] / "ops/released", "--package", "58186e3"],
                           stdout=subprocess.PIPE, text=True)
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
    admin.mistype(third, "sudo kezek-setup check", "the node still runs 0.2.0")
    admin.mistype(third, "sudo kezek-setup upgrade", "version 8 of the rules", 2)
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


def downgrade_a_node(admin: Administrator, first: Machine, third: Machine) -> None:
    upkeep(first, third, first, third)
    third.run("sudo test -e /var/lib/kezek-setup/secrets.age\n"
              "sudo sed -i '1a confine-reads = yes' /etc/kezek/kezekd.conf")
    admin.mistype(third, DOWNGRADE, "confine-reads")
    third.run("sudo sed -i /confine-reads/d /etc/kezek/kezekd.conf")
    admin.type(third, DOWNGRADE)
    third.run("sudo kezek-setup upkeep; systemctl is-active kezek-upkeep.timer\n"
              "sudo test ! -e /var/lib/kezek-setup/secrets.age")
    output = first.attempt("sudo kezek-setup check", LONG_S)[1]
    demand(re.search(r"versions.*\(node 3\)[^:]*: no version", output), f"the downgrade is invisible: {output}")


def upgrade_and_downgrade(admin: Administrator, visitors: Visitors) -> None:
    released = Administrator(admin.town, released_package())
    first, second, third, backup = (released.new_machine() for _ in range(4))
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    for machine, kind in ((second, "node"), (third, "node"), (backup, "backup")):
        admin.type(machine, admin.invite(first, kind))
    upkeep(first, backup)
    visitors.subscribe(child := visitors.apply())
    for machine in admin.town:
        machine.put(admin.package, "new.deb")

    keep_the_quorum(admin, second, third)
    admin.mistype(first, f"{INSTALL} && {UPGRADE}", f"would stop the backup at {backup.address}")
    downgrade_a_node(admin, first, third)
    for command in (f"{INSTALL} && {UPGRADE}", DOWNGRADE, f"{INSTALL} && {UPGRADE}"):
        for machine in (backup, first):
            admin.type(machine, command)
        visitors.demand_duplicate(child)
        visitors.subscribe(visitors.apply())

    admin.type(third, f"{INSTALL} && {UPGRADE}")
    cluster.wait_for(lambda: "kezek_rules_version 5" not in first.run("curl -sSf 127.0.0.1:7003/metrics"),
                     what="the new rules")
    upkeep(backup)  # It waits for the latest entry.
    for machine in (first, backup):
        admin.mistype(machine, DOWNGRADE, "no longer possible")
    upkeep(first, second, third, first, second, third, backup)
    demand("ok   versions" in admin.mistype(first, "sudo kezek-setup check", "versions"), "the upgrade is unfinished")

    first.run("dpkg-deb --raw-extract new.deb newer; sed -i '/^Version:/s/$/+1/' newer/DEBIAN/control\n"
              "echo >> newer/etc/kezek/tell; echo '# edited' | sudo tee --append /etc/kezek/tell\n"
              "dpkg-deb --root-owner-group -Znone --build newer")
    demand("Restarted kezekd" in admin.type(first, "sudo kezek-setup upgrade newer.deb"), "the old node still runs")
    first.run("grep edited /etc/kezek/tell")
    admin.mistype(first, "sudo kezek-setup check", "FIX  versions")
    first.run("test -r /usr/share/kezek/kezek_setup/__pycache__/main.*.pyc")
    output = admin.type(first, "sudo apt purge --yes kezek")
    first.run("test ! -e /usr/share/kezek")
    demand("the pseudonym keys" in output and "kezek-setup retire" in output, "the purge does not say what remains")
    demand(":7005" not in first.run("ss -ltn"), "the transfer port is still open")
