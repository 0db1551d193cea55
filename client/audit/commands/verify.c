/* SPDX-License-Identifier: Apache-2.0 */
/* The command `kezek-audit verify`, which checks the integrity of a whole ledger and applies the
 * rules again. It verifies the following:
 *
 * 1. Every stored entry matches its checksum, and has the Raft term that the ledger's table of
 *    terms lists for it.
 * 2. The ledger's table of `membership` entries lists exactly the entries of that type, and entry 1
 *    is one of them.
 * 3. Every stored result (accepted, or the reason for refusal) equals the one that the rules give.
 * 4. Every signature matches its entry's content, and was made with the key that the entry's author
 *    had at that time.
 * 5. Every checkpoint is signed by a majority of the voters and matches the ledger (see
 *    client/replay/proof/checkpoint_verifier.h). If a saved proof is given, the ledger matches it
 *    too.
 * 6. The node's identity file, if the directory has one, is intact.
 * 7. If the cluster file pins witnesses, enough of them cosigned a prefix of the ledger.
 */
#include "client/audit/audit.h"
#include "client/audit/author_counts.h"
#include "client/audit/checkpoint_checks.h"
#include "client/audit/replay.h"
#include "client/audit/saved_proof_comparison.h"
#include "client/audit/signature_verification.h"
#include "client/audit/verification_statement.h"
#include "client/audit/witness_statement.h"
#include "client/audit/witnessed_note.h"
#include "log/files/identity_and_vote_file.h"
#include "log/merkle/sha256.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>
#include <time.h>

struct verify_request {
    const char *data;
    const char *cluster_file; /* The path of the cluster file, or NULL for none. */
    bool by_actor;
    struct kz_witness_policy policy;
    struct kz_witnessed_note note;
};

struct verification {
    struct kz_checkpoint_checks *checks;
    /* The checkpoint verifier. It is owned by `checks`. */
    const struct kz_checkpoint_verifier *verifier;
    struct kz_saved_proof saved;
    uint8_t root[KZ_HASH_SIZE]; /* The Merkle root of all entries. */
    const uint64_t *memberships;
    uint32_t memberships_left;
    struct kz_signatures *signatures;
    struct kz_authors authors;
    bool has_witnesses; /* True if `witnesses` has been evaluated. */
    struct kz_witness_verdict witnesses;
    struct kz_error witness_error; /* Its status is KZ_OK unless the witnesses fail. */
};

static enum kz_status bad(struct kz_error *error, uint64_t index, const char *what)
{
    return kz_error_set(error, KZ_CORRUPT, "entry %" PRIu64 " is bad: %s", index, what);
}

/* Checks that the entry's signing key is the one registered for its author. Then adds the signature
 * to a batch, which is verified later.
 *
 * If the author is not registered, the key is not compared. That is harmless. Before the first
 * actor (user) is registered, anybody may write. After that, the rules refuse every entry from an
 * unregistered author.
 */
static enum kz_status check_signature(struct verification *verification,
                                      const struct kz_replay_step *step, struct kz_error *error)
{
    const struct kz_signature *signature = &step->entry->signature;
    uint8_t hash[KZ_SHA256_SIZE];
    kz_sha256(signature->key, signature->key_size, hash);
    if (step->writer != NULL && memcmp(hash, step->writer->key_hash, KZ_SHA256_SIZE) != 0)
        return bad(error, step->index, "it is not signed with the key that its actor had");
    return kz_signatures_add(verification->signatures, step->index, step->entry,
                             kz_checkpoint_verifier_cluster(verification->verifier), error);
}

static enum kz_status check_checkpoints(struct verification *verification,
                                        const struct kz_replay_step *step, struct kz_error *error)
{
    kz_saved_proof_take(&verification->saved, step,
                        kz_checkpoint_verifier_last_trusted(verification->verifier));
    if (step->root != NULL) memcpy(verification->root, step->root, KZ_HASH_SIZE);
    return kz_checkpoint_checks_take(verification->checks, step, error);
}

static enum kz_status check_step(void *context, const struct kz_replay_step *step,
                                 struct kz_error *error)
{
    struct verification *verification = context;
    bool is_membership = step->entry->type == KZ_MEMBERSHIP;
    if (step->index == 1 && !is_membership) {
        return bad(error, 1, "the first entry is not a membership");
    }
    bool is_listed =
        verification->memberships_left > 0 && *verification->memberships == step->index;
    if (is_membership != is_listed) {
        return bad(error, step->index, "it does not match the table of memberships");
    }
    if (is_listed) {
        verification->memberships++;
        verification->memberships_left--;
    }
    enum kz_status status = kz_authors_count(&verification->authors, step, error);
    if (status == KZ_OK && step->entry->signature.key_size > 0)
        status = check_signature(verification, step, error);
    return status == KZ_OK ? check_checkpoints(verification, step, error) : status;
}

/* Replays the ledger, and then waits for the background checks of queue positions and signatures.
 * An error from a background check takes precedence over an error from the replay. The background
 * checks lag behind the replay, so their error identifies the earlier bad entry. */
static enum kz_status replay_all(struct kz_log *log, struct verification *verification,
                                 struct kz_error *error)
{
    struct kz_machine *machine = NULL;
    struct kz_replay replay = {.log = log,
                               .to = kz_log_last_index(log),
                               .hash = true,
                               .verb = "verified",
                               .on_step = check_step,
                               .context = verification};
    enum kz_status status = kz_replay_run(&replay, &machine, error);
    kz_machine_destroy(machine);
    enum kz_status of_positions = kz_checkpoint_checks_finish(verification->checks, error);
    enum kz_status of_signatures = kz_signatures_finish(verification->signatures, error);
    if (of_signatures != KZ_OK) return of_signatures;
    return of_positions == KZ_OK ? status : of_positions;
}

/* Compares the entry in the saved proof with the same entry in the ledger. REPLAY_STATUS is the
 * outcome of the preceding replay. The comparison runs even if the replay found corruption: the
 * replay may identify only a range of entries, whereas the comparison can name the modified entry.
 * If both fail, ERROR receives both messages. */
static enum kz_status compare_saved_proof(struct kz_log *log, const struct kz_saved_proof *saved,
                                          enum kz_status replay_status, struct kz_error *error)
{
    struct kz_error before = *error;
    struct kz_error named;
    if (replay_status != KZ_OK && replay_status != KZ_CORRUPT) return replay_status;
    enum kz_status status = kz_saved_proof_compare(saved, log, &named);
    if (status == KZ_OK) return replay_status;
    if (replay_status == KZ_OK) return kz_error_set(error, status, "%s", named.text);
    return kz_error_set(error, replay_status, "%s; %s", before.text, named.text);
}

/* Verifies the whole ledger, and checks it against the saved proof and the cluster file. */
static enum kz_status check_ledger(struct kz_log *log, struct verification *verification,
                                   const struct verify_request *request, struct kz_error *error)
{
    verification->memberships = kz_log_memberships(log, &verification->memberships_left);
    enum kz_status status = replay_all(log, verification, error);
    if (status == KZ_OK) {
        status = kz_saved_proof_check_kept(&verification->saved, log, error);
        if (status != KZ_OK) return status;
    }
    status = compare_saved_proof(log, &verification->saved, status, error);
    if (status != KZ_OK) return status;

    const struct kz_verified_checkpoint *last_trusted =
        kz_checkpoint_verifier_last_trusted(verification->verifier);
    status =
        kz_saved_proof_evaluate(&verification->saved, kz_log_last_index(log), last_trusted, error);
    return status == KZ_OK ? kz_checkpoint_checks_evaluate(verification->checks, log,
                                                           request->cluster_file, error)
                           : status;
}

static enum kz_status check_files(const char *data, struct kz_error *error)
{
    struct kz_identity identity;
    struct kz_vote vote;
    enum kz_status status = kz_identity_read(data, &identity, &vote, error);
    return status == KZ_NOT_FOUND ? KZ_OK : status;
}

/* Evaluates the pinned witnesses. A failure of the policy is stored in VERIFICATION.
 * Errors: those of reading LOG. */
static enum kz_status check_witnesses(struct kz_log *log, struct verification *verification,
                                      const struct verify_request *request, struct kz_error *error)
{
    struct kz_tree_comparison tree = {.relation = KZ_TREE_DIFFERENT};
    if (!kz_witness_policy_is_pinned(&request->policy)) return KZ_OK;
    enum kz_status status = kz_witnessed_note_compare(&request->note, log, &tree, error);
    if (status != KZ_OK) return status;

    kz_witness_verdict_evaluate(&request->policy, &request->note.checkpoint, tree, time(NULL),
                                &verification->witnesses);
    verification->has_witnesses = true;
    (void)kz_witness_statement_check_ledger(&verification->witnesses, request->note.path,
                                            kz_log_last_index(log), &verification->witness_error);
    return KZ_OK;
}

static void print_counts(struct kz_log *log, const struct verification *verification,
                         const struct verify_request *request)
{
    uint64_t last = kz_log_last_index(log);
    uint64_t applied = kz_log_applied_index(log);
    (void)printf("%" PRIu64 " entries verified", last);
    if (applied < last) (void)printf(", those past %" PRIu64 " without a result", applied);
    (void)printf("\n");
    kz_authors_print(&verification->authors, request->by_actor, stdout);
}

/* Prints the outcome of the verification. FINDING describes the problem, or is NULL if the ledger
 * is valid. */
static enum kz_status print_findings(struct kz_log *log, const struct verification *verification,
                                     const struct verify_request *request, const char *finding,
                                     struct kz_error *error)
{
    const struct kz_error *witness_error = &verification->witness_error;
    const struct kz_statement statement = {
        .log = log,
        .finding = finding,
        .cluster = kz_checkpoint_verifier_cluster(verification->verifier),
        .root = verification->root,
        .cluster_file = request->cluster_file,
        .witnesses = verification->has_witnesses ? &verification->witnesses : NULL,
        .witness_finding = witness_error->status == KZ_OK ? NULL : witness_error->text,
        .last_trusted = kz_checkpoint_verifier_last_trusted(verification->verifier)};
    if (finding == NULL && statement.witness_finding == NULL)
        print_counts(log, verification, request);
    else
        (void)printf("NOT VERIFIED\n");
    return kz_statement_print(&statement, error);
}

static int verify(const struct verify_request *request, struct verification *verification)
{
    struct kz_error error = {.text = ""};
    struct kz_error unread;
    struct kz_ledger_access directory;
    int exit_code = kz_audit_open(request->data, KZ_LOG_READ_ONLY, &directory);
    if (exit_code != KZ_EXIT_OK) return exit_code;

    enum kz_status status = check_ledger(directory.log, verification, request, &error);
    if (status == KZ_OK) status = check_files(request->data, &error);
    /* Witnesses are evaluated for a bad ledger too, because they may show that it was rewritten. */
    if (status == KZ_OK)
        status = check_witnesses(directory.log, verification, request, &error);
    else if (status == KZ_CORRUPT)
        (void)check_witnesses(directory.log, verification, request, &unread);
    if (status == KZ_OK)
        status = print_findings(directory.log, verification, request, NULL, &error);
    else if (status == KZ_CORRUPT)
        (void)print_findings(directory.log, verification, request, error.text, &unread);
    if (status != KZ_OK) exit_code = kz_report_error(&error);
    if (verification->witness_error.status != KZ_OK)
        exit_code = kz_report_error(&verification->witness_error);
    kz_ledger_access_close(&directory);
    return exit_code;
}

/* Runs the verification, and returns the exit code. TRUSTED holds the nodes' public keys from a
 * cluster file. If it is NULL, the keys that the ledger itself lists are trusted. */
static int run(const struct verify_request *request, const struct kz_trusted_cluster *trusted,
               const struct kz_saved_proof *saved)
{
    int exit_code = KZ_EXIT_FAILED;
    struct verification verification = {.checks = kz_checkpoint_checks_create(trusted),
                                        .signatures = kz_signatures_create(),
                                        .saved = *saved};
    if (verification.checks != NULL && verification.signatures != NULL) {
        verification.verifier = kz_checkpoint_checks_verifier(verification.checks);
        exit_code = verify(request, &verification);
    } else {
        kz_report("out of memory");
    }
    kz_authors_finish(&verification.authors);
    kz_signatures_destroy(verification.signatures);
    kz_checkpoint_checks_destroy(verification.checks);
    return exit_code;
}

/* Reads the saved proof, and verifies its signatures. */
static enum kz_status read_saved_proof(const char *path, const struct kz_trusted_cluster *trusted,
                                       struct kz_proof_text *out_proof, struct kz_error *error)
{
    struct kz_signers signers;
    enum kz_status status = kz_saved_proof_read(path, out_proof, error);
    return status == KZ_OK ? kz_saved_proof_check(path, out_proof, trusted, &signers, error)
                           : status;
}

int kz_audit_verify(const struct kz_audit_command *self, int count, char **arguments)
{
    int exit_code = KZ_EXIT_OK;
    const char *by = "role";
    struct verify_request request = {.data = NULL};
    struct kz_trusted_cluster trusted;
    struct kz_proof_text proof;
    struct kz_saved_proof saved = {.proof = &proof};
    struct kz_error error = {.text = ""};
    const struct kz_option options[] = {
        {"--data", kz_option_text, .out = &request.data, .flags = KZ_OPTION_REQUIRED},
        {"--cluster-file", kz_option_text, .out = &request.cluster_file},
        {"--checkpoint", kz_option_text, .out = &saved.path},
        {"--witnessed", kz_option_text, .out = &request.note.path},
        {"--by", kz_option_text, .out = &by}};
    size_t option_count = sizeof options / sizeof options[0];
    if (!kz_audit_read_options(self, options, option_count, count, arguments, &exit_code))
        return exit_code;

    request.by_actor = strcmp(by, "actor") == 0;
    if (!request.by_actor && strcmp(by, "role") != 0) {
        kz_report("--by must be role or actor, not \"%s\"", by);
        return KZ_EXIT_USAGE;
    }
    bool is_known = request.cluster_file != NULL;
    if (saved.path != NULL && !is_known) {
        kz_report("--checkpoint needs --cluster-file, which has the keys to verify it with");
        return KZ_EXIT_USAGE;
    }
    enum kz_status status = KZ_OK;
    if (is_known) status = kz_saved_proof_read_cluster(request.cluster_file, &trusted, &error);
    if (is_known && status == KZ_OK) request.policy = trusted.witnesses;
    if (status == KZ_OK)
        status = kz_witnessed_note_read_pinned(&request.note, &request.policy, request.cluster_file,
                                               &error);
    if (status == KZ_OK && saved.path != NULL)
        status = read_saved_proof(saved.path, &trusted, &proof, &error);
    if (status != KZ_OK) return kz_report_error(&error);
    return run(&request, is_known ? &trusted : NULL, &saved);
}
