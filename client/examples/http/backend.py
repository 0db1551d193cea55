#!/usr/bin/python3
# SPDX-License-Identifier: Apache-2.0
"""The back end of a department's own portal. It keeps territory 1 in portal.db, and sends families' requests.

usage: backend.py apply IIN BIRTH_YEAR      Queue an application, and print its family code.
       backend.py claim IIN KINDERGARTEN    Queue the claim of a place.
       backend.py sync                      Send the queued requests, read the feed to its end, and exit.
       backend.py run                       Do the same until it is stopped.

KEZEK_PORTAL is the gateway's URL. KEZEK_KEY names a key with the roles `auditor` (to read) and `portal` (to write).
"""
import json
import os
import sqlite3
import sys

import kezek

TERRITORY = 1
os.umask(0o077)  # The database has family codes.
db = sqlite3.connect("portal.db", timeout=60)
db.executescript("""
    CREATE TABLE IF NOT EXISTS application (number INTEGER PRIMARY KEY, state, category, kindergarten, last_day);
    CREATE TABLE IF NOT EXISTS feed AS SELECT NULL AS cursor;
    -- `entry` is the index of an accepted request. That of an application is also its number.
    CREATE TABLE IF NOT EXISTS outbox (id INTEGER PRIMARY KEY, iin, action, code, body, request_id, entry, refusal,
                                       not_before DEFAULT 0);
    CREATE VIEW IF NOT EXISTS child AS
        SELECT iin, code, application.* FROM outbox JOIN application ON number = entry AND action = 'apply';""")


def enqueue(iin: str, action: str, code: str, /, **body: object) -> None:
    """The request id is saved before the request is sent, so a retry after a crash is not a second request."""
    with db:
        db.execute("INSERT INTO outbox (iin, action, code, body, request_id) VALUES (?, ?, ?, ?, ?)",
                   (iin, action, code, json.dumps(body), kezek.new_request_id()))


def read_feed(reader: kezek.Staff, wait_s: int = 0) -> bool:
    """Brings the table `application` up to date. Returns True if the ledger was restored."""
    was_restored = False
    while True:
        try:
            page = reader.territory_changes(TERRITORY, *db.execute("SELECT cursor FROM feed").fetchone(), wait_s=wait_s)
        except kezek.StartAgain as restore:
            page, was_restored = reader.territory_changes(TERRITORY, None), True
            # It is safe to repeat a request that was not lost, so if `kept` is unknown, all are repeated.
            db.execute("UPDATE outbox SET entry = NULL WHERE entry > ?", (restore.kept or 0,))
            db.execute("DELETE FROM application")
        with db:  # This also commits those two statements, so there is always a cursor that reveals a further restore.
            db.executemany("REPLACE INTO application "
                           "VALUES (:application, :state, :category, :kindergarten, :last_day)", page.changes)
            db.execute("UPDATE feed SET cursor = ?", (page.next,))
        if not page.more:
            return was_restored


def send_outbox(reader: kezek.Staff, writer: kezek.Partner) -> bool:
    """Returns False if nothing was due. A claim gets its number only here, because a restore can change that."""
    due = db.execute("""SELECT id, action, number, code, body, request_id FROM outbox LEFT JOIN child USING (code)
                        WHERE entry IS NULL AND refusal IS NULL AND not_before <= unixepoch()
                        AND (action = 'apply' OR number IS NOT NULL) ORDER BY id""").fetchall()
    for row, action, number, code, body, request_id in due:
        path, code = (["applications"], None) if action == "apply" else (["applications", number, action], code)
        with db:
            try:
                reply = writer.post(*path, body=json.loads(body), request_id=request_id, code=code)
                db.execute("UPDATE outbox SET entry = ? WHERE id = ?", (reply.entry, row))
            except kezek.Refused as refusal:
                if read_feed(reader):  # The restore may be the cause, so the request is sent again.
                    break
                db.execute("UPDATE outbox SET refusal = ? WHERE id = ?", (refusal.title, row))
            except kezek.RateLimited as limit:  # One child's limit must not delay the other children.
                db.execute("UPDATE outbox SET not_before = unixepoch() + ? WHERE id = ?", (limit.retry_after_s, row))
    return bool(due)


def synchronize(is_endless: bool) -> None:
    url, key = os.environ.get("KEZEK_PORTAL", ""), kezek.Key(os.environ.get("KEZEK_KEY", "department.key"))
    reader, writer = kezek.Staff(url, key), kezek.Partner(url, key, language="en")
    while True:
        # The feed comes first, because only a cursor that is older than a write reveals the loss of that write.
        read_feed(reader, wait_s=1 if is_endless else 0)
        if not send_outbox(reader, writer) and not is_endless:
            return


try:
    match sys.argv[1:]:
        case ["apply", iin, year] if year.isdecimal():
            code, secret_hash = kezek.new_family_code()
            enqueue(iin, "apply", code, territory=TERRITORY, birth_year=int(year), kind="ordinary", iin=iin,
                    secret_hash=secret_hash)
            print(code)
        case ["claim", iin, kindergarten] if kindergarten.isdecimal():
            found = db.execute("SELECT code, state FROM child WHERE iin = ? ORDER BY number DESC", (iin,)).fetchone()
            code, state = found or sys.exit(f"backend.py: {iin} has no accepted application; see the table `outbox`")
            enqueue(iin, "claim", code, kindergartens=[int(kindergarten)], seen={"state": state})
        case ["sync" | "run" as command]:
            synchronize(is_endless=command == "run")
        case _:
            sys.exit(__doc__)
except kezek.Error as error:  # After an outage of a minute, this exits. A service manager should start it again.
    sys.exit(f"backend.py: {error}")
except KeyboardInterrupt:
    pass
