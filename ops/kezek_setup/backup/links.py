# SPDX-License-Identifier: Apache-2.0
"""The exchange that the town's first machine has with each backup and further gateway, once a minute.

The first machine refreshes their mailboxes. They fetch them, and report whether they are healthy. Only the first
machine listens, so a backup can be behind a firewall that admits no connections.
"""
import time

from kezek_setup.backup import archive, store
from kezek_setup.base import files, network, paths, system
from kezek_setup.base.state import Guest, State
from kezek_setup.base.system import Failure
from kezek_setup.parts import alerts, further_gateway
from kezek_setup.transfer import client, mailbox, ticket

SILENCE_S = 5 * 60
"""A parcel or report that is older than this means that its writer has stopped."""


def offer(state: State, guest: Guest) -> None:
    """Puts the current files into a guest's mailbox. If they cannot be read, the parcel says so instead."""
    secret = bytes.fromhex(guest.link_secret)
    try:
        parcel = backup_parcel(state, guest) if guest.kind == "backup" else further_gateway.describe()
    except (Failure, OSError) as error:
        mailbox.put(secret, {"written": time.time(), "problem": str(error)})
        raise
    mailbox.put(secret, {**parcel, "written": time.time(), "problem": ""})


def backup_parcel(state: State, guest: Guest) -> ticket.Parcel:
    attachment = mailbox.directory_of(bytes.fromhex(guest.link_secret)) / "attachment"
    packed, recipient = archive.pack(archive.collect(state)), state.recovery["recipient"]
    digest = archive.content_digest(packed, recipient)
    if digest != guest.content_digest or not attachment.exists():
        files.write(attachment, archive.encrypt(packed, recipient), 0o640, mailbox.OWNER)
        guest.content_digest = digest
        state.save()
    return {"attachment": client.describe_attachment(attachment), "alert_settings": alerts.settings_for_backup(state)}


def latest_report(guest: Guest) -> mailbox.Report | None:
    return mailbox.read_report(mailbox.name_of(bytes.fromhex(guest.link_secret))) if guest.link_secret else None


def problem_of(guest: Guest) -> str:
    """On the first machine, returns what is wrong with a linked machine, or an empty string."""
    report = latest_report(guest)
    name = f"the {guest.kind} at {report.address if report else guest.address}"
    if report is None:
        return f"{name} has not joined this machine"
    if time.time() - report.received > SILENCE_S:
        return f"{name} last reported {store.describe_age(report.received)}"
    return f"{name} reports: {report.problem}" if report.problem else ""


def first_machine(state: State) -> client.Client:
    link = state.link
    return client.Client(ticket.Ticket(link["address"], bytes.fromhex(link["secret"]),
                                       bytes.fromhex(link["certificate_digest"]), b""), state.machine_id)


def fetch_parcel(state: State) -> ticket.Parcel:
    """Fails if the first machine is unreachable or has stopped its upkeep. It then watches the backup no longer."""
    parcel = first_machine(state).fetch_parcel()
    if abs(time.time() - parcel["written"]) > SILENCE_S:  # A wrong clock would also misdate and delete archives.
        raise Failure(f"the data from {state.link['address']} is dated {system.format_time(parcel['written'])}; check "
                      "both machines' clocks, and kezek-upkeep.timer on that one")
    return parcel


def exchange(state: State) -> str:
    """On a linked machine, fetches the mailbox and reports the outcome. Returns the problem that it reported."""
    parcel = fetch_parcel(state)
    try:
        if parcel["problem"]:
            raise Failure(f"the first machine cannot provide its files: {parcel['problem']}")
        if state.link["kind"] == "backup":
            state.alert_settings = parcel["alert_settings"]
            state.save()
            store.fetch(first_machine(state), parcel)
            problem = store.mirror_problem()
        else:
            further_gateway.apply(state, parcel, network.host_of(state.link["address"]))
            problem = ""
    except (Failure, OSError) as error:
        problem = str(error)
    first_machine(state).report(problem)
    if not problem:
        paths.LAST_EXCHANGE.touch()
    return problem


def last_success() -> float | None:
    """On a linked machine, returns the time of the last exchange without a problem since the boot."""
    return paths.LAST_EXCHANGE.stat().st_mtime if paths.LAST_EXCHANGE.exists() else None
