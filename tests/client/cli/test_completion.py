#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What shells offer for an unfinished command line of kezek, and its manual page."""
import os
import pathlib
import pty
import re
import select
import shutil
import subprocess
import unittest

from cli_case import KEZEK, run

SCRIPT = pathlib.Path(__file__).resolve().parents[3] / "client/cli/completion/kezek.bash"
PATIENCE_S = 60


def offered(*words: str) -> list[str]:
    return [line.split("\t")[0] for line in run("complete", "--", *words).stdout.splitlines()]


class Offers(unittest.TestCase):
    def test_what_may_come_next(self):
        for words, expected in [
            (["terr"], ["territory"]),
            (["territory", "s"], ["set", "show"]),
            (["help", "member", "r"], ["remove"]),
            (["queue", "1", "2021", ""], ["ordinary", "correctional"]),
            (["queue", "1", "20"], []),
            (["queue", "1", "2021", "ordinary", "--fi"], ["--first"]),
            (["apply", "--kind", "o"], ["ordinary"]),
            (["-o", "json", "reclassify", "5", "g"], ["general"]),
            (["show", "-o", "j"], ["json", "jsonl"]),
            (["show", "--local", "--ti"], ["--timeout"]),
            (["load", ""], [":files"]),
            (["snapshot", "save", ""], [":files"]),
            (["nonsense", "x", "y"], []),
            ([], []),
        ]:
            with self.subTest(words=words):
                self.assertEqual(offered(*words), expected)

    def test_every_command_is_offered(self):
        commands = re.findall(r"^  ([a-z][a-z-]*)(?: ([a-z]+))?  ", run("help").stdout, re.M)
        self.assertEqual(set(offered("")), {first for first, _ in commands})
        for first, second in commands:
            if second:
                self.assertIn(second, offered(first, ""))


class Bash(unittest.TestCase):
    def setUp(self):
        environment = dict(os.environ, PATH=f"{pathlib.Path(KEZEK).parent}:{os.environ['PATH']}", PS1="$ ", TERM="dumb")
        self.pid, self.terminal = pty.fork()
        if self.pid == 0:
            os.chdir(SCRIPT.parent)
            os.execvpe("bash", ["bash", "--norc", "--noprofile", "-i"], environment)
        self.seen = ""
        self.type(f"source ./{SCRIPT.name}; echo re''ady\n", "\nready")

    def tearDown(self):
        os.close(self.terminal)
        os.waitpid(self.pid, 0)

    def type(self, keys: str, expected: str):
        """Types KEYS and waits until the terminal shows what is EXPECTED."""
        self.seen = ""
        os.write(self.terminal, keys.encode())
        while expected not in self.seen.replace("\r", ""):
            self.assertTrue(select.select([self.terminal], [], [], PATIENCE_S)[0], f"{expected!r} did not come: {self.seen!r}")
            self.seen += os.read(self.terminal, 4096).decode(errors="replace")

    def test_a_real_bash_completes(self):
        self.type("kezek terr\t", "kezek territory ")
        self.type("sh\t", "show ")
        self.type("\x15kezek apply --kind ord\t", "--kind ordinary ")
        self.type("\x15kezek load ./kezek.b\t", "kezek.bash ")


class Manual(unittest.TestCase):
    def test_it_has_every_command_and_option(self):
        page = pathlib.Path(os.environ["KEZEK_MANUAL"]).read_text()
        self.assertTrue(page.startswith(".TH KEZEK 1 "))
        for command in re.findall(r"^  ([a-z][a-z-]*(?: [a-z]+)?)  ", run("help").stdout, re.M):
            self.assertTrue("\n.SS " + command.replace("-", "\\-") + "\n" in page, command)
            for option in re.findall(r"^  (--[a-z-]+)", run("help", *command.split()).stdout, re.M):
                self.assertTrue(".B " + option.replace("-", "\\-") in page, f"{command} {option}")

    @unittest.skipUnless(shutil.which("man"), "there is no man")
    def test_man_shows_it_without_a_warning(self):
        done = subprocess.run(["man", "--warnings", "-E", "UTF-8", "-l", os.environ["KEZEK_MANUAL"]], stdin=subprocess.DEVNULL,
                              capture_output=True, text=True, env=dict(os.environ, MANWIDTH="80"), timeout=60)
        self.assertEqual((done.returncode, done.stderr), (0, ""))


if __name__ == "__main__":
    unittest.main(verbosity=2)
