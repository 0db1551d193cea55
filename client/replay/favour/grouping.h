/* SPDX-License-Identifier: Apache-2.0 */
/* Joins the differences that name a common entry or gain into favours. */
#ifndef KZ_FAVOUR_GROUPING_H
#define KZ_FAVOUR_GROUPING_H

#include "client/replay/favour/outcomes.h"

/* Fills OUT_LIST, which must be empty, with the ranked favours that OPTIONS selects. */
void kz_grouping_build(const struct kz_change_log *log, struct kz_outcomes *outcomes,
                       const struct kz_favour_options *options, struct kz_favour_list *out_list);
void kz_grouping_finish(struct kz_favour_list *list);

/* Returns the number of gains in LIST. One that is in two favours counts once. */
uint32_t kz_grouping_count_places(const struct kz_favour_list *list);

#endif
