#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Plays the main path of a family and of the head of its kindergarten in Firefox, in a town that goes by wishes."""
import json
import os
import pathlib
import re
import shutil
import subprocess
import sys
import unittest

import firefox
import webdriver

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path.append(str(ROOT / "tests/client/gateway"))

import portal  # noqa: E402
from test_messages import Messenger  # noqa: E402

LANGUAGE = "ru"
ENTERED = "KZ_IN_NAMESPACE"
IIN = "229999500015"
ADDRESS, NAME, PHONE = "family@example.kz", "Айгүл", "8 701 000 00 67"
FIRST_CHOICE, SECOND_CHOICE = "Қарлығаш", "Айгөлек"
"""Kindergartens 2 and 1. The demonstration's head works at kindergarten 1."""


def say(name: str, **values: object) -> str:
    """Returns the catalogue's sentence with this name, such as "button.send"."""
    group, key = name.split(".")
    files = (ROOT / "client/common/i18n").rglob(f"{LANGUAGE}.json")
    groups = (json.loads(file.read_text()).get(group, {}) for file in files)
    return next(sentences[key] for sentences in groups if key in sentences).format(**values)


class MainPath(unittest.TestCase):
    browser_class: type[webdriver.Browser] = firefox.Firefox

    def setUp(self) -> None:
        self.town = portal.Town("2026-11-24T10:00:00+05:00", 1, 3, "--demo", *portal.PAGES)
        self.town.options += ["--messages", str(self.town.directory / "messages.socket")]
        self.enterContext(self.town)
        self.town.write("policy", "set", 1, "--by-wishes", "true")
        self.messenger = Messenger(self.town)
        self.messenger.start()
        self.site = f"http://127.0.0.1:{self.town.port}"

    def link_in_mail(self, ordinal: int, pattern: str) -> str:
        """Waits for the family's e-mail with this ordinal, and returns its link as an address of this town."""
        mail = self.town.wait_for(lambda: self.messenger.mail.messages[ordinal:])[0]
        self.assertEqual(self.messenger.mail.envelopes[ordinal][1], ADDRESS)
        return self.site + re.search(rf"https://[^/]+(/{LANGUAGE}/n/{pattern})\s", mail.get_content())[1]

    def apply(self, family: webdriver.Browser) -> int:
        family.open(f"{self.site}/{LANGUAGE}/apply")
        family.submit("#iin", IIN)
        family.read(selector="#kind")
        family.press(say("button.continue"))
        family.press("", "#consent")
        family.press(say("button.send"), ".sending button")
        self.assertRegex("".join(family.read(selector=".digits").split()), r"\d{40}")
        return int(family.read(selector=".application"))

    def choose_kindergartens(self, family: webdriver.Browser, number: int) -> None:
        family.press(say("receipt.to_wishes"))
        for name in FIRST_CHOICE, SECOND_CHOICE:
            family.press(name, "#wishes button.way")
        family.press(say("wishes.review"))
        family.press(say("wishes.send"))
        family.read(say("wishes.sent"))
        self.assertEqual(self.town.write("show", number)["wishes"], [2, 1])

    def leave_addresses(self, family: webdriver.Browser, number: int) -> None:
        family.press(say("receipt.to_telling"))
        family.type("#contact-mail", ADDRESS)
        family.press(say("contact.calls"), "#telling label")
        family.type("#contact-name", NAME)
        family.submit("#contact-phone", PHONE)
        family.read(say("telling.asked"))
        family.open(self.link_in_mail(0, rf"{number}#confirm=\w+"))
        family.press(say("telling.confirm"), ".link-answer button")
        family.read(say("telling.confirmed"))

    def get_a_place(self, family: webdriver.Browser, number: int) -> None:
        town = self.town
        town.write("vacancy", 1, 2022, "ordinary", 1)
        town.set_clock("2026-11-24T18:00:05+05:00")
        town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
        town.set_clock("2026-11-25T10:00:00+05:00")
        family.open(self.link_in_mail(1, rf"{number}(?:#(?!stop=)\S*)?"))
        family.read(SECOND_CHOICE, ".where")

    def enrol(self, head: webdriver.Browser, number: int) -> None:
        head.open(f"{self.site}/{LANGUAGE}/staff")
        head.press(say("staff.as_kindergarten"))
        head.press(say("staff.to_kindergarten"))
        head.press(str(number), ".coming .entry button")
        head.press(say("reach.show"))
        self.assertIn("+77010000067", head.read(NAME, ".reach").replace(" ", ""))
        head.press(say("kindergarten.enrol"), ".coming .entry button")
        head.submit("#iin", IIN)
        head.read(say("kindergarten.enrolled", application=number))

    def test_a_family_applies_is_notified_of_its_place_and_is_enrolled(self) -> None:
        with self.browser_class(self.town.directory / "family") as family:
            number = self.apply(family)
            self.choose_kindergartens(family, number)
            self.leave_addresses(family, number)
            self.get_a_place(family, number)
            with self.browser_class(self.town.directory / "head") as head:
                self.enrol(head, number)
            family.read(say("standing.enrolled"))  # The open page learns it without a reload.
        self.assertEqual(self.town.write("show", number)["state"], "enrolled")


def enter_namespace() -> None:
    """Starts this program again in a network namespace that has only loopback, or skips the test."""
    os.environ.update({ENTERED: "1", "PATH": os.environ["PATH"] + ":/usr/sbin:/sbin"})
    for options in ["--net"], ["--map-root-user", "--net"]:
        command = ["unshare", *options, "sh", "-c", 'ip link set lo up && exec "$@"', "sh"]
        if subprocess.run([*command, "true"], capture_output=True).returncode == 0:
            shutil.rmtree(portal.cluster.tls.DIRECTORY)  # exec skips the handler that would remove it.
            os.execvp("unshare", [*command, sys.executable, *sys.argv])
    print("this user cannot create a network namespace")
    sys.exit(77)


if __name__ == "__main__":
    if shutil.which(firefox.PROGRAM) is None:
        print(f"{firefox.PROGRAM} is not installed; run: ops/setup long")
        sys.exit(77)
    if ENTERED not in os.environ:
        enter_namespace()
    unittest.main()
