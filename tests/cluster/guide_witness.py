#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Types docs/operating/run-a-witness.md on a fresh Debian machine, which thereby becomes the witness of a real gateway.

guide_witness.py [RELEASE]

The machine has no network beyond the test, so its Debian mirror is a local folder. The mirror's testing suite has the
real torchwood, and a newer curl that must not be installed. The test fails if a block of the page was never typed.
"""
from __future__ import annotations

import json
import re
import shutil
import sys

import debian_root
import machines
import stock_witness
from attack import NOT_RUN, Skip, demand
from guide_operator import BLOCK, MANUAL, SECTION
from witnessed_town import WitnessedTown, tree_size

PAGE = (MANUAL / "run-a-witness.md").read_text()
NAME = "gazeta.example.kz"
MIRROR = "srv/mirror"
DECOY_VERSION = "999"
INDEX_MIRROR = f"""
cd {MIRROR}
mkdir -p empty/DEBIAN stable testing
mv torchwood.deb testing
add() {{
    printf '%s: %s\\n' Package $2 Version $3 Architecture all Maintainer a Description a > empty/DEBIAN/control
    dpkg-deb --build empty $1
}}
add stable unused 1
add testing curl {DECOY_VERSION}
index=main/binary-$(dpkg --print-architecture)/Packages
for suite in stable testing; do
    mkdir -p dists/$suite/$(dirname $index)
    dpkg-scanpackages $suite > dists/$suite/$index
    printf 'Label: Debian\\nSuite: %s\\nDate: %s\\nComponents: main\\nSHA256:\\n %s %s %s\\n' $suite "$(date -Ru)" \\
        $(sha256sum < dists/$suite/$index | cut -c -64) $(wc -c < dists/$suite/$index) $index > dists/$suite/Release
done
cd -
echo 'deb file:/{MIRROR} stable main' >> etc/apt/sources.list
echo 'Acquire::AllowInsecureRepositories "true"; APT::Get::AllowUnauthenticated "true";' > etc/apt/apt.conf.d/90mirror
"""


class WitnessOperator:
    def __init__(self, machine: machines.Machine) -> None:
        self.machine = machine
        self.sections = {title: text for _, title, text in SECTION.findall(PAGE)}
        self.typed: set[str] = set()

    def follow(self, title: str, values: dict[str, str] | None = None) -> str:
        """Types the section's block with VALUES in place of its placeholders, and returns the output."""
        [(_, script)] = BLOCK.findall(self.sections[title])
        self.typed.add(title)
        for placeholder, value in (values or {}).items():
            script = script.replace(placeholder, value, 1)
        output = self.machine.run(script)
        print(f"-- {title}\n{script}", *output.splitlines()[-3:], sep="\n", flush=True)
        return output

    def add_ledger(self, town: WitnessedTown) -> None:
        report = town.report()
        self.follow("3. Add the town's ledger", {"ORIGIN": report["origin"], "LOG-KEY": report["log_key"]})

    def sizes(self) -> dict[str, int]:
        logs = map(json.loads, self.follow("4. Send and publish your key").splitlines())
        return {log["origin"]: log["size"] for log in logs}

    def add_to_nginx(self) -> None:
        [location] = re.findall(r"^```nginx\n(.*?)^```$", PAGE, re.MULTILINE | re.DOTALL)
        self.machine.put(f"server {{\nlisten 8080;\n{location}}}\n".encode(), "site.conf")
        self.machine.run("sudo apt install nginx; sudo cp site.conf /etc/nginx/conf.d; sudo systemctl restart nginx")


def cosign_a_new_entry(town: WitnessedTown) -> int:
    """Returns the size of a witnessed tree that has a new entry, after an auditor has verified it."""
    note = town.wait_for_note(town.apply(), {NAME})
    town.verify(note, required=1)
    return tree_size(note)


def main(release: str) -> None:
    package = stock_witness.programs() / "torchwood.deb"
    machines.enter(release)
    with machines.Machines(1, release) as network, WitnessedTown(1) as town:
        machine = network[1]
        (machine.root / MIRROR).mkdir()
        shutil.copy(package, machine.root / MIRROR)
        debian_root.shell(INDEX_MIRROR, machine.root)
        operator = WitnessOperator(machine)
        town.open()

        operator.follow("1. Install the program")
        demand(machine.run("dpkg-query -W -f '${Version}' curl") != DECOY_VERSION, "curl came from the testing suite")
        key = operator.follow("2. Generate a key and start the service", {"NAME": NAME}).splitlines()[-1]
        operator.add_ledger(town)
        town.witnesses = [f"{key} http://{machine.address}:7380"]
        town.open()
        size = cosign_a_new_entry(town)

        machine.reboot()
        demand(operator.sizes()[town.origin] >= size, "the witness forgot the ledger")
        operator.add_to_nginx()
        town.witnesses = [f"{key} http://{machine.address}:8080/witness"]
        town.open()
        cosign_a_new_entry(town)

        old_key = town.report()["log_key"]
        town.generate_log_key()
        town.open()
        town.apply()
        town.wait_for_states("unknown_key")
        operator.follow("When the department replaces its log key",
                        {"ORIGIN": town.origin, "OLD-KEY": old_key, "NEW-KEY": town.report()["log_key"]})
        size = cosign_a_new_entry(town)

        old_origin, town.origin = town.origin, f"{town.origin}/restart-{size}"
        town.open()
        town.wait_for_states("unknown_log")
        operator.add_ledger(town)
        cosign_a_new_entry(town)
        demand(set(operator.sizes()) == {old_origin, town.origin}, "the witness lacks an origin")
        demand(len(operator.typed) == PAGE.count("```sh"), f"only these sections were typed: {operator.typed}")


if __name__ == "__main__":
    try:
        main(sys.argv[1] if len(sys.argv) > 1 else machines.THIS_RELEASE)
    except Skip as reason:
        print(f"guide_witness: not run: {reason}")
        sys.exit(NOT_RUN)
