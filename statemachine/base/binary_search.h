/* SPDX-License-Identifier: Apache-2.0 */
/* A binary search for a boundary in a sorted sequence. bsearch() only finds equal items. */
#ifndef KZ_BASE_BINARY_SEARCH_H
#define KZ_BASE_BINARY_SEARCH_H

#include <stdint.h>

/* Returns the least I below COUNT for which the expression IS_BEFORE is false, or COUNT if there is
 * none. IS_BEFORE must then be false for every greater I too. The macro declares I as a uint32_t,
 * and evaluates IS_BEFORE O(log COUNT) times. */
#define KZ_PARTITION_POINT(i, count, is_before)                           \
    __extension__({                                                       \
        uint32_t search_low = 0;                                          \
        for (uint32_t search_high = (count); search_low < search_high;) { \
            uint32_t i = search_low + (search_high - search_low) / 2;     \
            if (is_before)                                                \
                search_low = (i) + 1;                                     \
            else                                                          \
                search_high = (i);                                        \
        }                                                                 \
        search_low;                                                       \
    })

#endif
