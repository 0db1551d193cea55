/* SPDX-License-Identifier: Apache-2.0 */
/* Ranks favours by the signs that honest work seldom has. */
#ifndef KZ_FAVOUR_RANKING_H
#define KZ_FAVOUR_RANKING_H

#include "client/replay/favour/outcomes.h"

struct kz_ranking;

/* Counts what is usual in the whole ledger. LOG must outlive the ranking. */
struct kz_ranking *kz_ranking_create(const struct kz_change_log *log,
                                     const struct kz_outcomes *outcomes);
void kz_ranking_destroy(struct kz_ranking *ranking);

/* Gives FAVOUR the signs and the score of an entry of DIFFERENCE, if one scores higher than it.
 * Returns that entry, or NULL. DIFFERENCE must have a gain that is listed from the entry FROM. */
const struct kz_act *kz_ranking_assess(const struct kz_ranking *ranking,
                                       const struct kz_difference *difference, uint64_t from,
                                       struct kz_favour *favour);

/* Puts the highest score first. */
void kz_ranking_sort(struct kz_favour_list *list);

#endif
