/* SPDX-License-Identifier: Apache-2.0 */
/* An entry of the ledger as one line of JSON: what an export writes, an import and `kezek load`
 * read, and `-o json` answers.
 *
 * Invariants:
 * 1. Every entry that has a record has exactly one line, and that line gives the entry back: an
 *    export, imported, exports the same bytes.
 * 2. Reading is strict: no unknown type, word or field, no missing field, no null, no number that
 *    does not fit. JSON's own freedom (spaces, escapes, the order of keys) is accepted, and so are
 *    "3", 3.0 and "true" for 3 and true, as spreadsheets write them.
 *
 * It knows the record's schema alone: neither the rules nor the order of a ledger's lines. */
#ifndef KZ_JSON_JSON_LINES_H
#define KZ_JSON_JSON_LINES_H

#include "statemachine/base/status.h"
#include "statemachine/record/schema.h"

#include <stddef.h>
#include <stdint.h>

#define KZ_LINE_SIZE_MAX       8192  /* of what is written, the closing zero included */
#define KZ_LINE_INPUT_SIZE_MAX 65536 /* of what is read */
#define KZ_LINE_TEXTS_SIZE     (2 * KZ_MEMBERS_MAX * KZ_ADDRESS_SIZE_MAX)

/* ---- Writing ---- */

/* Writes an entry's line and a closing zero, no newline:
 * {"index":…,"term":…,"time":…,"request":"…","actor":…,"type":"…", the fields,
 *  "signed_at":…,"key":"…","signature":"…","result":"…"}
 * INDEX or TERM 0, a negative time, KZ_RESULT_NONE and a zero request id leave theirs out. So do a
 * cluster id and a member's key that are zero, and an entry that is not signed. `actor` is left out
 * where only 0 is allowed: in clock-driven and cluster entries. ENTRY has a record
 * (kz_record_encode).
 * Returns: the size without the zero. */
size_t kz_line_format(uint64_t index, uint64_t term, const struct kz_entry *entry,
                      enum kz_result result, char out[static KZ_LINE_SIZE_MAX]);

/* ---- Reading ---- */

enum kz_line_mode {
    KZ_LINE_LEDGER,  /* `time` is required */
    KZ_LINE_COMMAND, /* `time` and what the schema calls optional may be missing: 0 */
};

/* A line that was read. Not to be copied: the entry's texts and signature point into it. */
struct kz_line {
    uint64_t index; /* 0: none */
    uint64_t term;  /* 0: none */
    enum kz_result result;
    struct kz_entry entry;
    char texts[KZ_LINE_TEXTS_SIZE];
    uint8_t key[UINT8_MAX];
    uint8_t signature[KZ_SIGNATURE_SIZE];
};

/* Returns: whether TEXT has nothing but spaces: editors leave such lines at the end of a file. */
bool kz_line_is_blank(const char *text, size_t size);

/* Reads the SIZE bytes at TEXT, with or without a newline at the end. `index`, `term`, `request`,
 * `actor`, `result`, a signature (all of it), and a membership's `cluster`, `members` and their
 * `key` may be missing.
 * Returns: KZ_OK; KZ_MALFORMED with a sentence in ERROR (which may be NULL) that names the field
 * and what it may be, KZ_TOO_LARGE over KZ_LINE_INPUT_SIZE_MAX, KZ_NO_MEMORY; LINE then holds
 * nothing of use. */
enum kz_status kz_line_parse(const char *text, size_t size, enum kz_line_mode mode,
                             struct kz_line *line, struct kz_error *error);

#endif
