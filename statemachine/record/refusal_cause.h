/* SPDX-License-Identifier: Apache-2.0 */
/* The cause of a refusal, which says what a result such as `wrong_state` leaves open. A cause is
 * neither stored nor hashed, so a release may change which one it gives. The numbers are part of
 * the protocol, and client/common/protocol/refusal_text.c has the sentences. */
#ifndef KZ_RECORD_REFUSAL_CAUSE_H
#define KZ_RECORD_REFUSAL_CAUSE_H

#include <stdint.h>

/* Each comment names the cause's values. Add a new cause at the end. */
enum kz_because : uint8_t {
    KZ_BECAUSE_NONE, /* The result and the entry's type say everything, or the cause is unknown. */
    KZ_BECAUSE_NO_EVIDENCE,
    KZ_BECAUSE_ROLE,                 /* The author's role. */
    KZ_BECAUSE_ROLE_IN_TERRITORY,    /* The author's role and territory. */
    KZ_BECAUSE_ROLE_IN_KINDERGARTEN, /* The author's role and kindergarten. */
    KZ_BECAUSE_REGISTER_CLOSED,      /* The territory. */
    KZ_BECAUSE_EARLY_EVENING,
    KZ_BECAUSE_NEEDS_WISHES,
    KZ_BECAUSE_KINDERGARTEN_FIELD,
    KZ_BECAUSE_FIRST_ACTOR,
    KZ_BECAUSE_LAST_ADMINISTRATOR, /* That actor. */
    KZ_BECAUSE_FUTURE_DATE,
    KZ_BECAUSE_FUTURE_BIRTH,
    KZ_BECAUSE_BEFORE_BIRTH,
    KZ_BECAUSE_NEEDLESS_CANCEL,
    KZ_BECAUSE_NEEDS_CANCEL, /* The application's state. */
    KZ_BECAUSE_END_DATE,     /* The first and the last date that are allowed. */
    KZ_BECAUSE_WISH_LIST,
    KZ_BECAUSE_OWN_KINDERGARTEN,     /* That kindergarten. */
    KZ_BECAUSE_FOREIGN_KINDERGARTEN, /* That kindergarten, and the application's territory. */
    KZ_BECAUSE_HAS_PLACE,
    KZ_BECAUSE_EXTENDED,  /* The present last day. */
    KZ_BECAUSE_NOT_LATER, /* The present last day. */
    KZ_BECAUSE_RENEWED,
    KZ_BECAUSE_TWIN_ENDED,  /* The twin's application and its state. */
    KZ_BECAUSE_LAPSED,      /* The application's state. */
    KZ_BECAUSE_STATE,       /* The kindergarten of the referral or 0, and the state. */
    KZ_BECAUSE_IN_TRANSFER, /* The destination and the last day. */
    KZ_BECAUSE_ATTENDS,     /* The kindergarten and its territory. */
    KZ_BECAUSE_NOT_ATTENDING,
    KZ_BECAUSE_NO_FREE_PLACE, /* The territory. */
    KZ_BECAUSE_UNPUBLISHED,   /* The hours of the evening and the morning. */
    KZ_BECAUSE_HALTED,
    KZ_BECAUSE_BEFORE_MORNING, /* The hour of the morning. */
    KZ_BECAUSE_IN_PRIORITY,    /* The hour and the date at which the place opens. */
    KZ_BECAUSE_END,
};

struct kz_refusal_cause {
    enum kz_because because;
    uint32_t values[2];
};

#endif
