# SPDX-License-Identifier: Apache-2.0
"""Follows each problem from the run that first finds it to the run that proves its end.

Invariants:
1. An incident ends only when every check and machine that saw it has looked again and no longer sees it.
2. An incident is explained only by another that exists now, and never in a circle, so some cause is always mailed.
"""
import contextlib
import dataclasses
import json
from dataclasses import dataclass, field
from pathlib import Path

from kezek_setup.base import files, paths, tasks
from kezek_setup.base.system import Failure, say
from kezek_setup.checks.finding import GRACE_S, SLOW_GRACE_S, Finding, Problem, one_line
from kezek_setup.parts import statements

DISK_TIMEOUT_S = 10


@dataclass
class Incident:
    since: float
    explained: float = 0  # When it last followed from another problem. Its grace period begins anew then.
    ended: float = 0
    sources: list[str] = field(default_factory=list)  # The checks and machines that see it, or may still see it.
    unit: str = ""  # The first argument of the operator's script.
    mailed: float = 0  # When the mail server last accepted its alert.
    scripted: float = 0  # When the script last took its alert.
    attempted: float = 0  # When an e-mail about it last failed, why, and how often in a row.
    refusal: str = ""
    refusal_count: int = 0
    is_delegated: bool = False  # This machine could not mail it, and has passed it to the reporter.


Incidents = dict[str, Incident]


def read(path: Path) -> Incidents:
    """Returns nothing for a file that is missing, damaged or from version 0.3. Its alerts are then sent again."""
    try:
        return {subject: Incident(**stored) for subject, stored in json.loads(path.read_bytes()).items()}
    except (OSError, ValueError, TypeError, AttributeError):
        return {}


def load() -> Incidents:
    if not paths.ALERTS.exists():
        with contextlib.suppress(Failure):
            return tasks.Task("incidents", lambda: read(paths.SAVED_ALERTS), DISK_TIMEOUT_S).result()
    return read(paths.ALERTS)


def encode(incidents: Incidents) -> bytes:
    return json.dumps({subject: dataclasses.asdict(incident) for subject, incident in incidents.items()}).encode()


def save(incidents: Incidents) -> None:
    """The copy on the disk lets an all-clear follow a reboot. Either copy is enough if the other cannot be written."""
    try:
        files.write(paths.ALERTS, encode(incidents))
    except OSError:
        paths.ALERTS.unlink(missing_ok=True)

    def save_to_disk() -> None:
        files.make_directory(paths.SETUP)
        files.write(paths.SAVED_ALERTS, encode(incidents))

    with contextlib.suppress(Failure):
        tasks.Task("incidents", save_to_disk, DISK_TIMEOUT_S).result()


def last_refusal() -> str:
    """Returns why an alert about a current problem could not be mailed, or an empty string."""
    return next((incident.refusal for subject, incident in read(paths.ALERTS).items()
                 if incident.refusal and not incident.ended and subject != statements.CANNOT_MAIL), "")


def root_causes(problems: dict[str, Problem]) -> set[str]:
    """Returns the subjects that no other explains. Problems that only explain each other are all root causes."""
    ancestors = {subject: set(problem.causes) & problems.keys() for subject, problem in problems.items()}
    for middle in problems:
        for found in ancestors.values():
            if middle in found:
                found |= ancestors[middle]
    return {subject for subject, found in ancestors.items() if all(subject in ancestors[cause] for cause in found)}


class Observation:
    """What one run has learned from this machine's checks and from the other machines' statements."""

    def __init__(self, findings: dict[str, Finding], stated: dict[str, statements.Statement | None]) -> None:
        self.problems: dict[str, Problem] = {}
        self.sources: dict[str, list[str]] = {}
        self.uncertain = {name for name, found in findings.items() if not found.is_complete}
        self.uncertain |= {address for address, statement in stated.items() if statement is None}
        for name, found in findings.items():
            for problem in found.problems:
                self.add(name, problem)
        self.own, self.checks = dict(self.problems), set(findings)
        self.own_roots = root_causes(self.own)
        explained_there = set()
        for address, statement in stated.items():
            for subject, text in (statement or {}).items():
                self.add(address, self.relayed(address, subject, text))
                explained_there |= set() if text else {subject}
        roots = root_causes(self.problems)
        # Two machines can each explain the other's cause, so a root that explains something here stays a root.
        needed = {cause for problem in self.own.values() for cause in problem.causes}
        self.roots = roots - (explained_there - (needed & self.own_roots))

    def relayed(self, address: str, subject: str, text: str) -> Problem:
        if subject in self.own:
            text = text.replace(one_line(self.own[subject].text), "").strip()
        return Problem(subject, text and f"{address} reports: {text}",
                       [] if subject in self.own else [f"On {address}: sudo kezek-setup check"],
                       SLOW_GRACE_S if subject == statements.CANNOT_MAIL else GRACE_S, is_shared=True)

    def add(self, source: str, problem: Problem) -> None:
        known = self.problems.get(problem.subject, dataclasses.replace(problem, text=""))
        addition = "" if one_line(problem.text).removesuffix("…") in known.text else one_line(problem.text)
        self.problems[problem.subject] = dataclasses.replace(
            known, text=f"{known.text}\n{addition}".strip(), causes=known.causes + problem.causes,
            advice=list(dict.fromkeys(known.advice + problem.advice)))
        self.sources.setdefault(problem.subject, []).append(source)

    def apply(self, incidents: Incidents, now: float) -> None:
        for subject in self.problems.keys() - incidents.keys():
            checks = [source for source in self.sources[subject] if source in self.checks]
            incidents[subject] = Incident(now, unit=f"kezek-{checks[-1] if checks else 'machines'}")
            if subject in self.own_roots:
                say(f"{subject}: {one_line(self.own[subject].text)}")
        for subject, incident in incidents.items():
            incident.sources = sorted({*self.sources.get(subject, []), *self.uncertain.intersection(incident.sources)})
            incident.ended = 0 if incident.sources else incident.ended or now
            if subject in self.problems and subject not in self.roots:
                incident.explained = now

    def has_lasted(self, subject: str, incident: Incident, now: float) -> bool:
        return abs(now - max(incident.since, incident.explained)) >= self.problems[subject].grace_s

    def statement(self, incidents: Incidents, now: float) -> statements.Statement:
        """The reporter applies the usual grace period, so a problem with a longer one is stated once it has lasted."""
        return {subject: one_line(problem.text) if subject in self.own_roots else ""
                for subject, problem in self.own.items() if problem.is_shared or incidents[subject].is_delegated
                if problem.grace_s <= GRACE_S or subject == statements.CANNOT_MAIL
                or abs(now - incidents[subject].since) >= problem.grace_s}
