/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/node/core/raft/alone.h"

#include "statemachine/base/bytes.h"
#include "tests/node/core/raft/disk.h"
#include "tests/statemachine/base/testing.h"

#include <stdlib.h>

struct kz_alone kz_alone;

static struct kz_frame parse(uint8_t *bytes, size_t size)
{
    struct kz_frame frame;
    size_t frame_size;
    assert_int_equal(kz_frame_parse(bytes, size, KZ_PEER_FRAME_SIZE_MAX, &frame, &frame_size),
                     KZ_OK);
    return frame;
}

/* ---- The driver's sink ---- */

static void on_vote(void *context, const struct kz_vote *vote)
{
    (void)context;
    kz_alone.vote = *vote;
}

static void on_write(void *context, uint64_t drop_from, struct kz_batch *batch)
{
    (void)context;
    assert_true(kz_alone.write_count < KZ_ALONE_WRITES_MAX);
    assert_true(kz_batch_term(batch, batch->count - 1) <= kz_alone.vote.term);
    kz_alone.drops[kz_alone.write_count] = drop_from;
    kz_alone.writes[kz_alone.write_count++] = kz_batch_retain(batch);
}

static void on_send(void *context, uint64_t peer, const uint8_t *bytes, size_t size)
{
    (void)context;
    assert_in_range(peer, 1, KZ_ALONE_PEERS_MAX - 1);
    assert_int_equal(kz_alone.vote.term, kz_driver_term(kz_alone.driver));
    kz_alone.vote_at_send = kz_alone.vote;

    struct kz_alone_frame *to = &kz_alone.to[peer];
    free(to->bytes);
    to->bytes = malloc(size);
    assert_non_null(to->bytes);
    memcpy(to->bytes, bytes, size);
    to->size = size;
    to->count++;

    struct kz_frame frame = parse(to->bytes, size);
    struct kz_batch *batch;
    assert_int_equal(kz_raft_message_decode(&frame, KZ_ALONE_ID, &to->message, &batch), KZ_OK);
    if (batch != NULL) to->entry_count += batch->count;
    kz_batch_release(batch);

    const struct raft_request_vote_result *result = &to->message.request_vote_result;
    if (to->message.type == RAFT_REQUEST_VOTE_RESULT && result->vote_granted && !result->pre_vote)
        assert_int_equal(kz_alone.vote.voted_for, peer);
}

static void on_load(void *context, uint64_t first, uint32_t count_max, size_t size_max)
{
    (void)context;
    assert_true(count_max > 0 && size_max > 0);
    kz_alone.load_count++;
    kz_alone.load_first = first;
    kz_alone.load_count_max = count_max;
}

/* ---- Starts and time ---- */

static void replace_driver(void)
{
    struct kz_driver_options options = {.id = KZ_ALONE_ID,
                                        .election_timeout_ms = KZ_ALONE_ELECTION_MS,
                                        .heartbeat_ms = KZ_ALONE_HEARTBEAT_MS,
                                        .seed = 7,
                                        .cache_bytes = kz_alone.cache_bytes,
                                        .sink = {NULL, on_vote, on_write, on_send, on_load}};
    kz_driver_destroy(kz_alone.driver);
    kz_alone.driver = kz_driver_create(&options);
}

static void reset(uint64_t cache_bytes)
{
    kz_alone_stop(NULL);
    kz_alone.now = 1000;
    kz_alone.cache_bytes = cache_bytes;
    kz_alone.limits = (struct kz_entry_limits){.time_max = KZ_ALONE_TIME_MAX, .rules_max = 1};
}

void kz_alone_create(void)
{
    reset(KZ_ALONE_CACHE_BYTES);
    replace_driver();
}

void kz_alone_start(const char *roles, uint64_t cache_bytes)
{
    reset(cache_bytes);
    kz_alone.vote.term = 1;
    kz_alone.first_entry = kz_test_change(1, 1, roles);
    kz_alone_restart(0);
}

void kz_alone_restart(uint64_t applied)
{
    struct kz_disk disk;
    kz_disk_init(&disk);
    kz_disk_add(&disk, kz_alone.first_entry, 0);
    for (unsigned i = 0; i < kz_alone.write_count; i++) {
        kz_disk_queue(&disk, kz_alone.drops[i], kz_alone.writes[i]);
        kz_batch_release(kz_disk_sync(&disk));
    }
    disk.vote = kz_alone.vote;
    disk.applied = applied;

    replace_driver();
    struct kz_driver_start log = kz_disk_start(&disk);
    struct kz_error error;
    assert_int_equal(kz_driver_start(kz_alone.driver, kz_alone.now, &log, &error), KZ_OK);
    kz_disk_release_start(&log);
    kz_disk_finish(&disk);
}

int kz_alone_stop(void **state)
{
    (void)state;
    kz_driver_destroy(kz_alone.driver);
    kz_batch_release(kz_alone.first_entry);
    for (unsigned i = 0; i < kz_alone.write_count; i++)
        kz_batch_release(kz_alone.writes[i]);
    for (unsigned i = 0; i < KZ_ALONE_PEERS_MAX; i++)
        free(kz_alone.to[i].bytes);
    memset(&kz_alone, 0, sizeof kz_alone);
    return 0;
}

void kz_alone_tick(void)
{
    uint64_t deadline = kz_driver_deadline(kz_alone.driver);
    if (deadline > kz_alone.now) kz_alone.now = deadline;
    kz_driver_tick(kz_alone.driver, kz_alone.now);
    assert_true(kz_driver_deadline(kz_alone.driver) > kz_alone.now);
}

void kz_alone_pass(uint64_t ms)
{
    uint64_t end = kz_alone.now + ms;
    while (kz_driver_deadline(kz_alone.driver) <= end)
        kz_alone_tick();
    kz_alone.now = end;
}

/* ---- Messages from peers ---- */

enum kz_status kz_alone_receive(uint64_t peer, uint8_t *bytes, size_t size)
{
    struct kz_frame frame = parse(bytes, size);
    struct kz_error error;
    return kz_driver_receive(kz_alone.driver, kz_alone.now, peer, &frame, &kz_alone.limits, &error);
}

enum kz_status kz_alone_message(uint64_t peer, const struct raft_message *message)
{
    uint8_t frame[KZ_RAFT_APPEND_HEADER_SIZE];
    size_t size = kz_raft_message_encode(message, 0, frame);
    return kz_alone_receive(peer, frame, size);
}

enum kz_status kz_alone_append_batch(uint64_t peer, uint64_t term, uint64_t previous_term,
                                     uint64_t commit, struct kz_batch *batch)
{
    static uint8_t frame[KZ_PEER_FRAME_SIZE_MAX];
    memcpy(frame + KZ_RAFT_APPEND_HEADER_SIZE, batch->bytes, batch->size);
    struct raft_append_entries header = {.term = term,
                                         .prev_log_index = batch->first_index - 1,
                                         .prev_log_term = previous_term,
                                         .leader_commit = commit,
                                         .n_entries = batch->count};
    const struct raft_message append = {.type = RAFT_APPEND_ENTRIES, .append_entries = header};
    size_t size = kz_raft_message_encode(&append, batch->size, frame);
    kz_batch_release(batch);
    return kz_alone_receive(peer, frame, size);
}

enum kz_status kz_alone_append(uint64_t peer, uint64_t term, uint64_t previous,
                               uint64_t previous_term, uint64_t commit, uint32_t count,
                               uint64_t entry_term)
{
    return kz_alone_append_batch(peer, term, previous_term, commit,
                                 kz_test_applications(previous + 1, count, entry_term));
}

enum kz_status kz_alone_append_entry(uint64_t peer, uint64_t term, uint64_t previous,
                                     uint64_t commit, const struct kz_entry *entry)
{
    struct kz_batch *batch =
        kz_batch_create(previous + 1, 1, KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX);
    kz_test_entry(batch, term, entry);
    return kz_alone_append_batch(peer, term, term, commit, batch);
}

enum kz_status kz_alone_append_membership(uint64_t peer, uint64_t term, uint64_t previous,
                                          uint64_t previous_term, const char *roles)
{
    return kz_alone_append_batch(peer, term, previous_term, 0,
                                 kz_test_change(previous + 1, term, roles));
}

void kz_alone_answer(uint64_t peer, uint64_t rejected, uint64_t last_index)
{
    struct raft_message message = {.type = RAFT_APPEND_ENTRIES_RESULT};
    message.append_entries_result.term = kz_driver_term(kz_alone.driver);
    message.append_entries_result.rejected = rejected;
    message.append_entries_result.last_log_index = last_index;
    assert_int_equal(kz_alone_message(peer, &message), KZ_OK);
}

bool kz_alone_request_vote(uint64_t peer, struct raft_request_vote request)
{
    unsigned frames = kz_alone.to[peer].count;
    const struct raft_message message = {.type = RAFT_REQUEST_VOTE, .request_vote = request};
    assert_int_equal(kz_alone_message(peer, &message), KZ_OK);
    assert_int_equal(kz_alone.to[peer].count, frames + 1);
    return kz_alone_sent(peer, RAFT_REQUEST_VOTE_RESULT)->request_vote_result.vote_granted;
}

void kz_alone_vote(uint64_t peer, uint64_t term, bool pre_vote, bool is_granted)
{
    struct raft_message message = {.type = RAFT_REQUEST_VOTE_RESULT};
    message.request_vote_result.term = term;
    message.request_vote_result.vote_granted = is_granted;
    message.request_vote_result.pre_vote = pre_vote;
    assert_int_equal(kz_alone_message(peer, &message), KZ_OK);
}

void kz_alone_timeout_now(uint64_t peer)
{
    uint64_t last = kz_driver_last_index(kz_alone.driver);
    struct raft_message message = {.type = RAFT_TIMEOUT_NOW};
    message.timeout_now.term = kz_driver_term(kz_alone.driver);
    message.timeout_now.last_log_index = last;
    message.timeout_now.last_log_term = kz_driver_term_at(kz_alone.driver, last);
    assert_int_equal(kz_alone_message(peer, &message), KZ_OK);
}

/* ---- Leadership and the disk ---- */

void kz_alone_campaign(void)
{
    kz_alone_tick();
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_CANDIDATE);
}

void kz_alone_lead(void)
{
    uint64_t term = kz_driver_term(kz_alone.driver) + 1;
    kz_alone_campaign();
    const struct kz_membership_fields *membership = kz_driver_membership(kz_alone.driver);
    for (unsigned stage = 0; stage < 2; stage++) {
        for (unsigned i = 0; i < membership->count; i++) {
            if (membership->members[i].id == KZ_ALONE_ID) continue;
            kz_alone_vote(membership->members[i].id, term, stage == 0, true);
        }
    }
    assert_int_equal(kz_driver_role(kz_alone.driver), KZ_LEADER);
    assert_int_equal(kz_driver_term(kz_alone.driver), term);
}

static bool submit(struct kz_batch *batch)
{
    bool is_accepted = kz_driver_submit(kz_alone.driver, kz_alone.now, batch);
    kz_batch_release(batch);
    return is_accepted;
}

void kz_alone_submit(uint32_t count)
{
    uint64_t first = kz_driver_last_index(kz_alone.driver) + 1;
    assert_true(submit(kz_test_applications(first, count, kz_driver_term(kz_alone.driver))));
}

bool kz_alone_change(const char *roles)
{
    uint64_t index = kz_driver_last_index(kz_alone.driver) + 1;
    return submit(kz_test_change(index, kz_driver_term(kz_alone.driver), roles));
}

void kz_alone_stored(unsigned write)
{
    assert_true(write < kz_alone.write_count);
    kz_driver_stored(kz_alone.driver, kz_alone.now, kz_alone.writes[write]);
}

void kz_alone_stored_all(void)
{
    kz_alone_stored(kz_alone.write_count - 1);
}

/* ---- Frames to peers ---- */

uint64_t kz_alone_field(uint64_t peer, unsigned i)
{
    return kz_get_u64(kz_alone.to[peer].bytes + KZ_FRAME_HEADER_SIZE + 8 * (size_t)i);
}

const struct raft_message *kz_alone_sent(uint64_t peer, enum raft_message_type type)
{
    assert_int_equal(kz_alone.to[peer].message.type, type);
    return &kz_alone.to[peer].message;
}

uint32_t kz_alone_entries(uint64_t peer)
{
    return kz_alone_sent(peer, RAFT_APPEND_ENTRIES)->append_entries.n_entries;
}
