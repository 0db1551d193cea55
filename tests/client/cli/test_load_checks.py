#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""What `kezek load` finds before it sends a line, and how remembered refusals are explained, with a real node."""
import io
import json
import subprocess
import unittest
import zipfile

from cli_case import KEZEK, LiveCase, nobody, run

HINT = "give it a new request id"


def line(request: int, **fields: object) -> str:
    return json.dumps({"request": f"{request:032x}"} | fields) + "\n"


def child(number: int, territory: int = 3) -> str:
    return line(number, type="application", territory=territory, birth_year=2021, kind="ordinary", category="general",
                child=f"{number:032x}")


def vacancy(request: int, places: int = 1, kindergarten: int = 7) -> str:
    return line(request, type="vacancy", kindergarten=kindergarten, birth_year=2021, kind="ordinary", places=places)


def kindergarten(request: int, number: int, territory: int = 3) -> str:
    return line(request, type="kindergarten", kindergarten=number, territory=territory, name="Балапан", open=True)


def territory(request: int, number: int, offset: int = 300) -> str:
    return line(request, type="territory", territory=number, name="Тараз", utc_offset_minutes=offset)


class LoadChecks(LiveCase):
    def load(self, content: str | bytes, *options: str, code: int = 0) -> str:
        path = self.nodes.directory / "lines.jsonl"
        path.write_bytes(content.encode() if isinstance(content, str) else content)
        done = self.kezek("load", str(path), *options, code=code)
        return done.stderr + done.stdout

    def results(self, text: str, *options: str, code: int = 1) -> list[str]:
        """Returns each line's result, with "held" for one that is not in the ledger."""
        printed = [json.loads(row) for row in self.load(text, "-o", "jsonl", *options, code=code).splitlines()
                   if row.startswith('{"')]
        return [row["result"] if "index" in row else "held" for row in printed]

    def test_only_lines_that_name_something_missing_are_held_back_however_they_are_passed(self) -> None:
        path = self.nodes.directory / "passed.jsonl"
        commands = {10: '"$0" load "$@"', 20: '"$0" load - "${@:2}" <"$1"', 30: 'cat "$1" | "$0" load - "${@:2}"'}
        for number, command in commands.items():
            text = child(number) + child(number + 1, number) + child(number + 2) + vacancy(number + 3, 1, number)
            path.write_text(text)
            done = subprocess.run(["bash", "-c", command, KEZEK, path, "-o", "json", "--endpoints", self.node.address],
                                  capture_output=True, text=True)
            printed = [json.loads(row) for row in done.stdout.splitlines()]
            self.assertEqual([(int(row["request"], 16) - number, row["result"]) for row in printed],
                             [*enumerate(["ok", "unknown_territory", "ok", "unknown_kindergarten"])])
            self.assertRegex(done.stderr, f":2: unknown_territory: there is no territory {number},.*\n.*:4: unknown_k")
            self.assertNotIn(HINT, done.stderr)
            self.assertEqual(done.returncode, 1)
            creation = territory(number + 4, number) + kindergarten(number + 5, number, number)
            self.assertEqual(self.results(text + creation), ["ok", "held", "ok", "held", "ok", "ok"])
            self.assertIn("4 commands, 4 ok (2 of them repeated", self.load(text))
        self.assertIn("no kindergarten 8,", self.load(line(4, type="wish", application=1, first=10, second=8), code=1))

    def test_a_line_is_held_back_if_its_creation_fails(self) -> None:
        self.load(child(1))
        lines = [(territory(2, 4), "ok"), (child(3, 4), "ok"),
                 (territory(4, 5, offset=9999), "invalid"), (child(5, 5), "held"),
                 (kindergarten(6, 7, territory=5), "held"), (vacancy(7), "held"),
                 (kindergarten(1, 7), "held"), (vacancy(8), "held"),  # A conflict has no entry either.
                 (child(9), "ok"), (kindergarten(9, 7), "held"), (vacancy(10), "held"),
                 (kindergarten(11, 7), "ok"), (vacancy(12), "ok"),
                 (kindergarten(13, 7, territory=5), "held"), (vacancy(14), "ok")]
        self.assertEqual(self.results("".join(text for text, _ in lines)), [result for _, result in lines])

    def test_a_line_is_held_back_if_the_key_may_not_create_what_it_needs(self) -> None:
        self.add_territory(4)
        own = self.kezek("key", "show").stdout.split()[-1]
        self.kezek("actor", "add", "--role", "administrator", "--key-hash", own)
        self.load(line(1, type="actor", number=9, role="administrator", territory=3, key_hash=own))
        text = kindergarten(2, 6) + vacancy(3, 1, 6) + kindergarten(4, 7, territory=4) + vacancy(5)
        self.assertEqual(self.results(text, "--actor", "9"), ["ok", "ok", "not_allowed", "held"])

    def test_a_slow_pipe_sees_what_is_created_in_the_meantime(self) -> None:
        with subprocess.Popen([KEZEK, "load", "-", "--endpoints", self.node.address], stdin=subprocess.PIPE,
                              stdout=subprocess.PIPE, stderr=subprocess.PIPE, text=True) as load:
            print(kindergarten(1, 7, territory=4), end="", file=load.stdin, flush=True)
            self.assertIn(":1: unknown_territory", load.stderr.readline())
            self.add_territory(4)
            self.assertIn("2 commands, 1 ok, 1 unknown_t", load.communicate(kindergarten(1, 7, territory=4))[0])

    def test_no_child_overtakes_one_that_was_held_back(self) -> None:
        text = child(1, 4) + territory(2, 4) + child(3, 4) + child(4) + kindergarten(5, 7, territory=4)
        self.assertEqual(self.results(text), ["held", "ok", "held", "ok", "ok"])
        self.assertEqual(self.results(text, code=0), ["ok"] * 5)
        self.assertIn(":3: unknown_territory: there was no territory 5 at line 1,",
                      self.load(child(6, 5) + territory(7, 5) + child(8, 5), code=1))

    def test_a_remembered_refusal_names_its_remedy(self):
        self.assertIn(HINT, self.load(line(1, type="withdraw", application=999), code=1))
        single = ("kindergarten", "set", "7", "--name", "Балапан", "--open", "true", "--request", "ab" * 16)
        self.assertNotIn("used before", self.kezek(*single, "--territory", "4", code=4).stderr)
        self.add_territory(4)
        said = self.load(line(1, type="withdraw", application=999), code=1)
        self.assertRegex(said, f":1: unknown_application: refused earlier.*\n.*{HINT}\n.*repeated: 1 refused earlier")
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
