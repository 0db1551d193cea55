# SPDX-License-Identifier: Apache-2.0
"""Invitations, and the transfer server and client over TLS on the loopback interface."""
import concurrent.futures
import dataclasses
import json
import random
import socketserver
import threading
import time
import unittest

import sandbox
from kezek_setup.base import paths
from kezek_setup.base.system import Failure
from kezek_setup.transfer import client, mailbox, server, ticket

CLUSTER_FILE = json.dumps({"cluster": "c1", "nodes": [{"key": "k1"}, {"key": "k2"}]})
FIRST, SECOND = "1" * 32, "2" * 32


class Invitations(unittest.TestCase):
    def test_an_invitation_survives_wrapping_and_capitals(self):
        for address in ("10.0.0.1:7005", "[2001:db8::1]:7005", "node1.example.kz:7005"):
            issued = ticket.Ticket(address, bytes(range(16)), b"c" * 16, b"k" * 16)
            text = str(issued)
            for typed in (text, text.upper(), f" '{text[:40]}\r\n  {text[40:]}' "):
                self.assertEqual(ticket.Ticket.parse(typed), issued)

    def test_a_mistyped_invitation_is_refused(self):
        draw = random.Random(1)
        text = str(ticket.Ticket("10.0.0.1:7005", *(draw.randbytes(16) for _ in range(3))))
        for _ in range(2000):
            at = draw.randrange(len(text))
            typed = text[:at] + draw.choice(["", *"abz2701/:.[]=ә\0"]) + text[at + draw.randrange(2):]
            if typed != text:
                with self.subTest(typed), self.assertRaisesRegex(Failure, "incomplete or mistyped"):
                    ticket.Ticket.parse(typed)

    def test_a_changed_parcel_is_refused(self):
        sealed = ticket.seal(b"s" * 16, {"key": "value"})
        self.assertEqual(ticket.unseal(b"s" * 16, sealed), {"key": "value"})
        for at in range(len(sealed)):
            for changed in (sealed[:at], sealed[:at] + bytes([sealed[at] ^ 1]) + sealed[at + 1:]):
                self.assertRaises(Failure, ticket.unseal, b"s" * 16, changed)


class Connection(socketserver.BaseRequestHandler):
    def handle(self):
        server.serve(self.request)


class Transfers(sandbox.Sandbox):
    def setUp(self):
        super().setUp()
        self.patch(server.signal, "alarm", lambda seconds: None)
        listener = self.enterContext(socketserver.ThreadingTCPServer(("127.0.0.1", 0), Connection))
        threading.Thread(target=listener.serve_forever, args=(0.01,)).start()
        self.addCleanup(listener.shutdown)
        self.ticket = ticket.Ticket(f"127.0.0.1:{listener.server_address[1]}", ticket.new_secret(),
                                    mailbox.certificate_digest(), ticket.cluster_digest(CLUSTER_FILE))
        self.name = mailbox.name_of(self.ticket.secret)
        self.offer(time.time() + 3600)

    def offer(self, expires):
        mailbox.put(self.ticket.secret, {"cluster_file": CLUSTER_FILE, "key": "private"}, expires)

    def client(self, machine=FIRST, **changes):
        return client.Client(dataclasses.replace(self.ticket, **changes), machine)

    def test_the_server_stores_no_secret_in_clear(self):
        self.assertEqual(self.client().fetch_parcel()["key"], "private")
        stored = b"".join(path.read_bytes() + path.parent.name.encode() for path in paths.MAILBOXES.glob("*/*"))
        for secret in ("private", self.ticket.secret.hex(), ticket.token_of(self.ticket.secret)):
            self.assertNotIn(secret.encode(), stored)

    def test_only_one_of_many_machines_gets_an_invitation(self):
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            results = [pool.submit(self.client(str(number) * 32).fetch_parcel) for number in range(4)]
        errors = [str(result.exception()) for result in results if result.exception()]
        self.assertEqual(["already been used" in error for error in errors], [True] * 3)

    def test_the_first_machine_may_continue_after_the_expiry_until_it_reports(self):
        self.client().fetch_parcel()
        self.offer(time.time() - 1)
        self.client().fetch_parcel()
        self.client().report()
        self.assertRaisesRegex(Failure, "already been used", self.client().fetch_parcel)
        self.assertEqual(mailbox.read_report(self.name).machine_id, FIRST)

    def test_an_expired_or_unknown_invitation_is_refused(self):
        self.assertRaisesRegex(Failure, "expired", self.client(secret=b"x" * 16).fetch_parcel)
        self.offer(time.time() - 1)
        self.assertRaisesRegex(Failure, "expired", self.client().fetch_parcel)

    def test_another_server_gets_no_token(self):
        self.assertRaisesRegex(Failure, "not the one that issued", self.client(certificate_digest=b"x").fetch_parcel)
        self.assertFalse(mailbox.is_claimed(self.name))

    def test_another_cluster_is_refused(self):
        self.assertRaisesRegex(Failure, "another cluster", self.client(cluster_digest=b"x").accept_invitation)

    def test_a_changed_attachment_does_not_replace_the_previous_copy(self):
        attachment = self.create(paths.MAILBOXES / self.name / "attachment", b"a" * 3_000_000)
        parcel, copy = {"attachment": client.describe_attachment(attachment)}, self.root / "copy"
        self.client().fetch_attachment(parcel, copy)
        for changed in (b"b" * 3_000_000, b"a" * 1000):
            attachment.write_bytes(changed)
            self.assertRaisesRegex(Failure, "incomplete", self.client().fetch_attachment, parcel, copy)
            self.assertEqual(copy.read_bytes(), b"a" * 3_000_000)

    def test_a_report_is_one_line_of_text(self):
        self.client().report("disk\r\nBcc: other \x1b[2Jfull" + "ә" * 9000)
        self.assertRegex(mailbox.read_report(self.name).problem, r"^disk Bcc: other \[2Jfullә+\W?$")
        self.assertRaisesRegex(Failure, "already been used", self.client(SECOND).report)

    def test_a_report_that_the_server_has_tampered_with_is_ignored(self):
        report = paths.MAILBOXES / self.name / "report"
        for content in (b"", b"[]", b"[" * 9000, b'{"machine": 1, "address": 2, "problem": 3}', b"\xff"):
            report.write_bytes(content)
            self.assertIsNone(mailbox.read_report(self.name))
        report.unlink()
        report.symlink_to(self.create(self.root / "other", '{"machine": "", "address": "", "problem": ""}'))
        self.assertIsNone(mailbox.read_report(self.name))


if __name__ == "__main__":
    unittest.main()
