#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""An administrator tries other settings on the town's own months, and writes them."""
import concurrent.futures
import json
import os
import subprocess
import unittest

import device
import portal

VILLAGE = os.environ["KEZEK_VILLAGE"]


def village() -> list[dict]:
    """Nine months of a village, as territory 1."""
    lines = subprocess.run([VILLAGE, "7"], capture_output=True, check=True, text=True).stdout
    return [json.loads(line.replace('"territory":2', '"territory":1')) for line in lines.splitlines()]


class Settings(unittest.TestCase):
    def allow(self, number: int, role: str, territory: int = 1) -> device.Device:
        made = device.Device(number)
        self.town.kezek("actor", "set", number, "--role", role, "--territory", territory, "--key-hash", made.key_hash)
        return made

    def tried(self, who: device.Device | None, settings: dict, territory: int = 1):
        path = f"/api/v1/territories/{territory}/trial"
        headers = who.authorize("POST", path, body=settings) if who else {}
        status, _, text = self.town.ask("POST", path, settings, headers)
        return status, json.loads(text)

    def settings(self) -> dict:
        return self.town.get("/api/v1/territories")[1]["territories"][0]["settings"]

    def write(self, who: device.Device, seen: dict, **changes: object):
        body, key = who.command("policy", territory=1, **seen | changes)
        return self.town.post("/api/v1/policies", body | {"seen": seen}, key=key)

    def test_an_administrator_tries_settings_and_writes_them(self):
        # After a late morning, the simulation would differ, because its own mornings are on time.
        with portal.Town("2021-06-09T07:00:00+06:00", entries=village()) as self.town:
            chief, other, clerk = self.allow(10, "administrator"), self.allow(11, "administrator"), self.allow(12, "clerk")
            now = self.settings()
            self.check_trials(chief, now)
            self.check_who_may(chief, clerk, now)
            self.check_writing(chief, other, now)

    def check_trials(self, chief: device.Device, now: dict) -> None:
        status, same = self.tried(chief, now)
        self.assertEqual((status, same["with"]), (200, same["was"]))
        self.assertGreater(same["was"]["by_turn"], 50)
        status, quick = self.tried(chief, now | {"access_days": 1})
        self.assertEqual((status, quick["was"]), (200, same["was"]))
        self.assertGreater(quick["with"]["by_speed"], same["was"]["by_speed"])

        # One is tried at a time; who comes meanwhile is told at once to come again.
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            answers = list(pool.map(lambda _: self.tried(chief, now)[0], range(4)))
        self.assertIn(200, answers)
        self.assertLessEqual(set(answers), {200, 503})

    def check_who_may(self, chief: device.Device, clerk: device.Device, now: dict) -> None:
        self.assertEqual(self.tried(None, now)[0], 401)
        self.assertEqual(self.tried(clerk, now)[0], 403)
        status, problem = self.tried(chief, now | {"access_days": 0})
        self.assertEqual((status, problem["type"]), (400, "invalid"))
        status, problem = self.tried(chief, now | {"evening": "late"})
        self.assertEqual((status, "evening" in problem["detail"]), (400, True))
        self.assertEqual(self.tried(chief, now | {"morning": "20:00"})[0], 400)

        # A new town has no history.
        self.town.kezek("territory", "set", 2, "--name", "Екібастұз", "--utc-offset-minutes", 300)
        status, none = self.tried(self.allow(13, "administrator", 0), now, 2)
        self.assertEqual((status, none), (200, {"from": None, "to": None, "was": None, "with": None}))

    def check_writing(self, chief: device.Device, other: device.Device, now: dict) -> None:
        """The second of two administrators learns that the settings are others now."""
        self.assertEqual(self.write(chief, now, access_days=5)[0], 200)
        status, problem = self.write(other, now, referral_days=7)
        self.assertEqual((status, problem["type"], problem["title"]),
                         (412, "changed", "Баптаулар осы уақыт ішінде өзгерді. Қайта қараңыз."))
        now = now | {"access_days": 5}
        self.assertEqual(self.write(other, now, referral_days=7)[0], 200)
        self.town.wait_for(lambda: self.settings() == now | {"referral_days": 7})


if __name__ == "__main__":
    unittest.main()
