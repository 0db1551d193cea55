/* SPDX-License-Identifier: Apache-2.0 */
/* The thread pool that verifies signatures. It copies each SUBMIT message with signed commands into
 * a job, and returns the completed jobs to the core's event inbox in their original order. */
#include "node/shell/signature_pool.h"

#include "client/common/crypto/signature.h"
#include "node/core/limits.h"
#include "node/shell/base/clocks_and_memory.h"
#include "statemachine/base/infallible_allocation.h"

/* A job that verifies the signatures in one SUBMIT message. One allocation holds this struct, the
 * verification results and a copy of the message. */
struct signature_job {
    struct kz_job job;
    kz_link link;
    struct kz_frame frame; /* The message. Its body is stored after `verdicts`. */
    STAILQ_ENTRY(signature_job) queue_entry;
    bool is_done;
    uint32_t size; /* The size of the verdicts and the body together. */
    /* The verification results: one enum kz_check for each command. */
    uint8_t verdicts[] __attribute__((counted_by(size)));
};

static uint16_t count_of(const struct kz_frame *frame)
{
    return kz_get_u16(frame->body);
}

static uint32_t size_of(const struct kz_frame *frame)
{
    return (uint32_t)(sizeof(struct signature_job) + count_of(frame) + frame->body_size);
}

static uint32_t *link_size_of(struct kz_signature_pool *pool, kz_link link)
{
    return &pool->sizes[link % KZ_SIGNATURE_LINK_SLOTS];
}

/* ---- On the worker threads ---- */

enum kz_check kz_signature_pool_verify(const uint8_t *record, size_t size,
                                       const uint8_t cluster[static KZ_ID_SIZE], int64_t now_ms)
{
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    struct kz_entry entry;

    if (kz_record_decode(record, size, &entry) != KZ_OK) return KZ_CHECK_INVALID;
    const struct kz_signature *signature = &entry.signature;
    if (signature->key_size == 0) return KZ_CHECK_INVALID;
    size_t text_size = kz_record_signed_text(record, size - kz_record_signature_size(&entry),
                                             cluster, signature->signed_at, text);
    if (!kz_signature_verify(signature->key, signature->key_size, text, text_size,
                             signature->bytes)) {
        return KZ_CHECK_INVALID;
    }
    bool is_fresh = signature->signed_at >= now_ms - KZ_SIGNED_MS &&
                    signature->signed_at <= now_ms + KZ_SIGNED_MS;
    return is_fresh ? KZ_CHECK_VALID : KZ_CHECK_STALE;
}

/* During an unconfirmed step of the clock, a signer may have the time from before or after it. */
static enum kz_check verify_command(const struct kz_signature_pool *pool,
                                    const struct kz_command *command)
{
    int64_t now_ms = kz_system_real_us() / 1000;
    int64_t held_ms = atomic_load(&pool->clock_held_ms);
    enum kz_check check =
        kz_signature_pool_verify(command->record, command->size, pool->cluster, now_ms);
    if (check != KZ_CHECK_STALE || held_ms == 0) return check;
    return kz_signature_pool_verify(command->record, command->size, pool->cluster,
                                    now_ms - held_ms);
}

/* Verifies the signature of each command in a job. Clients sign with the real time, so this uses
 * the system clock. The clock that timestamps entries is not suitable, because it runs faster in a
 * demonstration. */
static void verify_commands(void *context, struct kz_job *job)
{
    const struct kz_signature_pool *pool = context;
    struct signature_job *check = (struct signature_job *)job;
    const _Atomic kz_link *closed = &pool->closed[check->link % KZ_SIGNATURE_LINK_SLOTS];
    struct kz_command_reader commands;
    struct kz_command command;
    uint8_t *result = check->verdicts;

    enum kz_status status = kz_submit_decode(&check->frame, &commands);
    KZ_ASSERT(status == KZ_OK);
    while (kz_command_next(&commands, &command)) {
        bool is_open = atomic_load(closed) != check->link;
        *result++ = is_open ? (uint8_t)verify_command(pool, &command) : KZ_CHECK_INVALID;
    }
}

/* ---- On the loop thread ---- */

static void on_done(void *context, struct kz_job *job)
{
    struct kz_signature_pool *pool = context;
    struct signature_job *check = (struct signature_job *)job;

    check->is_done = true;
    while ((check = STAILQ_FIRST(&pool->pending)) != NULL && check->is_done) {
        STAILQ_REMOVE_HEAD(&pool->pending, queue_entry);
        kz_inbox_add(pool->inbox, &(struct kz_event){.type = KZ_EVENT_FRAME,
                                                     .link = check->link,
                                                     .frame = check->frame,
                                                     .signature_checks = check->verdicts});
        kz_inbox_keep(pool->inbox, check);
    }
}

static bool has_signature(struct kz_command_reader commands)
{
    struct kz_command command;

    while (kz_command_next(&commands, &command))
        if (command.size >= KZ_RECORD_HEADER_SIZE && kz_record_is_signed(command.record))
            return true;
    return false;
}

static void enqueue(struct kz_signature_pool *pool, const struct kz_event *event)
{
    const struct kz_frame *frame = &event->frame;
    struct signature_job *check = kz_alloc_resize(NULL, size_of(frame));

    *check = (struct signature_job){
        .link = event->link, .frame = *frame, .size = size_of(frame) - sizeof *check};
    check->frame.body = memcpy(check->verdicts + count_of(frame), frame->body, frame->body_size);
    pool->size += size_of(frame);
    *link_size_of(pool, event->link) += size_of(frame);
    STAILQ_INSERT_TAIL(&pool->pending, check, queue_entry);
    kz_worker_submit(&pool->workers[pool->next], &check->job, verify_commands, on_done);
    pool->next = (pool->next + 1) % pool->count;
}

/* Takes EVENT into the pool if it is a SUBMIT message (a client's commands) that needs its
 * signatures verified, or that must wait behind such a message. Returns true if it was taken.
 *
 * All other events are left for the core, including malformed messages. If the pool is too full to
 * take a message, the event is left for the core with the status KZ_UNAVAILABLE.
 */
static bool take_event(struct kz_signature_pool *pool, const struct kz_core *core,
                       struct kz_event *event)
{
    struct kz_command_reader commands;
    uint32_t *size = link_size_of(pool, event->link);

    if (event->type == KZ_EVENT_CLOSED)
        atomic_store(&pool->closed[event->link % KZ_SIGNATURE_LINK_SLOTS], event->link);
    if (event->type != KZ_EVENT_FRAME) return false;
    if (event->signature_checks != NULL) { /* The pool has already verified it. */
        pool->size -= size_of(&event->frame);
        *size -= size_of(&event->frame);
        return false;
    }
    if (kz_submit_decode(&event->frame, &commands) != KZ_OK) return false;
    if (*size == 0 && !(has_signature(commands) &&
                        kz_core_verifies_signatures_for(core, event->key, event->is_local)))
        return false;
    if (pool->size >= KZ_CHECKS_SIZE || *size >= KZ_CHECKS_SIZE / 2) {
        event->status = KZ_UNAVAILABLE;
        return false;
    }
    enqueue(pool, event);
    return true;
}

void kz_signature_pool_take(struct kz_signature_pool *pool, const struct kz_core *core)
{
    struct kz_inbox *inbox = pool->inbox;
    uint32_t left = 0;

    for (uint32_t i = 0; i < inbox->count; i++) {
        if (take_event(pool, core, &inbox->events[i])) continue;
        if (left < i) inbox->events[left] = inbox->events[i];
        left++;
    }
    inbox->count = left;
}

void kz_signature_pool_start(struct kz_signature_pool *pool, uv_loop_t *loop,
                             struct kz_inbox *inbox, const uint8_t cluster[static KZ_ID_SIZE],
                             uint32_t threads)
{
    *pool = (struct kz_signature_pool){
        .inbox = inbox,
        .count = threads < KZ_SIGNATURE_THREADS_MAX ? threads : KZ_SIGNATURE_THREADS_MAX};
    STAILQ_INIT(&pool->pending);
    memcpy(pool->cluster, cluster, KZ_ID_SIZE);
    for (uint32_t i = 0; i < pool->count; i++)
        kz_worker_start(&pool->workers[i], loop, "kezekd-check", pool);
}

void kz_signature_pool_finish(struct kz_signature_pool *pool)
{
    for (uint32_t i = 0; i < pool->count; i++)
        kz_worker_finish(&pool->workers[i]);
}

double kz_signature_pool_cpu_seconds(const struct kz_signature_pool *pool)
{
    double seconds = 0;
    for (uint32_t i = 0; i < pool->count; i++)
        seconds += kz_worker_cpu_seconds(&pool->workers[i]);
    return seconds;
}
