#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The outlook of a family's action, and the requests that write two entries in one step, beside a real node."""
import secrets
import typing
import unittest

import device
import office
import portal
import raw_http

QUEUE = {"territory": 1, "birth_year": 2022, "kind": "ordinary"}
EVIDENCE = "5e" * 16


class Child(typing.NamedTuple):
    number: int
    code: portal.Code

    @property
    def path(self) -> str:
        return f"/api/v1/applications/{self.number}"

    @property
    def named(self) -> dict[str, object]:
        return {"application": self.number, "code": self.code.digits}


class Outlook(unittest.TestCase):
    """Twins list all three kindergartens, and are on a break. The first has one open place, and the others two."""

    def setUp(self) -> None:
        self.town = town = self.enterContext(portal.Town("2026-11-24T10:00:00+05:00"))
        self.clerk = office.Member(town, 20, "clerk")
        town.write("policy", "set", 1, "--by-wishes", "true", "--unused-limit", 1)
        self.a, self.b, self.stranger = (self.apply(number) for number in (1, 2, 3))
        self.link(self.a, self.b)
        for kindergarten, places in (1, 1), (2, 2), (3, 2):
            self.report(kindergarten, places)
        self.pass_night(24, lambda: self.read(self.a)["family"]["open_places"]["free"] == 5)

    def apply(self, number: int) -> Child:
        code = portal.Code()
        body = QUEUE | {"iin": portal.iin(number), "secret_hash": code.hash}
        child = Child(self.town.post("/api/v1/applications", body)[1]["application"], code)
        self.send(child, "wish", kindergartens=[1, 2, 3])
        self.send(child, "rest")
        return child

    def link(self, *ring: Child) -> None:
        for one, other in zip(ring, ring[1:] + ring[:1]):
            response = self.clerk.write(f"{one.path}/twin", "twin", application=one.number, twin=other.number,
                                        evidence=EVIDENCE)
            self.assertEqual(response[0], 200, response)

    def report(self, kindergarten: int, places: int) -> None:
        self.town.write("vacancy", "--kindergarten", kindergarten, "--birth-year", 2022, "--kind", "ordinary",
                        "--places", places)

    def pass_night(self, day: int, has_come: typing.Callable[[], bool]) -> None:
        self.town.set_clock(f"2026-11-{day}T18:00:10+05:00")
        self.town.wait_for(lambda: any(one["state"] == "published"
                                       for one in self.town.get("/api/v1/bulletins?territory=1")[1]["lists"]))
        self.town.set_clock(f"2026-11-{day + 1}T07:00:10+05:00")
        self.town.wait_for(has_come)

    def read(self, child: Child) -> dict[str, typing.Any]:
        return self.town.get(child.path, **raw_http.receipt(child.code))[1]

    def post(self, child: Child, route: str, key: str | None = None, **body: object) -> office.Response:
        return self.town.post(f"{child.path}/{route}", body, child.code, key)

    def send(self, child: Child, route: str, key: str | None = None, **body: object) -> typing.Any:
        status, answer = self.post(child, route, key, **body)
        self.assertEqual(status, 200, answer)
        return answer

    def foresee(self, child: Child, action: str, **body: object) -> tuple[list[tuple[str, list[int]]], str]:
        outlook = self.send(child, "outlook", action=action, **body)
        return [(one["state"], one["kindergartens"]) for one in outlook["children"]], outlook["twins"]

    def places(self, *children: Child) -> list[int]:
        self.town.wait_for(lambda: all(self.read(child)["state"] == "referred" for child in children))
        return [self.read(child)["family"]["kindergarten"] for child in children]

    def test_twins_return_together_once_and_one_declines_to_wait(self) -> None:
        a, b, key = self.a, self.b, secrets.token_hex(16)
        self.assertEqual(self.foresee(b, "ready"), ([("referred", [1])], "apart"))
        self.assertEqual(self.foresee(b, "ready", twins=[a.named]), ([("referred", [2])] * 2, "together"))
        twins = [a.named | {"seen": raw_http.seen_of(self.read(a))}]
        index = self.send(b, "ready/twins", key, twins=twins)["index"]
        self.assertEqual(self.places(a, b), [2, 2])
        self.assertEqual(self.send(b, "ready/twins", key, twins=twins)["index"], index)

        self.assertEqual(self.foresee(a, "decline", twins=[b.named]), ([("referred", [1])], "apart"))
        # The choice depends on the twin's kindergarten, which one code must not reveal.
        self.assertEqual(self.foresee(a, "decline"), ([("waiting", [1, 3])], "uncertain"))
        self.assertEqual(self.foresee(a, "decline", kindergartens=[2]), ([("waiting", [])], "apart"))
        self.assertEqual(office.refusal(self.post(a, "decline/wish", kindergartens=[77])),
                         (404, "unknown_kindergarten"))
        key = secrets.token_hex(16)
        for _ in range(2):
            self.assertEqual(self.send(a, "decline/wish", key, kindergartens=[2])["state"], "waiting")
        self.assertEqual(self.read(a)["family"]["wishes"], [2])

        # The referral by a grant reaches the limit, so only a list keeps the child waiting.
        self.pass_night(25, lambda: self.read(a)["state"] == "referred")
        self.assertEqual(self.foresee(a, "decline")[0], [("resting", [])])
        self.assertEqual(self.foresee(a, "decline", kindergartens=[3])[0], [("referred", [3])])
        self.send(a, "decline/wish", kindergartens=[3])
        self.assertEqual(self.places(a), [3])

    def test_nothing_is_written_unless_each_twin_can_return(self) -> None:
        a, b = self.a, self.b
        outdated = b.named | {"seen": raw_http.seen_of(self.read(b))}
        self.send(b, "postpone", until="2027-09-01")
        for twins, refusal in (([], (400, "invalid")), (7, (400, "invalid")), ([a.named], (400, "invalid")),
                               ([b.named] * 2, (400, "invalid")), ([self.stranger.named], (409, "wrong_state")),
                               ([{"application": b.number}], (401, "unauthorized")),
                               ([b.named | {"code": a.code.digits}], (401, "unauthorized")),
                               ([outdated], (412, "changed"))):
            self.assertEqual(office.refusal(self.post(a, "ready/twins", twins=twins)), refusal, twins)
        status, problem = self.post(a, "outlook", action="ready", twins=[{"application": b.number}])
        wrong_code = self.town.post(f"{a.path}/outlook", {"action": "ready"}, b.code)[1]
        self.assertEqual((status, problem["title"]), (401, wrong_code["title"]))
        self.assertEqual(self.post(a, "ready/twins", twins=[outdated])[1]["now"]["application"], b.number)
        self.assertEqual(self.post(a, "outlook", action="rest")[0], 400)
        self.assertEqual(self.post(a, "outlook", action="decline")[0], 409)
        self.send(b, "ready")
        self.assertEqual(self.post(a, "ready/twins", twins=[b.named])[0], 409)
        self.assertEqual(self.read(a)["state"], "resting")

    def test_one_list_ends_the_breaks_of_triplets(self) -> None:
        children = self.a, self.b, self.stranger
        self.link(*children)
        body = {"kindergartens": [1, 3], "twins": [child.named for child in children[1:]]}
        self.assertEqual(self.foresee(self.a, "wish", **body),
                         ([("referred", [3]), ("referred", [3]), ("referred", [1])], "apart"))
        self.send(self.a, "wish/twins", **body)
        self.assertEqual(self.places(*children), [3, 3, 1])

    def test_a_clerk_ends_both_breaks_and_shortens_a_list(self) -> None:
        a, b = self.a, self.b
        signer: device.Device = self.clerk.device
        twin = signer.command("ready", application=b.number)[0] | {"application": b.number}
        response = self.clerk.write(f"{a.path}/ready/twins", "ready", {"twins": [twin]}, application=a.number)
        self.assertEqual((response[0], self.places(a, b)), (200, [2, 2]))
        wish = signer.command("wish", application=a.number, first=2)[0]
        response = self.clerk.write(f"{a.path}/decline/wish", "decline", {"wish": wish}, application=a.number)
        self.assertEqual((response[1]["state"], self.read(a)["family"]["wishes"]), ("waiting", [2]))


if __name__ == "__main__":
    unittest.main()
