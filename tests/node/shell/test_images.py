#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Images of the state in a real node's directory: saved when it stops, started from, refused, cleaned up."""
import os
import pathlib
import unittest

import cluster


class Images(unittest.TestCase):
    def setUp(self):
        self.nodes = cluster.Cluster(1)
        self.addCleanup(lambda: self.nodes.__exit__(None))
        self.node = self.nodes[1]
        self.state = self.node.directory / "state"

    def start(self) -> str:
        """Returns: what the journal says of this start."""
        if self.node.journal.exists():
            self.node.journal.unlink()
        self.node.start().wait_ready()
        return self.node.log()

    def restart(self) -> str:
        self.assertEqual(self.node.stop(), 0)
        return self.start()

    def images(self) -> list[pathlib.Path]:
        """The newest first."""
        files = [path for path in self.state.iterdir() if path.name.startswith("image-")]
        return sorted(files, key=lambda path: int(path.name[len("image-"):]), reverse=True)

    def damage(self, path: pathlib.Path):
        with path.open("r+b") as file:
            file.seek(path.stat().st_size // 2)
            byte = file.read(1)
            file.seek(-1, os.SEEK_CUR)
            file.write(bytes([byte[0] ^ 0x10]))

    def test_a_node_that_was_stopped_starts_from_its_image(self):
        self.assertNotIn("image_opened", self.start())
        self.assertEqual(self.node.stop(), 0)
        index = int(self.images()[0].name[len("image-"):])
        self.assertIn(f"image_saved index={index} bytes=", self.node.log())
        said = self.start()
        self.assertIn(f"image_opened index={index} bytes=", said)
        self.assertNotIn("image_refused", said)
        metrics = self.node.metrics()
        self.assertEqual(metrics["kezek_image_index"], index)
        self.assertEqual(metrics["kezek_image_bytes"], self.images()[0].stat().st_size)
        self.assertGreater(metrics["kezek_image_open_seconds"], 0)
        self.assertGreater(metrics["kezek_image_time_seconds"], 1.7e9)

    def test_a_killed_node_starts_from_the_image_before(self):
        self.start()
        self.restart()
        index = int(self.images()[0].name[len("image-"):])
        self.node.kill()
        self.assertIn(f"image_opened index={index} ", self.start())

    def test_one_image_is_kept(self):
        self.start()
        for _ in range(3):
            self.restart()
        self.assertEqual(len(list(self.state.iterdir())), 1)

    def test_a_damaged_image_is_refused_and_replaced(self):
        self.start()
        self.node.stop()
        image = self.images()[0]
        self.damage(image)
        said = self.start()
        self.assertRegex(said, rf'image_refused index={image.name[6:]} reason="it is damaged"')
        self.assertNotIn("image_opened", said)
        self.assertIn("image_opened", self.restart())

    def test_a_named_pipe_does_not_block_the_start(self):
        self.start()
        self.node.stop()
        image = self.images()[0]
        image.unlink()
        os.mkfifo(image)
        self.assertIn(f"image_refused index={image.name[6:]} ", self.start())
        self.assertIn("image_opened", self.restart())
        self.assertFalse(image.is_fifo())

    def test_an_image_of_another_ledger_or_under_another_name_is_refused(self):
        with cluster.Cluster(1) as others:
            others.start().wait_ready()
            others[1].stop()
            foreign = next((others[1].directory / "state").iterdir()).read_bytes()
        self.start()
        for _ in range(2):  # each start adds entries in a new term: so the last one is none of the other ledger's
            self.restart()
        self.node.stop()
        newest = self.images()[0]
        own = newest.read_bytes()
        newest.write_bytes(foreign)
        (self.state / "image-1").write_bytes(own)
        (self.state / "image-1000000").write_bytes(own)
        said = self.start()
        self.assertRegex(said, f'image_refused index={newest.name[6:]} reason="(it belongs to another ledger|its content does not match the index in its file name)"')
        self.assertIn('image_refused index=1 reason="its content does not match the index in its file name"', said)
        self.assertIn('image_refused index=1000000 reason="it is ahead of the results in the ledger"', said)
        self.assertRegex(said, "index=1000000 .*entries may be lost")
        self.node.stop()
        self.assertEqual(len(self.images()), 1, "a newer good one is there: what was refused has to go")

    def test_what_an_interrupted_saving_left_is_removed(self):
        self.start()
        self.node.stop()
        (self.state / "new").write_bytes(b"half of an image")
        (self.state / "image-x").write_bytes(b"no image at all")
        self.start()
        self.assertFalse((self.state / "new").exists())
        self.assertTrue((self.state / "image-x").exists())

    def test_a_node_that_can_not_save_stops_well(self):
        self.node.directory.mkdir()
        self.state.write_bytes(b"in the way")
        self.start()
        self.assertEqual(self.node.stop(), 0)
        self.assertIn("image_failed", self.node.log())

    def test_no_image_is_saved_with_0(self):
        self.node.extra = ["--image-every", "0"]
        self.start()
        self.assertEqual(self.node.stop(), 0)
        self.assertFalse(self.state.exists())


if __name__ == "__main__":
    unittest.main()
