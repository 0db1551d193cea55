/* SPDX-License-Identifier: Apache-2.0 */
/* The records that the driver's tests append. */
#ifndef KZ_TEST_RECORDS_H
#define KZ_TEST_RECORDS_H

#include "log/batch.h"
#include "statemachine/record/record.h"

#include <stddef.h>
#include <stdint.h>

/* The highest id that a membership of these tests can contain. */
#define KZ_TEST_ID_MAX (2 * KZ_MEMBERS_MAX)

/* The timestamp of the entries of kz_test_applications() and kz_test_change(). */
#define KZ_TEST_TIME 5000

/* Encodes a membership, and returns its size. ROLES has one letter for each id from 1 on: `v` for a
 * voter, `s` for a standby, `p` for a spare, and `-` for an id that is not a member. */
size_t kz_test_membership(const char *roles, uint8_t *record, size_t capacity);

/* Adds the application that carries MARK. */
void kz_test_application(struct kz_batch *batch, uint64_t term, int64_t time, uint64_t mark);

/* Adds the record of ENTRY. */
void kz_test_entry(struct kz_batch *batch, uint64_t term, const struct kz_entry *entry);

/* Returns a batch of COUNT applications. */
struct kz_batch *kz_test_applications(uint64_t first, uint32_t count, uint64_t term);

/* Returns a batch with the membership that ROLES spells. */
struct kz_batch *kz_test_change(uint64_t index, uint64_t term, const char *roles);

#endif
