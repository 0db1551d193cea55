#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""How kezekd starts, and refuses to: every wrong flag, file and directory has its sentence and exit code."""
import contextlib
import os
import pathlib
import signal
import socket
import subprocess
import tempfile
import time
import unittest

import cluster

KEZEKD = os.environ["KEZEKD"]
FAILING_CALLS = os.environ.get("KEZEK_FAILING_CALLS", "")
OTHER_ID = "ff" * 16
DEMO = ["--demo-clock", "2021-06-09T17:00:00+06:00,2000,2026-11-23T10:00:00Z"]


def run(*flags: str, environment: dict | None = None) -> tuple[int, str, str]:
    done = subprocess.run([KEZEKD, *flags], capture_output=True, text=True, timeout=120,
                          env={**os.environ, **(environment or {})})
    return done.returncode, done.stdout, done.stderr


class Flags(unittest.TestCase):
    def flags(self, **changes: str | None) -> list[str]:
        values = {"id": "1", "data": "/tmp/kezek-never-created", "client": "127.0.0.1:1", "peer": "127.0.0.1:2",
                  "admin": "127.0.0.1:3", "cluster-id": cluster.CLUSTER_ID, "cluster": "1=127.0.0.1:2"}
        values.update({name.replace("_", "-"): value for name, value in changes.items()})
        return [part for name, value in values.items() if value is not None for part in (f"--{name}", value)]

    def test_what_can_not_be_written_is_a_failure(self):
        for flag in ("--help", "--version"):
            with self.subTest(flag), open("/dev/full", "w") as full:
                done = subprocess.run([KEZEKD, flag], stdout=full, stderr=subprocess.PIPE, text=True)
                self.assertEqual(done.returncode, 1)
                self.assertIn("kezekd: cannot write to standard output", done.stderr)

    def test_help_names_every_flag_and_ends_with_0(self):
        code, text, _ = run("--help")
        self.assertEqual(code, 0)
        for name in ("id", "data", "client", "peer", "admin", "cluster-id", "cluster", "config", "check-config",
                     "join", "demo-clock", "election-timeout", "heartbeat", "map-size"):
            self.assertIn(f"--{name} ", text)
        self.assertEqual(run("--version")[0], 0)

    def test_right_flags_are_right(self):
        self.assertEqual(run(*self.flags(), "--check-config"), (0, "kezekd: the options are right\n", ""))
        self.assertEqual(run(*self.flags(cluster=None), "--join", "--check-config")[0], 0)

    def test_a_flag_without_its_value_is_told(self):
        self.assertEqual(run("--id"), (2, "", "kezekd: --id needs a value\n"))

    def test_wrong_flags_end_with_2_and_say_what_is_allowed(self):
        table = [
            (["--nonsense"], 'unknown option "--nonsense"; see `kezekd --help`'),
            (["nonsense"], 'unexpected argument "nonsense"'),
            (["--help=1"], "--help does not take a value"),
            (["--id", "1", "--id", "2"], "--id is given twice"),
            (self.flags(id="0"), '--id must be a number from 1 to 1000000, not "0"'),
            (self.flags(id="x"), '--id must be a number from 1 to 1000000, not "x"'),
            (self.flags(data=None), "--data is missing"),
            (self.flags(client=None), "--client is missing"),
            (self.flags(peer="localhost"), '--peer: "localhost" is not a valid address; use HOST:PORT'),
            (self.flags(admin="127.0.0.1:0"), "is not a valid address"),
            (self.flags(admin="127.0.0.1:65536"), "is not a valid address"),
            (self.flags(client="10.0.0.300:80"), "is not a valid address"),
            (self.flags(client="node1:80", peer="node1:80", cluster="1=node1:80"), "peer: node1:80 is also the address of --client"),
            (self.flags(admin="node1:80"), "admin: node1:80 is not a loopback address"),
            (self.flags(client="0.0.0.0:80"), "client: 0.0.0.0:80 is a wildcard"),
            (self.flags(peer="[::]:80"), "peer: [::]:80 is a wildcard"),
            (self.flags(cluster="1=127.0.0.1:2,2=0.0.0.0:5"), "cluster: 0.0.0.0:5 is a wildcard"),
            (self.flags(admin="[2001:db8::1]:80"), "admin: [2001:db8::1]:80 is not a loopback address"),
            (self.flags(client="10.0.0.1:80") + DEMO, "client: 10.0.0.1:80 is not a loopback address"),
            (self.flags(peer="10.0.0.1:80") + DEMO, "peer: 10.0.0.1:80 is not a loopback address"),
            (self.flags(cluster="1=127.0.0.1:2,2=10.0.0.1:5") + DEMO, "cluster: 10.0.0.1:5 is not a loopback address"),
            (self.flags(cluster="2=127.0.0.1:2"), "cluster: the list does not contain node 1"),
            (self.flags(cluster="1=127.0.0.1:9"), "but --peer is 127.0.0.1:2"),
            (self.flags(cluster="1=127.0.0.1:2,1=127.0.0.1:4"), "node 1 is given twice"),
            (self.flags(cluster="1=127.0.0.1:2,2=127.0.0.1:2"), "have the same address"),
            (self.flags(cluster="1:127.0.0.1:2"), "is not a valid node; use ID=HOST:PORT"),
            (self.flags(client="127.0.0.1:2"), "peer: 127.0.0.1:2 is also the address of --client; each needs its own address"),
            (self.flags(admin="localhost:1"), "admin: localhost:1 is also the address of --client"),
            (self.flags(admin="127.0.0.1:2"), "admin: 127.0.0.1:2 is also the address of --peer"),
            (self.flags(cluster="1=127.0.0.1:2,2=127.0.0.1:3"), "cluster: 127.0.0.1:3 is also the address of --admin"),
            (self.flags(cluster="1=127.0.0.1:2,2=127.0.0.1:1"), "cluster: 127.0.0.1:1 is also the address of --client"),
            ([*self.flags(), "--join"], "join: --cluster bootstraps a new cluster"),
            (self.flags(cluster_id="00" * 16), "must be 32 hexadecimal digits (not all zero)"),
            (self.flags(cluster_id="ab"), "must be 32 hexadecimal digits"),
            (self.flags(election_timeout="49"), "must be a number from 50 to 60000"),
            (self.flags(heartbeat="200"), "heartbeat: 200 ms is more than half of the election timeout of 300 ms"),
            (self.flags(map_size="1X"), "must be from 1M to 64T"),
            (self.flags(demo_clock="now,1,now"), "must be INSTANT,RATE,ANCHOR"),
            (self.flags(config="/nowhere/kezekd.ini"), "config: cannot open /nowhere/kezekd.ini"),
            (self.flags(config="/"), "config: cannot read /: Is a directory"),
        ]
        for flags, sentence in table:
            with self.subTest(sentence):
                code, _, said = run(*flags, "--check-config")
                self.assertEqual(code, 2, said)
                self.assertIn(sentence, said)
                self.assertTrue(said.startswith("kezekd: ") and said.endswith("\n") and said.count("\n") == 1)


class Config(unittest.TestCase):
    RIGHT = ["id = 1", "data = /tmp/kezek-never-created", "client = 127.0.0.1:1", "peer = 127.0.0.1:2", "admin = 127.0.0.1:3",
             f"cluster-id = {cluster.CLUSTER_ID}"]
    SECTION = ["[cluster]", "1 = 127.0.0.1:2", "2 = 127.0.0.1:5"]

    def check(self, lines: list[str], *flags: str) -> tuple[int, str]:
        with tempfile.TemporaryDirectory() as directory:
            path = pathlib.Path(directory) / "kezekd.ini"
            path.write_text("\n".join(lines) + "\n")
            code, _, said = run("--check-config", "--config", str(path), *flags)
            return code, said.replace(str(path), "FILE")

    def test_right_files_are_right(self):
        self.assertEqual(self.check(self.RIGHT + self.SECTION), (0, ""))
        self.assertEqual(self.check(["# words", ""] + self.RIGHT + ["cluster = 1=127.0.0.1:2"]), (0, ""))

    def test_a_failed_read_exits_with_a_code_that_systemd_restarts(self):
        self.assertEqual(run("--config", "/proc/self/mem"),  # its first page gives EIO
                         (1, "", "kezekd: config: cannot read /proc/self/mem: Input/output error\n"))

    def test_a_flag_wins_over_the_file(self):
        self.assertEqual(self.check(["heartbeat = 300"] + self.RIGHT, "--heartbeat", "20"), (0, ""))
        self.assertEqual(self.check(self.RIGHT + self.SECTION, "--cluster", "1=127.0.0.1:2"), (0, ""))

    def test_a_flag_that_is_wrong_beside_the_file_names_no_line(self):
        code, said = self.check(self.RIGHT, "--admin", "127.0.0.1:2")
        self.assertEqual((code, said), (2, "kezekd: admin: 127.0.0.1:2 is also the address of --peer; each needs its own address\n"))
        self.assertIn("kezekd: heartbeat: 200 ms", self.check(self.RIGHT, "--heartbeat", "200")[1])

    def test_wrong_files_name_the_line(self):
        table = [
            (["# words", "idd = 1"], 'FILE:2: unknown key "idd"; the keys are the options of `kezekd --help`'),
            (["id = one"], 'FILE:1: id must be a number from 1 to 1000000, not "one"'),
            (["id = 1", "id = 2"], "FILE:2: id is given twice"),
            (["id"], "FILE:1: expected key = value, a [section] or a comment"),
            (["", "peer = here"], 'FILE:2: peer: "here" is not a valid address; use'),
            (["config = other"], "FILE:1: --config is allowed only on the command line"),
            (["check-config = 1"], "FILE:1: --check-config is allowed only on the command line"),
            (["[peers]", "1 = 127.0.0.1:1"], "FILE:2: unknown section [peers]; the only section is [cluster]"),
            (["[cluster]", "one = 127.0.0.1:1"], 'FILE:2: "one" is not a node ID'),
            (["[cluster]", "1 = 127.0.0.1"], 'FILE:2: 1: "127.0.0.1" is not a valid address'),
            (["id = 1", "data = /" + "d" * 250], "FILE:2: the line is longer than the limit of 198 bytes"),
            (self.RIGHT + ["cluster = 1=127.0.0.1:2"] + self.SECTION, "FILE: cluster is given twice"),
            (self.RIGHT + ["election-timeout = 60001"], "FILE:7: election-timeout"),
            (["join = true"], 'FILE:1: join must be yes or no, not "true"'),
            (["[cluster]", "1 = 127.0.0.1:1 # first"], "FILE:2: 1: everything after \"=\" is the value; put the comment"),
            (["join = yes", *self.RIGHT, "cluster = 1=127.0.0.1:2"], "FILE:1: join: --cluster bootstraps"),
            (["help = yes"], "FILE:1: --help is allowed only on the command line"),
            (["admin = 0.0.0.0:3"] + self.RIGHT[:4], "FILE:1: admin: 0.0.0.0:3 is not a loopback address"),
            (self.RIGHT[:4] + ["admin = 127.0.0.1:2"], "FILE:5: admin: 127.0.0.1:2 is also the address of --peer"),
            (self.RIGHT + ["heartbeat = 200"], "FILE:7: heartbeat: 200 ms is more than half"),
            (self.RIGHT + ["cluster = 2=127.0.0.1:2"], "FILE:7: cluster: the list does not contain node 1"),
            (self.RIGHT + ["[cluster]", "1 = 127.0.0.1:2", "2 = 0.0.0.0:2"], "FILE:8: cluster: 0.0.0.0:2 is a wildcard"),
            (self.RIGHT + ["[cluster]", "2 = 127.0.0.1:9"], "FILE:8: cluster: the list does not contain node 1"),
        ]
        for lines, sentence in table:
            with self.subTest(sentence):
                code, said = self.check(lines)
                self.assertEqual(code, 2)
                self.assertIn(sentence, said)


class Directories(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(1))
        self.node = self.nodes[1]

    def refused(self, *changes: str, code: int = 1) -> str:
        """Starts the node with flags changed. Returns: what it said as it ended."""
        flags = self.node.arguments()[1:]
        for name, value in zip(changes[::2], changes[1::2]):
            place = flags.index(name)
            flags[place:place + 2] = [] if value == "" else [name, value]
        ended, _, said = run(*flags)
        self.assertEqual(ended, code, said)
        return said

    def test_a_port_that_is_in_use(self):
        for flag in ("--client", "--peer", "--admin"):
            with socket.socket() as taken:
                taken.bind(("127.0.0.1", 0))
                taken.listen()
                address = f"127.0.0.1:{taken.getsockname()[1]}"
                more = ["--cluster", f"1={address}"] if flag == "--peer" else []
                self.assertIn(f"{address} is in use: another process listens there", self.refused(flag, address, *more))

    def test_a_directory_that_another_process_holds(self):
        self.node.start().wait_live()
        said = self.refused()
        self.assertIn(str(self.node.process.pid), said)

    def configure_beside_cluster_file(self, cluster_id):
        config = self.nodes.directory / "kezekd.conf"
        config.touch()
        config.with_name("cluster.kezek").write_text(f'{{"cluster": "{cluster_id}", "nodes": []}}')
        self.node.extra = ["--config", str(config)]

    def test_a_cluster_file_prevents_a_second_bootstrap(self):
        self.configure_beside_cluster_file(self.node.cluster_id)
        reason = "cluster.kezek shows that this cluster already exists"
        for _ in "missing directory", "empty directory":
            self.assertIn(reason, run(*self.node.arguments()[1:], "--check-config")[2])
            self.assertIn(reason, self.refused(code=3))
        self.node.roster = ""
        self.node.start().wait_live()  # It may still join.

    def test_the_file_of_another_cluster_allows_a_bootstrap(self):
        self.configure_beside_cluster_file(OTHER_ID)
        self.node.start().wait_live()

    def test_a_cluster_file_may_be_prepared_with_the_key(self):
        self.configure_beside_cluster_file(self.node.cluster_id)
        self.assertEqual(run("key", "--data", str(self.node.directory))[0], 0)
        self.node.start().wait_live()

    def test_a_first_start_without_what_it_needs(self):
        self.assertIn("requires --id and --cluster-id", self.refused("--id", "", "--cluster", "", code=2))
        self.assertIn("requires --id and --cluster-id", self.refused("--cluster-id", "", code=2))
        self.assertFalse((self.node.directory / "identity").exists())

    def test_the_directory_of_another_cluster_or_node(self):
        self.node.start().wait_live()
        self.node.stop()
        said = self.refused("--cluster-id", OTHER_ID, code=3)
        self.assertIn(f" the cluster {cluster.CLUSTER_ID}, but --cluster-id is {OTHER_ID}", said)

    def test_a_wrong_number_at_the_first_start_can_be_mended(self):
        """The guide's block was typed as it stands, on another machine than the first."""
        second = ["--id", "2", "--cluster", f"2=127.0.0.1:{self.node.peer}"]
        with socket.create_server(("127.0.0.1", self.node.client)):
            self.assertIn("is in use", self.refused())
        wrong = f"if 2 is right, delete {self.node.directory}/identity and start again"
        self.assertIn(wrong, self.refused(*second, code=3))
        self.assertIn(f"if {OTHER_ID} is right, delete", self.refused("--cluster-id", OTHER_ID, code=3))
        (self.node.directory / "identity").unlink()
        self.node.number, self.node.roster = 2, second[-1]
        self.node.start().wait_ready()

    def test_a_first_start_whose_cluster_does_not_fit(self):
        self.assertIn("cluster: the list does not contain node 1, which is this node's --id", self.refused("--cluster", "2=127.0.0.1:9", code=2))
        self.assertFalse((self.node.directory / "identity").exists())

    def test_a_directory_that_can_not_be_made(self):
        self.node.directory.write_text("a file")
        self.refused()

    def test_a_directory_that_is_no_ledger(self):
        ledger = self.node.directory / "ledger"
        ledger.mkdir(parents=True)
        (ledger / "data.mdb").write_bytes(b"no ledger " * 4096)
        self.assertIn("kezekd: ", self.refused(code=3))

    def test_a_key_that_others_may_read_or_that_is_none(self):
        key = self.node.directory / "key"
        run("key", "--data", str(self.node.directory))
        key.chmod(0o644)
        self.assertIn(f"other users can read the key {key} (mode 0644). If nobody has read it, run: chmod 600 {key}", self.refused(code=2))
        key.chmod(0o600)
        key.write_text("no key")
        self.assertIn(f"{key} has no Ed25519 key", self.refused(code=3))

    def test_a_damaged_identity(self):
        self.node.start().wait_live()
        self.node.stop()
        identity = self.node.directory / "identity"
        data = bytearray(identity.read_bytes())
        data[40] ^= 1
        identity.write_bytes(data)
        self.node.start().wait_live()  # the other copy is whole
        self.node.stop()
        data = bytearray(identity.read_bytes())
        data[40] ^= 1
        data[4096 + 40] ^= 1
        identity.write_bytes(data)
        self.assertIn("identity", self.refused(code=3))


class Keys(unittest.TestCase):
    def test_a_node_has_one_key_from_before_its_first_start_on(self):
        with cluster.Cluster(1) as nodes:
            node = nodes[1]
            code, key, said = run("key", "--data", str(node.directory))
            self.assertEqual((code, said), (0, ""))
            self.assertRegex(key, "^[0-9a-f]{64}\n$")
            self.assertEqual((node.directory / "key").stat().st_mode & 0o777, 0o600)
            node.start().wait_live()
            self.assertEqual(run("key", "--data", str(node.directory)), (0, key, ""))
            with node.connect() as connection:
                self.assertEqual(connection.session.other_key().hex() + "\n", key)
            node.stop()
            self.assertEqual(run("key", f"--data={node.directory}"), (0, key, ""))

    def test_whose_key_must_be_said(self):
        self.assertEqual(run("key"), (2, "", "kezekd: --data is missing; it names the directory of the key\n"))
        self.assertEqual(run("key", "--data", "/nowhere/at/all")[0], 1)


@unittest.skipUnless(pathlib.Path(FAILING_CALLS).is_file(), "needs the real kezekd, in a build without sanitizers")
class Memory(unittest.TestCase):
    def test_it_ends_when_openssl_has_none(self):
        """OpenSSL would go on without the algorithm that it was loading, and the node would refuse every connection."""
        for k in range(100, 4000, 300):  # of the thousands of allocations that OpenSSL makes for a node's first key
            with self.subTest(k), tempfile.TemporaryDirectory() as directory:
                code, _, said = run("key", "--data", directory,
                                    environment={**cluster.preloading(FAILING_CALLS), "KZ_FAIL": f"malloc:{k}:12"})
                self.assertEqual(code, -signal.SIGABRT)
                self.assertIn("no memory is left", said)


class Descriptors(unittest.TestCase):
    def run_with(self, count: int) -> cluster.Node:
        """A node that may open COUNT files, once it serves or has ended."""
        node = self.enterContext(cluster.Cluster(1))[1]
        node.prefix = ["prlimit", f"--nofile={count}:{count}"]
        node.start()
        cluster.wait_for(lambda: not node.is_running() or "info ready" in node.log(), what="a start or an end")
        return node

    def test_with_too_few_it_does_not_start_and_says_so(self):
        for count in (*range(4, 33), 257):
            with self.subTest(count):
                node = self.run_with(count)
                self.assertEqual(node.wait_exit(), 1)
                self.assertRegex(node.log(), "oo many open files|may open [0-9]+ files.* raise LimitNOFILE")

    def test_with_enough_for_some_clients_it_lets_those_in(self):
        node = self.run_with(258)
        self.assertIn("few_descriptors limit=258 wanted=11280 connections=1 ", node.log())
        self.assertEqual(node.stop(), 0)


class Streams(unittest.TestCase):
    def test_a_line_is_never_written_into_the_ledger(self):
        """A closed stream's number goes to the file that is opened next; a line for it went there too."""
        for closed in ("<&-", ">&-", "2>&-", "<&- >&- 2>&-"):
            with self.subTest(closed), cluster.Cluster(1) as nodes:
                node = nodes[1]
                node.prefix = ["sh", "-c", f'exec "$@" {closed}', "sh"]
                node.start().wait_ready()
                for stream in range(3):
                    place = os.readlink(f"/proc/{node.process.pid}/fd/{stream}")
                    self.assertNotIn(str(node.directory) + "/", place)
                self.assertEqual(node.stop(), 0)


class Signals(unittest.TestCase):
    def setUp(self):
        self.nodes = self.enterContext(cluster.Cluster(1))

    def test_systemd_hears_ready_and_stopping(self):
        """A new node is told ready at once: it may wait for others."""
        with cluster.Notified(self.nodes[1]) as heard:
            self.nodes[1].start()
            self.assertRegex(heard.next(), r"^READY=1\nSTATUS=[a-z ]+: .*\n$")
            self.nodes[1].wait_ready()
            self.assertEqual(self.nodes[1].stop(), 0)
            heard.until("STOPPING=1")

    def test_systemd_hears_ready_after_its_queue_was_full(self):
        """Else `systemctl start` would wait for ever."""
        with cluster.Notified(self.nodes[1]) as heard, socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as others:
            others.setblocking(False)
            count = 0
            with contextlib.suppress(BlockingIOError):
                while True:
                    others.sendto(b"X", heard.socket.getsockname())
                    count += 1
            self.nodes[1].start().wait_ready()
            time.sleep(1.5)  # the node tells once a second, so it has met the full queue
            for _ in range(count):
                heard.next()
            heard.until("READY=1")

    def test_sigint_stops_like_sigterm_and_a_restart_works(self):
        for number in (signal.SIGINT, signal.SIGTERM):
            node = self.nodes[1].start().wait_ready()
            self.assertEqual(node.end(number), 0)

    def test_a_parent_that_ignores_its_childrens_ends_leaves_the_node_its_own(self):
        self.nodes[1].prefix = ["env", "--ignore-signal=CHLD"]
        self.assertEqual(self.nodes[1].start().wait_ready().stop(), 0)

    def test_sighup_ends_no_node(self):
        """Its terminal was closed, say."""
        node = self.nodes[1].start().wait_ready()
        node.process.send_signal(signal.SIGHUP)
        self.assertEqual(node.get("/livez")[0], 200)
        self.assertEqual(node.stop(), 0)

    def test_the_journal_has_a_time_a_level_and_an_event(self):
        self.nodes[1].start().wait_ready().stop()
        for line in self.nodes[1].log().splitlines():
            self.assertRegex(line, r"^\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d\.\d{3}Z (info|warning|error) [a-z_]+( |$)")

    def test_systemds_journal_is_told_the_level(self):
        node = self.nodes[1]
        node.journal.touch()
        place = node.journal.stat()
        node.environment["JOURNAL_STREAM"] = f"{place.st_dev}:{place.st_ino}"
        node.start().wait_ready().stop()
        self.assertRegex(node.log(), r"^<6>\d{4}-.* info started")
        node.journal.write_text("")
        node.environment["JOURNAL_STREAM"] = "1:1"  # not where the node's standard error goes
        node.start().wait_ready().stop()
        self.assertRegex(node.log(), r"^\d{4}-")


if __name__ == "__main__":
    unittest.main(verbosity=2)
