# SPDX-License-Identifier: Apache-2.0
"""Scenarios of setup_town.py in which changes of a town are mistyped, declined, interrupted and repeated."""
from __future__ import annotations

import concurrent.futures
import re

import cluster
from attack import demand
from machines import OUTSIDE, Machine
from setup_actors import DOMAIN, LONG_S, TOWN, WAIT_FOR_GATEWAY, Administrator, Visitors, kezek, roles, upkeep
from setup_failures import KILLER
from setup_second_year import NEW_DOMAIN

CONFIGURATION = "sudo sh -c 'cat /etc/kezek/*.conf /etc/nginx/sites-enabled/kezek.conf'"
RENAME = f"sudo kezek-setup town --domain {NEW_DOMAIN}"


def fail_to_change_the_domain(admin: Administrator, visitors: Visitors, first: Machine) -> None:
    before = first.run(CONFIGURATION)
    admin.mistype(first, RENAME, "has no DNS record")
    visitors.outside.point(NEW_DOMAIN, OUTSIDE)
    admin.mistype(first, f"{RENAME} --name Ақсу", "is as it was")
    visitors.outside.point(NEW_DOMAIN, first.address)
    admin.answer(first, f"! {RENAME}", ("Continue?", "maybe"), ("Continue?", "no"))
    demand("renamed" in admin.answer(first, "! sudo kezek-setup town --name Ақсу", ("Continue?", "no")), "no warning")
    demand(first.run(CONFIGURATION) == before and kezek(first, "territory list")[0]["name"] == "Көктал",
           "a failed or declined change has changed the town")
    first.put(KILLER, "killer")
    first.run(f"sudo touch /root/killed; sudo install killer /usr/local/bin/certbot; ! {RENAME}", LONG_S)
    upkeep(first)
    demand(first.run(CONFIGURATION) == before, "the upkeep has not undone an interrupted change")
    first.run(f"sudo rm /usr/local/bin/certbot; {WAIT_FOR_GATEWAY}")
    visitors.subscribe(visitors.apply())


def use_a_proxy(admin: Administrator, visitors: Visitors, first: Machine) -> None:
    for port in 1, 25:
        admin.mistype(first, f"sudo kezek-setup town --outbound-proxy {OUTSIDE}:{port}", "Nothing was changed")
    output = admin.answer(first, f"sudo kezek-setup town --outbound-proxy http://kezek@{visitors.outside.proxy} "
                                 "--mail-per-day 500", ("Password", "s@cret"))
    demand("cret" not in output and "--mail-per-day 500" in output, "the output does not name just the changes")
    (tunnels := visitors.outside.tunnels).clear()
    first.run("sudo grep -q 's%40cret' /etc/kezek/gateway.conf")
    first.run("! grep -rs 's%40cret' /etc/kezek /etc/systemd | grep .; systemctl show certbot | grep certbot.env")
    demand("outbound" not in admin.check(first) and "fcm.googleapis.com" in tunnels, "check avoids the proxy")
    first.run("sudo systemctl stop kezek-upkeep.timer kezek-upkeep; sudo sed -i '1i renew_before_expiry = 10 years' "
              f"/etc/letsencrypt/renewal/{DOMAIN}.conf")
    tunnels.clear()
    first.run("sudo systemctl start certbot", LONG_S)
    demand("acme.test" in tunnels, "the renewal avoids the proxy")
    first.run("sudo systemctl start kezek-upkeep.timer")


def replace_revoked_keys(admin: Administrator, visitors: Visitors, first: Machine) -> None:
    revoked = {actor["key_hash"] for actor in kezek(first, "actor list") if actor["role"] in ("portal", "auditor")}
    for key_hash in revoked:
        kezek(first, f"actor revoke {key_hash}")
    output = admin.type(first, "sudo kezek-setup town --mail-per-minute 60")
    demand({actor["role"] for actor in kezek(first, "actor list") if actor["key_hash"] in revoked} == {"none"},
           "a change has given a revoked key its role again")
    demand(output.count("has no role") == 2, "the new keys are not announced")
    visitors.subscribe(visitors.apply())


def change_the_settings(admin: Administrator, visitors: Visitors) -> None:
    first, outside = admin.new_machine(), visitors.outside
    outside.point(DOMAIN, first.address)
    admin.mistype(first, f"{TOWN} --domain kezk.test", "add --domain")
    admin.answer(first, "sudo kezek-setup town", ("[kezk.test]", DOMAIN))
    first.run("! sudo grep -r kezk.test /etc/kezek /etc/nginx /var/lib/kezek-setup/log-options kezek-recovery-*")

    first.run("echo '# edited' | sudo tee -a /etc/kezek/messages.conf")
    fail_to_change_the_domain(admin, visitors, first)
    replace_revoked_keys(admin, visitors, first)
    use_a_proxy(admin, visitors, first)

    kezek(first, "territory set 2 --name Ақсу --utc-offset-minutes 300")
    admin.mistype(first, "sudo kezek-setup invite administrator --territory 3", "there is no territory 3")
    admin.answer(first, "sudo kezek-setup invite administrator --territory 2",
                 ("Link", "https://kezek.test/kk/staff"), ("Link", visitors.register_device("administrator")),
                 ("Continue?", "yes"))
    demand(visitors.use_browser("write") and kezek(first, "actor list")[-1]["territory"] == 2, "the scope is wrong")

    for _ in range(2):
        admin.type(first, RENAME)
    demand(all(outside.https(name, "/kk/")[0] == 200 for name in (DOMAIN, NEW_DOMAIN)), "a name is not served")
    options = first.run("sudo cat /etc/kezek/messages.conf")
    demand(all(line in options for line in ("# edited", f"https://{NEW_DOMAIN}", f"kezek@{DOMAIN}", "day = 500")),
           f"messages.conf is wrong:\n{options}")
    outside.point(DOMAIN, None)
    [drop] = re.findall(r"sudo kezek-setup town --drop-domain .*", admin.check(first)["certificate"])
    admin.mistype(first, drop, "missing: --yes", 2)
    admin.mistype(first, f"{drop} --yes --name Ақсу", "separate commands", 2)
    before = first.run(f"sudo ln -s /bin/false /usr/local/bin/certbot; {CONFIGURATION}")
    admin.mistype(first, f"{drop} --yes", "is as it was")
    demand(first.run(f"sudo rm /usr/local/bin/certbot; {CONFIGURATION}") == before, "a failed drop has left a change")
    admin.type(first, f"{drop} --yes")
    first.run("sudo certbot renew --force-renewal --no-random-sleep-on-renew", LONG_S)
    demand("certificate" not in admin.check(first), "the certificate is wrong without the former name")


def retire(admin: Administrator, machine: Machine, options: str = "") -> None:
    admin.type(machine, f"sudo kezek-setup retire --yes {options}")
    left = machine.run("sudo find /var/lib /etc -path '*/kezek*' -type f "
                       "! -path '*/dpkg/*' ! -path '*/systemd/*' ! -name '*.example' ! -name tell "
                       "! -path '*/needrestart/*'")
    demand(not left, f"these files remain:\n{left}")
    demand("has no data" in admin.type(machine, "sudo kezek-setup retire"), "a second retirement finds something")


def move_the_only_node(admin: Administrator, visitors: Visitors, first: Machine, backup: Machine) -> None:
    first.renumber("10.0.0.101")
    first.reboot()
    visitors.outside.point(DOMAIN, first.address)
    demand("kezek-setup move" in admin.check(first)["services"], "check does not recognize the new address")
    admin.mistype(first, "sudo kezek-setup move 10.0.0.1=10.0.0.77", "does not have the address")
    [line] = re.findall(r"sudo kezek-setup move \S+", admin.type(first, "sudo kezek-setup move"))
    visitors.subscribe(visitors.apply())
    backup.renumber("10.0.0.102")
    admin.type(backup, line)
    demand("already" in admin.type(backup, line), "a repeated move is not recognized")
    admin.demand_clean()


def change_the_machines(admin: Administrator, visitors: Visitors) -> None:
    first, backup = admin.new_machine(), admin.new_machine()
    visitors.outside.point(DOMAIN, first.address)
    admin.type(first, TOWN)
    admin.take_recovery_file(first)
    admin.type(backup, admin.invite(first, "backup"))
    move_the_only_node(admin, visitors, first, backup)

    second, third = admin.new_machine(), admin.new_machine()
    admin.type(second, f"sudo kezek-setup town --domain wrong.test --name Қате --mail-server none --proxy {OUTSIDE}")
    admin.mistype(second, "sudo kezek-setup retire --yes", "last copy")
    retire(admin, second, "--last-copy")
    earlier, later = admin.invite(first, "node"), admin.invite(first, "node")
    second.run("sudo ip rule add sport 7002 blackhole")
    admin.mistype(second, later, "7002")
    demand(len(kezek(first, "member list")) == 1, "a failed join has left a member")
    second.run("sudo ip rule delete sport 7002 blackhole")
    with concurrent.futures.ThreadPoolExecutor(2) as both:
        list(both.map(admin.type, (second, third), (later, f"{earlier} --no-portal")))
    admin.demand_clean()

    moves = {machine: f"{machine.address}=10.0.0.{200 + machine.number}" for machine in (first, second, third)}
    for machine, move in moves.items():
        machine.renumber(move.partition("=")[2])
    visitors.outside.point(DOMAIN, first.address)
    for machine in admin.town:
        admin.type(machine, f"sudo kezek-setup move {' '.join(moves.values())}")
    admin.demand_clean()
    visitors.apply()

    third.renumber("10.0.0.44")
    admin.type(first, re.findall(r"sudo kezek-setup move \S+", admin.type(third, "sudo kezek-setup move"))[0])
    admin.demand_clean()

    admin.mistype(first, "sudo kezek-setup retire --yes --last-copy", "take-over")
    for machine in (backup, second):
        remove = f"sudo kezek-setup retire {machine.address}"
        admin.mistype(machine, "sudo kezek-setup retire --yes --last-copy", remove)
    third.run("sudo systemctl stop kezekd")
    cluster.wait_for(lambda: not all(row["connected"] for row in kezek(first, "member list")), what="a stopped node")
    admin.mistype(first, f"{remove} --yes", "no quorum")
    third.run("sudo systemctl start kezekd")
    cluster.wait_for(lambda: all(row["connected"] for row in kezek(first, "member list")), what="the node")
    for machine in (second, backup):
        admin.type(first, f"sudo kezek-setup retire {machine.address} --yes")
        retire(admin, machine)
    demand(roles(first).count("portal") == 1 and second.address not in first.run("cat /etc/nginx/sites-enabled/*"),
           "the town still uses the retired portal")
    visitors.apply()
