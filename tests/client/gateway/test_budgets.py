#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Each budget holds for parallel requests, and no caller can use up the ledger's quota or the pseudonyms."""
import re
import socket
import time
import unittest
import unittest.mock

import office
import portal
import raw_http
from crowded_town import CROWD, NEIGHBOUR, CrowdedTown, application, command, count_statuses, paused, staff_request
from raw_http import APPLICATIONS
from rights import scene, wire

CHANGES_MAX, MISSES_MAX, PSEUDONYM_BURST, FAMILY_RESERVE = 60, 50, 100_000, 35_000
FIRST_KINDERGARTEN = {"kindergartens": [1]}
SEARCH = f"{APPLICATIONS}/search"


class Changes(unittest.TestCase):
    def test_a_family_that_repeats_a_refused_command_limits_only_its_own_changes(self):
        town = self.enterContext(CrowdedTown(2))
        family, other = town.families
        responses = town.send_together([command(family, "ready", {}) for _ in range(100)])
        self.assertEqual(count_statuses(responses), {409: CHANGES_MAX, 429: 100 - CHANGES_MAX})

        bodies = {"ready": {}, "rest": {}, "decline": {}, "withdraw": {}, "wish": FIRST_KINDERGARTEN,
                  "postpone": {"until": "2027-01-01"}}
        for name, body in bodies.items():
            with self.subTest(name):
                response = town.send(command(family, name, body, NEIGHBOUR))
                self.assertEqual(response.status, 429, response.body)
                self.assertGreater(int(response.headers["Retry-After"]), 0)

        self.assertEqual(town.send(command(other, "wish", FIRST_KINDERGARTEN)).status, 200)
        self.assertEqual(town.send(command(family, "claim", FIRST_KINDERGARTEN)).status, 200)
        clerk = office.Member(town, 10, "clerk")
        self.assertEqual(clerk.write(f"{APPLICATIONS}/{family[0]}/decline", "decline", application=family[0])[0], 200)

    def test_accepted_changes_count_but_retries_invalid_bodies_and_wrong_codes_do_not(self):
        town = self.enterContext(CrowdedTown(1))
        family, = town.families
        for _ in range(CHANGES_MAX):
            self.assertEqual(town.send(command((family[0], portal.Code()), "wish", FIRST_KINDERGARTEN)).status, 401)
            self.assertEqual(town.send(command(family, "wish", {"kindergartens": "all"})).status, 400)
        wishes = [command(family, "wish", {"kindergartens": [1 + i % 2]}) for i in range(CHANGES_MAX + 1)]
        statuses = [town.send(wish).status for wish in wishes for _ in range(2)]
        self.assertEqual(statuses, [200] * 2 * CHANGES_MAX + [429] * 2)
        self.assertEqual(town.send(wishes[0]).status, 200)

    def test_a_family_that_keeps_changing_its_contact_limits_only_itself(self):
        town = self.enterContext(scene.start(3))

        def change(subject, **credentials):
            return town.send(wire.Request(f"{subject.path}/addresses/contact", scene.CONTACT, **credentials)).status

        family, other = town.take("waiting"), town.take("waiting")
        statuses = [change(family, code=family.code) for _ in range(CHANGES_MAX + 1)]
        self.assertEqual(statuses, [200] * CHANGES_MAX + [429])
        self.assertEqual([change(other, code=other.code), change(family, staff=town.keys["clerk"])], [200, 200])

    def test_many_families_together_add_about_1000_refused_entries_a_minute(self):
        town = self.enterContext(CrowdedTown(50))
        first_index, begun = town.figure("applied_index"), time.monotonic()
        for _ in range(28):
            responses = town.send_together([command(family, "ready", {}) for family in town.families])
            self.assertEqual({(status, body["type"]) for status, _, body in responses}, {(409, "wrong_state")})
        window_count = 1 + (time.monotonic() - begun) // 60
        # The margin is for the commands in flight, and for the node's own entries.
        self.assertLess(town.figure("applied_index") - first_index, 1200 * window_count)
        self.assertEqual(town.send(command(town.families[0], "wish", FIRST_KINDERGARTEN)).status, 200)
        self.assertEqual(town.send(command(town.families[1], "claim", FIRST_KINDERGARTEN)).status, 200)


class DeclineAndStop(unittest.TestCase):
    """This request writes two entries, and so does not take the path of the other changes."""

    @staticmethod
    def stop(subject):
        return wire.Request(f"{subject.path}/decline", {"stop": True}, code=subject.code)

    def test_its_refused_entries_are_limited_and_a_transfer_can_still_be_stopped(self):
        town = self.enterContext(scene.start(20))
        first_index, begun = town.town.figure("applied_index"), time.monotonic()
        for subject in town.applications["left"] * 35:
            self.assertEqual(town.send(self.stop(subject)).status, 409)
        window_count = 1 + (time.monotonic() - begun) // 60
        self.assertLess(town.town.figure("applied_index") - first_index, 1100 * window_count)
        moving = town.take("moving")
        town.require(self.stop(moving))
        self.assertEqual([town.read(moving)["family"][name] for name in ("transfer", "wishes")], [None, []])

    def test_the_index_of_a_refused_decline_includes_its_accepted_wish(self):
        town = self.enterContext(scene.start(1))
        subject = town.take("attending")
        for _ in range(CHANGES_MAX // 2):
            wished = town.require(wire.Request(f"{subject.path}/wish", {"kindergartens": [3]}, code=subject.code))
            refusal = town.send(self.stop(subject))
            self.assertEqual(refusal.status, 409)
            self.assertGreaterEqual(int(re.search(r"Kezek-Index: (\d+)", refusal.head)[1]), wished["index"] + 2)


class ParallelRequests(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.town = cls.enterClassContext(CrowdedTown(3, "--applications-an-hour", "20"))

    def assert_misses_are_limited(self, request):
        responses = self.town.send_together([request] * 80)
        self.assertEqual(count_statuses(responses), {200: MISSES_MAX, 429: 80 - MISSES_MAX})

    def test_an_address_sends_no_more_applications_than_its_limit(self):
        responses = self.town.send_together([application(child) for child in range(100, 160)])
        self.assertEqual(count_statuses(responses), {201: 20, 429: 40})
        self.assertEqual(self.town.send(application(160, NEIGHBOUR)).status, 201)

    def test_a_child_has_five_attempts_from_all_addresses(self):
        responses = self.town.send_together([application(1, {"X-Real-IP": f"203.0.113.{host}"}) for host in range(40)])
        self.assertEqual(count_statuses(responses), {201: 1, 409: 4, 429: 35})

    def test_a_clerks_searches_count_only_in_another_territory(self):
        town, child = self.town, {"iin": portal.iin(2)}
        town.kezek("territory", "set", 2, "--name", "Ақсу", "--utc-offset-minutes", 300)
        self.assertEqual(town.send(application(2, NEIGHBOUR)).status, 201)
        own = staff_request(office.Member(town, 10, "clerk", 1), SEARCH, child)
        self.assertEqual({town.send(own).status for _ in range(MISSES_MAX + 1)}, {200})
        self.assert_misses_are_limited(staff_request(office.Member(town, 11, "clerk", 2), SEARCH, child))

    def test_a_heads_searches_are_limited(self):
        head = office.Member(self.town, 12, "kindergarten", kindergarten=1)
        self.assert_misses_are_limited(staff_request(head, "/api/v1/kindergartens/1/search", {"iin": portal.iin(3)}))

    def test_a_familys_wrong_comparisons_do_not_block_staff(self):
        family, child = self.town.families[0], {"iin": portal.iin(3)}
        self.assert_misses_are_limited(command(family, "compare", child))
        clerk = office.Member(self.town, 13, "clerk")
        self.assertEqual(self.town.send(staff_request(clerk, f"{APPLICATIONS}/{family[0]}/compare", child)).status, 200)

    def test_a_clerks_wrong_comparisons_block_that_clerk_everywhere_and_nobody_else(self):
        town, child = self.town, {"iin": portal.iin(3)}
        clerk = office.Member(town, 14, "clerk")
        first, second = (staff_request(clerk, f"{APPLICATIONS}/{number}/compare", child)
                         for number, _ in town.families[1:])
        self.assertEqual({town.send(first).status for _ in range(MISSES_MAX)}, {200})
        self.assertEqual(town.send(command(town.families[1], "compare", child)).status, 200)
        self.assertEqual(town.send(second).status, 429)


class Pseudonyms(unittest.TestCase):
    """The server refills while a test runs, so a slow machine only leaves more pseudonyms."""

    def take_pseudonyms(self, town, count):
        """Requests COUNT pseudonyms, in thousands, from the town's server. Returns how many it refused."""
        refused_count = 0
        with socket.socket(socket.AF_UNIX) as server, server.makefile("rb") as responses:
            server.settimeout(portal.cluster.PATIENCE_S)
            server.connect(str(town.directory / "keys.socket"))
            server.sendall(b"status\n")
            years = responses.readline().decode().split()[1].split(":")[1]
            start = 8 * int(portal.iin(1)[:2])
            for _ in range(count // 1000):
                server.sendall(f"{portal.iin(1)} {years[start:start + 8]}\n".encode() * 1000)
                refused_count += sum(len(responses.readline()) <= 32 for _ in range(1000))
        return refused_count

    def test_invalid_forms_spend_no_pseudonyms(self):
        town = self.enterContext(CrowdedTown(1, "--applications-an-hour", "1"))
        forms = [application(1, **{name: "?"}) for name in ("territory", "birth_year", "kind", "secret_hash")]
        for form in *forms, raw_http.encode(APPLICATIONS, {"iin": portal.iin(1)}, CROWD):
            self.assertEqual(count_statuses(town.send(form) for _ in range(40)), {400: 40})
        self.assertEqual(town.send(application(1)).status, 201)
        self.assertLess(self.take_pseudonyms(town, PSEUDONYM_BURST), 10)

    def test_the_pseudonyms_of_refused_forms_are_charged_to_their_sender(self):
        town = self.enterContext(CrowdedTown(1, "--applications-an-hour", "10"))
        for _ in range(1000 + 2 * 10):
            town.send(application(1))
        self.assertEqual(town.send(application(2)).status, 429)
        self.assertEqual(town.send(application(2, NEIGHBOUR)).status, 201)

    def test_scarce_pseudonyms_are_rationed_and_the_last_are_for_staff(self):
        town = self.enterContext(CrowdedTown(1))
        search = staff_request(office.Member(town, 10, "clerk"), SEARCH, {"iin": portal.iin(1)})
        self.assertEqual(self.take_pseudonyms(town, PSEUDONYM_BURST - 10_000), 0)
        town.wait_for(lambda: town.figure("pseudonyms_left") < 20_000)
        self.assertEqual(town.send(search).status, 200)
        self.assertEqual(town.send(application(1)).status, 201)
        for _ in range(99):
            town.send_once(application(1))
        self.assertEqual(town.send_once(application(2)).status, 503)
        self.assertEqual(town.send(application(2, NEIGHBOUR)).status, 201)

        self.assertEqual(self.take_pseudonyms(town, 9000), 0)
        town.wait_for(lambda: b"reserve for staff" in town.state())
        self.assertEqual(town.figure("pseudonyms_ready"), 0)
        self.assertEqual(town.send(search).status, 200)
        self.assertEqual(town.send_once(application(3, NEIGHBOUR)).status, 503)
        self.assertEqual(town.send(search).status, 200)

    def test_imports_wait_in_turn_and_leave_the_families_their_share(self):
        town = self.enterContext(CrowdedTown(1))
        first, second = (office.Member(town, number, "administrator") for number in (10, 11))

        def ask(member, count):
            return town.send_once(staff_request(member, "/api/v1/pseudonyms", {"iin": [portal.iin(1)] * count}))

        self.assertEqual(self.take_pseudonyms(town, PSEUDONYM_BURST - FAMILY_RESERVE - 1000), 0)
        town.wait_for(lambda: town.figure("pseudonyms_left") < FAMILY_RESERVE + 2000)
        self.assertEqual(set(count_statuses(ask(first, 100) for _ in range(30))), {200, 503})
        left = town.figure("pseudonyms_left")
        self.assertGreaterEqual(left, FAMILY_RESERVE)
        # The second import waits for the first one's 100 too, and the server makes one per second.
        refusal = town.wait_for(lambda: (response := ask(second, 100)).status == 503 and response)
        self.assertGreater(int(refusal.headers["Retry-After"]), FAMILY_RESERVE + 200 - town.figure("pseudonyms_left"))
        self.assertLess(int(refusal.headers["Retry-After"]), 210)
        self.assertEqual(refusal.body["pseudonyms"], {"per_hour": 1800, "per_day": 100_000})
        self.assertEqual(count_statuses(town.send_once(application(child)) for child in range(1, 121)), {201: 120})


class Staff(unittest.TestCase):
    def test_a_faulty_signature_is_not_blamed_on_the_family_code(self):
        town = self.enterContext(CrowdedTown(1))
        family = town.families[0]
        self.assertIn("signature", town.send(command(family, "rest", {}, {"Kezek-Partner": "a.b.c"})).body["title"])
        self.assertIn("secret code", town.send(command((family[0], portal.Code()), "rest", {})).body["title"])

    def test_a_command_beyond_a_role_stays_in_the_ledger_for_auditors(self):
        town = self.enterContext(CrowdedTown(1))
        town.kezek("territory", "set", 2, "--name", "2", "--utc-offset-minutes", 300)
        number = town.families[0][0]
        body, key = office.Member(town, 10, "clerk", 2).device.command("withdraw", application=number)
        self.assertEqual(town.post(f"{APPLICATIONS}/{number}/withdraw", body, key=key)[0], 403)
        town.catch_up()
        self.assertEqual(town.get(f"/api/v1/requests/{key}")[1]["result"], "not_allowed")

    def test_a_stored_enrolment_cannot_be_replayed_to_test_identity_numbers(self):
        town, code = self.enterContext(CrowdedTown(1)), portal.Code()
        number = town.send(application(1, secret_hash=code.hash)).body["application"]
        self.assertEqual(town.send(command((number, code), "claim", {"kindergartens": [1]})).status, 200)
        body, key = office.Member(town, 10, "administrator").device.command("enrol", application=number)
        statuses = [town.post(f"{APPLICATIONS}/{number}/enrol", body | {"iin": portal.iin(child)}, key=key)[0]
                    for child in (2, 1, 2)]
        self.assertEqual(statuses, [409, 200, 200])

    def test_a_record_that_was_signed_days_ago_cannot_test_identity_numbers(self):
        town, code = self.enterContext(CrowdedTown(1)), portal.Code()
        number = town.send(application(1, secret_hash=code.hash)).body["application"]
        self.assertEqual(town.send(command((number, code), "claim", FIRST_KINDERGARTEN)).status, 200)
        device = office.Member(town, 10, "administrator").device
        with unittest.mock.patch("time.time", return_value=time.time() - 2 * 86400):
            body, key = device.command("enrol", application=number)
        right, wrong = (town.post(f"{APPLICATIONS}/{number}/enrol", body | {"iin": portal.iin(child)}, key=key)
                        for child in (1, 2))
        self.assertEqual(right[0], 403)
        self.assertEqual(right[:2], wrong[:2])

    def test_a_device_that_is_revoked_while_its_request_waits_gets_no_data(self):
        town = self.enterContext(CrowdedTown(1))
        search = staff_request(office.Member(town, 10, "clerk"), SEARCH, {"iin": portal.iin(1)})
        with paused(town.processes["keys"]):
            waiting = town.open().send(search)
            town.kezek("actor", "set", 10, "--role", "none", "--territory", 1)
        self.assertEqual(waiting.read().status, 403)


if __name__ == "__main__":
    unittest.main()
