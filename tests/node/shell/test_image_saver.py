#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the state images that a real node saves while it runs."""
from __future__ import annotations

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import time
import unittest
from collections.abc import Callable

import cluster
import small_disk


def status_of(process: int | str) -> str:
    """Returns the status of a live process, and otherwise an empty string."""
    with contextlib.suppress(OSError):
        status = pathlib.Path(f"/proc/{process}/status").read_text()
        return "" if "(zombie)" in status else status
    return ""


class ImageSaver(unittest.TestCase):
    def start(self, count: int = 1) -> None:
        self.nodes = cluster.Cluster(count, "--image-every", "10")
        self.addCleanup(self.nodes.__exit__, None)
        self.nodes.start().wait_ready()
        self.node = self.nodes.leader()
        self.state = self.node.directory / "state"
        self.state.mkdir(exist_ok=True)

    def write(self) -> None:
        subprocess.run([os.environ["KEZEK"], "territory", "set", "1", "--name", os.urandom(4).hex(),
                        "--utc-offset-minutes", "300", "--endpoints", self.nodes.endpoints],
                       check=True, stdout=subprocess.DEVNULL)

    def write_until(self, condition: Callable[[], object]) -> None:
        def attempt() -> object:
            self.write()
            return condition()
        cluster.wait_for(attempt)

    def savers(self) -> list[int]:
        parent = f"PPid:\t{self.node.process.pid}\n"
        return [int(name) for name in os.listdir("/proc") if name.isdigit() and parent in status_of(name)]

    def hang_saver(self) -> int:
        """Returns a saver that hangs in open(), as on a stalled disk, and leaves an incomplete image."""
        self.start()
        os.mkfifo(self.state / "new")
        self.write_until(self.savers)
        saver, = self.savers()
        cluster.wait_for(lambda: re.search(r"(?s)kezek-image.*\(sleeping\)", status_of(saver)))
        (self.state / "new").unlink()
        (self.state / "new").write_bytes(b"half of an image")
        return saver

    def test_a_crashed_leader_starts_from_an_image_that_it_saved_while_running(self) -> None:
        self.start(3)
        self.write_until(lambda: all(node.log().count("image_saved") >= 2 for node in self.nodes))
        self.node.kill()
        self.node.start().wait_ready()
        self.assertGreater(self.node.metrics()["kezek_image_index"], 0)
        self.write()
        for node in self.nodes:
            self.assertNotRegex(node.log(), "image_refused|image_failed|digest_differs")

    def test_an_image_keeps_its_age_over_a_restart_and_is_replaced_after_a_day(self) -> None:
        self.start()

        def restart(interval: str) -> None:
            self.node.stop()
            os.utime(next(self.state.iterdir()), (0, time.time() - 90_000))
            self.node.extra = ["--image-every", interval]
            self.node.start().wait_ready()

        restart("1")
        self.assertGreater(self.node.metrics()["kezek_image_age_seconds"], 86_400)
        restart("500000")
        cluster.wait_for(lambda: self.node.metrics()["kezek_image_age_seconds"] < 86_400)

    def test_a_crash_ends_the_saver_and_its_file_is_replaced(self) -> None:
        saver = self.hang_saver()
        self.node.kill()
        cluster.wait_for(lambda: not status_of(saver))
        self.node.start().wait_ready()
        self.write_until(lambda: "image_saved" in self.node.log())
        self.assertNotRegex(self.node.log(), "image_refused|image_failed")

    def test_a_hung_saver_blocks_neither_writes_nor_the_stop(self) -> None:
        saver = self.hang_saver()
        self.assertEqual(sorted(os.listdir(f"/proc/{saver}/fd")), ["0", "1", "2"])
        self.write()
        self.assertEqual(self.node.stop(), 0)
        self.assertEqual(status_of(saver), "")
        image, = self.state.iterdir()
        self.assertIn(f"image_saved index={image.name.removeprefix('image-')} ", self.node.log())

    def test_a_saver_that_is_killed_for_lack_of_memory_is_reported_and_retried(self) -> None:
        saver = self.hang_saver()
        self.assertEqual(pathlib.Path(f"/proc/{saver}/oom_score_adj").read_text(), "1000\n")
        os.kill(saver, signal.SIGKILL)
        self.write_until(lambda: "image_saved" in self.node.log())
        self.assertRegex(self.node.log(), "image_failed .*signal 9")
        self.assertEqual(self.node.metrics()["kezek_image_failures_total"], 1)

    def test_a_damaged_image_is_replaced_and_its_hard_link_stays_intact(self) -> None:
        self.start()
        backup, size = self.nodes.directory / "backup", 20 << 20
        backup.touch()
        os.truncate(backup, size)
        os.link(backup, self.state / "image-1")
        self.write_until(lambda: "image_saved" in self.node.log())
        self.assertFalse((self.state / "image-1").exists())
        self.assertEqual(backup.stat().st_size, size)

    def test_a_failure_that_the_running_node_reported_raises_no_alert_after_a_restart(self) -> None:
        self.start()
        (self.state / "new").mkdir()
        self.write_until(lambda: self.node.metrics()["kezek_image_failures_total"] > 0)
        (self.state / "new").rmdir()
        self.node.stop()
        self.node.start().wait_ready()
        self.assertEqual(self.node.metrics()["kezek_disk_failed_before_start"], 0)

    def test_saving_resumes_when_a_full_disk_has_room_again(self) -> None:
        self.start()
        try:
            disk = small_disk.SmallDisk(self.nodes.directory, "disk", 16 << 20)
        except OSError as error:
            self.skipTest(str(error))
        self.addCleanup(disk.unmount)
        self.addCleanup(self.node.stop)
        disk.fill()
        self.state.rmdir()
        self.state.symlink_to(disk.path)
        self.write_until(lambda: self.node.metrics()["kezek_image_failures_total"] > 0)
        self.assertRegex(self.node.log(), "image_failed .*No space")
        disk.make_room()
        self.write_until(lambda: "image_saved" in self.node.log())


if __name__ == "__main__":
    unittest.main(verbosity=2)
