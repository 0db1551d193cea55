/* SPDX-License-Identifier: Apache-2.0 */
/* The generator's leader. Its checkpoints follow kz_checkpoints_is_barrier_due() of a node. */
#include "ops/bench/generator/leader.h"

#include "client/common/crypto/ed25519_key.h"
#include "log/backup/ledger_builder.h"
#include "log/checkpoint.h"
#include "log/files/directory.h"
#include "log/merkle/tree.h"
#include "log/state_digest_tracker.h"
#include "statemachine/base/infallible_allocation.h"
#include "statemachine/positions/position_hasher.h"

#include <stdio.h>

#define NODES               3
#define CHECKPOINT_DELAY_MS 5000
#define DUE_MAX             512
/* The last release knows these rules, so that it can be measured on the same ledger. */
#define RULES KZ_RULES_WITH_RENEWAL

const uint8_t leader_cluster[KZ_ID_SIZE] = {1};

struct generated_ledger {
    struct kz_ledger_builder *builder;
    struct kz_machine *machine;
    struct kz_digests *digests;
    struct kz_tree tree;
    struct kz_position_hasher positions;
    struct kz_key *keys[NODES];
    int64_t time;
    int64_t checkpoint_due; /* It is INT64_MAX while a checkpoint covers all entries. */
    struct kz_entry due[DUE_MAX];
};

static void require(enum kz_status status, const struct kz_error *error)
{
    if (status == KZ_OK) return;
    (void)fprintf(stderr, "kz_generate: %s\n", error->text);
    exit(1);
}

static enum kz_result append_record(struct generated_ledger *ledger, const uint8_t *record,
                                    size_t size)
{
    uint64_t index = kz_machine_applied(ledger->machine) + 1;
    uint8_t leaf[KZ_LEAF_HASH_SIZE];
    struct kz_entry entry;
    struct kz_outcome outcome;
    struct kz_error error;

    bool is_applied = kz_record_decode(record, size, &entry) == KZ_OK &&
                      kz_machine_apply(ledger->machine, index, &entry, &outcome) == KZ_OK;
    KZ_ASSERT(is_applied);
    const struct kz_copied_entry copy = {index, 1, record, (uint32_t)size, (uint8_t)outcome.result};
    require(kz_ledger_builder_add(ledger->builder, &copy, &error), &error);
    kz_hash_leaf(record, size, leaf);
    kz_tree_add(&ledger->tree, leaf);
    kz_digests_record(ledger->digests, index, entry.type, outcome.result);
    if (ledger->checkpoint_due == INT64_MAX)
        ledger->checkpoint_due = ledger->time + CHECKPOINT_DELAY_MS;
    return outcome.result;
}

static void append(struct generated_ledger *ledger, struct kz_entry *entry)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    entry->time = ledger->time;
    (void)append_record(ledger, record, kz_record_encode(entry, record, sizeof record));
}

static void append_due(struct generated_ledger *ledger)
{
    uint32_t count = 0;
    while ((count = kz_machine_due(ledger->machine, ledger->time, ledger->due, DUE_MAX)) > 0) {
        for (uint32_t i = 0; i < count; i++)
            append(ledger, &ledger->due[i]);
    }
}

static void sign_checkpoint(const struct generated_ledger *ledger,
                            struct kz_checkpoint_fields *fields)
{
    char text[KZ_CHECKPOINT_TEXT_SIZE];
    size_t size = kz_checkpoint_text(leader_cluster, fields, text, sizeof text);
    fields->count = NODES;
    for (unsigned i = 0; i < NODES; i++) {
        struct kz_node_signature *slot = &fields->signatures[i];
        slot->node = i + 1;
        memcpy(slot->key, kz_key_public(ledger->keys[i]), KZ_KEY_SIZE);
        bool is_signed = kz_key_sign(ledger->keys[i], text, size, slot->signature);
        KZ_ASSERT(is_signed);
    }
}

static void append_checkpoint(struct generated_ledger *ledger)
{
    struct kz_entry entry = {.type = KZ_CHECKPOINT, .checkpoint = {.version = RULES}};
    struct kz_checkpoint_fields *fields = &entry.checkpoint;
    struct kz_digest_value value;

    append(ledger, &(struct kz_entry){.type = KZ_BARRIER});
    fields->at = kz_machine_applied(ledger->machine);
    kz_machine_digest(ledger->machine, fields->state);
    kz_digests_record_point(ledger->digests, fields->version, fields->state);
    (void)kz_digests_next(ledger->digests, &value);
    memcpy(fields->results, value.results, KZ_HASH_SIZE);
    kz_tree_root(&ledger->tree, fields->root);
    if (kz_digests_has_positions(ledger->digests, kz_machine_waiting(ledger->machine)))
        fields->queues =
            kz_position_hasher_root(&ledger->positions, ledger->machine, fields->positions);
    sign_checkpoint(ledger, fields);
    const struct kz_digest_fields claimed = kz_digests_fields_of(&entry);
    (void)kz_digests_check(ledger->digests, &claimed, &value);
    append(ledger, &entry);
    ledger->checkpoint_due = INT64_MAX;
}

struct generated_ledger *leader_create(const char *directory, int64_t time)
{
    static const char *const addresses[NODES] = {"node1:7002", "node2:7002", "node3:7002"};
    struct generated_ledger *ledger = kz_alloc_zeroed(sizeof *ledger);
    struct kz_entry entry = {.type = KZ_MEMBERSHIP, .membership = {.count = NODES}};
    struct kz_error error;

    require(kz_directory_make(directory, &error), &error);
    require(kz_ledger_builder_create(directory, &ledger->builder, &error), &error);
    ledger->machine = kz_machine_create(&kz_allocator_system, 1);
    ledger->digests = kz_digests_create(KZ_DIGEST_INTERVAL);
    ledger->time = time;
    memcpy(entry.membership.cluster, leader_cluster, KZ_ID_SIZE);
    for (unsigned i = 0; i < NODES; i++) {
        struct kz_member *member = &entry.membership.members[i];
        const struct kz_text address = {addresses[i], (uint16_t)strlen(addresses[i])};
        ledger->keys[i] = kz_key_create();
        KZ_ASSERT(ledger->keys[i] != NULL);
        *member = (struct kz_member){i + 1, KZ_VOTER, address, address, {0}};
        memcpy(member->key, kz_key_public(ledger->keys[i]), KZ_KEY_SIZE);
    }
    append(ledger, &entry);
    append(ledger, &(struct kz_entry){.type = KZ_VERSION_ENTRY, .version = {RULES}});
    append_checkpoint(ledger);
    return ledger;
}

void leader_finish(struct generated_ledger *ledger)
{
    struct kz_error error;
    leader_advance(ledger, ledger->time + CHECKPOINT_DELAY_MS);
    require(kz_ledger_builder_finish(ledger->builder, &error), &error);
    kz_ledger_builder_destroy(ledger->builder);
    kz_machine_destroy(ledger->machine);
    kz_position_hasher_finish(&ledger->positions);
    kz_digests_destroy(ledger->digests);
    for (unsigned i = 0; i < NODES; i++)
        kz_key_destroy(ledger->keys[i]);
    free(ledger);
}

const struct kz_machine *leader_machine(const struct generated_ledger *ledger)
{
    return ledger->machine;
}

int64_t leader_time(const struct generated_ledger *ledger)
{
    return ledger->time;
}

void leader_advance(struct generated_ledger *ledger, int64_t time)
{
    if (time <= ledger->time) time = ledger->time + 1;
    for (;;) {
        int64_t next = kz_machine_next_due(ledger->machine, ledger->time + 1);
        if (ledger->checkpoint_due < next) next = ledger->checkpoint_due;
        if (next > time) break;
        ledger->time = next;
        append_due(ledger);
        if (ledger->checkpoint_due != INT64_MAX) append_checkpoint(ledger);
    }
    ledger->time = time;
}

enum kz_result leader_submit(struct generated_ledger *ledger, const uint8_t *record, size_t size)
{
    enum kz_result result = append_record(ledger, record, size);
    append_due(ledger);
    return result;
}
