/* SPDX-License-Identifier: Apache-2.0 */
/* Scores one name of a territory against a search.
 *
 * A phrase has several readings. Any run of adjacent words may be the whole name, and each other
 * word is then an area or a part of the name. The score is that of the best reading.
 */
#ifndef KZ_DETAILS_SEARCH_SCORE_H
#define KZ_DETAILS_SEARCH_SCORE_H

#include "client/services/gateway/details/search_phrase.h"

/* The folded spellings of one name. */
struct kz_search_name {
    char *words;  /* " кизил жар" */
    char *joined; /* Each spelling as one word: " кизилжар". */
};

enum kz_search_rank {
    KZ_RANK_WHOLE_NAME,
    KZ_RANK_NAME_START,
    KZ_RANK_NAME_PART,
    KZ_RANK_AREA,
    KZ_RANK_NONE,
};

/* Lower is better, and the members decide in this order. */
struct kz_search_score {
    unsigned unmatched; /* The number of words that match nothing. */
    unsigned corrected; /* The number of typing errors. */
    enum kz_search_rank rank;
    unsigned penalty; /* How unlikely the reading is. */
};

#define KZ_SCORED_AREAS 512

struct kz_scored_area {
    const char *text;
    struct kz_search_score words[KZ_PHRASE_WORDS_MAX];
};

/* The scores of a phrase's words in the areas of one territory. Zero it before each search. */
struct kz_area_scores {
    const struct kz_search_score *words[KZ_ADDRESS_END];
    /* Many territories share an area, so its scores are kept, in the slot of its hash. */
    struct kz_scored_area cache[KZ_ADDRESS_END][KZ_SCORED_AREAS];
};

/* Updates SCORES for the folded AREAS, which must outlive it. */
void kz_search_score_areas(struct kz_area_scores *scores, const struct kz_search_phrase *phrase,
                           char *const areas[static KZ_ADDRESS_END]);

/* Scores NAME of the territory NUMBER. The rank is KZ_RANK_NONE if no word matches. */
struct kz_search_score kz_search_score_name(const struct kz_search_phrase *phrase,
                                            const struct kz_area_scores *areas,
                                            const struct kz_search_name *name, uint32_t number);

/* Returns a negative number if LEFT is better, and 0 if the two are equal. */
int kz_search_score_compare(struct kz_search_score left, struct kz_search_score right);

#endif
