#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""A rush for open places, while the gateway and the leader are killed."""
import concurrent.futures
import http.client
import itertools
import pathlib
import re
import secrets
import shutil
import signal
import subprocess
import tempfile
import time
import unittest

import portal

FAMILIES, PLACES = 60, 20
QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}


class Faults(unittest.TestCase):
    def settle(self, town: portal.Town, path: str, body: dict, code: portal.Code | None = None) -> tuple[int, dict]:
        """Sends the same request again until there is an answer, as a page does."""
        key = secrets.token_hex(16)
        deadline = time.monotonic() + portal.cluster.PATIENCE_S
        while time.monotonic() < deadline:
            try:
                status, answer = town.post(path, body, code, key)
                if status not in (503, 504):
                    return status, answer
            except (OSError, http.client.HTTPException):
                pass
            time.sleep(0.05)
        raise TimeoutError(path)

    def join(self, town: portal.Town, number: int) -> tuple[int, portal.Code]:
        code = portal.Code()
        status, answer = self.settle(town, "/api/v1/applications",
                                     QUEUE | {"iin": portal.iin(number), "secret_hash": code.hash})
        self.assertEqual(status, 201, answer)
        return answer["application"], code

    def test_a_new_keys_process_knows_the_same_children(self):
        with portal.Town("2026-11-24T10:00:00+05:00") as town:
            self.join(town, 1)
            town.stop("keys")
            body = QUEUE | {"iin": portal.iin(1), "secret_hash": portal.Code().hash}
            self.assertEqual(town.post("/api/v1/applications", body)[0], 503)
            town.start_keys()
            self.assertEqual(self.settle(town, "/api/v1/applications", body)[1]["type"], "duplicate")

    def test_the_mirror_follows_a_near_leader_and_serves_reads_without_a_quorum(self):
        with portal.Town("2026-11-24T10:00:00+05:00", 3, 0) as town:
            town.kezek("actor", "set", 3, "--role", "operator", "--territory", 0, "--key-hash", town.kezek("key", "show").strip())
            children = itertools.count(1)

            def watched_node() -> int:
                self.join(town, next(children))
                return int(re.findall(r"ledger text=.*connected to node (\d)", (town.directory / "gateway.log").read_text())[-1])

            for _ in range(2):
                leader = watched_node() % 3 + 1
                town.kezek("leader", "move", leader)
                town.wait_for(lambda: watched_node() == leader)
            number, _ = self.join(town, next(children))
            for node in leader, leader % 3 + 1:
                town.nodes[node].kill()
            self.assertEqual(town.get(f"/api/v1/applications/{number}")[0], 200)

    def test_only_of_a_key_file_the_mode_is_to_be_changed(self):
        file = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "keys"
        for text, said in ("# A page\n", f"{file}:1: a line of a key file must have"), (f"19 {'0a' * 32}\n", f"run: chmod 600 {file}"):
            file.write_text(text)
            file.chmod(0o644)
            done = subprocess.run([portal.GATEWAY, "keys", "--fingerprint", "--pseudonym-keys", file],
                                  capture_output=True, text=True, timeout=60)
            self.assertEqual((done.returncode, said in done.stderr), (1, True), done.stderr)

    def test_a_damaged_copy_is_fetched_again(self):
        with portal.Town("2026-11-24T10:00:00+05:00", 1, 3, *portal.PAGES) as town:
            number, _ = self.join(town, 1)
            town.stop("gateway")
            ledger = next((town.directory / "copy").rglob("data.mdb"))
            ledger.write_bytes(ledger.read_bytes().replace("Екібастұз".encode(), "Екібастуз".encode()))
            town.start_gateway(says=b"damaged")
            body = QUEUE | {"iin": portal.iin(2), "secret_hash": portal.Code().hash}
            status, problem = town.post("/api/v1/applications", body)
            self.assertEqual((status, "damaged" in problem["detail"]), (503, True))
            if portal.PAGES:  # nobody is told that his number does not exist
                self.assertEqual(town.ask("GET", f"/kk/n/{number}")[0], 503)
            town.kill_gateway()
            self.assertIn(f"empty {town.directory}/copy", (town.directory / "gateway.log").read_text())
            shutil.rmtree(town.directory / "copy")
            town.start_gateway()
            self.assertEqual(town.post("/api/v1/applications", body)[1]["position"], 2)

    def test_who_was_told_a_place_has_it_and_nobody_else(self):
        with portal.Town("2026-11-24T10:00:00+05:00", 3, 2) as town, \
                concurrent.futures.ThreadPoolExecutor(FAMILIES) as pool:
            families = list(pool.map(lambda number: self.join(town, number), range(1, FAMILIES + 1)))
            town.write("vacancy", "--kindergarten", 1, "--birth-year", 2022, "--kind", "ordinary", "--places", PLACES)
            town.ignore_outages()
            for instant in "2026-11-24T18:00:00", "2026-11-25T07:00:00", "2026-12-01T07:00:00":
                town.set_clock(f"{instant}+05:00")
                town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"])
            town.wait_for(lambda: town.get("/api/v1/bulletins?territory=1")[1]["lists"][0]["state"] == "open")

            def claim(family: tuple[int, portal.Code]) -> tuple[int, dict]:
                return self.settle(town, f"/api/v1/applications/{family[0]}/claim", {"kindergartens": [2, 1]}, family[1])

            # All claims are under way, unless another leader was quicker, when the gateway is killed, and then the leader that
            # stands still.
            leader = town.nodes.leader()
            leader.process.send_signal(signal.SIGSTOP)
            claims = [pool.submit(claim, family) for family in families]
            town.wait_for(lambda: town.figure("connections") > FAMILIES or any(claim.done() for claim in claims))
            town.kill_gateway()
            leader.kill()
            leader.start()
            town.start_gateway()
            answers = [claim.result() for claim in claims]

            told = {family[0] for family, (status, _) in zip(families, answers) if status == 200}
            refused = {answer["type"] for status, answer in answers if status != 200}
            self.assertEqual((len(told), refused), (PLACES, {"no_place"}))
            has = {number for number, _ in families if town.get(f"/api/v1/applications/{number}")[1]["state"] == "referred"}
            self.assertEqual(told, has)


if __name__ == "__main__":
    unittest.main()
