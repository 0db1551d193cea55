#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests `kezekd --dev`, and how `kezek` and `kezek-audit` choose between that node and a configured cluster."""

import fcntl
import json
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import time
import unittest

import cluster

CREATE = "kezek territory set 7 --name Көктал --utc-offset-minutes 300"


class Terminal:
    """A user's environment, with its own temporary directory and therefore its own trial node."""

    def __init__(self, test):
        self.test = test
        self.home = pathlib.Path(test.enterContext(tempfile.TemporaryDirectory(prefix="it's $a ")))
        self.directory = self.home / f"kezekd-dev-{os.geteuid()}"
        self.cluster_file = self.directory / "cluster.kezek"
        self.environment = {name: value for name, value in os.environ.items() if not name.startswith("KEZEK_")} | {
            "TMPDIR": str(self.home), "XDG_CONFIG_HOME": str(self.home),
            "PATH": f"{pathlib.Path(cluster.PROGRAM).parent}:{os.environ['PATH']}"}

    def start(self, *options):
        """Starts the trial node, and returns the command that it suggests."""
        self.node = self.test.enterContext(subprocess.Popen(
            [cluster.PROGRAM, "--dev", *options], env=self.environment, stdout=subprocess.PIPE, text=True))
        self.test.addCleanup(self.node.kill)
        return next(line for line in self.node.stdout if line.startswith("  kezek "))

    def run(self, command, code=0):
        done = subprocess.run(["sh", "-c", command], env=self.environment, cwd=self.home, capture_output=True,
                              text=True, timeout=cluster.PATIENCE_S)
        self.test.assertEqual(done.returncode, code, done.stderr)
        return done

    def territories(self):
        listing = self.run(f"kezek territory list --cluster-file {self.directory.name}/cluster.kezek").stdout
        return [int(number) for number in re.findall(r"^\d+", listing, re.MULTILINE)]


class TrialNode(unittest.TestCase):
    def setUp(self):
        self.user = Terminal(self)

    def start_town(self):
        town = Terminal(self)
        town.start()
        return town

    def test_the_printed_command_works_and_a_stop_deletes_the_data(self):
        self.assertEqual(self.user.run(self.user.start()).stderr, "")
        self.assertEqual(self.user.territories(), [1])
        self.assertRegex(self.user.run("kezek endpoint health").stdout, r"\n127\.0\.0\.1:\d+\tyes")
        self.user.node.send_signal(signal.SIGINT)
        self.assertEqual(self.user.node.wait(), 0)
        self.assertFalse(self.user.directory.exists())

    def test_the_printed_command_never_reaches_a_cluster_that_another_terminal_configures(self) -> None:
        town, command = self.start_town(), self.user.start()
        self.user.environment["KEZEK_CLUSTER_FILE"] = str(town.cluster_file)
        self.user.run(command)
        self.assertEqual((self.user.territories(), town.territories()), ([1], []))

    def test_a_command_that_names_the_node_waits_for_it(self) -> None:
        self.user.environment["KEZEK_CLUSTER_FILE"] = str(self.user.cluster_file)
        with subprocess.Popen([*CREATE.split(), "--timeout", str(int(cluster.PATIENCE_S))],
                              env=self.user.environment) as command:
            state = pathlib.Path(f"/proc/{command.pid}/stat")
            cluster.wait_for(lambda: state.read_text().split()[2] in "SZ")
            self.user.start()
        self.assertEqual(self.user.territories(), [7])

    def test_a_closed_terminal_stops_the_node(self):
        self.addCleanup(signal.signal, signal.SIGHUP, signal.signal(signal.SIGHUP, signal.SIG_DFL))
        self.user.start()
        self.user.node.send_signal(signal.SIGHUP)
        self.assertEqual(self.user.node.wait(cluster.PATIENCE_S), 0)
        self.assertFalse(self.user.directory.exists())

    def test_a_killed_node_is_not_used_and_the_next_one_starts_empty(self):
        self.user.run(self.user.start())
        self.user.node.kill()
        self.user.node.wait()
        self.assertRegex(self.user.run(CREATE, 2).stderr, "no endpoint.*kezekd --dev")
        self.user.start()
        self.user.run(CREATE)
        self.assertEqual(self.user.territories(), [7])

    def test_a_second_start_names_the_first_node_and_keeps_its_data(self):
        self.user.run(self.user.start())
        self.assertRegex(self.user.run("kezekd --dev", 1).stderr, f"already running.*process {self.user.node.pid}:")
        self.user.run(CREATE)
        self.assertEqual(self.user.territories(), [1, 7])

    def test_a_fast_clock_gets_days_ahead_with_punctual_mornings_and_evenings(self):
        self.user.start("--speed", "100000")

        def lead_in_days():
            index = self.user.run(CREATE).stdout.split()[1]
            entry = json.loads(self.user.run(f"kezek watch --from {index} --to {index}").stdout)
            return (entry["time"] / 1000 - time.time()) / 86400

        created = self.user.run(CREATE).stdout.split()[1]
        days = lead_in_days()
        cluster.wait_for(lambda: lead_in_days() > days + 1)
        last = self.user.run(CREATE).stdout.split()[1]
        entries = list(map(json.loads, self.user.run(f"kezek watch --from {created} --to {last}").stdout.splitlines()))
        hours = {(entry["type"], (entry["time"] / 3600000 + 5) % 24) for entry in entries
                 if entry["type"] in ("morning", "publish") and entry["time"] > entries[0]["time"]}
        self.assertEqual(hours, {("morning", 7), ("publish", 18)})

    def test_the_options_of_a_real_node_are_refused(self):
        for options in "--data real", "--config real.conf", "--client 10.0.0.1:7001", "--join", "--check-config":
            error = self.user.run(f"kezekd --dev {options}", 2).stderr
            self.assertIn(f"{options.split()[0]} cannot be combined with --dev", error)
        self.assertIn("--speed requires --dev", self.user.run("kezekd --speed 5", 2).stderr)
        self.assertEqual(list(self.user.home.iterdir()), [])

    def test_a_directory_that_others_control_is_neither_used_nor_emptied(self):
        town = self.start_town()

        def check_refusal(terminal):
            self.assertIn("is not a private directory", terminal.run("kezekd --dev", 1).stderr)
            self.assertIn("no endpoint", terminal.run(CREATE, 2).stderr)
            named = f'{CREATE} --timeout 100ms --cluster-file "$TMPDIR/{terminal.directory.name}/cluster.kezek"'
            for command in named, f"{CREATE} --dev", "kezek --dev key show", "kezek-audit --dev verify --data copy":
                self.assertIn("is not a private directory", terminal.run(command, 2).stderr)

        self.user.directory.symlink_to(town.directory)
        check_refusal(self.user)
        town.directory.chmod(0o777)
        check_refusal(town)
        if os.geteuid() == 0:
            town.directory.chmod(0o700)
            os.chown(town.directory, 65534, -1)
            check_refusal(town)
        self.assertEqual(town.territories(), [])

    def test_a_cluster_in_the_environment_is_never_confused_with_the_trial_node(self):
        town = self.start_town()
        self.user.environment["KEZEK_CLUSTER_FILE"] = str(town.cluster_file)
        self.assertEqual(self.user.run(self.user.start()).stderr, "")
        self.assertEqual(self.user.run(CREATE).stderr, "")
        self.assertEqual(town.territories(), [7])

        town.node.terminate()
        town.node.wait()
        self.user.run(CREATE, 2)
        self.user.run(f"KEZEK_CLUSTER_FILE= {CREATE} --endpoints ''", 2)
        self.assertEqual(self.user.territories(), [1])

    def test_on_a_towns_server_a_command_without_options_reaches_the_town(self):
        if os.geteuid() != 0 or subprocess.run(["unshare", "-m", "true"], capture_output=True).returncode != 0:
            self.skipTest("a private /etc needs root and mount namespaces")
        town = self.start_town()
        self.user.start()
        (self.user.home / "etc/kezek").mkdir(parents=True)
        (self.user.home / "etc/kezek/cluster.kezek").symlink_to(town.cluster_file)
        command = f"unshare -m sh -c 'mount --bind etc /etc && {CREATE}'"
        self.user.run(command)
        self.assertEqual(town.territories(), [7])

        self.user.run(command.replace("set 7", "set 8 --dev"))
        self.assertEqual((self.user.territories(), town.territories()), ([8], [7]))

        town.cluster_file.unlink()
        self.user.run(command, 2)
        self.assertEqual(self.user.territories(), [8])

    def test_dev_ignores_the_configured_cluster_and_keys(self) -> None:
        town = self.start_town()
        self.user.start()
        self.user.environment |= {"KEZEK_CLUSTER_FILE": str(town.cluster_file), "KEZEK_KEY": "real.key",
                                  "KEZEK_ENDPOINTS": json.loads(town.cluster_file.read_text())["nodes"][0]["client"]}
        for command in f"{CREATE} --dev", "kezek --dev endpoint health", "kezek key --dev show":
            self.assertEqual(self.user.run(command).stderr, "")
        self.user.run("kezek-audit --dev follow --data mirror --to 1")
        self.assertEqual({file.name for file in self.user.home.iterdir()}, {self.user.directory.name, "mirror"})
        self.assertEqual((self.user.territories(), town.territories()), ([7], []))

    def test_dev_keeps_one_key_unless_an_option_names_another(self) -> None:
        self.user.start()
        self.user.run("kezek --dev actor add --role administrator --key-hash $(kezek --dev key show)")
        self.user.run(f"{CREATE} --dev")
        self.user.run(f"{CREATE} --dev --key stranger.key", 6)

    def test_dev_is_refused_with_an_option_that_names_a_cluster(self) -> None:
        for option, command in (("--endpoints", "kezek territory list"), ("--cluster-file", "kezek territory list"),
                                ("--cluster-file", "kezek-audit verify --data copy"),
                                ("--cluster-file", "kezek-audit show 1 --data copy"),
                                ("--endpoints", "kezek-audit follow --data copy"),
                                ("--from", "kezek-audit fetch --out copy"),
                                ("--cluster", "kezek-audit bootstrap --data copy --cluster-id 1")):
            for line in f"{command} --dev {option}=other", f"{command.replace(' ', ' --dev ', 1)} {option} other":
                self.assertIn(f"{option} cannot be combined with --dev", self.user.run(line, 2).stderr)

    def test_dev_says_how_to_start_a_node_that_is_missing_or_was_killed(self) -> None:
        advice = "no trial node is running.*start it with `kezekd --dev`"
        self.assertRegex(self.user.run(f"{CREATE} --dev", 2).stderr, advice)
        self.user.start()
        self.user.node.kill()
        self.user.node.wait()
        for command in f"{CREATE} --dev", "kezek-audit --dev verify --data copy":
            self.assertRegex(self.user.run(command, 2).stderr, advice)
        self.assertIn("usage:", self.user.run("kezek --dev help apply && kezek-audit --dev help verify").stdout)

    def test_the_audit_says_how_to_read_the_copy_of_a_stopped_node(self) -> None:
        self.user.run(self.user.start())
        self.user.run("kezek --dev snapshot save copy")
        self.user.node.terminate()
        self.user.node.wait()
        commands = "kezek-audit journal --data copy", "kezek-audit territory list --data copy"
        for command in commands:
            self.assertIn("omit --dev", self.user.run(f"{command} --dev", 2).stderr)
        self.user.start()
        for command in commands:
            self.assertIn("omit --dev", self.user.run(f"{command} --dev", 7).stderr)
            self.assertIn("Алматы", self.user.run(command).stdout)

    def test_a_repeated_dev_is_not_taken_for_a_command(self) -> None:
        self.assertIn("--dev is given twice", self.user.run("kezek-audit --dev --dev verify --data copy", 2).stderr)

    def test_dev_waits_for_a_node_that_is_starting(self) -> None:
        self.user.run(f"kezekd --dev & {CREATE} --dev --timeout {int(cluster.PATIENCE_S)}; code=$?; "
                      "kill $!; wait; exit $code")

        self.user.directory.mkdir(0o700)
        descriptor = os.open(self.user.directory, os.O_RDONLY)
        self.addCleanup(os.close, descriptor)
        fcntl.flock(descriptor, fcntl.LOCK_EX)
        self.assertIn("is still starting", self.user.run(f"{CREATE} --dev --timeout 100ms", 2).stderr)

    def test_the_audit_with_dev_accepts_only_the_trial_nodes_ledger(self) -> None:
        def has_signed_copy(terminal: Terminal) -> bool:
            return "Алматы" in terminal.run("rm -rf copy; kezek --dev snapshot save copy; "
                                            "kezek-audit --dev territory list --data copy || true").stdout

        town = Terminal(self)
        for terminal in town, self.user:
            terminal.run(terminal.start())
        cluster.wait_for(lambda: has_signed_copy(town) and has_signed_copy(self.user))
        (self.user.home / "town").symlink_to(town.home)
        self.user.environment["KEZEK_CLUSTER_FILE"] = str(town.cluster_file)

        self.assertIn(str(self.user.cluster_file), self.user.run("kezek-audit --dev verify --data copy").stdout)
        for terminal in town, self.user:
            terminal.run("kezek-audit --dev proof --data copy --index 1 > copy.proof && "
                         "kezek-audit --dev export --data copy --out copy.jsonl")
        for command in ("verify --data X", "journal --data X", "findings --data X", "territory show 1 --data X",
                        "compare X X", "check X.proof", "import --from X.jsonl --data new"):
            for line in f"rm -rf new; kezek-audit --dev {command}", f"rm -rf new; kezek-audit {command} --dev":
                with self.subTest(line):
                    self.assertNotIn("kezek-audit:", self.user.run(line.replace("X", "copy")).stderr)
                    self.user.run(line.replace("X", "town/copy"), 7)


if __name__ == "__main__":
    if os.path.lexists("/etc/kezek/cluster.kezek"):
        print("This machine has a configured cluster, to which these tests would write.")
        sys.exit(77)
    unittest.main(verbosity=2)
