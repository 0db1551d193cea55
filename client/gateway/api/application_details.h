/* SPDX-License-Identifier: Apache-2.0 */
/* What the past says about one application, beside its present state. */
#ifndef KZ_API_APPLICATION_DETAILS_H
#define KZ_API_APPLICATION_DETAILS_H

#include "client/gateway/api/call.h"

/* Writes the schema Application and a closing zero. Returns: the size without the zero; 0 without
 * such an application. */
size_t kz_application_write(const struct kz_call *call, uint64_t number, bool with_family,
                            char out[static KZ_APPLICATION_TEXT_SIZE]);

/* Returns: the same as a value, to be part of another; NULL without such an application. */
json_t *kz_application_read(const struct kz_call *call, uint64_t number, bool with_family);

/* Returns: the schema Changes of the last DAYS days (0: all); NULL without such an application. */
json_t *kz_application_changes(const struct kz_call *call, uint64_t number, int32_t days);

/* Returns: the position that it got when it joined. */
uint32_t kz_application_first_position(const struct kz_call *call, uint64_t number);

/* Writes the number in the queue, or the state's word, and the sentence that says what is next. */
void kz_application_say(const struct kz_call *call, const json_t *application,
                        char out_position[static 64], char out_next[static 512]);

#endif
