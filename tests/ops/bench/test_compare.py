#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests of ops/bench/compare that need none of the compared systems: options, table, clients and cleanup."""
import contextlib
import io
import json
import os
import pathlib
import re
import runpy
import select
import signal
import socketserver
import ssl
import subprocess
import sys
import tempfile
import threading
import unittest
from unittest import mock

BENCH = pathlib.Path(__file__).resolve().parents[3] / "ops/bench"
sys.path.insert(0, str(BENCH))

import etcd  # noqa: E402
import jetstream  # noqa: E402
import peer_tls  # noqa: E402
import postgresql  # noqa: E402

compare = runpy.run_path(str(BENCH / "compare"))


def parse(words):
    with mock.patch.object(sys, "argv", ["compare", "--build", "unused", *words.split()]), \
            mock.patch("shutil.which", return_value="wrk"), \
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
                         [("http", (1000, 1)), ("write", (1000, 1)), ("write", (8, 512)), ("position", (1000, 1))])
        self.assertIn("add it to --loads", self.refusal("--loads http position --clients 8x2"))

    def test_a_bad_shape_is_named(self):
        for shape in "0", "-1", "1001", "1x0", "0x1", "8x513", "8x", "x8", "1x2x3", "1.5", "many":
            self.assertRegex(self.refusal(f"--clients {shape}"), f'--clients: must be N or NxM.*not "{shape}"')

    def test_an_unknown_peer_is_refused(self):
        self.assertIn("--peers: invalid choice: 'Redis'", self.refusal("--peers etcd Redis"))

    def test_only_chosen_peers_that_have_the_load_run(self):
        for words, peers in (("--peers etcd", ["etcd"]), ("--loads position", ["PostgreSQL"]), ("--peers", [])):
            self.assertEqual(list(compare["choose_peers"](parse(words), None, None)), peers)

    def test_a_missing_build_is_refused_before_any_peer_runs(self):
        self.assertIn("--build: missing has no bin/kezekd", self.refusal("--build missing"))

    def test_a_peer_writes_once_for_both_loads(self):
        write = mock.Mock()
        runs = [run[:2] for run in compare["run_writes"](parse("--clients 2 2x3 --seconds 7"), write)]
        self.assertEqual(runs, [("http", (2, 1)), ("write", (2, 1)), ("write", (2, 3))])
        self.assertEqual(write.call_args_list, [mock.call(2, 1, 7), mock.call(2, 3, 7)])


class Table(unittest.TestCase):
    def last_row(self, shape, **rates):
        with contextlib.redirect_stdout(io.StringIO()) as output:
            compare["print_rows"]("write", shape, {
                system: [postgresql.Result(rate, 1, 2) for rate in rounds] for system, rounds in rates.items()})
        return output.getvalue().splitlines()[-1]

    def test_the_ratio_is_to_the_peer_with_the_highest_median(self):
        row = self.last_row((8, 256), etcd=[900, 10, 10], PostgreSQL=[90] * 3, NATS=[100, 200, 100], Kezek=[114] * 3)
        self.assertRegex(row, r"^\| write \| 8x256 \| Kezek .* 1\.14 \(0\.57 to 1\.14\) times NATS \|  \|  \|$")

    def test_peers_with_tls_and_the_baseline_have_their_own_ratios_within_each_round(self):
        row = self.last_row((1, 1), **{"NATS": [10, 10, 10], "NATS with TLS": [2, 2, 2], "etcd with TLS": [20, 20, 20],
                                       "Kezek's baseline": [10, 40, 15], "Kezek": [10, 20, 30]})
        self.assertEqual(row.removesuffix(" |").split(" | ")[-3:], [
            "2.00 (1.00 to 3.00) times NATS", "1.00 (0.50 to 1.50) times etcd with TLS",
            "1.00 (0.50 to 2.00) times Kezek's baseline"])

    def test_one_request_in_flight_is_not_written_out(self):
        self.assertIn("| 64 |", self.last_row((64, 1), PostgreSQL=[1], Kezek=[1]))
        self.assertIn("| 1x11 |", self.last_row((1, 11), PostgreSQL=[1], Kezek=[1]))


class Packages(unittest.TestCase):
    def test_the_patterns_match_the_names_of_both_releases(self):
        for name in "libev4", "libev4t64", "postgresql-15", "postgresql-client-17", "libicu76":
            self.assertTrue(re.fullmatch(f"{etcd.PACKAGES}|{postgresql.PACKAGES}", name), name)


class Batches(unittest.TestCase):
    def insert(self, stored):
        """Three transactions of ten rows, two of them in the measured second."""
        result = postgresql.summarize([(0, 1), (1.5, 1), (2, 1)], 1, 2)
        peer = mock.Mock(**{"query.return_value": stored, "drive.return_value": (result, 3)})
        return postgresql.PostgreSQL.insert(peer, 1, 10, 1, territories=1)

    def test_the_rate_counts_rows(self):
        self.assertEqual(self.insert("30").per_second, 20)

    def test_a_missing_row_fails_the_run(self):
        self.assertRaisesRegex(RuntimeError, "does not have all", self.insert, "29")


class WarmUp(unittest.TestCase):
    REPORTS = [f"progress: {now} s, {rate} tps, lat 1 ms\n"
               for now, rate in ((11.0, 0.0), (12.1, 90.0), (13.1, 500.0), (14.0, 500.0), (15.0, 500.0))]

    def test_more_clients_get_a_longer_warm_up(self):
        self.assertEqual(postgresql.await_period(self.REPORTS, 1, 1), (12.1, 13.1))
        self.assertEqual(postgresql.await_period(self.REPORTS, 64, 2), (13.1, 15.0))

    def test_an_early_exit_fails_the_run_with_its_message(self):
        self.assertRaisesRegex(RuntimeError, "refused", postgresql.await_period, [*self.REPORTS, "refused"], 64, 3)


class FakeNats(socketserver.StreamRequestHandler):
    """Sends each response byte by byte. The server's `fault` applies to every publication."""

    disable_nagle_algorithm = True

    def setup(self):
        if self.server.tls:
            self.request = self.server.tls.wrap_socket(self.request, server_side=True)
        super().setup()

    def finish(self):
        super().finish()
        self.request.close()

    def handle(self):
        with contextlib.suppress(OSError):
            self.wfile.write(b'INFO {"server_name":"fake"}\r\n')
            for line in self.rfile:
                if line.startswith(b"PUB "):
                    _, subject, inbox, size = line.decode().split()
                    self.rfile.read(int(size) + 2)
                    if (response := self.respond(subject)) is None:
                        return
                    body = json.dumps(response)
                    for byte in f"MSG {inbox} 1 {len(body)}\r\n{body}\r\n".encode():
                        self.wfile.write(bytes([byte]))

    def respond(self, subject):
        stored = self.server.stored
        if subject != "bench":
            return {"cluster": {"leader": str(self.server.server_address[1])}, "state": {"messages": len(stored)}}
        if self.server.fault == "closes":
            return None
        if self.server.fault != "loses":
            stored.append(subject)
        return {"stream": "bench", "seq": len(stored)}


class NatsClient(unittest.TestCase):
    def serve(self, fault=None, tls=None):
        self.server = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), FakeNats))
        self.server.stored, self.server.fault, self.server.tls = ["earlier"], fault, tls
        threading.Thread(target=self.server.serve_forever, args=[0.01]).start()
        self.addCleanup(self.server.shutdown)
        return self.server.server_address[1]

    def serve_tls(self, version):
        """Returns the port and the certificate of a server that has no later version of TLS."""
        certificate = peer_tls.Certificate(pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())))
        context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
        context.load_cert_chain(certificate.path, certificate.key)
        context.maximum_version = version
        return self.serve(tls=context), certificate

    def count(self, port, tls):
        """Returns the number of writes that the client counted, and the number that the server stored."""
        with mock.patch.multiple(jetstream, summarize=lambda writes, *period: len(writes), WARM_UP_S=0,
                                 TIMEOUT_S=jetstream.cluster.PATIENCE_S):
            return jetstream.publish(port, tls, 2, 3, 0.1), len(self.server.stored) - 1

    def publish(self, fault=None):
        return self.count(self.serve(fault), None)

    def test_each_acknowledgment_over_tls_is_counted_once(self):
        self.assertEqual(*self.count(*self.serve_tls(ssl.TLSVersion.TLSv1_3)))

    def test_older_tls_fails_the_run(self):
        self.assertRaisesRegex(RuntimeError, "uses TLSv1.2", self.count, *self.serve_tls(ssl.TLSVersion.TLSv1_2))

    def test_a_server_without_tls_is_refused(self):
        _, certificate = self.serve_tls(ssl.TLSVersion.TLSv1_3)
        self.assertRaises(OSError, certificate.connect, self.serve())

    def test_each_acknowledgment_is_counted_once(self):
        counted, stored = self.publish()
        self.assertEqual(counted, stored)
        self.assertGreaterEqual(counted, 6)

    def test_a_lost_message_fails_the_run(self):
        self.assertRaisesRegex(RuntimeError, "NATS stored 0 messages", self.publish, "loses")

    def test_a_closed_connection_fails_the_run(self):
        self.assertRaises((RuntimeError, ConnectionError), self.publish, "closes")


class Cleanup(unittest.TestCase):
    def test_an_interrupted_start_leaves_no_process(self):
        tools = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        (tools / "bin").mkdir()
        for name in "nats-server", "bin/kezekd", "started":
            (tools / name).touch()
        server = tools / "root/usr/bin/etcd"
        server.parent.mkdir(parents=True)
        server.write_text(f'#!/bin/sh\necho $$ >> "{tools}/started"\nexec sleep 600\n')
        server.chmod(0o755)
        script = self.enterContext(subprocess.Popen(
            [sys.executable, BENCH / "compare", "--build", tools, "--tools", tools, "--loads", "write"]))
        jetstream.cluster.wait_for(lambda: (tools / "started").read_text().count("\n") == 3, what="three servers")
        servers = [os.pidfd_open(int(pid)) for pid in (tools / "started").read_text().split()]
        script.terminate()
        self.assertEqual(script.wait(), 130)
        left = [server for server in servers if not select.select([server], [], [], jetstream.cluster.PATIENCE_S)[0]]
        for server in left:
            signal.pidfd_send_signal(server, signal.SIGKILL)
        self.assertEqual(left, [])


if __name__ == "__main__":
    unittest.main()
