/* SPDX-License-Identifier: Apache-2.0 */
/* Reads the keys `closed` and `birth_years` of a territory's details. */
#include "client/common/json/admission.h"

#include "statemachine/record/date.h"

/* Some children stay a year beyond school age, and a few with special needs stay longer still. */
#define OFFERED_AGE_MAX  7
#define ACCEPTED_AGE_MAX 10

struct kz_admission kz_admission_on(const json_t *details, int32_t date)
{
    int year = 0;
    int month = 0;
    int day = 0;

    kz_date_to_civil(date, &year, &month, &day);
    enum kz_territory_status status = kz_details_territory_status(details);
    const json_t *closed = status == KZ_TERRITORY_OPEN ? NULL : json_object_get(details, "closed");
    const json_t *years = kz_details_birth_years(details);
    struct kz_admission admission = {
        .status = status,
        .merged_into = (uint32_t)json_integer_value(json_object_get(closed, "merged_into")),
        .from = year - OFFERED_AGE_MAX,
        .to = KZ_BIRTH_YEAR_MAX,
        .oldest = year - ACCEPTED_AGE_MAX,
        .this_year = year,
    };
    if (years != NULL) {
        int at_school = year - KZ_SCHOOL_AGE - (month < KZ_SCHOOL_MONTH);
        admission.from = (int)json_integer_value(json_object_get(years, "from"));
        admission.to = (int)json_integer_value(json_object_get(years, "to"));
        admission.oldest = admission.from;
        admission.closed_until = admission.from <= at_school ? admission.from - 1 : at_school;
    }
    return admission;
}

struct kz_admission kz_admission_parse(struct kz_text content, int32_t date)
{
    char problem[KZ_DETAILS_PROBLEM_SIZE];
    json_t *details = kz_details_parse(content, problem);
    const struct kz_admission admission = kz_admission_on(details, date);

    json_decref(details);
    return admission;
}

bool kz_admission_takes_year(const struct kz_admission *admission, int birth_year)
{
    return birth_year >= admission->oldest && birth_year <= admission->to;
}
