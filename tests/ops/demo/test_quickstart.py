#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Runs the demonstration, and the examples of README.md and docs/quickstart.md. Usage: test_quickstart.py BUILD"""

import contextlib
import os
import pathlib
import re
import signal
import subprocess
import sys
import tempfile
import unittest
import urllib.request

import test_screen

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path.insert(0, str(ROOT / "tests/cluster"))

import cluster  # noqa: E402

BUILD = pathlib.Path(sys.argv.pop(1)).resolve()
cluster.PROGRAM = str(BUILD / "bin/kezekd")
README_SCRIPT, README_OUTPUT = re.findall(
    r"```(?:sh|text)\n(.*?)```", (ROOT / "README.md").read_text().split("\n## From an application")[1], re.DOTALL)[:2]

# The examples sleep until the node has signed the enrolment. A slow machine needs longer, so this waits for the event.
WAIT_FOR_SIGNATURE = """
sleep() {
    if [ "$1" -le 5 ]; then command sleep "$1"; return; fi
    until rm -rf probe; kezek --dev snapshot save probe && kezek-audit --dev export --data probe | grep '"enrol"'; do
        command sleep 1
    done &> /dev/null
}"""
# A reader may pause for any time between two commands, so no place may then be free, or held until a deadline.
CHECK_PAUSE = """
pause() {
    local log=$(kezek --dev snapshot save pause &> /dev/null && kezek-audit export --data pause; rm -rf pause)
    [[ $log != *'"vacancy"'* || $log == *'"enrol"'* ]] || { echo "a deadline runs while the reader types"; exit 1; }
}"""


def code_blocks(heading):
    """Returns the shell blocks of a section."""
    section = (ROOT / "docs/quickstart.md").read_text().split(f"\n## {heading}\n")[1].split("\n## ")[0]
    return re.findall(r"```sh\n(.*?)```", section, re.DOTALL)


def quickstart_script() -> str:
    path = re.search(r"`(PATH=.*?)`", (ROOT / "docs/quickstart.md").read_text())[1]
    return "\n".join([path, *code_blocks("Run a queue on one node")])


def with_pauses(script: str) -> str:
    """Calls `pause` wherever the shell would prompt for a new command after one for the node."""
    script = re.sub(r" +# .*", "", script)
    return re.sub(r"(?m)^(.*kezek --dev .*)(?<!&&)(?<!\\)$", r"\1; pause", script)


class Quickstart(unittest.TestCase):
    def setUp(self):
        self.checkout = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory(prefix="менің жобам " * 6)))
        self.temporary = self.enterContext(tempfile.TemporaryDirectory(prefix="уақытша қалта "))
        (self.checkout / "build").mkdir()
        (self.checkout / "build/release").symlink_to(BUILD)

    def start(self, *command):
        process = self.enterContext(subprocess.Popen(
            command, cwd=self.checkout, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            start_new_session=True, env=os.environ | {"XDG_CONFIG_HOME": str(self.checkout / "config")}))
        self.addCleanup(self.kill_group, process)
        return process

    @staticmethod
    def kill_group(process):
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)

    def shell(self, *blocks):
        process = self.start("bash", "-ec", "\n".join(blocks))
        output, _ = process.communicate(timeout=3 * cluster.PATIENCE_S)
        self.assertEqual(process.returncode, 0, output)
        return output

    def test_the_demonstration_fits_one_screen_serves_and_stops_on_ctrl_c(self):
        port, = cluster.free_ports(1)
        process = self.start(sys.executable, ROOT / "ops/demo/demonstrate.py", "--build", "build/release",
                             "--directory", "demo", "--listen", f"127.0.0.1:{port}")
        text = ""
        while "Ctrl-C" not in text:
            line = process.stdout.readline()
            self.assertTrue(line, text)
            text += line
        self.assertLessEqual(text.count("\n"), test_screen.LINE_COUNT_MAX, text)
        self.assertLessEqual(max(map(len, text.splitlines())), 80, text)
        self.assertRegex(text, r"(?s)Killed the leader.*Nothing was lost: all 1\d\d,\d{3} ")

        url, page = re.findall(r"^  (\S+)$", text, re.MULTILINE)
        self.assertTrue((self.checkout / page).is_file())
        report = (self.checkout / "demo/report.txt").read_text()
        self.assertIn(url, report)  # A second code for the same family would invalidate the first.
        browser = urllib.request.build_opener(urllib.request.ProxyHandler({}))
        for address in re.findall(r"http://\S*[^\s.]", report):
            with browser.open(address, timeout=cluster.PATIENCE_S) as response:
                self.assertEqual(response.status, 200)
        commands = re.findall(r"^  (unset .*|export .*|.*/bin'?/kezek.*)$", report, re.MULTILINE)
        self.assertEqual(len(commands), 5)
        self.shell("export KEZEK_ENDPOINTS=none", *commands)

        os.killpg(process.pid, signal.SIGINT)
        self.assertEqual((process.stdout.read(), process.wait()), ("Stopped the portal and the nodes.\n", 0))
        self.assertRaises(ProcessLookupError, os.killpg, process.pid, 0)

    def run_beside_a_town(self, script: str, has_failed: bool = False) -> str:
        """Runs SCRIPT in a terminal whose environment names a real town, and checks that the town stays empty."""
        town = self.enterContext(cluster.Cluster(1)).start().wait_ready()
        real = f"XDG_CONFIG_HOME={town.directory} {BUILD}/bin/kezek --endpoints {town.endpoints}"
        file = town.directory / "real.kezek"
        file.write_text(self.shell(f"{real} cluster describe"))
        output = self.shell(
            f'export TMPDIR="{self.temporary}" KEZEK_ENDPOINTS={town.endpoints} KEZEK_CLUSTER_FILE={file}',
            f'kezek() {{ command kezek --timeout {"50ms" if has_failed else int(cluster.PATIENCE_S)} "$@"; }}',
            "set +e; kezekd() { false; }; sleep() { :; }" if has_failed else WAIT_FOR_SIGNATURE + CHECK_PAUSE,
            script if has_failed else with_pauses(script))
        self.assertEqual(self.shell(f"{real} territory list -o json").strip(), "[]")
        self.assertEqual([file.name for file in self.checkout.iterdir()], ["build"])
        return output

    def test_the_quickstart_takes_the_second_child_past_the_first_to_enrolment(self):
        output = self.run_beside_a_town(quickstart_script())
        self.assertRegex(output, r"(?s)position\t2\n.*served out of turn joined: 1.*enrolled.*entries verified")
        self.assertNotRegex(output, r"(?m)^kezek(-audit)?: ")

    def test_the_examples_leave_a_town_alone_if_the_trial_node_does_not_start(self) -> None:
        for script in README_SCRIPT, quickstart_script():
            self.assertIn("no trial node is running", self.run_beside_a_town(script, has_failed=True))

    def test_the_readmes_example_prints_what_it_shows_twice_in_a_row(self):
        def without_indexes_and_times(text: str) -> str:
            return re.sub(r"(?m)^ *\d+(  \d{4}-\d\d-\d\d \d\d:\d\d)?", "N", text)

        marked = re.sub(r"(?m)^kezek-audit (?:.*\nkezek-audit )*.*", r"echo MARK\n\g<0>\necho MARK", README_SCRIPT)
        output = self.run_beside_a_town(marked * 2)
        self.assertEqual(list(map(without_indexes_and_times, output.split("MARK\n")[1::2])),
                         [without_indexes_and_times(README_OUTPUT)] * 2)
        self.assertNotRegex(output, r"(?m)^kezek(-audit)?: |trial node")


if __name__ == "__main__":
    unittest.main(verbosity=2)
