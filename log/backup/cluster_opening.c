/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that a restore leaves an administrator, and encodes the entries of its opening. */
#include "log/backup/cluster_opening.h"

#include <inttypes.h>
#include <string.h>

#define RULES_WITH_RECOVERY   4 /* R41 */
#define RULES_WITH_WITHDRAWAL 9 /* R64 */
/* An unsigned `actor`, `secret` or `version` entry is smaller. */
#define ENTRY_SIZE_MAX (KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_HEADER_SIZE + (size_t)64)

static enum kz_status check_administrator(const struct kz_cluster_opening *opening, uint64_t last,
                                          struct kz_error *error)
{
    const struct kz_withdrawn_rights *withdrawn = &opening->withdrawn;
    if (opening->administrator == NULL) {
        if (!withdrawn->lacks_administrator) return KZ_OK;
        return kz_error_set(error, KZ_USAGE,
                            "no administrator of all territories would remain after entry %" PRIu64
                            ", so nothing was changed. %s a new one with --administrator HASH",
                            last,
                            opening->stolen.count > 0 ? "Add"
                                                      : "If a thief revoked them, name each stolen "
                                                        "key with --stolen ACTOR. Otherwise, add");
    }
    for (uint32_t i = 0; i < withdrawn->actor_count; i++) {
        const struct kz_actor_fields *actor = &withdrawn->actors[i];
        if (memcmp(actor->key_hash, opening->administrator, KZ_HASH_SIZE) != 0) continue;
        for (uint32_t j = 0; j < opening->stolen.count; j++) {
            if (opening->stolen.numbers[j] != actor->number) continue;
            return kz_error_set(error, KZ_USAGE,
                                "--administrator is the stolen key of actor %" PRIu32
                                ". Generate a new key with: kezek --key NEWFILE key show",
                                actor->number);
        }
    }
    if (withdrawn->rules >= RULES_WITH_RECOVERY || kz_withdrawn_rights_exist(withdrawn))
        return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "--administrator: the ledger has version %" PRIu32
                        " of the rules, but this option needs version %d. Restore it without this "
                        "option, start all nodes so that they upgrade the rules, stop them, and "
                        "run this command again on the node's own directory",
                        withdrawn->rules, RULES_WITH_RECOVERY);
}

static void add(struct kz_batch *batch, uint64_t term, const struct kz_entry *entry)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    kz_batch_put(batch, term, record, (uint32_t)kz_record_encode(entry, record, sizeof record));
}

static void encode(const struct kz_cluster_opening *opening, uint64_t term, int64_t time)
{
    const struct kz_withdrawn_rights *withdrawn = &opening->withdrawn;
    struct kz_batch *batch = opening->entries;
    if (kz_withdrawn_rights_exist(withdrawn) && withdrawn->rules < RULES_WITH_WITHDRAWAL) {
        add(batch, term,
            &(struct kz_entry){
                .type = KZ_VERSION_ENTRY, .time = time, .version.rules = RULES_WITH_WITHDRAWAL});
    }
    struct kz_entry entry = {
        .type = KZ_ACTOR,
        .time = time,
        .actor_entry = {.number = withdrawn->unused_actor, .role = KZ_ADMINISTRATOR}};
    if (opening->administrator != NULL) {
        memcpy(entry.actor_entry.key_hash, opening->administrator, KZ_HASH_SIZE);
        add(batch, term, &entry);
    }
    for (uint32_t i = 0; i < withdrawn->actor_count; i++) {
        entry.actor_entry = withdrawn->actors[i];
        entry.actor_entry.role = KZ_ROLE_NONE;
        entry.actor_entry.kindergarten = 0;
        add(batch, term, &entry);
    }
    for (uint32_t i = 0; i < withdrawn->code_count; i++) {
        entry = (struct kz_entry){
            .type = KZ_SECRET, .time = time, .secret.application = withdrawn->codes[i].application};
        memcpy(entry.request, withdrawn->codes[i].request, KZ_ID_SIZE);
        add(batch, term, &entry);
    }
}

enum kz_status kz_cluster_opening_plan(struct kz_cluster_opening *opening, struct kz_log *log,
                                       uint64_t last, uint64_t term, int64_t time,
                                       struct kz_error *error)
{
    struct kz_withdrawn_rights *withdrawn = &opening->withdrawn;
    kz_cluster_opening_finish(opening);
    if (!opening->is_rewind && opening->administrator == NULL) return KZ_OK;

    uint64_t end = opening->is_rewind ? kz_log_last_index(log) : last;
    enum kz_status status =
        kz_withdrawn_rights_find(log, last, end, &opening->stolen, withdrawn, error);
    if (status == KZ_OK) status = check_administrator(opening, last, error);
    if (status != KZ_OK) return status;
    if (opening->administrator == NULL && !kz_withdrawn_rights_exist(withdrawn)) return KZ_OK;

    uint32_t count_max = 2 + withdrawn->actor_count + withdrawn->code_count;
    opening->entries = kz_batch_create(last + 2, count_max, count_max * ENTRY_SIZE_MAX);
    encode(opening, term, time);
    return KZ_OK;
}

void kz_cluster_opening_finish(struct kz_cluster_opening *opening)
{
    kz_withdrawn_rights_finish(&opening->withdrawn);
    kz_batch_release(opening->entries);
    opening->entries = NULL;
}
