# SPDX-License-Identifier: Apache-2.0
"""Raises one alert for a problem that lasts, however long it lasts and however its cause changes."""
import json
import socket
import time
from collections.abc import Mapping
from dataclasses import dataclass

from kezek_setup.base import files, paths, system
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import mail

BACKUP_GRACE_S = 15 * 60
"""A reboot or an upgrade is shorter than this."""


@dataclass(frozen=True)
class Kind:
    unit: str  # The first argument of the operator's script.
    subject: str
    summary: str
    advice: str  # {host} stands for this machine's name.
    grace_s: int = 0  # How long the problem must last.


@dataclass(frozen=True)
class Problem:
    kind: Kind
    cause: str


BACKUP = Kind("kezek-backup", "Kezek: the backup does not advance",
              f"Kezek's backup has not advanced for {BACKUP_GRACE_S // 60} minutes.",
              "Run `sudo kezek-setup check` on {host} and on the backup machine.", BACKUP_GRACE_S)


def mail_server(state: State) -> mail.MailServer | None:
    settings = state.alert_settings
    if "mail_server" in settings:
        return mail.MailServer(settings["mail_server"], settings["mail_from"])
    return mail.MailServer.of_notifier()


def settings_for_backup(state: State) -> dict[str, str]:
    """Returns how the backup machine may send alerts. It gets no password, because it stores no secret in clear."""
    server = mail_server(state)
    if server is None or server.login or server.is_local or "email" not in state.alert_settings:
        return {}
    return {"email": state.alert_settings["email"], "mail_server": server.url, "mail_from": server.sender}


def deliver(state: State, problem: Problem) -> bool:
    """Sends an e-mail if an address and a server are configured, and otherwise runs the operator's script."""
    kind = problem.kind
    text = (f"{kind.summary}\n\n{problem.cause}\n\n{kind.advice.format(host=socket.gethostname())} This alert is not "
            "repeated.\n")
    try:
        server = mail_server(state)
        if server is not None and "email" in state.alert_settings:
            server.send(state.alert_settings["email"], kind.subject, text)
        else:
            # A script that hangs has probably delivered, so its timeout (exit code 124) is not retried.
            system.run("timeout", "120", paths.ALERT_SCRIPT, kind.unit, text, allowed=(0, 124))
    except (Failure, OSError) as error:
        say(f"the alert was not delivered, and will be retried: {error}")
        return False
    return True


def send_test(state: State) -> None:
    """Shows the operator that alerts can arrive at a new address."""
    server = mail_server(state)
    if server is None or "email" not in state.alert_settings:
        return
    try:
        server.send(state.alert_settings["email"], "Kezek: test of the alert",
                    f"{socket.gethostname()} will send an alert to this address if Kezek's backup does not advance, "
                    "or if a witness stops cosigning.\n")
        say(f"Sent a test e-mail to {state.alert_settings['email']}")
    except Failure as error:
        say(f"The test e-mail was not sent: {error}")


def update(state: State, problems: Mapping[str, Problem | None]) -> None:
    """PROBLEMS has each problem that exists now, and None for each that may still exist. Any other one has ended."""
    now = time.time()
    earlier = json.loads(paths.ALERTS.read_bytes()) if paths.ALERTS.exists() else {}
    for name in earlier.keys() - problems.keys():
        say(f"the problem has ended ({name})")
    current = {name: earlier.get(name, {"since": now, "is_sent": False}) for name, problem in problems.items()
               if problem is not None or name in earlier}
    for name, alert in current.items():
        if (problem := problems[name]) is None:
            continue
        if name not in earlier:
            say(problem.cause)
        if not alert["is_sent"] and abs(now - alert["since"]) >= problem.kind.grace_s:
            alert["is_sent"] = deliver(state, problem)
    files.write(paths.ALERTS, json.dumps(current).encode())
