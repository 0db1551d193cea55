/* SPDX-License-Identifier: Apache-2.0 */
/* Computes what the subjects of a queue would be without the changes of a scope. */
#ifndef KZ_FAVOUR_UNDOING_H
#define KZ_FAVOUR_UNDOING_H

#include "client/replay/favour/distribution.h"

struct kz_undone_list {
    KZ_ARRAY(struct kz_undone) subjects; /* Grouped by owner. */
};

struct kz_change_list {
    KZ_ARRAY(struct kz_fact_change *) changes;
};

/* Sets the facts of UNDONE from its subject, scope and owner. Returns false if they are the real
 * ones. Appends the undone changes to OUT_LIST, unless that is NULL. */
bool kz_undoing_apply(const struct kz_change_log *log, struct kz_undone *undone,
                      struct kz_change_list *out_list);

/* Fills LIST with those SUBJECTS that SCOPE changes, and that concern the queue of DISTRIBUTION. */
void kz_undoing_collect(struct kz_undone_list *list, const struct kz_subject_list *subjects,
                        const struct kz_distribution *distribution, enum kz_scope scope);

#endif
