/* SPDX-License-Identifier: Apache-2.0 */
/* The part of kz_check() that covers attendance, transfers and the graph of movers. */
#ifndef KZ_TESTS_CHECK_TRANSFERS_H
#define KZ_TESTS_CHECK_TRANSFERS_H

#include "statemachine/rules/machine.h"

/* Returns a description of the first invariant that is broken, or NULL if all of them hold. */
const char *kz_check_transfers(const struct kz_machine *machine);

#endif
