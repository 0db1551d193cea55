#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A follower answers each question about an earlier state as the nodes did then."""
import datetime
import json
import pathlib
import sys
import unittest

from following import KEZEK, KEZEK_AUDIT, Case, City, cluster

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[3] / "statemachine/rules"))

from model.histories import generate  # noqa: E402


class Past(City):
    def questions(self) -> list[list[str]]:
        queue = json.loads(self.ask("queue", "1", "2023", "ordinary", "--first", "3", "--count", "1"))
        first = str(queue["applications"][0]["application"])
        return [["show", first], ["position", first, "1"], ["queue", "1", "2023", "ordinary"], ["bulletins", "1"], ["places", "1"],
                ["territory", "show", "1"], ["territory", "list"], ["kindergarten", "list", "1"], ["actor", "list"],
                ["request", f"{1:032x}"]]

    def ask(self, *question: str) -> str:
        code = 4 if question[0] == "position" and len(question) > 2 else 0
        return self.run_program(KEZEK, *question, "-o", "json", code=code)

    def ask_all(self) -> tuple[int, dict[tuple[str, ...], str]]:
        """Asks all at one entry. Returns: its index, and the answers."""
        while True:
            index = self.last_index()
            answers = {tuple(question): self.ask(*question) for question in self.questions()}
            if self.last_index() == index:
                return index, answers

    def test_each_question_is_answered_as_the_nodes_did_then(self):
        self.run_program(KEZEK, "kindergarten", "set", "7", "--territory", "1", "--name", "Балапан", "--open", "true")
        self.run_program(KEZEK, "vacancy", "7", "2023", "ordinary", "2")
        self.apply(300)
        then, answers = self.ask_all()
        self.follower.start("--image-every", "100")
        cluster.wait_for(lambda: list((self.follower.data / "state").glob("image-*")), what="an image")
        self.run_program(KEZEK, "kindergarten", "set", "7", "--territory", "1", "--name", "Күншуақ", "--open", "false")
        self.run_program(KEZEK, "territory", "set", "1", "--name", "Semey", "--utc-offset-minutes", "360")
        self.apply(300)
        self.follower.wait_for("entries are stored and verified")
        later, answers_later = self.ask_all()
        self.follower.end()
        self.assertEqual(self.follower.start("--to", str(later), "--image-every", "100").wait(), 0, self.follower.log())
        for index, told in ((then, answers), (later, answers_later)):
            for question, answer in told.items():
                code = 4 if question[0] == "position" else 0
                words = (*question, "--data", str(self.follower.data), "--at", str(index), "-o", "json")
                self.assertEqual(self.run_program(KEZEK_AUDIT, *words, code=code), answer, words)


class Dates(Case):
    def test_a_date_is_found_from_an_image_as_without_one(self):
        for seed in (3, 4):
            entries = list(generate(seed, 600))
            nodes = self.enterContext(cluster.Cluster(1))
            self.found(nodes, entries)
            nodes.start().wait_ready()
            follower = self.follow(nodes).start("--image-every", "100")
            cluster.wait_for(lambda: list((follower.data / "state").glob("image-*")), what="an image")
            follower.wait_for("entries are stored and verified")
            follower.end()
            nodes.stop()
            for entry in entries[300::50]:
                moment = datetime.datetime.fromtimestamp(entry["time"] / 1000, datetime.timezone.utc).strftime("%Y-%m-%dT%H:%M")
                for at in (moment, moment + "Z", moment[:10]):
                    one, other = (self.run_program(KEZEK_AUDIT, "digest", "--data", str(data), "--at", at)
                                  for data in (follower.data, nodes[1].directory))
                    self.assertEqual(one, other, f"seed {seed}, {at}")


if __name__ == "__main__":
    unittest.main()
