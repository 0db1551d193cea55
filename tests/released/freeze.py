#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Makes the archive of a release with that release's own package. It needs root.

    tests/released/freeze.py PACKAGE.deb

The archive is tests/released/archives/COMMIT.tar.xz. Its keys and people are generated. It holds:

    node1, node2, node3          A stopped node, and two killed ones with a later entry in the write-ahead log only.
    copy, messages-copy, mirror  The mirrors of the gateway, the notifier and an auditor.
    snapshot, town.ledger        A snapshot and a ledger file.
    restored                     A node that was restored to an earlier entry, which took a key and a code away.
    addresses                    The notifier's store.
    chief, gateway, messages     The keys of three actors, and the clusters that they know.
    pseudonym-keys, log-key      The town's other keys.
    early.*, late.*              A cluster file and a proof from before and after the cluster grew.
    witnessed.*                  A cosigned checkpoint, and a cluster file that requires it.
    browser.json                 What a browser keeps (browser_freeze.mjs).
    machine                      What kezek-setup keeps, with a backup (freeze_machine.py).
    expected.json                What the release itself read in these files, and a feed's cursor.
"""
from __future__ import annotations

import json
import pathlib
import shutil
import subprocess
import sys
import tarfile
import tempfile

from archived_town import (FROZEN_AT, HERE, QUEUE, ROOT, archive_path, describe_ledger, run, run_browser,
                           witness_options)

import cluster
import portal
from office import Member
from test_contacts import BROWSER_KEY, SHOWN
from test_messages import Messenger
from test_witness_client import ORIGIN, ScriptedWitness

EVIDENCE = ("--evidence", "ee" * 16)
LEDGERS = ("node1", "node2", "node3", "copy", "messages-copy", "mirror", "snapshot", "town.ledger")
FILES = (*LEDGERS, "restored", "addresses", "chief", "gateway", "messages", "pseudonym-keys", "log-key", "early.*",
         "late.*", "witnessed.*", "browser.json", "machine", "expected.json")


def queue_options(birth_year: int) -> tuple[object, ...]:
    return "--birth-year", birth_year, "--kind", "ordinary"


class Story:
    """Two weeks of two territories, with every command. The second territory assigns places by wishes."""

    def __init__(self, town: portal.Town) -> None:
        self.town = town
        self.children = 0
        self.replacement = 0
        """The index of an entry that replaces a family's code."""

    def write(self, *words: object) -> None:
        self.town.kezek(*words)

    def apply(self, territory: int, birth_year: int = 2021, category: str = "general") -> int:
        self.children += 1
        return int(self.town.write("apply", "--territory", territory, *queue_options(birth_year),
                                   "--category", category, *EVIDENCE, "--child", f"{self.children:032x}")["index"])

    def wait_for_state(self, application: int, *states: str) -> None:
        self.town.wait_for(lambda: self.town.write("show", application)["state"] in states)

    def change_applications(self) -> None:
        numbers = [self.apply(1, 2020) for _ in range(8)]
        self.write("reclassify", numbers[1], "--category", "first_priority", *EVIDENCE)
        self.write("correct", numbers[2], *queue_options(2023))
        for command in "withdraw", "reinstate", "rest", "ready", "rest":
            self.write(command, numbers[3])
        self.write("secret", numbers[4], "--code", portal.Code().digits)
        self.replacement = self.town.write("secret", numbers[4], "--code", portal.Code().digits)["index"]
        self.write("redate", numbers[5], "2025-03-01T09:00:00+05:00", *EVIDENCE)
        self.write("identify", numbers[6], "--child", "ab" * 16, *EVIDENCE)
        self.write("postpone", numbers[7], "2027-09-01")

    def add_territory_by_wishes(self) -> None:
        self.write("territory", "set", 2, "--name", "Ақсу", "--utc-offset-minutes", 300)
        self.write("policy", "set", 2, "--by-wishes", "true")
        self.write("policy", "set", 2, "--transfers", "true")
        self.write("policy", "set", 2, "--protect-deadlines", "true")
        self.write("local-calendar", "set", 2, "2026-11-12", "--working", "false")
        (details := self.town.directory / "details").write_text('{"phone":"+7 718 000 00 00"}')
        self.write("details", "set", 2, details)
        for kindergarten in 11, 12:
            self.write("kindergarten", "set", kindergarten, "--territory", 2, "--name", "Балапан", "--open", "true")
        for kindergarten, other in (11, 12), (12, 11):
            self.write("vacancy", "--kindergarten", kindergarten, *queue_options(2021), "--places", 2)
            self.write("attend", mover := self.apply(2, 2020), kindergarten, *EVIDENCE)
            self.write("wish", mover, other)
        self.write("attend", leaver := self.apply(2, 2020), 11, *EVIDENCE)
        self.write("leave", leaver)
        numbers = [self.apply(2, category="general" if number % 3 else "first_priority") for number in range(7)]
        self.write("twin", numbers[1], numbers[5], *EVIDENCE)
        for number in numbers:
            self.write("wish", number, 11 + number % 2, 12 - number % 2)

    def pass_night(self, day: int, territory: int) -> None:
        self.town.set_clock(f"2026-11-{day:02}T18:00:05+05:00")
        self.town.wait_for(lambda: self.town.write("bulletins", territory))
        self.town.set_clock(f"2026-11-{day + 1:02}T07:00:05+05:00")

    def use_browser(self, proven: int) -> None:
        """The browser's scenes expect a single territory, and a signed position."""
        town = self.town
        town.wait_for(lambda: town.get(f"/api/v1/applications/{proven}/proof")[0] == 200)
        kezek = [portal.KEZEK, "--key", str(town.directory / "chief/kezek/key"), "--endpoints", town.nodes.endpoints]
        run_browser(town, HERE / "browser_freeze.mjs", territory=1, birth_year=2022, iin=portal.iin(900), proven=proven,
                    kezek=kezek)

    def play(self) -> None:
        waiting = self.apply(1, 2020)
        self.change_applications()
        enrolled, declined, revoked, extended, lapsed, *_ = numbers = [self.apply(1) for _ in range(9)]
        self.write("calendar", "set", "2026-11-13", "--working", "false")
        self.write("vacancy", "--kindergarten", 2, *queue_options(2021), "--places", 7)
        self.write("retract", "--kindergarten", 2, *queue_options(2021), "--places", 1)
        self.pass_night(9, 1)
        for number in numbers[:5]:
            self.wait_for_state(number, "called")
            self.write("claim", number, 2)
        self.write("enrol", enrolled)
        self.write("decline", declined)
        self.write("revoke", revoked)
        self.write("extend", extended, "2026-11-30")
        self.use_browser(waiting)
        self.add_territory_by_wishes()
        self.pass_night(10, 2)
        self.town.ignore_outages()
        self.town.set_clock(FROZEN_AT)
        self.wait_for_state(lapsed, "waiting", "called", "resting")
        self.write("renew", lapsed, *EVIDENCE)


class Freezer:
    def __init__(self, town: portal.Town, witness: ScriptedWitness) -> None:
        self.town = town
        self.directory = town.directory
        self.story = Story(town)
        self.expected = {"witness": witness.vkey, "families": [], "addresses": [], "told": []}

    def post(self, path: str, body: dict, code: portal.Code | None = None, key: str | None = None) -> dict:
        status, answer = self.town.post(path, body, code, key)
        assert status in (200, 201), (path, answer)
        return answer

    def read(self, path: str, code: portal.Code) -> dict:
        status, answer = self.town.get(path, Authorization=f"Receipt {code.digits}")
        assert status == 200, (path, answer)
        return answer

    def add_family(self, birth_year: int) -> tuple[str, portal.Code, dict]:
        """Returns the application's path, its code, and its record in expected.json."""
        code = portal.Code()
        child = QUEUE | {"birth_year": birth_year, "iin": portal.iin(800 + len(self.expected["families"]))}
        number = self.post("/api/v1/applications", child | {"secret_hash": code.hash})["application"]
        self.expected["families"].append(family := {"application": number, "child": child, "code": code.digits})
        return f"/api/v1/applications/{number}", code, family

    def add_address(self, path: str, code: portal.Code, family: dict, **address: object) -> None:
        self.post(f"{path}/addresses", address | {"language": "ru"}, code)
        self.expected["addresses"].append(address["address"])
        if address["way"] != "push":  # Otherwise the request for a confirmation would be sent from the archive.
            self.town.wait_for(lambda: self.read(f"{path}/addresses", code)["addresses"][-1]["outcome"] == "told")
        family["addresses"] = self.read(f"{path}/addresses", code)

    def add_phone(self, messenger: Messenger, phone: str) -> tuple[str, portal.Code, dict]:
        path, code, family = self.add_family(QUEUE["birth_year"])
        self.add_address(path, code, family, way="program", address=phone)
        self.post(f"{path}/addresses/confirm", {"token": messenger.told()[-1]["text"].split("#confirm=")[1]})
        family["addresses"] = self.read(f"{path}/addresses", code)
        return path, code, family

    def add_contact(self, path: str, code: portal.Code, family: dict) -> None:
        self.post(f"{path}/addresses/contact", SHOWN, code)
        family |= {"contact": SHOWN, "addresses": self.read(f"{path}/addresses", code)}

    def add_erased_contact(self, path: str, code: portal.Code, family: dict) -> None:
        family["erased_write"] = {"body": SHOWN, "key": "c1" * 16}
        self.post(f"{path}/addresses/contact", code=code, **family["erased_write"])
        self.post(f"{path}/addresses/contact/erase", {}, code)

    def add_imported_contact(self, family: dict) -> None:
        family["imported"] = SHOWN | {"application": family["application"]}
        administrator = Member(self.town, 12, "administrator")
        _, answer = administrator.read("/api/v1/territories/1/contacts", {"contacts": [family["imported"]]})
        assert answer["stored"] == [family["application"]], answer

    def add_decision(self, path: str, code: portal.Code, family: dict) -> None:
        clerk, request = Member(self.town, 10, "clerk"), "d1" * 16
        assert clerk.read(f"{path}/decisions", {"request": request, "reason": "Отбасы шетелде"})[0] == 200
        assert clerk.write(f"{path}/rest", "rest", application=family["application"], request=request)[0] == 200
        family["decisions"] = self.read(f"{path}/decisions", code)

    def fill_store(self) -> None:
        messenger = Messenger(self.town)
        messenger.start()
        self.expected["told"].append(phone := "+77010000001")
        self.add_contact(*self.add_phone(messenger, phone))
        for number in range(3):
            self.add_address(*self.add_family(2023), way="push",
                             address=f"https://{messenger.push.host}/family/{number}",
                             keys={"p256dh": BROWSER_KEY, "auth": "c3Nzc3Nzc3Nzc3Nzc3Nzcw"})
        path, code, family = self.add_family(2023)
        for address in "erased@example.kz", "kept@example.kz":
            self.add_address(path, code, family, way="mail", address=address)
        erased = family["addresses"]["addresses"][0]["number"]
        family["addresses"] = self.post(f"{path}/addresses/erase", {"number": erased}, code)
        self.expected["addresses"].remove("erased@example.kz")
        self.add_decision(path, code, family)
        self.add_erased_contact(*self.add_family(2023))
        self.add_imported_contact(self.add_family(2023)[2])

    def save_cursor(self) -> None:
        _, page = Member(self.town, 13, "clerk").read("/api/v1/territories/1/changes")
        assert not page["more"], page
        self.expected["cursor"] = page["next"]

    def save_proof(self, name: str) -> None:
        """Replaces the snapshot, and saves a proof from it with the cluster file of that time."""
        town, snapshot = self.town, self.directory / "snapshot"
        index = self.story.apply(1, 2020)
        town.wait_for(lambda: int(town.kezek("checkpoint").splitlines()[1]) >= index)
        shutil.rmtree(snapshot, ignore_errors=True)
        town.kezek("snapshot", "save", snapshot)
        (self.directory / f"{name}.proof").write_text(run(portal.AUDIT, "proof", "--data", snapshot, "--index", index))
        (self.directory / f"{name}.kezek").write_text(town.kezek("cluster", "describe"))

    def grow(self) -> None:
        town = self.town
        for number in 2, 3:
            node = town.nodes.joiner(number)
            node.extra = town.nodes[1].extra
            node.start().wait_live()
            town.kezek("member", "add", f"{number}={node.host}:{node.peer}", "--client", node.endpoint)
            node.wait_ready()
            town.kezek("member", "promote", number)

    def save_witnessed_files(self) -> None:
        self.town.wait_for(lambda: self.town.get("/witnessed/checkpoint")[0] == 200)
        note, policy = self.directory / "witnessed.note", {"origin": ORIGIN, "keys": [self.expected["witness"]]}
        described = json.loads((self.directory / "late.kezek").read_text())
        note.write_bytes(self.town.get("/witnessed/checkpoint")[1])
        note.with_suffix(".kezek").write_text(json.dumps(described | {"witnesses": policy}))
        self.town.kezek("snapshot", "save", copy := self.directory / "witnessed")
        run(portal.AUDIT, "pack", "--data", copy, "--witnessed", note, "--out", self.directory / "town.ledger")

    def stop_services(self) -> None:
        town = self.town
        last = int(town.nodes[1].metrics()["kezek_applied_index"])
        run(portal.AUDIT, "follow", "--data", self.directory / "mirror", "--to", last,
            "--cluster-file", self.directory / "late.kezek", "--key", self.directory / "messages/kezek/key")
        for family in self.expected["families"]:
            family["position"] = town.write("show", family["application"])["position"]
        for name in list(town.processes):
            town.stop(name)

    def has_entry_only_in_wal(self, node: cluster.Node, index: int) -> bool:
        with tempfile.TemporaryDirectory() as place:
            copy = pathlib.Path(place, "node")
            shutil.copytree(node.directory, copy, ignore=shutil.ignore_patterns("reached"))
            (copy / "journal").write_bytes(bytes((copy / "journal").stat().st_size))
            return len(run(portal.AUDIT, "export", "--data", copy).splitlines()) < index

    def end_nodes(self) -> None:
        first, *others = self.town.nodes

        def kill_before_a_commit_of_lmdb() -> bool:
            for node in others:
                if not node.is_running():
                    node.start()
            self.town.nodes.wait_ready()
            self.expected["last_application"] = self.story.apply(1, 2020)
            for node in others:
                node.kill()
            return all(self.has_entry_only_in_wal(node, self.expected["last_application"]) for node in others)

        assert first.stop() == 0
        cluster.wait_for(kill_before_a_commit_of_lmdb, what="an entry that is only in the write-ahead log")

    def restore(self) -> None:
        node, restored = self.town.nodes[1], self.directory / "restored"
        run(portal.KEZEK, "snapshot", "restore", self.directory / "snapshot", "--data", restored,
            "--cluster", f"1={node.host}:{node.peer}", "--to", self.story.replacement - 1, "--stolen", 2)
        self.expected["restored"] = describe_ledger(restored)

    def describe_files(self) -> None:
        self.expected["nodes"] = [((node.client, node.peer, node.admin), node.roster) for node in self.town.nodes]
        self.expected["ledgers"] = {name: describe_ledger(self.directory / name) for name in LEDGERS}
        (self.directory / "expected.json").write_text(json.dumps(self.expected, ensure_ascii=False, indent=1))

    def run_town(self) -> None:
        key = self.town.kezek("key", "show").strip()
        self.town.kezek("actor", "set", 4, "--role", "operator", "--territory", 0, "--key-hash", key)
        self.story.play()
        self.save_proof("early")
        self.fill_store()
        self.grow()
        self.save_proof("late")
        self.save_witnessed_files()
        self.save_cursor()
        self.stop_services()
        self.end_nodes()
        self.restore()
        self.describe_files()


def pack(directory: pathlib.Path, path: pathlib.Path) -> None:
    def without_owner(member: tarfile.TarInfo) -> tarfile.TarInfo:
        member.uid, member.gid, member.uname, member.gname = 0, 0, "", ""
        return member

    with tarfile.open(path, "w:xz", preset=9) as archive:
        for file in (file for pattern in FILES for file in sorted(directory.glob(pattern))):
            archive.add(file, file.name, filter=without_owner)


def release_of(package: pathlib.Path) -> str:
    version = run("dpkg-deb", "--field", package, "Version").rpartition("-")[0]
    commit = run("git", "log", "-1", "--format=%H", "--grep", f"^release: {version}$", cwd=ROOT)
    return commit[:7] or sys.exit(f'{package} is not a release, because no commit is named "release: {version}"')


def main(package: pathlib.Path) -> None:
    path = archive_path(release_of(package))
    if path.exists():
        sys.exit(f"{path} exists, and an archive never changes")
    with tempfile.TemporaryDirectory() as root, ScriptedWitness("witness.example") as witness:
        run("dpkg-deb", "--extract", package, root)
        cluster.PROGRAM, portal.KEZEK, portal.AUDIT, portal.GATEWAY = (
            f"{root}/usr/bin/{name}" for name in ("kezekd", "kezek", "kezek-audit", "kezek-gateway"))
        town = portal.Town("2026-11-09T10:00:00+05:00")
        run(portal.KEZEK, "--key", town.directory / "log-key", "key", "show")
        town.options = ["--pages", f"{root}/usr/share/kezek/portal",
                        "--messages", str(town.directory / "messages.socket"),
                        *witness_options(town.directory, witness.option)]
        with town:
            Freezer(town, witness).run_town()
            subprocess.run([HERE / "freeze_machine.py", package, town.directory / "machine"], check=True)
            pack(town.directory, path)
    print(path)


if __name__ == "__main__":
    if len(sys.argv) != 2 or not sys.argv[1].endswith(".deb"):
        sys.exit(__doc__)
    main(pathlib.Path(sys.argv[1]).resolve())
