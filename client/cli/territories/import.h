/* SPDX-License-Identifier: Apache-2.0 */
/* The state of a running `kezek territory import`. import.c reads the file and the ledger,
 * import_matching.c pairs their territories, and import_writer.c writes the differences. Each step
 * reports any error, and returns an exit code. */
#ifndef KZ_CLI_TERRITORIES_IMPORT_H
#define KZ_CLI_TERRITORIES_IMPORT_H

#include "client/cli/territories/classifier.h"
#include "client/cli/territories/stored_territory.h"

enum kz_import_action {
    KZ_IMPORT_IGNORE, /* The territory is not in the selected part of the classifier. */
    KZ_IMPORT_CREATE,
    KZ_IMPORT_UPDATE,
    KZ_IMPORT_UNCHANGED,
    KZ_IMPORT_SKIP,     /* It is in use, but has no details that the keys could be added to. */
    KZ_IMPORT_VANISHED, /* The classifier no longer has its code. */
    KZ_IMPORT_ACTION_COUNT,
};

struct kz_import_item {
    struct kz_stored_territory stored;
    const struct kz_kato_row *row; /* The same territory in the classifier, or NULL. */
    bool is_linked;                /* True if --link names it. */
    enum kz_import_action action;
};

struct kz_import {
    const struct cli *cli;
    struct kezek_connection *connection;
    uint32_t actor;
    struct kz_classifier classifier;
    uint32_t region; /* The first two digits of the selected codes, or 0 for all regions. */
    /* The ledger's territories, followed by those to create. It has room for one more item for
     * each row of the classifier. */
    struct kz_import_item *items;
    size_t count;
};

/* Returns true if CODE is in the selected region. */
bool kz_import_selects(const struct kz_import *import, uint32_t code);

/* Finds the row of each item, and adds an item for each selected row that has none. It fails if a
 * new territory could be the duplicate of an existing one. */
int kz_import_match(struct kz_import *import);

/* Sets the action of each selected item, and checks that it can be written. */
int kz_import_plan(struct kz_import *import);

/* Writes the items to create and to update. */
int kz_import_write(struct kz_import *import);

#endif
