#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The examples of client/examples/http go through two days of a town: each language has a child and a kindergarten of its own.

A language that is not installed is skipped.
"""
import importlib.util
import os
import pathlib
import re
import shutil
import subprocess
import unittest

import portal

FOLDER = pathlib.Path(__file__).resolve().parents[3] / "client/examples/http"
LANGUAGES = {"python": ["python3", FOLDER / "portal.py"], "javascript": ["node", FOLDER / "portal.mjs"],
             "php": ["php", FOLDER / "portal.php"], "java": ["java", "-cp", "CLASSES", "Portal"]}
NEEDS = {"python": "python3", "javascript": "node", "php": "php", "java": "javac"}


class Examples(unittest.TestCase):
    def test_they_bring_a_child_to_a_kindergarten(self):
        installed = [name for name in LANGUAGES if shutil.which(NEEDS[name]) is not None]
        if importlib.util.find_spec("cryptography") is None:
            installed.remove("python")
        with portal.Town("2026-11-24T10:00:00+05:00", 1, 1 + len(LANGUAGES)) as town:
            self.town = town
            if "java" in installed:
                subprocess.run(["javac", "-d", town.directory / "classes", FOLDER / "Portal.java"], check=True)
            stories = {name: self.Story(self, number, name) for number, name in enumerate(installed, start=2)}
            town.set_clock("2026-11-24T18:00:10+05:00")
            town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
            town.set_clock("2026-11-25T07:00:00+05:00")
            for name, story in stories.items():
                with self.subTest(name):
                    story.end()
        for name in LANGUAGES.keys() - installed:
            with self.subTest(name):
                self.skipTest(f"{name} is not installed")

    class Story:
        """What one language does."""

        def __init__(self, test: "Examples", kindergarten: int, name: str) -> None:
            self.test, self.kindergarten, self.name = test, kindergarten, name
            town, year = test.town, 2018 + kindergarten
            for number, who, role, scope in ((10 + kindergarten, "staff", "kindergarten", (1, kindergarten)), (20 + kindergarten, "company", "portal", (0, 0))):
                key_hash = town.kezek("key", "show", who=f"{who}{kindergarten}").strip()
                town.kezek("actor", "set", number, "--role", role, "--territory", scope[0], "--kindergarten", scope[1], "--key-hash", key_hash)
            test.assertEqual(self.run("report", year, 1, who="staff"), f"kindergarten {kindergarten}: 1 free")
            entered = self.run("apply", 1, year, portal.iin(kindergarten), who="company")
            self.number, self.code = re.fullmatch(r"application (\d+), position 1, code (\d{40})", entered).groups()
            test.assertEqual(self.run("show", self.number), f"application {self.number} is waiting, position 1")
            nobody = self.start("listen", 99999)
            test.assertIn("unknown_application", nobody.communicate(timeout=portal.cluster.PATIENCE_S)[1])
            self.listener = self.start("listen", self.number)

        def start(self, *words: object, who: str | None = None) -> subprocess.Popen:
            town = self.test.town
            environment = os.environ | {"KEZEK_PORTAL": f"http://127.0.0.1:{town.port}"}
            if who is not None:
                environment["KEZEK_KEY"] = str(town.directory / f"{who}{self.kindergarten}/kezek/key")
            program = [str(word).replace("CLASSES", str(town.directory / "classes")) for word in LANGUAGES[self.name]]
            return subprocess.Popen([*program, *map(str, words)], env=environment, stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True)

        def run(self, *words: object, who: str | None = None) -> str:
            return self.finish(self.start(*words, who=who))

        def finish(self, program: subprocess.Popen) -> str:
            said, wrong = program.communicate(timeout=portal.cluster.PATIENCE_S)
            self.test.assertEqual((program.returncode, wrong), (0, ""), self.name)
            return said.strip()

        def end(self) -> None:
            self.test.assertEqual(self.finish(self.listener), f"application {self.number} is called, until 2026-11-27")
            taken = self.run("claim", self.number, self.code, self.kindergarten)
            self.test.assertEqual(taken, f"kindergarten {self.kindergarten}, papers until 2026-12-02")


if __name__ == "__main__":
    unittest.main(verbosity=2)
