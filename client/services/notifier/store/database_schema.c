/* SPDX-License-Identifier: Apache-2.0 */
/* The schema of the notifier's database.
 *
 * The first column of every table is its INTEGER PRIMARY KEY, and the last is `checksum` (see
 * database.h). The other columns have no constraints, so that a damaged value costs one row instead
 * of failing the integrity check of the whole database. */
#include "client/services/notifier/store/database_schema.h"

#include <stddef.h>

const struct kz_schema_object kz_database_schema[] = {
    /* The fields of struct kz_subscription. The push key and secret are empty for other channels.
     */
    {"subscriptions",
     "CREATE TABLE subscriptions (number INTEGER PRIMARY KEY, application INTEGER, "
     "code_hash BLOB, token BLOB, channel INTEGER, language INTEGER, is_confirmed INTEGER, "
     "outcome INTEGER, notification INTEGER, notified_index INTEGER, notified_time INTEGER, "
     "notified_pending INTEGER, notified_turn INTEGER, notified_deadline INTEGER, "
     "notified_last_day INTEGER, notified_years INTEGER, notified_list INTEGER, "
     "notified_conditions INTEGER, sent_at INTEGER, requested_at INTEGER, ended_at INTEGER, "
     "push_key BLOB, push_secret BLOB, address TEXT, checksum BLOB)"},
    /* The rows are listed in enum kz_counter_id. */
    {"counters", "CREATE TABLE counters (id INTEGER PRIMARY KEY, value INTEGER, checksum BLOB)"},
    /* The fields of struct kz_family_contact, struct kz_look and struct kz_reminder. */
    {"contacts", "CREATE TABLE contacts (application INTEGER PRIMARY KEY, code_hash BLOB, "
                 "name TEXT, phone TEXT, at INTEGER, is_by_staff INTEGER, checksum BLOB)"},
    {"looks", "CREATE TABLE looks (id INTEGER PRIMARY KEY, application INTEGER, code_hash BLOB, "
              "territory INTEGER, actor INTEGER, role INTEGER, kindergarten INTEGER, at INTEGER, "
              "checksum BLOB)"},
    {NULL, "CREATE INDEX looks_by_application ON looks (application)"},
    {NULL, "CREATE INDEX looks_by_actor ON looks (actor)"},
    {"reminders", "CREATE TABLE reminders (application INTEGER PRIMARY KEY, referral INTEGER, "
                  "at INTEGER, checksum BLOB)"},
    /* The stored fields of struct kz_decision. */
    [KZ_SCHEMA_FIRST_ADDITION] =
        {"decisions", "CREATE TABLE decisions (id INTEGER PRIMARY KEY, application INTEGER, "
                      "request BLOB, actor INTEGER, reason TEXT, wants_quiet INTEGER, "
                      "stored_at INTEGER, checksum BLOB)"},
    {NULL, "CREATE INDEX decisions_by_application ON decisions (application)"},
    {"done_requests", "CREATE TABLE done_requests (id INTEGER PRIMARY KEY, hash BLOB, at INTEGER, "
                      "checksum BLOB)"},
    {NULL, "CREATE INDEX done_requests_by_time ON done_requests (at)"},
    {NULL, NULL},
};
