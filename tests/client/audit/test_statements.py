# SPDX-License-Identifier: Apache-2.0
"""`verify` and `check` print their statements in the language of --lang: test_statements.py KEZEK-AUDIT"""

import pathlib
import re
import sys
import unittest

import audit
from desk_town import CLERK, PORTAL, DeskTown
from test_checkpoints import OTHER, second
from test_witnesses import COURT, PAPER, Witnessed


class Statements(Witnessed):
    def translated(self, code: int, *arguments: object) -> str:
        """Returns the Russian statement. Neither it nor the Kazakh one may have English outside the details."""
        for language in "kk", "ru":
            text = self.expect(code, *arguments, "--cluster-file", self.cluster_file, "--lang", language).out
            self.assertNotRegex(re.sub(r"`.*?`|\((англ|ағылш)\.\).*", "", text), r"(?m)(^| )[a-z]+[ :\n]")
        return text

    def test_a_verified_ledger_has_local_times(self) -> None:
        note = self.save(self.tree(PAPER, COURT))
        text = self.translated(0, "verify", "--data", self.data, "--witnessed", note)
        self.assertTrue(text.startswith("Копия проверена"), text)
        self.assertIn("\nпериод            с 2026-10-24 05:00 по 2026-10-24 18:00 UTC+05:00\n", text)
        self.assertIn("\nнаблюдатель       court.example: подписано 2026-10-24 19:00 UTC+05:00\n", text)
        self.assertEqual({len(row) for row in text.split("\n\n")[0].splitlines()[2:]}, {63})

    def test_only_a_translated_statement_without_witnesses_warns_of_a_rewrite(self) -> None:
        verify, warning = ("verify", "--data", self.data), "владелец серверов переписал журнал"
        self.assertNotIn(warning, self.translated(0, *verify, "--witnessed", self.save(self.tree(PAPER, COURT))))
        self.unpin()
        self.assertIn(warning, self.translated(0, *verify))
        self.assertNotIn("pins no witnesses", self.expect(0, *verify, "--cluster-file", self.cluster_file).out)

    def test_a_cluster_file_that_lacks_the_key_of_a_signer_is_reported(self) -> None:
        self.unpin()
        self.checkpoint(self.signers[:3])
        verify, warning = ("verify", "--data", self.build(self.lines)), "ключами, которых нет в файле серверов"
        self.assertNotIn(warning, self.translated(0, *verify))
        self.cluster_file.write_text(self.cluster_file.read_text().replace(self.signers[0].key.hex(), "ab" * 32))
        self.assertIn(warning, self.translated(0, *verify))

    def test_the_offset_is_the_latest_of_the_first_territory(self) -> None:
        for territory, offset in (1, -210), (2, 360):
            self.add(audit.TERRITORY | {"time": self.lines[-1]["time"], "territory": territory,
                                        "utc_offset_minutes": offset})
        data = self.build(self.lines)
        self.assertIn("2026-10-23 20:30 to 2026-10-24 09:30 UTC-03:30\n",
                      self.expect(0, "verify", "--data", data, "--lang", "en").out)
        self.assertIn("2026-10-24 00:00 to 2026-10-24 13:00 UTC\n", self.expect(0, "verify", "--data", data).out)

    def test_a_failed_ledger_is_explained(self) -> None:
        text = self.translated(7, "verify", "--data", self.data, "--witnessed", self.save(self.rewritten(PAPER)))
        self.assertRegex(text, "(?s)^ПРОВЕРКА НЕ ПРОЙДЕНА. Внешние наблюдатели.*другая история")
        self.assertIn("не принят", self.translated(7, "verify", "--data", self.data, "--witnessed", self.save("?")))
        self.unpin()
        proof = self.save(self.expect(0, "proof", "--data", self.data, "--index", 4).out)
        edited = self.lines[:4] + [self.lines[4] | {"child": "ee" * 16}] + self.lines[5:]
        for reason, lines, *options in ((f"Контрольная точка в записи {self.first + 1} ", edited),
                                        ("Ключи из файла серверов не подтверждают", self.lines[:5]),
                                        ("Журнал противоречит", self.lines[:self.first + 1], "--checkpoint", proof)):
            text = self.translated(7, "verify", "--data", self.build(lines), *options)
            self.assertTrue(text.startswith(f"ПРОВЕРКА НЕ ПРОЙДЕНА. {reason}"), text)
            self.assertIn("UTC+05:00", text)

    def test_a_proof_and_its_failures_are_explained(self) -> None:
        proof = self.expect(0, "proof", "--data", self.data, "--application", 6).out
        self.assertIn("не подтверждают его историю", self.translated(7, "check", self.save(proof)))
        self.unpin()
        self.assertIn("№ 6 стояло в очереди под номером 2 из 5", self.translated(0, "check", self.save(proof)))
        for reason, text in ("Доказательство изменено", proof.replace("\n6 2\n", "\n6 1\n")), ("неполон", proof[:50]):
            self.assertRegex(self.translated(7, "check", self.save(text)), f"^ПРОВЕРКА НЕ ПРОЙДЕНА\n.*{reason}")
        self.assertIn("не удалось выполнить", self.translated(2, "check", self.place / "missing"))
        self.cluster_file.write_text(second.cluster_file(OTHER, self.signers[:3]))
        self.assertIn("к разным кластерам", self.translated(7, "check", self.save(proof)))

    def test_an_unknown_language_is_refused(self) -> None:
        for command in ("verify", "--data", self.data), ("check", "proof", "--cluster-file", self.cluster_file):
            self.assertIn("--lang must be kk, ru or en", self.expect(2, *command, "--lang", "de").error)


class Authors(DeskTown):
    def test_an_actor_is_counted_in_each_of_its_roles_and_listed_in_order(self) -> None:
        self.apply(actor=PORTAL)
        for role in "clerk", "portal", "clerk":
            self.role(CLERK, role)
            self.apply(actor=CLERK)
        rows = re.findall(r"(?m)^((?:clerk|portal) \d+) +(\d+)", self.output("verify", "--by", "actor"))
        self.assertEqual(rows, [("clerk 12", "2"), ("portal 12", "1"), ("portal 14", "1")])


if __name__ == "__main__":
    audit.PROGRAM = pathlib.Path(sys.argv.pop())
    unittest.main()
