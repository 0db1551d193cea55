/* SPDX-License-Identifier: Apache-2.0 */
/* The JSON Lines format, with one ledger entry on each line. Exports and `-o json` write it, and
 * imports and `kezek load` read it.
 *
 * Invariants:
 * 1. Every entry that can be encoded as a record has exactly one line, and parsing that line yields
 *    the same entry. Importing an export and exporting it again therefore produces the same bytes.
 * 2. Parsing is strict. It rejects unknown types, enum names and fields, missing fields, nulls, and
 *    numbers that are out of range. It accepts any whitespace, escapes and key order. It also
 *    accepts "3" and 3.0 for 3, and "true" for true, because spreadsheets write values like that.
 *
 * This module depends only on the entry schema. It checks neither the rules nor the order of the
 * lines.
 */
#ifndef KZ_JSON_JSON_LINES_H
#define KZ_JSON_JSON_LINES_H

#include "statemachine/base/status.h"
#include "statemachine/record/schema.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_LINE_SIZE_MAX       24576 /* The maximum size of a formatted line, including the NUL. */
#define KZ_LINE_INPUT_SIZE_MAX 65536 /* The limit for an input line. */
#define KZ_LINE_TEXTS_SIZE     KZ_LONG_TEXT_SIZE_MAX

/* ---- Writing ---- */

/* Formats ENTRY as a NUL-terminated line without a newline, and returns the length of the line.
 * ENTRY must be encodable with kz_record_encode(). The keys are in this order:
 *
 *   {"index":…,"term":…,"time":…,"request":"…","actor":…,"type":"…", the fields of the type,
 *    "signed_at":…,"key":"…","signature":"…","result":"…"}
 *
 * A key is omitted if it has no value: an INDEX or TERM of 0, a negative time, KZ_RESULT_NONE, the
 * signature of an unsigned entry, or a request id, cluster id or node key of all zeros. `actor` is
 * omitted from the entries that the cluster writes itself (clock entries and cluster entries),
 * because it is 0 there.
 */
size_t kz_line_format(uint64_t index, uint64_t term, const struct kz_entry *entry,
                      enum kz_result result, char out[static KZ_LINE_SIZE_MAX]);

/* ---- Reading ---- */

enum kz_line_mode {
    KZ_LINE_LEDGER, /* A line of an exported ledger, which must have `time`. */
    /* A command to submit. `time` and the optional fields may be omitted, and are then 0. */
    KZ_LINE_COMMAND,
};

/* A parsed line. Do not copy this struct, because the entry's strings and signature point into
 * it. */
struct kz_line {
    uint64_t index; /* The entry's index, or 0 if the line has none. */
    uint64_t term;  /* The entry's term, or 0 if the line has none. */
    enum kz_result result;
    struct kz_entry entry;
    char texts[KZ_LINE_TEXTS_SIZE];
    uint8_t key[UINT8_MAX];
    uint8_t signature[KZ_SIGNATURE_SIZE];
};

/* Returns true if TEXT contains only whitespace. Editors leave such lines at the end of a file. */
bool kz_line_is_blank(const char *text, size_t size);

/* Parses the SIZE bytes at TEXT into LINE. TEXT may end with a newline.
 *
 * The keys `index`, `term`, `request`, `actor` and `result` are optional. The signature's keys
 * (`signed_at`, `key` and `signature`) must be all present or all absent. In a `membership` entry,
 * `cluster`, `members` and each cluster member's `key` are optional too.
 *
 * ERROR may be NULL. After an error, the content of LINE is undefined.
 * Errors:
 *   KZ_MALFORMED  The line is invalid. The message names the field and its valid values.
 *   KZ_TOO_LARGE  The line is longer than KZ_LINE_INPUT_SIZE_MAX.
 */
enum kz_status kz_line_parse(const char *text, size_t size, enum kz_line_mode mode,
                             struct kz_line *line, struct kz_error *error);

#endif
