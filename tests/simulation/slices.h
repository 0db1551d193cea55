/* SPDX-License-Identifier: Apache-2.0 */
/* Small slices for the copy of the positions that a checkpoint needs. A real slice holds thousands
 * of positions, which is more than a simulated town has. */
#ifndef KZ_TEST_SLICES_H
#define KZ_TEST_SLICES_H

/* From now on, each slice on each node copies a single queue. */
void kz_slices_shrink(void);

#endif
