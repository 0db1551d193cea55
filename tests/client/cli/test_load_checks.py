#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What `kezek load` finds before it sends anything, and how remembered refusals are explained, with a real node."""
import io
import json
import unittest
import zipfile

from cli_case import LiveCase, nobody, run

HINT = "give it a new request id"


def line(request: int, **fields: object) -> str:
    return json.dumps({"request": f"{request:032x}"} | fields) + "\n"


def child(number: int, territory: int = 3) -> str:
    return line(number, type="application", territory=territory, birth_year=2021, kind="ordinary", category="general",
                child=f"{number:032x}")


def vacancy(request: int, places: int = 1) -> str:
    return line(request, type="vacancy", kindergarten=7, birth_year=2021, kind="ordinary", places=places)


class LoadChecks(LiveCase):
    def load(self, content: str | bytes, *options: str, code: int = 0) -> str:
        path = self.nodes.directory / "lines.jsonl"
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        done = self.kezek("load", str(path), *options, code=code)
        return done.stderr + done.stdout

    def test_a_missing_territory_or_kindergarten_uses_up_no_request_id(self):
        text = child(1) + child(2, 4) + vacancy(3)
        said = self.load(text + line(4, type="wish", application=1, first=7, second=8), code=1)
        self.assertRegex(said, ":2: there is no territory 4;.*\n.*:3: there is no kindergarten 7;.*\n.*:4: .*garten 8;")
        creation = (line(5, type="territory", territory=4, name="Тараз", utc_offset_minutes=300)
                    + line(6, type="kindergarten", kindergarten=7, territory=4, name="Балапан", open=True))
        self.assertIn(":2: there is no territory 4", self.load(text + creation, code=1))
        self.assertIn("5 commands, 5 ok, in", self.load(creation + text))
        self.assertIn("(3 of them repeated: they were there already)", self.load(text))

    def test_a_remembered_refusal_names_its_remedy(self):
        self.assertIn(HINT, self.kezek("load", "-", stdin=child(1, 4), code=1).stderr)
        single = ("kindergarten", "set", "7", "--name", "Балапан", "--open", "true", "--request", "ab" * 16)
        self.assertNotIn("used before", self.kezek(*single, "--territory", "4", code=4).stderr)
        self.add_territory(4)
        said = self.load(child(1, 4), code=1)
        self.assertRegex(said, f":1: unknown_territory: refused earlier.*\n.*{HINT}\n.*repeated: 1 refused earlier")
        self.assertRegex(self.load(child(1), code=1), f":1: conflict: .*\n.*{HINT}")
        self.assertIn(HINT, self.kezek(*single, "--territory", "4", code=4).stderr)
        self.assertIn(HINT, self.kezek(*single, "--territory", "3", code=5).stderr)
        self.assertIn(HINT, self.kezek("request", "ab" * 16).stderr)
        self.load(child(2, 4))
        self.assertEqual(self.kezek("request", f"{2:032x}").stderr, "")

    def test_a_dry_run_reports_every_wrong_line_and_writes_nothing(self):
        self.assertIn("1 commands read, none sent; the check passed\nnot checked: ", self.load(child(1), "--dry-run"))
        self.kezek("load", "-", "--dry-run", stdin=child(1))
        said = self.load(child(1) + "\n{\n" + child(2, 4) + vacancy(3, 0), "--dry-run", code=1)
        for expected in (":3: not JSON", ":4: there is no territory 4", ':5: "places" must be', "the check failed"):
            self.assertIn(expected, said)
        self.assertIn(":2: line 1 has the same request id", self.load(child(1) + vacancy(1, 1), "--dry-run", code=1))
        self.assertIn('{"commands":1,"passed":false}', self.load(child(1, 4), "--dry-run", "-o", "json", code=1))
        self.kezek("request", f"{1:032x}", code=4)
        done = run("load", "-", "--dry-run", "--timeout", "100ms", stdin=child(1), endpoints=nobody())
        self.assertEqual(done.returncode, 3)

    def test_a_key_that_may_not_query_leaves_the_decision_to_the_node(self):
        self.kezek("actor", "add", "--role", "administrator", "--key-hash", "ab" * 32)
        self.assertIn("1 commands, 1 not_allowed", self.load(child(1), code=1))
        self.assertIn("cannot check territory 3", self.load(child(1), "--dry-run", code=6))

    def test_a_spreadsheet_is_sent_to_the_portal(self):
        workbook = io.BytesIO()
        with zipfile.ZipFile(workbook, "w") as archive:
            archive.writestr("xl/workbook.xml", "<workbook/>")
        tables = [text.encode(encoding) for text in ("Очередь\r\n\r\nИИН;Дата\r\n", '"type","child"\n', "1\t2\n")
                  for encoding in ("utf-8", "utf-8-sig", "utf-16", "utf-16-be", "cp1251")]
        for content in (workbook.getvalue(), bytes.fromhex("d0cf11e0a1b11ae1") + bytes(300_000), *tables):
            self.assertIn("The queue in Excel", self.load(content, code=1))
        for content in (child(1).encode("utf-16"), "oops\n" + child(1), f"[\n{child(1)}]"):
            self.assertNotIn("The queue in Excel", self.load(content, code=1))


if __name__ == "__main__":
    unittest.main()
