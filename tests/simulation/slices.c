/* SPDX-License-Identifier: Apache-2.0 */
/* Intercepts the core's calls of kz_waiting_continue(). */
#include "tests/simulation/slices.h"

#include "statemachine/positions/waiting_list_copy.h"
#include "tests/simulation/reach.h"

/* This is the product's kz_waiting_continue(), which CMakeLists.txt renames. */
bool kz_waiting_continue_real(struct kz_waiting_copier *copier, uint64_t position_count,
                              struct kz_waiting_copy *out_copy);

static bool is_shrunk; /* Each run has a process of its own. */

void kz_slices_shrink(void)
{
    is_shrunk = true;
}

bool kz_waiting_continue(struct kz_waiting_copier *copier, uint64_t position_count,
                         struct kz_waiting_copy *out_copy)
{
    bool has_more = kz_waiting_continue_real(copier, is_shrunk ? 1 : position_count, out_copy);
    if (has_more) kz_reach_count(KZ_REACH_LATER_SLICES);
    return has_more;
}
