/* SPDX-License-Identifier: Apache-2.0 */
/* The interface between the dispatcher and a delivery channel, such as e-mail or Web Push. */
#ifndef KZ_NOTIFIER_CHANNELS_SENDER_H
#define KZ_NOTIFIER_CHANNELS_SENDER_H

#include "client/services/notifier/content/templates.h"

enum kz_delivery_result {
    KZ_DELIVERY_ACCEPTED,
    /* The message was not accepted, for any reason other than KZ_DELIVERY_REJECTED. */
    KZ_DELIVERY_RETRY,
    KZ_DELIVERY_REJECTED, /* The receiving side said clearly that the address does not exist. */
    KZ_DELIVERY_END,
};

/* What caused KZ_DELIVERY_RETRY. */
enum kz_delivery_fault {
    KZ_FAULT_UNCLEAR,     /* It may or may not depend on the recipient. */
    KZ_FAULT_RECIPIENT,   /* For example, a full mailbox. */
    KZ_FAULT_SERVICE,     /* For example, a refused connection. */
    KZ_FAULT_LOGIN,       /* The login was refused. Repeating it can lock the account. */
    KZ_FAULT_DAILY_LIMIT, /* The provider says that the sender has used up its day. */
    KZ_FAULT_UNTRIED,     /* The channel has returned the message without an attempt. */
};

/* The end of one attempt to send a message. */
struct kz_delivery {
    enum kz_delivery_result result;
    enum kz_delivery_fault fault;
    /* The time for which the receiving side asked not to be contacted, or 0. */
    uint32_t retry_after_s;
    /* Why the message was not accepted, for the operator's log, or NULL. It is one line, such as
     * the server's reply, and must not contain the recipient's address. */
    const char *reason;
};

/* Reports DELIVERY, which is valid only during the call. Runs on the event loop's thread. */
typedef void (*kz_delivery_callback)(void *data, const struct kz_delivery *delivery);

/* The operator's limits for the number of messages. 0 means no limit. */
struct kz_sending_limits {
    uint64_t per_minute;
    uint64_t per_day;
};

struct kz_sender {
    /* Sends MESSAGE, which is valid only until this function returns. SENT is called with DATA
     * exactly once, usually later. This function pointer is NULL if the channel is not enabled. */
    void (*send)(void *context, const struct kz_notification_text *message,
                 kz_delivery_callback sent, void *data);
    /* Returns the name of the service that carries messages to ADDRESS, which may be empty. Each
     * service is paced separately. The names come from the configuration, and live as long as the
     * channel. This function pointer may be NULL if there is only one service. */
    const char *(*service_of)(void *context, const char *address);
    void *context;
    unsigned in_flight_max; /* The maximum number of messages in flight to one service. */
    struct kz_sending_limits limits;
};

#endif
