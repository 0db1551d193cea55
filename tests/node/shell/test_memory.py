#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What a connection takes of a real node's memory, by the growth of its resident size: next to nothing while it is idle, and
no more than its own bytes while it asks. The figures are printed (node/core/limits.h has the budget)."""
import os
import resource
import struct
import unittest

import cluster

IDLE, ACTIVE = 2000, 200
IDLE_SIZE = 32 << 10  # with OpenSSL 3.0 as with 3.5; a buffer that stayed would be 16 KiB more
QUERY, STATUS = 5, 1
QUESTIONS = 1000  # of an active connection at once


@unittest.skipIf("asan" in os.environ["KEZEKD"] or "tsan" in os.environ["KEZEKD"], "a sanitizer takes memory of its own")
class Memory(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(1, "--connections-per-address", "4000"))
        self.node = self.nodes[1].start().wait_ready()

    def resident(self) -> float:
        return self.node.metrics()["process_resident_memory_bytes"]

    def greet(self) -> cluster.Connection:
        """A connection that has been greeted. The node closes one that says nothing for three seconds: among thousands a busy
        machine may bring one, and then there is another."""
        def try_once() -> cluster.Connection | None:
            connection = self.node.connect()
            connection.send(cluster.HELLO, 0, cluster.HELLO_BODY)
            kind, _, body = connection.receive()
            if kind == cluster.WELCOME:
                return self.enterContext(connection)
            connection.close()
            self.assertIn(b"within 3 seconds", body)
            return None

        return cluster.wait_for(try_once, what="a welcome")

    def test_a_connection_takes_no_more_than_the_bytes_on_their_way(self):
        """Each active one sends the beginning of a frame of nearly 64 KiB behind questions whose answers it has not read."""
        questions = b"".join(cluster.seal(QUERY, tag, struct.pack("<BBH", STATUS, 1, 0)) for tag in range(QUESTIONS))
        beginning = cluster.seal(QUERY, 0, bytes(60000))[:-1]
        self.greet()
        start = self.resident()
        held = [self.greet() for _ in range(IDLE)]
        before = self.resident()
        idle = (before - start) / IDLE
        for connection in held[:ACTIVE]:
            connection.send_raw(questions + beginning)
        active = (self.resident() - before) / ACTIVE
        print(f"an idle connection takes {idle / 1024:.1f} KiB, an active one {active / 1024:.1f} KiB")

        answers = 0
        for connection in held[:ACTIVE]:
            frames = [connection.receive() for _ in range(QUESTIONS)]
            # Over 16,384 that wait the others are told BUSY at once, before those are answered.
            self.assertEqual(sorted(tag for _, tag, _ in frames), list(range(QUESTIONS)))
            answers = sum(cluster.HEADER_SIZE + len(body) for _, _, body in frames)
        self.assertLess(active, 2 * (len(questions) + len(beginning) + answers))
        self.assertLess(idle, IDLE_SIZE)


if __name__ == "__main__":
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    unittest.main(verbosity=2)
