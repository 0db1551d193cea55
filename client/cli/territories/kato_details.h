/* SPDX-License-Identifier: Apache-2.0 */
/* The keys of a territory's details that come from the classifier. Stored details may be NULL, and
 * may hold values of any type. */
#ifndef KZ_CLI_TERRITORIES_KATO_DETAILS_H
#define KZ_CLI_TERRITORIES_KATO_DETAILS_H

#include "statemachine/record/record.h"

#include <jansson.h>

/* Returns the text KEY of DETAILS in LANGUAGE, or "" if it is missing or not printable. */
const char *kz_kato_details_text(const json_t *details, const char *key, const char *language);

/* Returns the `kato` of DETAILS, or 0 if it is missing or invalid. */
uint32_t kz_kato_details_code(const json_t *details);

/* Returns true if NAME is a present or former name in DETAILS, apart from its affix and case. */
bool kz_kato_details_has_name(const json_t *details, const char *name);

/* Returns a copy of STORED that has the keys of the classifier's row LISTED, and its former names.
 * It omits `city_districts` and new former names if they do not fit. Merging the same row into the
 * result changes nothing. */
json_t *kz_kato_details_merge(const json_t *stored, const json_t *listed);

/* Adds to REPLACEMENT the keys that the import wrote to STORED, unless it has them. It omits
 * `city_districts` if that does not fit. Returns true if it added any. */
bool kz_kato_details_keep(json_t *replacement, const json_t *stored);

/* Encodes DETAILS as an entry's content. Returns false if they are too large. */
bool kz_kato_details_encode(const json_t *details, char out[static KZ_DETAILS_SIZE_MAX + 1]);

#endif
