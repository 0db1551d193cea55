/* SPDX-License-Identifier: Apache-2.0 */
/* Ranks favours by the signs that honest work seldom has. */
#ifndef KZ_FAVOUR_RANKING_H
#define KZ_FAVOUR_RANKING_H

#include "client/replay/favour/outcomes.h"

struct kz_ranking;

/* Counts the work of each author in LOG, which must outlive the ranking. */
struct kz_ranking *kz_ranking_create(const struct kz_change_log *log);
void kz_ranking_destroy(struct kz_ranking *ranking);

/* Returns one bit for each enum kz_favour_sign that DIFFERENCE shows. */
uint32_t kz_ranking_signs(const struct kz_ranking *ranking, const struct kz_difference *difference);

/* Computes the scores from the signs, and puts the highest first. */
void kz_ranking_sort(struct kz_favour_list *list);

#endif
