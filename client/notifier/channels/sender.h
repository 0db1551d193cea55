/* SPDX-License-Identifier: Apache-2.0 */
/* The interface between the dispatcher and a delivery channel, such as e-mail or Web Push. */
#ifndef KZ_NOTIFIER_CHANNELS_SENDER_H
#define KZ_NOTIFIER_CHANNELS_SENDER_H

#include "client/notifier/content/templates.h"

enum kz_delivery_result {
    KZ_DELIVERY_ACCEPTED,
    /* The message was not accepted, for any reason other than KZ_DELIVERY_REJECTED. */
    KZ_DELIVERY_RETRY,
    KZ_DELIVERY_REJECTED, /* The receiving side said clearly that the address does not exist. */
    KZ_DELIVERY_END,
};

/* The end of one attempt to send a message. */
struct kz_delivery {
    enum kz_delivery_result result;
    /* The time for which the receiving side asked not to be contacted, or 0. */
    uint32_t retry_after_s;
    /* Why the message was not accepted, for the operator's log, or NULL. It is one line, such as
     * the server's reply, and must not contain the recipient's address. */
    const char *reason;
};

/* Reports DELIVERY, which is valid only during the call. Runs on the event loop's thread. */
typedef void (*kz_delivery_callback)(void *data, const struct kz_delivery *delivery);

struct kz_sender {
    /* Sends MESSAGE, which is valid only until this function returns. SENT is called with DATA
     * exactly once, usually later. This function pointer is NULL if the channel is not enabled. */
    void (*send)(void *context, const struct kz_notification_text *message,
                 kz_delivery_callback sent, void *data);
    void *context;
    unsigned in_flight_max; /* The maximum number of messages in flight on this channel. */
};

#endif
