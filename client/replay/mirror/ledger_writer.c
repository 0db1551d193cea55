/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/mirror/ledger_writer.h"

#include "log/store/free_space.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

#define GATHER_MS   100
#define GATHER_SIZE ((size_t)4 << 20) /* as much is not waited for */
#define AGAIN_MS    5000              /* after a full disk */
#define LOOK_NS     UINT64_C(60000000000)

static void empty(struct kz_pile *pile)
{
    for (uint32_t i = 0; i < pile->count; i++) {
        struct kz_batch *batch = NULL;
        memcpy(&batch, &pile->batches[i], sizeof batch);
        kz_batch_release(batch);
    }
    pile->count = 0;
    pile->result_count = 0;
    pile->bytes = 0;
}

/* ---- On the thread ---- */

/* Auditors read the ledger meanwhile. Pages that one held who was killed are free again after this.
 */
static void look_at_readers(struct kz_mirror_writer *keeper)
{
    struct kz_readers readers;
    if (uv_hrtime() - keeper->looked_ns < LOOK_NS) return;
    keeper->looked_ns = uv_hrtime();
    (void)kz_readers_look(kz_log_store(keeper->log), &readers, NULL);
}

static void write_pile(uv_work_t *work)
{
    struct kz_mirror_writer *keeper = work->data;
    const struct kz_pile *pile = &keeper->writing;
    const struct kz_log_write write = {.batches = pile->batches,
                                       .batch_count = pile->count,
                                       .result_first = pile->batches[0]->first_index,
                                       .results = pile->results,
                                       .result_count = pile->result_count};
    keeper->written = (struct kz_error){.status = KZ_OK};
    enum kz_status status = kz_log_append(keeper->log, &write, &keeper->written);
    KZ_ASSERT(status == keeper->written.status);
    look_at_readers(keeper);
}

/* ---- In the loop ---- */

static void on_written(uv_work_t *work, int status);

static void begin(struct kz_mirror_writer *keeper)
{
    if (keeper->is_busy) return;
    if (keeper->writing.count == 0) {
        struct kz_pile pile = keeper->waiting;
        keeper->waiting = keeper->writing;
        keeper->writing = pile;
    }
    if (keeper->writing.count == 0) return;
    (void)uv_timer_stop(&keeper->timer);
    keeper->is_busy = true;
    int queued = uv_queue_work(keeper->timer.loop, &keeper->work, write_pile, on_written);
    KZ_ASSERT(queued == 0);
}

static void on_timer(uv_timer_t *timer)
{
    begin(timer->data);
}

static bool is_passing(enum kz_status status)
{
    return status == KZ_NO_SPACE || status == KZ_NO_MEMORY;
}

static void begin_soon(struct kz_mirror_writer *keeper)
{
    if (keeper->is_busy || keeper->waiting.count == 0) return;
    if (keeper->is_hurried || keeper->waiting.bytes >= GATHER_SIZE) {
        begin(keeper);
    } else if (!uv_is_active((uv_handle_t *)&keeper->timer)) {
        (void)uv_timer_start(&keeper->timer, on_timer, GATHER_MS, 0);
    }
}

static void on_written(uv_work_t *work, int status)
{
    struct kz_mirror_writer *keeper = work->data;
    (void)status;
    keeper->is_busy = false;
    keeper->error = keeper->written;
    kz_log_take_warnings(keeper->log, &keeper->warnings);
    if (keeper->error.status == KZ_OK) {
        keeper->stored = kz_log_last_index(keeper->log);
        empty(&keeper->writing);
        begin_soon(keeper);
    } else if (is_passing(keeper->error.status) && !keeper->is_hurried) {
        (void)uv_timer_start(&keeper->timer, on_timer, AGAIN_MS, 0);
    }
    keeper->on_stored(keeper->data, &keeper->error);
}

void kz_mirror_writer_start(struct kz_mirror_writer *keeper, uv_loop_t *loop, struct kz_log *log,
                            void (*on_stored)(void *data, const struct kz_error *error), void *data)
{
    *keeper = (struct kz_mirror_writer){
        .log = log, .stored = kz_log_last_index(log), .on_stored = on_stored, .data = data};
    (void)uv_timer_init(loop, &keeper->timer);
    keeper->timer.data = keeper;
    keeper->work.data = keeper;
}

/* Without memory it ends the process: a restart loses nothing. */
static void make_room(struct kz_pile *pile, uint32_t result_count)
{
    if (pile->count == pile->capacity) {
        pile->capacity = pile->capacity == 0 ? 64 : 2 * pile->capacity;
        pile->batches = realloc(pile->batches, pile->capacity * sizeof *pile->batches);
        KZ_ASSERT(pile->batches != NULL);
    }
    if (pile->result_capacity - pile->result_count < result_count) {
        pile->result_capacity = 2 * pile->result_capacity + result_count;
        pile->results = realloc(pile->results, pile->result_capacity);
        KZ_ASSERT(pile->results != NULL);
    }
}

void kz_mirror_writer_put(struct kz_mirror_writer *keeper, struct kz_batch *batch,
                          const uint8_t *results)
{
    struct kz_pile *pile = &keeper->waiting;
    if (batch->count == 0) {
        kz_batch_release(batch);
        return;
    }
    make_room(pile, batch->count);
    memcpy(&pile->results[pile->result_count], results, batch->count);
    pile->result_count += batch->count;
    pile->batches[pile->count++] = batch;
    pile->bytes += batch->size;
    if (keeper->error.status == KZ_OK) begin_soon(keeper);
}

size_t kz_mirror_writer_bytes(const struct kz_mirror_writer *keeper)
{
    return keeper->waiting.bytes + keeper->writing.bytes;
}

bool kz_mirror_writer_hurry(struct kz_mirror_writer *keeper)
{
    keeper->is_hurried = true;
    if (!keeper->is_busy && keeper->error.status == KZ_OK) begin(keeper);
    return keeper->is_busy;
}

void kz_mirror_writer_finish(struct kz_mirror_writer *keeper)
{
    struct kz_pile *piles[] = {&keeper->waiting, &keeper->writing};
    for (size_t i = 0; i < 2; i++) {
        empty(piles[i]);
        free(piles[i]->batches);
        free(piles[i]->results);
    }
}
