/* SPDX-License-Identifier: Apache-2.0 */
/* What follows what:
 *   1. The reader gives what the directory has, and the replica applies it.
 *   2. The receiver gives what the nodes have; the replica applies it, and the keeper stores it.
 * While too much is not stored yet, nothing is received. */
#include "client/replay/mirror/mirror_internal.h"

#include "statemachine/base/assert.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

#define UNSTORED_MAX ((size_t)64 << 20) /* bytes: then it stops receiving … */
#define UNSTORED_LOW ((size_t)8 << 20)  /* … until so few are left */
#define TRAIL_ROOM   65536              /* steps: there is always room on the disk for so many */
#define AGAIN_MS     5000               /* after a full disk */

#define WARNING_PERIOD_MS 1000 /* between two warnings about the disk */

/* ---- Telling ---- */

static void tell(void *data, enum kz_logger_level level, const char *text)
{
    const struct kz_mirror *follower = data;
    if (follower->options.on_event != NULL)
        follower->options.on_event(follower->options.context, level, text);
}

static void tell_entry(void *data, const struct kz_mirror_entry *entry)
{
    const struct kz_mirror *follower = data;
    if (follower->options.on_entry != NULL)
        follower->options.on_entry(follower->options.context, entry);
}

void kz_mirror_note_disk_error(struct kz_mirror *follower, const struct kz_error *error)
{
    struct kz_error warning;
    uint64_t now_ms = uv_now(follower->timer.loop);
    follower->disk_error_count++;
    if (now_ms < follower->disk_error_quiet_until_ms) return;
    follower->disk_error_quiet_until_ms = now_ms + WARNING_PERIOD_MS;
    (void)kz_error_set(&warning, error->status,
                       "%s. The nodes have all entries, but check this disk", error->text);
    tell(follower, KZ_LEVEL_WARNING, warning.text);
}

static void on_saver_error(void *data, const struct kz_error *error)
{
    kz_mirror_note_disk_error(data, error);
}

/* Tells once why there is no room. */
static void tell_full(struct kz_mirror *follower, const struct kz_error *error)
{
    struct kz_error told;
    if (follower->is_full) return;
    follower->is_full = true;
    (void)kz_error_set(&told, error->status,
                       "%s: make room. It goes on by itself then, and nothing is lost",
                       error->text);
    tell(follower, KZ_LEVEL_WARNING, told.text);
}

/* ---- Following ---- */

static void stop(struct kz_mirror *follower, const struct kz_error *error)
{
    if (follower->stopped.status != KZ_OK || follower->is_closing) return;
    follower->stopped = *error;
    kz_receiver_stop(&follower->receiver);
    tell(follower, KZ_LEVEL_ERROR, error->text);
}

/* Keeps both versions, and says in ERROR where they are. */
static void keep_both(const struct kz_mirror *follower,
                      const struct kz_divergence_report *difference, struct kz_error *error)
{
    struct kz_error trouble;
    const char *directory = follower->options.data;
    if (kz_divergence_report_save(directory, difference, &trouble) == KZ_OK) {
        (void)kz_error_set(error, KZ_MISMATCH,
                           "%s; both versions are in %s/difference-%" PRIu64 ".txt",
                           difference->text, directory, difference->index);
    } else {
        (void)kz_error_set(error, KZ_MISMATCH, "%s; %s", difference->text, trouble.text);
    }
}

static void on_difference(void *data, const struct kz_divergence_report *difference)
{
    struct kz_mirror *follower = data;
    struct kz_error error;
    keep_both(follower, difference, &error);
    stop(follower, &error);
}

/* What is here may be the only copy of what the nodes have lost, so it stays as it is. */
static void on_apart(void *data, uint64_t ledger_end, const struct kz_divergence_report *difference)
{
    struct kz_mirror *follower = data;
    const char *directory = follower->options.data;
    enum kz_status before = follower->apart.status;
    struct kz_error error;
    if (difference != NULL && before == KZ_MISMATCH) return; /* that was kept and told */
    if (difference != NULL) {
        keep_both(follower, difference, &error);
    } else {
        (void)kz_error_set(&error, KZ_NOT_FOUND,
                           "the nodes' ledger ends at entry %" PRIu64 ", and this copy has entry "
                           "%" PRIu64,
                           ledger_end, kz_mirror_applied(follower));
    }
    (void)kz_error_set(&follower->apart, error.status,
                       "%s. End this program. Then `kezek snapshot save best --data %s` keeps the "
                       "entries of this copy, and `kezek snapshot restore best` on each node gives "
                       "them back. To go on without them, move %s away",
                       error.text, directory, directory);
    if (error.status != before) tell(follower, KZ_LEVEL_ERROR, follower->apart.text);
}

/* The nodes have the last entry that is here. */
static void rejoin(struct kz_mirror *follower)
{
    if (follower->apart.status == KZ_OK) return;
    follower->apart = (struct kz_error){.status = KZ_OK};
    tell(follower, KZ_LEVEL_INFO, "the nodes have the entries of this copy again");
}

/* Stops because the entry PLACE of BATCH, which came with RESULT, is not right. */
static void refuse(struct kz_mirror *follower, const struct kz_batch *batch, uint32_t place,
                   uint8_t result, const struct kz_error *error)
{
    uint8_t room[KZ_RECORD_SIZE_MAX];
    struct kz_divergence_report difference = {
        .index = batch->first_index + place,
        .text = error->text,
        .node = follower->receiver.node,
        .sent = {.term = kz_batch_term(batch, place), .result = (enum kz_result)result}};
    difference.sent.record = kz_batch_record(batch, place, &difference.sent.size);
    difference.own = kz_replica_own(&follower->replica, difference.index, &difference.sent, room);
    on_difference(follower, &difference);
}

/* Returns: the first COUNT entries of BATCH, which is released. */
static struct kz_batch *cut(struct kz_batch *batch, uint32_t count)
{
    struct kz_batch *start = kz_batch_create(batch->first_index, count, batch->size);
    for (uint32_t i = 0; i < count; i++) {
        uint32_t size = 0;
        const uint8_t *record = kz_batch_record(batch, i, &size);
        memcpy(kz_batch_add(start, kz_batch_term(batch, i), size), record, size);
    }
    kz_batch_release(batch);
    return start;
}

static void on_timer(uv_timer_t *timer);

/* Receives, if there is room for what comes; else tries again. */
static void receive(struct kz_mirror *follower)
{
    struct kz_error error;
    if (kz_change_index_reserve(&follower->home.trail, TRAIL_ROOM, &error) == KZ_OK) {
        if (follower->is_full) tell(follower, KZ_LEVEL_INFO, "there is room again");
        follower->is_full = false;
        follower->is_paused = false;
        kz_receiver_start(&follower->receiver);
        return;
    }
    tell_full(follower, &error);
    follower->is_paused = true;
    (void)uv_timer_start(&follower->timer, on_timer, AGAIN_MS, 0);
}

static void pause_receiving(struct kz_mirror *follower)
{
    follower->is_paused = true;
    kz_receiver_stop(&follower->receiver);
}

/* Saves an image of the state after BATCH, if one is due. The trail has to reach as far. */
static void save(struct kz_mirror *follower, const struct kz_batch *batch)
{
    struct kz_error error;
    if (batch->count == 0 || !kz_state_saver_is_due(&follower->saver, kz_batch_end(batch) - 1))
        return;
    if (kz_change_index_seal(&follower->home.trail, batch, &error) != KZ_OK) {
        follower->saver.last = kz_batch_end(batch) - 1; /* try again when the next one is due */
        kz_mirror_note_disk_error(follower, &error);
        return;
    }
    struct kz_history_image image = kz_replica_image(&follower->replica, batch);
    kz_state_saver_save(&follower->saver, &image);
}

/* An image that was due while the last one was written is saved now. */
static void on_saver_free(void *data)
{
    struct kz_mirror *follower = data;
    const struct kz_batch *last = follower->receiver.last;
    if (last != NULL && !follower->is_closing && follower->stopped.status == KZ_OK &&
        kz_batch_end(last) - 1 == kz_mirror_applied(follower))
        save(follower, last);
}

static void proceed_closing(struct kz_mirror *follower);

static void on_placed(void *context, void *data, struct kz_history_state *state,
                      const struct kz_error *error)
{
    struct kz_mirror *follower = context;
    const struct kz_vouched *placed = kz_checkpoint_verifier_placed(follower->replica.examiner);
    (void)data;
    follower->recalls--;
    if (follower->is_closing) {
        proceed_closing(follower);
    } else if (error->status != KZ_OK) {
        tell(follower, KZ_LEVEL_WARNING, error->text);
    } else if (kz_machine_applied(state->machine) == placed->checkpoint.at) {
        struct kz_waiting_copy waiting;
        kz_waiting_take(state->machine, &kz_allocator_system, &waiting);
        kz_prover_take(&follower->prover, placed, &waiting);
        kz_waiting_release(&waiting, &kz_allocator_system);
    }
}

/* Has the positions of the last checkpoint that commits to them proved and compared. If they were
 * not copied when the follower was there, it was catching up, and that state is made again. */
static void prove_positions(struct kz_mirror *follower)
{
    struct kz_replica *replica = &follower->replica;
    const struct kz_vouched *placed = kz_checkpoint_verifier_placed(replica->examiner);
    if (!follower->receiver.is_current || placed->entry <= follower->prover.entry ||
        follower->prover.is_busy || follower->recalls > 0)
        return;
    if (placed->checkpoint.at == replica->waiting_at) {
        kz_prover_take(&follower->prover, placed, &replica->waiting);
        replica->waiting_at = 0;
    } else if (placed->checkpoint.at <= follower->keeper.stored) {
        follower->recalls++;
        kz_history_worker_begin(follower->timer.loop, follower->options.data, follower->home.log,
                                placed->checkpoint.at, on_placed, follower, NULL);
    }
}

static void on_current(void *data)
{
    rejoin(data);
    prove_positions(data);
}

static void on_agreed(void *context, void *data, struct kz_history_state *state,
                      const struct kz_error *error)
{
    struct kz_mirror *follower = context;
    (void)data;
    follower->recalls--;
    if (error->status == KZ_OK) {
        struct kz_history_state past = follower->replica.state;
        follower->replica.state = *state;
        *state = past;
    }
    if (follower->is_closing) proceed_closing(follower);
}

/* The entry that made the difference was applied already. Once all before it are stored, their
 * state is made again, and takes the place of the present one. */
static void go_back(struct kz_mirror *follower)
{
    uint64_t agreed = follower->keeper.stored;
    if (follower->stopped.status == KZ_OK || follower->is_closing || follower->recalls > 0 ||
        kz_mirror_writer_bytes(&follower->keeper) > 0 || agreed == kz_mirror_applied(follower))
        return;
    follower->recalls++;
    kz_history_worker_begin(follower->timer.loop, follower->options.data, follower->home.log,
                            agreed, on_agreed, follower, NULL);
}

static void on_batch(void *data, struct kz_batch *batch, const uint8_t *results)
{
    struct kz_mirror *follower = data;
    uint32_t taken = 0;
    struct kz_error error = {.status = KZ_OK};
    rejoin(follower);
    follower->replica.copies_waiting = follower->receiver.is_current;
    enum kz_status status =
        kz_replica_take(&follower->replica, batch, results, NULL, &taken, &error);
    if (status == KZ_MISMATCH) {
        refuse(follower, batch, taken, results[taken], &error);
    } else if (status != KZ_OK) {
        stop(follower, &error);
    }
    if (taken < batch->count) batch = cut(batch, taken);
    if (status == KZ_OK) save(follower, batch);
    kz_mirror_writer_put(&follower->keeper, batch, results);
    prove_positions(follower);
    if (status != KZ_OK) {
        go_back(follower);
    } else if (!follower->is_closing &&
               (kz_mirror_writer_bytes(&follower->keeper) > UNSTORED_MAX ||
                kz_change_index_reserve(&follower->home.trail, TRAIL_ROOM, &error) != KZ_OK)) {
        pause_receiving(follower);
        if (error.status != KZ_OK) receive(follower);
    }
    kz_index_waits_end(&follower->waits, kz_mirror_applied(follower));
}

static void on_stored(void *data, const struct kz_error *error)
{
    struct kz_mirror *follower = data;
    if (follower->keeper.warnings.count > 0)
        kz_mirror_note_disk_error(follower, &follower->keeper.warnings.last);
    if (follower->is_closing) {
        proceed_closing(follower);
        return;
    }
    kz_state_saver_settle(&follower->saver, follower->keeper.stored);
    go_back(follower);
    prove_positions(follower);
    if (error->status == KZ_NO_SPACE || error->status == KZ_NO_MEMORY) {
        tell_full(follower, error);
        if (!follower->is_paused && follower->stopped.status == KZ_OK) pause_receiving(follower);
    } else if (error->status != KZ_OK) {
        stop(follower, error);
    } else if (follower->is_paused && follower->stopped.status == KZ_OK &&
               kz_mirror_writer_bytes(&follower->keeper) <= UNSTORED_LOW) {
        receive(follower);
    }
}

/* ---- What the directory has ---- */

static void on_piece(void *data, const struct kz_mirror_chunk *piece)
{
    struct kz_mirror *follower = data;
    uint32_t taken = 0;
    struct kz_error error = piece->error;
    if (piece->batch == NULL) {
        if (error.status == KZ_OK) {
            follower->replica.on_entry = tell_entry;
            receive(follower);
        } else {
            stop(follower, &error);
        }
        return;
    }
    if (kz_replica_take(&follower->replica, piece->batch, piece->results,
                        (const uint8_t(*)[KZ_HASH_SIZE])piece->leaves, &taken, &error) != KZ_OK) {
        (void)kz_mirror_reader_stop(&follower->reader);
        stop(follower, &error);
    } else {
        save(follower, piece->batch);
        kz_state_saver_settle(&follower->saver, follower->keeper.stored);
    }
    kz_index_waits_end(&follower->waits, kz_mirror_applied(follower));
}

/* ---- The end ---- */

static void release_texts(struct kz_mirror *follower)
{
    for (size_t i = 0; i < sizeof follower->texts / sizeof follower->texts[0]; i++)
        free(follower->texts[i]);
}

static void on_handle_closed(uv_handle_t *handle)
{
    struct kz_mirror *follower = handle->data;
    if (--follower->handles > 0) return;
    kz_mirror_writer_finish(&follower->keeper);
    kz_prover_finish(&follower->prover);
    kz_replica_finish(&follower->replica);
    kz_mirror_directory_close(&follower->home);
    release_texts(follower);
    kz_steps_finish(&follower->steps);
    kz_index_waits_finish(&follower->waits);
    if (follower->closed != NULL) follower->closed(follower->data_of_closed);
    free(follower);
}

/* Called after the end of each thing that has to end: the reader's thread, the connections, the
 * last write. */
static void proceed_closing(struct kz_mirror *follower)
{
    bool is_reading = kz_mirror_reader_stop(&follower->reader);
    bool is_receiving = kz_receiver_finish(&follower->receiver);
    bool is_writing = kz_mirror_writer_hurry(&follower->keeper);
    if (is_reading || is_receiving || is_writing || follower->prover.is_busy ||
        follower->recalls > 0 || follower->handles > 0)
        return;
    kz_state_saver_finish(&follower->saver);
    uv_handle_t *handles[] = {
        (uv_handle_t *)&follower->timer, (uv_handle_t *)&follower->keeper.timer,
        (uv_handle_t *)&follower->receiver.timer, (uv_handle_t *)&follower->saver.ended};
    for (size_t i = 0; i < sizeof handles / sizeof handles[0]; i++) {
        handles[i]->data = follower;
        uv_close(handles[i], on_handle_closed);
        follower->handles++;
    }
}

/* So the next start finds all steps, if all entries are stored. */
static void seal(struct kz_mirror *follower)
{
    struct kz_error error; /* then they are made again */
    const struct kz_batch *last = follower->receiver.last;
    if (last != NULL && kz_batch_end(last) - 1 == kz_mirror_applied(follower))
        (void)kz_change_index_seal(&follower->home.trail, last, &error);
}

static void on_ended(void *data)
{
    struct kz_mirror *follower = data;
    if (follower->is_closing) proceed_closing(follower);
}

/* The positions of a checkpoint that is in the ledger already are not right. */
static void refuse_positions(struct kz_mirror *follower, const struct kz_error *error)
{
    struct kz_entry entry;
    struct kz_error trouble;
    struct kz_batch *batch = NULL;
    uint8_t room[KZ_RECORD_SIZE_MAX];
    uint64_t index = follower->prover.entry_made;
    struct kz_divergence_report difference = {
        .index = index, .text = error->text, .node = follower->receiver.node};
    if (kz_log_read(follower->home.log, index, 1, SIZE_MAX, &batch, &trouble) != KZ_OK) {
        stop(follower, error); /* it is not stored yet */
        return;
    }
    difference.sent.term = difference.own.term = kz_batch_term(batch, 0);
    difference.sent.record = kz_batch_record(batch, 0, &difference.sent.size);
    if (kz_record_decode(difference.sent.record, difference.sent.size, &entry) == KZ_OK) {
        entry.checkpoint = follower->prover.own;
        difference.own.size = (uint32_t)kz_record_encode(&entry, room, sizeof room);
        difference.own.record = room;
    }
    on_difference(follower, &difference);
    kz_batch_release(batch);
}

static void on_proved(void *data, const struct kz_error *error)
{
    struct kz_mirror *follower = data;
    if (follower->is_closing) {
        proceed_closing(follower);
    } else if (error->status == KZ_MISMATCH) {
        refuse_positions(follower, error);
    } else if (error->status != KZ_OK) {
        tell(follower, KZ_LEVEL_WARNING, error->text);
    }
}

static void on_timer(uv_timer_t *timer)
{
    struct kz_mirror *follower = timer->data;
    if (follower->is_closing) {
        seal(follower);
        proceed_closing(follower);
    } else if (follower->is_paused && follower->stopped.status == KZ_OK) {
        receive(follower);
    }
}

void kz_mirror_close(struct kz_mirror *follower, void (*closed)(void *data), void *data)
{
    if (follower == NULL || follower->is_closing) return;
    follower->is_closing = true;
    follower->closed = closed;
    follower->data_of_closed = data;
    /* In the next turn, since this may be one of the follower's callbacks. */
    (void)uv_timer_start(&follower->timer, on_timer, 0, 0);
}

/* ---- The beginning ---- */

static bool copy_texts(struct kz_mirror *follower)
{
    const char **texts[] = {&follower->options.data, &follower->options.cluster_file,
                            &follower->options.endpoints, &follower->options.key_file};
    for (size_t i = 0; i < sizeof texts / sizeof texts[0]; i++) {
        if (*texts[i] == NULL) continue;
        follower->texts[i] = strdup(*texts[i]);
        if (follower->texts[i] == NULL) return false;
        *texts[i] = follower->texts[i];
    }
    return true;
}

/* The receiver goes on behind the ledger's last entry. */
static enum kz_status note_last(struct kz_mirror *follower, struct kz_error *error)
{
    struct kz_batch *last = NULL;
    struct kz_log *log = follower->home.log;
    if (kz_log_last_index(log) == 0) return KZ_OK;
    enum kz_status status = kz_log_read(log, kz_log_last_index(log), 1, SIZE_MAX, &last, error);
    if (status != KZ_OK) return status;
    kz_receiver_note(&follower->receiver, last);
    kz_batch_release(last);
    return KZ_OK;
}

static void begin(struct kz_mirror *follower, uv_loop_t *loop)
{
    (void)uv_timer_init(loop, &follower->timer);
    follower->timer.data = follower;
    follower->on_ended = on_ended;
    struct kz_error warning = {.status = KZ_OK};
    kz_replica_init(&follower->replica, follower->options.data, follower->home.log,
                    &follower->home.trail, &warning);
    if (warning.status != KZ_OK) kz_mirror_note_disk_error(follower, &warning);
    follower->replica.data = follower;
    kz_mirror_writer_start(&follower->keeper, loop, follower->home.log, on_stored, follower);
    follower->receiver = (struct kz_receiver){.last = follower->receiver.last,
                                              .on_batch = on_batch,
                                              .on_current = on_current,
                                              .on_difference = on_difference,
                                              .on_apart = on_apart,
                                              .on_event = tell,
                                              .on_closed = on_ended,
                                              .data = follower};
    kz_receiver_init(&follower->receiver, loop, &follower->options);
    follower->prover = (struct kz_prover){.loop = loop, .on_made = on_proved, .data = follower};
    follower->reader =
        (struct kz_mirror_reader){.on_piece = on_piece, .on_idle = on_ended, .data = follower};
    uint64_t applied = kz_mirror_applied(follower);
    follower->saver = (struct kz_state_saver){
        .on_free = on_saver_free, .on_error = on_saver_error, .context = follower};
    kz_state_saver_start(&follower->saver, loop, follower->options.data,
                         follower->options.image_every, applied);
    kz_mirror_reader_start(&follower->reader, loop, follower->home.log, applied + 1,
                           kz_log_last_index(follower->home.log));
}

enum kz_status kz_mirror_open(struct uv_loop_s *loop, const struct kz_mirror_options *options,
                              struct kz_mirror **out_follower, struct kz_error *error)
{
    struct kz_mirror *follower = calloc(1, sizeof *follower);
    if (follower == NULL) return kz_error_set(error, KZ_NO_MEMORY, "no memory for a follower");
    follower->options = *options;
    enum kz_status status = KZ_OK;
    if (!copy_texts(follower))
        status = kz_error_set(error, KZ_NO_MEMORY, "no memory for a follower");
    if (status == KZ_OK) status = kz_receiver_check(&follower->options, error);
    if (status == KZ_OK)
        status = kz_mirror_directory_open(follower->options.data, &follower->home, error);
    if (status == KZ_OK) {
        status = note_last(follower, error);
        if (status != KZ_OK) kz_mirror_directory_close(&follower->home);
    }
    if (status != KZ_OK) {
        release_texts(follower);
        free(follower);
        return status;
    }
    begin(follower, loop);
    *out_follower = follower;
    return KZ_OK;
}
