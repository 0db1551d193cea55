# SPDX-License-Identifier: Apache-2.0
"""Checks the channels to families by the notifier's results, and the route of the operator's alerts."""
import contextlib
import json
import os
import re
import time
from collections.abc import Iterator

from kezek_setup.base import paths, state, system
from kezek_setup.base.system import Failure
from kezek_setup.checks import incidents
from kezek_setup.checks.finding import (CHORE_GRACE_S, ELSEWHERE, SLOW_GRACE_S, Finding, Problem, blocked,
                                        service_failed, unknown, verdict)
from kezek_setup.checks.survey import Machine
from kezek_setup.parts import mail, portal, statements

PROBE_INTERVAL_S = 10 * 60
"""Providers block a mailbox that logs in too often."""
HOLD_S = 5 * 60
"""Each check renews the hold while the notifier is blocked, so the hold ends soon after the block."""
BACKLOG_MAX = 20
UNKNOWN_RECIPIENTS_MAX = 10
STORE_DAMAGED = "the notifier's store is damaged"
CHANGE_SERVER = "sudo kezek-setup town --mail-server HOST[:PORT] [--mail-login FILE]"


def gauge(metrics: dict[str, int], name: str, channel: str) -> int:
    return metrics.get(f'kezek_notifier_{name}{{channel="{channel}"}}', 0)


def hold_if_blocked(server: mail.MailServer, metrics: dict[str, int]) -> None:
    """Keeps this machine's probes and alerts away from a server that has blocked the notifier."""
    if blocked_s := gauge(metrics, "blocked_seconds", "mail"):
        server.hold(min(blocked_s, HOLD_S))


def refusal_of(machine: Machine, server: mail.MailServer, recipient: str) -> str:
    """Returns why the server refuses a recipient, or an empty string. The upkeep reuses a recent answer."""
    if machine.is_upkeep and (refusal := server.login_refusal()):
        return refusal
    path = paths.RUNTIME / f"probe-{state.digest(repr((server, recipient)).encode())[:16]}.json"
    with contextlib.suppress(OSError, ValueError):
        last = json.loads(path.read_bytes())
        if machine.is_upkeep and 0 <= time.time() - last["written"] < PROBE_INTERVAL_S:
            return str(last["refusal"])
    try:
        server.probe(recipient)
        refusal = ""
    except Failure as error:
        refusal = str(error)
    with contextlib.suppress(OSError):
        path.write_text(json.dumps({"written": time.time(), "refusal": refusal}))
    return refusal


def attempts(metrics: dict[str, int], channel: str, result: str) -> int:
    return metrics.get(f'kezek_notifier_attempts_total{{channel="{channel}",result="{result}"}}', 0)


def failure_of(channel: str, text: str, *advice: str) -> Problem:
    return Problem(f"notifications by {channel} do not reach families", text,
                   [*advice, f"sudo journalctl -e -u {portal.NOTIFIER}"], SLOW_GRACE_S,
                   causes=[service_failed(portal.NOTIFIER)])


def advice_for(metrics: dict[str, int], channel: str) -> list[str]:
    if gauge(metrics, "blocked_seconds", channel) or gauge(metrics, "daily_limit_reached", channel):
        return [f"Sending continues by itself. To send more, see {paths.MANUAL}/notifications.md#sending-limits"]
    return [f"To change the server or its login: {CHANGE_SERVER}",
            f"To retry at once: sudo systemctl restart {portal.NOTIFIER}"] if channel == "mail" else []


def problems_of(metrics: dict[str, int], channel: str) -> Iterator[Problem]:
    backlog = gauge(metrics, "backlog", channel)
    unknown_count = attempts(metrics, channel, "no_recipient")
    status, reason = portal.status_page(f"/readyz?of={channel}")
    if status != 200:
        yield failure_of(channel, f"the channel {channel} fails: {reason}", *advice_for(metrics, channel))
    elif unknown_count > max(UNKNOWN_RECIPIENTS_MAX, attempts(metrics, channel, "accepted")):
        yield failure_of(channel, f"the channel {channel} says that most recipients ({unknown_count}) do not exist",
                         f"After the repair, reset the count: sudo systemctl restart {portal.NOTIFIER}")
    elif backlog > BACKLOG_MAX:
        yield failure_of(channel, f"{backlog} notifications are waiting for the channel {channel}",
                         "This is normal for some minutes after families were called.")


def check_mail(machine: Machine) -> Finding:
    server = mail.MailServer.of_notifier()
    if server is None:
        return Finding("-", "families get no e-mail") if paths.NOTIFIER_CONFIG.exists() else ELSEWHERE
    metrics = portal.metrics()
    if metrics.get("kezek_notifier_sending") and (problems := list(problems_of(metrics, "mail"))):
        return verdict(problems)
    hold_if_blocked(server, metrics)
    # An idle notifier does not notice a changed password.
    if refusal := refusal_of(machine, server, mail.OUTSIDE_RECIPIENT):
        advice = (CHANGE_SERVER if machine.state.answers else
                  f"edit {paths.NOTIFIER_CONFIG}, then: sudo systemctl restart {portal.NOTIFIER}")
        return verdict([failure_of("mail", refusal, f"Check that server. For a new login or server: {advice}")])
    text = f"{server.url} accepts outside recipients from {server.sender}"
    if not metrics.get("kezek_notifier_sending"):
        return unknown(f"{text}, but the notifier is not known to be sending")
    if accepted_count := attempts(metrics, "mail", "accepted"):
        return Finding("ok", f"{text}, and took {accepted_count} from the notifier; bounces are not checked")
    return Finding("-", f"{text}; the notifier has sent no e-mail since its start")


def check_channels(machine: Machine) -> Finding:
    if not paths.NOTIFIER_CONFIG.exists():
        return ELSEWHERE
    metrics = portal.metrics()
    if not metrics.get("kezek_notifier_sending"):
        return unknown("cannot be checked until the notifier is sending")
    channels = [name for name in re.findall(r'kezek_notifier_failing{channel="(\w+)"}', " ".join(metrics))
                if name != "mail"]
    problems = [problem for channel in channels for problem in problems_of(metrics, channel)]
    if metrics.get("kezek_notifier_store_damage"):
        problems.append(Problem(STORE_DAMAGED, STORE_DAMAGED,
                                [f"See {paths.MANUAL}/notifications.md#when-the-store-is-damaged"]))
    counts = {channel: attempts(metrics, channel, "accepted") for channel in channels}
    if problems or any(counts.values()):
        return verdict(problems, "accepted since the notifier's start: "
                       + ", ".join(f"{count} by {channel}" for channel, count in counts.items()))
    return Finding("-", "the notifier has sent no push message or SMS since its start")


def check_alerts(machine: Machine) -> Finding:
    route = machine.route
    if route.server is None or not route.email:
        if os.access(paths.ALERT_SCRIPT, os.X_OK) and not system.is_package_default("kezek", paths.ALERT_SCRIPT):
            return Finding("-", f"they go to {paths.ALERT_SCRIPT}; `sudo systemctl start kezek-tell@test` tests it")
        advice = [machine.on_first(CHANGE_SERVER if route.email else "sudo kezek-setup town --email ADDRESS")]
        return verdict([Problem(statements.CANNOT_MAIL, route.gap,
                                [*(advice if machine.state.answers or machine.state.link else []),
                                 f"To do without e-mail, edit {paths.ALERT_SCRIPT} so that it reaches you."],
                                CHORE_GRACE_S, is_shared=True)])
    if paths.NOTIFIER_CONFIG.exists():
        hold_if_blocked(route.server, portal.metrics())
    if refusal := refusal_of(machine, route.server, route.email):
        return blocked(Problem(statements.CANNOT_MAIL, refusal,
                               ["Let this machine use that server, or change it.", machine.on_first(CHANGE_SERVER)],
                               SLOW_GRACE_S, is_shared=True))
    if refusal := incidents.last_refusal():
        return blocked(Problem(statements.CANNOT_MAIL, f"an alert is waiting for its next attempt: {refusal}",
                               ["sudo journalctl -e -u kezek-upkeep"], SLOW_GRACE_S, is_shared=True))
    return Finding("ok", f"{route.server.url} accepts this machine's mail to {route.email}")
