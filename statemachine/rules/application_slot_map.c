/* SPDX-License-Identifier: Apache-2.0 */
/* The mapping from an application's number (its ID) to its slot in the table of applications.
 *
 * An application's number is the index of the ledger entry that created it. Its slot equals the
 * count of earlier applications. A bitmap marks the ledger indexes that are applications. Each
 * 64-bit word of the bitmap is stored with the count of applications before that word, so a lookup
 * takes O(1) time. The mapping uses 12 bytes per 64 entries.
 *
 *   indexes  0 … 63             64 … 127           128 …
 *   word     {bits, before 0}   {bits, before 17}  {bits, before 40} …
 *   slot     = before + the count of set bits below the index's own bit
 */
#include "statemachine/rules/internal.h"

static uint32_t count_bits(uint64_t bits)
{
    bits -= bits >> 1 & 0x5555555555555555U;
    bits = (bits & 0x3333333333333333U) + (bits >> 2 & 0x3333333333333333U);
    bits = (bits + (bits >> 4)) & 0x0f0f0f0f0f0f0f0fU;
    return (uint32_t)(bits * 0x0101010101010101U >> 56);
}

static struct kz_slot_map_word *word_at(const struct kz_machine *machine, uint32_t index)
{
    return kz_table_at(&machine->numbers, index / 64);
}

void kz_slot_map_extend(struct kz_machine *machine, uint32_t index)
{
    while (machine->numbers.used <= index / 64) {
        uint32_t slot = kz_table_add(&machine->numbers);
        struct kz_slot_map_word *word = kz_table_at(&machine->numbers, slot);
        word->before = machine->applications.used;
    }
}

void kz_slot_map_set(struct kz_machine *machine, uint32_t index)
{
    word_at(machine, index)->bits |= UINT64_C(1) << index % 64;
    KZ_ASSERT(kz_slot_map_find(machine, index) == machine->applications.used - 1);
}

uint32_t kz_slot_map_find(const struct kz_machine *machine, uint64_t number)
{
    if (number / 64 >= machine->numbers.used) return KZ_NO_SLOT;

    const struct kz_slot_map_word *word = word_at(machine, (uint32_t)number);
    uint64_t bit = UINT64_C(1) << number % 64;
    return (word->bits & bit) == 0 ? KZ_NO_SLOT : word->before + count_bits(word->bits & (bit - 1));
}

void kz_slot_map_prefetch(const struct kz_machine *machine, uint64_t number)
{
    if (number / 64 < machine->numbers.used) kz_prefetch(word_at(machine, (uint32_t)number));
}

uint32_t kz_slot_map_rank(const struct kz_machine *machine, uint64_t number)
{
    if (number / 64 >= machine->numbers.used) return machine->applications.used;

    const struct kz_slot_map_word *word = word_at(machine, (uint32_t)number);
    uint64_t up_to = UINT64_MAX >> (63 - number % 64);
    return word->before + count_bits(word->bits & up_to);
}
