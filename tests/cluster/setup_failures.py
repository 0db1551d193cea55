# SPDX-License-Identifier: Apache-2.0
"""Scenarios of setup_town.py in which commands are interrupted or mistyped, and in which the backup fails."""
from __future__ import annotations

import concurrent.futures

import cluster
import guide
import machines
from attack import demand
from setup_actors import (DOMAIN, LONG_S, TOWN, WAIT_FOR_GATEWAY, Administrator, Visitors, kezek, let_time_pass,
                          printed_link, roles, upkeep)
from setup_alerts import PROMISE_S, Inbox

HOUR_S = 3600
STALLED = "the backup does not advance"

# Stands in for a program that kezek-setup runs. After the real program has ended, it kills kezek-setup, once for each
# distinct command line that changes something.
KILLER = b"""#!/bin/sh
name=$(basename "$0")
"$(PATH=/usr/bin:/usr/sbin command -v "$name")" "$@"
code=$?
words=$(echo "$name $*" | sed 's/client-[^/]*//g; s/--key-hash .*//')
case $words in
*" add "* | *" set "* | *" promote "* | *" restore "* | *" describe"* | *" revoke "* | *" start "* | *" restart "* | \
*" reload "* | *certonly*)
    if [ "$(cat /proc/$PPID/comm)" = kezek-setup ] && ! grep -qxF "$words" /root/killed; then
        echo "$words" >> /root/killed
        kill -KILL $PPID
    fi
esac
exit $code
"""


def type_with_interruptions(admin: Administrator, machine: machines.Machine, command: str, count_min: int,
                            exit_code: int = 0) -> str:
    """Repeats a command that is killed one step later each time, until it runs to its end."""
    machine.put(KILLER, "killer")
    machine.run("sudo touch /root/killed\n"
                "for name in kezek systemctl certbot; do sudo install killer /usr/local/bin/$name; done")
    for count in range(40):
        code, output = machine.attempt(command, LONG_S)
        if code not in (137, -9):
            break
    admin.show(machine, f"{command}  # after {count} interruptions", output)
    machine.run("sudo rm /usr/local/bin/* /root/killed")
    demand(code == exit_code and count >= count_min, f"the exit code is {code} after {count} interruptions")
    return output


def refuse_wrong_towns(admin: Administrator, visitors: Visitors, first: machines.Machine) -> None:
    admin.mistype(first, "kezek-setup town", "needs root", 2)
    admin.mistype(first, "sudo kezek-setup town", "missing: --domain, --name, --mail-server", 2)
    admin.mistype(first, "sudo kezek-setup check", "not part of a town")
    admin.mistype(first, "sudo kezek-setup invite backup", "not part of a town")
    admin.mistype(first, f"{TOWN} --address 10.0.0.77", "not an address of this machine")
    visitors.outside.mail.stop()
    admin.mistype(first, TOWN, "cannot use the mail server")
    visitors.outside.mail.start()
    first.run("echo 'id = 7' | sudo tee /etc/kezek/kezekd.conf")
    admin.mistype(first, TOWN, "/etc/kezek/kezekd.conf, which kezek-setup did not write")
    demand(first.run("cat /etc/kezek/kezekd.conf; ls /etc/kezek/*.conf") == "id = 7\n/etc/kezek/kezekd.conf\n",
           "a refused command changed the configuration")
    first.run("sudo rm /etc/kezek/kezekd.conf")


def refuse_wrong_invitations(admin: Administrator, first: machines.Machine, other: machines.Machine) -> None:
    before = roles(first)
    join = admin.invite(first, "node")
    link = printed_link(admin.type(first, "sudo kezek-setup invite administrator"))
    admin.mistype(other, join[:-3], "incomplete or mistyped")
    let_time_pass(first, HOUR_S + 60)
    admin.mistype(other, join, "expired")
    let_time_pass(first, 23 * HOUR_S)
    upkeep(first)
    demand(roles(first) == before[1:], f"an expired invitation or {link} still has rights: {roles(first)}")
    demand(":7005" not in first.run("ss -ltn"), "the port is open without an invitation")


def interrupt_and_mistype(admin: Administrator, visitors: Visitors) -> None:
    first, second, third = admin.new_machine(), admin.new_machine(), admin.new_machine()
    refuse_wrong_towns(admin, visitors, first)
    output = type_with_interruptions(admin, first, TOWN, 8, exit_code=1)
    demand("got no certificate" in output, "a domain that leads nowhere is not reported")
    visitors.outside.point(DOMAIN, first.address)
    type_with_interruptions(admin, first, "sudo kezek-setup town", 3)
    child = visitors.apply()
    demand(roles(first) == [*["administrator"] * 3, "auditor", "operator", "portal"], f"the roles are {roles(first)}")
    recovery_file = admin.take_recovery_file(first)
    refuse_wrong_invitations(admin, first, second)
    admin.mistype(first, "kezek actor list", "run `sudo kezek`", 6)

    first.put(recovery_file, "recovery.txt")
    first.run('sudo kezek actor revoke "$(sudo kezek key show)"')
    demand("--key RECOVERY-FILE" in admin.check(first)["keys"], "check misses that the machine's key is revoked")
    admin.type(first, "sudo kezek-setup invite administrator --key recovery.txt")

    first.run("echo '# edited' | sudo tee -a /etc/kezek/messages.conf")
    demand("no more e-mail" in admin.type(first, "sudo kezek-setup town --mail-server none"), "there is no warning")
    first.run("grep -q edited /etc/kezek/messages.conf && ! grep -q mail.test /etc/kezek/messages.conf")

    join = admin.invite(first, "node") + " --no-portal"
    with concurrent.futures.ThreadPoolExecutor(2) as both:
        results = list(both.map(lambda machine: machine.attempt(join, LONG_S), (second, third)))
    demand(sorted(code for code, _ in results) == [0, 1], f"two machines used one invitation at once: {results}")
    voter, loser = (second, third) if results[0][0] == 0 else (third, second)
    demand("two voters" in admin.check(first)["quorum"], "check accepts two voters")
    admin.mistype(voter, TOWN, "already joined a town")
    admin.mistype(voter, "sudo kezek-setup invite node", "no administrator's key")
    type_with_interruptions(admin, loser, admin.invite(first, "node"), 6)
    upkeep(first)
    demand(roles(first).count("portal") == 2, f"a declined portal has rights, or none was set up: {roles(first)}")

    voter.run("sudo systemctl stop kezekd")
    cluster.wait_for(lambda: "not connected" in admin.check(first).get("quorum", ""), what="check to notice a node")
    [lost] = [row["id"] for row in kezek(first, "member list") if not row["connected"]]
    replace = admin.invite(first, f"node --replaces {lost}")
    admin.mistype(voter, replace, "already has a node's data")
    guide.mount_in_place(voter)
    admin.type(voter, guide.MOVE_ASIDE_SCRIPT)
    admin.type(voter, replace)
    demand([row["role"] for row in kezek(first, "member list")] == ["voter"] * 3, "the node was not replaced")

    backup = admin.new_machine()
    join = admin.invite(first, "backup")
    admin.mistype(first, join, "it is still valid")
    type_with_interruptions(admin, backup, join, 1)
    demand("already joined" in admin.type(backup, join), "a repeated join is not recognized")
    for machine in (first, second, third):
        machine.destroy()
    new = admin.new_machine()
    new.put(recovery_file, "recovery.txt")
    new.put(backup.copy("sudo systemctl stop kezek-backup; sudo tar -cC /var/lib kezek-backup", b""), "disk.tar")
    visitors.outside.point(DOMAIN, new.address)
    new.run("tar -xf disk.tar")
    type_with_interruptions(admin, new, "sudo kezek-setup restore kezek-backup --recovery-file recovery.txt", 8)
    visitors.demand_duplicate(child)
    new.reboot()
    new.run(WAIT_FOR_GATEWAY)
    visitors.apply()


def recover(inbox: Inbox, backup: machines.Machine, subject: str = STALLED) -> None:
    backup.run("sudo systemctl restart kezek-backup")
    inbox.expect(f"resolved: {subject}")


def stop_the_backup(admin: Administrator, visitors: Visitors, backup: machines.Machine) -> None:
    inbox = Inbox(admin, visitors)
    backup.run("sudo systemctl stop kezek-backup")
    demand("kezek-backup is not running" in inbox.expect(STALLED), "the alert names no cause")
    recover(inbox, backup)


def fail_the_backup(admin: Administrator, visitors: Visitors) -> None:
    first, backup = admin.new_machine(), admin.new_machine()
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    backup.run("sudo mkdir /var/lib/kezek-backup && sudo mount -t tmpfs -o size=2g tmpfs /var/lib/kezek-backup")
    admin.type(backup, admin.invite(first, "backup"))
    stop_the_backup(admin, visitors, backup)

    inbox, full = Inbox(admin, visitors), f"a disk cannot be written on {backup.name}"
    backup.run("sudo mount -o remount,size=64m /var/lib/kezek-backup")
    backup.run("sudo dd if=/dev/zero of=/var/lib/kezek-backup/filler bs=4k || true")
    visitors.subscribe(visitors.apply())
    demand("No space left" in inbox.expect(full), "the alert does not name the full disk")
    backup.run("""sudo rm /var/lib/kezek-backup/filler; sudo systemctl stop kezek-backup
        sudo cp -a /var/lib/kezek-backup /var/copy
        sudo umount --lazy /var/lib/kezek-backup; sudo mv -T /var/copy /var/lib/kezek-backup""")
    recover(inbox, backup, full)

    # The mirror is paused meanwhile, because it would exit if it noticed that its files are gone.
    backup.run("sudo systemctl kill --signal=STOP kezek-backup")
    backup.run("sudo mv /var/lib/kezek-backup/ledger/ledger /root; ! sudo systemctl start kezek-verify")
    backup.run("sudo mv -T /root/ledger /var/lib/kezek-backup/ledger/ledger")
    backup.run("sudo systemctl kill --signal=CONT kezek-backup")
    demand("verification failed" in inbox.expect(STALLED), "the alert names another cause")
    backup.run("sudo systemctl start kezek-verify")
    recover(inbox, backup)

    lost = f"the machine at {backup.address} does not respond"
    first.run("""printf '#!/bin/sh\\necho "$3" >> /root/told\\n' | sudo tee /etc/kezek/tell""")
    backup.power_off()
    visitors.outside.mail.stop()
    for _ in range(2):
        let_time_pass(first, 600)
        upkeep(first)
    demand(lost in first.run("sudo cat /root/told"), "failed mail does not fall back to the script")
    visitors.outside.mail.start()
    demand("invite backup" in admin.check(first)["machines"], "check misses a dead machine")
    demand("last reported" in inbox.expect(lost), "the alert names another cause")
    backup.power_on()
    backup.wait_until_up()
    recover(inbox, backup, lost)

    first.run("sudo systemctl stop kezek-upkeep.timer")
    cluster.wait_for(inbox.unread, PROMISE_S, what="the alert about the stopped upkeep")
    silent = f"the upkeep at {first.address} has stopped reporting"
    inbox.read(silent)
    first.run("sudo systemctl start kezek-upkeep.timer")
    inbox.expect(f"resolved: {silent}")

    first.power_off()
    demand("invite restore" in inbox.expect(f"the machine at {first.address} does not respond"), "the advice is wrong")

    backup.run("sudo apt install exim4-daemon-light; sudo systemctl start kezek-tell@test", LONG_S)
    demand("failed on" in backup.run("sudo sh -c 'cat /var/mail/*'"), "Exim did not deliver the script's e-mail")


def use_other_certificates(admin: Administrator, visitors: Visitors) -> None:
    """A town behind another proxy gets a further gateway, and later its own certificate."""
    first, second = admin.new_machine(), admin.new_machine()
    town = f"sudo kezek-setup town --domain {DOMAIN} --name=\"-Қала 'A' \\$HOME\" --mail-server none"
    admin.type(first, f"{town} --proxy {second.address}")
    demand(kezek(first, "territory list")[0]["name"] == "-Қала 'A' $HOME", "the town's name was altered")
    second.run(f"curl -sf -H 'Host: {DOMAIN}' -H 'X-Forwarded-For: 192.0.2.7' {first.address}:8081/kk/ >/dev/null")
    first.run("sudo grep -q '^192.0.2.7 ' /var/log/nginx/access.log; ! command -v certbot")
    admin.type(second, admin.invite(first, "gateway"))
    demand("Receipt" in first.run(f"curl -s {second.address}:8081/api/v1/applications/1/addresses"),
           "the further gateway does not forward to the first machine")

    first.run(f"""openssl req -x509 -newkey rsa:2048 -nodes -days 90 -subj /CN={DOMAIN} -keyout own.key -out own.crt
        openssl genpkey -algorithm RSA -out other.key""")
    admin.mistype(first, "sudo kezek-setup town --certificate own.crt --certificate-key other.key", "are not a", 2)
    admin.type(first, "sudo kezek-setup town --certificate own.crt --certificate-key own.key")
    demand("browsers will refuse" in admin.check(first)["certificate"], "check accepts a self-signed certificate")
    upkeep(first, second)
    for machine in (first, second):
        first.run(f"curl -sf --cacert own.crt --resolve {DOMAIN}:443:{machine.address} https://{DOMAIN}/kk/ >/dev/null")
