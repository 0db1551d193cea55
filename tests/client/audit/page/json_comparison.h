/* SPDX-License-Identifier: Apache-2.0 */
/* Compares the page's JSON parser with the real jansson. */
#ifndef KZ_TESTS_JSON_COMPARISON_H
#define KZ_TESTS_JSON_COMPARISON_H

#include <stddef.h>

/* Returns true if both refuse TEXT or both read the same value, as a cluster file and as a
 * catalogue. */
bool kz_json_parsers_agree(const char *text, size_t size);

#endif
