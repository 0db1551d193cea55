/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/simulation/notary.h"

#include "log/checkpoint.h"
#include "statemachine/base/infallible_allocation.h"
#include "tests/simulation/sim_keys.h"

void kz_notary_init(struct kz_notary *notary, uint32_t digest_interval)
{
    *notary = (struct kz_notary){
        .digests = kz_digests_create(digest_interval > 0 ? digest_interval : KZ_DIGEST_INTERVAL),
    };
}

void kz_notary_finish(struct kz_notary *notary)
{
    kz_digests_destroy(notary->digests);
    free(notary->points);
}

static bool is_signed(const struct kz_notary *notary, const struct kz_checkpoint_fields *checkpoint)
{
    const struct kz_membership_fields *members = &notary->members.fields;
    char text[KZ_CHECKPOINT_TEXT_SIZE];
    unsigned good = 0;
    size_t size = kz_checkpoint_text(members->cluster, checkpoint, text, sizeof text);
    for (unsigned i = 0; i < checkpoint->count; i++) {
        const struct kz_node_signature *signature = &checkpoint->signatures[i];
        const struct kz_member *member = kz_member_find(members, signature->node);
        if (i > 0 && signature->node <= signature[-1].node) return false;
        if (member == NULL || member->role != KZ_VOTER) return false;
        if (memcmp(member->key, signature->key, KZ_PUBLIC_KEY_SIZE) != 0) return false;
        good += kz_sim_is_signed(signature->key, text, size, signature->signature);
    }
    return good == checkpoint->count && 2 * good > kz_member_voters(members);
}

static const char *judge(struct kz_notary *notary, const struct kz_machine *machine,
                         const struct kz_entry *entry)
{
    const struct kz_checkpoint_fields *checkpoint = &entry->checkpoint;
    const struct kz_digest_fields claim = kz_digests_fields_of(entry);
    struct kz_digest_value own;
    if (claim.at == 0) return NULL;
    if ((entry->type == KZ_CHECKPOINT) != (kz_machine_rules(machine) >= KZ_RULES_WITH_CHECKPOINTS))
        return "is of other rules";
    if (kz_digests_check(notary->digests, &claim, &own) != KZ_DIGEST_MATCH)
        return "has another state or other results than a replay";
    notary->digest_count++;
    if (entry->type == KZ_DIGEST) return NULL;

    uint32_t i = 0;
    while (i < notary->point_count && notary->points[i].at != checkpoint->at)
        i++;
    if (i == notary->point_count) return "is about no barrier";
    const struct kz_hashes *hashes = &notary->points[i];
    notary->positions_count += hashes->queues > 0;
    if (memcmp(hashes->root, checkpoint->root, KZ_HASH_SIZE) != 0) return "has another root";
    if (hashes->queues != checkpoint->queues) return "has other queues";
    if (memcmp(hashes->positions, checkpoint->positions, KZ_HASH_SIZE) != 0)
        return "has other positions";
    return is_signed(notary, checkpoint) ? NULL : "is not signed by a majority";
}

static void note_point(struct kz_notary *notary, const struct kz_machine *machine)
{
    uint8_t state[KZ_ID_SIZE];
    struct kz_waiting_copy waiting = {0};
    struct kz_hashes hashes = {.at = notary->tree.size};
    kz_machine_digest(machine, state);
    kz_digests_record_point(notary->digests, kz_machine_rules(machine), state);
    kz_tree_root(&notary->tree, hashes.root);
    if (kz_digests_has_positions(notary->digests, kz_machine_waiting(machine)))
        kz_waiting_capture(machine, &kz_allocator_system, &waiting);
    hashes.queues = waiting.count;
    if (waiting.count > 0) kz_positions_root(waiting.queues, waiting.count, hashes.positions);
    kz_waiting_release(&waiting, &kz_allocator_system);
    notary->points = kz_alloc_reserve(notary->points, notary->point_count, &notary->point_capacity,
                                      sizeof(notary->points[0]));
    notary->points[notary->point_count++] = hashes;
}

const char *kz_notary_take(struct kz_notary *notary, const struct kz_machine *machine,
                           const struct kz_sim_entry *stored, const struct kz_entry *entry,
                           enum kz_result result)
{
    uint8_t leaf[KZ_LEAF_HASH_SIZE];
    kz_hash_leaf(stored->record, stored->size, leaf);
    kz_tree_add(&notary->tree, leaf);
    bool has_checkpoints = kz_machine_rules(machine) >= KZ_RULES_WITH_CHECKPOINTS;
    if (has_checkpoints && !kz_type_is_cluster(entry->type)) notary->last = notary->tree.size;
    if (entry->type == KZ_MEMBERSHIP) kz_members_copy(&notary->members, &entry->membership);

    const char *wrong = judge(notary, machine, entry);
    kz_digests_record(notary->digests, notary->tree.size, entry->type, result);
    if (kz_digests_is_point(notary->digests, kz_machine_rules(machine)))
        note_point(notary, machine);
    return wrong;
}

bool kz_notary_is_done(const struct kz_notary *notary)
{
    return notary->last == 0 || kz_digests_last(notary->digests) > notary->last;
}
