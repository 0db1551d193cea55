# SPDX-License-Identifier: Apache-2.0
"""The witnesses' states as the gateway reports them, and what to do about each state."""
import json
from dataclasses import dataclass
from typing import Any

from kezek_setup.base import paths, system
from kezek_setup.base.system import Failure, say
from kezek_setup.parts import log_identity, portal
from kezek_setup.parts.log_identity import Identity

RESPONSE_TIMEOUT_S = 30
"""The time for the gateway's first checkpoint, and for one request to a witness that hangs."""
PROXY_ADVICE = "If your network needs a proxy, on the first machine: sudo kezek-setup town --outbound-proxy URL"

SUMMARIES = {
    "waiting": "has not been asked yet",
    "unreachable": "cannot be reached",
    "unknown_log": "does not know this log",
    "unknown_key": "knows this origin, but not this log key",
    "invalid": "refuses the request, or sends an invalid cosignature",
    "ahead": "has cosigned more entries than this gateway has",
    "fork": "REFUSES this ledger, because it has cosigned a different history",
}


@dataclass(frozen=True)
class Status:
    """One member of `witnesses` in /api/v1/witnesses."""

    name: str
    key: str
    state: str
    size: int
    time: str | None
    is_silent: bool
    problem: str | None

    def __str__(self) -> str:
        last = f"{self.size} entries at {self.time}"
        if self.state == "cosigned":
            return f"{self.name} cosigned {last}"
        is_explained = self.problem is None or self.state in ("unknown_log", "unknown_key")
        return (f"{self.name} {SUMMARIES.get(self.state, f'is in the state {self.state}')}"
                + ("" if is_explained else f" ({self.problem})") + (f"; it last cosigned {last}" if self.time else ""))

    @property
    def needs_action(self) -> bool:
        """A witness that cosigned within the last day may be briefly unreachable, or ahead of this gateway."""
        may_pass = self.state in ("cosigned", "waiting", "ahead") or (self.state == "unreachable" and bool(self.time))
        return self.is_silent or not may_pass


def ask_gateway(path: str) -> Any:
    status, text = portal.status_page(f"/api/v1/{path}")
    if status != 200:
        raise Failure(f"the gateway does not report /api/v1/{path}: {f'status {status}' if status else text}. "
                      f"`sudo journalctl -e -u {portal.GATEWAY}` shows its log")
    return json.loads(text)


def statuses_in(report: Any) -> list[Status]:
    return [Status(**{name: row[name] for name in Status.__annotations__}) for row in report["witnesses"]]


def fetch(identity: Identity) -> list[Status]:
    """Fails unless the gateway is running with this identity."""
    report = ask_gateway("witnesses")
    statuses = statuses_in(report)
    if report["log_key"] != identity.verifier_key() \
            or {status.key for status in statuses} != {witness.key for witness in identity.witnesses}:
        raise Failure(f"the gateway is running with another log key, origin or witnesses than {paths.GATEWAY_CONFIG} "
                      f"names. If that file and its log key are right, run `sudo systemctl restart {portal.GATEWAY}`")
    return statuses


def await_responses(identity: Identity) -> list[Status]:
    """Returns the states once the gateway has asked every witness, or after a timeout."""
    system.wait_until(lambda: all(status.state != "waiting" for status in fetch(identity)), RESPONSE_TIMEOUT_S)
    return fetch(identity)


def last_entry_kept() -> int | None:
    """Returns the last entry that the latest restore kept, or None if the cluster was never restored."""
    described = ask_gateway("cluster")
    ends: list[int] = [period["until"] for period in described.get("cluster nodes", [])
                       if period["cluster"] != described["cluster"]]
    return max(ends, default=None)


def registration(identity: Identity) -> list[str]:
    """Returns the lines that a witness's operator needs."""
    return [f"  origin:  {identity.origin}", f"  log key: {identity.verifier_key()}"]


def advice(identity: Identity, status: Status) -> list[str]:
    witness = next(witness for witness in identity.witnesses if witness.key == status.key)
    url = witness.url
    register = [f"Ask its operator to add this log, as {paths.MANUAL}/run-a-witness.md describes:",
                *registration(identity), "The gateway keeps trying, and needs no further command."]
    lines = {
        "unknown_log": [*register, f"If the witness has this log already, check its URL, {url}."],
        "unknown_key": [*register, f"If the town had another log key before, see {paths.MANUAL}/keys.md#the-log-key."],
        "unreachable": [f"Ask its operator whether it is running at {url}, and let this machine connect to it.",
                        PROXY_ADVICE,
                        f"If it is gone for good: sudo kezek-setup witness remove {status.name}"],
        "invalid": [f"Ask its operator to confirm the verifier key {status.key} and the URL {url}."],
        "ahead": ["This passes with the next attempt, unless the ledger has lost entries. Run "
                  "`sudo kezek-setup witness` again then."],
        "fork": ["If a restore has lost entries: sudo kezek-setup witness restart",
                 f"Otherwise change nothing, and follow {paths.MANUAL}/witnesses.md#when-a-witness-refuses."],
    }.get(status.state, [f"sudo journalctl -e -u {portal.GATEWAY}"] if status.is_silent else [])
    if lines and witness.interval_s:
        lines.append(f"Attempts are {witness.interval_s} s apart. For one now, unless the witness asked for a pause: "
                     f"sudo systemctl restart {portal.GATEWAY}")
    return lines


def show(identity: Identity, statuses: list[Status]) -> None:
    for status in statuses:
        say(f"{status}.")
        for line in advice(identity, status):
            say(f"  {line}")


def explain_restore(is_newest_archive: bool) -> None:
    """Says what a restore means for the witnesses. Their failure is not a failure of the restore."""
    identity = log_identity.configured()
    if identity is None and not is_newest_archive:
        say("\nThis backup has no log key. If the town had witnesses, add each again with your copy of that key:\n\n"
            "  sudo kezek-setup witness add 'VKEY URL' --log-key FILE --log-origin ORIGIN")
    elif identity is not None and identity.witnesses:
        say(f"\nThe log key and the origin {identity.origin} are restored. The witnesses keep cosigning unless\n"
            "entries that they have seen were lost. In that case they refuse, and you get an alert. See\n"
            f"{paths.MANUAL}/witnesses.md#after-a-restore\n")
        try:
            show(identity, await_responses(identity))
        except Failure as error:
            say(f"Their states are not known yet: {error}.")
