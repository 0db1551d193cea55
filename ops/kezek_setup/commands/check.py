# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup check`: one line for each part of the town, and what to type for each that is wrong.

It judges by the services and their configuration, so it also works on machines that were set up by hand.
"""
import argparse
import contextlib
import datetime
import shutil
import time
from collections.abc import Callable
from dataclasses import dataclass, field
from pathlib import Path

from kezek_setup.backup import links, store
from kezek_setup.base import paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import (cluster, confinement, history, holidays, log_identity, mail, node, portal, recovery, web,
                               witnesses)

SUMMARY = "Check each part of the town, and say how to fix what is wrong."
USAGE = "[--key FILE]"
DESCRIPTION = """\
Checks this machine and the cluster, and changes nothing. It exits with 1 if anything needs fixing.
The town's first machine knows the most; run it on the other machines for their own services."""

FREE_BYTES_MIN = 1 << 30
CLOCK_DIFFERENCE_MAX_MS = 5000
CERTIFICATE_DAYS_MIN = 14


def add_options(parser: argparse.ArgumentParser) -> None:
    parser.add_argument("--key", metavar="FILE", type=Path, help="Key with which to read the cluster (default: one of "
                                                                 "this machine's, or ~/.config/kezek/key).")


@dataclass
class Finding:
    status: str  # ok, FIX, or - if the part is not on this machine
    text: str
    advice: list[str] = field(default_factory=list)


def wrong(text: str, *advice: str) -> Finding:
    return Finding("FIX", text, list(advice))


ELSEWHERE = Finding("-", "not on this machine")
UNREACHABLE = Finding("-", "cannot be checked without the cluster")


@dataclass
class Machine:
    state: State
    client: cluster.Cluster | None
    responding: list[str]  # The addresses of the nodes that respond.
    has_quorum: bool = False

    @property
    def cluster(self) -> cluster.Cluster:
        if self.client is None:
            raise Failure(cluster.NO_KEY)
        return self.client


def expected_units() -> list[str]:
    configured = {node.UNIT: paths.NODE_CONFIG, portal.PSEUDONYMS: paths.GATEWAY_CONFIG,
                  portal.GATEWAY: paths.GATEWAY_CONFIG, portal.NOTIFIER: paths.NOTIFIER_CONFIG,
                  web.UNIT: paths.NGINX_SITE}
    return [unit for unit, path in configured.items() if path.exists()]


def check_services(machine: Machine) -> Finding:
    units = [*expected_units(), *([store.UNIT] if store.is_backup(machine.state) else []), "kezek-upkeep.timer"]
    if machine.state.unfinished:
        return wrong("a restore has not finished", "Run the same `sudo kezek-setup restore` again.")
    stopped = [unit for unit in units if not system.is_active(unit) or not system.is_enabled(unit)]
    if stopped:
        return wrong(f"not running, or not started at boot: {', '.join(stopped)}",
                     f"sudo systemctl enable --now {' '.join(stopped)}",
                     f"If that does not help: sudo journalctl -e {' '.join(f'-u {unit}' for unit in stopped)}")
    if portal.GATEWAY in units and (page := portal.status_page("/readyz"))[0] != 200:
        if machine.responding and paths.GATEWAY_KEY.exists():
            key = cluster.Key.read(paths.GATEWAY_KEY)
            with cluster.connect(key) as gateway:
                if gateway.refuses_key():
                    return wrong("the gateway's key has no role", "Unless that key has leaked, on the first machine: "
                                 f"sudo kezek actor add --role portal --key-hash {key.hash}")
        return wrong(f"the gateway is not ready: {page[1]}", f"sudo journalctl -e -u {portal.GATEWAY}")
    if portal.NOTIFIER in units and portal.metric("notifier_up") == 0:
        return wrong("the notifier does not respond", f"sudo systemctl restart {portal.NOTIFIER}")
    if portal.GATEWAY in units and portal.metric("population_register_up") == 0:
        return wrong("the population register did not answer the last check, so applications are accepted unchecked",
                     f"sudo journalctl -u {portal.GATEWAY} --grep population_register")
    for guest in machine.state.guests:
        if guest.kind == "gateway" and guest.machine_id and (problem := links.problem_of(guest)):
            return wrong(problem, "Run `sudo kezek-setup check` there, or invite it again.",
                         f"If it is gone for good: {cluster.typed_command()} actor revoke {guest.key_hash}")
    return Finding("ok", f"{', '.join(units[:-1])} running")


def check_quorum(machine: Machine) -> Finding:
    machine.has_quorum = bool(machine.responding) and system.attempt(*machine.cluster.command, "territory", "list",
                                                                     "--timeout", "5").returncode == 0
    if not machine.has_quorum:
        responding = ", ".join(machine.responding) or "none"
        return wrong(f"the cluster has no quorum, so nothing can be written; nodes that respond: {responding}",
                     "On each node's machine: sudo systemctl start kezekd",
                     f"If they are lost, see {paths.MANUAL}/backup-and-recovery.md")
    members = machine.cluster.rows("member", "list")
    for row in members:
        if not row["connected"]:
            return wrong(f"node {row['id']} at {row['peer']} is not connected", "There: sudo systemctl start kezekd",
                         f"If it is lost, on the first machine: sudo kezek-setup invite node --replaces {row['id']}")
    for row in machine.cluster.rows_despite_failure("endpoint", "health"):
        if not row["healthy"]:
            return wrong(f"{row['endpoint']}: {row['trouble']}", "There: sudo kezek-setup check")
    voter_count = sum(row["role"] == "voter" for row in members)
    if voter_count == 2:
        return wrong(node.describe_tolerance(voter_count), "On the first machine: sudo kezek-setup invite node")
    return Finding("ok", node.describe_tolerance(voter_count))


def check_clocks(machine: Machine) -> Finding:
    if not machine.responding:
        return UNREACHABLE
    clocks = machine.cluster.rows_despite_failure("clock", "show")
    if not clocks:
        raise Failure("no node reports its clock")
    members = [row for row in clocks[0]["members"] if row["clock"] is not None]
    advice = "sudo apt install systemd-timesyncd && sudo timedatectl set-ntp true"
    if clocks[0]["trouble"]:
        return wrong(clocks[0]["trouble"], f"On each node: {advice}", f"Then: {cluster.typed_command()} clock show")
    now_ms = time.time() * 1000
    for row in members:
        if abs(row["clock"] - now_ms) > CLOCK_DIFFERENCE_MAX_MS:
            return wrong(f"the clocks of node {row['id']} and this machine differ by "
                         f"{abs(row['clock'] - now_ms) / 1000:.0f} s", f"On both: {advice}")
    drifting = [str(row["id"]) for row in members if not row["synchronized"]]
    if drifting:
        return wrong(f"not synchronized with a time server: node {', '.join(drifting)}", f"There: {advice}")
    return Finding("ok", "the nodes' clocks are synchronized")


def check_disks(machine: Machine) -> Finding:
    directories = [path for path in (paths.NODE_DATA, paths.GATEWAY_KEY.parent, paths.NOTIFIER_KEY.parent, paths.BACKUP)
                   if path.exists()]
    free, directory = min((shutil.disk_usage(path).free, path) for path in directories or [paths.CONFIG])
    text = f"{free / (1 << 30):.1f} GiB free for {directory}"
    if free < FREE_BYTES_MIN:
        return wrong(f"only {text}", "sudo apt clean && sudo journalctl --vacuum-size=100M",
                     "Then enlarge the disk. Delete nothing in Kezek's directories.")
    return Finding("ok", text)


def check_certificate(machine: Machine) -> Finding:
    site, answers = web.Site.installed(), machine.state.answers
    if site.proxy or (not paths.NGINX_SITE.exists() and not answers):
        return Finding("-", "your proxy provides it") if site.proxy else ELSEWHERE
    if answers and "certificate" not in answers and not site.uses_certbot:
        return wrong("certbot has no certificate yet, so none will be renewed",
                     f"Once {answers['domain']} leads to this machine: sudo kezek-setup town")
    advice = ("Run `sudo kezek-setup check` on the first machine, which supplies it." if machine.state.link else
              "sudo certbot renew && sudo systemctl reload nginx" if site.uses_certbot else
              f"Replace {site.certificate} and its key, then: sudo systemctl reload nginx")
    try:
        expiry = web.served_certificate_expiry(site.domain)
    except Failure as error:
        return wrong(str(error), advice)
    text = f"{site.domain}, valid until {system.format_time(expiry)}"
    if site.uses_certbot and not system.is_active("certbot.timer"):
        return wrong(f"{text}, but nothing renews it", "sudo systemctl enable --now certbot.timer")
    return Finding("ok", text) if expiry - time.time() > CERTIFICATE_DAYS_MIN * 86400 else wrong(text, advice)


def check_keys(machine: Machine) -> Finding:
    facts = []
    if paths.GATEWAY_CONFIG.exists():
        if portal.metric("current") != 1:
            return Finding("-", "cannot be checked until the gateway has the current ledger")
        if portal.metric("pseudonyms_ready") != 1:
            return wrong(f"the pseudonym keys are not in use: {portal.status_page('/readyz')[1]}",
                         f"See {paths.MANUAL}/pseudonym-keys.md")
        facts.append("the pseudonym keys match the cluster's fingerprint")
    if (path := recovery.path_on_this_machine(machine.state)) is not None:
        return wrong("the recovery file is still on this machine", f"Copy it to the safe, then: rm {path}")
    if not machine.responding:
        return UNREACHABLE
    actors = machine.cluster.rows("actor", "list", "--local")
    administrators = {row["key_hash"] for row in actors if cluster.is_administrator([row], row["key_hash"])}
    if machine.state.recovery and cluster.Key.read(paths.MACHINE_KEY).hash not in administrators:
        return wrong("this machine's key is no longer an administrator's",
                     "sudo kezek-setup invite administrator --key RECOVERY-FILE")
    if machine.state.recovery and machine.state.recovery.get("key_hash") not in administrators:
        return wrong("the key in the recovery file has been revoked", "sudo kezek-setup renew")
    if len(administrators) < 2:
        return wrong("only one key is an administrator's, so losing it means a restore",
                     "sudo kezek-setup invite administrator")
    return Finding("ok", "; ".join([*facts, "`sudo kezek-setup keys` lists who has access"]))


def check_mail(machine: Machine) -> Finding:
    advice = ("sudo kezek-setup town --mail-server HOST[:PORT] [--mail-login FILE]" if machine.state.answers else
              f"Edit {paths.NOTIFIER_CONFIG}, then: sudo systemctl restart {portal.NOTIFIER}")
    try:
        server = mail.MailServer.of_notifier()
        if server is None:
            return Finding("-", "families get no e-mail") if paths.NOTIFIER_CONFIG.exists() else ELSEWHERE
        server.probe()
    except Failure as error:
        return wrong(str(error), f"Check that server. To use another one: {advice}")
    return Finding("ok", f"{server.url} accepts mail from {server.sender}")


def check_own_backup(machine: Machine) -> Finding:
    if not machine.responding:
        return wrong(f"no node responds; this backup has {store.describe_content()}",
                     "If the town's machines are lost: sudo kezek-setup invite restore")
    if problem := store.mirror_problem():
        return wrong(problem, f"sudo systemctl restart {store.UNIT}")
    if not machine.state.link:
        return wrong("the ledger is current, but the pseudonym keys and families' addresses are not backed up",
                     "On the machine of the town's first gateway: sudo kezek-setup invite backup")
    success = links.last_success()
    if success is None or time.time() - success > links.SILENCE_S:
        return wrong("the ledger is current, but the secrets have not been copied in the last minutes",
                     "Run `sudo kezek-setup upkeep` here, and `sudo kezek-setup check` on the first machine.",
                     "If the town was restored, run `sudo kezek-setup invite backup` there.")
    return Finding("ok", f"it has {store.describe_content()}")


def check_backup(machine: Machine) -> Finding:
    if store.is_backup(machine.state) and not paths.GATEWAY_CONFIG.exists():
        return check_own_backup(machine)
    if not paths.GATEWAY_CONFIG.exists() or machine.state.link:
        return Finding("-", "the town's first machine watches it")
    reports = {guest.key_hash: report for guest in machine.state.guests
               if guest.kind == "backup" and (report := links.latest_report(guest)) is not None}
    if not reports:
        return wrong("no backup has the pseudonym keys and families' addresses, so they are lost with this machine",
                     "sudo kezek-setup invite backup")
    for guest in machine.state.guests:
        if guest.key_hash in reports and (problem := links.problem_of(guest)):
            return wrong(problem, "There: sudo kezek-setup check",
                         f"If it is gone for good: {cluster.typed_command()} actor revoke {guest.key_hash}")
    text = "; ".join(f"{report.address} reported no problem {store.describe_age(report.received)}"
                     for report in reports.values())
    if "email" not in machine.state.alert_settings and machine.state.answers and mail.MailServer.of_notifier():
        return wrong(f"{text}, but its alert has no e-mail address", "sudo kezek-setup town --email ADDRESS")
    return Finding("ok", text)


def check_witnesses(machine: Machine) -> Finding:
    identity = log_identity.configured()
    if not paths.GATEWAY_CONFIG.exists():
        return ELSEWHERE
    if identity is None and (known := log_identity.known()) is not None and known.witnesses:
        return wrong(f"{paths.GATEWAY_CONFIG} no longer names the log key and the witnesses",
                     f"Add the lines of {paths.LOG_OPTIONS} to it, then: sudo systemctl restart {portal.GATEWAY}",
                     f"If that is intended: sudo rm {paths.LOG_OPTIONS}")
    if identity is not None:
        identity.read_key()
    if identity is None or not identity.witnesses:
        return Finding("-", "none; `sudo kezek-setup witness` says how to add one")
    statuses = witnesses.fetch(identity)
    failing = sorted((status for status in statuses if status.needs_action), key=lambda status: status.state != "fork")
    if failing:
        return wrong("; ".join(map(str, failing)), *witnesses.advice(identity, failing[0]))
    return Finding("ok", "; ".join(map(str, statuses)))


def check_holidays(machine: Machine) -> Finding:
    if machine.state.cluster_ids and not machine.state.answers and not machine.state.guests:
        return Finding("-", "the town's first machine checks them")
    if not machine.has_quorum:
        return UNREACHABLE
    missing = holidays.missing(history.scan(machine.cluster).calendar, datetime.date.today())
    if missing:
        return wrong(f"{len(missing)} public holidays in the next {holidays.HORIZON_DAYS} days count as working days",
                     *(f"{cluster.typed_command()} calendar set {date} --working false" for date in missing),
                     "Also enter Constitution Day, Kurban Ait, and the days off that the government moves.")
    return Finding("ok", f"the fixed public holidays of the next {holidays.HORIZON_DAYS} days are entered; "
                         "Constitution Day, Kurban Ait and moved days off are not checked")


def check_reads(machine: Machine) -> Finding:
    if not paths.NODE_CONFIG.exists():
        return ELSEWHERE
    if not machine.has_quorum:
        return UNREACHABLE
    if confinement.is_in_effect():
        return Finding("ok", "this node confines keys to their territories; the other nodes are not checked")
    advice = [f"If this key is a gateway's, notifier's or backup's, first: {cluster.typed_command()} actor add "
              f"--role auditor --key-hash {key}" for key in confinement.keys_that_lose_the_ledger(machine.cluster)]
    if not confinement.is_configured():
        advice.append(f"sudo sed -i '1i {confinement.OPTION} = yes' {paths.NODE_CONFIG}")
    advice += [f"sudo systemctl restart {node.UNIT}", "Repeat this on the other nodes, one at a time."]
    if len(machine.cluster.rows("territory", "list")) > 1:
        return wrong("a key of one territory can read the children of all territories at this node", *advice)
    return Finding("-", "keys are not confined to their territories, which is recommended before you add a second one",
                   advice)


CHECKS: dict[str, Callable[[Machine], Finding]] = {
    "services": check_services, "quorum": check_quorum, "clocks": check_clocks, "disks": check_disks,
    "certificate": check_certificate, "keys": check_keys, "mail": check_mail, "backup": check_backup,
    "witnesses": check_witnesses, "holidays": check_holidays, "reads": check_reads,
}


def run(arguments: argparse.Namespace) -> int:
    wrong_count = 0
    with contextlib.ExitStack() as stack:
        nodes = stack.enter_context(cluster.connect(cluster.Key.generate())).responding_nodes()
        machine = Machine(State.load(), cluster.connect_to_read(stack, arguments.key) if nodes else None,
                          [row["endpoint"] for row in nodes])
        for name, check in CHECKS.items():
            try:
                finding = check(machine)
            except (Failure, OSError) as error:
                finding = wrong(f"cannot be checked: {error}")
            say(f"{finding.status:4} {name:12} {' '.join(finding.text.split())}")
            for line in finding.advice:
                say(f"{'':20}{line}")
            wrong_count += finding.status == "FIX"
    return 1 if wrong_count else 0
