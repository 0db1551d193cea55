# SPDX-License-Identifier: Apache-2.0
"""The route by which this machine's alerts reach the operator: e-mail, or else the script /etc/kezek/tell."""
import contextlib
import dataclasses
import functools
import json
import socket
import subprocess
from dataclasses import dataclass

from kezek_setup.base import files, paths, tasks
from kezek_setup.base.state import State
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import mail, roster

TIMEOUT_S = 40


@dataclass(frozen=True)
class Route:
    email: str = ""
    server: mail.MailServer | None = None

    @staticmethod
    def of(state: State) -> "Route":
        town = roster.load(state)
        return Route(town.email, town.mail_server or mail.MailServer.of_notifier())

    def remember(self) -> None:
        """Keeps the route in memory for the time when the disk cannot be read."""
        stored = dataclasses.asdict(self)
        stored["helo"] = stored["server"].pop("helo") if self.server else ""  # Released versions refuse it there.
        with contextlib.suppress(OSError):
            files.write(paths.ALERT_ROUTE, json.dumps(stored).encode())

    @staticmethod
    def remembered() -> "Route":
        if not paths.ALERT_ROUTE.exists():
            return Route()
        stored = json.loads(paths.ALERT_ROUTE.read_bytes())
        return Route(stored["email"],
                     stored["server"] and mail.MailServer(**stored["server"], helo=stored.get("helo", "")))

    @property
    def gap(self) -> str:
        """Returns what is missing for e-mail, or an empty string."""
        if not self.email:
            return "this machine has no e-mail address for alerts"
        return "" if self.server else "this machine has no mail server for alerts"

    def send(self, subject: str, text: str) -> None:
        if self.server is None or not self.email:
            raise Failure(self.gap)
        tasks.Task("alert", functools.partial(self.server.send, self.email, subject, text), TIMEOUT_S).result()


def run_script(unit: str, subject: str, text: str) -> bool:
    """Returns true unless the script failed. One that hangs has probably delivered, so that is not a failure."""
    try:
        subprocess.run([paths.ALERT_SCRIPT, unit, text, subject], stdin=subprocess.DEVNULL, timeout=TIMEOUT_S,
                       check=True)
    except subprocess.TimeoutExpired:
        say(f"{paths.ALERT_SCRIPT} did not finish within {TIMEOUT_S} s")
    except (subprocess.CalledProcessError, OSError) as error:
        say(f"{paths.ALERT_SCRIPT} failed: "
            f"{error.strerror if isinstance(error, OSError) else f'exit code {error.returncode}'}")
        return False
    return True


def send_test(state: State) -> None:
    """Shows the operator whether this machine's alerts arrive."""
    host = socket.gethostname()
    try:
        route = Route.of(state)
        route.send(f"Kezek: test of the alerts from {host}",
                   f"{host} will write to this address when a check of `sudo kezek-setup check` keeps failing, or when "
                   "another machine of the town is lost.\n")
        say(f"Sent a test e-mail to {route.email}")
    except (Failure, OSError) as error:
        say(f"No test e-mail was sent: {error}.\nUntil that is corrected, this machine passes its alerts to "
            f"{paths.ALERT_SCRIPT}. See `sudo kezek-setup check`.")
