# SPDX-License-Identifier: Apache-2.0
"""An operator who types the code blocks of the manual (docs/operating) on the machines that it names.

The word after ```sh says where a block is typed:

    each, together    on the three nodes' machines, one after the other or at the same time
    leader            on the leader's machine, which thereby becomes the operator's
    operator          on the machine that has the administrator's key
    gateway, backup   on their own machines; `mirrors` means both, and `everywhere` adds the nodes' machines
    service           on the machine of the service whose key is replaced, which is `Operator.service`
    new, lost, moved, left    on the machine of the node that is added, replaced, moved, or the only one left
    town              only in a town that kezek-setup made, so setup_recovery.py types it

HASH in a block stands for the key hash that the previous block printed. Other placeholders are in `Operator.values`.
"""
from __future__ import annotations

import collections
import json
import pathlib
import re
from concurrent import futures

import cluster
from machines import Machine, Machines

MANUAL = pathlib.Path(__file__).resolve().parents[2] / "docs/operating"
PAGES = ("install", "setup", "notifications", "membership", "upgrade", "backup-and-recovery", "recovery-by-hand",
         "keys")
SECTION = re.compile(r"^(?=(###?) (.*?)\n(.*?)(?:^(?:\1|##) |\Z))", re.MULTILINE | re.DOTALL)
BLOCK = re.compile(r"^```sh (?!town$)(\w+)\n(.*?)^```$", re.MULTILINE | re.DOTALL)
NODES, NEW, GATEWAY, BACKUP = (1, 2, 3), 4, 5, 6
PLACES = {"each": NODES, "together": NODES, "new": [NEW], "lost": [2], "moved": [2], "left": [1], "gateway": [GATEWAY],
          "backup": [BACKUP], "mirrors": [GATEWAY, BACKUP], "everywhere": [*NODES, GATEWAY, BACKUP]}
SHOWN_LINES = 6
BLOCK_TIMEOUT_S = 600


def read_sections() -> dict[str, str]:
    """Returns the text under each heading, including its subsections."""
    return {title: text for page in PAGES for _, title, text in SECTION.findall((MANUAL / f"{page}.md").read_text())}


class Operator:
    def __init__(self, town: Machines):
        self.town = town
        self.home = town[1]
        self.gateway, self.backup = town[GATEWAY], town[BACKUP]
        self.service = self.gateway
        self.nodes = self.places("each")
        self.sections = read_sections()
        self.untyped = {block for text in self.sections.values() for block in BLOCK.findall(text)}
        self.untyped -= set(BLOCK.findall(self.sections["Run in several regions"]))  # cities.py types these.
        self.values: dict[str, str] = {}  # what the operator types in place of the manual's examples
        self.answer = ""  # what the operator enters at a prompt
        self.exports: dict[Machine, str] = collections.defaultdict(str)

    def type(self, machine: Machine, script: str) -> str:
        """Runs a script in the machine's shell, which keeps what earlier scripts exported."""
        output = machine.run(f"{self.exports[machine]}{{ {script}\n}} <<< '{self.answer}'", BLOCK_TIMEOUT_S)
        self.exports[machine] += "".join(line.removesuffix(" &&") + "\n" for line in map(str.strip, script.splitlines())
                                         if line.startswith(("export ", "unset ")))
        return output

    def kezek(self, arguments: str):
        """Runs `kezek` on the operator's machine, and returns its parsed output."""
        return json.loads(self.type(self.home, f"kezek {arguments} -o json 2> errors || ! cat errors"))

    def copy(self, name: str, source: Machine, targets: list[Machine]) -> None:
        """Copies a file or directory between home directories, with the user's rights, as `scp -r` would."""
        archive = source.copy(f"tar --create {name}", b"")
        for target in targets:
            if target is not source:
                target.copy(f"sudo rm -rf {name}; tar --extract", archive)

    def status(self, machine: Machine) -> str:
        return machine.run("systemctl show --property StatusText --value kezekd").strip()

    def leader(self) -> Machine:
        """Valid while each node's ID is the number of its machine."""
        found = cluster.wait_for(lambda: re.search(r"^ready: .* the leader is node (\d)", self.status(self.town[1])),
                                 what="node 1 to know a leader")
        return self.town[int(found[1])]

    def wait_for_nodes(self) -> None:
        for machine in self.nodes:
            cluster.wait_for(lambda: self.status(machine).startswith("ready: "), what=f"{machine.name} to serve")

    def places(self, where: str) -> list[Machine]:
        if where == "service":
            return [self.service]
        if where == "leader":
            self.home = self.leader()
        return [self.home] if where in ("leader", "operator") else [self.town[number] for number in PLACES[where]]

    def fill_in(self, machine: Machine, script: str, values: dict[str, str]) -> str:
        script = script.replace("id=1 address=10.0.0.1\n", f"id={machine.number} address={machine.address}\n")
        for example, value in (self.values | values).items():
            script = re.sub(rf"(?<!\w){re.escape(example)}(?!\w)", value, script)
        return script

    def follow(self, title: str, blocks: slice = slice(None), values: dict[str, str] | None = None) -> str:
        """Types the blocks of a section, and returns the output of the last one."""
        chosen = BLOCK.findall(self.sections[title])[blocks]
        assert chosen, f'"{title}" has no such blocks'
        for where, script in chosen:
            self.untyped.discard((where, script))
            typed = [(machine, self.fill_in(machine, script, values or {})) for machine in self.places(where)]
            print(f"-- {title}, on", *(machine.name for machine, _ in typed), f"\n{typed[0][1]}", end="", flush=True)
            with futures.ThreadPoolExecutor(len(typed) if where == "together" else 1) as pool:
                output = list(pool.map(lambda one: self.type(*one), typed))[-1]
            print(*output.splitlines()[-SHOWN_LINES:], sep="\n", flush=True)
            for printed in re.findall(r"^[0-9a-f]{64}$", output, re.MULTILINE):
                self.values["HASH"] = printed
        return output
