# SPDX-License-Identifier: Apache-2.0
"""Writes the files for the browser tests of kezek-audit.html: page_files.py KEZEK-AUDIT DIRECTORY

The ledger has 30 children and two abuses. A clerk gives the last child an undocumented privilege, and an administrator
rests the first two. The town's clock is later set back by an hour. story.json has the applications' numbers.
"""
from __future__ import annotations

import hashlib
import json
import pathlib
import re
import sys

import audit
import signing
from desk_town import CHIEF, CLERK, DAY, HOUR, PAPER, PORTAL, DeskTown
from ledger_file import encode
from test_checkpoints import CLUSTER, Ledger, golden, membership, second
from witness_notes import Tree, Witness

TOWN = "<img src=x onerror=alert(1)>\u202eTown"
KINDERGARTEN = "=1+1</script><i>\u2067Sun"
NO_PAPER = "00" * 16
SATURDAY = 1793422800000  # 2026-10-31, 09:00 at UTC+04:00
SLIP = {"text": "Анықтама 17 · out of turn · 2026-10-26", "salt": bytes(range(32)).hex()}
ORIGIN = "kezek.example"
SIGNERS = [second.Signer(node, bytes([node]) * 32) for node in (1, 2, 3)]
STRANGERS = [second.Signer(node, bytes([node + 10]) * 32) for node in (1, 2, 3)]


def tell_story(town: DeskTown) -> list[int]:
    town.add(CHIEF, "territory", territory=2, name="Ақсу", utc_offset_minutes=300)
    town.kindergarten(7, KINDERGARTEN)
    children = [town.apply(7, 8) for _ in range(30)]
    town.time += DAY
    town.add(CLERK, "reclassify", children[-1], category="out_of_turn", evidence=NO_PAPER)
    town.call(children[-1])
    for child in children[:2]:
        town.add(CHIEF, "rest", child)
    town.call(children[2])
    town.time += 2 * HOUR
    town.add(CHIEF, "territory", territory=1, name=TOWN, utc_offset_minutes=240)
    return children


def undo_on_saturday(town: DeskTown, children: list[int]) -> None:
    """Continues the story with a privilege on a day off, and then the end of a rest."""
    town.time = SATURDAY
    town.add(CLERK, "reclassify", children[9], category="out_of_turn", evidence=NO_PAPER)
    town.add(PORTAL, "ready", children[1])


def write_transfer(out: pathlib.Path, town: DeskTown) -> None:
    """A clerk repeats the first mover's wishes, and so the second one moves. A third child stays, and one waits."""
    town.policy(transfers=True)
    children = []
    for _ in range(3):
        children.append(town.apply())
        town.add(CHIEF, "attend", children[-1], kindergarten=8, evidence=PAPER)
    _, passed, favourite = children
    town.time += 35 * DAY  # The recorded places are then no part of the finding.
    town.apply(8)
    for actor, child in (PORTAL, passed), (PORTAL, favourite), (CLERK, passed):
        town.wish(actor, child, 7)
    town.call()
    town.add(0, "transfer", favourite, partner=0, second_partner=0)
    town.output("pack", "--out", out / "transfer.ledger")
    (out / "transfer.json").write_text(json.dumps([passed, favourite]))


def signable(town: DeskTown) -> Ledger:
    """Returns the town's entries so far, as those of the cluster of SIGNERS."""
    ledger = Ledger()
    ledger.place, ledger.count, ledger.since = town.place, 0, 0
    ledger.lines = [membership(SIGNERS) | {"index": 1, "time": 0}, *town.lines[1:]]
    return ledger


def write_visits(out: pathlib.Path, town: DeskTown) -> None:
    """Writes another history of the same cluster, with one favour before each of two audits. Only the first has
    a slip. The territories 1 and 2 form a region."""
    for territory in 2, 3:
        town.add(CHIEF, "territory", territory=territory, name=f"Village {territory}", utc_offset_minutes=300)
        town.apply(actor=CHIEF, territory=territory)
    for territory, region in (1, {"kk": "Ақмола", "en": "Akmola"}), (2, "Ақмола"):
        town.add(CHIEF, "details", territory=territory, kindergarten=0, content=json.dumps({"region": region}))
    children = [town.apply(7) for _ in range(9)]
    ledger = signable(town)
    town.lines = ledger.lines
    (out / "slip.json").write_text(json.dumps(SLIP | {"application": children[-1]}))
    mark = hashlib.sha256(bytes.fromhex(SLIP["salt"]) + SLIP["text"].encode()).hexdigest()[:32]
    for name, evidence in ("october", mark), ("december", PAPER):
        favourite = children.pop()
        town.add(CLERK, "reclassify", favourite, category="out_of_turn", evidence=evidence)
        town.call(favourite)
        town.add(PORTAL, "enrol", favourite, result="not_allowed")
        town.add(CHIEF, "enrol", favourite)
        ledger.checkpoint(SIGNERS, version=5)
        town.expect(0, "pack", "--data", ledger.build(ledger.lines), "--out", out / f"{name}.ledger")
        town.time += 41 * DAY


def write_unsigned_staff(out: pathlib.Path, town: DeskTown) -> None:
    """Writes a ledger in which an administrator's unsigned application follows a signed one."""
    key = signing.Key("P-256")
    town.import_any([audit.MEMBERSHIP | {"cluster": signing.CLUSTER}, audit.TERRITORY,
                     {"index": 3, "time": audit.TERRITORY["time"], "type": "actor", "number": 1,
                      "role": "administrator", "territory": 0, "kindergarten": 0, "key_hash": key.hash},
                     key.sign_entry(audit.application(4, 4, actor=1)), audit.application(5, 5, actor=1)],
                    town.place / "unsigned-staff")
    town.run_audit("pack", "--data", town.place / "unsigned-staff", "--out", out / "unsigned-staff.ledger")


def write_files(out: pathlib.Path, town: DeskTown) -> None:
    children = tell_story(town)
    ledger = signable(town)
    older = ledger.checkpoint(SIGNERS, version=5) + 1
    ledger.add(ledger.child(1001, actor=PORTAL))
    signed = ledger.checkpoint(SIGNERS, version=5)
    forged = [line | {"evidence": "ee" * 16} if line["type"] == "reclassify" else line for line in ledger.lines]
    ledger.add({"time": town.time, "type": "reclassify", "actor": CLERK, "application": children[9],
                "category": "out_of_turn", "evidence": NO_PAPER})
    undo_on_saturday(town, children)
    unsigned = [*ledger.lines, ledger.child(1002, actor=PORTAL) | {"time": town.time + 33 * DAY}]
    for name, lines in (("undone", town.lines), ("older", ledger.lines[:older]), ("forged", forged),
                        ("unsigned", unsigned), ("signed", ledger.lines[:signed]), ("town", ledger.lines)):
        data = ledger.build(lines)
        town.expect(0, "pack", "--data", data, "--out", out / f"{name}.ledger")

    witness = Witness("newspaper.example", 1)
    cluster = second.cluster_file(CLUSTER, SIGNERS)
    position = town.expect(0, "proof", "--data", data, "--application", children[5]).out
    tree = Tree(ORIGIN, [golden.record(line) for line in ledger.lines[:signed]], [(witness, town.time // 1000)])
    early = Tree(ORIGIN, tree.records[:children[-1]], tree.cosigners)
    (out / "rolled-back.ledger").write_bytes(encode(tree.records[:older], note=tree.note().encode()))
    voters = [{"cluster": CLUSTER, "id": signer.node, "key": signer.key.hex(), "from": 1, "until": 9}
              for signer in SIGNERS]
    standbys = [second.Signer(node, bytes([node]) * 32) for node in (4, 5, 6)]
    with_standbys = json.loads(second.cluster_file(CLUSTER, SIGNERS + standbys)) | {"cluster nodes": voters}
    retired = [(signer, 1000) for signer in SIGNERS]
    successors = [second.Signer(node, bytes([node]) * 32) for node in (4, 5)]
    texts = {
        "town.cluster": cluster,
        "other.cluster": second.cluster_file(CLUSTER, STRANGERS),
        "witnessed.cluster": json.dumps(json.loads(cluster) | {"witnesses": {"origin": ORIGIN, "keys": [witness.key]}}),
        "one-new.cluster": second.cluster_file(CLUSTER, SIGNERS[:2] + successors[:1], retired[2:]),
        "two-new.cluster": second.cluster_file(CLUSTER, SIGNERS[:1] + successors, retired[1:]),
        "standbys.cluster": json.dumps(with_standbys),
        "town.note": tree.note(),
        "early.note": early.note(),
        "outage.note": Tree(ORIGIN, tree.records, []).note(),
        "former.proof": re.sub("— .*\n", "", position, count=1),  # Only the nodes 2 and 3 remain.
        "town.jsonl": town.export(data),
        "position.proof": position,
        "linked.proof": position + tree.link(signed),
        "checkpoint.proof": position[position.index(f"kezek/{CLUSTER}"):],
        "entry.proof": town.expect(0, "proof", "--data", data, "--index", children[5]).out,
        "story.json": json.dumps(children),
    }
    for name, text in texts.items():
        (out / name).write_text(text, encoding="utf-8")


if __name__ == "__main__":
    audit.PROGRAM = sys.argv[1]
    for write in write_files, write_transfer, write_visits, write_unsigned_staff:
        case = DeskTown()
        case.setUp()
        try:
            write(pathlib.Path(sys.argv[2]), case)
        finally:
            case.doCleanups()
