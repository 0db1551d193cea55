/* SPDX-License-Identifier: Apache-2.0 */
#include "log/backup/restore.h"

#include "log/backup/divergence.h"
#include "log/backup/file_owner.h"
#include "log/backup/move_aside.h"
#include "log/backup/source_ledger.h"
#include "log/backup/staging_directory.h"
#include "log/files/append_files.h"
#include "log/files/node_files.h"

#include <inttypes.h>
#include <string.h>
#include <sys/stat.h>

#define RULES_WITH_FOUNDERS 4 /* R41 */

/* ---- Who the new cluster is ---- */

static bool is_same_text(struct kz_text a, struct kz_text b)
{
    return a.size == b.size && memcmp(a.bytes, b.bytes, a.size) == 0;
}

/* Takes the voters of FORMER. Their keys stay behind: a new machine has a new one. */
static void take_voters(struct kz_membership_fields *members,
                        const struct kz_membership_fields *former)
{
    for (uint8_t i = 0; i < former->count; i++) {
        const struct kz_member *member = &former->members[i];
        if (member->role != KZ_VOTER) continue;
        members->members[members->count++] =
            (struct kz_member){.id = member->id, .role = KZ_VOTER, .peer = member->peer};
    }
}

/* Notes what SOURCE's ledger ends with; FOUNDING's own entry counts for nothing there. */
static enum kz_status note_end(struct kz_restore *restoring, struct kz_log *log,
                               struct kz_error *error)
{
    uint32_t size = 0;
    struct kz_batch *last = NULL;
    uint64_t index = restoring->founding.index - 1;
    uint64_t applied = kz_log_applied_index(log);
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &last, error);
    if (status != KZ_OK) return status;
    restoring->end =
        (struct kz_ledger_end){.index = index,
                               .term = kz_batch_term(last, 0),
                               .time = kz_record_time(kz_batch_record(last, 0, &size))};
    restoring->open_count = index > applied ? index - applied : 0;
    kz_batch_release(last);
    return KZ_OK;
}

enum kz_status kz_restore_begin(struct kz_restore *restoring, struct kz_source *out_source,
                                struct kz_error *error)
{
    struct kz_cluster_bootstrap *founding = &restoring->founding;
    enum kz_status status = kz_source_open(restoring->source, KZ_LOG_READ_ONLY, out_source, error);
    if (status != KZ_OK) return status;

    struct kz_log *log = out_source->log;
    status = kz_log_read_members(log, &restoring->former, &restoring->former_index,
                                 &restoring->former_batch, error);
    if (founding->members.count == 0) take_voters(&founding->members, &restoring->former);
    if (status == KZ_OK && founding->members.count == 0) {
        status = kz_error_set(error, KZ_USAGE,
                              "the ledger names no nodes: name those of the new cluster with "
                              "--cluster 1=ADDR:PORT,2=ADDR:PORT,…");
    }
    if (status == KZ_OK) status = kz_cluster_bootstrap_prepare(founding, log, error);
    if (status == KZ_OK) status = note_end(restoring, log, error);
    if (status != KZ_OK) kz_source_close(out_source);
    return status;
}

void kz_restore_finish(struct kz_restore *restoring)
{
    kz_batch_release(restoring->former_batch);
    restoring->former_batch = NULL;
}

/* Gives the new administrator a number that nobody has. Errors: KZ_USAGE: the ledger's rules know
 * no way to one. */
static enum kz_status number_administrator(struct kz_cluster_bootstrap *founding,
                                           const struct kz_ledger_end *end, struct kz_error *error)
{
    if (founding->administrator == NULL) return KZ_OK;
    founding->actor = end->actor < UINT32_MAX ? end->actor + 1 : 1;
    if (end->rules >= RULES_WITH_FOUNDERS) return KZ_OK;
    return kz_error_set(
        error, KZ_USAGE,
        "--administrator: the ledger has version %" PRIu32
        " of the rules, and such an administrator comes with version %d. Restore it "
        "without this option, start all nodes, which brings the new version, stop "
        "them, and type this again with the node's own directory",
        end->rules, RULES_WITH_FOUNDERS);
}

/* Returns whether STATUS means that a file could not be read, so that its content is unknown. A
 * restore replaces a file that is missing or damaged, but never an unreadable one. */
static bool is_unreadable(enum kz_status status)
{
    return status == KZ_IO || status == KZ_NO_MEMORY || status == KZ_NO_SPACE;
}

/* ---- SOURCE is DATA ---- */

static bool is_same_directory(const char *a, const char *b)
{
    struct stat one;
    struct stat other;
    return stat(a, &one) == 0 && stat(b, &other) == 0 && one.st_dev == other.st_dev &&
           one.st_ino == other.st_ino;
}

/* Returns: whether a lone node is to be alone with the same address. It needs nobody to go on. */
static bool is_alone(const struct kz_restore *restoring, const struct kz_identity *identity)
{
    const struct kz_member *present = &restoring->former.members[0];
    const struct kz_member *wanted = &restoring->founding.members.members[0];
    return identity->id != 0 && restoring->founding.administrator == NULL &&
           restoring->former.count == 1 && restoring->founding.members.count == 1 &&
           present->id == wanted->id && is_same_text(present->peer, wanted->peer);
}

/* Adds the membership to the ledger of DATA, which nobody can start meanwhile. */
static enum kz_status found_in_place(struct kz_restore *restoring, struct kz_source *source,
                                     struct kz_error *error)
{
    const char *data = restoring->data;
    const struct kz_identity nobody = {.id = 0};
    const struct kz_vote none = {.term = 0};
    struct kz_identity identity = nobody;
    struct kz_vote vote = none;
    enum kz_status status = kz_identity_read(data, &identity, &vote, error);
    if (is_unreadable(status)) return status;
    bool has_identity = status == KZ_OK;
    if (is_alone(restoring, &identity)) {
        uint32_t count = 0;
        const struct kz_term_run *runs = kz_log_term_runs(source->log, &count);
        restoring->was_done = true;
        restoring->founding.index = restoring->former_index;
        restoring->founding.term = kz_terms_find(runs, count, restoring->former_index);
        memcpy(restoring->founding.cluster, identity.cluster, KZ_ID_SIZE);
        return KZ_OK;
    }
    kz_log_close(source->log);
    source->log = NULL;
    /* An older copy of the ledger is good enough where nothing newer is left. */
    status = kz_reached_forget(data, error);
    if (status == KZ_OK) status = kz_log_open(data, KZ_LOG_EXISTING, 0, &source->log, error);
    if (status == KZ_OK) status = kz_identity_write(data, &nobody, &none, error);
    if (status != KZ_OK) return status;

    status = kz_cluster_bootstrap_append(&restoring->founding, source->log, error);
    if (status == KZ_OK) return kz_cluster_bootstrap_sign(&restoring->founding, data, error);
    if (has_identity) (void)kz_identity_write(data, &identity, &vote, NULL);
    return status;
}

/* ---- SOURCE is not DATA ---- */

/* Returns: the last entry of PRESENT that somebody may miss. What an earlier restore appended
 * counts for nothing until a node has opened it (IDENTITY has its id then). */
static uint64_t find_last(const struct kz_log *present, const struct kz_identity *identity)
{
    uint32_t run_count = 0;
    uint32_t membership_count = 0;
    uint64_t last = kz_log_last_index(present);
    const struct kz_term_run *runs = kz_log_term_runs(present, &run_count);
    const uint64_t *memberships = kz_log_memberships(present, &membership_count);
    bool is_founding = identity->id == 0 && last > 1 && membership_count > 0 &&
                       memberships[membership_count - 1] + 1 >= last &&
                       runs[run_count - 1].first_index == memberships[membership_count - 1];
    return is_founding ? memberships[membership_count - 1] - 1 : last;
}

/* Compares the ledger PRESENT of DATA with SOURCE, which is to take its place. No command that may
 * have been acknowledged is left behind unasked. Entries that the nodes wrote by themselves give
 * way to commands that SOURCE alone has: the new cluster's clock writes them again. */
static enum kz_status compare(const struct kz_restore *restoring, struct kz_log *source,
                              struct kz_log *present, const struct kz_identity *identity,
                              struct kz_error *error)
{
    uint32_t count = 0;
    const char *data = restoring->data;
    const struct kz_ledger_end *end = &restoring->end;
    const struct kz_term_run *runs = kz_log_term_runs(present, &count);
    uint64_t last = find_last(present, identity);
    uint64_t term = kz_terms_find(runs, count, last);
    bool is_newer = term > end->term || (term == end->term && last > end->index);
    /* A later leader may have replaced entries that have no result. */
    uint64_t counted = term < end->term ? kz_log_applied_index(present) : last;
    uint64_t shared = 0;
    uint64_t here = 0;
    uint64_t there = 0;
    enum kz_status status = kz_divergence_point_find(
        source, present, last < end->index ? last : end->index, &shared, error);
    if (status == KZ_OK)
        status = kz_divergence_point_count_commands(present, shared, counted, &here, error);
    if (status == KZ_OK)
        status = kz_divergence_point_count_commands(source, shared, end->index, &there, error);
    if (status != KZ_OK) return status;

    if (here == 0 && (there > 0 || !is_newer)) return KZ_OK;
    if (there > 0) {
        return kz_error_set(
            error, KZ_EXISTS,
            "both ledgers went on after entry %" PRIu64 ", and only one can be restored. Commands "
            "since then: %" PRIu64 " in %s, %" PRIu64 " in %s. To keep those in %s, restore it on "
            "all machines. To forget them, first type: mv %s/ledger %s/ledger.old",
            shared, there, restoring->source, here, data, data, data, data);
    }
    return kz_error_set(
        error, KZ_EXISTS,
        "%s has newer entries: it ends with entry %" PRIu64 " of term %" PRIu64
        ", and %s with entry %" PRIu64 " of term %" PRIu64
        ". Restore %s, or a copy of it, on all machines. If its entries are to be forgotten, "
        "move them away first: mv %s/ledger %s/ledger.old",
        data, last, term, restoring->source, end->index, end->term, data, data, data);
}

/* Looks at the ledger that DATA holds, unless it is missing or damaged. */
static enum kz_status look_at_present(struct kz_restore *restoring, struct kz_log *source,
                                      struct kz_error *error)
{
    const char *data = restoring->data;
    const struct kz_cluster_bootstrap *founding = &restoring->founding;
    struct kz_log *present = NULL;
    struct kz_identity identity = {.id = 0};
    struct kz_vote vote;
    struct kz_error reason = {.text = ""};
    enum kz_status status = kz_identity_read(data, &identity, &vote, error);
    if (is_unreadable(status)) return status;

    status = kz_log_open(data, KZ_LOG_READ_ONLY, 0, &present, &reason);
    if (status == KZ_NOT_FOUND || status == KZ_CORRUPT || status == KZ_MALFORMED ||
        status == KZ_MISMATCH)
        return KZ_OK;
    if (status != KZ_OK) {
        return kz_error_set(error, status,
                            "%s. That ledger may have newer entries, so it was not replaced. To "
                            "discard it, first run: mv %s/ledger %s/ledger.old",
                            reason.text, data, data);
    }

    status = kz_cluster_bootstrap_find(founding, present, error);
    restoring->was_done = status == KZ_OK;
    if (status == KZ_NOT_FOUND) {
        status = compare(restoring, source, present, &identity, error);
    } else if (status == KZ_OK && memcmp(identity.cluster, founding->cluster, KZ_ID_SIZE) != 0) {
        status = kz_cluster_bootstrap_sign(founding, data, error);
    }
    kz_log_close(present);
    return status;
}

/* Copies the whole of LOG into the draft, founds the cluster there, and gives it DATA's place. */
static enum kz_status fill(struct kz_restore *restoring, const struct kz_staging *draft,
                           struct kz_log *log, struct kz_error *error)
{
    struct kz_ledger_copy *copy = NULL;
    struct kz_ledger_end end;
    struct kz_cluster_bootstrap *founding = &restoring->founding;
    enum kz_status status = kz_ledger_copy_create(draft->place, &copy, error);
    if (status == KZ_OK) status = kz_integrity_check_run(log, "restored", copy, &end, error);
    if (status == KZ_OK) status = number_administrator(founding, &end, error);
    if (status == KZ_OK) status = kz_ledger_copy_finish(copy, error);
    if (status == KZ_OK)
        status = kz_cluster_bootstrap_append(founding, kz_ledger_copy_log(copy), error);
    kz_ledger_copy_destroy(copy);
    if (status == KZ_OK) status = kz_move_aside(draft->path, restoring->moved_to, error);
    if (status == KZ_OK) status = kz_staging_keep(draft, error);
    if (status == KZ_OK) status = kz_cluster_bootstrap_sign(founding, draft->path, error);
    return status;
}

static enum kz_status copy_to_data(struct kz_restore *restoring, struct kz_log *log,
                                   struct kz_error *error)
{
    struct kz_staging draft;
    enum kz_status status = kz_staging_open(restoring->data, true, &draft, error);
    if (status != KZ_OK) return status;

    status = look_at_present(restoring, log, error);
    if (status == KZ_OK && !restoring->was_done) status = fill(restoring, &draft, log, error);
    kz_staging_close(&draft);
    return status;
}

enum kz_status kz_restore_run(struct kz_restore *restoring, struct kz_source *source,
                              struct kz_error *error)
{
    struct kz_ledger_end end;
    bool is_in_place = is_same_directory(restoring->source, restoring->data);
    enum kz_status status = kz_file_owner_become(restoring->data, error);
    if (status == KZ_OK && is_in_place) {
        status = kz_integrity_check_run(source->log, "checked", NULL, &end, error);
        if (status == KZ_OK) status = number_administrator(&restoring->founding, &end, error);
        if (status == KZ_OK) status = found_in_place(restoring, source, error);
    } else if (status == KZ_OK) {
        status = copy_to_data(restoring, source->log, error);
    }
    kz_file_owner_end();
    kz_source_close(source);
    return status;
}
