/* SPDX-License-Identifier: Apache-2.0 */
/* Runs the rounds of `add-checkpoint` requests, logs changes of the witnesses' states, and saves
 * those states. */
#include "client/services/gateway/witness/submitter.h"

#include "client/common/process/logger.h"
#include "client/services/gateway/witness/add_checkpoint.h"
#include "client/services/gateway/witness/state_file.h"
#include "log/files/atomic_file.h"
#include "statemachine/base/infallible_allocation.h"

#include <errno.h>
#include <inttypes.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#define TICK_MS           250
#define ROUND_INTERVAL_MS 5000 /* The shortest time between the starts of two rounds. */
#define ROUND_TIMEOUT_MS  10000
#define REQUESTS_MAX      3 /* The limit for one witness in one round. */
#define SAVE_INTERVAL_MS  60000

/* The submitter's side of the exchange with one witness. */
struct witness_peer {
    struct kz_submitter *submitter;
    struct kz_witness *witness;
    const char *url;
    unsigned request_count; /* In the current round. */
    uint64_t doubted_size;  /* The size that a pending query is checking, or 0. */
    enum kz_witness_state logged_state;
    bool is_silence_logged;
};

struct witness_round {
    struct kz_published_note note; /* Its text has only the log's signature. */
    bool may_publish;
    unsigned pending_count;
    uint64_t deadline_ms;
    uint64_t next_ms; /* The earliest start of the next round. */
};

struct state_saver {
    uv_work_t work;
    char path[KZ_OPTION_SIZE + sizeof "/witnesses"];
    bool has_changes;
    bool is_writing; /* If true, the thread pool owns the following members. */
    uint64_t next_ms;
    char text[KZ_WITNESS_STATE_FILE_SIZE];
    size_t size;
    struct kz_error error;
};

struct kz_submitter {
    uv_timer_t timer;
    struct kz_mirror *mirror;
    struct kezek_client *client;
    struct kz_transfers *transfers;
    const char *proxy;
    struct kz_key *log_key;
    struct kz_verifier_key verifier;
    unsigned count;
    struct kz_witness witnesses[KZ_WITNESSES_MAX];
    struct witness_peer peers[KZ_WITNESSES_MAX];
    struct witness_round round;
    struct kz_published_note published;
    struct state_saver saver;
};

static struct kz_witness_time now_of(const struct kz_submitter *submitter)
{
    return (struct kz_witness_time){uv_now(submitter->timer.loop), time(NULL)};
}

static void sign(const struct kz_submitter *submitter, struct kz_published_note *note)
{
    size_t size = kz_witnessed_note_format(&note->checkpoint, submitter->log_key, note->text);
    KZ_ASSERT(size > 0); /* Signing fails only if memory runs out. */
}

/* ---- The state file ---- */

static void load_state(struct kz_submitter *submitter)
{
    struct state_saver *saver = &submitter->saver;
    enum kz_status status = KZ_IO;
    FILE *file = fopen(saver->path, "re");
    int code = errno;

    if (file == NULL && code == ENOENT) return;
    if (file != NULL) {
        size_t size = fread(saver->text, 1, sizeof saver->text, file);
        code = errno;
        if (ferror(file) == 0)
            status = kz_witness_state_file_parse(saver->text, size, submitter->verifier.name,
                                                 submitter->witnesses, submitter->count,
                                                 &submitter->published.checkpoint);
        (void)fclose(file);
    }
    if (status == KZ_OK)
        sign(submitter, &submitter->published);
    else if (status != KZ_MISMATCH) /* A new origin starts without a state. */
        kz_logger_write(KZ_LEVEL_WARNING,
                        "witness_state_lost reason=%s: %s; the witnesses will be asked again",
                        saver->path, status == KZ_IO ? strerror(code) : "the file is malformed");
}

static void format_state(struct kz_submitter *submitter)
{
    struct state_saver *saver = &submitter->saver;

    saver->has_changes = false;
    saver->size = kz_witness_state_file_format(submitter->witnesses, submitter->count,
                                               submitter->published.text, saver->text);
}

static void write_state(uv_work_t *work)
{
    struct kz_submitter *submitter = work->data;
    struct state_saver *saver = &submitter->saver;
    const struct kz_atomic_file file = {
        .bytes = saver->text, .size = saver->size, .mode = 0600, .is_sole_writer = true};

    saver->error.status = kz_atomic_file_write(saver->path, &file, &saver->error);
}

static void on_state_written(uv_work_t *work, int cancelled)
{
    struct kz_submitter *submitter = work->data;
    struct state_saver *saver = &submitter->saver;
    (void)cancelled;

    saver->is_writing = false;
    if (saver->error.status == KZ_OK) return;
    saver->has_changes = true;
    kz_logger_write(KZ_LEVEL_WARNING, "witness_state_not_saved reason=%s", saver->error.text);
}

static void save_state_if_due(struct kz_submitter *submitter, uint64_t now_ms)
{
    struct state_saver *saver = &submitter->saver;

    if (!saver->has_changes || saver->is_writing || now_ms < saver->next_ms) return;
    format_state(submitter);
    saver->is_writing = true;
    saver->next_ms = now_ms + SAVE_INTERVAL_MS;
    (void)uv_queue_work(submitter->timer.loop, &saver->work, write_state, on_state_written);
}

/* ---- Log messages ---- */

static void log_changes(struct witness_peer *peer, int64_t now_s)
{
    const struct kz_witness *witness = peer->witness;
    const char *name = witness->key.name;
    bool is_silent = kz_witness_is_silent(witness, now_s);

    if (is_silent && !peer->is_silence_logged)
        kz_logger_write(KZ_LEVEL_WARNING, "witness_silent witness=%s hours=%" PRId64, name,
                        kz_witness_silent_s(witness, now_s) / 3600);
    peer->is_silence_logged = is_silent;

    /* With two gateways, a witness is often ahead for a moment. */
    if (witness->state == peer->logged_state || witness->state == KZ_WITNESS_AHEAD) return;
    peer->logged_state = witness->state;
    if (witness->state == KZ_WITNESS_COSIGNED)
        kz_logger_write(KZ_LEVEL_INFO, "witness_cosigning witness=%s size=%" PRIu64, name,
                        witness->cosigned_size);
    else if (witness->state == KZ_WITNESS_FORK)
        kz_logger_write(KZ_LEVEL_ERROR, "witness_fork witness=%s reason=%s", name,
                        witness->problem);
    else
        kz_logger_write(KZ_LEVEL_WARNING, "witness_failed witness=%s state=%s reason=%s", name,
                        kz_witness_state_names[witness->state], witness->problem);
}

/* ---- The published note ---- */

/* Returns the index of WITNESS's cosignature in CHECKPOINT, or the number of cosignatures. */
static unsigned index_of(const struct kz_witnessed_checkpoint *checkpoint,
                         const struct kz_witness *witness)
{
    unsigned i = 0;

    while (i < checkpoint->count &&
           strcmp(checkpoint->cosignatures[i].name, witness->key.name) != 0)
        i++;
    return i;
}

/* Removes the published cosignatures if all of their witnesses report a fork, because they would
 * vouch for a ledger that those witnesses refuse. A note that contradicts the ledger is evidence,
 * and stays. */
static void withdraw_if_refused(struct kz_submitter *submitter)
{
    struct kz_witnessed_checkpoint *published = &submitter->published.checkpoint;
    struct kz_witness_link link;

    for (unsigned i = 0; i < submitter->count; i++) {
        const struct kz_witness *witness = &submitter->witnesses[i];
        if (witness->state != KZ_WITNESS_FORK && index_of(published, witness) < published->count)
            return;
    }
    if (kz_submitter_link(submitter, published->size, &link) != KZ_OK) return;
    published->count = 0;
    sign(submitter, &submitter->published);
    submitter->saver.has_changes = true;
    submitter->saver.next_ms = 0;
}

/* ---- Witnesses that are ahead ---- */

/* Returns true if the ledger's first APPLIED entries are known to have no checkpoint that covers
 * SIZE entries. */
static bool lacks_checkpoint(const struct kz_mirror *mirror, uint64_t applied, uint64_t size)
{
    if (applied <= size) return true; /* A checkpoint comes after the entries that it covers. */
    return kz_mirror_applied(mirror) >= applied &&
           kz_mirror_checkpoint(mirror)->checkpoint.at < size;
}

static void on_ledger_size(void *data, const struct kezek_answer *answer)
{
    struct witness_peer *peer = data;

    if (answer->code == KEZEK_OK && peer->witness->state == KZ_WITNESS_AHEAD &&
        lacks_checkpoint(peer->submitter->mirror, answer->applied, peer->doubted_size)) {
        kz_witness_set_fork(peer->witness);
        peer->submitter->saver.has_changes = true;
    }
    peer->doubted_size = 0;
}

/* Finds out why the witness has a larger tree. If another gateway submitted it, its checkpoint was
 * committed, and any later linearizable query reflects that entry. Otherwise the ledger has lost
 * entries. The mirror alone cannot tell, because its node may be cut off from the others. */
static void check_larger_tree(struct witness_peer *peer)
{
    const struct kezek_question query = {sizeof query, .what = KEZEK_ASK_TERRITORIES, .first = 1,
                                         .count = 1};

    if (peer->doubted_size != 0) return;
    peer->doubted_size = peer->witness->reported_size;
    if (kezek_client_ask(peer->submitter->client, &query, on_ledger_size, peer, NULL) != KEZEK_OK)
        peer->doubted_size = 0;
}

/* ---- Rounds ---- */

static void publish(struct kz_submitter *submitter)
{
    const struct kz_published_note *note = &submitter->round.note;

    if (!submitter->round.may_publish) return;
    if (note->checkpoint.count == 0 && submitter->published.checkpoint.count > 0) return;
    submitter->published = *note;
    sign(submitter, &submitter->published);
}

static void on_response(void *data, struct kz_witness_response *response);

static void send_request(struct witness_peer *peer)
{
    struct kz_submitter *submitter = peer->submitter;
    struct witness_round *round = &submitter->round;
    const struct kz_subtrees subtrees = kz_tiles_subtrees(kz_mirror_tiles(submitter->mirror));
    uint64_t size = round->note.checkpoint.size;
    uint64_t now_ms = uv_now(submitter->timer.loop);
    struct kz_proof proof;
    struct kz_error error;
    const struct kz_add_checkpoint request = {
        .url = peer->url,
        .proxy = submitter->proxy,
        .old_size = kz_witness_old_size(peer->witness, size),
        .proof = &proof,
        .note = round->note.text,
        .timeout_ms = now_ms < round->deadline_ms ? round->deadline_ms - now_ms : 1,
    };

    enum kz_status status = kz_proof_consistency(&subtrees, request.old_size, size, &proof);
    if (status != KZ_OK) {
        (void)kz_error_set(&error, status, "cannot build a consistency proof for a witness: %s",
                           kz_status_text(status));
        kz_mirror_note_disk_error(submitter->mirror, &error);
        return;
    }
    peer->request_count++;
    round->pending_count++;
    kz_add_checkpoint_send(submitter->transfers, &request, on_response, peer);
}

static void on_response(void *data, struct kz_witness_response *response)
{
    struct witness_peer *peer = data;
    struct kz_submitter *submitter = peer->submitter;
    struct witness_round *round = &submitter->round;
    struct kz_witnessed_checkpoint *checkpoint = &round->note.checkpoint;
    struct kz_cosignature cosignature;

    KZ_ASSERT(round->pending_count > 0);
    round->pending_count--;
    if (!uv_is_closing((uv_handle_t *)&submitter->timer)) {
        response->checkpoint = checkpoint;
        response->may_repeat = peer->request_count < REQUESTS_MAX;
        enum kz_witness_outcome outcome =
            kz_witness_take_response(peer->witness, response, now_of(submitter), &cosignature);
        if (outcome == KZ_WITNESS_OUTCOME_REPEAT)
            send_request(peer);
        else if (peer->witness->state == KZ_WITNESS_AHEAD)
            check_larger_tree(peer);
        if (outcome == KZ_WITNESS_OUTCOME_COSIGNED) {
            unsigned index = index_of(checkpoint, peer->witness);
            checkpoint->cosignatures[index] = cosignature;
            if (index == checkpoint->count) checkpoint->count++;
        }
    }
    if (round->pending_count > 0) return;
    publish(submitter);
    withdraw_if_refused(submitter);
    submitter->saver.has_changes = true;
}

/* Returns the checkpoint to submit, or NULL if the mirror has none that is known to be current. */
static const struct kz_verified_checkpoint *current_checkpoint(const struct kz_mirror *mirror)
{
    const struct kz_verified_checkpoint *verified = kz_mirror_checkpoint(mirror);
    bool is_usable = verified->entry != 0 && kz_mirror_is_current(mirror) &&
                     kz_mirror_stopped(mirror, NULL) == KZ_OK &&
                     kz_mirror_cluster_mismatch(mirror, NULL) == KZ_OK &&
                     verified->checkpoint.at <= kz_mirror_stored(mirror);

    return is_usable ? verified : NULL;
}

/* Prepares the round's note for VERIFIED. If that tree is already published, the round adds to its
 * cosignatures. */
static void prepare_round(struct kz_submitter *submitter,
                          const struct kz_verified_checkpoint *verified, bool is_published)
{
    struct kz_published_note *note = &submitter->round.note;

    note->source = *verified;
    note->checkpoint = (struct kz_witnessed_checkpoint){.size = verified->checkpoint.at};
    memcpy(note->checkpoint.origin, submitter->verifier.name, sizeof note->checkpoint.origin);
    memcpy(note->checkpoint.root, verified->checkpoint.root, sizeof note->checkpoint.root);
    sign(submitter, note);
    if (is_published) note->checkpoint = submitter->published.checkpoint;
    publish(submitter);
}

static void begin_round_if_due(struct kz_submitter *submitter, uint64_t now_ms)
{
    struct witness_round *round = &submitter->round;
    const struct kz_witnessed_checkpoint *published = &submitter->published.checkpoint;
    const struct kz_verified_checkpoint *verified = current_checkpoint(submitter->mirror);
    unsigned due = 0; /* One bit for each witness. */

    if (round->pending_count > 0 || now_ms < round->next_ms || verified == NULL) return;
    bool is_published = published->size == verified->checkpoint.at &&
                        memcmp(published->root, verified->checkpoint.root, KZ_LEAF_HASH_SIZE) == 0;
    uint64_t joint_ms = kz_witnesses_joint_round_ms(submitter->witnesses, submitter->count);
    round->may_publish = now_ms >= joint_ms || is_published || published->count == 0;
    for (unsigned i = 0; i < submitter->count; i++) {
        const struct kz_witness *witness = &submitter->witnesses[i];
        bool has_cosigned = round->may_publish
                                ? is_published && index_of(published, witness) < published->count
                                : witness->cosigned_size == verified->checkpoint.at;
        if (kz_witness_is_due(witness, has_cosigned, now_ms, joint_ms)) due |= 1U << i;
    }
    if (due == 0 && (is_published || published->count > 0)) return;

    prepare_round(submitter, verified, is_published);
    if (due == 0) return;
    round->deadline_ms = now_ms + ROUND_TIMEOUT_MS;
    round->next_ms = now_ms + ROUND_INTERVAL_MS;
    for (unsigned i = 0; i < submitter->count; i++) {
        submitter->peers[i].request_count = 0;
        if ((due >> i & 1) == 0) continue;
        kz_witness_begin_interval(&submitter->witnesses[i], now_ms);
        send_request(&submitter->peers[i]);
    }
}

static void on_tick(uv_timer_t *timer)
{
    struct kz_submitter *submitter = timer->data;
    const struct kz_witness_time now = now_of(submitter);

    for (unsigned i = 0; i < submitter->count; i++)
        log_changes(&submitter->peers[i], now.wall_s);
    withdraw_if_refused(submitter);
    begin_round_if_due(submitter, now.monotonic_ms);
    save_state_if_due(submitter, now.monotonic_ms);
}

/* ---- Lifecycle and queries ---- */

struct kz_submitter *kz_submitter_open(uv_loop_t *loop, const struct kz_gateway_options *options,
                                       struct kz_key *log_key, struct kz_mirror *mirror,
                                       struct kezek_client *client)
{
    struct kz_submitter *submitter = kz_alloc_zeroed(sizeof *submitter);
    char text[KZ_VERIFIER_KEY_TEXT_SIZE];

    submitter->mirror = mirror;
    submitter->client = client;
    submitter->transfers = kz_transfers_create(loop);
    submitter->proxy = options->outbound_proxy;
    submitter->log_key = log_key;
    kz_verifier_key_init(&submitter->verifier, options->log_origin, KZ_KEY_TYPE_NOTE,
                         kz_key_public(log_key));
    submitter->count = options->witnesses.keys.count;
    for (unsigned i = 0; i < submitter->count; i++) {
        submitter->witnesses[i] =
            (struct kz_witness){.key = options->witnesses.keys.keys[i],
                                .silent_since_s = time(NULL),
                                .interval_ms = 1000 * options->witnesses.intervals_s[i]};
        submitter->peers[i] = (struct witness_peer){.submitter = submitter,
                                                    .witness = &submitter->witnesses[i],
                                                    .url = options->witnesses.urls[i]};
    }
    submitter->saver.work.data = submitter;
    (void)snprintf(submitter->saver.path, sizeof submitter->saver.path, "%s/witnesses",
                   options->cluster.data);
    load_state(submitter);
    kz_logger_write(KZ_LEVEL_INFO, "log_key key=%s witnesses=%u",
                    kz_verifier_key_format(&submitter->verifier, text), submitter->count);

    (void)uv_timer_init(loop, &submitter->timer);
    submitter->timer.data = submitter;
    uv_update_time(loop); /* Opening the mirror may have taken long. */
    for (unsigned i = 0; i < submitter->count; i++)
        kz_witness_resume(&submitter->witnesses[i], now_of(submitter));
    (void)uv_timer_start(&submitter->timer, on_tick, 0, TICK_MS);
    return submitter;
}

void kz_submitter_close(struct kz_submitter *submitter)
{
    if (submitter == NULL) return;
    uv_close((uv_handle_t *)&submitter->timer, NULL);
    for (unsigned i = 0; i < submitter->count; i++)
        kezek_client_cancel(submitter->client, &submitter->peers[i]);
    kz_transfers_abort(submitter->transfers);
    kz_transfers_close(submitter->transfers);
}

void kz_submitter_destroy(struct kz_submitter *submitter)
{
    if (submitter == NULL) return;
    if (submitter->saver.has_changes) {
        format_state(submitter);
        write_state(&submitter->saver.work);
        on_state_written(&submitter->saver.work, 0);
    }
    kz_key_destroy(submitter->log_key);
    free(submitter);
}

const struct kz_verifier_key *kz_submitter_log_key(const struct kz_submitter *submitter)
{
    return &submitter->verifier;
}

const struct kz_witness *kz_submitter_witnesses(const struct kz_submitter *submitter,
                                                unsigned *out_count)
{
    *out_count = submitter->count;
    return submitter->witnesses;
}

const struct kz_published_note *kz_submitter_published(const struct kz_submitter *submitter)
{
    return &submitter->published;
}

enum kz_status kz_submitter_link(const struct kz_submitter *submitter, uint64_t at,
                                 struct kz_witness_link *out_link)
{
    const struct kz_witnessed_checkpoint *checkpoint = &submitter->published.checkpoint;
    struct kz_tiles *tiles = kz_mirror_tiles(submitter->mirror);
    const struct kz_subtrees subtrees = kz_tiles_subtrees(tiles);
    uint8_t root[KZ_LEAF_HASH_SIZE];

    if (checkpoint->count == 0 || checkpoint->size < at) return KZ_NOT_FOUND;
    /* A note from the state file may be older than a restore that lost entries. */
    if (submitter->published.source.entry == 0) {
        if (checkpoint->size > kz_tiles_size(tiles)) return KZ_MISMATCH;
        enum kz_status status = kz_proof_root(&subtrees, checkpoint->size, root);
        if (status != KZ_OK) return status;
        if (memcmp(root, checkpoint->root, sizeof root) != 0) return KZ_MISMATCH;
    }
    return kz_witness_link_build(&subtrees, at, checkpoint, out_link);
}
