/* SPDX-License-Identifier: Apache-2.0 */
/* Asserts the core's invariants. The cost does not depend on the size of the ledger or the state.
 */
#include "node/core/step/invariants.h"

#include "node/core/state.h"
#include "statemachine/base/assert.h"

static void assert_monotonic(struct kz_core *core)
{
    const struct kz_invariants *before = &core->previous;
    const struct kz_invariants now = {.vote = core->vote,
                                      .commit = kz_driver_commit_index(core->driver),
                                      .applied = core->applied,
                                      .results_stored = core->results.stored};
    KZ_ASSERT(now.vote.term >= before->vote.term);
    if (now.vote.term == before->vote.term && before->vote.voted_for != 0)
        KZ_ASSERT(now.vote.voted_for == before->vote.voted_for);
    KZ_ASSERT(now.commit >= before->commit);
    KZ_ASSERT(now.applied >= before->applied);
    KZ_ASSERT(now.results_stored >= before->results_stored);
    core->previous = now;
}

static void assert_indexes(const struct kz_core *core)
{
    uint64_t last = kz_driver_last_index(core->driver);
    uint64_t stored = kz_driver_stored_index(core->driver);
    uint64_t commit = kz_driver_commit_index(core->driver);
    KZ_ASSERT(core->results.stored <= core->results.requested);
    KZ_ASSERT(core->results.requested <= core->applied);
    KZ_ASSERT(core->applied == kz_machine_applied(core->machine));
    KZ_ASSERT(core->applied <= commit);
    KZ_ASSERT(core->applied <= stored);
    KZ_ASSERT(commit <= last);
    KZ_ASSERT(stored <= last);
    KZ_ASSERT(stored == last || core->storage.write_count > 0);
}

static void assert_terms(const struct kz_core *core)
{
    uint64_t term = kz_driver_term(core->driver);
    uint64_t last_term = kz_driver_term_at(core->driver, kz_driver_last_index(core->driver));
    KZ_ASSERT(core->vote.term == term);
    KZ_ASSERT(last_term <= term);
    if (kz_driver_role(core->driver) != KZ_LEADER) return;
    KZ_ASSERT(last_term == term);
    KZ_ASSERT(core->vote.voted_for == core->options.id);
}

/* Each waiting command has an entry that is not applied yet. */
static void assert_commands(struct kz_core *core)
{
    if (kz_inflight_front(&core->inflight) == NULL) return;
    KZ_ASSERT(kz_inflight_back(&core->inflight)->index <= kz_driver_last_index(core->driver));
    KZ_ASSERT(kz_inflight_front(&core->inflight)->index > core->applied);
}

static void assert_nothing_precedes_vote(const struct kz_core *core, const struct kz_update *update)
{
    KZ_ASSERT(update->write_count == 0);
    for (uint32_t i = 0; i < update->outgoing_count; i++) {
        const struct kz_link_state *link = kz_links_find(&core->links, update->outgoing[i].link);
        KZ_ASSERT(link == NULL || link->kind != KZ_LINK_DIALED);
    }
}

void kz_invariants_assert(struct kz_core *core, const struct kz_update *update)
{
    if (!kz_core_is_vote_durable(core)) assert_nothing_precedes_vote(core, update);
    KZ_ASSERT((core->driver != NULL) == (core->phase == KZ_RUNNING));
    if (core->phase != KZ_RUNNING) return;
    assert_monotonic(core);
    assert_indexes(core);
    assert_terms(core);
    assert_commands(core);
}
