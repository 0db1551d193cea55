/* SPDX-License-Identifier: Apache-2.0 */
/* Application details for responses and pages. They combine the application's current state with
 * its history, which is read from the mirror. */
#ifndef KZ_API_APPLICATION_DETAILS_H
#define KZ_API_APPLICATION_DETAILS_H

#include "client/replay/explain/position_change_causes.h"
#include "client/services/gateway/api/call/reply.h"

/* Writes the application with the ID NUMBER to OUT as NUL-terminated JSON, in the schema
 * Application of openapi.json. If WITH_FAMILY is true, the JSON includes the private details in its
 * `family` object. Returns the length of the text, or 0 if the application does not exist. */
size_t kz_application_write(const struct kz_call *call, uint64_t number, bool with_family,
                            char out[static KZ_APPLICATION_TEXT_SIZE]);

/* Returns the application with the ID NUMBER as a new JSON value, in the schema Application of
 * openapi.json. If WITH_FAMILY is true, the value includes the private details that the family may
 * see. Returns NULL if the application does not exist. */
json_t *kz_application_read(const struct kz_call *call, uint64_t number, bool with_family);

/* Returns the position changes of application NUMBER in the last DAYS days, or all of them if DAYS
 * is 0, in the schema Changes of openapi.json. CAUSES is the value of the query parameter
 * `causes`. Returns NULL if the application does not exist. */
json_t *kz_application_changes(const struct kz_call *call, uint64_t number, int32_t days,
                               unsigned causes);

/* Returns the position that application NUMBER had when it joined its queue. */
uint32_t kz_application_first_position(const struct kz_call *call, uint64_t number);

/* Writes two localized texts about APPLICATION, which is a JSON value from kz_application_read().
 * OUT_POSITION receives its position in the queue, or the name of its state if it has no position.
 * OUT_NEXT receives the message that explains to the family what happens next. */
void kz_application_describe(const struct kz_call *call, const json_t *application,
                             char out_position[static 64], char out_next[static 512]);

#endif
