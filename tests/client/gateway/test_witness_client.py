#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The gateway's witness client against scripted witnesses, which can also be broken or hostile.

The tests in tests/cluster use the stock witness.
"""
import base64
import email.utils
import hashlib
import http.server
import pathlib
import re
import struct
import subprocess
import tempfile
import threading
import time
import unittest

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ed25519

import portal

ORIGIN = "kezek.example.kz"


class ScriptedWitness(http.server.ThreadingHTTPServer):
    """Cosigns any checkpoint whose old size is right, unless `reply` has another status and body."""

    def __init__(self, name, reply=None):
        super().__init__(("127.0.0.1", 0), Handler)
        self.name, self.reply, self.size, self.paths = name, reply, 0, []
        self.retry_after = None
        self.key = ed25519.Ed25519PrivateKey.generate()
        public = b"\4" + self.key.public_key().public_bytes(serialization.Encoding.Raw, serialization.PublicFormat.Raw)
        self.key_id = hashlib.sha256(f"{name}\n".encode() + public).digest()[:4]
        self.vkey = f"{name}+{self.key_id.hex()}+{base64.b64encode(public).decode()}"
        self.option = f"{self.vkey} http://127.0.0.1:{self.server_port}/prefix/add-checkpoint/"
        threading.Thread(target=self.serve_forever, args=(0.02,), daemon=True).start()

    def __exit__(self, *_):
        self.shutdown()
        self.server_close()

    def handle_error(self, *_):
        """The gateway closes the connection of an oversized response."""

    def respond(self, request):
        if self.reply is not None:
            return self.reply
        proof, text, _ = request.split("\n\n")
        if not f"{proof}\n".startswith(f"old {self.size}\n"):
            return 409, f"{self.size}\n"
        self.size = int(text.split("\n")[1])
        now = int(time.time())
        signature = self.key.sign(f"cosignature/v1\ntime {now}\n{text}\n".encode())
        return 200, f"— {self.name} {base64.b64encode(self.key_id + struct.pack('>Q', now) + signature).decode()}\n"


class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.server.paths.append(self.path)
        status, body = self.server.respond(self.rfile.read(int(self.headers["Content-Length"])).decode())
        self.send_response(status)
        self.send_header("Location", "/elsewhere")
        if self.server.retry_after:
            self.send_header("Retry-After", self.server.retry_after)
        self.end_headers()
        self.wfile.write(body.encode())

    def log_message(self, *_):
        pass


class WitnessedTown(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.log_key = self.directory / "log-key"
        subprocess.run([portal.KEZEK, "--key", self.log_key, "key", "show"], check=True, capture_output=True)
        self.log_options = ["--log-key", str(self.log_key), "--log-origin", ORIGIN]

    def witness(self, name, reply=None):
        return self.enterContext(ScriptedWitness(name, reply))

    def start(self, *witnesses, nodes=1):
        options = [word for witness in witnesses for word in ("--witness", witness.option)]
        town = portal.Town("2026-11-24T10:00:00+05:00", nodes, 1, *self.log_options, *options)
        self.town = self.enterContext(town)

    def report(self):
        return {witness["name"]: witness for witness in self.town.get("/api/v1/witnesses")[1]["witnesses"]}

    def wait_for_states(self, expected):
        self.town.wait_for(lambda: {name: witness["state"] for name, witness in self.report().items()} == expected)

    def note(self):
        status, text = self.town.get("/witnessed/checkpoint")
        return text.decode() if status == 200 else ""

    def log(self):
        return (self.town.directory / "gateway.log").read_text()


class LargerTree(WitnessedTown):
    def test_only_a_quorum_decides_that_entries_were_lost(self):
        witness = self.witness("one", (503, ""))
        self.start(witness, nodes=3)
        self.town.nodes[2].stop()
        self.town.nodes[3].stop()
        self.town.stop("gateway")
        witness.reply, witness.paths = (409, "1000000\n"), []
        self.town.start_gateway(says=b"no leader")
        self.town.wait_for(lambda: len(witness.paths) >= 6)
        self.assertEqual(self.report()["one"]["state"], "ahead")

        self.town.nodes[2].start()
        self.wait_for_states({"one": "fork"})

    def test_a_witness_that_is_one_entry_ahead_of_a_quiet_ledger_reports_a_fork(self):
        witness = self.witness("one")
        self.start(witness)
        self.town.wait_for(lambda: 0 < witness.size == self.town.figure("applied_index") - 1)
        self.town.stop("gateway")
        witness.size += 1
        self.town.start_gateway()
        self.wait_for_states({"one": "fork"})


class Pacing(WitnessedTown):
    def test_intervals_and_requested_pauses_hold_across_a_restart_and_the_note_keeps_all_cosignatures(self):
        fast, slow = self.witness("fast"), self.witness("slow")
        busy, dated = self.witness("busy", (429, "")), self.witness("dated", (503, ""))
        slow.option += " 21600"
        busy.retry_after, dated.retry_after = "21600", email.utils.formatdate(time.time() + 21600, usegmt=True)
        self.start(fast, slow, busy, dated)
        self.town.wait_for(lambda: "\n— slow " in self.note() and "\n— fast " in self.note())
        for day in 1, 2:
            self.town.kezek("calendar", "set", f"2026-12-0{day}", "--working", "false")
            size = self.town.figure("applied_index") - 1
            self.town.wait_for(lambda: self.report()["fast"]["size"] >= max(size, slow.size + day))
            self.assertEqual([len(witness.paths) for witness in (slow, busy, dated)], [1, 1, 1])
            self.assertCountEqual(re.findall("^— (\\S+)", self.note(), re.MULTILINE), [ORIGIN, "fast", "slow"])
            self.assertEqual(self.report()["slow"]["state"], "cosigned")
            self.assertIn("asked for a pause", self.report()["dated"]["problem"])
            self.town.stop("gateway")
            if day == 2:
                self.town.options = [word.replace(" 21600", " 20") for word in self.town.options]
            self.town.start_gateway()
        self.town.wait_for(lambda: int(self.note().split("\n")[1]) >= size)
        self.assertIn("\n— slow ", self.note())


class WitnessClient(WitnessedTown):
    def test_requests_go_through_the_outbound_proxy(self):
        proxy, behind = self.witness("plain"), self.witness("tunnelled")
        proxy.option = f"{proxy.vkey} http://127.0.0.1:{behind.server_port}"
        behind.option = behind.option.replace("http:", "https:")  # This proxy does not implement CONNECT.
        self.log_options += ["--outbound-proxy", f"http://name:secret@127.0.0.1:{proxy.server_port}"]
        self.start(proxy, behind)
        self.wait_for_states({"plain": "cosigned", "tunnelled": "unreachable"})
        self.assertEqual(set(proxy.paths), {f"http://127.0.0.1:{behind.server_port}/add-checkpoint"})
        self.assertIn("the outbound proxy refused", self.report()["tunnelled"]["problem"])
        self.assertNotIn("secret", self.log() + str(self.report()))

    def test_broken_witnesses_are_reported_and_do_not_hide_a_working_one(self):
        replies = {"unknown_log": (404, ""), "unknown_key": (403, ""), "fork": (422, "secret"),
                   "invalid": (307, ""), "unreachable": (200, "x" * 5_000_000)}
        broken = [self.witness(state, reply) for state, reply in replies.items()]
        good = self.witness("cosigned")
        good.size = 1  # The gateway learns this from a conflict.
        self.start(*broken, good)
        self.wait_for_states({state: state for state in (*replies, "cosigned")})

        self.town.wait_for(lambda: "\n— cosigned " in self.note())
        self.assertEqual(re.findall("^— (\\S+)", self.note(), re.MULTILINE), [ORIGIN, "cosigned"])
        self.assertEqual({path for witness in (*broken, good) for path in witness.paths}, {"/prefix/add-checkpoint"})
        self.assertEqual((self.town.figure('witness_fork{witness="fork"}'),
                          self.town.figure('witness_fork{witness="cosigned"}')), (1, 0))
        self.town.wait_for(lambda: "witness_fork witness=fork" in self.log())
        self.assertNotIn("secret", self.log() + str(self.report()))
        self.assertEqual(self.town.state(), b"ready\n")

    def test_cosignatures_and_silence_survive_a_restart(self):
        witness = self.witness("one")
        self.start(witness)
        self.town.wait_for(lambda: "\n— one " in self.note())
        witness.reply = 503, ""
        self.town.stop("gateway")
        file = self.town.directory / "copy/witnesses"
        lines = file.read_text().split("\n")
        key, since, *rest = lines[1].split(" ")
        lines[1] = " ".join([key, str(int(since) - 86400), *rest])
        file.write_text("\n".join(lines))

        self.town.start_gateway()
        self.wait_for_states({"one": "unreachable"})
        self.assertEqual(self.note(), "\n".join(lines[3:]))
        self.assertIn(b"kezek/cosignature/one ", self.town.get("/witnessed/link/1")[1])
        self.assertTrue(self.report()["one"]["is_silent"])
        self.assertGreaterEqual(self.town.figure('witness_silent_seconds{witness="one"}'), 86400)
        self.assertIn("witness_silent witness=one hours=24", self.log())

        # A saved note of another history is still published, but no proof is linked to it.
        self.town.stop("gateway")
        root = base64.b64encode(bytes(32)).decode()
        text = "\n".join([ORIGIN, lines[4], root])
        witness.reply, witness.size = None, 0
        cosignature = witness.respond(f"old 0\n\n{text}\n\n")[1]
        file.write_text("\n".join(lines[:3]) + f"\n{text}\n\n{cosignature}")
        witness.reply = 422, ""
        self.town.start_gateway()
        self.wait_for_states({"one": "fork"})
        self.assertEqual(self.note().split("\n")[2::3], [root, cosignature.strip()])
        self.assertEqual(self.town.get("/witnessed/link/1")[0], 503)

        self.town.stop("gateway")
        file.write_text("damaged")
        witness.reply = None
        self.town.start_gateway()
        self.wait_for_states({"one": "cosigned"})
        self.assertFalse(self.report()["one"]["is_silent"])
        self.assertIn("witness_state_lost", self.log())

    def test_cosignatures_are_withdrawn_once_all_their_witnesses_refuse_the_ledger(self):
        one, two = self.witness("one"), self.witness("two")
        self.start(one, two, self.witness("never", (404, "")))
        self.town.wait_for(lambda: "\n— one " in self.note() and "\n— two " in self.note())
        self.town.stop("gateway")
        file = self.town.directory / "copy/witnesses"
        cosigned = file.read_text().split("\n\n", 1)[1]

        one.reply, two.reply = (422, ""), (503, "")
        self.town.start_gateway()
        self.wait_for_states({"one": "fork", "two": "unreachable", "never": "unknown_log"})
        self.assertCountEqual(self.note().splitlines(), cosigned.splitlines())

        self.town.stop("gateway")
        two.reply = 422, ""
        self.town.start_gateway()
        self.town.wait_for(lambda: re.findall("^— (\\S+)", self.note(), re.MULTILINE) == [ORIGIN])
        self.assertEqual(self.town.get("/witnessed/link/1")[0], 503)

        # Earlier releases saved the cosignatures beside the forks. No witness needs to repeat its refusal.
        self.town.stop("gateway")
        file.write_text(file.read_text().split("\n\n")[0] + "\n\n" + cosigned)
        one.reply = two.reply = 503, ""
        self.town.start_gateway()
        self.assertEqual(re.findall("^— (\\S+)", self.note(), re.MULTILINE), [ORIGIN])

        self.town.stop("gateway")
        one.reply = None
        self.town.start_gateway()
        self.town.wait_for(lambda: "\n— one " in self.note())

    def test_a_log_without_witnesses_signs_the_tree_of_the_nodes(self):
        self.start()
        self.town.wait_for(lambda: self.note().split("\n")[1:3]
                           == str(self.town.get("/checkpoint")[1], "utf-8").split("\n")[1:3] if self.note() else False)
        for path, status in (("/witnessed/link/1", 503), ("/consistency/3/2", 400), ("/consistency/1/99999", 404),
                             ("/consistency/2/2", 200), ("/api/v1/witnesses?territory=x", 400),
                             ("/api/v1/witnesses?territory=9", 404)):
            self.assertEqual(self.town.get(path)[0], status, path)

    def test_wrong_options_are_refused(self):
        vkey = self.witness("one").vkey
        missing = self.directory / "missing"
        wrong = self.directory / "wrong"
        wrong.touch(0o600)
        gateway = [portal.GATEWAY, "--endpoints", "127.0.0.1:1", "--key", "key", "--data", "data"]
        for options, advice in (
                (["--witness", f"{vkey} https://a.example"], "--witness needs --log-key and --log-origin"),
                (self.log_options[:2], "--log-key needs --log-origin"),
                (self.log_options[2:], "--log-origin needs --log-key"),
                ([*self.log_options[:3], "two words"], "without spaces"),
                ([*self.log_options[:3], "a.kz/restart-N"], "the number of the last entry"),
                (["--log-key", wrong, *self.log_options[2:]], "restore the key from the backup"),
                ([*self.log_options, "--witness", vkey], "a verifier key, a space and a URL"),
                ([*self.log_options, "--witness", f"{vkey} file:///etc"], "a URL such as"),
                ([*self.log_options, "--witness", f"{vkey} https://a.example 1h"], "0 to 21600 seconds"),
                ([*self.log_options, "--witness", f"x{vkey} https://a.example"], "does not match its ID"),
                (["--log-key", missing, *self.log_options[2:]], "restore the key from the backup")):
            for check in [], ["--check-config"]:
                with self.subTest(advice, check=check):
                    done = subprocess.run([*gateway, *options, *check], cwd=self.directory, capture_output=True,
                                          text=True, timeout=portal.cluster.PATIENCE_S)
                    self.assertEqual(done.returncode, 2)
                    self.assertIn(advice, done.stderr)
        self.assertFalse(missing.exists())


if __name__ == "__main__":
    unittest.main()
