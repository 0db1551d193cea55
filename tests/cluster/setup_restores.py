# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py in which a restore is rehearsed, and a town is restored to an earlier entry."""
from __future__ import annotations

import re
import shlex

import cluster
import guide
import setup_witnesses
import stock_witness
from attack import demand
from machines import Machine
from setup_actors import (DOMAIN, LONG_S, TOWN, Administrator, Child, Visitors, kezek, portal, printed_command,
                          set_village_hour, upkeep)

RECOVERY_FILE = "/dev/shm/recovery.txt"
REHEARSE = f"sudo kezek-setup rehearse --recovery-file {RECOVERY_FILE}"
STOLEN_KEY = "5a" * 32


def edit_backup(backup: Machine, script: str) -> None:
    backup.run("sudo PYTHONPATH=/usr/share/kezek python3 -B -c " + shlex.quote(f"""
import os, pathlib
from kezek_setup.backup import archive, store
from kezek_setup.base import paths
from kezek_setup.parts import recovery
newest = store.archives(paths.BACKUP_ARCHIVES)[-1]
{script}"""))


def edit_archive(backup: Machine, path: str, old: str, new: str) -> None:
    """The exchange at the end of a rehearsal fetches the right archive again."""
    edit_backup(backup, f"""
key, path = recovery.Recovery.read(pathlib.Path({RECOVERY_FILE!r})), pathlib.Path({path!r})
stored = archive.decrypt(newest, key)
stored[path] = archive.File(stored[path].content.replace({old.encode()}, {new.encode()}))
newest.write_bytes(archive.encrypt(archive.pack(stored), key.record(path)["recipient"]))""")


def edit_ledger(backup: Machine, old: str, new: str) -> None:
    edit_backup(backup, f"""
import mmap
data = mmap.mmap(os.open(paths.BACKUP_LEDGER / "ledger/data.mdb", os.O_RDWR), 0)
while (at := data.find({old.encode()})) >= 0:
    data[at:at + {len(old.encode())}] = {new.encode()}""")


def has_no_copy(backup: Machine) -> bool:
    return not backup.run("""sudo find /tmp /var/tmp -maxdepth 1 -name '*rehearsal*'
        sudo find /proc /var/lib /run -maxdepth 1 -user kezek-gateway 2>/dev/null || true
        systemctl list-units --all --no-legend 'kezek-rehearsal*'""")


def kill_a_rehearsal(admin: Administrator, backup: Machine, secrets: str) -> None:
    """The archive has wrong pseudonym keys, so the copy keeps waiting for its gateway."""
    with backup.start(f"sudo sh -c 'echo $$; exec {REHEARSE.removeprefix('sudo ')}'") as rehearsal:
        caller = int(rehearsal.stdout.readline())
        demand(any("has written to the copy" in line for line in rehearsal.stdout), "the rehearsal did not start")
        backup.run("sudo systemctl kill --signal STOP kezek-rehearsal")
        inside = "sudo nsenter --net --mount --target $(systemctl show -P MainPID kezek-rehearsal)"
        demand(backup.run(f"{inside} ip -brief link show up | cut -d' ' -f1") == "lo\n", "the copy has a network")
        backup.run(f"{inside} test ! -e /run/systemd/private -a ! -e /var/spool")
        found = backup.run(f"sudo grep -rlE '{secrets}' /var/lib/kezek* /var/tmp /tmp /etc/kezek || true")
        demand(not found and not has_no_copy(backup), f"the copy is missing, or has secrets on the disk: {found}")
        admin.mistype(backup, REHEARSE, "another rehearsal is running")
        backup.run(f"sudo sh -c 'kill -KILL {caller}'; sudo systemctl kill --signal CONT kezek-rehearsal || true")
    cluster.wait_for(lambda: has_no_copy(backup), what="the end of the killed rehearsal's copy")


def fail_rehearsals(admin: Administrator, first: Machine, backup: Machine, child: Child) -> None:
    def demand_failure(message: str, command: str = REHEARSE) -> None:
        upkeep(first)
        admin.mistype(backup, command, message)
        demand(has_no_copy(backup), "a failed rehearsal left its copy")

    backup.run(f"(grep administrator-key {RECOVERY_FILE}; age-keygen) > {RECOVERY_FILE}.other")
    demand_failure("does not open", f"{REHEARSE}.other")
    demand(f"{RECOVERY_FILE} {RECOVERY_FILE}.other" in admin.check(backup)["keys"], "check overlooks a recovery file")
    backup.run(f"rm {RECOVERY_FILE}.other")
    for machine in (first, backup):
        demand("failed at" in admin.check(machine)["backup"], "check does not show the failed rehearsal")
    edit_backup(backup, "newest.write_bytes(newest.read_bytes()[:-1])")
    demand_failure("is corrupted")
    edit_ledger(backup, "Көктал", "Кызтал")
    demand_failure("snapshot save")
    edit_ledger(backup, "Кызтал", "Көктал")
    edit_archive(backup, "/var/lib/kezek-messages/addresses/addresses", child.address, child.address.upper())
    demand_failure("has damaged records")
    keys = "/var/lib/kezek-pseudonyms/keys"
    key = first.run(f"sudo sed -n 's/^22 //p' {keys}").strip()
    edit_archive(backup, keys, key, key[::-1])
    kill_a_rehearsal(admin, backup, f"{key[::-1]}|{child.address}|AGE-SECRET-KEY")
    demand_failure(keys)
    prefix = re.search(r"kezek-recovery-(\w+)", first.run("sudo cat /var/lib/kezek-setup/state.json"))[1]
    [spare] = [row["key_hash"] for row in kezek(first, "actor list") if row["key_hash"].startswith(prefix)]
    kezek(first, f"actor revoke {spare}")
    admin.check(backup)  # It waits until the mirror has that entry.
    demand_failure("has been revoked")


def rehearse(admin: Administrator, visitors: Visitors, first: Machine, backup: Machine) -> None:
    """The archive is older than a withdrawal, so the copy's notifier has a notification to send. The family withdraws,
    because a restored notifier does not announce a withdrawal by staff."""
    visitors.subscribe(child := visitors.apply())
    upkeep(first, backup)
    status, body = visitors.request(f"applications/{child.application}/withdraw", {}, child.code)
    demand(status == 200, f"the withdrawal got {status}: {body}")
    cluster.wait_for(lambda: len(visitors.mails_to(child.address)) == 2, what="the real notification")
    demand("backup" not in admin.check(backup), "a new backup needs fixing")
    output = admin.answer(backup, "sudo kezek-setup rehearse", ("recovery file", RECOVERY_FILE))
    demand("addresses in it: 2" in output and "the same position" in output, "the copy did no work")
    demand(len(visitors.mails_to(child.address)) == 2 and has_no_copy(backup), "the copy wrote to a family, or remains")
    mistake = admin.mistype(backup, "sudo kezek-setup rehearse --recovery-file kezek_*.deb", "nothing was rehearsed")
    demand("Do not leave" not in mistake, "the package is taken for a recovery file")
    for machine in (first, backup):
        lines = machine.attempt("sudo kezek-setup check", LONG_S)[1]
        demand(re.search(r"^ok +backup .* passed at", lines, re.MULTILINE), f"check omits the rehearsal:\n{lines}")


def restore_to_an_entry(admin: Administrator, visitors: Visitors, first: Machine, backup: Machine) -> None:
    """A witness, two further nodes and a further portal have seen the entries that are left out."""
    second, third = admin.new_machine(), admin.new_machine()
    for machine in (second, third):
        admin.type(machine, admin.invite(first, "node"))
    kezek(first, f"actor add --role clerk --territory 1 --key-hash {STOLEN_KEY}")
    kept = visitors.apply()
    kezek(first, f"secret {kept.application} --secret-hash {(replaced := portal.Code()).hash}")
    kezek(first, f"withdraw {kept.application}")
    kezek(first, f"actor revoke {STOLEN_KEY}")
    visitors.subscribe(lost := visitors.apply())
    setup_witnesses.demand_cosigning(visitors, first, DOMAIN)
    admin.type(first, "sudo kezek-setup renew")
    recovery_file = admin.take_recovery_file(first)
    for machine in (first, backup):
        machine.put(recovery_file, RECOVERY_FILE)
    upkeep(first, backup)
    options = f"--recovery-file {RECOVERY_FILE} --to {kept.application}"
    listed = admin.mistype(first, f"{admin.invite(backup, 'restore')} {options}", "the old one is still running")
    demand(re.search(rf"withdraw .*application {kept.application}\b", listed), "the withdrawal is not listed")

    for machine in (first, second, third):
        machine.run("sudo systemctl disable --now kezekd")
    restore = f"{admin.invite(backup, 'restore')} {options}"
    files = "sudo sha256sum /etc/kezek/*.conf /var/lib/kezek-setup/state.json /var/lib/kezek/ledger/data.mdb"
    before = first.run(files)
    admin.answer(first, f"! {restore}", ("Continue?", "no"))
    demand(first.run(files) == before, "a declined restore changed the town")
    output = admin.answer(first, restore, ("Continue?", "yes"))
    demand(" ".join(output.split()).count(f"a new one: {kept.application}.") == 2, "the void code is not listed twice")
    for code in (kept.code, replaced):
        demand(visitors.request(f"applications/{kept.application}/addresses", code=code)[0] == 401, "a code works")
    kezek(first, f"secret {kept.application} --secret-hash {kept.code.hash}")
    cluster.wait_for(lambda: visitors.request(f"applications/{kept.application}/addresses", code=kept.code)[0] == 200)
    demand(visitors.state_of(kept) == "waiting", "the withdrawal was restored")
    demand([row["role"] for row in kezek(first, "actor list") if row["key_hash"] == STOLEN_KEY] == ["none"],
           "a revoked key has its role again")
    cluster.wait_for(lambda: len(visitors.mails_to(lost.address)) == 2, what="the notification of the lost application")
    visitors.demand_duplicate(kept)
    visitors.subscribe(visitors.apply())
    admin.type(backup, printed_command(output))
    backup.run(f"sudo sh -c 'kezek-audit show {lost.application} --data /var/lib/kezek-backup/ledger.before-restore-*'")
    upkeep(first, backup)
    admin.type(backup, REHEARSE)
    for machine in (second, third):
        join = admin.invite(first, "node")
        admin.mistype(machine, join, guide.MOVE_ASIDE)
        admin.type(machine, guide.MOVE_ASIDE_SCRIPT)
        admin.type(machine, join)
    demand("kezek-gateway" in admin.check(second).get("services", ""), "check accepts the outdated portal")
    admin.type(second, admin.invite(first, "gateway"))
    visitors.outside.point(DOMAIN, second.address)
    demand(visitors.state_of(kept) == "waiting", "the further portal still shows the withdrawal")
    visitors.outside.point(DOMAIN, first.address)


def rehearse_and_rewind(admin: Administrator, visitors: Visitors) -> None:
    first, backup = admin.new_machine(), admin.new_machine()
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    set_village_hour(first, 1, 12)
    backup.put(admin.take_recovery_file(first), RECOVERY_FILE)
    visitors.subscribe(child := visitors.apply())
    admin.type(backup, admin.invite(first, "backup"))
    for machine in (first, backup):
        machine.run("sudo systemctl stop kezek-upkeep.timer")
    mirror = backup.run("systemctl show -P MainPID kezek-backup")
    admin.mistype(first, REHEARSE, "not the town's backup")
    rehearse(admin, visitors, first, backup)
    fail_rehearsals(admin, first, backup, child)
    demand(backup.run("systemctl show -P MainPID kezek-backup") == mirror, "a rehearsal stopped the backup")
    with (stock_witness.Witness(visitors.outside.directory, setup_witnesses.NAME) as witness,
          setup_witnesses.behind_https(visitors.outside, witness) as url):
        setup_witnesses.add_to_own_configuration(admin, first, witness, url)
        restore_to_an_entry(admin, visitors, first, backup)
        demand("witness restart" in admin.check(first)["witnesses"], "check does not lead to the restart")
        log = setup_witnesses.printed_log(admin.type(first, "sudo kezek-setup witness restart --yes"))
        witness.add_log(*log)
        setup_witnesses.demand_cosigning(visitors, first, log[0])
        for machine in (first, backup):
            machine.run(f"rm {RECOVERY_FILE}; sudo systemctl start kezek-upkeep.timer")
        admin.demand_clean()
