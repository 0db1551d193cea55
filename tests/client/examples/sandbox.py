# SPDX-License-Identifier: Apache-2.0
"""Runs kezek-town for a test, and uses it only through what it prints. KEZEK_BUILD is the build directory."""
import itertools
import json
import os
import pathlib
import re
import subprocess
import sys
import urllib.request

ROOT = pathlib.Path(__file__).resolve().parents[3]
sys.path[:0] = str(ROOT / "tests/cluster"), str(ROOT / "client/python")

import cluster  # noqa: E402

BUILD = pathlib.Path(os.environ["KEZEK_BUILD"])
TOWN = BUILD / "bin/kezek-town"
PATIENCE_S = cluster.PATIENCE_S
SKIPPED = 77


def run(*words, **options):
    return subprocess.run(list(map(str, words)), capture_output=True, text=True, timeout=5 * PATIENCE_S, **options)


def output_of(*words, **options):
    done = run(*words, **options)
    assert done.returncode == 0, f"{words} exited with {done.returncode}:\n{done.stdout}{done.stderr}"
    return done.stdout


def iin(serial):
    """Returns a valid identity number that belongs to nobody, because there is no month 99."""
    digits = f"229999{serial:05}"
    check = sum(weight * int(digit) for weight, digit in enumerate(digits, 1)) % 11
    return f"{digits}{check}" if check < 10 else iin(serial + 50_000)


class Sandbox:
    def __init__(self, *options, program=TOWN, chooses_port=False):
        port = [] if chooses_port else ["--port", str(cluster.free_port_range(10))]
        self.process = subprocess.Popen([program, *port, *options], stdout=subprocess.PIPE, stderr=subprocess.PIPE,
                                        text=True)
        self.summary = "".join(itertools.takewhile(lambda line: not line.startswith("Ctrl-C"), self.process.stdout))
        assert self.summary, self.process.communicate()[1]
        self.port = int(re.search(r"running at http://[\d.]+:(\d+)", self.summary)[1])
        self.environment_file = re.search(r"^  \. (\S+)", self.summary, re.MULTILINE)[1]
        variables = output_of("sh", "-c", '. "$0" && env -0', self.environment_file)
        self.environment = dict(variable.split("=", 1) for variable in variables.split("\0") if variable)
        self.directory = pathlib.Path(self.environment["KEZEK_TOWN"])

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.process.terminate()
        _, errors = self.process.communicate()
        assert (self.process.returncode, errors) == (0, ""), errors

    def command(self, *words):
        return output_of("kezek-town", *words, env=self.environment)

    def kezek(self, *words, key="administrator", **options):
        """Returns the objects that `kezek` prints."""
        text = output_of("kezek", "--key", self.directory / f"{key}.key", *words, "-o", "jsonl", env=self.environment,
                         **options)
        return [json.loads(line) for line in text.splitlines()]

    def wait_for_gateway(self, index):
        def has_entry():
            with urllib.request.urlopen(f"{self.environment['KEZEK_PORTAL']}/metrics", timeout=PATIENCE_S) as metrics:
                return int(re.search(rb"^kezek_gateway_applied_index (\d+)", metrics.read(), re.MULTILINE)[1]) >= index

        cluster.wait_for(has_entry, what=f"entry {index} at the gateway")
