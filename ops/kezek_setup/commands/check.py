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
from kezek_setup.parts import cluster, history, holidays, mail, node, portal, recovery, web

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


@dataclass
class Machine:
    state: State
    client: cluster.Cluster | None
    has_quorum: bool = True

    @property
    def cluster(self) -> cluster.Cluster:
        if self.client is None:
            raise Failure("the cluster accepts no key of this machine; give one with --key FILE")
        return self.client


def expected_units() -> list[str]:
    configured = {node.UNIT: paths.NODE_CONFIG, portal.PSEUDONYMS: paths.GATEWAY_CONFIG,
                  portal.GATEWAY: paths.GATEWAY_CONFIG, portal.NOTIFIER: paths.NOTIFIER_CONFIG,
                  web.UNIT: paths.NGINX_SITE}
    return [unit for unit, path in configured.items() if path.exists()]


def is_backup(machine: Machine) -> bool:
    return machine.state.link.get("kind") == "backup" or system.is_enabled(store.UNIT)


def check_services(machine: Machine) -> Finding:
    units = [*expected_units(), *([store.UNIT] if is_backup(machine) else []), "kezek-upkeep.timer"]
    if machine.state.unfinished:
        return wrong("a restore has not finished", "Run the same `sudo kezek-setup restore` again.")
    stopped = [unit for unit in units if not system.is_active(unit) or not system.is_enabled(unit)]
    if stopped:
        return wrong(f"not running, or not started at boot: {', '.join(stopped)}",
                     f"sudo systemctl enable --now {' '.join(stopped)}",
                     f"If that does not help: sudo journalctl -e {' '.join(f'-u {unit}' for unit in stopped)}")
    if portal.GATEWAY in units and (page := portal.status_page("/readyz"))[0] != 200:
        return wrong(f"the gateway is not ready: {page[1]}", f"sudo journalctl -e -u {portal.GATEWAY}")
    if portal.NOTIFIER in units and portal.metric("notifier_up") == 0:
        return wrong("the notifier does not respond", f"sudo systemctl restart {portal.NOTIFIER}")
    for guest in machine.state.guests:
        if guest.kind == "gateway" and guest.machine_id and (problem := links.problem_of(guest)):
            return wrong(problem, "Run `sudo kezek-setup check` there, or invite it again.",
                         f"If it is gone for good: {cluster.typed_command()} actor revoke {guest.key_hash}")
    return Finding("ok", f"{', '.join(units[:-1])} running")


def check_quorum(machine: Machine) -> Finding:
    machine.has_quorum = system.attempt(*machine.cluster.command, "territory", "list", "--timeout", "5").returncode == 0
    if not machine.has_quorum:
        responding = ", ".join(row["endpoint"] for row in machine.cluster.responding_nodes()) or "none"
        return wrong(f"the cluster has no quorum, so nothing can be written; nodes that respond: {responding}",
                     "On each of the other nodes' machines: sudo systemctl start kezekd",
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
        if portal.metric("pseudonyms_ready") != 1:
            return wrong(f"the pseudonym keys are not in use: {portal.status_page('/readyz')[1]}",
                         f"See {paths.MANUAL}/pseudonym-keys.md")
        facts.append("the pseudonym keys match the cluster's fingerprint")
    if (path := recovery.path_on_this_machine(machine.state)) is not None:
        return wrong("the recovery file is still on this machine", f"Copy it to the safe, then: rm {path}")
    actors = machine.cluster.rows("actor", "list", "--local")
    administrators = {row["key_hash"] for row in actors if cluster.is_administrator([row], row["key_hash"])}
    if len(administrators) < 2:
        return wrong("only one key is an administrator's, so losing it means a restore",
                     "sudo kezek-setup invite administrator")
    return Finding("ok", "; ".join([*facts, f"{len(administrators)} keys are administrators'"]))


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
    return Finding("ok", f"the ledger is current, and the secrets were copied {store.describe_age(success)}")


def check_backup(machine: Machine) -> Finding:
    if is_backup(machine) and not paths.GATEWAY_CONFIG.exists():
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
    text = "; ".join(f"{report.address} was complete {store.describe_age(report.received)}"
                     for report in reports.values())
    if "email" not in machine.state.alert_settings and machine.state.answers and mail.MailServer.of_notifier():
        return wrong(f"{text}, but its alert has no e-mail address", "sudo kezek-setup town --email ADDRESS")
    return Finding("ok", text)


def check_holidays(machine: Machine) -> Finding:
    if machine.state.cluster_ids and not machine.state.answers and not machine.state.guests:
        return Finding("-", "the town's first machine checks them")
    if not machine.has_quorum:
        return Finding("-", "not checked without a quorum")
    missing = holidays.missing(history.scan(machine.cluster).calendar, datetime.date.today())
    if missing:
        return wrong(f"{len(missing)} public holidays in the next {holidays.HORIZON_DAYS} days count as working days",
                     *(f"{cluster.typed_command()} calendar set {date} --working false" for date in missing),
                     "Also enter Constitution Day, Kurban Ait, and the days off that the government moves.")
    return Finding("ok", f"the fixed public holidays of the next {holidays.HORIZON_DAYS} days are entered")


CHECKS: dict[str, Callable[[Machine], Finding]] = {
    "services": check_services, "quorum": check_quorum, "clocks": check_clocks, "disks": check_disks,
    "certificate": check_certificate, "keys": check_keys, "mail": check_mail, "backup": check_backup,
    "holidays": check_holidays,
}


def connect(stack: contextlib.ExitStack, given: Path | None) -> cluster.Cluster | None:
    """Returns a client with the first of this machine's keys that the cluster does not refuse."""
    own = (paths.MACHINE_KEY, paths.GATEWAY_KEY, paths.BACKUP_KEY, cluster.personal_key_path())
    for path in [given] if given else [path for path in own if path.exists()]:
        client = stack.enter_context(cluster.connect(cluster.Key.read(path)))
        if not client.refuses_key():
            return client
    return None


def run(arguments: argparse.Namespace) -> int:
    cluster.local_target()
    wrong_count = 0
    with contextlib.ExitStack() as stack:
        machine = Machine(State.load(), connect(stack, arguments.key))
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
