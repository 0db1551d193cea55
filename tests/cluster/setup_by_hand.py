# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py for a town that was set up by hand with release 0.7.0."""
from __future__ import annotations

import os
import re

import machines
import setup_witnesses
import stock_witness
from attack import demand
from setup_actors import (DOMAIN, EMAIL, LONG_S, WAIT_FOR_GATEWAY, Administrator, Visitors, let_time_pass,
                          printed_command, upkeep)
from setup_upgrades import PARTNER_KEY, released_package

GRANT = "kezek actor add --role auditor --key-hash"


def set_up_by_hand(first: machines.Machine, backup: machines.Machine, acme_url: str) -> None:
    """Sets up one node, a portal and a backup, and a partner's key for one territory."""
    first.run(f"""
        printf '%s\\n' 'id = 1' 'data = /var/lib/kezek' 'client = {first.address}:7001' 'peer = {first.address}:7002' \\
            'admin = 127.0.0.1:7003' 'cluster-id = {os.urandom(16).hex()}' '[cluster]' '1 = {first.address}:7002' |
            sudo tee /etc/kezek/kezekd.conf
        sudo systemctl start kezekd
        export KEZEK_ENDPOINTS={first.address}:7001
        kezek actor set 1 --role administrator --territory 0 --key-hash "$(kezek key show)"
        kezek actor set 2 --role operator --territory 0 --key-hash "$(kezek key show)"
        kezek territory set 1 --name Қала --utc-offset-minutes 300
        kezek cluster describe > kezek.cluster
        sudo cp kezek.cluster /etc/kezek/cluster.kezek
        sudo cp /etc/kezek/gateway.conf.example /etc/kezek/gateway.conf
        echo 'messages = /run/kezek-messages/socket' | sudo tee -a /etc/kezek/gateway.conf
        sed 's/kezek.example.kz/{DOMAIN}/' /etc/kezek/messages.conf.example | sudo tee /etc/kezek/messages.conf
        printf 'mail-server = smtp://mail.test\\nmail-from = kezek@{DOMAIN}\\n' | sudo tee -a /etc/kezek/messages.conf
        sudo systemctl enable --now kezek-pseudonyms kezek-messages kezek-gateway
        kezek actor set 4 --role portal --territory 0 \\
            --key-hash "$(sudo kezek --key /var/lib/kezek-gateway/key key show)"
        kezek actor set 6 --role auditor --territory 0 \\
            --key-hash "$(sudo kezek --key /var/lib/kezek-messages/key key show)"
        kezek actor set 7 --role portal --territory 1 --key-hash {PARTNER_KEY}
        sudo apt install nginx certbot
        sudo certbot certonly -n --agree-tos -m {EMAIL} --server {acme_url} --webroot -w /var/www/html -d {DOMAIN}
        sudo mkdir /etc/ssl/kezek
        sudo cp /etc/letsencrypt/live/{DOMAIN}/fullchain.pem /etc/ssl/kezek/certificate.pem
        sudo cp /etc/letsencrypt/live/{DOMAIN}/privkey.pem /etc/ssl/kezek/key.pem
        sed s/kezek.example/{DOMAIN}/ /usr/share/doc/kezek/nginx/kezek.conf |
            sudo tee /etc/nginx/sites-enabled/kezek.conf
        sudo systemctl restart nginx
        {WAIT_FOR_GATEWAY}""", LONG_S)
    backup.put(first.get("kezek.cluster"), "kezek.cluster")
    key_hash = backup.run("""sudo cp kezek.cluster /etc/kezek/cluster.kezek; sudo systemctl -q enable --now kezek-backup
        sudo kezek --key /var/lib/kezek-backup/key key show""").strip()
    first.run(f"kezek --cluster-file kezek.cluster actor set 5 --role auditor --territory 0 --key-hash {key_hash}")


def confine_the_services(first: machines.Machine, backup: machines.Machine) -> None:
    """Leaves their keys with roles for only one territory, so that they can no longer mirror the ledger."""
    for number, role, machine, name in ((4, "portal", first, "gateway"), (5, "auditor", backup, "backup"),
                                        (6, "auditor", first, "messages")):
        key_hash = machine.run(f"sudo kezek --key /var/lib/kezek-{name}/key key show").strip()
        first.run(f"kezek --cluster-file kezek.cluster actor set {number} --role {role} --territory 1 "
                  f"--key-hash {key_hash}")


def install_and_grant(admin: Administrator, first: machines.Machine, backup: machines.Machine) -> None:
    """Only the first machine has an administrator's key. As in any upgrade, its node keeps running the old version."""
    for machine in (first, backup):
        admin.replace_package_file(machine)
    output = admin.type(first, "sudo apt install ./kezek_*.deb")
    demand(sorted(re.findall(r"Granted the role auditor to (\S+)", output)) == ["kezek-gateway", "kezek-messages"]
           and f"{GRANT} {PARTNER_KEY}" in output, "the package grants or lists the wrong keys")
    first.run(WAIT_FOR_GATEWAY)
    upgrade = "sudo kezek-setup upgrade ./kezek_*.deb"
    command = f"{GRANT} {backup.run('sudo kezek --key /var/lib/kezek-backup/key key show').strip()}"
    admin.mistype(backup, upgrade, command)  # The released command installs nothing.
    admin.mistype(backup, "sudo apt install ./kezek_*.deb", command, 100)
    admin.mistype(backup, upgrade, command)  # This is already the new command.
    demand(command in admin.check(backup)["reads"], "check overlooks the backup's role")
    admin.type(first, command)
    admin.type(backup, upgrade)


def restore_from_loose_files(admin: Administrator, visitors: Visitors, backup: machines.Machine, copies: bytes,
                             child) -> None:
    """Restores on a new machine from the operator's own copies of the secrets, without any key."""
    new = admin.new_machine()
    new.put(copies, "copies.tar")
    visitors.outside.point(DOMAIN, new.address)
    restore = admin.invite(backup, "restore")
    admin.mistype(new, restore, "--pseudonym-keys", 2)
    output = admin.type(new, f"tar -xf copies.tar && {restore} --pseudonym-keys keys --addresses addresses --domain "
                             f"{DOMAIN} --mail-server mail.test --acme-server {visitors.outside.acme_url}")
    demand("The recovery file is" in output, "the restore wrote no recovery file")
    demand("--log-key FILE" in output and new.attempt("ls /etc/kezek/log-key")[0] != 0, "a log key was made up")
    visitors.demand_duplicate(child)
    addresses = visitors.request(f"applications/{child.application}/addresses", code=child.code)[1]["addresses"]
    masked = f"{child.address[0]}•••@{child.address.split('@')[1]}"
    demand([one["address"] for one in addresses] == [masked], "the notification address is lost")
    new.destroy()


def adopt_a_released_town(admin: Administrator, visitors: Visitors) -> None:
    released = Administrator(admin.town, released_package())
    first, backup = released.new_machine(), released.new_machine()
    visitors.outside.point(DOMAIN, first.address)
    set_up_by_hand(first, backup, visitors.outside.acme_url)
    child = visitors.apply()
    visitors.subscribe(child)
    confine_the_services(first, backup)
    install_and_grant(admin, first, backup)
    configuration = "cat /etc/kezek/*.conf /etc/nginx/sites-enabled/kezek.conf"
    before = first.run(configuration)

    admin.mistype(first, f"sudo kezek-setup town --domain {DOMAIN} --name A --mail-server none", "did not write")
    demand(admin.check(first).keys() - {"holidays"} == {"keys", "backup", "alerts", "versions"},
           "check misjudges the town")
    demand("are not backed up" in admin.check(backup)["backup"], "check accepts a backup without the secrets")
    backup.run("""printf '#!/bin/sh\\necho "$1" >> /root/told\\n' | sudo tee /etc/kezek/tell""")
    backup.run("sudo systemctl stop kezek-backup")
    for _ in range(3):
        upkeep(backup)
        let_time_pass(backup, 3600)
    demand(backup.run("sudo cat /root/told") == "kezek-backup\n", "the operator's own script did not run exactly once")
    backup.run("sudo systemctl start kezek-backup")

    copies = first.copy("sudo tar -c -C /var/lib/kezek-pseudonyms keys -C /var/lib/kezek-messages addresses", b"")
    backup.put(copies, "copies.tar")
    admin.mistype(backup, f"tar -xf copies.tar && sudo kezek-setup restore --pseudonym-keys keys --domain {DOMAIN} "
                          "--mail-server none", "are still running")
    first.cut()
    restore_from_loose_files(admin, visitors, backup, copies, child)
    first.heal()

    admin.type(backup, admin.invite(first, f"backup --email {EMAIL}"))
    recovery_file = admin.take_recovery_file(first)
    second = admin.new_machine()
    admin.type(second, admin.invite(first, "node"))
    admin.answer(first, "sudo kezek-setup upgrade", ("Continue?", "yes"))
    upkeep(first, backup)
    demand(admin.check(first).keys() == {"quorum"}, "check misjudges the town with its new machines")
    demand(first.run(configuration) == before, "kezek-setup changed the operator's configuration")

    with (stock_witness.Witness(visitors.outside.directory, setup_witnesses.NAME) as witness,
          setup_witnesses.behind_https(visitors.outside, witness) as url):
        setup_witnesses.add_to_own_configuration(admin, first, witness, url)
        first.run(f"""sudo mv /etc/kezek/log-key /var/lib/kezek-gateway  # The backup must follow the option.
            sudo sed -i s,/etc/kezek/log-key,/var/lib/kezek-gateway/log-key, /etc/kezek/gateway.conf
            sudo systemctl restart kezek-gateway; {WAIT_FOR_GATEWAY}""")
        upkeep(first, backup)
        first.destroy()
        second.destroy()
        new, output = setup_witnesses.restore(admin, visitors, backup, recovery_file)
        setup_witnesses.demand_cosigning(visitors, new, DOMAIN)
    visitors.demand_duplicate(child)
    admin.type(backup, printed_command(output))
