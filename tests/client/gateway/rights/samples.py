# SPDX-License-Identifier: Apache-2.0
"""Builds a valid request for each row of table.txt, so that only the caller and the state decide the response."""
import datetime
import secrets

import portal
from rights.scene import CONTACT, EVIDENCE, PARTNERS, SETTINGS
from rights.wire import Request

SECRET = "7c" * 16
PLACE = {"kindergarten": 1, "birth_year": 2026, "kind": "ordinary", "places": 1}
NEW_CHILD = {"territory": 1, "birth_year": 2026, "kind": "ordinary"}
POLICY = {name: value for name, value in SETTINGS.items() if name != "territory"}
QUERIES = {
    "territories/{t}/joining": "?birth_year={year}&kind={kind}&category=general&date=2026-11-01",
    "territories/{t}/demand": "?birth_year={year}&kind={kind}",
    "territories/{t}/applications": "?born_from={year}&born_to={year}",
    "bulletins": "?territory={t}",
    "events": "?application={n}",
    "applications/{n}/changes": "?from=all&causes=3",
    "applications/{n}/addresses/unsubscribe": f"?token={SECRET}",
}


def day(text):
    return (datetime.date.fromisoformat(text) - datetime.date(1970, 1, 1)).days


# The fields of each command under applications/{n}.
COMMANDS = {
    "decline": {}, "withdraw": {}, "ready": {}, "rest": {}, "reinstate": {}, "revoke": {}, "leave": {}, "enrol": {},
    "claim": {"kindergarten": 1},
    "postpone": {"until": day("2027-03-01")},
    "wish": {"first": 3},
    "reclassify": {"category": "first_priority", "evidence": EVIDENCE},
    "correct": {"birth_year": 2026, "kind": "ordinary"},
    "secret": {"secret_hash": 2 * SECRET},
    "twin": {"twin": 0, "evidence": EVIDENCE},
    "extend": {"last_day": day("2026-12-18")},
    "renew": {"evidence": EVIDENCE},
    "attend": {"kindergarten": 1, "evidence": EVIDENCE},
    "redate": {"applied_at": day("2026-11-01") * 86_400_000, "evidence": EVIDENCE},
    "identify": {"evidence": EVIDENCE},
}


def action_of(row):
    return row.path.removeprefix("applications/{n}/") if row.method == "POST" else None


def record_of(scene, row, application):
    """Returns the type and the fields of the record that staff sign, or None if the route takes no record."""
    match action := action_of(row):
        case _ if action in COMMANDS:
            return action, COMMANDS[action] | {"application": application.number, "child": secrets.token_hex(16)}
        case "decline/wish" | "ready/twins" | "wish/twins":
            return action.partition("/")[0], {"application": application.number}
        case "reassign":
            return "leave", {"application": application.number}
        case "applications":
            return "application", NEW_CHILD | {"category": "general", "child": secrets.token_hex(16),
                                               "secret_hash": secrets.token_hex(32)}
        case "vacancies":
            return "vacancy", PLACE
        case "retractions":
            return "retract", PLACE
        case "details":
            return "details", {"territory": 1, "kindergarten": 1, "content": '{"address": "1 Main Street"}'}
        case "kindergartens":
            return "kindergarten", {"kindergarten": 1, "territory": 1, "open": True, "name": "№1"}
        case "policies":
            return "policy", SETTINGS
        case "calendar":
            return "calendar", {"date": day("2027-05-04"), "working": False}
        case "territories/{t}/calendar":
            return "local_calendar", {"territory": 1, "date": day("2027-05-05"), "working": False}
        case "actors":
            return "actor", {"number": next(scene.numbers), "role": "clerk", "territory": 1,
                             "key_hash": secrets.token_hex(32)}
    return None


def body_of(scene, row, application):
    """Returns the body of a POST request that has no record."""
    match action_of(row):
        case "applications":
            return NEW_CHILD | {"iin": scene.new_iin(), "secret_hash": secrets.token_hex(32)}
        case "applications/find":
            return {"secret_hash": application.code.hash}
        case "compare" | "enrol" | "applications/search" | "kindergartens/{k}/search":
            return {"iin": scene.iin_of(application)}
        case "pseudonyms":
            return {"iin": [portal.iin(1)]}
        case "claim":
            return {"kindergartens": [1]}
        case "wish":
            return {"kindergartens": [3]}
        case "outlook":
            return {"action": "wish", "kindergartens": [3]}
        case "postpone":
            return {"until": "2027-03-01"}
        case "addresses":
            return {"way": "program", "address": f"+7701{next(scene.numbers):07}", "language": "en"}
        case "addresses/confirm":
            return {"token": SECRET}
        case "addresses/renew":
            return {"token": SECRET, "address": "https://localhost/push", "keys": {"p256dh": "", "auth": ""}}
        case "decisions":
            return {"request": secrets.token_hex(16), "reason": "A reason"}
        case "addresses/contact":
            return CONTACT
        case "territories/{t}/contacts":
            return {"contacts": [CONTACT | {"application": application.number}]}
        case "batch":  # test_batch.py tests the rights of the requests in a batch.
            return {"requests": [{"path": "/api/v1/applications", "request": SECRET, "body": {"record": ""}}]}
        case "territories/{t}/known":
            return {"after": 0}
        case "territories/{t}/trial":
            return POLICY
        case "territories/{t}/invitations":
            return {"kindergartens": [{"kindergarten": 3, "version": None, "secret_hash": 2 * SECRET}]}
        case "territories/{t}/invitations/cancel" | "territories/{t}/invitations/reserve":
            return {"kindergartens": [{"kindergarten": 3, "version": SECRET[:16]}]}
        case "invitations/open" | "invitations/use":
            return {"secret": SECRET}
        case "demo/staff":
            return {"key": "", "role": "administrator"}
        case "demo/clock":
            return {"to": "evening", "territory": 1}
    return {}


def seen_of(application):
    return application.queue | {"state": application.public_state, "category": "general"}


def build(scene, row, caller, application):
    """Returns the request in the form that is right for the caller: with a record, a token, a code or nothing."""
    path = (row.full_path + QUERIES.get(row.path, "")).format(
        n=application.number, t=1, k=1, year=application.queue["birth_year"], kind="ordinary", lang="en", old=1, new=2,
        key=scene.used_id, actor=scene.keys["head"].number, hashes="0/000", bundle="000")
    key = scene.keys.get(caller)
    if key and (record := record_of(scene, row, application)):
        body = {"seen": seen_of(application)} if record[0] in COMMANDS else {}
        return Request(path, body_of(scene, row, application) if record[0] == "enrol" else body, record, signer=key)
    codes = {"family": application.code, "family_through_partner": application.code,
             "other_family": scene.other_code, "replaced_code": application.replaced_code}
    return Request(path, body_of(scene, row, application) if row.method == "POST" else None, code=codes.get(caller),
                   staff=key, partner=scene.keys.get(PARTNERS.get(caller)))
