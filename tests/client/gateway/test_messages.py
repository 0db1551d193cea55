#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""`kezek-gateway messages` beside a town: a family is told when it is its turn, once, and whatever ended meanwhile."""
import base64
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import unittest

import portal

sys.path.insert(0, str(pathlib.Path(__file__).with_name("notify")))

import servers  # noqa: E402

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
UNITS = pathlib.Path(__file__).resolve().parents[3] / "ops/systemd"
PROGRAM = """#!/bin/sh
# A department's program: it appends its message to a file, and does not exit while another file exists.
cat >> "$0.told"
while [ -e "$0.hold" ]; do sleep 0.05; done
exit {}
"""


BROWSER = pathlib.Path(__file__).with_name("notify") / "browser.js"


def run_browser(**given: str) -> dict:
    return json.loads(subprocess.run(["node", BROWSER], input=json.dumps(given), capture_output=True, text=True, check=True).stdout)


class Messenger:
    """The messages process of a town, with a program, a mail server and a push service of its own."""

    def __init__(self, town: portal.Town) -> None:
        self.town = town
        self.use_program("program")
        self.mail = servers.MailServer()
        self.push = servers.PushService(town.directory)
        key = town.kezek("key", "show", who="messages").strip()
        town.kezek("actor", "set", 3, "--role", "auditor", "--territory", 0, "--key-hash", key)

    def use_program(self, name: str, code: int = 0) -> None:
        """From the next start on, another program tells families. It ends with that code, and has a file of its own."""
        self.program = self.town.directory / name
        self.program.write_text(PROGRAM.format(code))
        self.program.chmod(0o700)

    def start(self) -> None:
        town = self.town
        journal = town.directory / "messages.log"
        begun = journal.read_text().count(" ready") if journal.exists() else 0
        town.start("messages", "messages", "--messages", town.directory / "messages.socket", "--addresses",
                   town.directory / "addresses", "--endpoints", town.nodes.endpoints, "--key",
                   town.directory / "messages/kezek/key", "--data", town.directory / "messages-copy",
                   "--portal", "https://kezek.example.kz/", "--program", self.program, "--mail-server", self.mail.url,
                   "--mail-from", "kezek@example.kz", "--push-services", "push.example,localhost",
                   "--push-test", f"{self.push.host},{self.push.certificate}")
        town.wait_for(lambda: journal.read_text().count(" ready") > begun)

    def told(self) -> list[dict]:
        """What the program got."""
        file = pathlib.Path(f"{self.program}.told")
        return [json.loads(line) for line in file.read_text().splitlines()] if file.exists() else []


class Messages(unittest.TestCase):
    def setUp(self):
        self.town = portal.Town("2026-11-24T10:00:00+05:00", 1, 3, "--messages", "messages.socket")
        self.town.options[1] = str(self.town.directory / "messages.socket")
        self.enterContext(self.town)
        self.messenger = Messenger(self.town)
        self.messenger.start()

    def join(self, number: int) -> tuple[int, portal.Code]:
        code = portal.Code()
        status, answer = self.town.post("/api/v1/applications", QUEUE | {"iin": portal.iin(number), "secret_hash": code.hash})
        self.assertEqual(status, 201, answer)
        return answer["application"], code

    def ask(self, number: int, code: portal.Code) -> dict:
        return self.town.get(f"/api/v1/applications/{number}/addresses", Authorization=f"Receipt {code.digits}")[1]

    def add(self, number: int, code: portal.Code, phone: str) -> None:
        """The family gives a phone number, and its owner opens the link."""
        before = len(self.messenger.told())
        path = f"/api/v1/applications/{number}/addresses"
        status, answer = self.town.post(path, {"way": "program", "address": phone, "language": "ru"}, code)
        self.assertEqual((status, answer["addresses"][-1]["confirmed"]), (200, False))
        message = self.town.wait_for(lambda: self.messenger.told()[before:])[0]
        self.assertEqual((message["to"], message["language"]), (phone, "ru"))
        link = re.search(rf"https://kezek\.example\.kz/ru/n/{number}#confirm=([0-9a-f]{{32}})$", message["text"])
        self.assertEqual(self.town.post(path + "/confirm", {"token": "0" * 32})[0], 404)
        self.assertEqual(self.town.post(path + "/confirm", {"token": link[1]}), (200, {"confirmed": True}))

    def call_everybody(self, places: int) -> None:
        """A night passes, and the morning calls."""
        self.town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", places)
        self.town.set_clock("2026-11-24T18:00:05+05:00")
        self.town.wait_for(lambda: self.town.get("/api/v1/bulletins?territory=1")[1]["lists"])
        self.town.set_clock("2026-11-25T07:00:01+05:00")

    def test_a_family_is_told_its_turn_and_its_place(self):
        number, code = self.join(1)
        self.add(number, code, "+77010000001")
        self.call_everybody(1)
        message = self.town.wait_for(lambda: self.messenger.told()[1:])[0]
        self.assertEqual(message["text"], f"Ваш черёд: выберите сад до 27.11 https://kezek.example.kz/n/{number}")
        told = self.town.wait_for(lambda: [one for one in self.ask(number, code)["addresses"] if one["news"] == "turn"])[0]
        self.assertEqual((told["outcome"], told["told_at"][:13]), ("told", "2026-11-25T07"))
        self.assertEqual(self.town.post(f"/api/v1/applications/{number}/claim", {"kindergartens": [1]}, code)[0], 200)
        self.town.wait_for(lambda: self.ask(number, code)["addresses"][0]["news"] == "place")
        self.assertEqual(len(self.messenger.told()), 3)
        new = portal.Code()
        self.town.write("secret", number, "--secret-hash", new.hash)
        self.town.wait_for(lambda: self.ask(number, new).get("addresses") == [])

    def test_a_stop_by_systemd_lets_the_program_finish(self):
        notifier, program = self.town.processes["messages"], self.messenger.program
        log = self.town.directory / "messages.log"
        program.write_text(f'#!/bin/sh\necho $$ > "$0.pid"\ncat >> "$0.told"\n'
                           f'until grep -q stopping "{log}"; do sleep 0.02; done\ntouch "$0.finished"\n')
        number, code = self.join(1)
        self.town.post(f"/api/v1/applications/{number}/addresses",
                       {"way": "program", "address": "+77010000001", "language": "ru"}, code)
        self.town.wait_for(self.messenger.told)
        if "\nKillMode=mixed\n" not in (UNITS / "kezek-messages.service").read_text():
            os.killpg(int(program.with_suffix(".pid").read_text()), signal.SIGTERM)  # The default signals every process.
        notifier.terminate()
        self.assertEqual(notifier.wait(), 0)
        self.assertTrue(program.with_suffix(".finished").exists())
        self.assertNotIn("program_failed", log.read_text())
        self.messenger.start()

    def test_a_family_gets_mail_and_messages_in_its_browser(self):
        number, code = self.join(1)
        path = f"/api/v1/applications/{number}/addresses"
        mail, push = self.messenger.mail, self.messenger.push

        for text in ("ana@example.kz\r\nBcc: all@example.kz", "ana", "x" * 6000):
            self.assertEqual(self.town.post(path, {"way": "mail", "address": text, "language": "kk"}, code)[0], 400)
        wanted = {"way": "mail", "address": "ana@example.kz", "language": "kk"}
        self.assertEqual(self.town.post(path, wanted, portal.Code())[0], 401)
        self.assertEqual(self.town.post(path, wanted, code)[0], 200)
        self.town.wait_for(lambda: mail.messages)
        self.assertEqual(mail.envelopes, [("FROM:<kezek@example.kz>", "ana@example.kz")])
        token = re.search(rf"https://kezek\.example\.kz/kk/n/{number}#confirm=([0-9a-f]{{32}})\r\n", mail.messages[0].get_content())
        self.assertEqual(self.town.post(path + "/confirm", {"token": token[1]})[0], 200)

        browser = run_browser()
        subscription = {"way": "push", "language": "en", "address": f"https://{push.host}/send/1",
                        "keys": {"p256dh": browser["public"], "auth": base64.b64encode(b"s" * 16).decode()}}
        for elsewhere in ("https://other.example/1", "https://127.0.0.1/1", f"http://{push.host}/1", "https://localhost:1/1",
                          "https://push.example@127.0.0.1/1", "https://push.example:8443/1", "file:///etc/passwd"):
            self.assertEqual(self.town.post(path, subscription | {"address": elsewhere}, code)[0], 400, elsewhere)
        # A name on the list that leads to this machine is not spoken to.
        self.assertEqual(self.town.post(path, subscription | {"address": "https://localhost/1"}, code)[0], 200)
        status, answer = self.town.post(path, subscription, code)
        self.assertEqual((status, [one["confirmed"] for one in answer["addresses"]]), (200, [True] * 3))

        self.call_everybody(1)
        self.town.wait_for(lambda: mail.messages[1:] and push.requests)
        self.assertEqual(mail.messages[1]["subject"], f"Балабақша таңдау кезегіңіз келді (өтініш № {number})")
        self.assertIn("балабақшаны таңдаңыз. Соңғы күн: 2026\u00a0ж. 27\u00a0қараша", mail.messages[1].get_content())
        target, headers, body = push.requests[0]
        self.assertEqual((target, headers["Content-Encoding"], headers["TTL"]), ("/send/1", "aes128gcm", "86400"))
        read = run_browser(private=browser["private"], secret=base64.b64encode(b"s" * 16).decode(),
                           body=base64.b64encode(body).decode(), authorization=headers["Authorization"])
        self.assertEqual(read["message"], {"link": f"/en/n/{number}", "text": "It is your turn to choose a kindergarten. Please "
                                           "choose a kindergarten on your application's page. The last day is 27\u00a0November\u00a02026."})
        self.assertEqual((read["key"], read["claims"]["aud"], read["claims"]["sub"]),
                         (answer["push_key"], f"https://{push.host}", "https://kezek.example.kz"))

        # The service says that the browser is gone; the mail server, that nobody has this address.
        push.status = 410
        mail.unknown.add("ana@example.kz")
        self.assertEqual(self.town.post(f"/api/v1/applications/{number}/claim", {"kindergartens": [1]}, code)[0], 200)
        self.town.wait_for(lambda: [one["outcome"] for one in self.ask(number, code)["addresses"]] == ["failed", "trying", "failed"])
        self.assertIn(f"address_unknown channel=push application={number} ", (self.town.directory / "messages.log").read_text())

    def test_nothing_is_lost_or_told_twice_when_the_process_ends(self):
        families = [self.join(each) for each in (1, 2)]
        for place, (number, code) in enumerate(families):
            self.add(number, code, f"+7701000000{place}")
        self.town.stop("messages")
        self.call_everybody(2)
        self.town.wait_for(lambda: all(self.town.get(f"/api/v1/applications/{number}")[1]["state"] == "called" for number, _ in families))
        self.messenger.use_program("away", 1)
        self.messenger.start()
        self.wait_for_outcome("trying", families)
        self.assertEqual({one["to"] for one in self.messenger.told()}, {"+77010000000", "+77010000001"})
        self.town.processes["messages"].send_signal(signal.SIGKILL)
        self.town.processes.pop("messages").wait()
        self.messenger.use_program("back")
        self.messenger.start()
        self.wait_for_outcome("told", families)
        self.assertEqual(sorted(one["to"] for one in self.messenger.told()), ["+77010000000", "+77010000001"])
        for _ in range(2):
            self.town.stop("messages")
            self.messenger.start()
        self.assertEqual(len(self.messenger.told()), 2)

    def wait_for_outcome(self, outcome: str, families: list[tuple[int, portal.Code]]) -> None:
        """Waits until that came of each family's message about its turn."""
        def is_so(family: tuple[int, portal.Code]) -> bool:
            [address] = self.ask(*family)["addresses"]
            return (address["news"], address["outcome"]) == ("turn", outcome)

        self.town.wait_for(lambda: all(map(is_so, families)))


if __name__ == "__main__":
    unittest.main()
