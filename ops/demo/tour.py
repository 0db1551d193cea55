# SPDX-License-Identifier: Apache-2.0
"""What a visitor needs to take a child from its application to its enrolment: identity numbers and free places.

The portal's banner shows the steps (client/portal/src/demo). It does so only if the pages include tour.json, so other
gateways with --demo promise nothing that only this program provides.
"""

from __future__ import annotations

import hmac
import json
import os
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    import pathlib

    from demo import portal  # The tests also have a module of this name.

BIRTH_YEAR = 2020
"""The birth year in the sample identity numbers. No generated child has it, so a visitor's child is first."""
POSITION_MAX = 200
"""No places are reported for a child that is further back. The village's queues are shorter, but not the city's."""
KINDERGARTENS_OFFERED = 5


def invent_identity(birth_year: int, application: int) -> str:
    """Returns a valid identity number that contains the application's number, which must be below 10,000."""
    beginnings = (f"{birth_year % 100}07{day}5{application:04}" for day in (15, 16))  # One has a check digit.
    checked = ((digits, sum(weight * int(it) for weight, it in enumerate(digits, 1)) % 11) for digits in beginnings)
    return next(f"{digits}{check}" for digits, check in checked if check < 10)


def identify_children(ledger: pathlib.Path, pseudonym_keys: pathlib.Path) -> dict[int, str]:
    """Gives each child in the JSON Lines of LEDGER the pseudonym of an invented number, and returns the numbers."""
    keys = dict(line.split() for line in pseudonym_keys.read_text().splitlines())
    entries = [json.loads(line) for line in ledger.read_bytes().splitlines()]
    identities = {}
    for entry in entries:
        if entry["type"] == "application":
            number = identities[entry["index"]] = invent_identity(entry["birth_year"], entry["index"])
            entry["child"] = hmac.digest(bytes.fromhex(keys[number[:2]]), number.encode(), "sha256")[:16].hex()
    ledger.write_text("".join(f"{json.dumps(entry)}\n" for entry in entries))
    return identities


def write_pages(pages: pathlib.Path, built: pathlib.Path, identities: dict[int, str], audit_page: pathlib.Path) -> None:
    """Creates the directory PAGES, with links to the BUILT portal and with tour.json."""
    pages.mkdir()
    for path in built.iterdir():
        (pages / path.name).symlink_to(path)
    (pages / "tour.json").write_text(json.dumps({"identities": identities, "birth_year": BIRTH_YEAR,
                                                 "position_max": POSITION_MAX,
                                                 "audit_page": os.path.relpath(audit_page)}))


class Heads:
    """Acts for the kindergartens, which report enough places for the visitors' children to be called."""

    def __init__(self, town: portal.Portal, application: int) -> None:
        """APPLICATION is the child of the printed link. Every later application is a visitor's too."""
        self.town = town
        self.application = application
        self.first_index = self.territories()["index"]

    def territories(self) -> Any:
        return json.loads(self.town.ask("/api/v1/territories")[1])

    def rows(self, *arguments: object) -> list[Any]:
        return [json.loads(line) for line in self.town.kezek(*arguments, "-o", "jsonl").splitlines()]

    def report_places(self) -> None:
        """Call this before the clock moves. It skips the towns whose next event is not the publication."""
        listing = self.territories()
        publishing = {it["territory"] for it in listing["territories"] if it["next_evening"] < it["next_morning"]}
        entries = self.rows("watch", "--from", self.first_index, "--to", listing["index"])
        applied = [it["index"] for it in entries if it["type"] == "application" and it["result"] == "ok"]
        needed: dict[tuple[int, int, str], int] = {}
        for application in self.application, *applied:
            child, = self.rows("show", application)
            if child["territory"] not in publishing or not 0 < child["position"] <= POSITION_MAX:
                continue
            kindergartens = [it["kindergarten"] for it in self.rows("kindergarten", "list", child["territory"])
                             if it["open"] and it["kindergarten"] in (child["wishes"] or [it["kindergarten"]])]
            del kindergartens[KINDERGARTENS_OFFERED:]
            for kindergarten in kindergartens:
                place = kindergarten, child["birth_year"], child["kind"]
                needed[place] = max(needed.get(place, 0), child["position"] // len(kindergartens) + 1)
        for place, count in needed.items():
            self.town.kezek("vacancy", *place, count)
