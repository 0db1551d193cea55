# SPDX-License-Identifier: Apache-2.0
"""Sends the alert, the reminders and the all-clear of each incident.

An alert counts as mailed only once the mail server has accepted it. Until then it is retried, and the script gets it
once. Differences of time are absolute, so that a clock that was set back cannot postpone an alert.
"""
import contextlib
import socket
import time

from kezek_setup.base import system
from kezek_setup.base.system import Failure, say
from kezek_setup.checks import incidents
from kezek_setup.checks.finding import CHORE_GRACE_S, Problem
from kezek_setup.checks.incidents import Incident
from kezek_setup.parts import alerts, statements

REMINDER_S = 24 * 3600
CHORE_REMINDER_S = 7 * REMINDER_S
CLEAR_S = 150
"""A problem that returns within this time is the same incident, so a service that keeps crashing raises one alert."""
QUICK_ATTEMPTS, RETRY_S = 3, 5 * 60


class Courier:
    """Delivers the messages of one run. After a failure it leaves the mail server alone."""

    def __init__(self, route: alerts.Route, now: float) -> None:
        self.route, self.now, self.refusal = route, now, ""

    def mail(self, incident: Incident, subject: str, text: str) -> bool:
        if self.route.gap or (incident.refusal_count >= QUICK_ATTEMPTS
                              and abs(self.now - incident.attempted) < RETRY_S):
            return False
        if not self.refusal:
            try:
                self.route.send(subject, text)
            except Failure as error:
                self.refusal = str(error)
                say(f'"{subject}" was not mailed, and will be retried: {error}')
        incident.refusal, incident.attempted = self.refusal, self.now
        incident.refusal_count = incident.refusal_count + 1 if self.refusal else 0
        return not self.refusal

    def alert(self, incident: Incident, problem: Problem) -> None:
        interval_s = CHORE_REMINDER_S if problem.grace_s == CHORE_GRACE_S else REMINDER_S
        if abs(self.now - incident.mailed) < interval_s:
            return
        subject = f"Kezek: {'reminder: ' if incident.mailed else ''}{problem.subject}"
        text = "\n\n".join(filter(None, [
            f"Since {system.format_time(incident.since)}, {socket.gethostname()} reports: {problem.subject}.",
            problem.text, "\n".join(problem.advice),
            f"Unless another machine is named, type the commands on {socket.gethostname()}. You will get a reminder "
            f"each {'day' if interval_s == REMINDER_S else 'week'}, and a message when the problem has ended.\n"]))
        if self.mail(incident, subject, text):
            incident.mailed = self.now
            return
        incident.is_delegated = True
        if abs(self.now - incident.scripted) >= interval_s and alerts.run_script(incident.unit, subject, text):
            incident.scripted = self.now

    def clear(self, incident: Incident, problem_subject: str) -> bool:
        """Sends the all-clear by each way that the alert took. Returns false if it has to be retried."""
        subject = f"Kezek: resolved: {problem_subject}"
        text = (f'Resolved: {socket.gethostname()} no longer finds the problem "{problem_subject}". It lasted from '
                f"{system.format_time(incident.since)} until {system.format_time(incident.ended)}.\n")
        if incident.mailed and (self.route.gap or self.mail(incident, subject, text)):
            incident.mailed = 0
        if incident.scripted and alerts.run_script(incident.unit, subject, text):
            incident.scripted = 0
        return not incident.mailed and not incident.scripted


def update(route: alerts.Route, observation: incidents.Observation, is_reporter: bool) -> None:
    now, known = time.time(), incidents.load()
    observation.apply(known, now)
    courier = Courier(route, now)
    # A message that the server keeps refusing goes last, so that it cannot block the others.
    for subject, incident in sorted(known.items(), key=lambda item: item[1].refusal_count):
        delivered = incident.mailed, incident.scripted
        if incident.ended:
            if abs(now - incident.ended) >= CLEAR_S and courier.clear(incident, subject):
                del known[subject]
        elif subject in observation.roots and observation.has_lasted(subject, incident, now) \
                and (is_reporter or not observation.problems[subject].is_shared):
            courier.alert(incident, observation.problems[subject])
        else:
            incident.refusal = ""
        if delivered != (incident.mailed, incident.scripted):
            incidents.save(known)
    incidents.save(known)
    with contextlib.suppress(OSError):
        statements.publish(observation.statement(known, now))
