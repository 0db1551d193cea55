#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""Compares the gateway with rights/table.txt, for every route, kind of caller and state of an application."""
import collections
import itertools
import os
import re
import secrets
import unittest
import unittest.mock

import portal
import route_table
from rights import samples, scene, table, wire

APPLICATIONS_PER_STATE = 160
ROWS = [row for row in table.ROWS if portal.PAGES or "{lang}" not in row.path]
# A short run has one caller for each way to authenticate. CI runs all callers under the sanitizer.
CALLERS = ["family", "clerk", "partner", "unregistered", "anonymous"] if "KZ_SHORT" in os.environ else scene.CALLERS
# How each kind of private data appears in a response. setUpClass() adds `device`, which is the key of `head`.
PRIVATE = {
    "family": r'"family":\{',
    "wishes": r'"wishes":\[(?!\]\})|"renewed":',  # A feed's row ends with an empty list if it hides the wishes.
    "changed_wishes": r'"changed_wishes":',
    "application": r'"applications":\[\{"application":\d+,"territory"',
    "history": r'"own_wished"',
    "entry": r'"entry":"',
    "deadline": r"UID:(papers|transfer)",
    "pseudonym": r'"child":\[?"',
    "contact": f"{scene.CONTACT['name']}|{scene.CONTACT['phone'][1:]}",
    "lists": r'"(referred|attending|arriving)":\[',
}
# These responses are constant, and name private members in order to describe them.
DESCRIPTIONS = {"openapi.json", "sentences"}
PROBLEM_MEMBERS = {"type", "title", "status", "detail", "reason", "index", "request"}


class Coverage(unittest.TestCase):
    def test_the_table_and_the_router_have_the_same_routes(self):
        def shapes(routes):
            return {f"{method} {re.sub(r'{[^}]*}|[#*+]', '_', path)}" for method, path in routes}

        rows = [(row.method, row.full_path) for row in table.ROWS if "{lang}" not in row.path]
        self.assertEqual(shapes(route_table.routes()), shapes(rows), "each route needs a row in rights/table.txt")


class RightsCase(unittest.TestCase):
    """Each subclass has its own town, and ctest runs them side by side."""

    @classmethod
    def setUpClass(cls):
        cls.scene = cls.enterClassContext(scene.start(APPLICATIONS_PER_STATE))
        cls.private = PRIVATE | {"device": cls.scene.keys["head"].key_hash}

    def setUp(self):
        self.faults = collections.defaultdict(list)
        self.count = 0

    def tearDown(self):
        """Reports all wrong cells together."""
        print(f"{self._testMethodName}: {self.count} responses")
        self.assertGreater(self.count, 0)
        lines = []
        for fault, cells in self.faults.items():
            callers, states = (" ".join(dict.fromkeys(names)) for names in zip(*cells))
            lines.append(f"{fault}\n    callers: {callers}\n    states: {states}")
        if lines:
            self.fail("\n" + "\n".join(lines))

    def send(self, request):
        self.count += 1
        return self.scene.send(request)

    def expect(self, is_right, row, cell, fault):
        if not is_right:
            self.faults[f"{row}: {fault}"].append(cell)

    def take(self, row, state):
        application = self.scene.take(state)
        if "addresses" in row.path:
            self.scene.leave_contact(application)
        return application

    def shown(self, row, response):
        return [] if row.path in DESCRIPTIONS else sorted(
            name for name, pattern in self.private.items() if re.search(pattern, response.text))

    def refusals(self, row, caller, request):
        """Returns the responses with which the gateway may refuse the request."""
        if request.signer and caller != "forged":
            # R30 refuses these two commands by state if the child has no kindergarten that could send them.
            return {"403 not_allowed"} | ({"409 wrong_state"} if request.record[0] in ("enrol", "leave") else set())
        if request.staff and caller != "forged":
            is_for_staff = any(row.state_for(name) for name in scene.ACTORS)
            return {"403 not_allowed"} | (set() if is_for_staff else {"401 unauthorized"})
        if caller == "foreign_partner" and row.state_for("partner"):
            return {"403 not_allowed"}
        lacks_record = (not request.record and not row.state_for("family") and not row.state_for("anonymous")
                        and samples.record_of(self.scene, row, self.scene.applications["waiting"][0]))
        return {"401 unauthorized"} | ({"400 invalid"} if lacks_record else set())

    def check_refused(self, row, cell, request, what="a caller without the right"):
        response = self.send(request)
        shown = self.shown(row, response)
        if str(response) in self.refusals(row, cell[0], request):
            shown += sorted(response.json().keys() - PROBLEM_MEMBERS)
        else:
            # A cached public response may be served without a look at the header Kezek-Partner.
            is_public = request.partner and row.method == "GET" and row.allows("anonymous", cell[1])
            self.expect(is_public and response.status == 200, row, cell, f"{what} gets {response}")
        self.expect(not shown, row, cell, f"{what} sees {shown}")
        return response

    def check_status(self, row, cell, request, what="a caller with the right"):
        response, status = self.send(request), row.status_in(cell[1])
        self.expect(response.status == status, row, cell, f"{what} gets {response} instead of {status}")
        return response

    def check_allowed(self, row, cell, request):
        response = self.check_status(row, cell, request)
        shown = self.shown(row, response)
        seen_as = row.cell_of(*cell)
        expected = sorted(name for name, cells in row.shows.items() if seen_as in cells and response.status == 200)
        self.expect(row.method == "GET" or "unknown_members" not in response.text, row, cell, "a member is unknown")
        self.expect(shown == expected, row, cell, f"the response shows {shown} instead of {expected}")
        if row.method == "GET" and response.status == 200 and (shown or not row.state_for("anonymous")):
            self.expect(re.search("Cache-Control: .*(private|no-store)", response.head), row, cell,
                        "a proxy may cache a private response")

    def facts(self, application):
        found = self.scene.read(application)
        return [found[name] for name in ("state", "category", "birth_year", "applied_at", "family")]

    def accepted(self, caller, rows=ROWS):
        """Yields the row, the cell, the request and the application for each row that allows the caller."""
        shared = {}
        for row in rows:
            if state := row.state_for(caller):
                is_command = samples.action_of(row) in samples.COMMANDS
                if not is_command and state not in shared:
                    shared[state] = self.scene.take(state)
                    self.scene.leave_contact(shared[state])
                application = self.scene.take(state) if is_command else shared[state]
                yield row, (caller, state), samples.build(self.scene, row, caller, application), application

    def check_table(self, method):
        referred = self.scene.take("referred")
        self.scene.leave_contact(referred)
        for row, state in ((row, state) for row in ROWS if row.method == method for state in row.states):
            application = self.take(row, state) if "{n}" in row.path else referred
            before = self.facts(application)
            self.assertEqual(before[0], application.public_state)
            changes_it = samples.action_of(row) in samples.COMMANDS and state in row.accepting_states
            for caller in CALLERS:
                if row.allows(caller, state):
                    subject = self.scene.take(state) if changes_it else application
                    self.check_allowed(row, (caller, state), samples.build(self.scene, row, caller, subject))
                else:
                    self.check_refused(row, (caller, state), samples.build(self.scene, row, caller, application))
            self.assertEqual(self.facts(application), before, f"{row} changed a {state} application")


class Posts(RightsCase):
    def test_each_caller_may_post_exactly_what_the_table_says(self):
        self.check_table("POST")

    def test_each_route_names_an_unknown_member_and_does_its_work(self):
        # A trial refuses unknown settings, and the body of `unsubscribe` is not JSON.
        rows = [row for row in ROWS if row.method == "POST" and not row.path.endswith(("/trial", "/unsubscribe"))]
        for caller in "family", "country_administrator":
            for row, cell, request, _ in self.accepted(caller, rows):
                response = self.check_status(row, cell, request.but(body=request.body | {"stray": 1}))
                names = response.json().get("unknown_members")
                self.expect(names == ["stray"], row, cell, f"the response names {names}")

    def test_a_code_may_have_spaces_on_each_route(self):
        for row, cell, request, application in self.accepted("family"):
            spaced = portal.Code(application.code.bytes)
            spaced.digits = " ".join(re.findall("....", spaced.digits))
            self.check_status(row, cell, request.but(code=spaced))


class Rights(RightsCase):
    def test_each_caller_reads_exactly_what_the_table_says(self):
        self.check_table("GET")

    def test_a_proof_from_before_the_place_shows_its_head_no_entry(self) -> None:
        application = self.scene.take("waiting")
        proof = wire.Request(f"{application.path}/proof")
        self.assertIn("entry", self.send(proof.but(code=application.code)).json())
        self.scene.write(f"{application.path}/attend", "attend",
                         {"application": application.number, "kindergarten": 1, "evidence": scene.EVIDENCE})
        self.assertNotIn("entry", self.send(proof.but(staff=self.scene.keys["head"])).json())

    # ---- Guesses ----

    def check_guesses(self, row, cell, request, member, values, request_id=None):
        problems = []
        for value in values:
            guess = request.but(body=request.body | {member: value}, id=request_id or secrets.token_hex(16))
            response = self.check_refused(row, cell, guess, f"a guess of `{member}`")
            problems.append(response.json() | {"index": None, "request": None})
        self.expect(problems.count(problems[0]) == len(problems), row, cell, f"the refusal depends on `{member}`")

    def test_a_refusal_does_not_depend_on_the_identity_number(self):
        rows = [row for row in ROWS if row.method == "POST" and row.path.endswith(("/enrol", "/compare", "/search"))]
        for state in scene.STATES:
            application = self.scene.take(state)
            guesses = self.scene.iin_of(application), self.scene.new_iin()
            for row, caller in itertools.product(rows, CALLERS):
                if state in row.states and not row.allows(caller, state):
                    request = samples.build(self.scene, row, caller, application)
                    self.check_guesses(row, (caller, state), request, "iin", guesses)
                    if request.record:  # A request id from the ledger makes the request look like a retry.
                        self.check_guesses(row, (caller, state), request, "iin", guesses, self.scene.used_id)

    def test_a_refusal_does_not_depend_on_seen(self):
        application = self.scene.take("referred")
        seen = samples.seen_of(application)
        details = self.scene.require(wire.Request("/api/v1/kindergartens/1/details", staff=self.scene.chief))
        guesses = dict.fromkeys(samples.COMMANDS, [seen | {"wishes": [3]}, seen | {"wishes": [2]}]) | {
            "policies": [samples.POLICY, samples.POLICY | {"general": 9}],
            "details": [{"entry": details["entry"] or 0}, {"entry": 1}],
            "kindergartens": [{"name": "№1", "open": True}, {"name": "№1", "open": False}],
        }
        self.assertEqual(self.scene.read(application)["family"]["wishes"], [3])
        for row, caller in itertools.product(ROWS, CALLERS):
            if samples.action_of(row) in guesses and not row.allows(caller, "referred"):
                request = samples.build(self.scene, row, caller, application)
                self.check_guesses(row, (caller, "referred"), request, "seen", guesses[samples.action_of(row)])

    # ---- Retries ----

    def test_a_retry_needs_the_present_role(self):
        successors = {"head": "other_head", "clerk": "foreign_clerk", "administrator": "foreign_administrator",
                      "country_administrator": "auditor", "auditor": "operator"}
        for caller, successor in successors.items():
            key = self.scene.register(*scene.ACTORS[caller])
            with unittest.mock.patch.dict(self.scene.keys, {caller: key}):
                sent = list(self.accepted(caller, [row for row in ROWS if not row.state_for("unregistered")]))
            for row, cell, request, _ in sent:
                self.check_status(row, cell, request)
                if request.record:
                    self.check_status(row, cell, request, "a retry")
            self.scene.assign(key, *scene.ACTORS[successor])
            for row, cell, request, _ in sent:
                # These two responses are public, and the command itself ended what gave the head its right.
                is_own_outcome = caller == "head" and samples.action_of(row) in ("enrol", "leave")
                if not row.allows(successor, cell[1]) and not is_own_outcome:
                    self.check_refused(row, cell, request, "a retry after a change of the role or scope")
            self.scene.revoke(key)
            for row, cell, request, _ in sent:
                self.check_refused(row, cell, request, "a retry after the revocation")

    def test_another_key_cannot_repeat_a_command(self):
        for row, cell, request, _ in itertools.chain(self.accepted("head"), self.accepted("country_administrator")):
            if not request.record:
                continue
            self.check_status(row, cell, request)
            for caller in "unregistered", "revoked_administrator", "foreign_administrator", "other_head", "auditor":
                key = self.scene.keys[caller]
                with unittest.mock.patch.object(key, "number", request.signer.number):
                    self.check_refused(row, (caller, cell[1]), request.but(signer=key), "a retry with another key")

    def test_a_retry_needs_the_present_family_code(self):
        # The code of a withdrawn application cannot be replaced.
        rows = [row for row in ROWS if samples.action_of(row) in samples.COMMANDS.keys() - {"withdraw"}]
        for row, cell, request, application in self.accepted("family", rows):
            self.check_status(row, cell, request)
            self.check_status(row, cell, request, "a retry")
            self.scene.write(f"{application.path}/secret", "secret",
                             {"application": application.number, "secret_hash": portal.Code().hash})
            for code in application.code, self.scene.other_code, None:
                self.check_refused(row, cell, request.but(code=code), "a retry without the present code")

    def test_a_retry_needs_the_present_partner_key(self):
        key = self.scene.register(*scene.ACTORS["portal"])
        sent = list(self.accepted("partner", [row for row in ROWS if row.method == "POST"]))
        for row, cell, request, _ in sent:
            self.check_status(row, cell, request.but(partner=key))
        self.scene.revoke(key)
        for row, cell, request, _ in sent:
            self.check_refused(row, cell, request.but(partner=key), "a retry after the revocation")

    # ---- Tokens ----

    def test_a_token_fits_only_its_own_request(self):
        wrong_claims = [{"body_sha256": wire.body_hash(b'{"another": "body"}')}, {"body_sha256": ""},
                        {"body_sha256": 1}, {"body_sha256": None}, {"path": "/api/v1/staff"}, {"method": "GET"},
                        {"iat": 1}]
        for caller in "administrator", "partner", "family_through_partner":
            for row, cell, request, _ in self.accepted(caller, [row for row in ROWS if row.method == "POST"]):
                if request.record:
                    continue
                self.check_status(row, cell, request)
                for claims in wrong_claims:
                    self.expect(self.send(request.but(claims=claims)).status == 401, row, cell,
                                f"a token with a wrong `{next(iter(claims))}` is accepted")


if __name__ == "__main__":
    unittest.main()
