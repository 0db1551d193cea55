# SPDX-License-Identifier: Apache-2.0
"""The scenarios of setup_town.py for towns that are too old for a rolling upgrade. They build no old commit."""
from __future__ import annotations

import json
import re
import subprocess
import sys

import cluster
from attack import ROOT, demand
from guide_operator import BLOCK, read_sections
from machines import Machine
from setup_actors import DOMAIN, EMAIL, LONG_S, TOWN, Administrator, Child, Visitors, portal, upkeep

sys.path.append(str(ROOT / "tests/released"))
from freeze_machine import frozen_towns  # noqa: E402

STEPS = [script.strip() for _, script in BLOCK.findall(read_sections()["Upgrade with a full stop"])]
DESCRIBE_MACHINE = """dpkg-query --show --showformat '${db:Status-Abbrev} ${Version}\\n' kezek; sudo dpkg --verify kezek
    sudo find /etc/kezek -type f -exec sha256sum {} +; systemctl list-unit-files 'kezek*'
    systemctl show --property Id,ActiveState kezek{d,-gateway,-messages,-pseudonyms,-backup}.service \\
        kezek-{upkeep,verify}.timer kezek-transfer.socket
    systemctl show --property MainPID kezekd"""


def disguise(admin: Administrator, release: str) -> Administrator:
    """Returns an administrator whose package has today's programs, but the version of RELEASE and no preinst."""
    tree = admin.town.directory / f"kezek_{release}"
    subprocess.run(["dpkg-deb", "--raw-extract", admin.package, tree], check=True)
    control, node = tree / "DEBIAN/control", tree / "usr/sbin/kezekd"
    version = re.search(r"^Version: (.*)-\d+$", control.read_text(), re.MULTILINE)[1]
    control.write_text(control.read_text().replace(version, release))
    node.write_bytes(node.read_bytes().replace(version.encode(), release.encode().ljust(len(version))))
    for name in ("preinst", "md5sums"):
        (tree / "DEBIAN" / name).unlink()
    subprocess.run(["dpkg-deb", "-Znone", "--build", tree], check=True)
    return Administrator(admin.town, f"{tree}.deb")


def follow(admin: Administrator, steps: list[str]) -> None:
    for step in steps:
        for machine in admin.town:
            admin.type(machine, step)


def demand_refusal(admin: Administrator, machine: Machine, command: str, units: str) -> None:
    before = machine.run(DESCRIBE_MACHINE)
    code, output = machine.attempt(command, LONG_S)
    admin.show(machine, command, output)
    demand(code != 0 and f"older than 0.7.0: {units}\n" in output, f"the package did not refuse to replace {units}")
    demand(re.findall(r"^ +\d\. (.*)$", output, re.MULTILINE) == STEPS, "the refusal has other steps than the manual")
    after = machine.run(DESCRIBE_MACHINE)
    demand(after.startswith("ii ") and after == before, f"the refusal changed the machine from\n{before}\nto\n{after}")


def upgrade_with_a_full_stop(admin: Administrator, visitors: Visitors) -> None:
    old = disguise(admin, "0.6.0")
    first, second, third, backup = (old.new_machine() for _ in range(4))
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    admin.take_recovery_file(first)
    for machine, kind in ((second, "node"), (third, "node"), (backup, "backup")):
        admin.type(machine, admin.invite(first, kind))
    visitors.subscribe(child := visitors.apply())
    disguise(admin, "0.7.0").replace_package_file(third)
    third.run(STEPS[1], LONG_S)  # The node keeps running its old version.
    for machine in admin.town:
        admin.replace_package_file(machine)

    demand_refusal(admin, backup, STEPS[1], "kezek-backup")
    demand_refusal(admin, first, "sudo kezek-setup upgrade ./kezek_*.deb", "kezekd kezek-gateway kezek-messages")
    demand_refusal(admin, third, STEPS[1], "kezekd")

    follow(admin, STEPS)
    visitors.demand_duplicate(child)
    visitors.subscribe(visitors.apply())
    admin.demand_clean()


def thaw(admin: Administrator, address: str, packed: bytes, preparation: str = "true") -> Machine:
    """Returns a machine with a frozen machine's address and files, whose services are stopped."""
    machine = admin.new_machine()
    machine.renumber(address)
    machine.run(f"sudo systemctl stop kezek-upkeep.timer kezek-upkeep.service; {preparation}", LONG_S)
    machine.copy("sudo tar --extract --directory /; sudo systemctl daemon-reload", packed)
    return machine


def accept_the_clock(machine: Machine) -> bool:
    """The frozen ledger's last entry is over 24 hours old, and the test's clock need not be synchronized."""
    return machine.attempt("sudo kezek clock accept")[0] == 0


def demand_family(visitors: Visitors, expected: dict) -> None:
    child = Child(expected["child"], portal.Code(bytes.fromhex(expected["code"])), expected["application"])
    demand(visitors.state_of(child) == "waiting", "the application has changed")
    visitors.demand_duplicate(child)
    _, shown = visitors.request(f"applications/{child.application}/addresses", code=child.code)
    [address], [former] = shown["addresses"], expected["addresses"]["addresses"]
    demand(shown["push_key"] == expected["addresses"]["push_key"]
           and all(address[name] == former[name] for name in ("address", "language", "way", "confirmed")),
           f"the family's addresses have changed: {shown}")
    visitors.child_count = max(visitors.child_count, child.number)
    visitors.subscribe(visitors.apply())


def upgrade_frozen_town(admin: Administrator, old: Administrator, visitors: Visitors, frozen: dict[str, bytes]) -> None:
    visitors.outside.point(DOMAIN, "10.0.0.1")
    first = thaw(old, "10.0.0.1", frozen["first.tar"], f"""sudo apt install nginx certbot
        sudo certbot certonly --non-interactive --agree-tos --email {EMAIL} --server {visitors.outside.acme_url} \\
            --webroot --webroot-path /var/www/html --domain {DOMAIN}""")
    first.run("sudo systemctl restart nginx kezek-transfer.socket")
    backup = thaw(old, "10.0.0.2", frozen["backup.tar"])
    for machine in admin.town:
        admin.replace_package_file(machine)
    follow(admin, STEPS[:2])
    cluster.wait_for(lambda: accept_the_clock(first), what="the node")
    follow(admin, STEPS[2:])
    demand_family(visitors, json.loads(frozen["expected.json"]))
    upkeep(first, backup, first)
    for machine in admin.town:
        demand(admin.check(machine) == {}, f"check finds faults on {machine.name}")
    for machine in admin.town:
        machine.destroy()


def restore_frozen_backup(admin: Administrator, visitors: Visitors, frozen: dict[str, bytes]) -> None:
    new = admin.new_machine()
    visitors.outside.point(DOMAIN, new.address)
    new.copy("tar --extract var/lib/kezek-backup", frozen["backup.tar"])
    new.put(frozen["recovery.txt"], "recovery.txt")
    restore = "sudo kezek-setup restore var/lib/kezek-backup --recovery-file recovery.txt --yes"
    code, said = new.attempt(restore, LONG_S)
    if code != 0:  # The backup is old, and the test's clock need not be synchronized.
        demand("again with --yes" in said, f"the restore failed: {said}")
        admin.type(new, restore)
    demand_family(visitors, json.loads(frozen["expected.json"]))
    new.destroy()


def thaw_each_release(admin: Administrator, visitors: Visitors) -> None:
    """Upgrades the machines that each release's kezek-setup made, and restores their backup."""
    old, towns = disguise(admin, "0.6.0"), dict(frozen_towns())
    demand(towns, "no archive has the folder machine")
    for commit, frozen in towns.items():
        print(f"-- release {commit}", flush=True)
        upgrade_frozen_town(admin, old, visitors, frozen)
        restore_frozen_backup(admin, visitors, frozen)
