#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Running mirrors follow every change of the voters, and refuse a node that has a retired key."""
import json
import os
import shutil
import unittest

from following import KEZEK, KEZEK_AUDIT, Case, Follower, cluster


class Voters(Case):
    def kezek(self, *words: object) -> str:
        endpoints = ",".join(node.endpoint for node in self.nodes if node.is_running())
        return self.run_program(KEZEK, *map(str, words), "--endpoints", endpoints)

    def write(self, name: str) -> int:
        said = self.kezek("territory", "set", 1, "--name", name, "--utc-offset-minutes", 300, "-o", "json")
        return json.loads(said)["index"]

    def export(self, mirror: Follower) -> str:
        return self.run_program(KEZEK_AUDIT, "export", "--data", str(mirror.data))

    def assert_followed(self, name: str) -> None:
        self.write(name)
        for mirror in self.mirrors:
            cluster.wait_for(lambda: name in self.export(mirror), what=f"\"{name}\" in {mirror.data}")

    def add(self, number: int) -> None:
        node = self.nodes[number].start().wait_live()
        self.kezek("member", "add", f"{number}={node.host}:{node.peer}", "--client", node.endpoint)
        self.kezek("member", "promote", number)
        self.assert_followed(f"Added {number}")

    def remove(self, number: int) -> None:
        self.kezek("member", "remove", number)
        self.nodes[number].kill()
        self.assert_followed(f"Removed {number}")

    def test_mirrors_follow_every_change_and_refuse_a_retired_key(self) -> None:
        self.nodes = self.enterContext(cluster.Cluster(1)).start().wait_ready()
        place, first = self.nodes.directory, self.nodes[1]
        for number in range(2, 6):
            self.nodes.joiner(number)
        (place / "first.kezek").write_text(self.kezek("cluster", "describe"))
        self.mirrors = [Follower(place, self.nodes.endpoints, name) for name in ("by-file", "by-endpoints")]
        self.mirrors[0].cluster = ["--cluster-file", str(place / "first.kezek")]
        for mirror in self.mirrors:
            self.addCleanup(mirror.kill)
            (own := mirror.data.with_suffix(".own")).mkdir()  # It learns nothing from another client's trust store.
            mirror.start("--key", str(own / "key")).wait_for("entries are stored and verified")
        self.assert_followed("Alone")
        first.stop()
        shutil.copytree(first.directory, place / "stolen")
        first.start().wait_ready()

        # The cluster grows, replaces a node, shrinks to one voter, and replaces that one.
        for change, number in [(self.add, 2), (self.add, 3), (self.add, 4), (self.remove, 1),
                               (self.remove, 2), (self.remove, 3), (self.add, 5), (self.remove, 4)]:
            change(number)

        last = self.nodes[5]
        last.stop()
        first.directory, first.client = place / "stolen", last.client  # It still leads a cluster with the same ID.
        first.start().wait_ready()
        self.environment = os.environ | {"XDG_CONFIG_HOME": str(place / "thief")}
        self.write("Forged")
        self.environment = None
        key = json.loads((place / "first.kezek").read_text())["nodes"][0]["key"]
        for mirror in self.mirrors:
            mirror.wait_for(f"may be an impostor: it presents the key {key}")
        first.stop()
        last.start().wait_ready()
        self.assert_followed("Genuine")
        for mirror in self.mirrors:
            self.assertNotIn("Forged", self.export(mirror))

    def test_a_mirror_that_ends_with_former_keys_exits_with_3(self) -> None:
        def signed(name: str) -> int:
            """Writes an entry, and returns the index of a checkpoint that covers it."""
            def find() -> int:
                self.run_program(KEZEK_AUDIT, "follow", "--data", str(place / name), "--endpoints", node.endpoint,
                                 "--to", str(int(node.metrics()["kezek_applied_index"])))
                export = self.run_program(KEZEK_AUDIT, "export", "--data", str(place / name))
                entries = map(json.loads, export.splitlines())
                return max((entry["index"] for entry in entries if entry.get("at", 0) >= index), default=0)
            index, node = self.write(name), next(node for node in self.nodes if node.is_running())
            return int(cluster.wait_for(find, what="a checkpoint"))

        self.nodes = self.enterContext(cluster.Cluster(1)).start().wait_ready()
        place, self.mirrors = self.nodes.directory, []
        self.nodes.joiner(2)
        early = signed("early")
        self.add(2)
        self.remove(1)
        late = signed("late")
        (place / "new.kezek").write_text(self.kezek("cluster", "describe"))
        for code, index in (3, early), (0, late):
            self.run_program(KEZEK_AUDIT, "follow", "--data", str(place / "mirror"), "--to", str(index),
                             "--cluster-file", str(place / "new.kezek"), code=code)


if __name__ == "__main__":
    unittest.main()
