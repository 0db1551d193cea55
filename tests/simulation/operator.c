/* SPDX-License-Identifier: Apache-2.0 */
/* Sends an operator's requests, and checks the responses. */
#include "tests/simulation/operator.h"

#include "tests/simulation/steward.h"
#include "tests/simulation/verdict.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define ADDRESS_SIZE 32

void kz_operator_init(struct kz_sim_operator *person, const struct kz_checks *checks)
{
    *person = (struct kz_sim_operator){.checks = checks, .last_port = 1};
}

void kz_operator_finish(struct kz_sim_operator *person)
{
    kz_sim_disconnect(&person->client);
}

bool kz_operator_is_waiting(const struct kz_sim_operator *person)
{
    return person->awaited_count > 0;
}

/* ---- Requests ---- */

/* Connects to the leader for COUNT requests. Returns false if that is not possible now. */
static bool begin(struct kz_sim_operator *person, uint32_t actor, enum kz_change_what what,
                  unsigned count)
{
    struct kz_sim *sim = person->checks->sim;
    uint64_t leader = kz_sim_leader(sim);
    if (leader == 0 || kz_operator_is_waiting(person)) return false;

    const struct kz_core_metrics metrics = kz_sim_figures(sim, leader);
    kz_sim_disconnect(&person->client);
    kz_sim_connect_as(sim, &person->client, leader, actor, false);
    person->what = what;
    person->awaited_count = count;
    person->is_first_applied = person->is_second_refused = false;
    person->asked_wall_ms = kz_sim_wall(sim, 0);
    person->met_boot = metrics.waits_after_boot;
    person->met_step = !metrics.waits_after_boot && metrics.clock_held_ms > 0;
    return true;
}

void kz_operator_accept_clocks(struct kz_sim_operator *person)
{
    if (begin(person, KZ_GATEWAY_ACTOR, KZ_CHANGE_CLOCK, 1))
        kz_sim_change(&person->client, &(struct kz_change){.what = KZ_CHANGE_CLOCK});
}

void kz_operator_move_leader(struct kz_sim_operator *person, uint64_t id)
{
    if (begin(person, KZ_STEWARD_ACTOR, KZ_CHANGE_LEADER, 1))
        kz_sim_change(&person->client, &(struct kz_change){.what = KZ_CHANGE_LEADER, .node = id});
}

static struct kz_text address(char out[static ADDRESS_SIZE], char kind, uint64_t id, uint32_t port)
{
    (void)snprintf(out, ADDRESS_SIZE, "%c%" PRIu64 ":%u", kind, id, port);
    return (struct kz_text){out, (uint16_t)strlen(out)};
}

void kz_operator_update_twice(struct kz_sim_operator *person, uint64_t number)
{
    uint8_t bytes[2 * KZ_CHANGE_FRAME_SIZE_MAX];
    struct kz_writer writer = kz_writer_init(bytes, sizeof bytes);
    uint64_t id = 1 + number % person->checks->sim->options.founders;
    if (!begin(person, KZ_STEWARD_ACTOR, KZ_CHANGE_UPDATE, 2)) return;

    for (uint64_t tag = 1; tag <= 2; tag++) {
        char peer[ADDRESS_SIZE];
        char client[ADDRESS_SIZE];
        const struct kz_change change = {.what = KZ_CHANGE_UPDATE,
                                         .node = id,
                                         .peer = address(peer, 'p', id, 1),
                                         .client = address(client, 'c', id, ++person->last_port)};
        kz_change_encode(&writer, tag, &change);
    }
    kz_sim_send(&person->client, &writer);
}

/* ---- Responses ---- */

static void take_acceptance(const struct kz_sim_operator *person, const struct kz_changed *changed)
{
    if (changed->code != KZ_ANSWER_APPLIED || changed->index == 0) return;
    if (changed->index > person->checks->count)
        kz_broken("`clock accept` is acknowledged with the uncommitted entry %" PRIu64,
                  changed->index);

    int64_t behind_ms = person->asked_wall_ms - person->checks->committed[changed->index - 1].time;
    if (behind_ms > KZ_TIME_TOLERANCE_MS)
        kz_broken("entry %" PRIu64 " of `clock accept` is %" PRIi64 " ms behind the clocks",
                  changed->index, behind_ms);
    if (person->met_step) kz_reach_count(KZ_REACH_ACCEPTED_STEPS);
    if (person->met_boot) kz_reach_count(KZ_REACH_ACCEPTED_BOOTS);
}

static void take_update(struct kz_sim_operator *person, uint64_t tag,
                        const struct kz_changed *changed)
{
    if (tag == 1) person->is_first_applied = changed->code == KZ_ANSWER_APPLIED;
    if (tag == 2) person->is_second_refused = changed->reason == KZ_REASON_CHANGING;
    if (person->awaited_count > 0 || !person->is_first_applied) return;

    if (!person->is_second_refused)
        kz_broken("a membership change is not refused as overlapping with an uncommitted one");
    kz_reach_count(KZ_REACH_REFUSED_CHANGES);
}

void kz_operator_run(struct kz_sim_operator *person)
{
    struct kz_frame frame;
    struct kz_changed changed;
    while (kz_sim_take(&person->client, KZ_MESSAGE_CHANGED, &frame)) {
        if (kz_changed_decode(&frame, &changed) != KZ_OK) kz_broken("CHANGED is malformed");
        if (person->awaited_count == 0) kz_broken("a CHANGE gets a second response");
        person->awaited_count--;
        if (person->what == KZ_CHANGE_CLOCK)
            take_acceptance(person, &changed);
        else if (person->what == KZ_CHANGE_UPDATE)
            take_update(person, frame.tag, &changed);
    }
    if (person->client.connection == NULL) person->awaited_count = 0;
}
