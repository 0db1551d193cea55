/* SPDX-License-Identifier: Apache-2.0 */
/* The tables and indexes of the notifier's database. */
#ifndef KZ_NOTIFIER_STORE_DATABASE_SCHEMA_H
#define KZ_NOTIFIER_STORE_DATABASE_SCHEMA_H

/* The version of the store, which the database has as its user_version. Version 1 was not a
 * database (store_v1.h). A change to a released table needs a new version and a migration. */
#define KZ_DATABASE_VERSION 2

/* The objects of kz_database_schema from this position on are missing from the stores of earlier
 * releases, and are created when such a store is opened. Those releases ignore them, so the version
 * is the same and an operator can go back. Each such table is followed by an index, so that a
 * damaged definition is not mistaken for a missing table. */
#define KZ_SCHEMA_FIRST_ADDITION 7

/* The rows of the table `counters`. Each may be missing. */
enum kz_counter_id {
    /* The highest subscription number at the time of the last erasure. */
    KZ_COUNTER_LAST_NUMBER = 1,
    /* A random number by which the backup notices that a new store has replaced a lost one. A
     * migrated store has none. */
    KZ_COUNTER_STORE_ID = 2,
    /* The fingerprint of the Web Push key with which the push subscriptions were made. */
    KZ_COUNTER_PUSH_KEY = 3,
    /* If another key is in use, the last subscription that was made with that one. Otherwise 0. */
    KZ_COUNTER_PUSH_KEY_END = 4,
};

struct kz_schema_object {
    const char *table; /* The name of the table, or NULL for an index. */
    const char *sql;   /* The statement that creates it, exactly as SQLite stores it. */
};

/* The objects of the schema. The last element has no `sql`. */
extern const struct kz_schema_object kz_database_schema[];

#endif
