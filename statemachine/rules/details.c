/* SPDX-License-Identifier: Apache-2.0 */
/* The `details` entry, which stores the public facts of a kindergarten or a territory (R54). The
 * rules do not interpret the content, so it can get new keys without a new version of the rules. */
#include "statemachine/rules/internal.h"

#include <string.h>

enum kz_result kz_validate_details(const struct kz_machine *machine,
                                   struct kz_rule_context *context)
{
    if (context->kindergarten == KZ_NO_SLOT) return KZ_RESULT_OK;
    uint32_t territory = kz_kindergarten_at(machine, context->kindergarten)->territory;
    return territory == context->territory ? KZ_RESULT_OK : KZ_RESULT_WRONG_TERRITORY;
}

void kz_execute_details(struct kz_machine *machine, const struct kz_rule_context *context)
{
    const struct kz_details_fields *fields = &context->entry->details;
    bool is_territory = context->kindergarten == KZ_NO_SLOT;
    enum kz_object object = is_territory ? KZ_OBJECT_TERRITORY : KZ_OBJECT_KINDERGARTEN;
    uint32_t owner = is_territory ? context->territory : context->kindergarten;
    uint32_t *slot = is_territory ? &kz_territory_at(machine, owner)->details
                                  : &kz_kindergarten_at(machine, owner)->details;
    KZ_ASSERT(fields->content.size <= KZ_DETAILS_SIZE_MAX);

    if (*slot != KZ_NO_SLOT) {
        kz_digest_subtract(machine, object, owner,
                           kz_digest_of_details(kz_details_at(machine, *slot)));
        kz_table_remove(&machine->details, *slot);
        *slot = KZ_NO_SLOT;
    }
    if (fields->content.size == 0) return;

    *slot = kz_table_add(&machine->details);
    struct kz_details *details = kz_details_at(machine, *slot);
    details->index = context->index;
    details->territory = fields->territory;
    details->kindergarten = fields->kindergarten;
    details->size = fields->content.size;
    memcpy(details->content, fields->content.bytes, fields->content.size);
    kz_digest_add(machine, object, owner, kz_digest_of_details(details));
}
