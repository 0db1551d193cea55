/* SPDX-License-Identifier: Apache-2.0 */
/* Which new applications a territory takes, according to its details and the current year. The
 * portal's counterpart is client/portal/src/data/years.ts. */
#ifndef KZ_JSON_ADMISSION_H
#define KZ_JSON_ADMISSION_H

#include "client/common/json/details_content.h"

/* A child starts school in September of the year in which it turns six. */
#define KZ_SCHOOL_AGE   6
#define KZ_SCHOOL_MONTH 9

struct kz_admission {
    enum kz_territory_status status;
    uint32_t merged_into; /* The territory that takes its applications instead, or 0. */
    /* The birth years that are offered to families, including both ends. */
    int from;
    int to;
    int oldest; /* The first year that is accepted. It is before `from` if the details name none. */
    int this_year;
    /* The last birth year that the details exclude and that has reached school age, or 0. */
    int closed_until;
};

/* Returns the admission on the local DATE under DETAILS, which may be NULL or localized. */
struct kz_admission kz_admission_on(const json_t *details, int32_t date);

/* Does the same for the CONTENT of a territory's `details` entry. */
struct kz_admission kz_admission_parse(struct kz_text content, int32_t date);

bool kz_admission_takes_year(const struct kz_admission *admission, int birth_year);

#endif
