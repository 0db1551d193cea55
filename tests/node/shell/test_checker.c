/* SPDX-License-Identifier: Apache-2.0 */
/* What a signed command is worth, and the threads that say so. */
#include "node/shell/signature_pool.h"

#include "client/common/crypto/ed25519_key.h"
#include "client/common/crypto/signature.h"
#include "client/common/protocol/messages.h"
#include "node/core/limits.h"
#include "node/shell/base/clocks_and_memory.h"

#include <setjmp.h>
#include <stdarg.h>
#include <string.h>

#include <cmocka.h>

#define NOW     ((int64_t)1800000000000)
#define HOUR_MS 3600000

static const uint8_t CLUSTER[KZ_ID_SIZE] = {1, 2, 3};
static const uint8_t OTHER_CLUSTER[KZ_ID_SIZE] = {1, 2, 4};

struct command {
    uint8_t bytes[KZ_RECORD_SIZE_MAX];
    size_t size;
};

static _Atomic unsigned verified_count;

typeof(kz_signature_verify) real_verify __asm__("__real_kz_signature_verify");
typeof(kz_signature_verify) counted_verify __asm__("__wrap_kz_signature_verify");

bool counted_verify(const uint8_t *spki, size_t spki_size, const void *text, size_t text_size,
                    const uint8_t signature[static KZ_SIGNATURE_SIZE])
{
    verified_count++;
    return real_verify(spki, spki_size, text, text_size, signature);
}

/* A withdrawal, signed with a new key at SIGNED_AT. */
static struct command sign(int64_t signed_at)
{
    struct kz_entry entry = {.type = KZ_WITHDRAW, .actor = 7, .request = {9}};
    uint8_t text[KZ_SIGNED_TEXT_SIZE_MAX], spki[KZ_KEY_SPKI_SIZE], bytes[KZ_SIGNATURE_SIZE];
    struct kz_key *key = kz_key_create();
    struct command command;

    command.size = kz_record_encode(&entry, command.bytes, sizeof command.bytes);
    size_t size = kz_record_signed_text(command.bytes, command.size, CLUSTER, signed_at, text);
    assert_true(kz_key_sign(key, text, size, bytes));
    kz_key_spki(kz_key_public(key), spki);
    command.size = kz_record_add_signature(
        command.bytes, command.size,
        &(struct kz_signature){
            .signed_at = signed_at, .key = spki, .key_size = sizeof spki, .bytes = bytes});
    kz_key_destroy(key);
    return command;
}

static enum kz_check judge(const struct command *command, const uint8_t *cluster)
{
    return kz_signature_pool_verify(command->bytes, command->size, cluster, NOW);
}

static void a_signature_is_good_for_five_minutes_around_the_clock(void **state)
{
    static const struct {
        int64_t age;
        enum kz_check verdict;
    } table[] = {
        {0, KZ_CHECK_VALID},
        {300000, KZ_CHECK_VALID},
        {300001, KZ_CHECK_STALE},
        {-300000, KZ_CHECK_VALID},
        {-300001, KZ_CHECK_STALE},
        {NOW, KZ_CHECK_STALE},
        {NOW - INT64_MAX, KZ_CHECK_STALE},
    };
    (void)state;

    for (size_t i = 0; i < sizeof table / sizeof table[0]; i++) {
        struct command command = sign(NOW - table[i].age);
        assert_int_equal(judge(&command, CLUSTER), table[i].verdict);
    }
}

static void any_other_byte_or_cluster_makes_it_wrong(void **state)
{
    struct command command = sign(NOW);
    (void)state;

    assert_int_equal(judge(&command, OTHER_CLUSTER), KZ_CHECK_INVALID);
    for (size_t i = 0; i < command.size; i++) {
        command.bytes[i] ^= 1;
        /* The time is the leader's to set. */
        bool is_time = i >= 4 && i < 12;
        assert_int_equal(judge(&command, CLUSTER), is_time ? KZ_CHECK_VALID : KZ_CHECK_INVALID);
        command.bytes[i] ^= 1;
    }
    while (command.size-- > 0)
        assert_int_equal(judge(&command, CLUSTER), KZ_CHECK_INVALID);
}

static void what_is_not_signed_is_wrong(void **state)
{
    struct kz_entry entry = {.type = KZ_WITHDRAW, .actor = 7, .request = {9}};
    struct command command;
    (void)state;

    command.size = kz_record_encode(&entry, command.bytes, sizeof command.bytes);
    assert_int_equal(judge(&command, CLUSTER), KZ_CHECK_INVALID);
}

/* ---- SUBMITs ---- */

#define LINK  4
#define OTHER 6

#define SUBMITS 7

/* Stands for the core: it knows whoever is on this machine. */
bool kz_core_verifies_signatures_for(const struct kz_core *core,
                                     const uint8_t key[static KZ_PUBLIC_KEY_SIZE], bool is_local)
{
    (void)core, (void)key;
    return is_local;
}

static struct {
    struct kz_signature_pool checker;
    struct kz_inbox inbox;
    uv_loop_t loop;
    uint8_t frames[SUBMITS][KZ_CLIENT_FRAME_SIZE_MAX]; /* in turn */
    uint32_t count;
} shell;

static void start(uint32_t threads)
{
    memset(&shell, 0, sizeof shell);
    assert_int_equal(uv_loop_init(&shell.loop), 0);
    kz_signature_pool_start(&shell.checker, &shell.loop, &shell.inbox, CLUSTER, threads);
}

static void finish(void)
{
    kz_signature_pool_finish(&shell.checker);
    uv_run(&shell.loop, UV_RUN_DEFAULT);
    assert_int_equal(uv_loop_close(&shell.loop), 0);
    kz_inbox_finish(&shell.inbox);
}

/* Adds a SUBMIT of a known client on LINK to the inbox. It has COUNT commands, or as many as fit,
 * which repeat the KINDS first elements of COMMANDS. Its tag is its number. */
static struct kz_event *come_mixed(kz_link link, const struct command *commands, unsigned kinds,
                                   unsigned count)
{
    static const uint8_t key[KZ_PUBLIC_KEY_SIZE];
    struct kz_event event = {.type = KZ_EVENT_FRAME, .link = link, .key = key, .is_local = true};
    uint8_t *frame = shell.frames[shell.count++ % SUBMITS];
    struct kz_writer writer = kz_writer_init(frame, KZ_CLIENT_FRAME_SIZE_MAX);
    struct kz_message_writer submit;
    size_t size;

    kz_submit_begin(&submit, &writer);
    for (unsigned i = 0; i < count; i++) {
        const struct command *command = &commands[i % kinds];
        const struct kz_command added = {.record = command->bytes, .size = (uint16_t)command->size};
        if (!kz_submit_add(&submit, &added)) break;
    }
    kz_message_finish(&submit, shell.count);
    assert_int_equal(kz_frame_parse(frame, kz_writer_size(&writer), KZ_CLIENT_FRAME_SIZE_MAX,
                                    &event.frame, &size),
                     KZ_OK);
    kz_inbox_add(&shell.inbox, &event);
    return &shell.inbox.events[shell.inbox.count - 1];
}

static struct kz_event *come(kz_link link, const struct command *command, unsigned count)
{
    return come_mixed(link, command, 1, count);
}

static void await(uint32_t events)
{
    while (shell.inbox.count < events)
        uv_run(&shell.loop, UV_RUN_ONCE);
    assert_int_equal(shell.inbox.count, events);
}

static struct command unsigned_command(void)
{
    struct kz_entry entry = {.type = KZ_WITHDRAW, .actor = 7, .request = {9}};
    struct command command;
    command.size = kz_record_encode(&entry, command.bytes, sizeof command.bytes);
    return command;
}

/* The first takes longest, so that other threads are done before it. One in the middle is unsigned,
 * and waits with them. */
static void check_order(uint32_t threads)
{
    int64_t now_ms = kz_system_real_us() / 1000;
    struct command right = sign(now_ms), stale = sign(now_ms - 2 * KZ_SIGNED_MS);
    struct command not_signed = unsigned_command();
    const struct command *commands[SUBMITS] = {&right,      &stale, &right, &right,
                                               &not_signed, &stale, &right};
    start(threads);
    for (unsigned i = 0; i < SUBMITS; i++)
        come(LINK, commands[i], i == 0 ? 100 : i);
    kz_signature_pool_take(&shell.checker, NULL);
    await(SUBMITS);
    kz_signature_pool_take(&shell.checker, NULL);
    assert_int_equal(shell.inbox.count, SUBMITS);
    for (uint32_t i = 0; i < SUBMITS; i++) {
        const struct kz_event *event = &shell.inbox.events[i];
        enum kz_check verdict = commands[i] == &right   ? KZ_CHECK_VALID
                                : commands[i] == &stale ? KZ_CHECK_STALE
                                                        : KZ_CHECK_INVALID;
        assert_int_equal(event->type, KZ_EVENT_FRAME);
        assert_int_equal(event->link, LINK);
        assert_int_equal(event->frame.tag, i + 1);
        assert_int_equal(event->signature_checks[0], verdict);
        assert_int_equal(event->signature_checks[i == 0 ? 99 : i - 1], verdict);
    }
    assert_int_equal(shell.checker.size, 0);
    finish();
}

static void the_submits_of_a_link_are_checked_in_their_order(void **state)
{
    (void)state;
    check_order(1);
    check_order(3);
}

/* The wall clock has stepped HELD_MS forward, and the core has not confirmed that yet. */
static void check_verdicts(int64_t held_ms)
{
    int64_t now_ms = kz_system_real_us() / 1000;
    struct command commands[] = {unsigned_command(),         sign(now_ms),
                                 sign(now_ms - HOUR_MS),     sign(now_ms + HOUR_MS),
                                 sign(now_ms - HOUR_MS / 2), sign(now_ms - HOUR_MS)};
    const uint8_t verdicts[] = {
        KZ_CHECK_INVALID, KZ_CHECK_VALID, held_ms == HOUR_MS ? KZ_CHECK_VALID : KZ_CHECK_STALE,
        KZ_CHECK_STALE,   KZ_CHECK_STALE, KZ_CHECK_INVALID};

    commands[5].bytes[commands[5].size - 1] ^= 1;
    start(1);
    shell.checker.clock_held_ms = held_ms;
    come_mixed(LINK, commands, sizeof verdicts, sizeof verdicts);
    kz_signature_pool_take(&shell.checker, NULL);
    await(1);
    assert_non_null(shell.inbox.events[0].signature_checks);
    assert_memory_equal(shell.inbox.events[0].signature_checks, verdicts, sizeof verdicts);
    finish();
}

static void each_command_of_a_submit_gets_its_own_verdict(void **state)
{
    (void)state;
    check_verdicts(0);
}

static void during_an_unconfirmed_step_the_old_and_the_new_time_count(void **state)
{
    (void)state;
    check_verdicts(HOUR_MS);
}

static void a_stale_signature_is_verified_only_once_while_the_clock_is_steady(void **state)
{
    (void)state;
    struct command stale = sign(kz_system_real_us() / 1000 - HOUR_MS);
    start(1);
    verified_count = 0;
    come(LINK, &stale, 1);
    kz_signature_pool_take(&shell.checker, NULL);
    await(1);
    assert_int_equal(shell.inbox.events[0].signature_checks[0], KZ_CHECK_STALE);
    assert_int_equal(verified_count, 1);
    finish();
}

static void only_signatures_of_known_clients_are_checked(void **state)
{
    (void)state;
    struct command command = sign(NOW), not_signed = unsigned_command();
    start(1);
    come(LINK, &command, 1)->is_local = false;
    come(OTHER, &not_signed, 1);
    come(OTHER, &command, 1)->frame.body_size--; /* malformed: the core says so */
    kz_signature_pool_take(&shell.checker, NULL);
    assert_int_equal(shell.inbox.count, 3);
    for (unsigned i = 0; i < 3; i++) {
        assert_int_equal(shell.inbox.events[i].status, KZ_OK);
        assert_null(shell.inbox.events[i].signature_checks);
    }
    finish();
}

/* Returns: how many full SUBMITs of LINK are taken before one is told to come back. */
static unsigned flood(kz_link link)
{
    struct command command = sign(NOW);
    command.size--; /* it is malformed, which is quickly seen */
    for (unsigned taken = 0;; taken++) {
        come(link, &command, UINT_MAX);
        kz_signature_pool_take(&shell.checker, NULL);
        if (shell.inbox.count == 0) continue;
        assert_int_equal(shell.inbox.events[0].status, KZ_UNAVAILABLE);
        shell.inbox.count = 0;
        return taken;
    }
}

static void a_flood_is_told_to_come_back(void **state)
{
    (void)state;
    const unsigned half = KZ_CHECKS_SIZE / 2 / KZ_CLIENT_FRAME_SIZE_MAX;
    start(1);
    assert_in_range(flood(LINK), half, half + 1);
    assert_in_range(flood(OTHER), half - 1, half + 1);
    assert_int_equal(flood(OTHER + 2), 0);
    while (shell.checker.size > 0) {
        uv_run(&shell.loop, UV_RUN_ONCE);
        kz_signature_pool_take(&shell.checker, NULL);
        kz_inbox_clear(&shell.inbox);
    }
    assert_in_range(flood(LINK), half, half + 1);
    finish();
}

/* The thread may be quick, so the end comes first here. */
static void what_a_closed_link_sent_is_not_checked(void **state)
{
    (void)state;
    struct command command = sign(kz_system_real_us() / 1000);
    start(1);
    kz_inbox_add(&shell.inbox, &(struct kz_event){.type = KZ_EVENT_CLOSED, .link = LINK});
    come(LINK, &command, 1);
    come(OTHER, &command, 1);
    kz_signature_pool_take(&shell.checker, NULL);
    assert_int_equal(shell.inbox.count, 1); /* the end, which the core hears of */
    await(3);
    assert_int_equal(shell.inbox.events[1].signature_checks[0], KZ_CHECK_INVALID);
    assert_int_equal(shell.inbox.events[2].signature_checks[0], KZ_CHECK_VALID);
    kz_signature_pool_take(&shell.checker, NULL);
    assert_int_equal(shell.checker.size, 0);
    finish();
}

/* A client may have 8,192 of them under way. */
static void a_command_takes_little_memory_while_it_is_checked(void **state)
{
    (void)state;
    struct command command = sign(NOW);
    start(1);
    come(LINK, &command, 1);
    kz_signature_pool_take(&shell.checker, NULL);
    assert_in_range(shell.checker.size, command.size, command.size + 128);
    finish();
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_signature_is_good_for_five_minutes_around_the_clock),
        cmocka_unit_test(any_other_byte_or_cluster_makes_it_wrong),
        cmocka_unit_test(what_is_not_signed_is_wrong),
        cmocka_unit_test(the_submits_of_a_link_are_checked_in_their_order),
        cmocka_unit_test(each_command_of_a_submit_gets_its_own_verdict),
        cmocka_unit_test(during_an_unconfirmed_step_the_old_and_the_new_time_count),
        cmocka_unit_test(a_stale_signature_is_verified_only_once_while_the_clock_is_steady),
        cmocka_unit_test(only_signatures_of_known_clients_are_checked),
        cmocka_unit_test(a_flood_is_told_to_come_back),
        cmocka_unit_test(what_a_closed_link_sent_is_not_checked),
        cmocka_unit_test(a_command_takes_little_memory_while_it_is_checked),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
