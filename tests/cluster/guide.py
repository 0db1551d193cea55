#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Follows the operator's guide (docs/operating) on real Debian machines, with the commands of its own code blocks.

guide.py PACKAGE.deb

The word behind ```sh says where a block is typed: on `each` of three machines, or on all `together`; on the `leader`'s, the
`new`, the `lost` or the `left` one; where the `operator` is. Between the guide's steps the network is cut and healed, a node loses its
disk, and then everything fails that backup-and-recovery.md has a way back from.
"""
from __future__ import annotations

import json
import pathlib
import re
import shutil
import sys
from concurrent import futures

import cluster
import machines
import units
from attack import NOT_RUN, Skip, demand

GUIDE = sorted((pathlib.Path(__file__).resolve().parents[2] / "docs/operating").glob("*.md"))
BLOCK = re.compile(r"^```sh (\w+)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
ROW = re.compile(r"^\| ([^|]+) \| `([^`|]+)` \|$", re.MULTILINE)
COUNT, NEW, LOST = 3, 4, 2
REPLACED = 5  # the number of the node that takes the lost one's place
DATA, PORTAL, BACKUP = "/var/lib/kezek", "/var/lib/kezek-gateway/ledger", "/var/lib/kezek-backup/ledger"
SHOWN = 8  # the last lines of what a block prints


class Operator:
    """Types the guide's blocks, and keeps what was exported or unset as one shell would."""

    def __init__(self, all_machines: machines.Machines):
        self.machines = all_machines
        self.sections = dict(re.findall(r"^## (.*?)\n(.*?)(?=^## |\Z)", "\n".join(page.read_text() for page in GUIDE),
                                        re.MULTILINE | re.DOTALL))
        self.exports = ""

    def type(self, machine: machines.Machine, script: str) -> str:
        said = machine.run(f'sudo() {{ "$@"; }}; {self.exports}\n{script}')
        self.exports += "".join(line.removesuffix(" &&") + "\n" for line in map(str.strip, script.splitlines())
                                if line.startswith(("export ", "unset ")))
        return said

    def kezek(self, words: str) -> str:
        return self.type(self.machines[1], f"kezek {words}")

    def status(self, machine: machines.Machine) -> str:
        return machine.run("systemctl show --property StatusText --value kezekd").strip()

    def leader(self) -> machines.Machine:
        """The machine that `systemctl status kezekd` names. A node's number is that of its machine at first."""
        said = cluster.wait_for(lambda: re.search(r"^ready: .* the leader is node ([1-9])", self.status(self.machines[1])),
                                what="node 1 to know a leader")
        return self.machines[int(said[1])]

    def wait_ready(self, *numbers: int) -> None:
        for number in numbers:
            cluster.wait_for(lambda: self.status(self.machines[number]).startswith("ready: "), what=f"machine {number} to serve")

    def places(self, where: str) -> list[machines.Machine]:
        if where in ("each", "together"):
            return [self.machines[number] for number in range(1, COUNT + 1)]
        return [{"leader": self.leader, "new": lambda: self.machines[NEW], "lost": lambda: self.machines[LOST],
                 "left": lambda: self.machines[1], "operator": lambda: self.machines[1]}[where]()]

    def own(self, machine: machines.Machine, script: str) -> str:
        """The block as it is typed on a machine, with its own number and address."""
        return re.sub(r"^id=1 address=10\.0\.0\.1$", f"id={machine.number} address={machine.address}", script,
                      flags=re.MULTILINE)

    def follow(self, title: str) -> None:
        """Types every block of a section."""
        for where, script in BLOCK.findall(self.sections[title]):
            typed = [(machine, self.own(machine, script)) for machine in self.places(where)]
            print(*(f"-- {title}, machine {machine.number}\n{own}" for machine, own in typed), sep="", end="", flush=True)
            with futures.ThreadPoolExecutor(len(typed) if where == "together" else 1) as hands:
                for said in hands.map(lambda one: self.type(*one), typed):
                    print(*said.splitlines()[-SHOWN:], sep="\n", flush=True)

    def save(self, left: str) -> dict:
        """Types what the table says of a ledger that is LEFT. Returns: what that ledger ends with."""
        command = dict(ROW.findall(self.sections["Choose the ledger to restore"]))[left]
        print(f"-- {left}\n{command}", flush=True)
        self.machines[1].run("! mountpoint --quiet best || umount best; rm -rf best")
        self.type(self.machines[1], command)
        ends_with = json.loads(self.kezek("snapshot status best -o json"))
        for machine in self.places("each"):  # whose home is one folder: each gets a copy of its own
            machine.run("rm -rf /root/best; cp -r best /root; mount --bind /root/best best")
        return ends_with


def cut_and_heal(operator: Operator) -> None:
    """The others go on without a leader that is cut off, and it follows them afterwards."""
    leader = operator.leader()
    others = [machine for machine in operator.places("each") if machine is not leader]
    leader.cut()
    operator.type(others[0], "kezek territory set 1 --name Қала --utc-offset-minutes 300 --timeout 60")
    cluster.wait_for(lambda: operator.status(leader).startswith("no leader"), what="the old leader to say that it is alone")
    leader.heal()
    operator.wait_ready(1, 2, 3)


def wait_for_portal(machine: machines.Machine) -> None:
    cluster.wait_for(lambda: "ready" in machine.run("curl --silent http://127.0.0.1:8080/readyz || true").split(),
                     what="the portal to serve")
    demand("<html" in machine.run("curl --silent http://127.0.0.1:8080/kk/"), "the portal has no pages")


def lose_a_disk(operator: Operator) -> None:
    lost = operator.machines[LOST]
    operator.type(lost, "systemctl stop kezekd; rm -rf /var/lib/kezek; systemctl start kezekd || true")
    said = cluster.wait_for(lambda: re.search(r"halted .*--replaces 2", lost.run("journalctl --unit kezekd --no-pager")),
                            what="the node to say that it must be replaced")
    print(said[0])


# ---- When everything fails ----

def cut_the_power(operator: Operator) -> None:
    for machine in operator.places("each"):
        machine.run("systemctl kill --signal KILL kezekd")
    operator.wait_ready(1, 2, 3)


def go_on(operator: Operator, town: int) -> None:
    """Tells everybody of the new cluster, in a new shell. All towns are there, and the next one can be written."""
    operator.exports = ""
    operator.follow("Reconnect the clients after a restore")
    wait_for_portal(operator.machines[1])
    for number in range(1, town + 1):
        operator.kezek(f"territory show {number}")
    add_town(operator, town + 1)


def add_town(operator: Operator, town: int) -> int:
    """Returns: the town's entry, which the portal has too."""
    index = json.loads(operator.kezek(f"territory set {town} --name Қала --utc-offset-minutes 300 -o json"))["index"]
    operator.machines[1].run(f"curl --silent --fail --header 'Kezek-Index: {index}' http://127.0.0.1:8080/api/v1/territories")
    return index


def burn_down(operator: Operator) -> None:
    """Only the snapshot is left, which was carried elsewhere."""
    operator.machines[1].run(f"systemctl stop kezek-gateway; rm -r {PORTAL}")
    for machine in operator.places("each"):
        machine.run(f"systemctl kill --signal KILL kezekd; systemctl stop kezekd; rm -r {DATA}")
    demand(operator.save("a snapshot")["whole"], "the snapshot is not whole")
    operator.follow("Restore a cluster from a backup")


def put_back(operator: Operator, town: int) -> None:
    """All nodes are as they were before the last town. The portal, the backup and an auditor still know it."""
    operator.follow("Set up continuous backup")
    for machine in operator.places("each"):
        machine.run(f"systemctl kill --signal STOP kezekd; cp -a {DATA} /root/copy; systemctl kill --signal CONT kezekd")
    index = add_town(operator, town)
    operator.type(operator.machines[1], f"""
        kezek-audit follow --data live --cluster-file kezek.cluster --to {index}
        until kezek-audit digest --data {BACKUP} --at {index}; do sleep 0.2; done""")
    for machine in operator.places("each"):  # killed: leaders that hand over would show the portal newer terms
        machine.run(f"systemctl kill --signal KILL kezekd; systemctl stop kezekd; rm -r {DATA}; mv /root/copy {DATA}")
    for machine in operator.places("each"):  # as at a boot
        machine.run("systemctl start --no-block kezekd")
    operator.wait_ready(1, 2, 3)
    nodes = operator.save("a node")
    for copy in ("an auditor's mirror", "the continuous backup"):
        demand(operator.save(copy)["last_index"] >= index, f"{copy} is not whole")
    portal = operator.save("a gateway")
    demand(portal["last_index"] >= index and nodes["term"] >= portal["term"], f"the nodes have {nodes}, the portal {portal}")

    [(_, script)] = BLOCK.findall(operator.sections["Restore a cluster from a backup"])
    said = operator.machines[1].run(f'sudo() {{ "$@"; }}; {script.replace("best", "bets")} ! systemctl is-active kezekd')
    demand("bets holds no ledger" in said, f"a name with a typo was taken: {said}")
    operator.follow("Restore a cluster from a backup")


def leave_one(operator: Operator) -> None:
    for machine in operator.places("each")[1:]:
        machine.run("systemctl kill --signal KILL kezekd; systemctl stop kezekd")
    operator.follow("When two of three nodes are lost")


def move_all(operator: Operator) -> None:
    """To other addresses, as membership.md says: into each kezekd.conf, and then into the ledger."""
    numbers = {1: 1, LOST: REPLACED, 3: 3}  # machine → node
    roster = "\\n".join(f"{node} = 10.0.1.{number}:7002" for number, node in numbers.items())
    for machine in operator.places("each"):
        machine.run(f"""ip addr flush dev host0; ip addr add 10.0.1.{machine.number}/24 dev host0
            sed -i -E -e 's/^(client|peer) = 10.0.0/\\1 = 10.0.1/' -e '/^(join|\\[cluster]|[0-9])/d' /etc/kezek/kezekd.conf
            printf '[cluster]\\n{roster}\\n' >> /etc/kezek/kezekd.conf
            systemctl restart --no-block kezekd""")
    operator.sections = {title: text.replace("10.0.0.", "10.0.1.") for title, text in operator.sections.items()}
    operator.exports += "export KEZEK_ENDPOINTS=10.0.1.1:7001,10.0.1.2:7001,10.0.1.3:7001\n"
    for number, node in numbers.items():
        operator.kezek(f"member update {node}=10.0.1.{number}:7002 --client 10.0.1.{number}:7001 --timeout 60")
    operator.wait_ready(1, 2, 3)


def main(package: str) -> None:
    machines.enter()
    with machines.Machines(4) as all_machines:
        shutil.copy(package, all_machines.home)
        operator = Operator(all_machines)
        operator.follow("Install three nodes")
        operator.follow("Start the gateway")
        wait_for_portal(all_machines[1])
        cut_and_heal(operator)
        operator.follow("Restart the nodes")
        operator.follow("Upgrade a cluster")
        units.wait_for_address(all_machines[2])
        operator.follow("Set up continuous backup")
        units.fail_to_verify(all_machines[1])
        all_machines[NEW].run("apt-get install --quiet ./kezek_*.deb")
        operator.follow("Add a node")
        operator.follow("Remove a node")
        lose_a_disk(operator)
        operator.follow("Replace a lost node")
        voters = {row["id"] for row in json.loads(operator.kezek("member list -o json")) if row["role"] == "voter"}
        demand(voters == {1, 3, REPLACED}, f"the voters are {voters}")

        cut_the_power(operator)
        operator.follow("Take a snapshot")
        burn_down(operator)
        go_on(operator, 1)
        put_back(operator, 3)
        go_on(operator, 3)
        demand(all_machines[1].run("systemctl is-active kezek-backup || true").strip() != "inactive", "the backup stays stopped")
        move_all(operator)
        leave_one(operator)
        go_on(operator, 4)


if __name__ == "__main__":
    try:
        main(sys.argv[1])
    except Skip as reason:
        print(f"guide: not run: {reason}")
        sys.exit(NOT_RUN)
