#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Summarizes the nodes' exports, and checks that they agree with each other and with the acknowledged commands.

It uses none of the product's code. It exits with code 1 if an export or a digest differs, or if an acknowledged command
is not at its index on every node.
"""
import argparse
import collections
import datetime
import json
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))  # The cluster tests run this with `python3 -I`.

import transfer_tally  # noqa: E402

BY_WISHES, BY_CALL, BY_SPEED = "assigned by wishes", "claimed after a call", "claimed when open to all"


class History:
    """What one export tells."""

    def __init__(self, path: str, territory: int = 0) -> None:
        self.territory = territory
        self.town_of: dict[tuple[str, int], int] = {}
        self.counts: collections.Counter = collections.Counter()
        self.by_category: collections.Counter = collections.Counter()
        self.places = 0
        self.towns_by_wishes: set[int] = set()
        self.wishing: set[int] = set()
        self.called_on: dict[int, int] = {}
        self.taken_on: collections.Counter = collections.Counter()
        self.children: set[str] = set()
        self.requests: dict[int, tuple[str, str]] = {}
        self.acted: set[str] = set()
        self.terms: list[int] = []
        self.offset_minutes = 0
        self.faults: list[str] = []
        self.twice: list[str] = []
        self.last = 0
        self.transfers = transfer_tally.Tally()
        with open(path, encoding="utf-8") as file:
            for line in file:
                self.take(json.loads(line))

    def day(self, time: int) -> str:
        moment = datetime.datetime.fromtimestamp(time / 1000 + self.offset_minutes * 60, datetime.timezone.utc)
        return moment.strftime("%Y-%m-%d")

    def hour(self, time: int) -> str:
        moment = datetime.datetime.fromtimestamp(time / 1000 + self.offset_minutes * 60, datetime.timezone.utc)
        return moment.strftime("%d %B %H:%M:%S")

    def is_elsewhere(self, entry: dict) -> bool:
        """Whether an entry is about another town than the one that is looked at."""
        town = entry.get("territory") or next(
            (self.town_of.get((field, entry[field])) for field in ("application", "kindergarten") if field in entry), None)
        if entry["type"] == "application":
            self.town_of["application", entry["index"]] = town
        elif entry["type"] == "kindergarten":
            self.town_of["kindergarten", entry["kindergarten"]] = town
        return self.territory != 0 and town not in (None, self.territory)

    def take(self, entry: dict) -> None:
        index, kind, result = entry["index"], entry["type"], entry.get("result")
        if index != self.last + 1:
            self.faults.append(f"Entry {index} follows entry {self.last}.")
        self.last = index
        if entry["term"] not in self.terms[-1:]:
            self.terms.append(entry["term"])
        if "request" in entry:
            self.requests[index] = (entry["request"], result)
            if result not in ("repeated", "conflict"):
                if entry["request"] in self.acted:
                    self.faults.append(f"Request {entry['request']} was executed a second time in entry {index}.")
                self.acted.add(entry["request"])
        if self.is_elsewhere(entry):
            return
        self.counts[kind, result] += 1
        if result != "ok":
            return
        self.transfers.take(entry)
        if kind == "territory":
            self.offset_minutes = entry["utc_offset_minutes"]
        elif kind == "application":
            self.by_category[entry["category"]] += 1
            if entry["child"] in self.children:
                self.twice.append(f"Child {entry['child']} got a second application in entry {index}.")
            self.children.add(entry["child"])
        elif kind == "vacancy":
            self.places += entry["places"]
        elif kind == "policy" and "by_wishes" in entry:
            (self.towns_by_wishes.add if entry["by_wishes"] else self.towns_by_wishes.discard)(entry["territory"])
        elif kind == "wish":
            (self.wishing.add if entry["first"] else self.wishing.discard)(entry["application"])
        elif kind == "grant" and self.gives_place(entry["application"]):
            self.taken_on[self.day(entry["time"]), BY_WISHES] += 1
        elif kind == "grant":
            self.called_on[entry["application"]] = entry["time"]
        elif kind == "transfer":
            town = self.town_of.get(("application", entry["application"]), 0)
            self.transfers.begin(entry, town, self.day(entry["time"]))
        elif kind == "claim":
            self.taken_on[self.day(entry["time"]), BY_CALL if entry["application"] in self.called_on else BY_SPEED] += 1

    def gives_place(self, application: int) -> bool:
        """Whether a grant is a place at once, and no call: by wishes, for a family that told some."""
        return application in self.wishing and self.town_of.get(("application", application)) in self.towns_by_wishes

    def calls(self) -> int:
        return self.counts["grant", "ok"] - self.taken(BY_WISHES)

    def taken(self, *ways: str) -> int:
        """How many places families got in these ways; without any, in all."""
        return sum(number for (_, way), number in self.taken_on.items() if not ways or way in ways)


def table(rows: list[tuple[str, str]]) -> str:
    width = max(len(name) for name, _ in rows)
    return "\n".join(f"  {name:<{width}}  {value}" for name, value in rows)


def figures(history: History) -> list[tuple[str, str]]:
    count = history.counts
    grants = [time for time in history.called_on.values()]
    held = history.transfers.outcomes("singles")["open"]  # A completed single has given its old place in return.
    rows = [
        ("entries in the whole ledger", f"{history.last:,}"),
        ("kindergartens", f"{count['kindergarten', 'ok']:,}"),
        ("children", f"{count['application', 'ok']:,}  (" + ", ".join(
            f"{word} {number:,}" for word, number in sorted(history.by_category.items())) + ")"),
        ("places reported", f"{history.places:,}"),
        ("families called", f"{history.calls():,}" + (
            f"  from {history.hour(min(grants))} to {history.hour(max(grants))}" if grants else "")),
        ("calls refused", f"{sum(n for (kind, result), n in count.items() if kind == 'grant' and result != 'ok'):,}"),
        ("places given in queue order", f"{history.taken(BY_WISHES, BY_CALL):,}  ({history.taken(BY_WISHES):,} {BY_WISHES}, "
                                        f"{history.taken(BY_CALL):,} {BY_CALL})"),
        ("places open to all and claimed", f"{history.taken(BY_SPEED):,}"),
        ("places left", f"{history.places - history.taken() - held:,}"),
        ("children enrolled", f"{count['enrol', 'ok'] - history.transfers.confirmations:,}"),
    ]
    for (day, way), number in sorted(history.taken_on.items()):
        rows.append((f"places on {day}", f"{number:,} {way}"))
    refused = sorted((result, n) for (kind, result), n in count.items() if kind == "claim" and result != "ok")
    rows.append(("refused claims in the ledger", ", ".join(f"{result} {n:,}" for result, n in refused) or "none"))
    rows += history.transfers.rows()
    rows.append(("Raft terms", ", ".join(map(str, history.terms))))
    return rows


def check_conservation(history: History) -> list[str]:
    """Of a story in which nobody takes back and asks again."""
    faults = list(history.twice)
    if history.taken() > history.places:
        faults.append(f"{history.taken()} children got a place, but only {history.places} were reported.")
    if history.calls() > history.places:
        faults.append(f"{history.calls()} families were called for only {history.places} places.")
    return faults


def check_story(history: History) -> list[str]:
    """Returns an error for each kind of event that the demonstration must include, but the ledger lacks."""
    events = {"No family received a place by its wishes.": history.taken(BY_WISHES), "No family was called.": history.called_on,
              "No called family claimed a place.": history.taken(BY_CALL),
              "No family claimed a place that was open to all.": history.taken(BY_SPEED)}
    events |= {f"No transfers of the kind \"{shape}\" were completed.": history.transfers.outcomes(shape)["completed"]
               for shape in transfer_tally.SHAPES}
    return [sentence for sentence, happened in events.items() if not happened]


def check_answers(history: History, paths: list) -> tuple[int, list[str]]:
    acknowledged, faults = 0, []
    for path in paths:
        with open(path, encoding="utf-8") as file:
            for line in file:
                answer = json.loads(line)
                acknowledged += 1
                stored = history.requests.get(answer["index"])
                if stored != (answer["request"], answer["result"]):
                    found = f"request {stored[0]} ({stored[1]})" if stored else "no request"
                    faults.append(f"Request {answer['request']} was acknowledged as entry {answer['index']} "
                                  f"({answer['result']}), but the ledger has {found} there.")
    return acknowledged, faults


def same_bytes(first: str, second: str) -> bool:
    with open(first, "rb") as one, open(second, "rb") as other:
        while True:
            a, b = one.read(1 << 20), other.read(1 << 20)
            if a != b:
                return False
            if not a:
                return True


def check_agreement(history: History, exports: list[tuple[str, str]], digests: list[tuple[str, str]],
                    answers: list) -> tuple[int, list[str]]:
    """Returns the number of acknowledged commands, and the errors. HISTORY is that of the first export."""
    faults = list(history.faults)
    for name, path in exports[1:]:
        if not same_bytes(exports[0][1], path):
            faults.append(f"The export of {name} differs from that of {exports[0][0]}.")
    for name, digest in digests[1:]:
        if digest != digests[0][1]:
            faults.append(f"The state digest of {name} differs from that of {digests[0][0]}.")
    acknowledged, lost = check_answers(history, answers)
    if lost:
        faults += [f"Acknowledged commands were lost or changed: {len(lost):,} of {acknowledged:,}.", *lost[:10]]
    return acknowledged, faults


def describe(history: History, digests: list[tuple[str, str]], acknowledged: int, faults: list[str]) -> str:
    rows = [*figures(history), *((f"state digest, {name}", digest) for name, digest in digests),
            ("acknowledged commands checked", f"{acknowledged:,}")]
    verdict = [f"  ERROR: {fault}" for fault in faults] or [
        "  All checks passed: the exports and digests are identical, and no acknowledged command was lost."]
    return "\n".join([table(rows), "", *verdict])


def pairs(values: list[str]) -> list[tuple[str, str]]:
    return [tuple(value.split("=", 1)) for value in values]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--export", action="append", required=True, metavar="NODE=FILE",
                        help="a node's name and the output of `kezek-audit export`; repeat it for each node")
    parser.add_argument("--digest", action="append", default=[], metavar="NAME=HEX",
                        help="a node's or a replay's name and its state digest after the last entry; repeat it for each")
    parser.add_argument("--answers", nargs="*", default=[], metavar="FILE",
                        help="files of acknowledged commands, as JSON lines with the members request, index and result")
    parser.add_argument("--agreement-only", action="store_true",
                        help="do not compare the numbers of places and children, because families declined or withdrew")
    arguments = parser.parse_args()

    exports, digests = pairs(arguments.export), pairs(arguments.digest)
    history = History(exports[0][1])
    acknowledged, faults = check_agreement(history, exports, digests, arguments.answers)
    faults += [] if arguments.agreement_only else check_conservation(history)
    print(describe(history, digests, acknowledged, faults))
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
