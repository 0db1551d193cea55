/* SPDX-License-Identifier: Apache-2.0 */
/* kezek-audit compare: the first entry in which two ledgers differ. Terms do not count: an import
 * may have others. */
#include "client/audit/audit.h"
#include "client/audit/read_ahead.h"
#include "client/common/json/json_lines.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

/* One of the two ledgers, and how far it was read. */
struct side {
    const char *path;
    struct kz_source source;
    struct kz_read_ahead *feed;
    struct kz_read_ahead_chunk piece; /* the last one read */
    uint32_t used;                    /* entries of it */
};

/* Begins to read the entries up to LAST. */
static int start(struct side *side, uint64_t last)
{
    struct kz_error error = {.text = ""};
    if (kz_read_ahead_start(side->source.log, 1, last, KZ_FEED_RESULTS, &side->feed, &error) ==
        KZ_OK)
        return KZ_EXIT_OK;
    return kz_report_error(&error);
}

/* An entry where it was read. */
struct version {
    const uint8_t *record;
    uint32_t size;
    uint8_t result;
};

/* Errors: KZ_NOT_FOUND (the end), and those of kz_read_ahead_next(). */
static enum kz_status next(struct side *side, struct version *out_version, struct kz_error *error)
{
    if (side->piece.batch == NULL || side->used == side->piece.batch->count) {
        kz_read_ahead_chunk_finish(&side->piece);
        side->used = 0;
        enum kz_status status = kz_read_ahead_next(side->feed, &side->piece, error);
        if (status != KZ_OK) return status;
    }
    out_version->result = side->piece.results[side->used];
    out_version->record = kz_batch_record(side->piece.batch, side->used++, &out_version->size);
    return KZ_OK;
}

/* A result that one of them does not know yet is no difference. */
static bool is_same(const struct version *a, const struct version *b)
{
    return a->size == b->size && memcmp(a->record, b->record, a->size) == 0 &&
           (a->result == b->result || a->result == KZ_RESULT_NONE || b->result == KZ_RESULT_NONE);
}

static void print_version(const struct side *side, uint64_t index, const struct version *version)
{
    struct kz_entry entry;
    char line[KZ_LINE_SIZE_MAX] = "not a record that this program knows";
    if (kz_record_decode(version->record, version->size, &entry) == KZ_OK) {
        enum kz_result result =
            kz_type_is_cluster(entry.type) ? KZ_RESULT_NONE : (enum kz_result)version->result;
        (void)kz_line_format(index, 0, &entry, result, line);
    }
    (void)printf("%s: %s\n", side->path, line);
}

/* Compares the entries up to LAST. */
static int compare_entries(struct side *a, struct side *b, uint64_t last)
{
    struct kz_error error = {.text = ""};
    struct kz_progress_line progress = kz_progress_line_start("compared", last);
    int exit_code = KZ_EXIT_OK;
    for (uint64_t index = 1; index <= last && exit_code == KZ_EXIT_OK; index++) {
        struct version one;
        struct version other;
        struct side *bad = next(a, &one, &error) != KZ_OK ? a : NULL;
        if (bad == NULL && next(b, &other, &error) != KZ_OK) bad = b;
        if (bad != NULL) {
            kz_report("%s: %s", bad->path, error.text);
            exit_code = error.status == KZ_CORRUPT ? KZ_EXIT_NOT_VERIFIED : KZ_EXIT_FAILED;
        } else if (!is_same(&one, &other)) {
            kz_progress_line_end(&progress);
            (void)printf("entry %" PRIu64 " differs\n", index);
            print_version(a, index, &one);
            print_version(b, index, &other);
            return KZ_EXIT_NOT_VERIFIED;
        }
        if (index % 4096 == 0) kz_progress_line_show(&progress, index);
    }
    kz_progress_line_end(&progress);
    return exit_code;
}

/* Compares up to the end of the shorter ledger. */
static int compare(struct side *a, struct side *b)
{
    uint64_t last_a = kz_log_last_index(a->source.log);
    uint64_t last_b = kz_log_last_index(b->source.log);
    uint64_t last = last_a < last_b ? last_a : last_b;
    int exit_code = start(a, last);
    if (exit_code == KZ_EXIT_OK) exit_code = start(b, last);
    if (exit_code == KZ_EXIT_OK) exit_code = compare_entries(a, b, last);
    if (exit_code != KZ_EXIT_OK) return exit_code;

    (void)printf("%" PRIu64 " entries are equal", last);
    if (last_a != last_b) {
        (void)printf("; %s goes on to entry %" PRIu64, last_a > last ? a->path : b->path,
                     last_a > last ? last_a : last_b);
    }
    (void)printf("\n");
    return KZ_EXIT_OK;
}

static void close_side(struct side *side)
{
    kz_read_ahead_chunk_finish(&side->piece);
    if (side->feed != NULL) kz_read_ahead_stop(side->feed);
    kz_source_close(&side->source);
}

int kz_audit_compare(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    bool is_about_options = count > 0 && arguments[0][0] == '-';
    if (is_about_options && !kz_options_read(self, NULL, 0, count, arguments, &exit_code))
        return exit_code;
    if (count != 2) {
        kz_report("compare takes two directories: kezek-audit compare DIR DIR");
        return KZ_EXIT_USAGE;
    }
    struct side a = {.path = arguments[0]};
    struct side b = {.path = arguments[1]};
    exit_code = kz_audit_open(a.path, KZ_LOG_READ_ONLY, &a.source);
    if (exit_code != KZ_EXIT_OK) return exit_code;
    exit_code = kz_audit_open(b.path, KZ_LOG_READ_ONLY, &b.source);
    if (exit_code == KZ_EXIT_OK) {
        exit_code = compare(&a, &b);
        close_side(&b);
    }
    close_side(&a);
    return exit_code;
}
