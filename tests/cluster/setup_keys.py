# SPDX-License-Identifier: Apache-2.0
"""The scenario of setup_town.py in which a town of one node loses files, mirrors, and then the keys of keys.md."""
from __future__ import annotations

import re

import cluster
from attack import demand
from guide_keys import HASH, NOT_ALLOWED, PSEUDONYM_KEYS
from machines import Machine
from setup_actors import DOMAIN, WAIT_FOR_GATEWAY, Administrator, Visitors, kezek, upkeep
from setup_recovery import ADDRESSES, SECTIONS, Town, block, declare_a_day_off, lose_files_and_mirrors


def follow(town: Town, title: str, place: str = "operator", **values: str) -> None:
    """The page says to type `sudo kezek` in place of `kezek`."""
    town.admin.type(town.first, re.sub(r"(?m)^kezek ", "sudo kezek ", block(title, place, values)))


def hash_of(machine: Machine, key: str, sudo: str = "") -> str:
    return HASH.findall(machine.run(f"{sudo} kezek --key {key} key show"))[0]


def demand_access(machine: Machine, key: str, expected: bool) -> None:
    code, output = machine.attempt(f"kezek --key {key} territory show 1")
    demand(code == (0 if expected else NOT_ALLOWED), f"with {key}, kezek exits with {code}: {output}")


def replace_peoples_keys(town: Town) -> None:
    first = town.first
    clerk = kezek(first, f"actor add --role clerk --territory 1 --key-hash {hash_of(first, 'clerk.key')}")
    follow(town, "A staff browser", NUMBER=str(clerk["number"]))
    kezek(first, f"actor add --role portal --key-hash {hash_of(first, 'partner.key')}")
    follow(town, "A partner's key", NEW=hash_of(first, "next.key"))
    kezek(first, f"actor revoke {hash_of(first, 'partner.key')}")
    for key in ("stolen.key", "safe.key"):
        kezek(first, f"actor add --role administrator --key-hash {hash_of(first, key)}")
    town.admin.type(first, block("An administrator's or operator's key file", "operator",
                                 {"OLD": hash_of(first, "stolen.key")}))
    for key in ("clerk.key", "partner.key", "stolen.key", "next.key", "~/.config/kezek/key"):
        demand_access(first, key, key in ("next.key", "~/.config/kezek/key"))

    child = town.visitors.apply()
    follow(town, "A family's code", APPLICATION=str(child.application))
    cluster.wait_for(lambda: town.visitors.request(f"applications/{child.application}/addresses",
                                                   code=child.code)[0] == 401, what="the old code to be refused")


def replace_services_keys(town: Town, gateway: Machine, backup: Machine) -> None:
    first, admin = town.first, town.admin
    services = ((first, "gateway"), (first, "messages"), (gateway, "gateway"), (backup, "backup"))
    revoked = {hash_of(machine, f"/var/lib/kezek-{name}/key", "sudo") for machine, name in services}
    for key_hash in revoked:
        kezek(first, f"actor revoke {key_hash}")
    admin.answer(first, "sudo kezek-setup town", ("Continue?", "yes"))
    town.demand_advice(gateway, "services", "invite gateway")
    town.demand_advice(backup, "backup", "invite backup")
    for machine, kind in services[2:]:
        admin.type(machine, admin.invite(first, kind))
    demand({row["role"] for row in kezek(first, "actor list") if row["key_hash"] in revoked} == {"none"},
           "a revoked key has its role again")


def replace_other_secrets(town: Town, gateway: Machine, backup: Machine) -> None:
    first, admin = town.first, town.admin
    shows = {first: f"sudo sha256sum {ADDRESSES}/push-key", gateway: "set -o pipefail; openssl s_client -connect "
             "127.0.0.1:443 2> /dev/null | openssl x509 -noout -pubkey"}
    before = {machine: machine.run(show) for machine, show in shows.items()}
    follow(town, "The push key", "gateway")
    follow(town, "The TLS certificate's key", "gateway", DOMAIN=DOMAIN)
    town.visitors.outside.mail.login = "kezek@kezek.test:new password"
    first.put(town.visitors.outside.mail.login.encode(), "login")
    admin.type(first, "sudo kezek-setup town --mail-login login")

    first.put(town.recovery_file, "old.txt")
    admin.type(first, "sudo kezek-setup renew")
    town.recovery_file = admin.take_recovery_file(first)
    upkeep(first, gateway, backup)
    first.put(backup.copy("sudo sh -c 'cat $(ls /var/lib/kezek-backup/secrets/*.age | tail -1)'", b""), "secrets.age")
    first.run("! age --decrypt --identity old.txt secrets.age > /dev/null; rm old.txt")
    for machine, show in shows.items():
        demand(machine.run(show) != before[machine], f"this has not changed on {machine.name}: {show}")
    town.visitors.subscribe(town.visitors.apply())


def accept_other_pseudonym_keys(town: Town, gateway: Machine) -> None:
    first = town.first
    first.run(f"sudo rm {PSEUDONYM_KEYS}")
    town.demand_advice(first, "keys", "keys.md")
    follow(town, "Generate keys for an imported ledger", "gateway")
    follow(town, "Accept other keys", "gateway")
    follow(town, "Accept other keys")
    first.run(WAIT_FOR_GATEWAY)
    upkeep(first, gateway)
    gateway.run(WAIT_FOR_GATEWAY)
    town.children.append(town.visitors.apply())


def lose_all_administrators(town: Town) -> None:
    """The machine's key, the recovery file and the operator's own keys are gone."""
    first, admin = town.first, town.admin
    first.run("rm safe.key ~/.config/kezek/key; sudo rm /var/lib/kezek-setup/key")
    admin.type(first, "sudo systemctl stop kezekd && sudo kezek snapshot save best --data /var/lib/kezek")
    restore = re.search(r"`(sudo kezek snapshot restore .*) HASH`", SECTIONS["When all administrator keys are lost"])[1]
    key_hash = hash_of(first, "/var/lib/kezek-setup/key", "sudo")
    admin.type(first, block("Restore a cluster from a backup", "together",
                            {"sudo kezek snapshot restore best": f"{restore} {key_hash}", "LABEL": "keys"}))
    town.reconnect(first)
    kezek(first, f"actor add --role operator --key-hash {key_hash}")
    admin.type(first, "sudo kezek-setup renew")
    admin.take_recovery_file(first)


def lose_files_and_keys(admin: Administrator, visitors: Visitors) -> None:
    town = Town(admin, visitors)
    gateway, backup = lose_files_and_mirrors(town)
    declare_a_day_off(town)
    replace_peoples_keys(town)
    replace_services_keys(town, gateway, backup)
    replace_other_secrets(town, gateway, backup)
    town.demand_recovery("keys have leaked")
    accept_other_pseudonym_keys(town, gateway)
    lose_all_administrators(town)
    town.demand_recovery("keys are lost for good")
