#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""An older register comes in, and is closed: against a real node. The programs are KEZEK and KEZEKD of the environment."""
import datetime
import json
import os
import pathlib
import pty
import subprocess
import sys
import tempfile
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402
from cli_case import read_terminal  # noqa: E402

KEZEK = os.environ.get("KEZEK", "kezek")
DATES = {"2021-06-01": 1622487600000, "2023-03-10": 1678388400000}  # midnights in Almaty


def child(number: int, **fields) -> str:
    return json.dumps({"type": "application", "territory": 3, "birth_year": 2021, "kind": "ordinary", "category": "general",
                       "child": f"{number:032x}"} | fields) + "\n"


class OlderRegister(unittest.TestCase):
    def setUp(self):
        nodes = self.enterContext(cluster.Cluster(1)).start()
        nodes.wait_ready()
        self.environment = dict(os.environ, KEZEK_ENDPOINTS=f"127.0.0.1:{next(iter(nodes)).client}")
        self.kezek("territory", "set", "3", "--name", "Алматы", "--utc-offset-minutes", "300")

    def kezek(self, *words: str, code: int = 0, stdin: str = "") -> subprocess.CompletedProcess:
        done = subprocess.run([KEZEK, *words], env=self.environment, input=stdin, capture_output=True, text=True, timeout=60,
                              check=False)
        self.assertEqual(done.returncode, code, f"kezek {' '.join(words)}\n{done.stdout}{done.stderr}")
        return done

    def load(self, code: int, *lines: str) -> str:
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "lines.jsonl"
        file.write_text("".join(lines), encoding="utf-8")
        return self.kezek("load", str(file), code=code).stderr

    def apply(self, code: int, number: int, *words: str) -> str:
        return self.kezek("apply", "--territory", "3", "--birth-year", "2021", "--kind", "ordinary", "--category", "general",
                          "--child", f"{number:032x}", *words, code=code).stderr

    def test_dates_that_can_not_be_reach_no_node(self):
        good = child(1, applied_at=DATES["2021-06-01"])
        self.assertIn("looks like seconds", self.load(1, good, child(2, applied_at=1756666800)))
        self.assertIn("before the child was born, in 2021", self.load(1, good, child(2, applied_at=1330887600000)))
        self.assertIn("before the child was born, in 2021", self.apply(2, 2, "--applied-at", "05.03.2012"))
        self.assertIn("nobody is waiting", self.kezek("queue", "3", "2021", "ordinary").stderr)

    def test_a_child_of_two_registers_is_told_with_both_dates(self):
        later, earlier = (child(1, applied_at=DATES[date]) for date in ("2023-03-10", "2021-06-01"))
        said = self.load(1, later, earlier)
        self.assertIn("line 1 imported this child with the date 2023-03-10, but this line has 2021-06-01", said)
        self.assertIn("run `kezek withdraw", said)
        said = self.load(1, child(2, applied_at=DATES["2021-06-01"]), child(2, applied_at=DATES["2023-03-10"]))
        self.assertNotIn("withdraw", said)  # the earlier date counts already
        said = self.load(1, *[child(3, applied_at=DATES["2023-03-10"])] * 2)
        self.assertIn("with the date 2023-03-10, and this line repeats the child and the date", said)
        said = self.load(1, *(child(4, applied_at=DATES["2023-03-10"] + ms) for ms in (60000, 0)))
        self.assertIn("with the date 2023-03-10, but this line has an earlier time on that day. If the earlier", said)
        said = self.load(1, child(2, applied_at=DATES["2023-03-10"]))  # of another file
        self.assertIn("duplicate: the child already has a live application", said)
        self.assertIn("The date on this line is 2023-03-10", said)

    def type(self, answer: str) -> tuple[int, str]:
        """Closes the register at a terminal, and types ANSWER to the question. Returns the exit code and what was said."""
        ours, theirs = pty.openpty()
        process = subprocess.Popen([KEZEK, "policy", "set", "3", "--register-closed", "true"], env=self.environment, stdin=theirs,
                                   stdout=theirs, stderr=theirs)
        os.close(theirs)
        asked = b""
        while b"Type yes: " not in asked:
            asked += os.read(ours, 4096)
        os.write(ours, answer.encode())
        said = asked.decode() + read_terminal(ours)
        return process.wait(), said

    def test_closing_is_asked_once_and_told(self):
        code, said = self.type("no\n")
        self.assertEqual(code, 1)
        self.assertIn("closes the register of Алматы permanently", said)
        self.apply(0, 1, "--applied-at", "2023-05-10")
        code, said = self.type("yes\n")
        self.assertEqual(code, 0)
        self.assertIn("is now closed permanently", said)
        late = "--applied-at", "2023-05-10", "--request", "ab" * 16, "--code", "1234" * 10
        self.assertIn("register of territory 3 is closed, so nobody can", self.apply(6, 2, *late))
        self.assertIn("which a closed register forbids", self.apply(6, 2, *late))  # A retry gets no cause.
        self.assertIn("is closed, and cannot be reopened", self.kezek("policy", "set", "3", "--register-closed", "false", code=1).stderr)
        self.kezek("policy", "set", "3", "--evening", "19:00")  # no question any more

    def test_a_clock_that_changes_by_day_is_told(self):
        """Places open by the clock that the morning had."""
        now = datetime.datetime.now(datetime.timezone.utc)
        noon = 12 * 60 - (now.hour * 60 + now.minute) // 15 * 15  # by this offset it is about noon
        for change, is_told in ((noon, False), (noon + 60, True), (noon + 60, False)):
            said = self.kezek("territory", "set", "4", "--name", "Ақтөбе", "--utc-offset-minutes", str(change)).stderr
            self.assertEqual("opened under the old UTC offset" in said, is_told, said)

    def test_a_script_is_not_asked(self):
        self.assertIn("is now closed permanently", self.kezek("policy", "set", "3", "--register-closed", "true").stderr)


if __name__ == "__main__":
    unittest.main()
