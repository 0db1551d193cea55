/* SPDX-License-Identifier: Apache-2.0 */
/* The option `--witnessed FILE`: reads the note that a gateway serves at /witnessed/checkpoint, and
 * compares it with a ledger. */
#ifndef KZ_AUDIT_VERIFICATION_WITNESSED_NOTE_H
#define KZ_AUDIT_VERIFICATION_WITNESSED_NOTE_H

#include "client/audit/verification/saved_text.h"
#include "client/replay/proof/witness_verdict.h"
#include "log/log.h"

struct kz_witnessed_note {
    const char *path;                          /* NULL if the option was not given. */
    struct kz_witnessed_checkpoint checkpoint; /* Its size is 0 until the note is read. */
};

/* Reads the note at NOTE's path, if it has one.
 * Errors: KZ_USAGE if the path is wrong, KZ_IO, KZ_CORRUPT if the file is not such a note. */
enum kz_status kz_witnessed_note_read(struct kz_witnessed_note *note, struct kz_error *error);

/* Does the same for a command that evaluates POLICY, which is from the file CLUSTER_FILE. That is
 * NULL if the command was given none. Errors: also KZ_USAGE if there is a note but no policy. */
enum kz_status kz_witnessed_note_read_pinned(struct kz_witnessed_note *note,
                                             const struct kz_witness_policy *policy,
                                             const char *cluster_file, struct kz_error *error);

/* Parses TEXT, which was read from NOTE's path. Errors: KZ_CORRUPT. */
enum kz_status kz_witnessed_note_take(struct kz_witnessed_note *note,
                                      const struct kz_saved_text *text, struct kz_error *error);

/* If NOTE has no path, and LOG is a ledger file with a note, reads that note. PATH names the file.
 * Errors: KZ_CORRUPT. */
enum kz_status kz_witnessed_note_read_packed(struct kz_witnessed_note *note, const char *path,
                                             const struct kz_log *log, struct kz_error *error);

/* Compares NOTE's tree with LOG. An absent note is consistent with every ledger. It takes about 0.3
 * µs per entry. Errors: KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_witnessed_note_compare(const struct kz_witnessed_note *note, struct kz_log *log,
                                         struct kz_tree_comparison *out_tree,
                                         struct kz_error *error);

/* Formats the link from the first AT entries of LOG to NOTE, which must be consistent with LOG and
 * cover AT. Errors: KZ_CORRUPT, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_witnessed_note_link(const struct kz_witnessed_note *note, struct kz_log *log,
                                      uint64_t at, char out_text[static KZ_WITNESS_LINK_SIZE],
                                      struct kz_error *error);

#endif
