#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""`kezek-audit follow` beside three real nodes."""
import json
import os
import pathlib
import pty
import re
import shutil
import subprocess
import unittest

from following import KEZEK, KEZEK_AUDIT, City, cluster


class Follow(City):
    def test_it_goes_on_from_its_own_directory(self):
        self.apply()
        self.assertEqual(self.follower.start("--to", str(self.last_index())).wait(), 0)
        self.apply()
        last = self.last_index()
        self.assertEqual(self.follower.start("--to", str(last)).wait(), 0)
        self.check_copy(last)

    def test_it_stores_nothing_after_the_given_entry(self):
        self.apply()
        last = self.last_index() - 5
        for index in (last, last - 1):
            self.assertEqual(self.follower.start("--to", str(index)).wait(), 0)
            status = self.run_program(KEZEK, "snapshot", "status", str(self.follower.data), "-o", "json")
            self.assertEqual(json.loads(status)["last_index"], last)
        self.assertIn(f"already ends at entry {last}", self.follower.log())

    def test_a_running_mirror_can_be_saved(self):
        last = self.last_index()
        self.follower.start().wait_for("entries are stored and verified")
        saved = self.run_program(KEZEK, "snapshot", "save", f"{self.follower.data}.saved", "--data",
                                 str(self.follower.data), "-o", "json")
        self.assertGreaterEqual(json.loads(saved)["last_index"], last)
        self.assertEqual(self.follower.end(), 0)

    def test_it_starts_from_an_image_also_after_a_crash(self):
        for _ in range(3):
            self.follower.start("--image-every", "1000").wait_for("entries are stored and verified")
            self.apply()
            cluster.wait_for(lambda: list((self.follower.data / "state").glob("image-*")), what="an image")
            self.follower.kill()
        last = self.last_index()
        self.assertEqual(self.follower.start("--to", str(last)).wait(), 0, self.follower.log())
        lines = map(json.loads, self.run_program(KEZEK_AUDIT, "export", "--data", str(self.follower.data)).splitlines())
        child = max(line["index"] for line in lines if line["type"] == "application")
        words = ("explain", "--application", str(child), "--data")
        told = self.run_program(KEZEK_AUDIT, *words, str(self.follower.data))
        self.assertIn("The child joined the queue", told)
        (self.follower.data / "trail").unlink()
        self.assertEqual(self.run_program(KEZEK_AUDIT, *words, str(self.follower.data)), told)
        self.check_copy(last)

    def test_it_saves_an_image_when_it_stops_and_after_a_day(self) -> None:
        state, last = self.follower.data / "state", self.last_index()
        self.assertEqual(self.follower.start("--to", str(last)).wait(), 0)
        os.utime(state / f"image-{last}", (0, 0))
        self.apply(1)
        self.follower.start()
        cluster.wait_for(lambda: set(state.glob("image-*")) - {state / f"image-{last}"}, what="the daily image")

    def test_a_hung_saver_holds_no_file_of_the_index_and_does_not_block_the_stop(self) -> None:
        self.apply(4200)  # A smaller index is not mapped.
        self.assertEqual(self.follower.start("--to", str(self.last_index())).wait(), 0)
        self.follower.journal.unlink()
        self.follower.start("--image-every", "100").wait_for("entries are stored and verified")
        os.mkfifo(self.follower.data / "state/new")
        self.apply(100)
        parent = pathlib.Path("/proc/{0}/task/{0}".format(self.follower.process.pid))
        saver = int(cluster.wait_for((parent / "children").read_text, what="the saver"))
        self.assertIn("/trail", (parent / "maps").read_text())
        self.assertNotIn("/trail", pathlib.Path(f"/proc/{saver}/maps").read_text())
        self.assertEqual(self.follower.end(), 0)
        self.assertFalse((self.follower.data / "state/new").exists())

    def test_an_image_that_cannot_be_saved_is_logged(self):
        self.assertEqual(self.follower.start("--to", str(self.last_index())).wait(), 0)
        (self.follower.data / "state/new").mkdir(parents=True)
        self.apply()
        self.follower.start("--image-every", "1000").wait_for(r"state/new: .*check this disk")
        self.assertEqual(self.follower.end(), 0)

    def test_a_damaged_image_is_logged_and_replaced(self):
        last = str(self.last_index())
        self.assertEqual(self.follower.start("--to", last).wait(), 0)
        os.truncate(self.follower.data / f"state/image-{last}", 100)
        for _ in range(2):
            self.assertEqual(self.follower.start("--to", last).wait(), 0)
            self.assertEqual(self.follower.log().count(f"the state image of entry {last} in"), 1)

    def test_an_image_that_cannot_be_read_is_logged(self):
        last = str(self.last_index())
        self.assertEqual(self.follower.start("--to", last).wait(), 0)
        shutil.rmtree(self.follower.data / "state")
        (self.follower.data / "state/image-1").mkdir(parents=True)
        (self.follower.data / "state/image-1/file").touch()  # an empty directory has size 0 on some file systems
        self.assertEqual(self.follower.start("--to", last).wait(), 0)
        self.assertRegex(self.follower.log(), r"state/image-1: .*check this disk")

    def test_it_changes_to_another_node_when_its_own_is_killed(self):
        self.follower.start().wait_for("entries are stored and verified")
        for _ in range(2):
            node = self.nodes[int(self.follower.log().rsplit("connected to node ", 1)[1][0])]
            node.kill()
            self.apply()
            self.follower.wait_for(f"connected to node [^{node.number}]")
            node.start().wait_ready()
        self.assertEqual(self.follower.end(), 0)
        self.apply()
        last = self.last_index()
        self.assertEqual(self.follower.start("--to", str(last)).wait(), 0)
        self.check_copy(last)

    def test_it_knows_the_nodes_that_replaced_all_others(self):
        """While it runs, and after a start with the old cluster file, which it could not write."""
        given = self.nodes.directory / "given"
        given.mkdir()
        (given / "kezek.cluster").write_text(self.run_program(KEZEK, "cluster", "describe"))
        self.follower.cluster = ["--cluster-file", str(given / "kezek.cluster"), "--key", str(self.nodes.directory / "own" / "key")]
        (self.nodes.directory / "own").mkdir()
        self.follower.start().wait_for("entries are stored and verified")
        away = given.rename(self.nodes.directory / "away")
        own = int(self.follower.log().rsplit("connected to node ", 1)[1][0])
        for number, old in enumerate(sorted((1, 2, 3), key=lambda each: each == own), 4):
            node = self.nodes.joiner(number).start()
            for words in (("add", f"{number}=127.0.0.1:{node.peer}", "--client", node.endpoint), ("promote", number), ("remove", old)):
                self.run_program(KEZEK, "member", *map(str, words), "--endpoints", self.nodes.endpoints)
            self.nodes[old].kill()
        self.follower.wait_for("connected to node [456]")
        self.assertEqual(self.follower.end(), 0)
        away.rename(given)
        self.environment["KEZEK_ENDPOINTS"] = ",".join(self.nodes[number].endpoint for number in (4, 5, 6))
        self.apply()
        # The exit code is 3 if the new nodes have not signed a checkpoint yet.
        self.assertIn(self.follower.start("--to", str(self.last_index())).wait(), (0, 3), self.follower.log())

    def test_pinned_witnesses_survive_an_update_and_are_never_described(self) -> None:
        described = json.loads(self.run_program(KEZEK, "cluster", "describe"))
        witnesses = {"origin": "kezek.example.kz", "required": 0, "max_age_hours": 48,
                     "keys": ["one.example+c2395db8+BIqI4910CfGV/VLbLTy6XXLKZwm/HZQSG/N0iAG0D29c"]}
        file = self.nodes.directory / "pinned.kezek"
        file.write_text(json.dumps(described | {"nodes": described["nodes"][:1], "witnesses": witnesses}))
        self.follower.cluster = ["--cluster-file", str(file)]
        self.follower.start().wait_for("entries are stored and verified")
        cluster.wait_for(lambda: len(json.loads(file.read_text())["nodes"]) == 3, what="the other nodes in the file")
        self.assertEqual(json.loads(file.read_text())["witnesses"], witnesses)
        self.assertNotIn("witnesses", self.run_program(KEZEK, "cluster", "describe", "--cluster-file", str(file)))

    def test_questions_are_answered_while_it_follows(self):
        self.apply()
        self.follower.start("--image-every", "1000").wait_for("entries are stored and verified")
        cluster.wait_for(lambda: list((self.follower.data / "state").glob("image-*")), what="an image")
        self.apply()
        children = json.loads(self.run_program(KEZEK, "queue", "1", "2023", "ordinary", "-o", "json"))["applications"]
        last = children[-1]["application"]
        at = str(self.last_index())  # the nodes go on by themselves

        def ask(*words: str) -> str:
            return self.run_program(KEZEK_AUDIT, *words, "--data", str(self.follower.data))

        def is_there() -> bool:
            return subprocess.run([KEZEK_AUDIT, "root", "--at", at, "--data", str(self.follower.data)],
                                  capture_output=True).returncode == 0

        cluster.wait_for(is_there, what="the last entries in the follower's ledger")
        told = ask("explain", "--application", str(last)), ask("show", str(last), "--at", at)
        self.assertIn("The child joined the queue", told[0])
        self.assertEqual(self.follower.end(), 0)
        self.assertEqual((ask("explain", "--application", str(last)), ask("show", str(last), "--at", at)), told)

    def test_a_terminal_shows_where_it_stands(self):
        terminal, end = pty.openpty()
        self.addCleanup(os.close, terminal)
        process = subprocess.Popen([KEZEK_AUDIT, "follow", "--data", str(self.follower.data), "--endpoints", self.nodes.endpoints], stderr=end)
        os.close(end)
        said = ""
        while re.search(r"(?s)verified.*\r\d+ entries, the last from \d{4}-\d\d-\d\d [0-9:]{8}Z, \d+ per second\x1b", said) is None:
            said += os.read(terminal, 4096).decode()
        self.assertRegex(said, r"kezek-audit: \d+ entries are stored and verified")
        process.terminate()
        self.assertEqual(process.wait(cluster.PATIENCE_S), 0)


if __name__ == "__main__":
    unittest.main()
