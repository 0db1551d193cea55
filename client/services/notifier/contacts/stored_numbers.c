/* SPDX-License-Identifier: Apache-2.0 */
/* Normalizes the stored telephone numbers, and merges the duplicates that this reveals. */
#include "client/services/notifier/contacts/stored_numbers.h"

#include "client/services/notifier/contacts/typed_text.h"
#include "statemachine/base/allocator.h"

#include <stdlib.h>
#include <string.h>

static void normalize(struct kz_subscription *subscription)
{
    char phone[KZ_PHONE_SIZE];

    if (!kz_phone_normalize(subscription->address, phone)) return;
    size_t size = strlen(phone) + 1;
    free(subscription->address);
    subscription->address = memcpy(kz_allocator_system.allocate(NULL, size), phone, size);
}

/* Returns true if another subscription has the same address and is the better one to keep. */
static bool is_redundant(const struct kz_subscription_store *store,
                         const struct kz_subscription *subscription)
{
    struct kz_subscription *others[KZ_SUBSCRIPTIONS_PER_APPLICATION_MAX];
    unsigned count = kz_subscription_store_list(store, subscription->application, others);

    for (unsigned i = 0; i < count; i++) {
        const struct kz_subscription *other = others[i];
        bool is_better = other->is_confirmed == subscription->is_confirmed
                             ? other->number > subscription->number
                             : other->is_confirmed;
        if (is_better && other->channel == subscription->channel &&
            strcmp(other->address, subscription->address) == 0 &&
            memcmp(other->code_hash, subscription->code_hash, KZ_ID_SIZE) == 0)
            return true;
    }
    return false;
}

void kz_stored_numbers_normalize(struct kz_subscription_store *store)
{
    struct kz_subscription *subscription = NULL;
    struct kz_error error;

    for (uint32_t cursor = 0; (subscription = kz_subscription_store_next(store, &cursor)) != NULL;)
        if (subscription->channel == KZ_CHANNEL_PROGRAM) normalize(subscription);
    /* The store itself repeats and reports an erasure that fails. */
    for (uint32_t cursor = 0; (subscription = kz_subscription_store_next(store, &cursor)) != NULL;)
        if (subscription->channel == KZ_CHANNEL_PROGRAM && is_redundant(store, subscription))
            (void)kz_subscription_store_erase_unsynced(store, subscription, &error);
}
