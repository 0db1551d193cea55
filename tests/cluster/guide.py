#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Follows the operator's manual (docs/operating) on fresh Debian machines, with the commands of its own code blocks.

guide.py PACKAGE.deb [RELEASE]

guide_operator.py says which block is typed where. Files are copied between machines only where the manual says so.
Between its steps keys are lost, the network is cut, a node loses its disk, and then everything fails that
recovery-by-hand.md has a way back from. The test fails if a block of these pages was never typed.
"""
from __future__ import annotations

import json
import pathlib
import re
import subprocess
import sys

import cluster
import guide_gateway
import guide_keys
import machines
import units
from attack import NOT_RUN, Skip, demand
from guide_operator import BLOCK, Operator, read_sections
from outside import Outside

ROW = re.compile(r"^\| ([^|]+) \| `([^`|]+)` \|$", re.MULTILINE)
LOST, REPLACED = 2, 5  # the IDs of the node that loses its disk, and of the one that takes its place
DATA, PORTAL, BACKUP = "/var/lib/kezek", "/var/lib/kezek-gateway/ledger", "/var/lib/kezek-backup/ledger"
EDIT = "echo | sudo tee --append /etc/kezek/kezekd.conf"
KILL = "sudo systemctl kill --signal KILL kezekd"
MOVE_ASIDE = "Move a node's data aside"
[(_, MOVE_ASIDE_SCRIPT)] = BLOCK.findall(read_sections()[MOVE_ASIDE])


def install(operator: Operator, title: str = "Install three nodes") -> None:
    blocks = [script for _, script in BLOCK.findall(operator.sections[title])]
    copy_before = next(place for place, script in enumerate(blocks) if "/etc/kezek/cluster.kezek" in script)
    operator.follow(title, slice(copy_before))
    operator.copy("kezek.cluster", operator.home, operator.nodes)
    operator.follow(title, slice(copy_before, None))


def set_up_backup(operator: Operator) -> None:
    operator.copy("kezek.cluster", operator.home, [operator.backup])
    operator.follow("Set up continuous backup")
    wait_for_backup(operator, add_town(operator, 1))


def wait_for_backup(operator: Operator, index: int) -> None:
    digest = f"sudo -u kezek-backup kezek-audit digest --data {BACKUP} --at {index}"
    cluster.wait_for(lambda: operator.backup.attempt(digest)[0] == 0, what=f"the backup to have entry {index}")


def add_town(operator: Operator, town: int) -> int:
    """Returns the index of the town's entry, which the portal has too."""
    index = operator.kezek(f"territory set {town} --name Қала --utc-offset-minutes 300 --timeout 60")["index"]
    operator.gateway.run(f"curl -sSf --retry 9 --header 'Kezek-Index: {index}' 127.0.0.1:8080/api/v1/territories")
    return index


def restart_the_nodes(operator: Operator) -> None:
    for machine in operator.nodes:
        machine.run(EDIT)
    demand("Restarted kezekd" in operator.follow("Restart the nodes"), "an edited configuration was not applied")


def save_an_image(operator: Operator) -> None:
    """The restrictions of the node's unit must permit the process that saves state images."""
    machine = operator.nodes[-1]
    machine.run("echo 'image-every = 2' | sudo tee --append /etc/kezek/kezekd.conf; sudo systemctl restart kezekd")
    operator.wait_for_nodes()

    def write_and_read_log() -> list[str]:
        add_town(operator, 1)
        log = machine.run("sudo journalctl _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID kezekd)")
        return re.findall(r"image_(?:saved|failed).*", log)

    events = cluster.wait_for(write_and_read_log, what="a state image")
    demand(all(event.startswith("image_saved") for event in events), f"the running node saved no image: {events}")


def upgrade_and_downgrade(operator: Operator, package: pathlib.Path) -> None:
    """The new package has the same contents and a higher version."""
    subprocess.run(["sh", "-ec", 'dpkg-deb --raw-extract "$0" new; sed -i "/^Version:/s/$/+1/" new/DEBIAN/control\n'
                    "dpkg-deb -Znone --build new", package], cwd=operator.town.directory, check=True)
    for machine in operator.places("everywhere"):
        machine.run("mkdir old; mv kezek_*.deb old")
        machine.put(operator.town.directory / "new.deb", "kezek_new.deb")
    operator.follow("Upgrade a cluster")
    operator.values["kezek_OLD.deb"] = f"old/{package.name}"
    operator.follow("Downgrade")
    operator.follow("Upgrade with a full stop")


def refuse_an_unsafe_restart(operator: Operator) -> None:
    """The new node is down. No installed cluster file lists it, and the restarting machine's key has no role."""
    [(_, block)] = BLOCK.findall(operator.sections["Restart the nodes"])
    [new] = operator.places("new")
    machine = next(one for one in operator.nodes if one is not operator.home)
    show_process = "systemctl show --property MainPID kezekd"
    before = machine.run(show_process)
    new.run("sudo systemctl stop kezekd")
    output = machine.run(f"{EDIT}; ! {block}")
    demand(new.address in output and machine.run(show_process) == before, f"the block missed the new node: {output}")
    new.run("sudo systemctl start kezekd")


def mount_in_place(machine: machines.Machine) -> None:
    """Makes the node's directory look like a disk of its own, until the next boot."""
    machine.run(f"sudo mkdir -m 700 {DATA}/lost+found; sudo mount --bind {DATA} {DATA}")


def change_the_members(operator: Operator) -> None:
    operator.follow("Add a node")
    refuse_an_unsafe_restart(operator)
    operator.follow("Remove a node")
    move_all(operator, "10.0.0", "10.0.1")
    move_all(operator, "10.0.1", "10.0.0")
    move_one(operator)

    lost = operator.town[LOST]
    lost.run(f"sudo systemctl stop kezekd; sudo rm -r {DATA}; sudo systemctl start kezekd || true")
    cluster.wait_for(lambda: re.search(r"replace the node.*--replaces 2", lost.run("sudo journalctl --unit kezekd")),
                     what="the node to say that it must be replaced")
    mount_in_place(lost)
    operator.follow(MOVE_ASIDE)
    operator.follow("Replace a lost node")
    voters = {row["id"] for row in operator.kezek("member list") if row["role"] == "voter"}
    demand(voters == {1, 3, REPLACED}, f"the voters are {voters}")


def renumber(machine: machines.Machine, address: str) -> None:
    machine.run(f"sudo ip address flush dev host0; sudo ip address add {address}/16 dev host0")


def move_one(operator: Operator) -> None:
    """Node 2 moves as in the manual's example, and then back."""
    back = {r"10\.0\.0\.2:/= 10.0.1.2": r"10\\.0\\.1\\.2:/= 10.0.0.2", "2=10.0.1.2": "2=10.0.0.2",
            "10.0.1.2:7001": "10.0.0.2:7001"}
    for address, values in (("10.0.1.2", {}), ("10.0.0.2", back)):
        renumber(operator.town[2], address)
        operator.follow("Change a node's address", values=values)
        operator.wait_for_nodes()


def move_all(operator: Operator, old: str, new: str) -> None:
    for machine in operator.nodes:
        renumber(machine, f"{new}.{machine.number}")
        machine.run(f"sudo sed -i 's/= {old}/= {new}/' /etc/kezek/kezekd.conf\n"
                    "sudo systemctl restart --no-block kezekd")
    operator.follow("Change all addresses at once", values={"10.0.1": new})
    operator.wait_for_nodes()
    operator.copy("kezek.cluster", operator.home, operator.places("everywhere"))
    operator.follow("Reconnect the clients after a restore", slice(1, None))
    add_town(operator, 1)


# ---- When everything fails ----

def cut_the_power(operator: Operator) -> None:
    everywhere = operator.places("everywhere")
    for machine in everywhere:
        machine.power_off()
    for machine in everywhere:
        machine.power_on()
    for machine in everywhere:
        machine.wait_until_up()
    operator.wait_for_nodes()
    guide_gateway.wait_for_portal(operator)


def save(operator: Operator, source: str, machine: machines.Machine) -> dict:
    """Types the table's command for SOURCE, and copies the result to the nodes. Returns the status of that ledger."""
    command = dict(ROW.findall(operator.sections["Choose the ledger to restore"]))[source]
    print(f"-- {source}, on {machine.name}\n{command}", flush=True)
    machine.run("sudo rm -rf best")
    operator.type(machine, command)
    operator.copy("best", machine, operator.nodes)
    return json.loads(machine.run("kezek snapshot status best -o json"))


def go_on(operator: Operator, town: int) -> None:
    """Tells everybody of the new cluster. All towns are there, and the next one can be written."""
    operator.follow("Reconnect the clients after a restore", slice(1))
    operator.copy("kezek.cluster", operator.home, operator.places("everywhere"))
    operator.follow("Reconnect the clients after a restore", slice(1, None))
    guide_gateway.wait_for_portal(operator)
    for number in range(1, town + 1):
        operator.kezek(f"territory show {number}")
    wait_for_backup(operator, add_town(operator, town + 1))


def burn_down(operator: Operator) -> None:
    """Only the snapshot is left, which was carried elsewhere."""
    operator.follow("Take a snapshot")
    operator.gateway.run(f"sudo systemctl stop kezek-gateway; sudo rm -r {PORTAL}")
    for machine in operator.nodes:
        machine.run(f"{KILL}; sudo systemctl stop kezekd; sudo rm -r {DATA}")
    demand(save(operator, "a snapshot", operator.home)["whole"], "the snapshot is not whole")
    operator.follow("Restore a cluster from a backup", values={"LABEL": "fire"})


def put_back(operator: Operator, town: int) -> None:
    """All nodes are as they were before the last town. The portal, the backup and an auditor still know it."""
    for machine in operator.nodes:
        machine.run(f"sudo systemctl kill --signal STOP kezekd; sudo cp -a {DATA} /root/copy\n"
                    "sudo systemctl kill --signal CONT kezekd")
    index = add_town(operator, town)
    operator.type(operator.home, f"kezek-audit follow --data live --cluster-file kezek.cluster --to {index}")
    wait_for_backup(operator, index)
    for machine in operator.nodes:  # killed: leaders that hand over would show the portal newer terms
        machine.run(f"{KILL}; sudo systemctl stop kezekd; sudo rm -r {DATA}; sudo mv /root/copy {DATA}")
    for machine in operator.nodes:  # as at a boot
        machine.run("sudo systemctl start --no-block kezekd")
    operator.wait_for_nodes()
    nodes = save(operator, "a node", operator.nodes[0])
    for source, machine in (("an auditor's mirror", operator.home), ("the continuous backup", operator.backup)):
        demand(save(operator, source, machine)["last_index"] >= index, f"{source} is not whole")
    portal = save(operator, "a gateway", operator.gateway)
    demand(portal["last_index"] >= index and nodes["term"] >= portal["term"], f"nodes: {nodes}, portal: {portal}")

    [(_, script)] = BLOCK.findall(operator.sections["Restore a cluster from a backup"])
    output = operator.nodes[0].run(f'{script.replace("best", "bets")} ! systemctl is-active kezekd')
    demand("bets does not exist" in output, f"a name with a typo was taken: {output}")
    operator.follow("Restore a cluster from a backup", values={"LABEL": "rollback"})
    operator.follow("When all nodes were rolled back")


def add_key(operator: Operator, key: str, role: str) -> dict:
    return operator.kezek(f"actor add --role {role} --key-hash {guide_keys.hash_of(operator, key)}")


def prepare_best(operator: Operator, index: int) -> None:
    """Saves the backup's ledger, once it has entry INDEX."""
    wait_for_backup(operator, index)
    for machine in operator.nodes:
        machine.run("sudo systemctl stop kezekd")
    save(operator, "the continuous backup", operator.backup)


def undo_a_clerks_mistake(operator: Operator, family: guide_gateway.Family) -> None:
    """After the mistake, the clerk is dismissed, and a neighbour's code is replaced because a stranger has it."""
    neighbour = guide_keys.apply_anew(family)
    clerk = add_key(operator, "careless.key", "clerk --territory 1")
    point = add_town(operator, 1)
    operator.kezek(f"withdraw {family.application} --key careless.key")
    operator.kezek(f"actor revoke {clerk['number']}")
    prepare_best(operator, operator.kezek(f"secret {neighbour.application}")["index"])
    said = operator.follow("Restore to an earlier entry by hand",
                           values={"LABEL": "mistake", "INDEX": str(point)})
    demand(f"application {neighbour.application} has no valid code" in said, f"the restore said: {said}")
    operator.follow("When all nodes were rolled back")
    go_on(operator, 3)
    guide_keys.demand_access(operator, "careless.key", False)
    demand(neighbour.subscribe() == 401, "the replaced code works again")
    family.apply(409)


def undo_a_theft(operator: Operator, family: guide_gateway.Family) -> None:
    """The thief appoints a key of its own, which revokes a clerk and the stolen key, and replaces a family's code."""
    clerk = add_key(operator, "honest.key", "clerk --territory 1")
    point = add_town(operator, 1)
    own = guide_keys.hash_of(operator, "~/.config/kezek/key")
    stolen = next(row["number"] for row in operator.kezek("actor list")
                  if (row["key_hash"], row["role"]) == (own, "administrator"))
    add_key(operator, "thief.key", "administrator")
    for number in clerk["number"], stolen:
        operator.kezek(f"actor revoke {number} --key thief.key")
    prepare_best(operator, operator.kezek(f"secret {family.application} --key thief.key")["index"])
    operator.follow("Undo what a stolen administrator's key did",
                    values={"LABEL": "theft", "INDEX": str(point), "ACTOR": str(stolen)})
    operator.follow("When all nodes were rolled back")
    go_on(operator, 3)
    for key, has_access in ("stolen.key", False), ("thief.key", False), ("honest.key", True):
        guide_keys.demand_access(operator, key, has_access)
    family.get_a_mail()


def leave_one(operator: Operator) -> None:
    for machine in operator.nodes[1:]:
        machine.run(f"{KILL}; sudo systemctl stop kezekd")
    operator.follow("When two of three nodes are lost")


def main(package: pathlib.Path, release: str) -> None:
    machines.enter(release)
    with machines.Machines(6, release) as town, Outside(town) as outside:
        for machine in town:
            machine.put(package, package.name)
        operator = Operator(town)
        install(operator)
        family = guide_gateway.set_up(operator, outside)
        set_up_backup(operator)
        guide_keys.replace_all(operator, outside, family, lambda: wait_for_backup(operator, add_town(operator, 1)))
        restart_the_nodes(operator)
        save_an_image(operator)
        upgrade_and_downgrade(operator, package)
        units.wait_for_address(town[2])
        change_the_members(operator)

        cut_the_power(operator)
        burn_down(operator)
        go_on(operator, 1)
        put_back(operator, 3)
        go_on(operator, 3)
        undo_a_clerks_mistake(operator, family)
        undo_a_theft(operator, family)
        leave_one(operator)
        go_on(operator, 4)
        family.apply(409)
        family.get_a_mail()
        demand(not operator.untyped, f"these blocks were never typed: {operator.untyped}")


if __name__ == "__main__":
    try:
        main(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2] if len(sys.argv) > 2 else machines.THIS_RELEASE)
    except Skip as reason:
        print(f"guide: not run: {reason}")
        sys.exit(NOT_RUN)
