/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit root`, which prints the Merkle root (RFC 6962) of the entries up to a
 * given one, as one line of hex digits. It hashes the records themselves, and does not trust any
 * stored hash. */
#include "client/audit/audit.h"
#include "client/audit/read_ahead.h"
#include "client/audit/time_to_index.h"
#include "log/merkle/tree.h"
#include "statemachine/base/hex.h"

#include <stdio.h>

static void add_batch(struct kz_tree *tree, const struct kz_batch *batch)
{
    for (uint32_t i = 0; i < batch->count; i++) {
        uint32_t size = 0;
        uint8_t leaf[KZ_LEAF_HASH_SIZE];
        const uint8_t *record = kz_batch_record(batch, i, &size);
        kz_hash_leaf(record, size, leaf);
        kz_tree_add(tree, leaf);
    }
}

static enum kz_status compute_root(struct kz_log *log, uint64_t at,
                                   uint8_t out_root[static KZ_LEAF_HASH_SIZE],
                                   struct kz_error *error)
{
    struct kz_read_ahead *reader = NULL;
    enum kz_status status = kz_read_ahead_start(log, 1, at, KZ_READ_AHEAD_RECORDS, &reader, error);
    if (status != KZ_OK) return status;

    struct kz_tree tree = {0};
    struct kz_read_ahead_chunk chunk;
    struct kz_progress_line progress = kz_progress_line_start("hashed", at);
    while ((status = kz_read_ahead_next(reader, &chunk, error)) == KZ_OK) {
        add_batch(&tree, chunk.batch);
        kz_read_ahead_chunk_finish(&chunk);
        kz_progress_line_show(&progress, tree.size);
    }
    kz_progress_line_end(&progress);
    kz_read_ahead_stop(reader);
    if (status != KZ_NOT_FOUND) return status;
    kz_tree_root(&tree, out_root);
    return KZ_OK;
}

static int print_root(const struct kz_ledger_access *source, const struct kz_when *when)
{
    uint64_t at = 0;
    int exit_code = kz_when_find_last(source, when, 0, &at);
    if (exit_code != KZ_EXIT_OK) return exit_code;

    uint8_t root[KZ_LEAF_HASH_SIZE];
    struct kz_error error = {.text = ""};
    if (compute_root(source->log, at, root, &error) == KZ_OK) {
        char text[2 * KZ_LEAF_HASH_SIZE + 1];
        (void)puts(kz_hex_write(root, sizeof root, text));
    } else {
        exit_code = kz_report_error(&error);
    }
    return exit_code;
}

int kz_audit_root(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *data = NULL;
    struct kz_when when = {0};
    const struct kz_option options[] = {
        kz_audit_option_data(&data),
        kz_audit_option_at(&when),
    };
    if (!kz_audit_read_options(self, options, 2, count, arguments, &exit_code)) return exit_code;

    struct kz_ledger_access directory;
    exit_code = kz_audit_open(data, KZ_LOG_READ_ONLY, &directory);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    exit_code = print_root(&directory, &when);
    kz_ledger_access_close(&directory);
    return exit_code;
}
