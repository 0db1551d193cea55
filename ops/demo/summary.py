#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What happened, computed from the nodes' exports alone, and whether everything agrees.

    summary.py --export NODE=FILE … --digest NAME=HEX … --answers FILE … [--agreement-only | --story] [--territory N]

Exports are `kezek-audit export` of each node, digests are what each node and an offline replay say of the state after the
last entry, answers are the JSON lines ({"request", "index", "result"}) of all that was acknowledged. With --territory the
figures are those of one town; agreement is always that of the whole ledger. Links no code of the project. Exits 1 when an
export or a digest differs, or an acknowledged entry is not at its index everywhere.
"""
import argparse
import collections
import datetime
import json
import pathlib
import sys

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent))  # The cluster tests run this with `python3 -I`.

import transfer_tally  # noqa: E402

BY_WISHES, BY_CALL, BY_SPEED = "by wishes", "by a call", "open to all"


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
            self.faults.append(f"index {index} follows {self.last}")
        self.last = index
        if entry["term"] not in self.terms[-1:]:
            self.terms.append(entry["term"])
        if "request" in entry:
            self.requests[index] = (entry["request"], result)
            if result not in ("repeated", "conflict"):
                if entry["request"] in self.acted:
                    self.faults.append(f"request {entry['request']} is acted on twice (entry {index})")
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
                self.twice.append(f"child {entry['child']} waits twice (entry {index})")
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


def figures(history: History) -> str:
    count = history.counts
    grants = [time for time in history.called_on.values()]
    held = history.transfers.outcomes("singles")["open"]  # A completed single has given its old place in return.
    rows = [
        ("entries", f"{history.last:,}"),
        ("kindergartens", f"{count['kindergarten', 'ok']:,}"),
        ("children", f"{count['application', 'ok']:,}  (" + ", ".join(
            f"{word} {number:,}" for word, number in sorted(history.by_category.items())) + ")"),
        ("places reported", f"{history.places:,}"),
        ("calls", f"{history.calls():,}" + (
            f"  from {history.hour(min(grants))} to {history.hour(max(grants))}" if grants else "")),
        ("calls refused", f"{sum(n for (kind, result), n in count.items() if kind == 'grant' and result != 'ok'):,}"),
        ("places by turn", f"{history.taken(BY_WISHES, BY_CALL):,}  ({history.taken(BY_WISHES):,} by wishes, "
                           f"{history.taken(BY_CALL):,} by a call)"),
        ("places by speed", f"{history.taken(BY_SPEED):,}"),
        ("places left", f"{history.places - history.taken() - held:,}"),
        ("enrolled", f"{count['enrol', 'ok'] - history.transfers.confirmations:,}"),
    ]
    for (day, way), number in sorted(history.taken_on.items()):
        rows.append((f"places on {day}", f"{number:,} {way}"))
    refused = sorted((result, n) for (kind, result), n in count.items() if kind == "claim" and result != "ok")
    rows.append(("claims refused", ", ".join(f"{result} {n:,}" for result, n in refused) or "none"))
    rows += history.transfers.rows()
    rows.append(("terms", ", ".join(map(str, history.terms))))
    return table(rows)


def check_conservation(history: History) -> list[str]:
    """Of a story in which nobody takes back and asks again."""
    faults = list(history.twice)
    if history.taken() > history.places:
        faults.append(f"{history.taken()} children got {history.places} places")
    if history.calls() > history.places:
        faults.append(f"{history.calls()} calls for {history.places} places")
    return faults


def check_story(history: History) -> list[str]:
    """Of the demonstration: the places went by wishes and calls, then the rest opened to all, and families raced for it."""
    events = {"nobody got a place by wishes": history.taken(BY_WISHES), "no family was called": history.called_on,
              "nobody who was called took a place": history.taken(BY_CALL),
              "nobody took a place that was open to all": history.taken(BY_SPEED)}
    events |= {f"no {shape} were completed": history.transfers.outcomes(shape)["completed"]
               for shape in transfer_tally.SHAPES}
    return [sentence for sentence, happened in events.items() if not happened]


def check_answers(history: History, paths: list[str]) -> tuple[int, list[str]]:
    acknowledged, faults = 0, []
    for path in paths:
        with open(path, encoding="utf-8") as file:
            for line in file:
                answer = json.loads(line)
                acknowledged += 1
                stored = history.requests.get(answer["index"])
                if stored != (answer["request"], answer["result"]):
                    faults.append(f"acknowledged {answer} but entry {answer['index']} is {stored}")
    return acknowledged, faults


def same_bytes(first: str, second: str) -> bool:
    with open(first, "rb") as one, open(second, "rb") as other:
        while True:
            a, b = one.read(1 << 20), other.read(1 << 20)
            if a != b:
                return False
            if not a:
                return True


def pairs(values: list[str]) -> list[tuple[str, str]]:
    return [tuple(value.split("=", 1)) for value in values]


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__.splitlines()[0])
    parser.add_argument("--export", action="append", required=True)
    parser.add_argument("--digest", action="append", default=[])
    parser.add_argument("--answers", nargs="*", default=[])
    parser.add_argument("--agreement-only", action="store_true", help="judge no places: there were declines or withdrawals")
    parser.add_argument("--story", action="store_true", help="the demonstration's calls, race and transfers must have happened")
    parser.add_argument("--territory", type=int, default=0, help="whose figures; 0: of all")
    arguments = parser.parse_args()

    exports, digests = pairs(arguments.export), pairs(arguments.digest)
    history = History(exports[0][1], arguments.territory)
    faults = history.faults + ([] if arguments.agreement_only else check_conservation(history))
    faults += check_story(history) if arguments.story else []
    for name, path in exports[1:]:
        if not same_bytes(exports[0][1], path):
            faults.append(f"the export of {name} differs from that of {exports[0][0]}")
    if len({digest for _, digest in digests}) > 1:
        faults.append("the digests differ")
    acknowledged, lost = check_answers(history, arguments.answers)
    faults += lost[:10] + ([f"… and {len(lost) - 10} more"] if len(lost) > 10 else [])

    print(figures(history))
    print(table([(f"digest, {name}", digest) for name, digest in digests]) if digests else "")
    print(table([("acknowledged", f"{acknowledged:,}, lost or different: {len(lost):,}"),
                 ("exports", f"{len(exports)}, {'equal' if not any('export' in fault for fault in faults) else 'DIFFERENT'}")]))
    for fault in faults:
        print(f"  WRONG: {fault}")
    print("  everything agrees" if not faults else f"  wrong: {len(faults)}")
    return 1 if faults else 0


if __name__ == "__main__":
    sys.exit(main())
