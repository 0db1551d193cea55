/* SPDX-License-Identifier: Apache-2.0 */
/* The decoder of KATO, Kazakhstan's classifier of administrative-territorial objects.
 *
 * A code has nine digits: two each for the region, the district and the okrug, and three for the
 * locality. The code of a locality ends in 00 or 80. Other endings are the farms, winter camps and
 * hamlets that are counted as parts of that locality, even if their names begin with "с.". A large
 * city has a code on the level of an okrug or a region.
 */
#ifndef KZ_CLI_TERRITORIES_CLASSIFIER_H
#define KZ_CLI_TERRITORIES_CLASSIFIER_H

#include <jansson.h>
#include <stdint.h>

#define KZ_KATO_REGION_UNIT        10000000
#define KZ_CLASSIFIER_PROBLEM_SIZE 512

enum kz_kato_kind { KZ_KATO_TERRITORY, KZ_KATO_AREA, KZ_KATO_OUTLYING };

struct kz_kato_row {
    uint32_t code;
    unsigned line;
    enum kz_kato_kind kind;
    json_t *label;   /* The full name in `kk` and `ru`, unless this is a mere locality. */
    json_t *details; /* For a territory, its valid keys of a `details` entry. Otherwise NULL. */
};

struct kz_classifier {
    struct kz_kato_row *rows; /* Sorted by code. */
    size_t count;
};

/* Decodes and validates the SIZE bytes of CSV at TEXT, which a NUL must follow. Returns false and
 * describes the first error in OUT_PROBLEM if they are invalid. */
bool kz_classifier_decode(const char *text, size_t size, struct kz_classifier *out_classifier,
                          char out_problem[static KZ_CLASSIFIER_PROBLEM_SIZE]);

void kz_classifier_finish(struct kz_classifier *classifier);

/* Returns the row with CODE, or NULL if there is none. */
const struct kz_kato_row *kz_classifier_find(const struct kz_classifier *classifier, uint32_t code);

#endif
