# SPDX-License-Identifier: Apache-2.0
"""Tests the audit page's engine in a browser: test_engine.py BUILD chromium|firefox|webkit CLASS."""
import hashlib
import json
import pathlib
import select
import socket
import struct
import subprocess
import sys
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1]))

import audit  # noqa: E402
import driver  # noqa: E402
import signing  # noqa: E402
import unusual_signatures  # noqa: E402

REVIEW = ("review", "--data", "ledger")


class Engine(audit.Case):
    @classmethod
    def setUpClass(cls):
        cls.page = cls.enterClassContext(driver.BROWSERS[BROWSER](BUILD))

    def open(self, count=3, forged=()):
        """Opens a ledger with COUNT signed applications from entry 4 on. The entries FORGED have a wrong signature."""
        key = signing.Key("P-256")
        lines = [audit.MEMBERSHIP | {"cluster": signing.CLUSTER}, audit.TERRITORY,
                 {"index": 3, "time": audit.TERRITORY["time"], "type": "actor", "number": 1, "role": "administrator",
                  "territory": 0, "kindergarten": 0, "key_hash": key.hash}]
        for index in range(4, 4 + count):
            line = key.sign_entry(audit.application(index, index, actor=1))
            del line["result"]
            lines.append(line | ({"birth_year": 2022} if index in forged else {}))
        self.ledger = self.place / "town.ledger"
        self.import_any(lines, self.data)
        self.expect(0, "pack", "--data", self.data, "--out", self.ledger)
        self.page.open(ledger=self.ledger)

    def replace(self, name, script):
        """Replaces a function of the browser during this test. SCRIPT can call it as `original`."""
        self.page.evaluate(f"void ({name} = ((original) => Object.assign({script}, {{ original }}))({name}))")
        self.addCleanup(self.page.evaluate, f"void ({name} = {name}.original)")

    def assert_reviews_like_verify(self, code):
        native, outcome = self.expect(code, "verify", "--data", self.ledger, "--lang", "en"), self.page.run(*REVIEW)
        self.assertEqual((outcome.code, outcome.error), (code, native.error))
        self.assertEqual(self.page.run("statement", "--lang", "en").out, native.out)

    def assert_signatures_are_judged_natively(self):
        cases = {name: [part.hex() for part in parts] for name, *parts in unusual_signatures.cases()}
        native = subprocess.check_output([BUILD / "bin/kz_verify_signatures", *sum(cases.values(), [])]).split()
        answers = self.page.evaluate(f"window.driver.areValid({json.dumps(list(cases.values()))})")
        self.assertEqual(set(native), {b"0", b"1"})
        self.assertFalse([f"{name}: {answer}" for name, expected, answer in zip(cases, native, answers, strict=True)
                          if answer != int(expected)])

    def test_valid_signatures_are_accepted(self):
        self.open(300)
        self.assert_reviews_like_verify(0)

    def test_a_wrong_signature_that_is_found_after_the_replay_fails_the_review(self):
        self.open(300, forged=[303])
        self.replace("Worker.prototype.postMessage", """function (request) {
            window.replayed = new Promise((resolve) =>
                this.addEventListener("message", ({ data }) => data.type === "outcome" && resolve()));
            original.call(this, request); }""")
        self.replace("SubtleCrypto.prototype.verify",
                     "async function (...all) { await window.replayed; return original.apply(this, all); }")
        self.assert_reviews_like_verify(7)

    def test_the_first_of_many_wrong_signatures_is_named(self):
        count = 400 if BROWSER == "chromium" else 9000  # The long suite exceeds what one round collects.
        self.open(count, forged=range(10, count))
        self.assert_reviews_like_verify(7)

    def test_unusual_signatures_are_judged_as_by_the_native_programs(self):
        self.assert_signatures_are_judged_natively()

    def test_a_browser_without_ed25519_judges_them_alike(self):
        self.replace("SubtleCrypto.prototype.importKey", """function (...all) {
            return all[2] === "Ed25519" ? Promise.reject(new Error("unknown")) : original.apply(this, all); }""")
        self.assert_signatures_are_judged_natively()

    def test_a_browser_without_p256_gives_no_verdict(self):
        self.open()
        self.replace("SubtleCrypto.prototype.importKey", "() => Promise.reject(new Error('unknown'))")
        self.assertEqual(self.page.run(*REVIEW).reason, "old_browser")

    def test_an_unknown_territory_has_no_clean_list_of_findings(self):
        self.open()
        self.page.run(*REVIEW)
        outcome = self.page.run("findings", "-o", "json", "--territory", 33)
        self.assertEqual((outcome.code, outcome.out), (4, ""))

    def test_nothing_is_released_if_signatures_cannot_be_verified(self):
        self.open()
        self.replace("SubtleCrypto.prototype.verify", "() => Promise.reject(new Error('broken'))")
        self.assertEqual(self.page.run(*REVIEW).reason, "crashed")
        self.assertEqual(self.page.run("statement", "--lang", "en").reason, "crashed")

    def test_nothing_is_released_if_each_round_finds_another_wrong_signature(self):
        self.open(20)
        self.replace("SubtleCrypto.prototype.verify", "((count) => async () => ++count % 13 > 0)(0)")
        self.assertIn("after 8 rounds", self.page.run(*REVIEW).error)
        self.assertEqual(self.page.run("statement", "--lang", "en").reason, "crashed")

    def test_later_commands_see_the_bytes_that_were_verified(self):
        self.open()
        expected = self.expect(0, "journal", "--data", self.ledger).out
        self.page.run(*REVIEW)
        self.ledger.write_bytes(b"changed")
        self.assertEqual(self.page.run("journal", "--data", "ledger").out, expected)
        self.assertEqual(self.page.run("findings", "--lang", "en", "-o", "json").code, 0)

    def replays(self, *arguments):
        """Returns whether a command reports the progress of a replay."""
        return self.page.evaluate(f"""(async (phases = []) => {{
            const onProgress = ({{ phase }}) => phases.push(phase);
            await window.driver.engine.run({json.dumps(arguments)}, {{ onProgress }});
            return phases.includes("replaying"); }})()""")

    def assert_prints_like_native(self, *words):
        native = subprocess.run([audit.PROGRAM, *map(str, words), "--data", self.ledger], capture_output=True)
        outcome = self.page.run(*words, "--data", "ledger")
        self.assertEqual((outcome.code, outcome.out), (native.returncode, native.stdout.decode()), words)

    def test_only_the_first_history_replays_the_ledger(self):
        self.open(20)
        self.assertTrue(self.replays("explain", "10", "--data", "ledger", "--to", "12"))
        self.assertEqual(self.page.run(*REVIEW).code, 0)
        self.assert_prints_like_native("table")
        self.assertFalse(self.replays("explain", "20", "--data", "ledger"))

    def test_no_command_changes_what_a_later_one_prints(self):
        self.open(20)
        for words in 2 * ["explain 10 --to 12 --lang kk", "journal --lang ru", "explain 23 --by day", "explain 3",
                          "table --at 9", "explain 99", "explain 4 --lang ru", "table", "explain 5 --passed-by 4"]:
            self.assert_prints_like_native(*words.split())

    def test_a_history_comes_from_the_file_that_was_chosen_last(self):
        self.open(20)
        self.assertEqual(self.page.run("explain", 20, "--data", "ledger").code, 0)
        self.ledger.unlink()
        self.data = self.place / "shorter"
        self.open(3)
        self.assertEqual(self.page.run("explain", 20, "--data", "ledger").code, 4)
        self.assert_prints_like_native("explain", 6)

    def test_closing_rejects_the_running_and_the_queued_commands(self):
        self.open()
        self.replace("SubtleCrypto.prototype.verify", "async () => !window.driver.engine.close()")
        outcomes = self.page.evaluate(f"Promise.all([1, 2].map(() => window.driver.run({json.dumps(REVIEW)})))")
        self.assertEqual([outcome.get("reason") for outcome in outcomes], ["closed"] * 2)

    def test_only_a_ledger_beyond_a_limit_is_too_large(self):
        for count, size, is_intact, expected in [(4_000_000, 64, True, "truncated"), (4_000_001, 64, True, "too_large"),
                                                 (4_000_002, 64, False, "damaged"), (1, 2**30 + 1, True, "too_large")]:
            header, path = b"KEZEKLGR" + struct.pack("<IIQQ", 1, 0, count, 0), self.place / str(count)
            with path.open("wb") as file:
                file.write(header + hashlib.sha256(header * is_intact).digest())
                file.truncate(size)
            self.page.open(ledger=path)
            outcome = self.page.run(*REVIEW)
            self.assertEqual(outcome.reason or json.loads(outcome.out)["problem"], expected)

    def test_a_removed_file_is_unreadable(self):
        self.open()
        self.page.evaluate("window.driver.engine.files.ledger.size")
        self.ledger.unlink()
        self.assertEqual(self.page.run(*REVIEW).reason, "unreadable")

    def test_neither_the_page_nor_a_worker_can_connect(self):
        with socket.create_server(("127.0.0.1", 0)) as server:
            self.page.evaluate(f"window.driver.connect('http://127.0.0.1:{server.getsockname()[1]}/')")
            self.assertEqual(select.select([server], [], [], 0)[0], [])


class LimitedMemory(audit.Case):
    """Only Chromium has an option that limits the memory of WebAssembly."""

    def test_a_lack_of_memory_is_not_a_verdict(self):
        ledger = self.place / "town.ledger"
        applications = [audit.application(index, index) for index in range(3, 400_000)]
        self.import_text(0, audit.lines_of(audit.MEMBERSHIP, audit.TERRITORY, *applications))
        self.expect(0, "pack", "--data", self.data, "--out", ledger)
        for mebibytes, expected in (4, "out_of_memory"), (48, "out_of_memory"), (512, 0):
            limit = f"--js-flags=--wasm-max-mem-pages={mebibytes * 16}"
            with self.subTest(mebibytes=mebibytes), driver.chromium(BUILD, limit) as page:
                page.open(ledger=ledger)
                outcome = page.run(*REVIEW)
                self.assertEqual(outcome.reason or outcome.code, expected, outcome.error)
                self.assertEqual(page.run("statement", "--lang", "en").code, outcome.code)


if __name__ == "__main__":
    BUILD, BROWSER = pathlib.Path(sys.argv.pop(1)), sys.argv.pop(1)
    audit.PROGRAM = BUILD / "bin/kezek-audit"
    unittest.main()
