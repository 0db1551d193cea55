/* SPDX-License-Identifier: Apache-2.0 */
/* Reading of witnessed notes, and their comparison with a ledger. */
#include "client/audit/verification/witnessed_note.h"

#include "client/replay/history/time_search.h"
#include "log/ledger_file/reader.h"
#include "log/tlog_tiles.h"

#include <string.h>

enum kz_status kz_witnessed_note_read(struct kz_witnessed_note *note, struct kz_error *error)
{
    struct kz_saved_text text;
    if (note->path == NULL) return KZ_OK;
    enum kz_status status = kz_saved_text_read(note->path, &text, error);
    return status == KZ_OK ? kz_witnessed_note_take(note, &text, error) : status;
}

enum kz_status kz_witnessed_note_take(struct kz_witnessed_note *note,
                                      const struct kz_saved_text *text, struct kz_error *error)
{
    struct kz_error reason = {.text = ""};
    if (text->is_cut || text->size > KZ_LEDGER_FILE_NOTE_SIZE_MAX)
        (void)kz_error_set(&reason, KZ_TOO_LARGE, "it is too large");
    else if (kz_witnessed_note_parse(text->bytes, text->size, &note->checkpoint, &reason) == KZ_OK)
        return KZ_OK;
    return kz_error_set(
        error, KZ_CORRUPT,
        "%s: %s. --witnessed needs the response to the portal's GET /witnessed/checkpoint",
        note->path, reason.text);
}

enum kz_status kz_witnessed_note_read_pinned(struct kz_witnessed_note *note,
                                             const struct kz_witness_policy *policy,
                                             const char *cluster_file, struct kz_error *error)
{
    if (note->path == NULL || kz_witness_policy_is_pinned(policy))
        return kz_witnessed_note_read(note, error);
    return kz_error_set(error, KZ_USAGE,
                        "--witnessed needs %s that pins witnesses. Add this member to %s, with the "
                        "key that each witness publishes: \"witnesses\": {\"origin\": \"ORIGIN\", "
                        "\"keys\": [\"VERIFIER KEY\", …]}",
                        cluster_file == NULL ? "--cluster-file with a file" : "a cluster file",
                        cluster_file == NULL ? "the file" : cluster_file);
}

enum kz_status kz_witnessed_note_read_packed(struct kz_witnessed_note *note, const char *path,
                                             const struct kz_log *log, struct kz_error *error)
{
    struct kz_error reason = {.text = ""};
    if (note->path != NULL || kz_log_file(log) == NULL) return KZ_OK;
    const struct kz_ledger_file_header *header = kz_ledger_file_describe(kz_log_file(log));
    if (header->note_size == 0) return KZ_OK;

    note->path = path;
    if (kz_witnessed_note_parse(header->note, header->note_size, &note->checkpoint, &reason) ==
        KZ_OK)
        return KZ_OK;
    return kz_error_set(error, KZ_CORRUPT,
                        "the witnessed note in %s is malformed: %s. Download the ledger again",
                        path, reason.text);
}

enum kz_status kz_witnessed_note_compare(const struct kz_witnessed_note *note, struct kz_log *log,
                                         struct kz_tree_comparison *out_tree,
                                         struct kz_error *error)
{
    const struct kz_witnessed_checkpoint *checkpoint = &note->checkpoint;
    struct kz_tiles *tiles = NULL;
    uint8_t root[KZ_LEAF_HASH_SIZE];

    if (checkpoint->size == 0 || checkpoint->size > kz_log_last_index(log)) {
        *out_tree = (struct kz_tree_comparison){
            .relation = checkpoint->size == 0 ? KZ_TREE_CONSISTENT : KZ_TREE_LONGER};
        return KZ_OK;
    }
    int64_t time_ms = 0;
    enum kz_status status = kz_time_search_read(log, checkpoint->size, &time_ms, error);
    if (status == KZ_OK) status = kz_tlog_tiles(log, checkpoint->size, &tiles, error);
    if (status != KZ_OK) return status;
    kz_tiles_root(tiles, root);
    kz_tiles_destroy(tiles);
    int64_t time_s = time_ms < 1000 ? 1 : time_ms / 1000; /* An entry without a time is old. */
    bool is_same = memcmp(root, checkpoint->root, sizeof root) == 0;
    *out_tree =
        (struct kz_tree_comparison){is_same ? KZ_TREE_CONSISTENT : KZ_TREE_DIFFERENT, time_s};
    return KZ_OK;
}

enum kz_status kz_witnessed_note_link(const struct kz_witnessed_note *note, struct kz_log *log,
                                      uint64_t at, char out_text[static KZ_WITNESS_LINK_SIZE],
                                      struct kz_error *error)
{
    struct kz_tiles *tiles = NULL;
    struct kz_witness_link link;

    enum kz_status status = kz_tlog_tiles(log, note->checkpoint.size, &tiles, error);
    if (status != KZ_OK) return status;
    const struct kz_subtrees subtrees = kz_tiles_subtrees(tiles);
    status = kz_witness_link_build(&subtrees, at, &note->checkpoint, &link);
    kz_tiles_destroy(tiles);
    if (status != KZ_OK)
        return kz_error_set(error, status, "cannot read the ledger's leaf hashes: %s",
                            kz_status_text(status));
    (void)kz_witness_link_format(&link, out_text);
    return KZ_OK;
}
