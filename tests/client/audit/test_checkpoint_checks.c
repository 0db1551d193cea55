/* SPDX-License-Identifier: Apache-2.0 */
/* An audit compares the signed positions with its replay, and accepts a ledger only if its last
 * checkpoint is trusted (G8). The notation is that of scripted_ledger.h. */
#include "client/audit/verification/checkpoint_checks.h"
#include "client/replay/proof/ledger_voters.h"
#include "log/state_digest_tracker.h"
#include "tests/client/replay/proof/scripted_ledger.h"

static struct kz_checkpoint_checks *checks;
static struct kz_error error;
static bool is_crowded; /* True if too many applications wait for every checkpoint to sign them. */
static bool is_unreadable;

typeof(kz_machine_waiting) real_waiting __asm__("__real_kz_machine_waiting");
typeof(kz_machine_waiting) fake_waiting __asm__("__wrap_kz_machine_waiting");
typeof(kz_log_last_index) fake_last_index __asm__("__wrap_kz_log_last_index");
typeof(kz_ledger_voters_read) fake_read_voters __asm__("__wrap_kz_ledger_voters_read");

uint64_t fake_waiting(const struct kz_machine *machine)
{
    uint64_t waiting = real_waiting(machine);
    return is_crowded && waiting > 0 ? KZ_DIGEST_WAITING_MAX + 1 : waiting;
}

uint64_t fake_last_index(const struct kz_log *log)
{
    (void)log;
    return ledger.last;
}

enum kz_status fake_read_voters(struct kz_log *log, uint64_t last,
                                struct kz_voter_history *out_history, struct kz_error *out_error)
{
    (void)log;
    assert_int_equal(last, ledger.last);
    *out_history = ledger.history;
    return is_unreadable ? kz_error_set(out_error, KZ_IO, "unreadable") : KZ_OK;
}

static int tear_down(void **state)
{
    kz_checkpoint_checks_destroy(checks);
    checks = NULL;
    return end(state);
}

/* Replays SCRIPT, and checks that it stops at the marked entry if there is one. */
static void replay(const char *script, const struct kz_trusted_cluster *file)
{
    struct kz_verifier_entry entry;
    enum kz_status status = KZ_OK;
    kz_checkpoint_checks_destroy(checks);
    checks = kz_checkpoint_checks_create(file);
    error = (struct kz_error){.text = ""};
    build(script);
    while (status == KZ_OK && replay_next(&entry)) {
        const struct kz_replay_step step = {.index = entry.index,
                                            .entry = entry.entry,
                                            .result = entry.result,
                                            .machine = entry.machine,
                                            .root = entry.root};
        status = kz_checkpoint_checks_take(checks, &step, &error);
        if (status != (entry.index == ledger.marked ? KZ_CORRUPT : KZ_OK))
            fail_msg("%s: entry %u: \"%s\"", script, (unsigned)entry.index, error.text);
    }
}

static void a_checkpoint_must_sign_the_positions_at_its_barrier(void **state)
{
    static const struct {
        const char *script;
        bool is_crowded;
    } cases[] = {
        {"b1 v | s1", false},
        {"b1 v | *s1/queues", false},
        {"b1 v t w | s1", false},
        {"b1 v t w | *s1/positions", false},
        {"b1 v t w | *s1/queues", false},
        {"b1 v t w | *s1/bare", false},
        {"b1 v t w | w w w w w w w w w s1", false},
        {"b1 v t w | w | w | w | s1@5 s1@7 s1@9 s1@11", false},
        {"b1 v t w | | | | | | | s1 w | s1 w | s1 w | *s1/positions", false},
        {"b1 v t w | s1/bare", true},
        {"b1 v t w | *s1", true},
        {"b1 v t w m | s1 | s1/bare", true},
        {"b1 v t w m | *s1/bare", true},
    };
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        is_crowded = cases[i].is_crowded;
        replay(cases[i].script, NULL);
        check_text(cases[i].script, error.text, ledger.marked > 0 ? "on the positions" : "");
    }
    is_crowded = false;
    replay("b1 v t w | *s!1", NULL);
}

static void a_ledger_passes_only_if_its_last_checkpoint_is_trusted(void **state)
{
    static const struct {
        const char *nodes, *history, *script, *error;
    } cases[] = {
        {"123", "", "b123 v | s12", ""},
        {"456", "a123:1-4 b456:5-30", "a123 v | s12 t", ""},
        {"123", "", "b123 v |", "a majority of the nodes in FILE."},
        {"123", "b123:1-30", "b123 v |", "a majority of the nodes in FILE."},
        {"123", "", "b456 v | s45", "a majority of the nodes in FILE. Get a newer"},
        {"123", "", "b123 v | s12 b456 | s45", "entry 7 was signed by nodes whose membership"},
        {"123 7<2", "", "b123 v | s12 b12456 | s124 b1237 | s1237", "entry 10 was signed by nodes"},
        {"123", "", "b123 v | s12 c456 | s45", "restored as a new cluster after entry 4, and FILE"},
        {"123", "", "b123 c456 v | s45", "restored as a new cluster after entry 1,"},
        /* The file contradicts the ledger. */
        {"123", "b123:1-30", "b456 v | s45", "according to FILE, the checkpoint of entry 3 is"},
        {"1<2 234", "", "b123 v | s12", "was retired after entry 2. Keep the copy"},
        {"456", "a123:1-5 b456:7-30", "a123 v | s12 t | s12", "a backup that ends with entry 5."},
        {"456", "a123:1-3 b456:7-30", "a789 v | s78", "a backup that ends with entry 3."},
        {"456", "a123:1-4 b456:7-30", "a789 v | s78", "is signed by 0 of 3 nodes"},
    };
    char message[sizeof error.text + 1];
    (void)state;
    for (size_t i = 0; i < COUNT_OF(cases); i++) {
        bool passes = cases[i].error[0] == '\0';
        replay(cases[i].script, file_of(cases[i].nodes, cases[i].history));
        enum kz_status status = kz_checkpoint_checks_evaluate(checks, NULL, "FILE", &error);
        (void)snprintf(message, sizeof message, "%s%s", error.text, passes ? "" : ".");
        check_text(cases[i].script, message, cases[i].error);
        assert_int_equal(status, passes ? KZ_OK : KZ_CORRUPT);
    }
    is_unreadable = true;
    assert_int_equal(kz_checkpoint_checks_evaluate(checks, NULL, "FILE", &error), KZ_IO);
    is_unreadable = false;
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_checkpoint_must_sign_the_positions_at_its_barrier),
        cmocka_unit_test(a_ledger_passes_only_if_its_last_checkpoint_is_trusted),
    };
    return cmocka_run_group_tests(tests, NULL, tear_down);
}
