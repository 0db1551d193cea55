/* SPDX-License-Identifier: Apache-2.0 */
/* A subscription: one address that receives notifications about one application, together with the
 * last state that was reported to it. */
#ifndef KZ_NOTIFIER_CONTENT_SUBSCRIPTION_H
#define KZ_NOTIFIER_CONTENT_SUBSCRIPTION_H

#include "client/common/crypto/web_push.h"
#include "client/services/notifier/content/notification.h"
#include "statemachine/base/bytes.h"
#include "statemachine/record/record.h"

#define KZ_SUBSCRIPTION_TEXT_MAX  2048
#define KZ_SUBSCRIPTION_LANGUAGES 3 /* 0 is Kazakh, 1 is Russian and 2 is English. */
#define KZ_POINT_SIZE             65
#define KZ_PUSH_SECRET_SIZE       16

enum kz_channel {
    KZ_CHANNEL_NONE,
    KZ_CHANNEL_PROGRAM,
    KZ_CHANNEL_MAIL,
    KZ_CHANNEL_PUSH,
    KZ_CHANNEL_END
};

/* Returns the name of CHANNEL in the HTTP API, the log and the metrics. */
const char *kz_channel_name(enum kz_channel channel);

enum kz_message_outcome {
    KZ_OUTCOME_NONE,
    KZ_OUTCOME_SENT,
    KZ_OUTCOME_TRYING, /* Delivery failed temporarily and will be retried. */
    KZ_OUTCOME_FAILED, /* The address does not exist. */
    KZ_OUTCOME_END,
};

struct kz_subscription {
    uint64_t number;
    uint64_t application;
    /* The truncated hash of the family code (the family's secret) that was used to subscribe. If
     * the application later gets a different code, the subscription is erased. */
    uint8_t code_hash[KZ_ID_SIZE];
    uint8_t token[KZ_ID_SIZE];
    uint8_t channel;
    uint8_t language;
    bool is_confirmed;
    uint8_t outcome;
    uint8_t notification;
    struct kz_notified_state notified;
    /* The next three times are on the cluster's clock, in milliseconds since 1970 UTC, or 0. */
    int64_t sent_at;      /* The end of the last attempt that succeeded or failed for good. */
    int64_t requested_at; /* When the family last added the address. */
    int64_t ended_at;     /* When the dispatcher found that only a final notification is left. */
    uint8_t push_key[KZ_POINT_SIZE];
    uint8_t push_secret[KZ_PUSH_SECRET_SIZE];
    char *address; /* The address, allocated with malloc(). */

    /* ---- The remaining fields exist only in memory, and are not saved to the file ---- */
    /* The notifications that a change has overtaken since the message in flight was written, as
     * KZ_NOTIFICATION_BIT(). The delivery of such a message changes neither `notified` nor whether
     * the subscription exists. */
    uint64_t overtaken;
    /* The entry of the application's newest step, or 0 if it is not known. */
    uint32_t last_step_index;
    bool is_queued; /* True while the dispatcher has a job for this subscription. */
};

/* Returns true if TEXT is a valid address for CHANNEL. An e-mail address has the form
 * user@host.name and at most 254 printable ASCII characters, without spaces, quotes, brackets,
 * commas, colons or semicolons. An address for the external program has 3 to 64 characters, which
 * are letters, digits or any of "+@_.-". Push endpoints are validated by kz_push_allows()
 * instead. */
bool kz_subscription_address_is_valid(enum kz_channel channel, const char *text);

#endif
