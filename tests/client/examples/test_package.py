#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Tests the Python package in client/python: against faulty servers, openapi.json, a sandbox, and pip."""
import base64
import json
import os
import pathlib
import shutil
import subprocess
import tempfile
import threading
import tomllib
import unittest
import unittest.mock

from cryptography.hazmat.primitives import serialization
from cryptography.hazmat.primitives.asymmetric import ec, ed25519

from local_server import LocalServer, Reply, forward
from sandbox import BUILD, ROOT, Sandbox, cluster, iin, output_of, run

import kezek
from kezek import records

OPENAPI = json.loads((ROOT / "client/services/gateway/openapi.json").read_text())
SCHEMAS = OPENAPI["components"]["schemas"]
JSON, HTML = {"Content-Type": "application/json"}, {"Content-Type": "text/html"}
OK = Reply(200, JSON, b"{}")


def problem(status, kind, **headers):
    body = json.dumps({"type": kind, "title": "A title.", "status": status}).encode()
    return Reply(status, {"Content-Type": "application/problem+json", **headers}, body)


class Case(unittest.TestCase):
    def setUp(self):
        self.home = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.key = kezek.Key(self.save(ed25519.Ed25519PrivateKey.from_private_bytes(bytes(range(32)))))

    def save(self, key, encryption=serialization.NoEncryption()):
        path = self.home / "key"
        path.write_bytes(key.private_bytes(serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, encryption))
        return path


class Faults(Case):
    def setUp(self):
        super().setUp()
        self.sleep = self.enterContext(unittest.mock.patch("time.sleep"))

    def serve(self, *replies, **options):
        remaining = iter(replies)
        self.server = self.enterContext(LocalServer(lambda _: next(remaining)))
        return kezek.Partner(self.server.url, self.key, **options)

    def write(self, client):
        return client.post("applications", 5, "ready", body={}, request_id="ab" * 16, code="1" * 40)

    def test_a_write_is_repeated_with_its_request_id_until_the_outcome_is_final(self):
        replies = (None, Reply(502, HTML, b"<h1>Bad Gateway</h1>"), problem(503, "busy", **{"Retry-After": "7"}),
                   Reply(429, HTML | {"Retry-After": "Fri, 08 Jan 2027 18:00:00 GMT"}, b""), problem(504, "unknown"),
                   problem(401, "unauthorized", **{"Kezek-As-Of": "2027-01-08T18:00:00+05:00"}),
                   Reply(200, JSON | {"Content-Length": "100"}, b'{"ind'), problem(409, "wrong_state"))
        with self.assertRaises(kezek.Refused) as caught:
            self.write(self.serve(*replies))
        self.assertEqual((caught.exception.type, caught.exception.title), ("wrong_state", "A title."))
        self.assertEqual([request.headers["Idempotency-Key"] for request in self.server.requests], ["ab" * 16] * 8)
        self.assertEqual([int(call.args[0]) for call in self.sleep.call_args_list], [1, 1, 7, 1, 1, 1, 1])

    def test_a_long_rate_limit_is_not_waited_for(self):
        with self.assertRaises(kezek.RateLimited) as caught:
            self.write(self.serve(problem(429, "too_many", **{"Retry-After": "3600"})))
        self.assertEqual((caught.exception.retry_after_s, self.sleep.call_count), (3600, 0))

    def test_a_hung_gateway_is_unavailable(self):
        released = threading.Event()
        server = self.enterContext(LocalServer(lambda _: released.wait() and None))
        self.addCleanup(released.set)
        with self.assertRaisesRegex(kezek.Unavailable, "no response from http://127.0.0.1:.*timed out"):
            self.write(kezek.Partner(server.url, self.key, timeout_s=0.05, patience_s=0))

    def test_a_redirect_is_not_followed(self):
        other = self.enterContext(LocalServer(lambda _: OK))
        for status in 301, 302, 307:
            with self.assertRaisesRegex(kezek.SetupError, f"redirects to {other.url}"):
                self.serve(Reply(status, {"Location": other.url}, b"")).get("applications", 5, code="1" * 40)
        self.assertEqual(other.requests, [])

    def test_the_response_of_another_site_is_neither_a_success_nor_a_refusal(self):
        for reply in Reply(200, HTML, b"<p>"), Reply(403, HTML, b"<p>"), Reply(404, JSON, b"[]"), Reply(200, JSON, b""):
            with self.assertRaisesRegex(kezek.SetupError, "unlike a gateway"):
                self.write(self.serve(reply))

    def test_arguments_stay_text(self):
        client = self.serve(OK)
        client.get("applications", "5/withdraw?a#ә", query={"text": "a&b=c d", "absent": None}, code="12 3\r\nX: ә")
        request, = self.server.requests
        self.assertEqual(request.path, "/api/v1/applications/5%2Fwithdraw%3Fa%23%D3%99?text=a%26b%3Dc%20d")
        self.assertEqual(request.headers["Authorization"], "Receipt 123X%3A%D3%99")
        self.assertRaises(ValueError, client.get, "applications", "..", "staff")
        self.assertRaisesRegex(ValueError, "request_id", client.post, "applications", body={}, request_id="7")

    def test_it_sends_the_last_index_and_lowers_it_after_a_restore(self):
        client = self.serve(*(Reply(200, JSON | {"Kezek-Index": index}, b"{}") for index in ("9", "12", "4")), OK,
                            Reply(200, JSON | {"Kezek-As-Of": "then"}, b'{"changes": [], "next": "1", "more": false}'))
        self.assertEqual([client.get("config").index for _ in range(4)], [9, 12, 4, None])
        self.assertEqual(client.territory_changes(1, None).as_of, "then")
        self.assertEqual([each.headers.get("Kezek-Index") for each in self.server.requests],
                         [None, "9", "12", "4", "4"])

    def test_a_wrong_key_file_or_url_is_named(self):
        self.assertRaisesRegex(kezek.SetupError, "cannot read the key file .*gone", kezek.Key, self.home / "gone")
        self.assertRaisesRegex(kezek.SetupError, "test_package.py is not", kezek.Key, __file__)
        for arguments in ([ec.generate_private_key(ec.SECP384R1())],
                          [ed25519.Ed25519PrivateKey.generate(), serialization.BestAvailableEncryption(b"password")]):
            self.assertRaisesRegex(kezek.SetupError, "unencrypted Ed25519 or P-256", kezek.Key, self.save(*arguments))
        for url in "", "127.0.0.1:1", "http://127.0.0.1:1/api/v1", "file:///":
            self.assertRaisesRegex(kezek.SetupError, "must be like https://HOST", kezek.Partner, url, self.key)
        self.assertRaisesRegex(TypeError, "must be a kezek.Key", kezek.Partner, "http://127.0.0.1:1", "company.key")


class Specification(Case):
    CLUSTER, REQUEST, CLOCK = "9f1c27d05ab84e3396107be2d41f08ac", "1c2b943b0c4f27619862f0e41aae5c82", 1795497123000
    VECTORS = {
        "vacancies": ("vacancy", {"kindergarten": 12, "birth_year": 2022, "kind": "ordinary", "places": 3}),
        "retractions": ("retract", {"kindergarten": 12, "birth_year": 2021, "kind": "correctional", "places": 1}),
        "applications/{n}/enrol": ("enrol", {"application": 96012})}

    def example(self, path):
        body = OPENAPI["paths"][f"/api/v1/{path}"]["post"]["requestBody"]["content"]["application/json"]["example"]
        return {name: body[name] for name in ("record", "key", "signature")}

    def test_the_package_produces_the_vectors_of_the_records(self):
        for value in self.CLUSTER, self.REQUEST, self.CLOCK:
            self.assertIn(f" {value}", SCHEMAS["KindergartenRecord"]["description"])
        for path, (kind, values) in self.VECTORS.items():
            fields = (records.enrol_fields if kind == "enrol" else records.places_fields)(**values)
            signed = records.sign(self.key, records.EntryType[kind.upper()], fields, cluster=self.CLUSTER,
                                  clock_ms=self.CLOCK, request_id=self.REQUEST, actor=41)
            self.assertEqual(signed, self.example(path))

    def test_the_audit_accepts_the_vectors_signatures_for_its_own_encoding(self):
        def audit(path, kind, values):
            signed = self.example(path)
            entries = [{"type": "membership", "cluster": self.CLUSTER},
                       {"type": "actor", "number": 41, "role": "administrator", "territory": 0, "kindergarten": 0,
                        "key_hash": self.key.hash},
                       {"type": kind, **values, "request": self.REQUEST, "actor": 41, "signed_at": self.CLOCK,
                        "key": signed["key"], "signature": signed["signature"]}]
            lines = (json.dumps({"index": i, "time": self.CLOCK, **entry}) for i, entry in enumerate(entries, 1))
            (self.home / "ledger.jsonl").write_text("\n".join(lines) + "\n")
            data = self.home / kezek.new_request_id()
            return run(BUILD / "bin/kezek-audit", "import", "--from", self.home / "ledger.jsonl", "--data", data)

        for path, (kind, values) in self.VECTORS.items():
            done = audit(path, kind, values)
            self.assertEqual(done.returncode, 0, done.stderr)
        self.assertIn("signature does not match", audit("applications/{n}/enrol", "enrol", {"application": 1}).stderr)

    def test_the_family_code_and_the_feed_are_as_specified(self):
        code, secret_hash = kezek.FamilyCode.from_secret(bytes(range(16)))
        self.assertIn(f"have the code {code} and the `secret_hash` {secret_hash}.",
                      OPENAPI["components"]["securitySchemes"]["receipt"]["description"])
        self.assertEqual(list(kezek.Change.__annotations__), SCHEMAS["FeedRow"]["required"])

    def test_the_version_is_that_of_the_project(self):
        version = tomllib.loads((ROOT / "client/python/pyproject.toml").read_text())["project"]["version"]
        self.assertIn(f"project(kezek VERSION {version} ", (ROOT / "CMakeLists.txt").read_text())


class Gateway(Case):
    def setUp(self):
        super().setUp()
        self.town = self.enterContext(Sandbox())
        self.url = self.town.environment["KEZEK_PORTAL"]

    def grant(self, key, *role):
        self.town.kezek("actor", "add", "--key-hash", key.hash, "--role", *role)
        self.town.wait_for_gateway(self.town.kezek("endpoint", "status")[0]["applied_index"])

    def test_a_partner_and_a_head_take_a_child_to_its_place(self):
        partner, (code, secret_hash) = kezek.Partner(self.url, self.key, language="en"), kezek.new_family_code()
        child = {"territory": 1, "birth_year": 2021, "kind": "ordinary", "iin": iin(1), "secret_hash": secret_hash}
        with self.assertRaisesRegex(kezek.SetupError, f"--role portal --key-hash {self.key.hash}"):
            partner.post("applications", body=child, request_id=kezek.new_request_id())
        self.grant(self.key, "portal", "--territory", 1)
        cursor = partner.territory_changes(1, None).next
        for client, words in ((kezek.Staff(self.url, self.key), "may not read this feed"),
                              (kezek.Partner(self.url.replace("http:", "https:"), self.key), "does not use TLS")):
            self.assertRaisesRegex(kezek.SetupError, words, client.territory_changes, 1, None)
        with self.assertWarnsRegex(UserWarning, "wishes"):
            entered = partner.post("applications", body=child | {"wishes": []}, request_id=kezek.new_request_id())
        number = entered.json["application"]
        self.assertEqual([row["application"] for row in partner.territory_changes(1, cursor).changes], [number])
        self.assertIn(str(number).encode(), partner.get("queues", 1, 2021, "ordinary", query={"as": "csv"}).content)
        with self.assertRaisesRegex(kezek.Refused, "401 unauthorized"):
            partner.get("applications", number, code="not a code")

        head = self.check_head_of_two_sections()
        self.town.command("next-day")
        cluster.wait_for(lambda: partner.get("applications", number).json["state"] == "called", what="the call")
        claim = partner.post("applications", number, "claim", body={"kindergartens": [3]}, request_id="ab" * 16,
                             code=code)
        self.assertEqual((entered.entry, claim.entry), (number, partner.get("requests", "ab" * 16).json["index"]))
        seen = {"state": "called", "category": "general", "birth_year": 2021, "kind": "ordinary"}
        with self.assertRaises(kezek.Refused) as caught:
            head.enrol(3, number, iin=iin(1), seen=seen, request_id=kezek.new_request_id())
        self.assertEqual(caught.exception.problem["now"]["state"], "referred")
        head.enrol(3, number, iin=iin(1), seen=seen | {"state": "referred"}, request_id=kezek.new_request_id())
        page = head.kindergarten_changes(3, "0")
        self.assertEqual([row["state"] for row in page.changes], ["referred", "enrolled"])

        self.town.command("restore", claim.entry)
        with self.assertRaises(kezek.StartAgain) as caught:
            head.kindergarten_changes(3, page.next)
        self.assertEqual(caught.exception.kept, claim.entry)

    def check_head_of_two_sections(self):
        """Its key is a P-256 key, and the response to its first report is lost."""
        def lose_first_response(request):
            reply = forward(request, self.town.port)
            return None if [each.method for each in proxy.requests] == ["GET", "POST"] else reply

        key = kezek.Key(self.save(ec.generate_private_key(ec.SECP256R1())))
        for kindergarten in 2, 3:
            self.grant(key, "kindergarten", "--territory", 1, "--kindergarten", kindergarten)
        proxy = self.enterContext(LocalServer(lose_first_response))
        head = kezek.Staff(proxy.url, key)
        head.report_places(3, 2021, "ordinary", 3, request_id=kezek.new_request_id())
        first, second = (json.loads(each.body)["record"] for each in proxy.requests if each.method == "POST")
        self.assertNotEqual(base64.b64decode(first)[4:12], base64.b64decode(second)[4:12])  # These are the times.
        own = head.retract_places(3, 2021, "ordinary", 2, request_id="123e4567-e89b-42d3-a456-426614174000").json
        self.assertEqual([places["free"] for places in own["places"]], [1])
        with self.assertRaisesRegex(kezek.SetupError, "not that of a head of kindergarten 1"):
            head.report_places(1, 2021, "ordinary", 1, request_id=kezek.new_request_id())
        with self.assertRaisesRegex(ValueError, "birth_year must be"):
            head.report_places(3, 2**16 + 2021, "ordinary", 1, request_id=kezek.new_request_id())
        return head


class Installation(Case):
    """pip uses only Debian's setuptools, wheel and cryptography."""

    def python(self, *words):
        environment = {name: value for name, value in os.environ.items() if not name.startswith(("PIP_", "PYTHON"))}
        return output_of(self.home / "venv/bin/python", *words, cwd=self.home, env=environment)

    def install(self, requirement):
        subprocess.run(["/usr/bin/python3", "-m", "venv", "--clear", "--without-pip", "--system-site-packages",
                        self.home / "venv"], check=True)
        self.python("-m", "pip", "install", "--no-index", "--no-build-isolation", "--no-cache-dir", requirement)
        path = self.python("-c", "import kezek; print(kezek.__path__[0])").strip()
        self.assertTrue(path.startswith(str(self.home / "venv")) and pathlib.Path(path, "py.typed").exists())

    def test_pip_installs_it_from_git_and_from_a_wheel(self):
        repository = self.home / "repository"
        shutil.copytree(ROOT / "client/python", repository / "client/python")
        output_of("sh", "-c", "git init && git add . && git -c user.name=a -c user.email=a commit -m a", cwd=repository)
        self.install(f"git+file://{repository}#subdirectory=client/python")
        self.python("-m", "pip", "wheel", "--no-index", "--no-build-isolation", "--no-deps", "--no-cache-dir",
                    repository / "client/python")
        self.install(*self.home.glob("kezek-*-py3-none-any.whl"))


if __name__ == "__main__":
    unittest.main(verbosity=2)
