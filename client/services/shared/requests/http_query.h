/* SPDX-License-Identifier: Apache-2.0 */
/* The method and the query parameters of an HTTP request. The notifier needs them for the requests
 * that the gateway forwards. */
#ifndef KZ_REQUESTS_HTTP_QUERY_H
#define KZ_REQUESTS_HTTP_QUERY_H

#include <stddef.h>
#include <stdint.h>

#define KZ_HTTP_QUERY_SIZE 8192 /* The functions below treat a value of this size as absent. */

enum kz_http_method { KZ_HTTP_GET, KZ_HTTP_HEAD, KZ_HTTP_POST, KZ_HTTP_OPTIONS, KZ_HTTP_OTHER };

/* Copies the value of the parameter NAME of QUERY to OUT as a NUL-terminated string, without
 * percent-decoding it. Returns false if the parameter is absent or needs more than CAPACITY
 * bytes. Of a repeated parameter, the first value counts. */
bool kz_http_query_field(const char *query, const char *name, char *out, size_t capacity);

/* Copies the parameter NAME of QUERY to OUT, decoding %XX and +. An absent parameter gives an empty
 * string. Returns false if the value is malformed, is not UTF-8, has a control character, or needs
 * more than CAPACITY bytes with its NUL. */
bool kz_http_query_text(const char *query, const char *name, char *out, size_t capacity);

/* Reads the parameter NAME of QUERY into VALUE, which is unchanged if the parameter is absent.
 * Returns false unless it is absent, or has only decimal digits and is between MIN and MAX. */
bool kz_http_query_number(const char *query, const char *name, int64_t min, int64_t max,
                          int64_t *value);

/* Reads a list of numbers from MIN to UINT32_MAX into OUT_NUMBERS. The parameter NAME may be
 * repeated, and each value may have several numbers that are separated by commas. Empty values and
 * duplicates are skipped. Returns false if a value is malformed, or if more than CAPACITY numbers
 * are given. */
bool kz_http_query_numbers(const char *query, const char *name, uint32_t min, uint32_t *out_numbers,
                           size_t capacity, size_t *out_count);

#endif
