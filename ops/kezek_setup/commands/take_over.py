# SPDX-License-Identifier: Apache-2.0
"""`kezek-setup take-over`: makes a surviving node or gateway the town's first machine.

It is a restore into the running cluster, from this machine's own copy of the backup's newest archive.
"""
import argparse
import time

from kezek_setup.backup import store
from kezek_setup.base import paths, system
from kezek_setup.base.state import State, locked
from kezek_setup.base.system import Failure, say
from kezek_setup.commands import consent, first_machine, invite
from kezek_setup.parts import alerts, cluster, mail, portal, roster, web

SUMMARY = "Take over the duties of a lost first machine."
USAGE = "[--recovery-file FILE] [OPTIONS]"
DESCRIPTION = """\
Run it on a surviving node or gateway, best on one that serves the portal. That machine then sends
the notifications, renews the certificate and supplies the backup, and the others follow it by
themselves. The lost machine's keys are revoked. After an interruption, run the command again."""
NAME = "take-over"
NOTIFIER_TIMEOUT_S = 120
DOWNTIME_MAX_S = 15 * 60
SECRETS_AGE_MAX_S = 24 * 3600


def add_options(parser: argparse.ArgumentParser) -> None:
    first_machine.add_options(parser)
    parser.add_argument("--accept-old-secrets", action="store_true",
                        help="Use this machine's copy of the secrets although it may be outdated.")


def refuse_old_secrets(age_s: float, uptime_s: float) -> None:
    """This machine cannot know when the first one was lost. It may itself have been off or cut off before that."""
    if age_s > min(uptime_s + DOWNTIME_MAX_S, SECRETS_AGE_MAX_S):
        raise Failure(f"this machine last received the secrets at {system.format_time(time.time() - age_s)}. If the "
                      "first machine was lost then, add --accept-old-secrets. Otherwise use another survivor, or run "
                      "`sudo kezek-setup invite restore` on the backup machine, which has newer ones")


def require_survivor(state: State) -> None:
    """Fails, before anything is asked or changed, unless this machine can take over."""
    cluster.local_target()
    if state.unfinished.get("command") == NAME:
        return
    if state.unfinished:
        raise Failure("a restore on this machine has not finished; run the same `sudo kezek-setup restore` again")
    if roster.is_first(state):
        raise Failure("this machine is already the town's first machine. `sudo kezek-setup check` shows its state")
    if store.is_backup(state):
        raise Failure("the backup machine cannot take over, because it must hold no secret in clear. Run this command "
                      "on another machine of the town. If none is left: sudo kezek-setup invite restore")
    if paths.RETIRED.exists() or not paths.ARCHIVE_COPY.exists():
        raise Failure("this machine has received no copy of the town's secrets. Run `sudo kezek-setup invite restore` "
                      "on the backup machine, and type the line that it prints here")
    if (first := roster.load(state).first) is not None:
        first_machine.refuse_living_machine(first.address)
    for path in (paths.GATEWAY_CONFIG, paths.NOTIFIER_CONFIG, paths.NGINX_SITE):
        if not state.may_replace(path):
            raise Failure(f"the takeover must replace {path}, which somebody has written or edited. Move it aside, "
                          "and run this command again")


def require_quorum_and_rights(town: first_machine.Secrets) -> None:
    assert town.administrator is not None
    with cluster.connect(town.administrator) as administrator:
        if administrator.refuses_key():
            raise Failure("the key in this recovery file has been revoked. Use the newest recovery file, or restore "
                          f"with an administrator's key: {paths.MANUAL}/backup-and-recovery.md")
        if system.attempt(*administrator.command, "actor", "list").returncode != 0:
            raise Failure("this machine reaches no quorum of the nodes, which a takeover needs. Check its network, and "
                          f"start the other nodes. If they are lost, see {paths.MANUAL}/recovery-by-hand.md")


def claim(state: State, town: first_machine.Secrets, abandoned: str | None) -> None:
    assert town.administrator is not None
    with cluster.connect(town.administrator) as administrator:
        first_machine.succeed(state, town, administrator, abandoned)
    state.unfinished["command"] = NAME
    state.save()


def conclude(state: State, town: first_machine.Secrets, administrator: cluster.Cluster) -> None:
    say("\nThis machine is now the town's first machine. The backup and the other machines follow it within a few\n"
        "minutes, if they can reach it on port 7005.\n")
    site = web.Site.chosen(state.answers)
    place = "your proxy" if site.proxy else f"the DNS record of {' and '.join(site.names)}"
    say(f"Remove the lost machine ({town.description['address']}) from {place}, and add this one if it is missing.")
    if (server := mail.MailServer.of_notifier()) is not None and server.is_local:
        say("The mail server ran on the lost machine. Install one here, or: sudo kezek-setup town --mail-server HOST")
    if not any(guest.kind == "backup" for guest in state.guests):
        say("The town has no backup. Run: sudo kezek-setup invite backup")
    first_machine.advise_on_nodes(administrator)
    first_machine.advise_on_recovery_file(state, town)


def wait_for_notifier() -> None:
    page = "/readyz?of=notifier"
    if not system.wait_until(lambda: portal.status_page(page)[0] == 200, NOTIFIER_TIMEOUT_S):
        raise Failure(f"this machine has taken over, but its notifier does not work yet: {portal.status_page(page)[1]}"
                      "\n`sudo kezek-setup check` shows when it does")
    say("\nThe notifier works, and sends the notifications that are due.")


def run(arguments: argparse.Namespace) -> int:
    require_survivor(earlier := State.load())
    confirmed = paths.ARCHIVE_COPY.stat().st_mtime
    if not earlier.unfinished and not arguments.accept_old_secrets:
        refuse_old_secrets(time.time() - confirmed, time.clock_gettime(time.CLOCK_BOOTTIME))
    town = first_machine.Secrets.open(paths.ARCHIVE_COPY, system.format_time(confirmed), arguments.recovery_file)
    answers = town.answers | {"address": invite.reachable_address(None)}
    if "domain" not in answers:
        raise Failure("the town's secrets name no domain; use `sudo kezek-setup restore` with --domain")
    web.require_room(earlier, "proxy" in answers)
    require_quorum_and_rights(town)
    consent.require(first_machine.consequences(earlier, town, answers["domain"]), arguments.yes, is_released=True)
    with locked() as state:
        require_survivor(state)
        claim(state, town, arguments.abandon)
        is_newest = arguments.abandon is None
        with first_machine.assuming_duties(state, town, answers, None, is_newest) as administrator:
            alerts.send_test(state)
            conclude(state, town, administrator)
    wait_for_notifier()
    return 0
