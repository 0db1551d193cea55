#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""`kezek-audit fetch` against a real gateway, behind nginx or behind a proxy that injects faults."""
import base64
import contextlib
import email.utils
import hashlib
import http.client
import http.server
import json
import os
import pathlib
import resource
import secrets
import shutil
import signal
import struct
import subprocess
import sys
import tempfile
import threading
import time
import unittest

import nginx
import portal
from test_witness_client import ORIGIN, ScriptedWitness

sys.path.insert(0, str(nginx.ROOT / "tests/statemachine/rules"))
from model import stories  # noqa: E402

MIDDLE = "/tile/entries/001"
NOTE = "/witnessed/checkpoint"
STAFF = "/api/v1/staff"
EARLIER = b"an earlier download"


class Proxy(http.server.BaseHTTPRequestHandler):
    """Forwards a request, unless the server's `faults` have a function for its path that returns a response."""

    def do_GET(self):
        self.server.paths.append(self.path)
        fault = self.server.faults.get(self.path, lambda _: None)
        status, headers, body = fault(self) or self.forward()
        self.send_response_only(status)
        for name, value in ({"Content-Length": len(body), "Connection": "close"} | headers).items():
            self.send_header(name, value)
        with contextlib.suppress(ConnectionError):  # The client may have given up.
            self.end_headers()
            self.wfile.write(body)

    def forward(self):
        connection = http.client.HTTPConnection("127.0.0.1", self.server.gateway_port)
        try:
            connection.request("GET", self.path, headers=dict(self.headers))
            response = connection.getresponse()
            headers = {name: value for name, value in response.getheaders() if name != "Content-Length"}
            return response.status, headers, response.read()
        except ConnectionError:
            return 502, {}, b""
        finally:
            connection.close()


def in_turn(*steps):
    """Returns a fault that takes one step per request. A step is a response, None, or an action before forwarding."""
    remaining = list(steps)

    def fault(_):
        step = remaining.pop(0) if remaining else None
        if callable(step):
            step()
            return None
        return step
    return fault


def ending_at(index):
    return lambda request: (200, {"Kezek-Index": index}, request.forward()[2])


class FetchCase(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        story = stories.Smooth()
        for _ in range(600):
            story.apply_for()
        log_key = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory())) / "key"
        subprocess.run([portal.KEZEK, "--key", log_key, "key", "show"], check=True, capture_output=True)
        cls.witness = cls.enterClassContext(ScriptedWitness("newspaper.example"))
        options = "--log-key", log_key, "--log-origin", ORIGIN, "--witness", cls.witness.option
        town = portal.Town("2026-11-24T10:00:00+05:00", 1, 1, *options, entries=story.entries)
        cls.town = cls.enterClassContext(town)
        cls.admit("auditor")
        cls.town.wait_for(lambda: "newspaper" in str(cls.town.get(NOTE)[1]))

    @classmethod
    def admit(cls, who, *options):
        key = cls.town.kezek("key", "show", who=who).strip()
        cls.town.kezek("actor", "add", "--role", "auditor", "--key-hash", key, *options)
        return key

    def setUp(self):
        self.out = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory())) / "town.ledger"
        self.proxy = self.enterContext(http.server.ThreadingHTTPServer(("127.0.0.1", 0), Proxy))
        self.proxy.gateway_port, self.proxy.faults, self.proxy.paths = self.town.port, {}, []
        self.url = f"http://127.0.0.1:{self.proxy.server_port}"
        threading.Thread(target=self.proxy.serve_forever, args=(0.02,), daemon=True).start()
        self.addCleanup(self.proxy.shutdown)

    def fetch(self, *options, url=None, who="auditor", out=None, variables=None, **process):
        command = [portal.AUDIT, "fetch", "--from", url or self.url, "--out", out or self.out, *options]
        environment = os.environ | {"XDG_CONFIG_HOME": str(self.town.directory / who)} | (variables or {})
        with subprocess.Popen(command, env=environment, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
                              **process) as self.process:
            output = self.process.communicate()[0]
        return self.process.returncode, output

    def assert_fetches(self, *options, **named):
        code, output = self.fetch(*options, **named)
        self.assertEqual(code, 0, output)
        self.assertIn("not verified", output)
        self.verify()
        return output

    def assert_fails(self, pattern, *options, code=1, **named):
        actual, output = self.fetch(*options, **named)
        self.assertRegex(output, pattern)
        self.assertEqual(actual, code, output)
        self.assertEqual(list(self.out.parent.iterdir()), [])
        return output

    def verify(self, **members):
        cluster_file = self.town.directory / "trusted.cluster"
        cluster_file.write_text(json.dumps(self.town.get("/api/v1/cluster")[1] | members))
        done = subprocess.run([portal.AUDIT, "verify", "--data", self.out, "--cluster-file", cluster_file],
                              capture_output=True, text=True, check=False)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout


class Fetch(FetchCase):
    def test_the_file_has_every_committed_entry_and_the_witnessed_note(self):
        applied = self.town.figure("applied_index")
        self.assert_fetches(url=f"{self.url}/")
        self.assertGreaterEqual(struct.unpack_from("<Q", self.out.read_bytes(), 16)[0], applied)
        self.assertIn("by 1 of 1 pinned witnesses",
                      self.verify(witnesses={"origin": ORIGIN, "keys": [self.witness.vkey]}))

    def test_with_a_cluster_file_the_download_is_verified_and_kept(self):
        file, genuine = self.town.directory / "named.cluster", self.town.get("/api/v1/cluster")[1]
        for code, members in (0, genuine), (7, {"cluster": "ab" * 16, "nodes": genuine["nodes"]}):
            file.write_text(json.dumps(members))
            for options, variables in (("--cluster-file", file), None), ((), {"KEZEK_CLUSTER_FILE": str(file)}):
                actual, output = self.fetch(*options, variables=variables)
                self.assertEqual(actual, code, output)
                self.assertNotIn("not verified yet", output)
                self.out.unlink()

    def test_a_ledger_that_ends_at_a_boundary_has_the_specified_bytes(self):
        self.proxy.faults["/api/v1/witnesses"] = lambda _: (200, {}, b'{"origin":null}')
        responses = {}

        def remember(request):
            responses[request.path] = request.forward()
            return responses[request.path]
        for count, names in (1, ["000.p/1"]), (256, ["000"]), (257, ["000", "001.p/1"]):
            paths = [f"/tile/entries/{name}" for name in names]
            self.proxy.faults |= dict.fromkeys(paths, remember)
            self.proxy.faults[STAFF] = ending_at(count)
            self.assertIn("no witnesses", self.fetch()[1])
            expected = struct.pack("<8sIIQQ", b"KEZEKLGR", 1, 0, count, 0)
            expected += hashlib.sha256(expected).digest()
            for path in paths:
                block = struct.pack("<I", len(responses[path][2])) + responses[path][2]
                expected += block + hashlib.sha256(expected[-32:] + block).digest()
            self.assertEqual(self.out.read_bytes(), expected)
            self.out.unlink()

    def test_a_file_that_appears_meanwhile_or_exists_is_not_replaced(self):
        def create(request):
            self.out.write_bytes(EARLIER)
            return request.forward()
        self.proxy.faults[MIDDLE] = create
        for sends_requests in True, False:
            self.proxy.paths.clear()
            code, output = self.fetch()
            self.assertIn("already exists", output)
            self.assertEqual((code, bool(self.proxy.paths)), (2, sends_requests))
            self.assertEqual([path.read_bytes() for path in self.out.parent.iterdir()], [EARLIER])

    def test_a_large_ledger_has_nested_paths(self):
        for count, name in (256001, "x001/000.p/1"), (256 * 1002004, "x001/x002/003"):
            self.proxy.faults = {STAFF: ending_at(count), f"/tile/entries/{name}": in_turn((400, {}, b""))}
            self.assert_fails(f"entries/{name} responded")

    @unittest.skipIf(nginx.NGINX is None, "nginx is not installed")
    def test_https_needs_a_trusted_certificate_and_bundles_leave_the_allowance_of_families(self):
        """The families' zone allows 10 requests here, and a download makes 5 besides those for bundles."""
        _, port = nginx.start(self.town, (("rate=1000r/s", "rate=1r/m"), ("burst=40000", "burst=9")))
        url, trust = f"https://127.0.0.1:{port}", ["--ca-file", nginx.certificate(self.town)]
        self.assert_fails("is not trusted.*--ca-file", url=url)
        self.assert_fails("is not trusted", *trust, url=f"https://localhost:{port}")
        self.assert_fails("--ca-file must name", "--ca-file", __file__, url=url, code=2)
        self.assert_fetches(*trust, url=url)
        remaining = [subprocess.run(["curl", "-fs", "--noproxy", "*", "--cacert", trust[1], f"{url}/checkpoint"],
                                    capture_output=True, check=False).returncode for _ in range(2)]
        self.assertEqual(remaining, [0, 0])

    def test_a_wrong_address_is_refused_before_any_request(self):
        self.assert_fails("must begin with https", url=self.url.replace("127.0.0.1", "portal.localhost"), code=2)
        for url in (self.url[7:], f"{self.url}/ru/staff", f"{self.url}?a", self.url.replace("//", "//name@"),
                    "https://", self.url.replace("http", "ftp")):
            self.assert_fails("must be a portal's address", url=url, code=2)
        self.assertEqual(self.proxy.paths, [])

    def test_plain_http_does_not_go_to_a_proxy(self):
        self.assert_fetches(url=f"http://127.0.0.1:{self.town.port}",
                            variables={"http_proxy": self.url, "no_proxy": "none"})
        self.assertEqual(self.proxy.paths, [])

    def test_a_key_without_the_role_gets_the_command_that_admits_it(self):
        self.admit("local", "--territory", 1)
        self.assert_fails("administrator of all territories", who="local")
        key = ["--key", self.town.directory / "new.key"]
        output = self.assert_fails("/staff/allow#[0-9a-f]{64}-auditor-0-0", *key)
        self.town.kezek(*next(line for line in output.splitlines() if "kezek actor add" in line).split()[1:])
        self.assert_fetches(*key)

    def test_a_key_that_is_revoked_meanwhile_gets_no_file(self):
        key = self.admit("former")
        self.proxy.faults[MIDDLE] = in_turn(lambda: self.town.kezek("actor", "revoke", key))
        self.assert_fails("does not allow this key", who="former")

    def test_temporary_failures_are_retried(self):
        self.proxy.faults = {NOTE: in_turn((503, {}, b"")), "/tile/entries/000": in_turn((404, {}, b"")),
                             MIDDLE: in_turn((429, {}, b""), (200, {"Content-Length": 9}, b"cut"))}
        self.assertIn("retrying", self.assert_fetches())

    def test_a_gateway_that_is_behind_the_note_is_awaited(self):
        body = json.dumps({"cluster": self.town.nodes[1].cluster_id}).encode()
        self.proxy.faults[STAFF] = in_turn(None, (200, {"Kezek-Index": 300}, body))
        self.assertNotIn("warning", self.assert_fetches())

    def test_a_ledger_that_stays_shorter_than_the_note_is_saved_with_it(self):
        self.proxy.faults[STAFF] = ending_at(300)
        code, output = self.fetch("--timeout", "1")
        self.assertEqual(code, 0, output)
        note_size, count = struct.unpack_from("<IQ", self.out.read_bytes(), 12)
        note = self.out.read_bytes()[32:32 + note_size].decode().splitlines()
        self.assertEqual(count, 300)
        self.assertIn(f"warning: the witnessed note covers {note[1]} entries", output)

    def test_a_wrong_clock_is_corrected_from_the_response(self):
        tomorrow = time.time() + 86400

        def refuse_other_times(request):
            payload = json.loads(base64.urlsafe_b64decode(request.headers["Authorization"].split(".")[1] + "=="))
            if payload["iat"] < tomorrow - 300:
                return 401, {"Date": email.utils.formatdate(tomorrow, usegmt=True)}, b""
            return 200, {}, b'{"origin":null}'
        self.proxy.faults["/api/v1/witnesses"] = refuse_other_times
        self.assertIn("no witnesses", self.assert_fetches())

    def test_a_lasting_failure_is_named_and_leaves_no_file(self):
        for path, response, pattern in (
                (STAFF, (200, {}, b"<html>"), "not what a Kezek portal sends"),
                (STAFF, (302, {"Location": f"{self.url}/elsewhere"}, b""), "redirects to"),
                (STAFF, (401, {}, b""), "a proxy may change"),
                (STAFF, (400, {}, rb'{"detail":"\u001b[2J"}'), "status 400\n"),
                ("/api/v1/witnesses", (200, {}, b"<html>"), "not what a Kezek portal sends"),
                ("/api/v1/witnesses", (404, {}, b""), "not what a Kezek portal sends"),
                (NOTE, (404, {}, b""), "has witnesses, but"),
                (NOTE, (200, {}, b"<html>"), "has witnesses, but"),
                (NOTE, (503, {"Retry-After": 3600}, b'{"detail":"no note"}'), "no note; try again in 3600 seconds"),
                (MIDDLE, (200, {}, b"<html>"), "not what a Kezek portal sends"),
                (MIDDLE, (200, {}, bytes(256 * 4098 + 1)), "is larger than")):
            with self.subTest(path=path, pattern=pattern):
                self.proxy.faults = {path: in_turn(response, response)}
                self.assert_fails(pattern)

    def test_a_ledger_that_is_replaced_under_the_same_cluster_id_is_not_mixed(self):
        def alter(request):
            status, headers, body = request.forward()
            return status, headers, body[:-1] + bytes([body[-1] ^ 1])
        self.proxy.faults[MIDDLE] = in_turn(
            lambda: self.proxy.faults.update({path: alter for path in self.proxy.paths if ".p/" in path}))
        self.assert_fails("was replaced during the download")

    def test_a_failed_write_leaves_no_file(self):
        self.assert_fails("town.ledger.*File too large", restore_signals=False,
                          preexec_fn=lambda: resource.setrlimit(resource.RLIMIT_FSIZE, (30000, 30000)))
        self.assert_fails("missing/town.ledger", out=self.out.parent / "missing/town.ledger")

    def test_an_interruption_leaves_no_partial_file(self):
        self.proxy.faults[MIDDLE] = in_turn(lambda: self.process.terminate())
        self.assert_fails("was interrupted")


class Outages(FetchCase):
    def test_the_download_continues_after_a_restart_of_the_gateway(self):
        self.proxy.faults[MIDDLE] = in_turn(self.town.kill_gateway, self.town.start_gateway)
        self.assert_fetches()

    def test_a_hung_gateway_ends_the_download(self):
        gateway = self.town.processes["gateway"]
        self.addCleanup(gateway.send_signal, signal.SIGCONT)
        self.proxy.faults[MIDDLE] = in_turn(lambda: gateway.send_signal(signal.SIGSTOP))
        self.assert_fails("cannot get .*longer --timeout", "--timeout", "2")

    def test_a_gateway_that_stays_behind_ends_the_download(self):
        self.proxy.faults[MIDDLE] = lambda _: (404, {}, b"")
        self.assert_fails("does not have entry 512 yet; try again later", "--timeout", "3")

    def test_retry_after_leaves_room_for_only_one_more_request(self):
        self.proxy.faults[MIDDLE] = lambda _: (429, {"Retry-After": 3}, b"")
        self.assert_fails("status 429; try again later", "--timeout", "3")
        self.assertEqual(self.proxy.paths.count(MIDDLE), 2)

    def test_a_restore_ends_the_download(self):
        town, node = self.town, self.town.nodes[1]

        def restore():
            town.stop("gateway")
            node.stop()
            node.cluster_id = secrets.token_hex(16)
            subprocess.run([portal.KEZEK, "snapshot", "restore", node.directory.rename(town.directory / "backup"),
                            "--data", node.directory, "--cluster-id", node.cluster_id, "--cluster", node.roster],
                           check=True, capture_output=True)
            for store in list(town.directory.glob("*/kezek/known")):
                shutil.rmtree(store)
            node.start().wait_ready()
            town.start_gateway()
            town.wait_for(lambda: node.cluster_id in str(town.get("/checkpoint")[1]))
        self.proxy.faults[MIDDLE] = in_turn(restore)
        self.assert_fails("was replaced during the download")
        self.assert_fetches()


if __name__ == "__main__":
    unittest.main(verbosity=2)
