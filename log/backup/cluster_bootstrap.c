/* SPDX-License-Identifier: Apache-2.0 */
#include "log/backup/cluster_bootstrap.h"

#include "log/files/node_files.h"
#include "log/merkle/hash.h"
#include "statemachine/base/bytes.h"

#include <inttypes.h>
#include <string.h>

#define BOTH_SIZE_MAX (KZ_ENTRY_PREFIX_SIZE + KZ_RECORD_SIZE_MAX)

/* A node's directory, and one that was founded before, are not for founding. */
static enum kz_status check_identity(const char *data, struct kz_error *error)
{
    static const uint8_t none[KZ_ID_SIZE];
    struct kz_identity identity;
    struct kz_vote vote;
    enum kz_status status = kz_identity_read(data, &identity, &vote, error);
    if (status == KZ_NOT_FOUND) return KZ_OK;
    if (status != KZ_OK) return status;
    if (identity.id != 0) {
        return kz_error_set(error, KZ_EXISTS,
                            "%s belongs to node %" PRIu64
                            " of a cluster; to make another one of its "
                            "ledger, type: kezek snapshot restore %s",
                            data, identity.id, data);
    }
    if (memcmp(identity.cluster, none, KZ_ID_SIZE) != 0) {
        return kz_error_set(error, KZ_EXISTS, "%s was founded already", data);
    }
    return KZ_OK;
}

/* Returns: the size of the membership's record at OUT. */
static size_t encode(const struct kz_cluster_bootstrap *founding, int64_t time,
                     uint8_t out[static KZ_RECORD_SIZE_MAX])
{
    struct kz_entry entry = {.type = KZ_MEMBERSHIP, .time = time};
    entry.membership = founding->members;
    memcpy(entry.membership.cluster, founding->cluster, KZ_ID_SIZE);
    return kz_record_encode(&entry, out, KZ_RECORD_SIZE_MAX);
}

/* Reads entry INDEX of LOG. Errors: KZ_NOT_FOUND (it is absent or damaged), KZ_IO, KZ_NO_MEMORY. */
static enum kz_status read_entry(struct kz_log *log, uint64_t index, struct kz_batch **out_batch,
                                 struct kz_error *error)
{
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, out_batch, error);
    return status == KZ_CORRUPT ? KZ_NOT_FOUND : status;
}

/* Checks that entry INDEX of LOG is the membership of FOUNDING: it begins a term and has the same
 * bytes. Errors: as kz_cluster_bootstrap_find(). */
static enum kz_status find_membership(const struct kz_cluster_bootstrap *founding,
                                      struct kz_log *log, uint64_t index, struct kz_error *error)
{
    uint32_t run_count = 0;
    uint32_t size = 0;
    struct kz_batch *batch = NULL;
    uint8_t expected[KZ_RECORD_SIZE_MAX];
    const struct kz_term_run *runs = kz_log_term_runs(log, &run_count);
    uint64_t term = kz_terms_find(runs, run_count, index);
    if (index < 2 || index > kz_log_last_index(log)) return KZ_NOT_FOUND;
    if (kz_terms_find(runs, run_count, index - 1) == term) return KZ_NOT_FOUND;
    enum kz_status status = read_entry(log, index, &batch, error);
    if (status != KZ_OK) return status;

    const uint8_t *record = kz_batch_record(batch, 0, &size);
    bool is_same = size == encode(founding, kz_record_time(record), expected) &&
                   memcmp(record, expected, size) == 0;
    kz_batch_release(batch);
    return is_same ? KZ_OK : KZ_NOT_FOUND;
}

static struct kz_entry administrator_of(const struct kz_cluster_bootstrap *founding, int64_t time)
{
    struct kz_entry entry = {.type = KZ_ACTOR, .time = time};
    entry.actor_entry.number = founding->actor;
    entry.actor_entry.role = KZ_ADMINISTRATOR;
    memcpy(entry.actor_entry.key_hash, founding->administrator, KZ_HASH_SIZE);
    return entry;
}

/* How many entries there are behind the membership. */
static uint64_t count_behind(const struct kz_cluster_bootstrap *founding)
{
    return founding->administrator != NULL ? 1 : 0;
}

enum kz_status kz_cluster_bootstrap_find(const struct kz_cluster_bootstrap *founding,
                                         struct kz_log *log, struct kz_error *error)
{
    uint32_t size = 0;
    struct kz_batch *batch = NULL;
    struct kz_entry entry;
    enum kz_status status = find_membership(founding, log, founding->index, error);
    if (status != KZ_OK || founding->administrator == NULL) return status;
    status = read_entry(log, founding->index + 1, &batch, error);
    if (status != KZ_OK) return status;

    const uint8_t *record = kz_batch_record(batch, 0, &size);
    bool is_same = kz_record_decode(record, size, &entry) == KZ_OK && entry.type == KZ_ACTOR &&
                   entry.actor == 0 &&
                   memcmp(entry.actor_entry.key_hash, founding->administrator, KZ_HASH_SIZE) == 0;
    kz_batch_release(batch);
    return is_same ? KZ_OK : KZ_NOT_FOUND;
}

/* Gives the cluster that is founded behind entry INDEX of LOG its number. */
static enum kz_status choose_number(struct kz_cluster_bootstrap *founding, struct kz_log *log,
                                    uint64_t index, struct kz_error *error)
{
    uint32_t size = 0;
    uint8_t place[16];
    uint8_t membership[KZ_RECORD_SIZE_MAX];
    uint8_t hashes[3][KZ_LEAF_HASH_SIZE];
    struct kz_batch *last = NULL;
    enum kz_status status = kz_log_read(log, index, 1, SIZE_MAX, &last, error);
    if (status != KZ_OK) return status;

    memset(founding->cluster, 0, KZ_ID_SIZE);
    kz_put_u64(place, index);
    kz_put_u64(place + 8, kz_batch_term(last, 0));
    const uint8_t *record = kz_batch_record(last, 0, &size);
    kz_hash_leaf(record, size, hashes[0]);
    kz_batch_release(last);
    kz_hash_leaf(place, sizeof place, hashes[1]);
    kz_hash_leaf(membership, encode(founding, 0, membership), hashes[2]);
    kz_hash_node(hashes[0], hashes[1], hashes[0]);
    kz_hash_node(hashes[0], hashes[2], hashes[0]);
    if (founding->administrator != NULL)
        kz_hash_node(hashes[0], founding->administrator, hashes[0]);
    memcpy(founding->cluster, hashes[0], KZ_ID_SIZE);
    return KZ_OK;
}

static enum kz_status append(struct kz_log *log, const struct kz_cluster_bootstrap *founding,
                             int64_t time, struct kz_error *error)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = encode(founding, time, record);
    if (size == 0) return kz_error_set(error, KZ_USAGE, "--cluster does not fit an entry");

    struct kz_batch *batch = kz_batch_create(founding->index, 2, 2 * BOTH_SIZE_MAX);
    memcpy(kz_batch_add(batch, founding->term, (uint32_t)size), record, size);
    if (founding->administrator != NULL) {
        const struct kz_entry entry = administrator_of(founding, time);
        size = kz_record_encode(&entry, record, sizeof record);
        memcpy(kz_batch_add(batch, founding->term, (uint32_t)size), record, size);
    }
    const struct kz_batch *batches[] = {batch};
    struct kz_log_write write = {.batches = batches, .batch_count = 1};
    enum kz_status status = kz_log_append(log, &write, error);
    kz_batch_release(batch);
    return status;
}

static enum kz_status check_number(const struct kz_cluster_bootstrap *founding, struct kz_log *log,
                                   struct kz_error *error)
{
    struct kz_membership_fields members;
    uint64_t index = 0;
    struct kz_batch *batch = NULL;
    enum kz_status status = kz_log_read_members(log, &members, &index, &batch, error);
    if (status != KZ_OK) return status;
    bool is_same = batch != NULL && memcmp(members.cluster, founding->cluster, KZ_ID_SIZE) == 0;

    kz_batch_release(batch);
    if (!is_same) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "--cluster-id: the ledger is of the cluster with this number. The new one "
                        "needs a number of its own; type: openssl rand -hex 16");
}

enum kz_status kz_cluster_bootstrap_prepare(struct kz_cluster_bootstrap *founding,
                                            struct kz_log *log, struct kz_error *error)
{
    uint64_t last = kz_log_last_index(log);
    bool has_number = kz_has_request(founding->cluster);
    enum kz_status status = KZ_OK;
    if (last == 0) return kz_error_set(error, KZ_NOT_FOUND, "the ledger is empty");

    uint64_t behind = count_behind(founding);
    founding->index = last > behind ? last - behind : last;
    founding->term = kz_log_last_term(log);
    if (!has_number && founding->index > 1)
        status = choose_number(founding, log, founding->index - 1, error);
    if (status != KZ_OK) return status;
    status = kz_cluster_bootstrap_find(founding, log, error);
    if (status != KZ_NOT_FOUND) return status;

    founding->index = last + 1;
    founding->term++;
    return has_number ? check_number(founding, log, error)
                      : choose_number(founding, log, last, error);
}

enum kz_status kz_cluster_bootstrap_append(struct kz_cluster_bootstrap *founding,
                                           struct kz_log *log, struct kz_error *error)
{
    struct kz_batch *last = NULL;
    uint32_t size = 0;
    enum kz_status status = kz_cluster_bootstrap_prepare(founding, log, error);
    if (status != KZ_OK || founding->index <= kz_log_last_index(log)) return status;

    status = kz_log_read(log, founding->index - 1, 1, SIZE_MAX, &last, error);
    if (status != KZ_OK) return status;
    status = append(log, founding, kz_record_time(kz_batch_record(last, 0, &size)), error);
    kz_batch_release(last);
    return status;
}

enum kz_status kz_cluster_bootstrap_sign(const struct kz_cluster_bootstrap *founding,
                                         const char *directory, struct kz_error *error)
{
    struct kz_vote vote = {.term = founding->term, .voted_for = 0};
    struct kz_identity identity = {.id = 0};
    memcpy(identity.cluster, founding->cluster, KZ_ID_SIZE);
    return kz_identity_write(directory, &identity, &vote, error);
}

enum kz_status kz_cluster_bootstrap_run(struct kz_cluster_bootstrap *founding,
                                        const char *directory, struct kz_log *log,
                                        struct kz_error *error)
{
    enum kz_status status = check_identity(directory, error);
    if (status == KZ_OK) status = kz_cluster_bootstrap_append(founding, log, error);
    if (status != KZ_OK) return status;
    return kz_cluster_bootstrap_sign(founding, directory, error);
}
