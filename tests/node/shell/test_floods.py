#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The ports of a shell whose core only echoes (fake_core.c), under floods of bytes and of connections."""
import concurrent.futures
import os
import select
import signal
import socket
import struct
import time
import unittest

import cluster
from test_ports import BURST, CLIENT_MAX, ECHO, FLOOD, OneNode, side_by_side

SANITIZED = any(name in os.environ["KEZEKD"] for name in ("asan", "tsan"))


class SlowReaders(OneNode):
    def test_a_flood_stops_for_who_does_not_read_and_goes_on_when_he_does(self):
        connection = self.connect()
        count = 1000
        connection.send(FLOOD, 0, struct.pack("<I", count))
        cluster.wait_for(lambda: self.node.metrics()["kezek_queued_writes_total"] > 0, what="a full socket")
        self.echoes(self.connect())
        self.assertLess(self.node.metrics()["kezek_sent_bytes_total"], count * 60000 / 2)
        for left in reversed(range(count)):
            self.assertEqual(connection.receive()[:2], (FLOOD, left))

    def test_who_asks_without_reading_the_answers_is_not_read_until_he_reads(self):
        connection = self.connect()
        self.echoes(connection)
        frame, count = cluster.seal(ECHO, 1, bytes(60000)), 1500
        rest = memoryview(connection.session.sealed(frame * count))
        connection.socket.setblocking(False)
        while rest and select.select([], [connection.socket], [], 0.5)[1]:
            rest = rest[connection.socket.send(rest):]
        self.assertGreater(len(rest), len(frame) * count // 2)
        self.echoes(self.connect())

        connection.socket.settimeout(cluster.PATIENCE_S)
        with concurrent.futures.ThreadPoolExecutor(1) as sender:
            sender.submit(connection.socket.sendall, rest)
            for _ in range(count):
                self.assertEqual(connection.receive()[0], ECHO)

    def check_queue(self, port: int, within: int, beyond: int):
        """WITHIN frames of 60,000 bytes may wait for a client at this port. With BEYOND, the node disconnects it."""
        with cluster.Connection(port) as connection:
            connection.send(BURST, 0, struct.pack("<I", within))
            self.assertEqual([connection.receive()[1] for _ in range(within)], list(range(within, 0, -1)))
        with cluster.Connection(port) as connection:
            before = self.node.metrics()["kezek_sent_bytes_total"]
            connection.send(BURST, 0, struct.pack("<I", beyond))
            self.assertTrue(select.select([connection.socket], [], [], cluster.PATIENCE_S)[0])
            self.echoes(self.connect())
            self.assertLess(self.node.metrics()["kezek_sent_bytes_total"] - before, beyond * 60000)

    def test_who_lets_eight_megabytes_wait_is_closed(self):
        self.check_queue(self.node.client, 100, 400)

    @unittest.skipIf(SANITIZED, "a sanitizer takes memory and time of its own")
    def test_a_peer_may_let_sixty_four_megabytes_wait(self):
        self.check_queue(self.node.peer, 1000, 1500)

    def test_a_peer_that_reads_nothing_for_a_while_stays_connected(self):
        """Its system acknowledges all the same. A line that is cut is given up after a second."""
        count = 500
        with cluster.Connection(self.node.peer) as connection:
            connection.send(BURST, 0, struct.pack("<I", count))
            time.sleep(3)
            self.assertEqual([connection.receive()[1] for _ in range(count)], list(range(count, 0, -1)))

    @unittest.skipIf(SANITIZED, "a sanitizer takes memory and time of its own")
    def test_those_who_do_not_read_share_a_bound(self):
        """90 connections let some MB wait each; behind 256 MiB in all the next one is closed."""
        reader, held = self.connect(), []
        self.echoes(reader)
        for _ in range(90):
            connection = self.connect()  # and speaks at once: who is silent for three seconds is closed for that
            held.append(connection)
            connection.socket.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 1 << 15)
            connection.send(BURST, 0, struct.pack("<I", 120))
            self.echoes(reader)

        def is_settled():
            metrics = self.node.metrics()
            return metrics['kezek_connections{kind="client"}'] < 91 and metrics["kezek_client_queued_bytes"] > 200 << 20

        cluster.wait_for(is_settled, what="their ends")
        self.echoes(reader)
        metrics = self.node.metrics()
        self.assertLessEqual(metrics["kezek_client_queued_bytes"], 256 << 20)
        self.assertGreater(metrics['kezek_connections{kind="client"}'], 30)
        for connection in held:
            connection.close()
        cluster.wait_for(lambda: self.node.metrics()["kezek_client_queued_bytes"] == 0, what="an empty queue")


class Turns(OneNode):
    FLAGS = ("--connections-per-address", "2000")

    def test_more_than_one_turn_can_read_comes_back_in_order(self):
        frame = cluster.seal(ECHO, 7, bytes(range(250)) * 200)
        connections = self.connect_many(30)
        for connection in connections:
            connection.socket.setblocking(False)
        waiting = [connection.session.sealed(frame * 40) for connection in connections]
        self.node.process.send_signal(signal.SIGSTOP)
        for i, connection in enumerate(connections):
            try:
                while waiting[i]:
                    waiting[i] = waiting[i][connection.socket.send(waiting[i]):]
            except BlockingIOError:
                pass
        self.node.process.send_signal(signal.SIGCONT)

        def talk(connection, rest):
            connection.socket.settimeout(cluster.PATIENCE_S)
            with concurrent.futures.ThreadPoolExecutor(1) as sender:
                sender.submit(connection.socket.sendall, rest)
                return all(cluster.seal(*connection.receive()) == frame for _ in range(40))

        with concurrent.futures.ThreadPoolExecutor(30) as pool:
            self.assertTrue(all(pool.map(talk, connections, waiting)))

    def test_many_that_end_within_a_message_end_not_the_node(self):
        """The beginning of each comes back to the arena before the read that finds its end: 8 MiB of it, and more."""
        count, size = 300, 60000
        part = cluster.seal(ECHO, 1, bytes(CLIENT_MAX - cluster.HEADER_SIZE))[:size]
        connections = self.connect_many(count)
        before = self.node.metrics()["kezek_received_bytes_total"]
        for connection in connections:
            connection.send_raw(part)
        cluster.wait_for(lambda: self.node.metrics()["kezek_received_bytes_total"] - before == count * size,
                         what="all parts")
        self.node.process.send_signal(signal.SIGSTOP)
        for connection in connections:
            connection.close()
        self.node.process.send_signal(signal.SIGCONT)
        cluster.wait_for(lambda: self.node.metrics()['kezek_connections{kind="client"}'] == 0, what="their ends")

    def silent(self, count: int) -> list[socket.socket]:
        """Connections that do not even begin a handshake."""
        return [self.enterContext(socket.create_connection((self.node.host, self.node.client))) for _ in range(count)]

    def peers(self) -> list[cluster.Connection]:
        """As many as may be, who have all said something."""
        held = []
        for _ in range(64):
            held.append(self.enterContext(cluster.Connection(self.node.peer)))
            self.echoes(held[-1])
        return held

    def test_silent_connections_are_bounded(self):
        first, *silent = self.connect(), *self.silent(1023)
        self.assertIn("have not sent HELLO yet", self.connect().goodbye())
        with cluster.Connection(self.node.peer) as peer:
            self.echoes(peer)
        self.echoes(first)
        self.echoes(self.connect())
        for connection in (first, *silent):
            connection.close()
        cluster.wait_for(lambda: self.node.metrics()['kezek_connections{kind="client"}'] == 1, what="their ends")
        self.silent(1023)
        self.echoes(self.connect())

    def test_peer_connections_are_bounded(self):
        held = self.peers()
        with cluster.Connection(self.node.peer) as refused:
            self.assertIn("too many peers", refused.goodbye())
        self.echoes(held[-1])

    def test_strangers_at_the_peer_port_keep_no_node_out(self):
        port = self.node.peer
        with cluster.Connection(port) as member, cluster.Connection(port, source="127.0.0.9") as slow:
            self.echoes(member)
            for _ in range(200):
                self.enterContext(socket.create_connection(("127.0.0.1", self.node.peer), cluster.PATIENCE_S))
            self.echoes(slow)
            with cluster.Connection(self.node.peer) as other:
                self.echoes(other)
            self.echoes(member)

    def test_refusals_do_not_fill_the_journal(self):
        held = self.peers()
        refused = 0

        def has_omitted_lines() -> bool:
            """The node reports omitted lines with its first line of a later second."""
            nonlocal refused
            side_by_side(100, lambda: cluster.Connection(self.node.peer).close())
            refused += 100
            return "lines_omitted" in self.node.log()

        cluster.wait_for(has_omitted_lines, what="a report of omitted lines")
        cluster.wait_for(lambda: self.node.metrics()["kezek_connections_refused_total"] == refused, what="refusals")
        self.echoes(held[0])
        self.node.stop()
        seconds = {line.split(".")[0] for line in self.node.log().splitlines() if "connection_refused" in line}
        self.assertLessEqual(self.node.log().count("connection_refused"), 20 * len(seconds))
        self.assertRegex(self.node.log(), r"warning lines_omitted count=\d+")


if __name__ == "__main__":
    unittest.main(verbosity=2)
