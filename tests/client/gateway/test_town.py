#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""`kezek-town` is a town to try, in one command, and leaves nothing behind."""
import datetime
import itertools
import json
import pathlib
import re
import signal
import socket
import subprocess
import unittest
import urllib.request

import portal

TOWN = pathlib.Path(portal.KEZEK).with_name("kezek-town")


class Town(unittest.TestCase):
    def ask(self, path: str, body: object = None) -> dict:
        data = None if body is None else json.dumps(body).encode()
        with urllib.request.urlopen(f"{self.address}{path}", data, timeout=portal.cluster.PATIENCE_S) as answer:
            return json.load(answer)

    def now(self) -> datetime.datetime:
        return datetime.datetime.fromisoformat(self.ask("/api/v1/territories")["territories"][0]["now"])

    def written_since(self, index: int) -> set[str]:
        """The types of the entries behind that one."""
        last, types = self.ask("/api/v1/territories?after")["index"], set()
        with urllib.request.urlopen(f"{self.address}/api/v1/events?from={index + 1}") as stream:
            while index < last:
                line = stream.readline()
                if line.startswith(b"data: {"):
                    entry = json.loads(line.removeprefix(b"data: "))
                    index = entry["index"]
                    types.add(entry["type"])
        return types

    def test_it_is_there_in_one_command(self):
        said = ""
        while not said:
            port = next(port for port in portal.cluster.free_ports(20) if all(map(portal.cluster.is_free, range(port, port + 4))))
            town = self.enterContext(subprocess.Popen([TOWN, "--port", str(port)], stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True))
            self.addCleanup(town.terminate)
            said = "".join(itertools.takewhile(lambda line: not line.startswith("Ctrl-C"), town.stdout))
            if not said:
                self.assertIn(" in use", town.stderr.read())  # another test was faster
        self.address = re.search(r"http://\S+", said)[0]
        number, code = re.search(r"application (\d+), code (\d+)", said).groups()
        folder = pathlib.Path(re.search(r"\S+/company.key", said)[0]).parent
        family = urllib.request.Request(f"{self.address}/api/v1/applications/{number}", headers={"Authorization": f"Receipt {code}"})
        with urllib.request.urlopen(family) as answer:
            self.assertIn("family", json.load(answer))

        # A second one at the same ports ends, and writes nothing into the first.
        before = self.ask("/api/v1/territories?before")["index"]
        second = subprocess.run([TOWN, "--port", str(port)], capture_output=True, text=True)
        self.assertEqual((second.returncode, " in use" in second.stderr), (1, True))
        self.assertLessEqual(self.written_since(before), {"barrier", "checkpoint"})  # by the nodes themselves

        evening = datetime.datetime.fromisoformat(self.ask("/api/v1/demo/clock", {"territory": 1, "to": "evening"})["wanted"])
        portal.cluster.wait_for(lambda: self.now() >= evening, what="the evening")
        town.send_signal(signal.SIGINT)
        self.assertEqual((town.wait(), town.stderr.read()), (0, ""))
        self.assertFalse(folder.exists())
        self.assertTrue(portal.cluster.is_free(port))

    def test_it_says_what_is_wrong(self):
        with socket.create_server(("127.0.0.1", 0)) as taken:
            port = taken.getsockname()[1]
            done = subprocess.run([TOWN, "--port", str(port - 1)], capture_output=True, text=True)
            self.assertEqual(done.returncode, 1)
            self.assertRegex(done.stderr, r"127.0.0.1:\d+ is in use")
        for words, code, said in ((["--port", "x"], 2, "--port must be a number from"), (["here"], 2, "unknown option here")):
            done = subprocess.run([TOWN, *words], capture_output=True, text=True)
            self.assertEqual(done.returncode, code)
            self.assertIn(said, done.stderr)


if __name__ == "__main__":
    unittest.main()
