# SPDX-License-Identifier: Apache-2.0
"""Follows keys.md for guide.py. After each procedure, the old key must be refused and the service must work again."""
from __future__ import annotations

import re
import secrets
from typing import Callable

import cluster
from attack import demand
from guide_gateway import DOMAIN, Family, is_ready, wait_for_portal
from guide_operator import BLOCK, Operator
from outside import Outside

HASH = re.compile(r"^[0-9a-f]{64}$", re.MULTILINE)
UNIT_AND_ROLE = re.compile(r"`(kezek-\w+)` \| `(\w+)`")
NOT_ALLOWED = 6  # the exit code of kezek
GENERATE, GRANT, RESTART, REVOKE = range(4)  # the blocks of "A service's key"
PSEUDONYM_KEYS = "/var/lib/kezek-pseudonyms/keys"


def hash_of(operator: Operator, key: str) -> str:
    """Generates the key file on the operator's machine if it does not exist."""
    return HASH.findall(operator.home.run(f"kezek --key {key} key show"))[0]


def demand_access(operator: Operator, key: str, expected: bool) -> None:
    code, output = operator.home.attempt(f"kezek --key {key} territory show 1")
    demand(code == (0 if expected else NOT_ALLOWED), f"with {key}, kezek exits with {code}: {output}")


def replace_peoples_keys(operator: Operator) -> None:
    operator.values["HASH"] = hash_of(operator, "auditor.key")
    operator.follow("Grant and revoke roles", slice(1))
    demand_access(operator, "auditor.key", True)
    operator.follow("Grant and revoke roles", slice(1, None))
    demand_access(operator, "auditor.key", False)
    operator.follow("See which keys are in use")

    clerk = operator.kezek(f"actor add --role clerk --territory 1 --key-hash {hash_of(operator, 'clerk.key')}")
    operator.follow("A staff browser", values={"NUMBER": str(clerk["number"])})
    demand_access(operator, "clerk.key", False)

    old, new = hash_of(operator, "partner.key"), hash_of(operator, "next-partner.key")
    operator.kezek(f"actor add --role portal --key-hash {old}")
    operator.follow("A partner's key", slice(1), {"NEW": new})
    demand_access(operator, "partner.key", True)
    operator.follow("A partner's key", slice(1, None), {"OLD": old})
    demand_access(operator, "partner.key", False)
    demand_access(operator, "next-partner.key", True)

    operator.home.run("mv ~/.config/kezek/key stolen.key")
    operator.follow("An administrator's or operator's key file", values={"OLD": hash_of(operator, "stolen.key")})
    demand_access(operator, "stolen.key", False)


def replace_services_key(operator: Operator, unit: str, check: Callable[[], object], has_leaked: bool) -> None:
    """CHECK uses the service. In a planned replacement, the service must work after every step."""
    title = "A service's key"
    operator.home.put(operator.service.copy(f"sudo cat /var/lib/{unit}/key", b""), "stolen.key")
    operator.home.run("chmod 600 stolen.key")
    demand_access(operator, "stolen.key", True)
    values = {"UNIT": unit, "ROLE": dict(UNIT_AND_ROLE.findall(operator.sections[title]))[unit],
              "OLD": hash_of(operator, "stolen.key")}
    for step in (REVOKE, GENERATE, GRANT, RESTART) if has_leaked else (GENERATE, GRANT, RESTART, REVOKE):
        output = operator.follow(title, slice(step, step + 1), values)
        if step == GENERATE:
            old, values["NEW"] = HASH.findall(output)
            demand(old == values["OLD"], f"the first hash is not the old key's: {output}")
            _, restart = BLOCK.findall(operator.sections[title])[RESTART]
            code, output = operator.service.attempt(operator.fill_in(operator.service, restart, values))
            demand(code == NOT_ALLOWED, f"the restart with a key that has no role exits with {code}: {output}")
        if step == RESTART and unit == "kezek-gateway":
            wait_for_portal(operator)
        if step == RESTART or not has_leaked:
            check()
    demand_access(operator, "stolen.key", False)


def replace_services_keys(operator: Operator, family: Family, check_backup: Callable[[], None]) -> None:
    services = ((operator.gateway, "kezek-gateway", lambda: apply_anew(family)),
                (operator.gateway, "kezek-messages", lambda: apply_anew(family).get_a_mail()),
                (operator.backup, "kezek-backup", check_backup))
    for operator.service, unit, check in services:
        for has_leaked in False, True:
            replace_services_key(operator, unit, check, has_leaked)


def apply_anew(neighbour: Family) -> Family:
    family = Family(neighbour.outside)
    family.apply(201)
    return family


def replace_other_secrets(operator: Operator, outside: Outside, family: Family) -> None:
    def demand_change(title: str, show: str, **values: str) -> None:
        cluster.wait_for(lambda: operator.gateway.attempt(show)[0] == 0, what=f"{title} to exist")
        old = operator.gateway.run(show)
        operator.follow(title, values=values)
        cluster.wait_for(lambda: (new := operator.gateway.attempt(show))[0] == 0 and new[1] != old,
                         what=f"{title} to change")

    operator.gateway.run("echo 'push-services = push.test' | sudo tee -a /etc/kezek/messages.conf\n"
                         "sudo systemctl restart kezek-messages")
    demand_change("The push key", "sudo sha256sum /var/lib/kezek-messages/addresses/push-key")
    demand_change("The TLS certificate's key", f"set -o pipefail; openssl s_client -connect {DOMAIN}:443 2> /dev/null"
                  " | openssl x509 -noout -pubkey", DOMAIN=DOMAIN)

    outside.mail.login = operator.answer = f"kezek:{secrets.token_hex(8)}"
    operator.follow("The mail login", values={"nano": "tee"})
    careless = apply_anew(family)
    careless.get_a_mail()

    operator.follow("A family's code", values={"APPLICATION": str(careless.application)})
    cluster.wait_for(lambda: careless.subscribe() == 401, what="the old code to be refused")


def raise_pseudonym_rate(operator: Operator, family: Family) -> None:
    for blocks, is_raised in (slice(1), True), (slice(1, None), False):
        operator.follow("Large imports", blocks)
        command = operator.gateway.run("cat /proc/$(systemctl show -P MainPID kezek-pseudonyms)/cmdline")
        demand(("--pseudonym-rate" in command) == is_raised, f"the pseudonym server runs as: {command!r}")
        wait_for_portal(operator)
        apply_anew(family)


def wait_for_refusal(operator: Operator, family: Family) -> None:
    cluster.wait_for(lambda: not is_ready(operator), what="the gateway to notice its keys")
    family.apply(503)


def accept_installed_keys(operator: Operator, family: Family) -> None:
    wait_for_refusal(operator, family)
    operator.follow("Accept other keys", slice(1))
    operator.copy("fingerprint", operator.gateway, [operator.home])
    operator.follow("Accept other keys", slice(1, None))
    wait_for_portal(operator)


def lose_pseudonym_keys(operator: Operator, family: Family) -> None:
    """First there is a copy. Then there is none, and new keys are accepted until the original ones turn up."""
    operator.gateway.run(f"sudo cat {PSEUDONYM_KEYS} > keys; sudo rm {PSEUDONYM_KEYS}")
    wait_for_refusal(operator, family)
    reason = operator.follow("When the gateway is not ready", slice(1))
    demand(PSEUDONYM_KEYS in reason, f"the gateway does not name the file: {reason}")
    operator.follow("When the gateway is not ready", slice(1, None))
    wait_for_portal(operator)
    family.apply(409)

    operator.gateway.run(f"sudo rm {PSEUDONYM_KEYS}")
    wait_for_refusal(operator, family)
    operator.follow("Generate keys for an imported ledger")
    accept_installed_keys(operator, family)
    apply_anew(family)
    operator.follow("When the gateway is not ready", slice(1, None))
    accept_installed_keys(operator, family)
    family.apply(409)

    operator.follow("Retire a year's key")
    operator.gateway.run("sudo systemctl restart kezek-pseudonyms kezek-gateway")
    wait_for_portal(operator)
    family.apply(409)


def replace_all(operator: Operator, outside: Outside, family: Family, check_backup: Callable[[], None]) -> None:
    """FAMILY has applied. CHECK_BACKUP writes an entry and waits until the backup has it."""
    replace_peoples_keys(operator)
    replace_services_keys(operator, family, check_backup)
    replace_other_secrets(operator, outside, family)
    raise_pseudonym_rate(operator, family)
    lose_pseudonym_keys(operator, family)
