#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Names and telephone numbers, looks, reminders and masking, with a real node, gateway and notifier."""
import base64
import contextlib
import dataclasses
import hashlib
import itertools
import json
import re
import socket
import sqlite3
import unittest

import portal
from device import Device
from test_messages import QUEUE, Messenger, run_browser

CONTACT = {"name": "Айгүл Серікқызы", "phone": "8 (701) 123-45-67"}
BROWSER_KEY = "BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"  # RFC 8291
SHOWN = {"name": "Айгүл Серікқызы", "phone": "+77011234567"}
NUMBERS = itertools.count(1)


@dataclasses.dataclass
class Family:
    number: int
    code: portal.Code

    @property
    def path(self) -> str:
        return f"/api/v1/applications/{self.number}/addresses"


class TownCase(unittest.TestCase):
    """One town for all tests of a class. Its places are open to anybody, so a family can be referred at once."""

    @classmethod
    def setUpClass(cls):
        town = cls.town = portal.Town("2026-11-16T10:00:00+05:00", 1, 2, "--messages", "messages.socket")
        town.options[1] = str(town.directory / "messages.socket")
        cls.enterClassContext(town)
        cls.messenger = Messenger(town)
        town.kezek("territory", "set", 2, "--name", "Ақсу", "--utc-offset-minutes", 300)
        cls.clerk, cls.administrator = cls.appoint("clerk"), cls.appoint("administrator")
        cls.head = cls.appoint("kindergarten", 1, 1)
        town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", 20)
        town.set_clock("2026-11-16T18:00:05+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
        town.set_clock("2026-11-24T10:00:00+05:00")
        cls.messenger.start()

    @classmethod
    def appoint(cls, role: str, territory: int = 1, kindergarten: int = 0, device: Device | None = None) -> Device:
        device = device or Device(10 + next(NUMBERS))
        cls.town.kezek("actor", "set", device.number, "--role", role, "--territory", territory, "--key-hash",
                       device.key_hash, *(["--kindergarten", kindergarten] if kindergarten else []))
        return device

    def join(self, territory: int = 1, birth_year: int = 2022) -> Family:
        code = portal.Code()
        body = QUEUE | {"territory": territory, "birth_year": birth_year, "iin": portal.iin(next(NUMBERS)),
                        "secret_hash": code.hash}
        status, answer = self.town.post("/api/v1/applications", body)
        self.assertEqual(status, 201, answer)
        return Family(answer["application"], code)

    def enter(self, territory: int, birth_year: int, who: str = "gateway") -> Family:
        """Writes an application to the nodes, by default with the role `portal`."""
        code = portal.Code()
        options = ["--territory", territory, "--birth-year", birth_year, "--kind", "ordinary", "--category", "general",
                   "--child", f"{next(NUMBERS):032x}", "--secret-hash", code.hash]
        return Family(self.town.write("apply", *options, who=who)["index"], code)

    def refer(self, family: Family) -> None:
        path = f"/api/v1/applications/{family.number}/claim"
        self.town.wait_for(lambda: self.town.post(path, {"kindergartens": [1]}, family.code)[0] == 200)

    def post(self, family: Family, resource: str, body: dict, status: int = 200) -> dict:
        answer = self.town.post(family.path + resource, body, family.code)
        self.assertEqual(answer[0], status, answer[1])
        return answer[1]

    def page(self, family: Family) -> dict:
        status, answer = self.town.get(family.path, Authorization=f"Receipt {family.code.digits}")
        self.assertEqual(status, 200, answer)
        return answer

    def staff(self, device: Device, path: str, body: dict | None = None, ago_s: int = 0) -> tuple[int, dict]:
        method = "GET" if body is None else "POST"
        status, _, text = self.town.ask(method, path, body, device.authorize(method, path, ago_s, body=body))
        return status, json.loads(text)

    def look(self, device: Device, family: Family) -> tuple[int, dict]:
        return self.staff(device, f"{family.path}/look", {})

    def texts(self, phone: str) -> list[str]:
        return [message["text"] for message in self.messenger.told() if message["to"] == phone]

    def add(self, family: Family, address: str, status: int = 200) -> dict:
        return self.post(family, "", {"way": "program", "address": address, "language": "en"}, status)

    def subscribe(self, family: Family) -> tuple[str, str]:
        """Adds and confirms a new telephone number. Returns the number and its token."""
        phone = f"+7702{next(NUMBERS):07}"
        self.add(family, phone)
        token = re.search(r"#confirm=(\w{32})", self.town.wait_for(lambda: self.texts(phone))[0])[1]
        self.town.wait_for(lambda: self.page(family)["addresses"][-1]["outcome"] == "told")
        self.assertEqual(self.town.post(f"{family.path}/confirm", {"token": token})[0], 200)
        return phone, token

    def is_stored(self, text: str) -> bool:
        for file in (self.town.directory / "addresses").iterdir():
            with contextlib.suppress(FileNotFoundError):
                if text.encode() in file.read_bytes():
                    return True
        return False

    def restart_notifier(self) -> None:
        process = self.town.processes.pop("messages")
        process.kill()
        process.wait()
        self.messenger.start()


class Contacts(TownCase):
    def test_an_address_that_is_added_again_during_its_final_notification_is_kept(self) -> None:
        family = self.join()
        phone, _ = self.subscribe(family)
        hold = self.messenger.program.with_suffix(".hold")
        hold.touch()
        self.addCleanup(hold.unlink, missing_ok=True)
        self.town.write("withdraw", family.number)
        self.town.wait_for(lambda: len(self.texts(phone)) == 2)
        self.town.write("reinstate", family.number)
        self.add(family, phone)
        hold.unlink()
        self.town.wait_for(lambda: len(self.texts(phone)) == 3)

    def test_the_gateway_says_that_it_has_a_notifier(self):
        self.assertIs(self.town.get("/api/v1/config")[1]["notifications"], True)
        self.assertEqual(self.town.get("/api/v1/applications/1/addresses/offered"),
                         (200, {"notifications": True}))

    def test_a_head_sees_the_contact_only_while_the_child_is_referred_there(self):
        family, other_head = self.join(), self.appoint("kindergarten", 1, 2)
        self.assertEqual(self.look(self.clerk, family)[0], 404)
        contact = self.post(family, "/contact", CONTACT)["contact"]
        self.assertEqual((contact["name"], contact["phone"], contact["by"]), ("А•••", "+7 ••• ••• •• 67", "family"))
        self.assertEqual(self.look(self.head, family)[0], 403)
        self.refer(family)
        self.assertEqual(self.look(other_head, family)[0], 403)
        self.assertEqual(self.staff(self.head, f"{family.path}/contact", CONTACT)[0], 403)
        self.assertIs(self.staff(self.head, f"{family.path}/status")[1]["has_contact"], True)
        self.assertEqual(self.look(self.head, family), (200, SHOWN))
        self.town.write("decline", family.number)
        self.assertEqual(self.look(self.head, family)[0], 403)
        self.assertEqual(self.staff(self.head, f"{family.path}/status")[0], 403)
        self.assertEqual(self.look(self.clerk, family), (200, SHOWN))
        self.restart_notifier()
        self.assertEqual([(look["actor"], look["role"], look["kindergarten"]) for look in self.page(family)["looks"]],
                         [(self.clerk.number, "clerk", None), (self.head.number, "kindergarten", 1)])

    def test_no_other_role_sees_the_contact(self):
        family = self.join()
        self.post(family, "/contact", CONTACT)
        revoked = self.appoint("none", device=self.appoint("clerk"))
        for device in (revoked, Device(999), self.appoint("clerk", 2), self.appoint("administrator", 2),
                       self.appoint("portal", 0), self.appoint("auditor", 0), self.appoint("operator", 0)):
            for resource, body in ("look", {}), ("status", None), ("contact/erase", {}):
                self.assertEqual(self.staff(device, f"{family.path}/{resource}", body)[0], 403, resource)
        self.post(family, "/look", {}, 401)
        self.assertEqual(self.staff(self.clerk, family.path)[0], 401)
        self.assertEqual(self.page(family)["looks"], [])

    def test_the_notifier_verifies_signatures_itself(self):
        family, other = self.join(), self.join()
        for each in family, other:
            self.post(each, "/contact", CONTACT)

        def ask(signed: str, action: str, number: int, ago_s: int = 0, **more: object) -> dict:
            token = self.clerk.authorize("POST", signed, ago_s, body={})["Authorization"].split()[1]
            request = {"do": action, "application": number, "index": 0, "code": "", "staff": token, "query": ""} | more
            with socket.socket(socket.AF_UNIX) as link:
                link.connect(str(self.town.directory / "messages.socket"))
                link.sendall(json.dumps(request, separators=(",", ":")).encode() + b"\n")
                return json.loads(link.makefile().readline())

        self.assertEqual(ask(f"{family.path}/look", "look", family.number), SHOWN)
        for answer in (ask(f"{family.path}/look", "look", other.number),
                       ask(f"{family.path}/look", "look", family.number, ago_s=600),
                       ask(f"{family.path}/remind", "look", family.number),
                       ask(f"{family.path}/look", "list", family.number),
                       ask(f"{family.path}/look", "look", family.number, staff=""),
                       ask(f"{family.path}/contact/erase", "contact", family.number, query="/erase")):
            self.assertEqual(answer["problem"], "unauthorized")
        self.assertIs(ask(f"{family.path}/look", "look", family.number, index=10**9)["behind"], True)

    def test_an_administrator_lists_only_the_looks_in_its_territory(self) -> None:
        family, clerk, foreign = self.join(), self.appoint("clerk"), self.appoint("administrator")
        self.post(family, "/contact", CONTACT)
        self.look(clerk, family)
        path = f"/api/v1/actors/{clerk.number}/looks"
        self.assertEqual(len(self.staff(self.administrator, path)[1]["looks"]), 1)
        for moved, role in (clerk, "clerk"), (foreign, "administrator"):
            self.town.kezek("actor", "set", moved.number, "--role", role, "--territory", 2,
                            "--key-hash", moved.key_hash)
        self.town.catch_up()
        self.assertEqual(self.staff(foreign, path)[1]["looks"], [])

    def test_nothing_is_shown_if_the_look_cannot_be_recorded(self):
        family = self.join()
        self.post(family, "/contact", CONTACT)
        with contextlib.closing(sqlite3.connect(self.town.directory / "addresses/addresses", timeout=60)) as writer:
            writer.execute("BEGIN IMMEDIATE")
            status, answer = self.look(self.clerk, family)
        self.assertEqual((status, answer["type"]), (503, "busy"))
        self.assertEqual(self.page(family)["looks"], [])

    def test_a_flood_of_looks_is_limited_and_hides_nobody(self):
        family, flooder = self.join(), self.appoint("clerk")
        self.post(family, "/contact", CONTACT)
        self.look(self.clerk, family)
        path = f"{family.path}/look"
        headers = flooder.authorize("POST", path, body={})
        # On a slow disk a look can time out after it was recorded, so the list below has the exact count.
        statuses = [self.town.ask("POST", path, {}, headers)[0] for _ in range(300)]
        self.assertLessEqual(set(statuses), {200, 503})
        self.town.wait_for(lambda: self.look(flooder, family)[0] == 429)
        self.town.kezek("actor", "set", 9, "--role", "administrator", "--territory", 1, "--key-hash", flooder.key_hash)
        self.assertEqual(self.look(flooder, family)[0], 429)
        self.assertEqual([look["actor"] for look in self.page(family)["looks"]],
                         [flooder.number] * 10 + [self.clerk.number])

        ids, query, more = [], "", True
        while more:
            page = self.staff(self.administrator, f"/api/v1/actors/{flooder.number}/looks{query}")[1]
            self.assertEqual({look["application"] for look in page["looks"]}, {family.number})
            ids += [look["id"] for look in page["looks"]]
            query, more = f"?before={ids[-1]}", page["more"]
        self.assertEqual((len(ids), ids), (300, sorted(set(ids), reverse=True)))
        looks = f"/api/v1/actors/{flooder.number}/looks"
        self.assertEqual(self.staff(self.administrator, f"{looks}?before=x")[0], 400)
        for device in self.clerk, self.appoint("administrator", 2):
            self.assertEqual(self.staff(device, looks)[0], 403)

    def test_the_page_says_that_staff_replaced_or_erased_the_contact(self):
        family = self.join()
        self.post(family, "/contact", CONTACT)
        self.assertIs(self.staff(self.clerk, f"{family.path}/contact", CONTACT | {"name": "Б"})[1]["has_contact"], True)
        self.assertEqual(self.page(family)["contact"]["by"], "staff")
        self.assertIs(self.staff(self.clerk, f"{family.path}/contact/erase", {})[1]["has_contact"], False)
        page = self.page(family)
        self.assertEqual((page["contact"], page["contact_erased"]["by"]), (None, "staff"))
        self.assertEqual(self.look(self.clerk, family)[0], 404)

    def test_the_second_of_two_concurrent_changes_is_refused_and_a_retry_of_the_first_is_not(self):
        authors = {
            "family": lambda family, resource, body: self.town.post(family.path + resource, body, family.code),
            "clerk": lambda family, resource, body: self.staff(self.clerk, family.path + resource, body),
            "colleague": lambda family, resource, body: self.staff(self.administrator, family.path + resource, body),
        }
        save, other = (("/contact", CONTACT | {"name": name}) for name in "БВ")
        erase = "/contact/erase", {}
        pairs = [("clerk", "colleague"), ("clerk", "family"), ("family", "clerk")]
        for (first, second), (won, lost) in itertools.product(pairs, [(save, other), (save, erase), (erase, save)]):
            with self.subTest(first=first, second=second, won=won, lost=lost):
                family = self.join()
                saved = self.post(family, "/contact", CONTACT | {"seen": {"contact_revision": 0}})
                seen = {"seen": {"contact_revision": saved["contact_revision"]}}
                status, answer = authors[first](family, won[0], won[1] | seen)
                self.assertEqual(status, 200, answer)
                status, problem = authors[second](family, lost[0], lost[1] | seen)
                self.assertEqual((status, problem.get("type")), (412, "changed"))
                self.assertNotIn("1234567", json.dumps(problem))
                self.assertEqual(problem["now"]["contact_revision"], answer["contact_revision"])
                self.assertEqual(authors[first](family, won[0], won[1] | seen), (200, answer))
                self.assertEqual(self.look(self.clerk, family)[1].get("name"), won[1].get("name"))
                seen = {"seen": {"contact_revision": answer["contact_revision"]}}
                self.assertEqual(authors[second](family, lost[0], lost[1] | seen)[0], 200)

    def test_a_retry_does_not_confirm_a_clerks_guess_of_a_familys_contact(self):
        family = self.join()
        self.post(family, "/contact", CONTACT)
        guess = CONTACT | {"seen": {"contact_revision": 0}}
        self.assertEqual(self.staff(self.clerk, f"{family.path}/contact", guess)[0], 412)

    def test_a_delayed_request_without_seen_undoes_no_later_one_of_its_key(self):
        family = self.join()
        path, mistyped = f"{family.path}/contact", CONTACT | {"phone": "+77010000001"}
        self.assertEqual(self.staff(self.clerk, path, CONTACT)[0], 200)
        self.assertEqual(self.staff(self.clerk, path, mistyped, ago_s=30)[0], 412)
        self.assertEqual(self.staff(self.clerk, f"{path}/erase", {}, ago_s=30)[0], 412)
        self.restart_notifier()
        self.assertEqual(self.staff(self.clerk, path, mistyped, ago_s=30)[0], 412)
        self.assertEqual(self.staff(self.clerk, path, CONTACT, ago_s=30)[0], 200)
        self.assertEqual(self.look(self.clerk, family)[1], SHOWN)
        self.assertEqual(self.staff(self.clerk, f"{path}/erase", {})[0], 200)
        self.assertEqual(self.staff(self.clerk, path, mistyped, ago_s=30)[0], 412)

    def test_wrong_clocks_refuse_no_sequential_change(self):
        family = self.join()
        fast, slow = (self.clerk, -200), (self.administrator, 200)
        for i, (device, ago_s) in enumerate([fast, slow, slow, fast, fast, slow]):
            status, answer = self.staff(device, f"{family.path}/contact", CONTACT | {"name": f"Б{i}"}, ago_s)
            self.assertEqual(status, 200, answer)
        seen = {"seen": {"contact_revision": answer["contact_revision"]}}
        self.assertEqual(self.staff(self.clerk, f"{family.path}/contact", CONTACT | seen)[0], 200)  # Corrected clock.

    def test_invalid_contacts_are_refused(self):
        family = self.join()
        for member, value in (("name", " "), ("name", "я" * 101), ("name", "a\nb"), ("name", "a\u202eb"), ("name", 5),
                              ("phone", "701"), ("phone", None), ("seen", {}), ("seen", {"contact_revision": "0"})):
            problem = self.post(family, "/contact", CONTACT | {member: value}, 400)
            self.assertRegex(problem["detail"], f"^{member}:")
            self.assertEqual(problem.get("reason"), "bad_name" if member == "name" else None)
        name = "<b>'; --\"" + "𐰀" * 91
        self.post(family, "/contact", CONTACT | {"name": name})
        self.assertEqual(self.look(self.clerk, family)[1]["name"], name)

    def test_a_contact_leaves_no_trace_after_the_end_or_a_new_code(self):
        for is_running in True, False:
            names = [f"Parent {next(NUMBERS)}." for _ in range(4)]
            withdrawn, enrolled, recoded, staying = families = [self.join() for _ in names]
            for family, name in zip(families, names):
                self.post(family, "/contact", CONTACT | {"name": name})
            self.look(self.clerk, recoded)
            self.refer(enrolled)
            if not is_running:
                self.town.stop("messages")
            recoded.code = portal.Code()
            self.town.write("withdraw", withdrawn.number)
            self.town.write("enrol", enrolled.number)
            self.town.write("secret", recoded.number, "--secret-hash", recoded.code.hash)
            if not is_running:
                self.assertEqual(self.look(self.clerk, staying)[0], 503)
                self.messenger.start()
            self.assertEqual([self.look(self.clerk, family)[0] for family in families], [404, 404, 404, 200])
            self.assertEqual((self.page(recoded)["contact"], len(self.page(recoded)["looks"])), (None, 1))
            self.post(withdrawn, "/contact", CONTACT, 409)
            self.town.wait_for(lambda: list(map(self.is_stored, names)) == [False, False, False, True])
        for log in "messages.log", "gateway.log":
            self.assertNotRegex((self.town.directory / log).read_text(), "Parent|1234567")

    def test_a_later_import_corrects_only_what_an_import_wrote(self) -> None:
        moved, dropped, same, own, clerks, erased, empty = families = [self.join() for _ in range(7)]
        first, second = "+77019999991", "+77019999992"

        def send(*phones: str | None) -> list[list[int]]:
            rows = [{"application": one.number, "name": "Д", "phone": phone} for one, phone in zip(families, phones)]
            answer = self.staff(self.administrator, "/api/v1/territories/1/contacts", {"contacts": rows})[1]
            self.assertEqual(answer["refused"], [])
            return [answer[name] for name in ("stored", "corrected", "kept", "differing")]

        send(*[first] * 6)
        self.post(own, "/contact", {"name": "Д", "phone": second})
        self.assertEqual(self.staff(self.clerk, f"{clerks.path}/contact", {"name": "Д", "phone": first})[0], 200)
        self.post(erased, "/contact/erase", {})
        self.restart_notifier()
        protected = [own.number, clerks.number, erased.number]
        self.assertEqual(send(second, None, first, second, second, second, None),
                         [[moved.number], [moved.number, dropped.number], [same.number, *protected], protected])
        self.assertEqual(send(second, None, first, None, None, None, None)[:2], [[], []])
        self.assertEqual([self.look(self.clerk, one)[1].get("phone") for one in families],
                         [second, None, first, second, first, None, None])
        self.assertIsNone(self.page(empty)["contact_erased"])
        self.assertEqual(send(second, first)[:2], [[dropped.number], []])

    def test_an_import_keeps_what_a_family_saved_or_erased(self):
        new, known, erased, wrong, foreign = self.join(), self.join(), self.join(), self.join(), self.join(2)
        for family in known, erased:
            self.post(family, "/contact", CONTACT)
        self.post(erased, "/contact/erase", {})
        self.town.write("secret", erased.number, "--secret-hash", portal.Code().hash)
        rows = [{"application": family.number, "name": "Д", "phone": "701" if family is wrong else "87019999999"}
                for family in (new, known, erased, wrong, foreign, new)]
        path = "/api/v1/territories/1/contacts"
        answer = self.staff(self.administrator, path, {"contacts": rows})[1]
        self.assertEqual((answer["stored"], answer["kept"], [row["application"] for row in answer["refused"]]),
                         ([new.number], [known.number, erased.number, new.number], [wrong.number, foreign.number]))
        self.assertEqual(self.look(self.clerk, new)[1], {"name": "Д", "phone": "+77019999999"})
        self.assertEqual(self.look(self.clerk, known)[1], SHOWN)
        longest = [rows[0] | {"name": "𐰀" * 100}]
        self.assertEqual(self.staff(self.administrator, path, {"contacts": longest})[0], 200)
        self.assertEqual(self.staff(self.administrator, path, {"contacts": rows[:1] * 21})[0], 400)
        self.assertEqual(self.staff(self.clerk, path, {"contacts": rows})[0], 403)
        self.assertEqual(self.staff(self.administrator, "/api/v1/territories/2/contacts", {"contacts": rows})[0], 403)

    def test_a_family_is_reminded_at_most_once_a_day(self):
        family, silent = self.join(), self.join()
        phone, _ = self.subscribe(family)
        remind = f"{family.path}/remind"
        self.assertEqual(self.staff(self.clerk, remind, {})[1]["type"], "wrong_state")
        for each in family, silent:
            self.refer(each)
        self.assertEqual(self.staff(self.head, f"{silent.path}/remind", {})[1]["type"], "no_address")
        self.town.wait_for(lambda: self.page(family)["addresses"][0]["notification"] == "place")
        self.assertIs(self.staff(self.head, f"{family.path}/status")[1]["can_remind"], True)
        status, answer = self.staff(self.head, remind, {})
        self.assertEqual((status, answer["can_remind"], answer["reminded_at"][:10]), (200, False, "2026-11-24"))
        self.assertNotIn(phone[-7:], json.dumps(answer))
        self.town.wait_for(lambda: self.texts(phone)[2:])
        self.assertEqual(self.texts(phone)[2], self.texts(phone)[1])
        self.restart_notifier()
        self.assertEqual(self.staff(self.clerk, remind, {})[0], 429)
        self.assertEqual(self.page(family)["looks"], [])


class Addresses(TownCase):
    def test_a_sixth_address_is_refused_with_a_reason_and_the_usual_title(self):
        family = self.join()
        browser = {"way": "push", "language": "en", "keys": {"p256dh": BROWSER_KEY, "auth": "c3Nzc3Nzc3Nzc3Nzc3Nzcw"}}
        for number in range(6):
            address = f"https://{self.messenger.push.host}/{number}"
            problem = self.post(family, "", browser | {"address": address}, 200 if number < 5 else 400)
        self.assertEqual((problem["type"], problem["reason"]), ("invalid", "addresses_full"))
        self.assertEqual(problem["title"], self.post(family, "", browser | {"address": "nowhere"}, 400)["title"])

    def test_one_parent_neither_sees_the_others_address_nor_withdraws_unnoticed(self):
        family = self.join()
        phone, _ = self.subscribe(family)
        self.post(family, "", {"way": "mail", "address": "ana@example.kz", "language": "kk"})
        self.assertEqual([each["address"] for each in self.add(family, "@parent")["addresses"]],
                         [f"+7 ••• ••• •• {phone[-2:]}", "a•••@example.kz", "@p•••"])
        self.town.post(f"/api/v1/applications/{family.number}/withdraw", {}, family.code)
        self.post(family, "/erase", {})
        self.add(family, phone, 409)
        self.town.wait_for(lambda: self.texts(phone)[1:])

    def test_an_address_that_the_other_parent_switches_off_gets_a_last_notification(self):
        family = self.join()
        phone, _ = self.subscribe(family)
        self.assertEqual(self.post(family, "/erase", {})["addresses"], [])
        self.town.wait_for(lambda: self.texts(phone)[1:] and not self.is_stored(phone))

    def test_an_address_that_was_only_confirmed_has_no_news(self):
        family = self.join()
        self.subscribe(family)
        [address] = self.page(family)["addresses"]
        self.assertEqual([address[name] for name in ("confirmed", "news", "notification", "outcome", "told_at")],
                         [True, None, None, None, None])

    def test_telephone_numbers_are_validated_and_normalized(self):
        family = self.join()
        self.assertEqual(self.add(family, "701", 400)["type"], "invalid")
        self.add(family, "8 (705) 000-00-01")
        self.town.wait_for(lambda: self.texts("+77050000001"))
        self.assertEqual(len(self.add(family, "+77050000001")["addresses"]), 1)

    def test_the_limit_of_confirmations_says_tomorrow_and_ends_all_guessing(self):
        family = self.join()
        phone, _ = self.subscribe(family)
        for address in [phone] * 5 + ["+77060000001", "+77060000002"]:
            self.add(family, address)
        for guess in "+77060000003", phone:
            status, headers, text = self.town.ask(
                "POST", family.path, {"way": "program", "address": guess, "language": "en"},
                {"Authorization": f"Receipt {family.code.digits}", "Accept-Language": "en"})
            self.assertEqual(status, 429)
            self.assertIn("tomorrow", json.loads(text)["title"])
            self.assertGreater(int(headers["Retry-After"]), 3600)

    def test_adding_a_failed_address_again_repeats_the_referral(self):
        family, mail = self.join(), self.messenger.mail
        address = {"way": "mail", "address": "back@example.kz", "language": "en"}

        def received() -> list:
            return [message for message in mail.messages if address["address"] in message["to"]]

        self.post(family, "", address)
        token = re.search(r"#confirm=(\w{32})", self.town.wait_for(received)[0].get_content())[1]
        self.town.post(f"{family.path}/confirm", {"token": token})
        mail.unknown.add(address["address"])
        self.refer(family)
        self.town.wait_for(lambda: self.page(family)["addresses"][0]["outcome"] == "failed")
        self.assertEqual(self.staff(self.head, f"{family.path}/remind", {})[1]["type"], "no_address")
        mail.unknown.clear()
        self.post(family, "", address)
        self.town.wait_for(lambda: self.page(family)["addresses"][0]["outcome"] == "told")
        self.assertEqual(len(received()), 2)

    def test_a_mail_program_unsubscribes_with_the_token_alone(self):
        family = self.join()
        phone, token = self.subscribe(family)
        for sent, left in ("0" * 32, 1), (token, 0), (token, 0):
            status, _, text = self.town.ask("POST", f"{family.path}/unsubscribe?token={sent}", "List-Unsubscribe=One")
            self.assertEqual((status, json.loads(text)), (200, {"unsubscribed": True}))
            self.assertEqual(len(self.page(family)["addresses"]), left)
        self.assertEqual(self.town.ask("POST", f"{family.path}/unsubscribe")[0], 400)
        self.town.wait_for(lambda: not self.is_stored(phone))
        self.assertEqual(len(self.texts(phone)), 1)

    def test_a_browser_subscribes_in_base64url_renews_and_erases(self):
        family, push = self.join(), self.messenger.push
        keys = {name: base64.urlsafe_b64encode(key).decode().rstrip("=")
                for name, key in (("p256dh", base64.b64decode(run_browser()["public"])), ("auth", b"\xfb\xff" * 8))}
        old, new = f"https://{push.host}/send/old", f"https://{push.host}/send/new"
        answer = self.post(family, "", {"way": "push", "address": old, "language": "en", "keys": keys})
        [address] = answer["addresses"]
        self.assertEqual((address["address"], address["digest"]),
                         (f"https://{push.host}", hashlib.sha256(old.encode()).hexdigest()[:16]))
        self.assertNotIn("token", self.page(family))
        self.refer(family)
        self.town.wait_for(lambda: self.page(family)["addresses"][0]["outcome"] == "told")

        renewal = {"token": answer["token"], "address": new, "keys": keys}
        for change, status in ({"token": "0" * 32}, 404), ({"address": "https://other.example/"}, 400), ({}, 200):
            self.assertEqual(self.town.post(f"{family.path}/renew", renewal | change)[0], status)
        self.town.wait_for(lambda: push.requests[-1][0] == "/send/new")
        self.assertEqual(len(self.post(family, "/erase", {"token": "1" * 32})["addresses"]), 1)
        self.assertEqual(self.post(family, "/erase", {"token": answer["token"]})["addresses"], [])


class LaterDays(TownCase):
    def test_a_reminder_is_allowed_on_the_next_day_and_looks_expire_after_a_year(self):
        family = self.join()
        self.subscribe(family)
        self.post(family, "/contact", CONTACT)
        self.refer(family)
        self.look(self.head, family)
        self.assertEqual(self.staff(self.head, f"{family.path}/remind", {})[0], 200)
        self.town.set_clock("2026-11-25T09:00:00+05:00")
        self.town.wait_for(lambda: self.staff(self.head, f"{family.path}/remind", {})[0] == 200)
        self.town.set_clock("2027-11-25T09:00:00+05:00")
        looks = f"/api/v1/actors/{self.head.number}/looks"
        self.town.wait_for(lambda: self.staff(self.administrator, looks)[1].get("looks") == [])

    def test_a_notifier_without_channels_keeps_contacts(self):
        town, words = self.town, self.town.processes["messages"].args
        town.stop("messages")
        town.start("messages", *words[1:words.index("--program")])
        self.addCleanup(self.restart_notifier)
        family = self.join()
        town.wait_for(lambda: town.post(f"{family.path}/contact", CONTACT, family.code)[0] == 200)
        self.assertEqual(self.page(family)["ways"], [])
        self.add(family, "+77011234567", 400)


if __name__ == "__main__":
    unittest.main()
