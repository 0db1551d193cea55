#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of ops/bench/compare that need none of the compared systems: options, table, clients and cleanup.

usage: test_compare.py BUILD
"""
import contextlib
import io
import os
import pathlib
import runpy
import select
import signal
import socketserver
import subprocess
import sys
import tempfile
import threading
import unittest
from unittest import mock

BENCH = pathlib.Path(__file__).resolve().parents[3] / "ops/bench"
BUILD = pathlib.Path(sys.argv.pop(1))
sys.path.insert(0, str(BENCH))

import comparison  # noqa: E402
import etcd  # noqa: E402
import jetstream  # noqa: E402
import postgresql  # noqa: E402
import systems  # noqa: E402
import valkey  # noqa: E402
from nodes import cluster  # noqa: E402
from systems import Result, Shape  # noqa: E402

compare = runpy.run_path(str(BENCH / "compare"))


def parse(words):
    with mock.patch.object(sys, "argv", ["compare", "--build", "unused", *words.split()]), \
            mock.patch("pathlib.Path.exists", lambda path: "unused" in path.parts):
        return compare["parse_options"]()


class Options(unittest.TestCase):
    def refusal(self, words):
        with contextlib.redirect_stderr(io.StringIO()) as errors, self.assertRaises(SystemExit) as stop:
            parse(words)
        self.assertEqual(stop.exception.code, 2)
        return errors.getvalue()

    def test_the_default_writes_have_five_shapes(self):
        self.assertEqual([shape for load, shape in parse("").runs if load == "write"],
                         [(1, 1), (64, 1), (512, 1), (1, 64), (8, 256)])

    def test_only_writes_are_pipelined(self):
        self.assertEqual(parse("--clients 1000 8x512").runs,
                         [("write", (1000, 1)), ("write", (8, 512)), ("position", (1000, 1))])
        self.assertIn("add it to --loads", self.refusal("--loads position --clients 8x2"))

    def test_a_bad_shape_is_named(self):
        for shape in "0", "-1", "1001", "1x0", "0x1", "8x513", "8x", "x8", "1x2x3", "1.5", "many":
            self.assertRegex(self.refusal(f"--clients {shape}"), f'--clients: must be N or NxM.*not "{shape}"')

    def test_a_burst_is_refused(self):
        self.assertIn("--seconds must be at least 5, not 4", self.refusal("--seconds 4"))

    def test_an_unknown_peer_is_refused(self):
        self.assertIn("--peers: invalid choice: 'Redis'", self.refusal("--peers etcd Redis"))

    def test_a_missing_build_is_refused_before_any_peer_runs(self):
        self.assertIn("--build: missing has no bin/kezekd", self.refusal("--build missing"))


class Table(unittest.TestCase):
    RATES = {"etcd": [900, 10, 10], "PostgreSQL": [90] * 3, "NATS": [100, 200, 100], "Valkey": [1] * 3,
             "Kezek": [114] * 3}

    def compare(self, rates, words="--loads write --clients 8x256"):
        """Runs the program with systems that return these rates, or raise them. Returns its exit code and lines."""
        chosen = {}
        for name, rounds in rates.items():
            chosen[name] = system = mock.MagicMock(version="1.2", **{"__exit__.return_value": False})
            system.write.side_effect = system.position.side_effect = [
                rate if isinstance(rate, Exception) else Result(rate, 1, 2) for rate in rounds]
        options = parse(words)
        with mock.patch.dict(compare["main"].__globals__, parse_options=lambda: options, kill_children=lambda: None,
                             create_systems=lambda *_: chosen), mock.patch("os.sync"), mock.patch("signal.signal"), \
                contextlib.redirect_stdout(io.StringIO()) as output, contextlib.redirect_stderr(io.StringIO()):
            return compare["main"](), output.getvalue().splitlines()

    def test_the_ratio_is_to_the_peer_with_the_highest_median_within_each_round(self):
        code, lines = self.compare(self.RATES)
        self.assertEqual((code, lines[2]),
                         (0, "| Write | 8 × 256 | 10 | 90 | 100 | 1 | 114 | 1.0 ms | 1.14 (0.57 to 1.14), NATS |"))

    def test_the_output_has_all_versions_and_says_that_valkey_has_no_consensus(self):
        _, lines = self.compare(self.RATES)
        self.assertIn("| etcd 1.2 | PostgreSQL 1.2 | NATS 1.2 | Valkey 1.2 | Kezek 1.2 |", lines[0])
        self.assertIn("Valkey has three synced copies, but no consensus", lines[-1])

    def test_a_peer_that_fails_once_leaves_no_ratio(self):
        code, lines = self.compare(self.RATES | {"NATS": [100, RuntimeError(), 100]})
        self.assertEqual(code, 1)
        self.assertIn("| 90 | **failed** | 1 | 114 | 1.0 ms | **none without NATS** |", lines[2])

    def test_an_omitted_peer_leaves_no_ratio(self):
        _, lines = self.compare({name: rates for name, rates in self.RATES.items() if name != "Valkey"})
        self.assertIn("| 100 | **omitted** | 114 | 1.0 ms | **none without Valkey** |", lines[2])

    def test_positions_are_compared_with_postgresql_alone(self):
        _, lines = self.compare(self.RATES | {"Kezek": [12_345] * 3}, "--loads position --clients 1")
        self.assertRegex(lines[2], r"^\| Position \| 1 × 1 \| \| 90 \| \| \| 12,300 \| .*, PostgreSQL \|$")

    def test_the_baseline_has_its_own_ratio(self):
        _, lines = self.compare(self.RATES | {comparison.BASELINE: [57, 114, 228]})
        self.assertRegex(lines[2], r", NATS \| 1\.00 \(0\.50 to 2\.00\), Baseline \|$")


class Counts(unittest.TestCase):
    """Each peer acknowledges three requests of ten writes, and two of them in the measured second."""

    SHAPE = Shape(1, 10)

    def write_postgresql(self, stored):
        result = systems.summarize([(0, 1), (1.5, 1), (2, 1)], 1, 2)
        peer = mock.Mock(**{"query.return_value": stored * 10, "drive.return_value": (result, 3)})
        return postgresql.PostgreSQL.write(peer, self.SHAPE, 1)

    def write_etcd(self, stored):
        directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (directory / "log").write_text("0\t200\t1000\n1500000\t200\t1000\n1900000\t200\t1000\n")
        peer = mock.Mock(tools=directory, **{"make_directory.return_value": directory,
                                             "post.return_value": {"kvs": [{"version": stored}]}})
        with mock.patch("etcd.run"):
            return etcd.Etcd.write(peer, self.SHAPE, 1)

    def write_nats(self, stored):
        peer = mock.Mock(**{"request.return_value": {"state": {"messages": stored * 10}}})
        with mock.patch("jetstream.drive", return_value=(Result(20, 1, 1), 30)):
            return jetstream.Nats.write(peer, self.SHAPE, 1)

    def write_valkey(self, stored):
        with mock.patch("valkey.drive", return_value=(Result(20, 1, 1), 30)):
            return valkey.Valkey.append(mock.Mock(**{"query.return_value": stored * 10}), self.SHAPE, 1, 1)

    def test_the_rate_counts_writes_and_a_missing_one_fails_the_run(self):
        for write in self.write_postgresql, self.write_etcd, self.write_nats, self.write_valkey:
            with self.subTest(write.__name__):
                self.assertEqual(write(3).per_second, 20)
                self.assertRaisesRegex(RuntimeError, "acknowledged, but only", write, 2)

    def test_valkey_gets_the_better_way_to_wait(self):
        for rates in (5, 7), (7, 5):
            peer = mock.Mock(**{"append.side_effect": [Result(rate, 1, 1) for rate in rates]})
            self.assertEqual(valkey.Valkey.write(peer, Shape(2, 1), 1).per_second, 7)


class WarmUp(unittest.TestCase):
    REPORTS = [f"progress: {now} s, {rate} tps, lat 1 ms\n"
               for now, rate in ((11.0, 0.0), (12.1, 90.0), (13.1, 500.0), (14.0, 500.0), (15.0, 500.0))]

    def test_more_clients_get_a_longer_warm_up(self):
        self.assertEqual(postgresql.await_period(self.REPORTS, 1, 1), (12.1, 13.1))
        self.assertEqual(postgresql.await_period(self.REPORTS, 64, 2), (13.1, 15.0))

    def test_an_early_exit_fails_the_run_with_its_message(self):
        self.assertRaisesRegex(RuntimeError, "refused", postgresql.await_period, [*self.REPORTS, "refused"], 64, 3)


class FakePeer(socketserver.StreamRequestHandler):
    """Speaks the protocols of both NATS and Valkey, and sends each response byte by byte."""

    disable_nagle_algorithm = True

    def handle(self):
        with contextlib.suppress(OSError):
            for line in self.rfile:
                if line.startswith(b"PUB "):
                    command = ["PUB", self.rfile.read(int(line.split()[-1]) + 2)]
                elif line.startswith(b"*"):
                    command = [self.rfile.read(int(self.rfile.readline()[1:]) + 2).decode().strip()
                               for _ in range(int(line[1:]))]
                else:
                    continue
                self.server.commands.append(command)
                if self.server.response == "":
                    return
                for byte in (self.server.response or self.respond(command[0])).encode():
                    self.wfile.write(bytes([byte]))

    def respond(self, name):
        return {"PUB": 'PING\r\nMSG inbox 1 26\r\n{"stream":"bench","seq":1}\r\n', "RPUSH": ":1\r\n", "WAIT": ":1\r\n",
                "WAITAOF": "*2\r\n:1\r\n:1\r\n"}[name]


class Client(unittest.TestCase):
    def drive(self, command, response=None):
        """Returns the number of writes that kezek-bench counted, and the commands that the server received."""
        with socketserver.ThreadingTCPServer(("127.0.0.1", 0), FakePeer) as server:
            server.commands, server.response = [], response
            threading.Thread(target=server.serve_forever, args=[0.01]).start()
            try:
                with mock.patch("systems.WARM_UP_S", 0):
                    _, count = systems.drive(BUILD, f"{command} --port {server.server_address[1]}", Shape(2, 3), 1)
            finally:
                server.shutdown()
        return count, server.commands

    def test_each_acknowledgment_of_nats_is_counted_once(self):
        count, commands = self.drive("nats")
        self.assertEqual(commands, [["PUB", b"v" * 128 + b"\r\n"]] * count)

    def test_each_batch_for_valkey_waits_for_two_synced_copies(self):
        for wait_first in 0, 1:
            count, commands = self.drive(f"valkey --wait-first {wait_first}")
            batch = [["RPUSH", "bench", "v" * 128]] * 3 + [["WAIT", "1", "0"]] * wait_first
            self.assertEqual(sorted(commands), sorted([*batch, ["WAITAOF", "1", "1", "0"]] * (count // 3)))

    def test_an_error_fails_the_run_with_its_text(self):
        self.assertRaisesRegex(RuntimeError, "response: -MISCONF", self.drive, "valkey", "-MISCONF\r\n")
        self.assertRaisesRegex(RuntimeError, "response: .*full", self.drive, "nats", '{"error":"full"}\r\n')

    def test_a_closed_connection_fails_the_run(self):
        self.assertRaisesRegex(RuntimeError, "nats: cannot", self.drive, "nats", "")


class Cleanup(unittest.TestCase):
    def test_an_interrupted_start_leaves_no_process(self):
        tools = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        server = tools / "peers/usr/bin/etcd"
        for path in server, tools / "peers/fetched", tools / "bin/kezekd", tools / "started":
            path.parent.mkdir(parents=True, exist_ok=True)
            path.touch()
        server.write_text(f'#!/bin/sh\necho $$ >> "{tools}/started"\nexec sleep 600\n')
        server.chmod(0o755)
        script = self.enterContext(subprocess.Popen(
            [sys.executable, BENCH / "compare", "--build", tools, "--tools", tools, "--loads", "write"]))
        cluster.wait_for(lambda: (tools / "started").read_text().count("\n") == 3, what="three servers")
        servers = [os.pidfd_open(int(pid)) for pid in (tools / "started").read_text().split()]
        script.terminate()
        self.assertEqual(script.wait(), 130)
        left = [server for server in servers if not select.select([server], [], [], cluster.PATIENCE_S)[0]]
        for server in left:
            signal.pidfd_send_signal(server, signal.SIGKILL)
        self.assertEqual(left, [])


if __name__ == "__main__":
    unittest.main()
