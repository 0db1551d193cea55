#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Every option and positional argument in every --help has a description.

Usage: test_help.py PROGRAMS

PROGRAMS is the directory of the built programs. The test finds the subcommands and the scripts in ops by itself.
"""
import os
import pathlib
import re
import subprocess
import sys
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
PROGRAMS = ("kezekd", "kezek", "kezek-audit", "kezek-gateway", "kezek-bench", "kezek-sim", "kezek-town")
# Programs with subcommands that their --help does not list as commands.
OTHER_COMMANDS = {"kezekd": ["key"], "kezek-gateway": ["keys", "messages", "trial"]}
# Hooks that CMake, dpkg and systemd call.
HOOK_DIRECTORIES = ("cmake", "debian", "systemd")
COMMAND = re.compile(r"^  ([a-z][a-z-]*(?: [a-z]+)?)  ", re.MULTILINE)
ITEM = re.compile(r"^  ([-A-Z{'].*?)(?:  +(.*))?$((?:\n {5,}\S.*)*)", re.MULTILINE)
OPTION = re.compile(r"(?<![\w-])--?[a-z][a-z-]*")
PLACEHOLDER = re.compile(r"\b[A-Z]{2,}\b")
HELP_HANDLER = re.compile(r'^[^#\n]*(= --help\b|--help\S* ?[)|]|"--help"|import argparse|make_parser)', re.MULTILINE)
GENERIC_PLACEHOLDERS = {"ARGUMENT", "BENCHMARK", "COMMAND", "OPTION", "OPTIONS", "VALUE"}


def is_description(label, text):
    """A description is a sentence that says more than the option's name, its type and its default."""
    words = re.findall(r"[a-z']+", re.sub(r"\(.*?\)", "", text).lower())
    own_words = re.findall(r"[a-z]+", label.lower())
    return text[:1].isupper() and text.endswith(".") and sum(word not in own_words for word in words) >= 3


def find_faults(text):
    usage = re.search(r"^usage: .*(\n +\S.*)*", text, re.MULTILINE | re.IGNORECASE)
    if usage is None:
        return ["there is no usage line"]
    items = {}
    for label, first, rest in ITEM.findall(text[usage.end():]):
        if label != "-h, --help":  # argparse supplies this one.
            items.setdefault(label, []).append(" ".join(f"{first} {rest}".split()))
    faults = [f'{label} has no description, but "{description}"' for label, descriptions in items.items()
              for description in descriptions if not is_description(label, description)]

    labels = " ".join(items)
    names = set(OPTION.findall(usage[0])) - {"-h", "--option"}
    if "positional arguments set the first ones" not in text:
        without_options = re.sub(r"(?<![\w-])--?[a-z][a-z-]*[ =][^\s\[\]]+", "", usage[0])
        names |= set(PLACEHOLDER.findall(without_options)) - GENERIC_PLACEHOLDERS
    listed = {*OPTION.findall(labels), *PLACEHOLDER.findall(labels)}
    return faults + [f"{name} is only in the usage line" for name in sorted(names - listed)]


def find_scripts():
    return [path for path in sorted((ROOT / "ops").rglob("*")) if path.is_file() and os.access(path, os.X_OK)
            and path.relative_to(ROOT / "ops").parts[0] not in HOOK_DIRECTORIES and "node_modules" not in path.parts]


class Help(unittest.TestCase):
    def check(self, program, command=""):
        done = subprocess.run([program, *command.split(), "--help"], stdin=subprocess.DEVNULL, capture_output=True,
                              encoding="utf-8", env=os.environ | {"COLUMNS": "120"})
        with self.subTest(f"{program.name} {command}"):
            self.assertEqual(done.returncode, 0, done.stderr)
            self.assertFalse(find_faults(done.stdout))
        return done.stdout

    def test_programs_and_their_subcommands_describe_every_option(self):
        for program in (*(BUILT / name for name in PROGRAMS), ROOT / "ops/kezek-setup"):
            for command in COMMAND.findall(self.check(program)) + OTHER_COMMANDS.get(program.name, []):
                self.check(program, command)

    def test_scripts_describe_every_option(self):
        scripts = [script for script in find_scripts() if script.name != "kezek-setup"]
        self.assertIn(ROOT / "ops/bench/run", scripts)
        for script in scripts:
            with self.subTest(script.name):
                # A script that ignores --help would do its real work.
                self.assertTrue(HELP_HANDLER.search(script.read_text()), "the script has no --help")
                self.check(script)

    def test_a_missing_or_empty_description_is_found(self):
        usage = "usage: tool FILE [--days N]\n\n"
        file = "  FILE      Ledger that is read.\n"
        days = "  --days N  Length of the\n            period (default: 3).\n"
        self.assertEqual(find_faults(usage + file + days), [])
        for items in (file, days, file + "  --days N\n", file + "  --days N  Number of days (default: 3).\n",
                      file + "  --days N  a number from 1 to 9\n"):
            self.assertEqual(len(find_faults(usage + items)), 1, items)


if __name__ == "__main__":
    BUILT = pathlib.Path(sys.argv.pop())
    unittest.main()
