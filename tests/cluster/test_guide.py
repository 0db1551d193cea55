#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The operator's guide and the sample configuration say all that there is. guide.py runs the guide's commands."""
import pathlib
import re
import subprocess
import tempfile
import unittest

import cluster
import guide_operator
import setup_town

ROOT = pathlib.Path(__file__).resolve().parents[2]
SAMPLE = ROOT / "ops/systemd/kezekd.conf.example"
NOTICE = re.compile(r'KZ_LEVEL_(?:WARNING|ERROR),\s*"([a-z_%]+)')
GATEWAY_EVENT = re.compile(r'KZ_LEVEL_(?:WARNING|ERROR),\s*"([a-z_]+)')
EVENT_PAGES = (ROOT / "docs/operating/monitoring.md", ROOT / "docs/reference/alerts.md",
               ROOT / "docs/reference/log-events.md")
FLAGS_ALONE = {"config", "check-config", "help", "version", "demo-clock", "dev", "speed", "cluster"}


class Guide(unittest.TestCase):
    def test_each_warning_of_the_journal_is_explained(self):
        guide = "".join(page.read_text() for page in EVENT_PAGES)
        events = {event for file in (ROOT / "node").rglob("*.c") for event in NOTICE.findall(file.read_text())}
        self.assertGreater(len(events), 20)
        unexplained = {event for event in events if f"`{event}`" not in guide and event != "entry_%s"}
        self.assertEqual(unexplained, set())

    def test_each_warning_of_the_gateway_is_explained(self):
        guide = "".join(page.read_text() for page in EVENT_PAGES)
        sources = (ROOT / "client/services").rglob("*.c")
        events = {event for file in sources for event in GATEWAY_EVENT.findall(file.read_text())}
        self.assertGreater(len(events), 10)
        self.assertEqual({event for event in events if f"`{event}`" not in guide}, set())

    def test_a_failed_line_ends_each_block(self):
        """People paste them into a shell, which goes on after a failure."""
        blocks = [block for page in (ROOT / "docs/operating").glob("*.md") for block in re.findall(r"```sh \w+\n(.*?)\n```", page.read_text(), re.DOTALL)]
        self.assertGreater(len(blocks), 15)
        for block in blocks:
            commands = re.sub(r"(?s)(?<=<<END &&\n).*?END\n|\\\n|for .*done", "", block).splitlines()
            self.assertEqual([line for line in commands[:-1] if not re.search(r"&&$|^(export )?\w+=", line)], [])

    def test_no_block_chooses_an_actor_number(self):
        """A number that is taken would cost another key its rights."""
        for page in (ROOT / "docs/operating").glob("*.md"):
            self.assertEqual(re.findall(r"actor set \d+", page.read_text()), [], page.name)

    def test_each_block_says_where_it_is_typed(self):
        """guide.py types only those that do. with_compose.py types the `console` block about Compose."""
        for page in ("install", "membership", "upgrade", "keys"):
            places = re.findall(r"^ *```sh\b ?(.*)", (guide_operator.MANUAL / f"{page}.md").read_text(), re.MULTILINE)
            self.assertLessEqual(set(places), {"leader", "near", "operator", "service", *guide_operator.PLACES}, page)

    def test_a_scenario_claims_each_row_of_the_recovery_tables(self):
        for page, heading, claims in (("backup-and-recovery", "situation", setup_town.RECOVERY_ROWS),
                                      ("keys", "key", setup_town.KEY_ROWS)):
            text = re.sub(r"\[(.*?)]\(.*?\)", r"\1", (guide_operator.MANUAL / f"{page}.md").read_text())
            table = text.partition(f"\n| {heading} |")[2].partition("\n\n")[0]
            self.assertCountEqual([row.split("|")[1].strip() for row in table.splitlines()[2:]], claims)
            for row, names in claims.items():
                self.assertTrue(names and set(names) <= setup_town.SCENARIOS.keys(), row)

    def test_the_sample_has_every_option(self):
        said = subprocess.run([cluster.PROGRAM, "--help"], check=True, capture_output=True, text=True).stdout
        options = set(re.findall(r"^  --([a-z-]+) ", said, re.MULTILINE)) - FLAGS_ALONE
        keys = re.findall(r"^(?:# )?([a-z-]+) = ", SAMPLE.read_text(), re.MULTILINE)
        self.assertEqual(sorted(keys), sorted(options))

    def test_the_sample_is_right(self):
        subprocess.run([cluster.PROGRAM, "--check-config", "--config", SAMPLE], check=True)
        everything = "\n".join(re.sub(r"^# (?=[a-z-]+ = )", "", line) for line in SAMPLE.read_text().splitlines()
                               if not line.startswith("# join"))
        with tempfile.NamedTemporaryFile("w") as file:
            file.write(everything)
            file.flush()
            subprocess.run([cluster.PROGRAM, "--check-config", "--config", file.name], check=True)


if __name__ == "__main__":
    unittest.main()
