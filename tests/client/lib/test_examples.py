#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The examples of libkezek against three real nodes, whose leaders are killed meanwhile.

test_examples.py FOLDER, where the examples are built. KEZEK and KEZEKD of the environment are the programs.
"""
import os
import pathlib
import re
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "cluster"))

import cluster  # noqa: E402

FOLDER = pathlib.Path(sys.argv[1])
KEZEK = os.environ.get("KEZEK", "kezek")
COUNT = 20000
KILLS = 2


class Examples(unittest.TestCase):
    def test_they_run_while_leaders_are_killed(self):
        nodes = self.enterContext(cluster.Cluster(3)).start()
        nodes.wait_ready()
        endpoints = ",".join(f"127.0.0.1:{node.client}" for node in nodes)

        def run(program: str, *words: str) -> str:
            done = subprocess.run([program, *words], capture_output=True, text=True, timeout=120)
            self.assertEqual(done.returncode, 0, f"{program} {' '.join(words)}\n{done.stdout}{done.stderr}")
            return done.stdout

        run(KEZEK, "--endpoints", endpoints, "territory", "set", "1", "--name", "Семей", "--utc-offset-minutes", "300")
        first = run(str(FOLDER / "kezek-example-apply"), endpoints, "1", "2020")
        number = re.fullmatch(r"application (\d+) is waiting, at position 1\n", first)[1]

        families = subprocess.Popen([FOLDER / "kezek-example-families", endpoints, "1", str(COUNT)], stdout=subprocess.PIPE,
                                    text=True)
        self.addCleanup(families.kill)
        for kill in range(1, KILLS + 1):
            cluster.wait_for(lambda: nodes.leader().metrics()["kezek_applied_index"] > kill * COUNT / (KILLS + 2), what="applications")
            leader = nodes.leader()
            leader.kill()
            nodes.leader()
            leader.start()
        output, _ = families.communicate(timeout=120)
        self.assertEqual(output, f"{COUNT} families, {COUNT} accepted, {COUNT} answered exactly once\n")

        lines = run(str(FOLDER / "kezek-example-watch"), endpoints, number).splitlines()
        self.assertEqual(lines[-1], f"{number} application ok")
        self.assertEqual(len(lines), int(number))

    def test_a_portal_without_rights_is_told_what_to_do(self):
        nodes = self.enterContext(cluster.Cluster(1)).start()
        nodes.wait_ready()
        endpoints = f"127.0.0.1:{nodes.leader().client}"
        chief, portal = (os.environ | {"KEZEK_KEY": str(nodes.directory / who / "key")} for who in ("chief", "portal"))
        for who in "chief", "portal":
            (nodes.directory / who).mkdir()
        key = subprocess.run([KEZEK, "key", "show"], env=chief, capture_output=True, text=True, check=True).stdout.strip()
        subprocess.run([KEZEK, "--endpoints", endpoints, "actor", "set", "1", "--role", "administrator", "--territory", "0",
                        "--key-hash", key], env=chief, capture_output=True, check=True)
        done = subprocess.run([FOLDER / "kezek-example-apply", endpoints, "1", "2020"], env=portal, capture_output=True, text=True)
        self.assertIn("apply: no actor has this key: run `kezek key show`", done.stderr)


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
