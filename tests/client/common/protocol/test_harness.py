#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Checks that the tests' own client and their fake node speak this build's protocol, as golden/frames.txt has it."""
import pathlib
import re
import sys
import unittest

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[3]
sys.path[:0] = [str(ROOT / "tests/client/cli"), str(ROOT / "tests/cluster")]

import cluster  # noqa: E402
import fake_node as fake  # noqa: E402

TAG = 0x1122334455667788
GOLDEN = dict(map(str.split, (HERE / "golden/frames.txt").read_text().splitlines()))


class Harness(unittest.TestCase):
    def test_it_announces_the_version_of_this_build(self) -> None:
        header = (ROOT / "client/common/protocol/messages.h").read_text()
        self.assertEqual(re.findall(r"define KZ_PROTOCOL_VERSION +(\d+)", header), [str(cluster.PROTOCOL_VERSION)])

    def test_its_frames_have_the_golden_bytes(self) -> None:
        results = (fake.applied(5, "not_next"), fake.result(fake.UNAVAILABLE, index=3, reason=3, retry_ms=100),
                   fake.result(fake.REFUSED, "not_allowed", reason=28))
        causes = fake.refused(5, "wrong_state", 27, 7, 20803), fake.applied(6), fake.refused(7, "invalid", 1)
        changed = fake.changed(fake.UNAVAILABLE, reason=14, index=7, leader=2, sentence="wait")
        for name, kind, body in (
                ("hello", fake.HELLO, cluster.HELLO_BODY),
                ("welcome", fake.WELCOME, fake.welcome(3, 2, b"c:2", actor=12, role=2, flags=1)),
                ("results", fake.RESULTS, fake.results(*results)),
                ("results-causes", fake.RESULTS, fake.results(*causes)),
                ("changed", fake.CHANGED, changed)):
            self.assertEqual(cluster.seal(kind, TAG, body).hex(), GOLDEN[name], name)

    def test_its_items_have_the_golden_bytes(self) -> None:
        for name, item in (("queue", fake.queue([])[0]), ("bulletin", fake.bulletin(1, True, 4)),
                           ("places", fake.places(1, True, 5, 6)), ("kindergarten", fake.kindergarten(7, "Balapan", 3)),
                           ("actor", fake.actor(9, 3, 3, 7, b"\1\2\3" + bytes(29)))):
            self.assertEqual(fake.render(item).hex(), GOLDEN[f"item-{name}"], name)

    def test_its_items_with_fixed_values_have_every_field(self) -> None:
        for name, item in (("status", fake.status()), ("application", fake.application()),
                           ("territory", fake.territory("Shahar"))):
            self.assertEqual(2 * len(fake.render(item)), len(GOLDEN[f"item-{name}"]), name)


if __name__ == "__main__":
    unittest.main()
