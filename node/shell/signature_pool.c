/* SPDX-License-Identifier: Apache-2.0 */
#include "node/shell/signature_pool.h"

#include "client/common/crypto/signature.h"
#include "node/core/limits.h"
#include "node/shell/base/system_info.h"
#include "statemachine/base/memory.h"

/* A SUBMIT in one piece of memory. */
struct check {
    struct kz_job job;
    kz_link link;
    struct kz_frame frame; /* its body is behind the verdicts */
    STAILQ_ENTRY(check) place;
    bool is_done;
    uint8_t verdicts[]; /* an enum kz_check for each command */
};

static uint16_t count_of(const struct kz_frame *frame)
{
    return kz_get_u16(frame->body);
}

static uint32_t size_of(const struct kz_frame *frame)
{
    return (uint32_t)(sizeof(struct check) + count_of(frame) + frame->body_size);
}

static uint32_t *place_of(struct kz_signature_pool *checker, kz_link link)
{
    return &checker->sizes[link % KZ_CHECKERS_PLACES];
}

/* ---- On the threads ---- */

enum kz_check kz_signature_pool_verify(const uint8_t *record, size_t size,
                                       const uint8_t cluster[static KZ_ID_SIZE], int64_t now_ms)
{
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX];
    struct kz_entry entry;

    if (kz_record_decode(record, size, &entry) != KZ_OK) return KZ_CHECK_WRONG;
    const struct kz_signature *signature = &entry.signature;
    if (signature->key_size == 0) return KZ_CHECK_WRONG;
    size_t text_size = kz_record_signed_text(record, size - kz_record_signature_size(&entry),
                                             cluster, signature->signed_at, text);
    if (!kz_signature_is_right(signature->key, signature->key_size, text, text_size,
                               signature->bytes)) {
        return KZ_CHECK_WRONG;
    }
    bool is_fresh = signature->signed_at >= now_ms - KZ_SIGNED_MS &&
                    signature->signed_at <= now_ms + KZ_SIGNED_MS;
    return is_fresh ? KZ_CHECK_RIGHT : KZ_CHECK_STALE;
}

/* Signing times are real times. The stamping clock may be a demonstration's, so it is not asked. */
static void work(void *context, struct kz_job *job)
{
    const struct kz_signature_pool *checker = context;
    struct check *check = (struct check *)job;
    const _Atomic kz_link *closed = &checker->closed[check->link % KZ_CHECKERS_PLACES];
    struct kz_command_reader commands;
    struct kz_command command;
    uint8_t *verdict = check->verdicts;

    enum kz_status status = kz_submit_decode(&check->frame, &commands);
    KZ_ASSERT(status == KZ_OK);
    while (kz_command_next(&commands, &command)) {
        bool is_heard = atomic_load(closed) != check->link;
        *verdict++ = is_heard ? (uint8_t)kz_signature_pool_verify(command.record, command.size,
                                                                  checker->cluster,
                                                                  kz_system_real_us() / 1000)
                              : KZ_CHECK_WRONG;
    }
}

/* ---- On the loop's thread ---- */

static void on_done(void *context, struct kz_job *job)
{
    struct kz_signature_pool *checker = context;
    struct check *check = (struct check *)job;

    check->is_done = true;
    while ((check = STAILQ_FIRST(&checker->given)) != NULL && check->is_done) {
        STAILQ_REMOVE_HEAD(&checker->given, place);
        kz_inbox_add(checker->inbox, &(struct kz_event){.type = KZ_EVENT_FRAME,
                                                        .link = check->link,
                                                        .frame = check->frame,
                                                        .verdicts = check->verdicts});
        kz_inbox_keep(checker->inbox, check);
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

static void give(struct kz_signature_pool *checker, const struct kz_event *event)
{
    const struct kz_frame *frame = &event->frame;
    struct check *check = kz_memory_resize(NULL, size_of(frame));
    uint8_t *body = check->verdicts + count_of(frame);

    *check = (struct check){.link = event->link, .frame = *frame};
    check->frame.body = memcpy(body, frame->body, frame->body_size);
    checker->size += size_of(frame);
    *place_of(checker, event->link) += size_of(frame);
    STAILQ_INSERT_TAIL(&checker->given, check, place);
    kz_worker_give(&checker->workers[checker->next], &check->job, work, on_done);
    checker->next = (checker->next + 1) % checker->count;
}

/* Returns: whether EVENT is a SUBMIT that is checked first. A malformed one is the core's. */
static bool is_taken(struct kz_signature_pool *checker, const struct kz_core *core,
                     struct kz_event *event)
{
    struct kz_command_reader commands;
    uint32_t *size = place_of(checker, event->link);

    if (event->type == KZ_EVENT_CLOSED)
        atomic_store(&checker->closed[event->link % KZ_CHECKERS_PLACES], event->link);
    if (event->type != KZ_EVENT_FRAME) return false;
    if (event->verdicts != NULL) { /* it is back */
        checker->size -= size_of(&event->frame);
        *size -= size_of(&event->frame);
        return false;
    }
    if (kz_submit_decode(&event->frame, &commands) != KZ_OK) return false;
    if (*size == 0 &&
        !(has_signature(commands) && kz_core_checks_for(core, event->key, event->is_local)))
        return false;
    if (checker->size >= KZ_CHECKS_SIZE || *size >= KZ_CHECKS_SIZE / 2) {
        event->status = KZ_UNAVAILABLE;
        return false;
    }
    give(checker, event);
    return true;
}

void kz_signature_pool_take(struct kz_signature_pool *checker, const struct kz_core *core)
{
    struct kz_inbox *inbox = checker->inbox;
    uint32_t left = 0;

    for (uint32_t i = 0; i < inbox->count; i++) {
        if (is_taken(checker, core, &inbox->events[i])) continue;
        if (left < i) inbox->events[left] = inbox->events[i];
        left++;
    }
    inbox->count = left;
}

void kz_signature_pool_start(struct kz_signature_pool *checker, uv_loop_t *loop,
                             struct kz_inbox *inbox, const uint8_t cluster[static KZ_ID_SIZE],
                             uint32_t threads)
{
    *checker = (struct kz_signature_pool){
        .inbox = inbox, .count = threads < KZ_CHECKERS_MAX ? threads : KZ_CHECKERS_MAX};
    STAILQ_INIT(&checker->given);
    memcpy(checker->cluster, cluster, KZ_ID_SIZE);
    for (uint32_t i = 0; i < checker->count; i++)
        kz_worker_start(&checker->workers[i], loop, "kezekd-check", checker);
}

void kz_signature_pool_finish(struct kz_signature_pool *checker)
{
    for (uint32_t i = 0; i < checker->count; i++)
        kz_worker_finish(&checker->workers[i]);
}

double kz_signature_pool_cpu_seconds(const struct kz_signature_pool *checker)
{
    double seconds = 0;
    for (uint32_t i = 0; i < checker->count; i++)
        seconds += kz_worker_cpu_seconds(&checker->workers[i]);
    return seconds;
}
