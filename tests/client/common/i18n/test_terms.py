# SPDX-License-Identifier: Apache-2.0
"""Checks that no catalogue uses a retired term. Each concept has one term in each language."""

import json
import pathlib
import re
import unittest

CATALOGUES = pathlib.Path(__file__).resolve().parents[4] / "client/common/i18n"

# For each language, the pattern of a retired term and the term that replaces it.
RETIRED = {
    "en": {
        r"\b(a|your|its) rest\b|\b(resting|rests)\b": "break",
        r"\bhalt(ed|s)?\b|\bpaused (the|new) lists": "suspended",
        r"\bstop list": "pause",
        r"^done by (the|a) ": "decision of",
        r"referral (has |had )?(expire|r[au]ns? out)|expired referral": "lapse",
        r"\bclosed (your|the) application": "removed from the queue",
        r"keeps the (kindergarten’s )?(present )?number": "the present wishes, places and children stay",
    },
    "ru": {
        r"заявлени\w+ приостановлен|приостановлен\w* заявлени|стоп-лист": "на паузе",
        r"закрыл\w* (ваше )?заявление": "снято с очереди",
        r"выбыл\w* из очереди": "отозвано, снято с очереди",
        r"нынешн\w+ номер|номер сохранит": "нынешние списки, места и дети",
        r"(снять|сняли|забрал\w*) (\w+ )?мест|мест снять|забра\w+ обратно|убирает свободные": "отозвать места",
        r"на перерыве": "временно не в очереди",
        r"это сделала? (отдел|детский|семья)": "решение отдела образования",
        r"близнец": "двойняшки",
        r"всех территорий": "населённый пункт",
        r"заявление завершит": "будет закрыто",
        r"приостановил (новые )?списки\b": "приостановил выдачу мест",
        r"вызов\w* без ответа": "пропуск очереди",
    },
    "kk": {
        r"тәрбие тіл": "оқыту тілі",
        r"өтініш\w* үзілісте\b": "уақытша кезекте емес",
        r"мұны (білім бөлімі|балабақша|отбасы) жасады": "білім бөлімінің шешімі",
        r"\bбасып ал": "басып шығару",
        r"түйме": "батырма",
        r"өтініш\w* (уақытша )?тоқтатыл": "кідіріс",
        r"өтініш\w* жапты": "кезектен шығарылды",
        r"балабақшадан кет": "шығу",
        r"қазіргі нөмір|нөмірін сақтайтын": "қазіргі тізімдер, орындар мен балалар",
        r"орындар\w* (алып|алынып) таста|(орны|қосуы не) кері ал": "орынды қайтарып алу",
        r"(барлық|басқа|әр|мұндай) аумақ|аумақта": "елді мекен",
        r"бүркеншік": "жасырын белгі",
        r"сағат\s+кезінде": "уақыты",
        r"осы арада": "осы уақыт ішінде",
    },
}

PLACEHOLDER = re.compile(r"\{\w+\}")
# Programs read these texts as headers and values in the auditors' CSV files, so they stay as they were released.
CSV_VALUES = ("entry", "field", "journal", "notice", "report.returned", "report.unused", "result", "state_cell")


class Terms(unittest.TestCase):
    def test_no_catalogue_uses_a_retired_term(self) -> None:
        found = [
            f'{file.relative_to(CATALOGUES)}, {group}.{name}: write "{term}", not "{match[0]}"'
            for language, terms in RETIRED.items()
            for file in sorted(CATALOGUES.rglob(f"{language}.json"))
            for group, texts in json.loads(file.read_text(encoding="utf-8")).items()
            for name, text in texts.items()
            if group not in CSV_VALUES and f"{group}.{name}" not in CSV_VALUES
            for pattern, term in terms.items()
            if (match := re.search(pattern, PLACEHOLDER.sub("", text), re.IGNORECASE))
        ]
        self.assertFalse(found, "\n" + "\n".join(found))

    def test_the_values_of_csv_files_keep_their_released_terms(self) -> None:
        released = {
            "en": ["Rest", "Withdrawal of an application", "resting", "paused", "withdrawn"],
            "ru": ["Перерыв", "Отзыв заявления", "перерыв", "приостановлено", "отозвано"],
            "kk": ["Үзіліс", "Өтінішті қайтарып алу", "үзілісте", "тоқтатылған", "қайтарып алынған"],
        }
        for language, expected in released.items():
            words = json.loads((CATALOGUES / "auditors" / f"{language}.json").read_text(encoding="utf-8"))
            entries = [words["entry"][name] for name in ("rest", "withdraw")]
            states = [words["state_cell"][name] for name in ("resting", "paused", "withdrawn")]
            self.assertEqual(entries + states, expected)
        report = json.loads((CATALOGUES / "report/ru.json").read_text(encoding="utf-8"))["report"]
        self.assertEqual(report["returned"], "Сады забрали обратно")


if __name__ == "__main__":
    unittest.main()
