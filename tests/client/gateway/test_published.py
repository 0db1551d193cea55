# SPDX-License-Identifier: Apache-2.0
"""What a gateway publishes convinces others: the code of Go's checksum database, which nobody of kezek wrote
(proof/others.go), and kezek-audit, which knows the cluster file alone.

KEZEK_AUDIT of the environment is the program; Go keeps what it compiled in GOCACHE.
"""
import json
import os
import pathlib
import shutil
import subprocess
import sys
import unittest

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[2] / "statemachine/rules"))
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "replay/proof"))

import go_program  # noqa: E402
import portal  # noqa: E402
from model import stories  # noqa: E402

AUDIT = os.environ.get("KEZEK_AUDIT", "kezek-audit")
CHILDREN = 600  # two whole tiles, and a part of one


def audit(*words: object, code: int = 0) -> str:
    done = subprocess.run([AUDIT, *map(str, words)], capture_output=True, text=True, timeout=120)
    if done.returncode != code:
        raise AssertionError(f"{words} ended with {done.returncode}: {done.stdout}{done.stderr}")
    return done.stdout + done.stderr


class Published(unittest.TestCase):
    def load_children(self) -> None:
        file = self.town.directory / "children.jsonl"
        file.write_text("".join(json.dumps(
            {"type": "application", "territory": 1, "birth_year": 2020 + n % 3, "kind": "ordinary", "category": "general",
             "evidence": "00" * 16, "child": f"{n:032x}", "secret_hash": "00" * 32}) + "\n" for n in range(CHILDREN)))
        self.town.kezek("load", file)

    def checkpoint(self) -> tuple[bytes, int] | None:
        """The checkpoint, and how many entries it is about, once these are more than two tiles."""
        status, text = self.town.get("/checkpoint")
        size = int(text.decode().split("\n")[1]) if status == 200 else 0
        return (text, size) if size > CHILDREN else None

    def download(self, checkpoint: bytes, size: int) -> pathlib.Path:
        """That checkpoint, and the tiles and bundles of its SIZE entries, as files."""
        site = self.town.directory / "site"
        site.mkdir()
        (site / "checkpoint").write_bytes(checkpoint)
        paths = []
        for folder, count in (("0", size), ("1", size >> 8), ("entries", size)):
            paths += [f"tile/{folder}/{n:03}" for n in range(count >> 8)]
            paths += [f"tile/{folder}/{count >> 8:03}.p/{count & 255}"] if count & 255 else []
        for path in paths:
            status, body = self.town.get(f"/{path}")
            self.assertEqual(status, 200, path)
            (site / path).parent.mkdir(parents=True, exist_ok=True)
            (site / path).write_bytes(body)
        return site

    def ask_too_early(self, number: int) -> dict | None:
        """Lets a child join and asks for its proof at once. Returns: when the nodes signed last, unless they were quicker."""
        child = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(number), "secret_hash": "00" * 32}
        status, joined = self.town.post("/api/v1/applications", child)
        self.assertEqual(status, 201)
        answer = self.town.get(f"/api/v1/applications/{joined['application']}/proof")[1]
        return answer if "date" in answer else None

    def test_a_restart_after_a_checkpoint_proves_positions_from_its_last_image_alone(self) -> None:
        with portal.Town("2026-11-24T10:00:00+05:00", 1, 1) as self.town:
            town, state = self.town, self.town.directory / "copy/state"
            child = {"territory": 1, "birth_year": 2022, "kind": "ordinary", "iin": portal.iin(1), "secret_hash": "00" * 32}
            proof = f"/api/v1/applications/{town.post('/api/v1/applications', child)[1]['application']}/proof"
            town.wait_for(lambda: town.get(proof)[0] == 200)
            town.stop("gateway")
            for image in state.iterdir():
                os.utime(image, (0, image.stat().st_mtime - 7200))
            os.mkfifo(state / "image-1")  # Rebuilding an earlier state would hang here.
            town.start_gateway()
            town.wait_for(lambda: town.get(proof)[0] == 200)
            self.assertGreater(town.figure("image_age_seconds"), 7000)

    def test_others_believe_it(self) -> None:
        with portal.Town("2026-11-24T10:00:00+05:00", 3, 1, "--open-entries") as self.town:
            self.load_children()
            checkpoint, size = self.town.wait_for(self.checkpoint)
            site = self.download(checkpoint, size)
            known, copy = (self.town.directory / name for name in ("town.kezek", "saved"))
            known.write_text(self.town.kezek("cluster", "describe"))

            # A family's proof of its number.
            child = next(index for index in range(size, 0, -1) if self.town.get(f"/api/v1/applications/{index}")[0] == 200)
            status, answer = self.town.get(f"/api/v1/applications/{child}/proof")
            self.assertEqual(status, 200)
            file = self.town.directory / "position"
            file.write_text(answer["proof"])
            self.assertIn(f"application {child} was number {answer['position']} of ",
                          audit("check", file, "--cluster-file", known))
            file.write_text(answer["proof"].replace(f" {answer['position']}\n", " 1\n", 1))
            self.assertIn("the nodes signed something else", audit("check", file, "--cluster-file", known, code=7))

            # A number that is newer than the last signature: the family is told when that came.
            refused = self.town.wait_for(lambda numbers=iter(range(1, 60)): self.ask_too_early(next(numbers)))
            self.assertEqual((refused["type"], refused["date"], refused["hour"][:2]), ("busy", "2026-11-24", "10"))

            # An auditor's copy, and proofs of its entries.
            self.town.kezek("snapshot", "save", copy, who="gateway")
            self.assertIn("signed      entries 1 to ", audit("verify", "--data", copy, "--cluster-file", known,
                                                             "--checkpoint", site / "checkpoint"))
            proofs = [self.town.directory / f"entry-{index}" for index in (1, 257, size)]
            for proof in proofs:
                proof.write_text(audit("proof", "--data", copy, "--index", proof.name.removeprefix("entry-")))

            if shutil.which("go") is None or not (go_program.LIBRARIES / "src/golang.org/x/mod").exists():
                self.skipTest("Go's checksum database is not here: ops/setup test installs it")
            self.assertEqual(go_program.run("others.go", known, site, *proofs), f"{size} entries and 3 proofs are right\n")
            tile = site / "tile/entries/001"
            tile.write_bytes(tile.read_bytes().replace(b"\x07", b"\x08", 1))
            self.assertNotIn("are right", go_program.run("others.go", known, site, *proofs))

    def test_the_first_child_of_a_town_has_no_proof_yet(self) -> None:
        """The nodes signed already, but never while somebody waited."""
        story = stories.Smooth()
        gone = story.apply_for()
        story.expect("ok", "withdraw", application=gone)
        with portal.Town("2026-11-24T10:00:00+05:00", entries=story.entries) as self.town:
            self.town.wait_for(lambda: self.town.get(f"/api/v1/applications/{gone}")[1]["proven"])
            self.ask_too_early(1)  # the town ends with a fault if its gateway did


if __name__ == "__main__":
    unittest.main(verbosity=2)
