/* SPDX-License-Identifier: Apache-2.0 */
/* Recognizes one typing error in a folded word. */
#ifndef KZ_DETAILS_SEARCH_TYPO_H
#define KZ_DETAILS_SEARCH_TYPO_H

#include "client/services/gateway/details/search_text.h"

/* The typing errors that a search corrects, beginning with the most likely one. */
enum kz_typo { KZ_TYPO_NONE, KZ_TYPO_OMISSION, KZ_TYPO_OTHER, KZ_TYPO_UNRELATED };

/* Returns the single error that turns the folded word MEANT into TYPED: an omitted, added or
 * replaced letter, or two exchanged neighbours. Digits and very short words are not corrected. */
enum kz_typo kz_search_typo(struct kz_search_span typed, struct kz_search_span meant);

#endif
