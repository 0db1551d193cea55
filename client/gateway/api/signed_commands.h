/* SPDX-License-Identifier: Apache-2.0 */
/* Commands that staff signed in the browser: {record, key, signature}. The gateway only carries
 * them. It checks the signature to tell a stranger nothing; what counts is the node's own check. */
#ifndef KZ_API_SIGNED_COMMANDS_H
#define KZ_API_SIGNED_COMMANDS_H

#include "client/gateway/api/submit.h"

struct kz_signed {
    size_t size;
    uint8_t record[KZ_RECORD_SIZE_MAX]; /* as it is sent */
    struct kz_entry entry;              /* points into it */
};

/* Reads the command of CALL's body, which has to be of TYPE and about the application of the path,
 * if the path has one. Returns: what is wrong with it, for developers; NULL when it is right. */
const char *kz_signed_read(const struct kz_call *call, enum kz_entry_type type,
                           struct kz_signed *out_command);

/* Checks the signature, for answers that only its owner may have. From then on CALL's asker is the
 * key that signed. */
bool kz_signed_is_right(struct kz_call *call, const struct kz_signed *command);

/* Answers if what the body's `seen` says has changed: the town's settings when POLICY is there,
 * else the application. Returns: false if it has not, or if the command was sent before: a repeat
 * is no change. */
bool kz_signed_refuse_changed(struct kz_write *write, const struct kz_policy_fields *policy);

/* Checks and sends it, unless the application, or the town's settings, are no longer what `seen`
 * says. DONE answers. */
void kz_signed_submit(struct kz_call *call, enum kz_entry_type type,
                      void (*done)(struct kz_write *write));

#endif
