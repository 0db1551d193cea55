# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py in which a town is restored after the theft of each kind of administrator's key."""
from __future__ import annotations

from attack import demand
from machines import Machine
from setup_actors import Administrator, Child, Visitors, kezek, portal, printed_command, upkeep
from setup_keys import demand_access, hash_of
from setup_recovery import Town
from setup_survival import add

MACHINE_KEY, GATEWAY_KEY = "/var/lib/kezek-setup/key", "/var/lib/kezek-gateway/key"
FILES = f"sudo sha256sum /etc/kezek/*.conf /var/lib/kezek/ledger/data.mdb {MACHINE_KEY} /var/lib/kezek-setup/state.json"
EXTRACT_KEY = """import pathlib; from kezek_setup.parts import recovery
print(recovery.read_administrator_key(pathlib.Path("recovery.txt")).pem.decode(), end="")"""


def actors_of(machine: Machine, key_hash: str) -> list[int]:
    return [row["number"] for row in kezek(machine, "actor list")
            if row["key_hash"] == key_hash and row["role"] != "none"]


def grant(machine: Machine, key: str, options: str) -> int:
    return int(kezek(machine, f"actor add {options} --key-hash {hash_of(machine, key)}")["number"])


def misuse(town: Town, backup: Machine, child: Child, *victims: str) -> None:
    """The holder of stolen.key appoints an accomplice, takes the child's code and place, and revokes the VICTIMS."""
    first = town.first
    first.run("rm -f accomplice.key")
    first.run(f"""kezek --key stolen.key actor add --role administrator --key-hash {hash_of(first, 'accomplice.key')}
        kezek --key accomplice.key secret {child.application} --secret-hash {portal.Code().hash}
        kezek --key accomplice.key withdraw {child.application}""")
    for key_hash in victims:
        first.run(f"kezek --key accomplice.key actor revoke {key_hash}")
        upkeep(first, backup)  # The record of the rights, and the archive, now follow the thief.
    town.admin.check(backup)  # It waits until the mirror has these entries.


def stop(town: Town, backup: Machine) -> str:
    """Returns the command that restores the town."""
    town.first.run("sudo systemctl disable --now kezekd")
    return f"{town.admin.invite(backup, 'restore')} --recovery-file recovery.txt"


def restore(town: Town, backup: Machine, command: str, child: Child) -> str:
    town.first.put(town.recovery_file, "recovery.txt")
    output = town.admin.answer(town.first, command, ("Continue?", "yes"))
    town.first.run("rm recovery.txt")
    town.admin.type(backup, printed_command(output))
    demand(town.visitors.state_of(child) == "waiting", "the thief's withdrawal remains")
    town.addresses_of(child)  # This needs the family's own code.
    for key in ("stolen.key", "accomplice.key"):
        town.first.run(f"rm -rf ~/.config/kezek/known known; test -e {key}")
        demand_access(town.first, key, False)
    return output


def steal_a_persons_key(town: Town, backup: Machine) -> None:
    """Meanwhile the operator has replaced the gateway's key, and revoked a clerk's."""
    admin, first = town.admin, town.first
    thief = grant(first, "stolen.key", "--role administrator")
    grant(first, "deputy.key", "--role administrator")
    clerk = grant(first, "clerk.key", "--role clerk --territory 1")
    child, former = town.visitors.apply(), hash_of(first, GATEWAY_KEY, "sudo")
    kezek(first, f"actor revoke {clerk}")
    kezek(first, f"actor revoke {former}")
    admin.type(first, "sudo kezek-setup town --yes")
    misuse(town, backup, child, hash_of(first, "deputy.key"), hash_of(first, MACHINE_KEY, "sudo"))

    first.run("sudo systemctl stop kezek-upkeep.timer kezek-upkeep")
    command = f"{stop(town, backup)} --to {child.application}"
    first.put(town.recovery_file, "recovery.txt")
    before = first.run(FILES)
    admin.mistype(first, f"{command} --stolen deputy --yes", "actors' numbers", exit_code=2)
    admin.mistype(first, f"{command} --stolen 99 --yes", "no actor 99")
    admin.mistype(first, f"{command} --stolen 1 --yes", "restore on a new one")
    declined = admin.answer(first, f"! {command}", ("Continue?", "no"))
    demand("add --stolen" in " ".join(declined.split()), "the question does not mention a thief")
    demand(first.run(FILES) == before, "a refused restore changed the town")

    output = restore(town, backup, f"{command} --stolen {thief}", child)
    demand(output.count(f"{thief} (administrator), {clerk} (clerk)") == 2 and "no valid code" not in output,
           "the revoked actors are not listed both before and afterwards")
    demand_access(first, "deputy.key", True)
    demand_access(first, "clerk.key", False)
    demand(not actors_of(first, former), "the gateway's former key has its role again")
    first.run("sudo systemctl start kezek-upkeep.timer")
    town.demand_recovery("a person's key was stolen")


def steal_the_recovery_file(town: Town, backup: Machine) -> None:
    """The stolen file is the only one that opens the backup."""
    first, child = town.first, town.visitors.apply()
    first.put(town.recovery_file, "recovery.txt")
    first.run(f"PYTHONPATH=/usr/share/kezek python3 -c '{EXTRACT_KEY}' > stolen.key; rm recovery.txt")
    [thief] = actors_of(first, hash_of(first, "stolen.key"))
    misuse(town, backup, child)
    restore(town, backup, f"{stop(town, backup)} --to {child.application} --stolen {thief}", child)
    town.recovery_file = town.admin.take_recovery_file(first)
    town.demand_recovery("the recovery file was stolen")


def steal_the_machines_key(town: Town, backup: Machine) -> None:
    lost, child = town.first, town.visitors.apply()
    lost.run(f"sudo cat {MACHINE_KEY} > stolen.key")
    thief = actors_of(lost, hash_of(lost, "stolen.key"))[0]
    services = [hash_of(lost, f"/var/lib/kezek-{name}/key", "sudo") for name in ("gateway", "messages")]
    misuse(town, backup, child, hash_of(lost, "deputy.key"))
    keys = lost.copy("tar --create stolen.key accomplice.key", b"")
    command = f"{stop(town, backup)} --to {child.application} --stolen {thief}"
    lost.destroy()
    backup.put(town.recovery_file, "recovery.txt")
    in_place = f"! sudo kezek-setup restore --recovery-file recovery.txt --to {child.application} --stolen {thief}"
    demand(f"revoked: {thief} (administrator)" in town.admin.answer(backup, in_place, ("Continue?", "no")),
           "the backup machine does not list the revoked actors")
    backup.run("rm recovery.txt; systemctl is-active kezek-backup")
    town.first = town.admin.new_machine()
    town.first.copy("tar --extract", keys)
    town.point(town.first)
    restore(town, backup, command, child)
    demand(not any(actors_of(town.first, key_hash) for key_hash in services), "a key of the stolen machine has a role")
    town.demand_recovery("the first machine's key was stolen")


def undo_thefts(admin: Administrator, visitors: Visitors) -> None:
    town = Town(admin, visitors)
    backup = add(admin, town.first, "backup")
    for theft in (steal_a_persons_key, steal_the_recovery_file, steal_the_machines_key):
        theft(town, backup)
