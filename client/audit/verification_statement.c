/* SPDX-License-Identifier: Apache-2.0 */
/* The formatting of the statement that `kezek-audit verify` prints. */
#include "client/audit/verification_statement.h"

#include "client/audit/witness_statement.h"
#include "client/replay/proof/ledger_voters.h"
#include "statemachine/base/hex.h"
#include "statemachine/record/date.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define TIME_SIZE 48

/* Formats the time of entry INDEX as "2026-11-23 18:00". The entries that create a cluster have no
 * timestamp, so for those the time of the next entry that has one is used. */
static enum kz_status write_time(struct kz_log *log, uint64_t index,
                                 char out_text[static TIME_SIZE], struct kz_error *error)
{
    int64_t time = 0;
    for (; time == 0 && index <= kz_log_last_index(log); index++) {
        uint32_t size = 0;
        struct kz_batch *batch = NULL;
        enum kz_status status = kz_log_read(log, index, 1, 0, &batch, error);
        if (status != KZ_OK) return status;
        time = kz_record_time(kz_batch_record(batch, 0, &size));
        kz_batch_release(batch);
    }
    int32_t minutes = 0;
    char date[KZ_DATE_TEXT_SIZE];
    char hour[KZ_HOUR_TEXT_SIZE];
    kz_date_format(kz_date_at(time, 0, &minutes), date);
    kz_hour_format(minutes, hour);
    (void)snprintf(out_text, TIME_SIZE, "%s %s", date, hour);
    return KZ_OK;
}

static void print_hex(const char *name, const uint8_t *bytes, size_t size, const char *what)
{
    char text[2 * KZ_HASH_SIZE + 1];
    (void)printf("%-12s%s%s\n", name, kz_hex_write(bytes, size, text), what);
}

static enum kz_status print_signed(const struct kz_statement *statement, struct kz_error *error)
{
    const struct kz_verified_checkpoint *last_trusted = statement->last_trusted;
    const struct kz_checkpoint_fields *checkpoint = &last_trusted->checkpoint;
    bool by_ledger = statement->cluster_file == NULL || last_trusted->is_learned;
    char time[TIME_SIZE];
    enum kz_status status = write_time(statement->log, checkpoint->at, time, error);
    if (status != KZ_OK) return status;

    (void)printf("signed      entries 1 to %" PRIu64 ", up to %s UTC, by %u of %u nodes with the "
                 "keys that %s names\n",
                 checkpoint->at, time, last_trusted->signers.signers, last_trusted->signers.nodes,
                 by_ledger ? "the ledger itself" : statement->cluster_file);
    print_hex("", checkpoint->root, KZ_HASH_SIZE, " is their root");
    if (last_trusted->is_learned)
        (void)printf("keys        learned from the ledger, beginning with those that %s names\n",
                     statement->cluster_file);
    return KZ_OK;
}

/* Prints which entries are not covered by signatures, and why. */
static void print_unsigned(const struct kz_statement *statement, uint64_t signed_up_to,
                           uint64_t last)
{
    if (signed_up_to == last) return;
    if (signed_up_to == 0)
        (void)printf("not signed  all entries: ");
    else if (signed_up_to + 1 == last)
        (void)printf("not signed  entry %" PRIu64 ": ", last);
    else
        (void)printf("not signed  entries %" PRIu64 " to %" PRIu64 ": ", signed_up_to + 1, last);
    if (statement->finding != NULL)
        (void)printf("nothing shows that they are the cluster's\n");
    else if (signed_up_to == 0)
        (void)printf(
            "the ledger has no checkpoint, so it does not show that it is the cluster's\n");
    else
        (void)printf("the nodes had not signed them yet, and a later copy shows more\n");
}

/* Formats the time of the ledger's first or last entry. If that entry is corrupted and the
 * statement already reports a problem, writes "?" instead of failing. */
static enum kz_status write_boundary_time(const struct kz_statement *statement, uint64_t index,
                                          char out_text[static TIME_SIZE], struct kz_error *error)
{
    enum kz_status status = write_time(statement->log, index, out_text, error);
    if (status != KZ_CORRUPT || statement->finding == NULL) return status;
    (void)snprintf(out_text, TIME_SIZE, "?");
    return KZ_OK;
}

/* Prints a line for each earlier cluster. If a `membership` entry is corrupted and the statement
 * already reports a problem, prints nothing instead of failing. */
static enum kz_status print_restores(const struct kz_statement *statement, struct kz_error *error)
{
    struct kz_voter_history history;
    uint64_t printed = 0;
    enum kz_status status = kz_ledger_voters_read(statement->log, &history, error);
    if (status != KZ_OK) return status == KZ_CORRUPT && statement->finding != NULL ? KZ_OK : status;

    for (unsigned i = 0; i < history.count; i++) {
        char text[2 * KZ_ID_SIZE + 1];
        const uint8_t *cluster = history.periods[i].cluster;
        uint64_t kept = kz_voter_history_kept(&history, cluster, history.cluster);
        if (kept <= printed) continue;
        (void)printf("restored    after entry %" PRIu64 " of the cluster %s\n", kept,
                     kz_hex_write(cluster, KZ_ID_SIZE, text));
        printed = kept;
    }
    return KZ_OK;
}

enum kz_status kz_statement_print(const struct kz_statement *statement, struct kz_error *error)
{
    static const uint8_t none[KZ_ID_SIZE];
    uint64_t last = kz_log_last_index(statement->log);
    uint64_t signed_up_to =
        statement->last_trusted->entry == 0 ? 0 : statement->last_trusted->checkpoint.at;
    char first_time[TIME_SIZE];
    char last_time[TIME_SIZE];

    if (last == 0) return KZ_OK;
    enum kz_status status = write_boundary_time(statement, 1, first_time, error);
    if (status == KZ_OK) status = write_boundary_time(statement, last, last_time, error);
    if (status != KZ_OK) return status;

    (void)printf("\n");
    if (memcmp(statement->cluster, none, KZ_ID_SIZE) == 0)
        (void)printf("cluster     not named\n");
    else
        print_hex("cluster", statement->cluster, KZ_ID_SIZE, "");
    status = print_restores(statement, error);
    if (status != KZ_OK) return status;
    (void)printf("period      %s to %s UTC\n", first_time, last_time);
    if (statement->finding == NULL)
        print_hex("root", statement->root, KZ_HASH_SIZE, "");
    else
        (void)printf("found       %s\n", statement->finding);
    if (signed_up_to > 0) status = print_signed(statement, error);
    print_unsigned(statement, signed_up_to, last);
    if (statement->witnesses != NULL) kz_witness_statement_print(statement->witnesses, last);
    if (statement->witness_finding != NULL)
        (void)printf("found       %s\n", statement->witness_finding);
    if (statement->finding != NULL)
        (void)printf("next        keep this copy; `kezek-audit compare` with another one shows the "
                     "first entry that differs\n");
    return status;
}
