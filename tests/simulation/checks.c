/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/simulation/checks.h"

#include "node/core/state.h"
#include "statemachine/base/bytes.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/base/xxh3_hash.h"
#include "statemachine/record/schema.h"
#include "tests/simulation/verdict.h"

#include <inttypes.h>
#include <string.h>

#define PENDING_MAX 65536

void kz_checks_init(struct kz_checks *checks, struct kz_sim *sim, const bool *is_out)
{
    *checks = (struct kz_checks){.sim = sim, .is_out = is_out};
    checks->machine = kz_machine_create(&kz_allocator_system, sim->options.seed + 1);
    kz_notary_init(&checks->notary, sim->options.digest_interval);
}

void kz_checks_finish(struct kz_checks *checks)
{
    kz_machine_destroy(checks->machine);
    kz_notary_finish(&checks->notary);
    free(checks->committed);
}

/* ---- Committed entries ---- */

/* No entry carries a time that no majority of right clocks could have shown. */
static void judge_time(const struct kz_checks *checks, uint64_t index, const struct kz_entry *entry)
{
    uint32_t rate = checks->sim->options.demo_rate > 0 ? checks->sim->options.demo_rate : 1;
    int64_t latest = kz_sim_wall(checks->sim, 0) + (int64_t)KZ_TIME_TOLERANCE_MS * rate;
    if (entry->time <= latest) return;
    kz_broken("entry %" PRIu64 " carries a time %" PRIi64 " ms ahead of every right clock", index,
              entry->time - kz_sim_wall(checks->sim, 0));
}

void kz_checks_on_outage(struct kz_checks *checks)
{
    checks->outage_wall_ms = kz_sim_wall(checks->sim, 0);
    for (unsigned id = 1; id <= checks->sim->options.nodes; id++) {
        uint64_t term = checks->sim->nodes[id].disk.vote.term;
        if (term > checks->outage_term) checks->outage_term = term;
    }
}

/* G5: after a boot, writes wait instead of getting the time of the last entry. Only the cluster's
 * own entries may repeat that time. */
static void judge_backdating(const struct kz_checks *checks, uint64_t index, uint64_t term,
                             const struct kz_entry *entry)
{
    if (term <= checks->outage_term || kz_type_is_cluster(entry->type)) return;
    if (entry->time >= checks->outage_wall_ms - KZ_TIME_TOLERANCE_MS) return;
    kz_broken("entry %" PRIu64 " follows an outage, and is dated %" PRIi64 " ms before its end",
              index, checks->outage_wall_ms - entry->time);
}

/* A clock that was behind and is corrected has stepped forward. Its node holds that step back, and
 * so does the ledger if the quorum needs that node, because it could be the only one that is right.
 * G5 allows that, so the last outage no longer bounds the timestamps. */
static void note_correction(struct kz_checks *checks, const struct kz_sim_node *node)
{
    int64_t *lowest_ms = &checks->nodes[node->id].clock_off_ms;
    if (node->clock_off_ms < *lowest_ms) *lowest_ms = node->clock_off_ms;
    if (*lowest_ms < 0 && node->clock_off_ms > *lowest_ms && node->core->clock.own.held_ms > 0)
        checks->outage_wall_ms = 0;
}

/* G5: the ledger's time never goes back, and a leap of more than 24 hours needs synchronized clocks
 * or the `version` entry of `kezek clock accept`. */
static void judge_leap(const struct kz_checks *checks, uint64_t index, const struct kz_entry *entry)
{
    const struct kz_sim_options *options = &checks->sim->options;
    int64_t last = index > 1 ? checks->committed[index - 2].time : 0;
    if (entry->time < last) kz_broken("entry %" PRIu64 " is dated before the previous one", index);
    if (last == 0 || entry->time - last <= KZ_TIME_GAP_MS_MAX) return;
    if (options->demo_rate > 0 || entry->type == KZ_VERSION_ENTRY) return;

    unsigned count = 0;
    for (unsigned id = 1; id <= options->nodes; id++)
        count += checks->was_synchronized[id];
    if (count <= options->founders / 2)
        kz_broken("entry %" PRIu64 " leaps by %" PRIi64 " ms, with %u synchronized clocks", index,
                  entry->time - last, count);
}

static void note_request(struct kz_checks *checks, uint64_t index, const struct kz_entry *entry,
                         const struct kz_outcome *outcome)
{
    uint64_t number = kz_get_u64(entry->request);
    if (number == 0 || outcome->result == KZ_RESULT_REPEATED) return;
    if (entry->type == KZ_TRANSFER) return; /* Its request id is only a salt. */
    if (number > KZ_ERRANDS_MAX) kz_broken("entry %" PRIu64 " has a request id of nobody", index);
    if (outcome->result == KZ_RESULT_CONFLICT)
        kz_broken("entry %" PRIu64 " conflicts with its own repeat", index);
    if (checks->requests[number] != 0) {
        kz_broken("entries %" PRIu64 " and %" PRIu64 " both act for one request",
                  checks->requests[number], index);
    }
    checks->requests[number] = index;
}

/* R25: who is called is the next in turn, as the order stood before. */
static void judge_grant(uint64_t index, const struct kz_entry *entry, uint64_t next)
{
    if (entry->grant.application == next) return;
    kz_broken("entry %" PRIu64 " grants application %" PRIu64 " out of turn: %" PRIu64 " is next",
              index, entry->grant.application, next);
}

static uint64_t next_in_turn(const struct kz_checks *checks, const struct kz_entry *entry)
{
    struct kz_application_view view;
    uint64_t next = 0;
    if (!kz_machine_application(checks->machine, entry->grant.application, &view)) return 0;
    kz_machine_queue_order(checks->machine, view.queue, 1, &next, 1);
    return next;
}

/* Returns true if the application is the only member of a transfer, and so holds a place. */
static bool is_single(const struct kz_checks *checks, uint64_t number)
{
    struct kz_transfer_fields members;
    return kz_machine_transfer(checks->machine, number, &members) && members.partner == 0;
}

/* Where places come from and go to for good. WAS: the application before the entry. */
static void count_places(struct kz_checks *checks, const struct kz_entry *entry,
                         const struct kz_application_view *was, bool was_single)
{
    uint32_t held = was_single ? was->destination : was->kindergarten;
    if (entry->type == KZ_VACANCY)
        checks->places[entry->places.kindergarten] += entry->places.places;
    if (entry->type == KZ_RETRACT)
        checks->places[entry->places.kindergarten] -= entry->places.places;
    if (entry->type == KZ_REVOKE) checks->places[held]--;
    if (entry->type == KZ_ENROL && held != 0) checks->enrolled[held]++;
    if (entry->type == KZ_ENROL && was_single) checks->places[was->attends]++;
    if (entry->type != KZ_TRANSFER) return;
    if (entry->transfer.second_partner != 0)
        kz_reach_count(KZ_REACH_RINGS);
    else
        kz_reach_count(entry->transfer.partner != 0 ? KZ_REACH_PAIRS : KZ_REACH_SINGLES);
}

/* When places go by wishes, a grant may pass the first in the order over (R25c). */
static bool is_by_wishes(const struct kz_checks *checks)
{
    struct kz_territory_view view;
    return kz_machine_territory(checks->machine, 1, &view.territory, &view.policy) &&
           view.policy.by_wishes == KZ_SETTING_ON;
}

static int32_t latest_referral_day(const struct kz_checks *checks)
{
    struct kz_application_view view;
    int32_t latest = 0;
    for (uint64_t number = kz_machine_next_application(checks->machine, 0); number != 0;
         number = kz_machine_next_application(checks->machine, number)) {
        kz_machine_application(checks->machine, number, &view);
        if (view.state == KZ_REFERRED && view.last_day > latest) latest = view.last_day;
    }
    return latest;
}

static void replay(struct kz_checks *checks, uint64_t index, const struct kz_entry *entry,
                   struct kz_committed *committed)
{
    struct kz_outcome outcome;
    struct kz_application_view was = {0};
    uint64_t next = entry->type == KZ_GRANT ? next_in_turn(checks, entry) : 0;
    kz_machine_application(checks->machine, kz_record_application(entry), &was);
    bool was_single = is_single(checks, was.number);
    int32_t last_day = entry->type == KZ_MORNING ? latest_referral_day(checks) : 0;
    if (kz_machine_apply(checks->machine, index, entry, &outcome) != KZ_OK)
        kz_broken("entry %" PRIu64 " can not be applied", index);

    judge_time(checks, index, entry);
    note_request(checks, index, entry, &outcome);
    if (outcome.result == KZ_RESULT_OK) {
        if (entry->type == KZ_GRANT && !is_by_wishes(checks)) judge_grant(index, entry, next);
        count_places(checks, entry, &was, was_single);
        if (entry->type == KZ_RENEW) kz_reach_count(KZ_REACH_RENEWALS);
        if (kz_entry_cancels(entry) && (was.bulletin != 0 || was.referral != 0))
            kz_reach_count(KZ_REACH_CANCELLATIONS);
        if (last_day != 0 && latest_referral_day(checks) > last_day)
            kz_reach_count(KZ_REACH_OUTAGES);
    }
    committed->time = entry->time;
    committed->result = (uint8_t)outcome.result;
    committed->first = outcome.first_index;
    committed->first_result = (uint8_t)outcome.first_result;
    kz_machine_digest(checks->machine, committed->digest);
    if (index % 64 == 0) kz_checks_domain(checks);
}

static void note_members(struct kz_checks *checks, const struct kz_entry *entry)
{
    if (entry->type != KZ_MEMBERSHIP) return;
    memset(checks->is_member, 0, sizeof checks->is_member);
    for (unsigned i = 0; i < entry->membership.count; i++)
        checks->is_member[entry->membership.members[i].id] = true;
}

static uint64_t hash_of(const struct kz_sim_entry *entry)
{
    return kz_hash64(entry->record, entry->size, entry->term);
}

static bool is_stored(const struct kz_sim_disk *disk, uint64_t index, uint64_t hash)
{
    return index <= disk->last && hash_of(&disk->entries[index - 1]) == hash;
}

bool kz_checks_is_committed(const struct kz_checks *checks, uint64_t index, uint64_t term,
                            const uint8_t *record, size_t size)
{
    return index <= checks->count &&
           checks->committed[index - 1].hash == kz_hash64(record, size, term);
}

bool kz_checks_has(const struct kz_checks *checks, const struct kz_sim_disk *disk, uint64_t index)
{
    return index <= checks->count && is_stored(disk, index, checks->committed[index - 1].hash);
}

/* A disk that was emptied or is another now, or on which a write failed, may have held it. */
static void stored_by_a_majority(const struct kz_checks *checks, uint64_t index, uint64_t hash)
{
    const struct kz_sim_options *options = &checks->sim->options;
    unsigned count = 0;
    if (options->founders != options->nodes) return; /* the members change */
    for (unsigned id = 1; id <= options->nodes; id++) {
        const struct kz_sim_disk *disk = &checks->sim->nodes[id].disk;
        bool may_have = disk->last == 0 || disk->doubtful || checks->is_out[id];
        count += may_have || is_stored(disk, index, hash);
    }
    if (count <= options->nodes / 2)
        kz_broken("entry %" PRIu64 " is applied, and %u nodes have it", index, count);
}

static void commit_entry(struct kz_checks *checks, const struct kz_sim_entry *stored)
{
    if (checks->count == checks->capacity) {
        checks->capacity = checks->capacity * 2 + 256;
        checks->committed =
            kz_alloc_resize(checks->committed, checks->capacity * sizeof(checks->committed[0]));
    }
    struct kz_entry entry;
    struct kz_committed *committed = &checks->committed[checks->count++];
    *committed = (struct kz_committed){.hash = hash_of(stored)};
    stored_by_a_majority(checks, checks->count, committed->hash);
    if (kz_record_decode(stored->record, stored->size, &entry) != KZ_OK)
        kz_broken("entry %" PRIu64 " is no record", checks->count);
    judge_backdating(checks, checks->count, stored->term, &entry);
    judge_leap(checks, checks->count, &entry);
    checks->before_entry(checks->context, checks->count, &entry);
    replay(checks, checks->count, &entry, committed);
    const char *wrong = kz_notary_take(&checks->notary, checks->machine, stored, &entry,
                                       (enum kz_result)committed->result);
    if (wrong != NULL) kz_broken("entry %" PRIu64 " %s", checks->count, wrong);
    note_members(checks, &entry);
    kz_verdict->entries = checks->count;
}

/* ---- A node's step ---- */

static void one_leader(struct kz_checks *checks, uint64_t id, const struct kz_core_metrics *figures)
{
    if (figures->role != 2 || figures->term >= KZ_CHECKED_TERMS_MAX) return;
    uint64_t *leader = &checks->leaders[figures->term];
    if (*leader == 0) *leader = id;
    if (*leader == id) return;
    kz_broken("nodes %" PRIu64 " and %" PRIu64 " both lead term %" PRIu64, *leader, id,
              figures->term);
}

static void never_back(struct kz_checked_node *seen, const struct kz_sim_node *node,
                       const struct kz_core_metrics *figures)
{
    if (seen->starts != node->starts) *seen = (struct kz_checked_node){.starts = node->starts};
    if (figures->applied_index < seen->applied || figures->commit_index < seen->commit) {
        kz_broken("node %" PRIu64 " goes back: applied %" PRIu64 " after %" PRIu64
                  ", committed %" PRIu64 " after %" PRIu64,
                  node->id, figures->applied_index, seen->applied, figures->commit_index,
                  seen->commit);
    }
    seen->applied = figures->applied_index;
    seen->commit = figures->commit_index;
}

static void compare_entries(struct kz_checks *checks, const struct kz_sim_node *node)
{
    struct kz_checked_node *seen = &checks->nodes[node->id];
    for (; seen->compared < seen->applied; seen->compared++) {
        uint64_t index = seen->compared + 1;
        if (index > node->disk.last)
            kz_broken("node %" PRIu64 " applied entry %" PRIu64 ", which is not on its disk",
                      node->id, index);
        const struct kz_sim_entry *stored = &node->disk.entries[index - 1];
        if (index > checks->count) commit_entry(checks, stored);
        if (checks->committed[index - 1].hash != hash_of(stored))
            kz_broken("node %" PRIu64 " applied another entry %" PRIu64 " than others did",
                      node->id, index);
    }
}

static void compare_digest(const struct kz_checks *checks, const struct kz_sim_node *node,
                           uint64_t applied)
{
    uint8_t digest[KZ_ID_SIZE];
    if (applied == 0) return;
    kz_machine_digest(node->core->machine, digest);
    if (memcmp(digest, checks->committed[applied - 1].digest, KZ_ID_SIZE) != 0)
        kz_broken("node %" PRIu64 " has another state behind entry %" PRIu64 " than a replay",
                  node->id, applied);
}

static void never_lost(struct kz_checks *checks, const struct kz_sim_node *node)
{
    const struct kz_sim_disk *disk = &node->disk;
    uint64_t *held = &checks->nodes[node->id].held;
    if (disk->last < *held)
        kz_broken("node %" PRIu64 " drops entry %" PRIu64 ", which is committed", node->id, *held);
    while (*held < checks->count && is_stored(disk, *held + 1, checks->committed[*held].hash))
        ++*held;
}

static void judge_bounds(const struct kz_sim_node *node, const struct kz_core_metrics *figures)
{
    if (figures->pending_commands > PENDING_MAX || figures->pending_reads > PENDING_MAX)
        kz_broken("node %" PRIu64 " keeps more in flight than it may", node->id);
}

/* All leaders here are right, whatever their clocks show. */
static void judge_refusals(const struct kz_sim_node *node)
{
    if (strstr(node->last_error, "no leader may append") == NULL) return;
    kz_broken("node %" PRIu64 " was refused as a leader: %s", node->id, node->last_error);
}

void kz_checks_step(struct kz_checks *checks, struct kz_sim_node *node)
{
    struct kz_core_metrics figures;
    kz_core_metrics(node->core, &figures);
    checks->was_synchronized[node->id] |= node->synchronized;
    one_leader(checks, node->id, &figures);
    never_back(&checks->nodes[node->id], node, &figures);
    note_correction(checks, node);
    compare_entries(checks, node);
    compare_digest(checks, node, figures.applied_index);
    never_lost(checks, node);
    judge_bounds(node, &figures);
    judge_refusals(node);
}

/* ---- The domain ---- */

static void judge_places(const struct kz_checks *checks, const int64_t *taken)
{
    int64_t there[KZ_KINDERGARTENS + 1] = {0};
    struct kz_places_view view;
    uint64_t cursor = 0;
    while (kz_machine_next_places(checks->machine, 1, &cursor, &view))
        there[view.kindergarten] += view.free_places;
    for (int i = 1; i <= KZ_KINDERGARTENS; i++) {
        if (there[i] + taken[i] + checks->enrolled[i] == checks->places[i]) continue;
        kz_broken("kindergarten %d reported %" PRIi64 " places: %" PRIi64 " are free, %" PRIi64
                  " referred to, %" PRIi64 " taken for good",
                  i, checks->places[i], there[i], taken[i], checks->enrolled[i]);
    }
}

static bool is_live(const struct kz_application_view *view)
{
    return view->state != KZ_ENROLLED && view->state != KZ_WITHDRAWN;
}

void kz_checks_domain(const struct kz_checks *checks)
{
    static uint64_t live[KZ_ERRANDS_MAX + 1];
    uint64_t attending[KZ_CHILDREN + 1] = {0};
    int64_t referred[KZ_KINDERGARTENS + 1] = {0};
    struct kz_application_view view;
    memset(live, 0, sizeof live);
    for (uint64_t number = 0;
         (number = kz_machine_next_application(checks->machine, number)) != 0;) {
        kz_machine_application(checks->machine, number, &view);
        if (view.state == KZ_REFERRED) referred[view.kindergarten]++;
        if (is_single(checks, number)) referred[view.destination]++;
        uint64_t child = kz_get_u64(view.child);
        if (view.attends != 0 && child <= KZ_CHILDREN && attending[child]++ != 0)
            kz_broken("the child of application %" PRIu64 " attends twice", number);
        if (!is_live(&view) || child > KZ_ERRANDS_MAX) continue;
        if (live[child] != 0)
            kz_broken("applications %" PRIu64 " and %" PRIu64 " of one child are both live",
                      live[child], number);
        live[child] = number;
    }
    judge_places(checks, referred);
}

/* ---- The end ---- */

static void compare_disk(const struct kz_checks *checks, const struct kz_sim_node *node)
{
    const struct kz_sim_disk *disk = &node->disk;
    if (disk->last != checks->count || disk->applied != checks->count)
        kz_broken("node %" PRIu64 " ends with %" PRIu64 " entries and %" PRIu64
                  " results of %" PRIu64,
                  node->id, disk->last, disk->applied, checks->count);
    for (uint64_t i = 0; i < checks->count; i++) {
        if (hash_of(&disk->entries[i]) != checks->committed[i].hash)
            kz_broken("node %" PRIu64 " ends with another entry %" PRIu64, node->id, i + 1);
        if (disk->results[i] != checks->committed[i].result)
            kz_broken("node %" PRIu64 " ends with another result of entry %" PRIu64, node->id,
                      i + 1);
    }
}

static void judge_errand(const struct kz_checks *checks, uint64_t number,
                         const struct kz_errand *errand)
{
    uint64_t acted = checks->requests[number];
    if (errand->state == KZ_ERRAND_REFUSED) {
        if (acted != 0 && !errand->unsure)
            kz_broken("entry %" PRIu64 " acts for a command that was refused", acted);
        return;
    }
    uint64_t index = errand->index;
    if (index == 0 || index > checks->count)
        kz_broken("entry %" PRIu64 " was acknowledged, and is lost", index);
    const struct kz_committed *committed = &checks->committed[index - 1];
    if (committed->first != acted)
        kz_broken("entry %" PRIu64 " was acknowledged, and is another's now", index);
    if (committed->first_result != errand->result)
        kz_broken("entry %" PRIu64 " was acknowledged with another result", index);
}

/* Whoever signed a checkpoint of an entry signed the same. */
static void compare_texts(const struct kz_sim_node *a, const struct kz_sim_node *b)
{
    for (uint32_t i = 0; i < a->text_count; i++) {
        for (uint32_t j = 0; j < b->text_count; j++) {
            if (a->texts[i].at != b->texts[j].at) continue;
            if (memcmp(a->texts[i].hash, b->texts[j].hash, KZ_HASH_SIZE) != 0)
                kz_broken("nodes %" PRIu64 " and %" PRIu64
                          " signed two checkpoints of entry %" PRIu64,
                          a->id, b->id, a->texts[i].at);
        }
    }
}

void kz_checks_end(const struct kz_checks *checks, const struct kz_families *families,
                   const bool *is_out)
{
    for (unsigned id = 1; id <= checks->sim->options.nodes; id++) {
        if (!is_out[id]) compare_disk(checks, &checks->sim->nodes[id]);
        for (unsigned other = 1; other < id; other++)
            compare_texts(&checks->sim->nodes[other], &checks->sim->nodes[id]);
    }
    for (uint32_t e = 0; e < families->count; e++)
        judge_errand(checks, e + 1, &families->errands[e]);
    kz_checks_domain(checks);
}
