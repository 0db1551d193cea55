/* SPDX-License-Identifier: Apache-2.0 */
#include "tests/node/core/raft/records.h"

#include "statemachine/base/assert.h"
#include "statemachine/base/bytes.h"

#include <stdio.h>

static uint8_t role_of(char letter)
{
    if (letter == 'v') return KZ_VOTER;
    return letter == 's' ? KZ_STANDBY : KZ_SPARE;
}

size_t kz_test_membership(const char *roles, uint8_t *record, size_t capacity)
{
    static char addresses[KZ_TEST_ID_MAX][16];
    struct kz_entry entry = {.type = KZ_MEMBERSHIP};
    for (unsigned i = 0; roles[i] != '\0'; i++) {
        if (roles[i] == '-') continue;
        int size = snprintf(addresses[i], sizeof addresses[i], "node-%u:1", i + 1);
        struct kz_text address = {addresses[i], (uint16_t)size};
        entry.membership.members[entry.membership.count++] =
            (struct kz_member){i + 1, role_of(roles[i]), address, address, {0}};
    }
    size_t size = kz_record_encode(&entry, record, capacity);
    KZ_ASSERT(size > 0);
    return size;
}

void kz_test_application(struct kz_batch *batch, uint64_t term, int64_t time, uint64_t mark)
{
    struct kz_entry entry = {.type = KZ_APPLICATION, .time = time};
    entry.application.territory = 1;
    entry.application.birth_year = 2021;
    kz_put_u64(entry.application.child, mark);
    uint8_t *record = kz_batch_add(batch, term, KZ_APPLICATION_SIZE);
    KZ_ASSERT(record != NULL);
    size_t size = kz_record_encode(&entry, record, KZ_APPLICATION_SIZE);
    KZ_ASSERT(size == KZ_APPLICATION_SIZE);
}

void kz_test_entry(struct kz_batch *batch, uint64_t term, const struct kz_entry *entry)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = kz_record_encode(entry, record, sizeof record);
    KZ_ASSERT(size > 0);
    kz_batch_put(batch, term, record, (uint32_t)size);
}

struct kz_batch *kz_test_applications(uint64_t first, uint32_t count, uint64_t term)
{
    struct kz_batch *batch =
        kz_batch_create(first, count, count * (size_t)(KZ_ENTRY_PREFIX_SIZE + KZ_APPLICATION_SIZE));
    for (uint32_t i = 0; i < count; i++)
        kz_test_application(batch, term, KZ_TEST_TIME, first + i);
    return batch;
}

struct kz_batch *kz_test_change(uint64_t index, uint64_t term, const char *roles)
{
    uint8_t record[KZ_RECORD_SIZE_MAX];
    size_t size = kz_test_membership(roles, record, sizeof record);
    kz_record_set_time(record, KZ_TEST_TIME);
    struct kz_batch *batch = kz_batch_create(index, 1, KZ_ENTRY_PREFIX_SIZE + size);
    kz_batch_put(batch, term, record, (uint32_t)size);
    return batch;
}
