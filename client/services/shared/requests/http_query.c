/* SPDX-License-Identifier: Apache-2.0 */
/* Finds and decodes the parameters of a query. */
#include "client/services/shared/requests/http_query.h"

#include "statemachine/base/hex.h"
#include "statemachine/base/utf8.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

bool kz_http_query_field(const char *query, const char *name, char *out, size_t capacity)
{
    size_t name_size = strlen(name);
    const char *field = query;

    while (*field != '\0') {
        size_t size = strcspn(field, "&");
        if (size > name_size && field[name_size] == '=' && memcmp(field, name, name_size) == 0) {
            size_t value_size = size - name_size - 1;
            if (value_size >= capacity) return false;
            memcpy(out, field + name_size + 1, value_size);
            out[value_size] = '\0';
            return true;
        }
        field += size + (field[size] == '&');
    }
    return false;
}

bool kz_http_query_text(const char *query, const char *name, char *out, size_t capacity)
{
    char text[KZ_HTTP_QUERY_SIZE] = "";
    size_t size = 0;

    (void)kz_http_query_field(query, name, text, sizeof text);
    for (const char *next = text; *next != '\0'; next++) {
        uint8_t byte = *next == '+' ? ' ' : (uint8_t)*next;
        if (*next == '%') {
            if (next[1] == '\0' || !kz_hex_read((char[]){next[1], next[2], '\0'}, &byte, 1))
                return false;
            next += 2;
        }
        text[size++] = (char)byte;
    }
    if (size >= capacity || !kz_utf8_is_printable(text, size)) return false;
    memcpy(out, text, size);
    out[size] = '\0';
    return true;
}

bool kz_http_query_number(const char *query, const char *name, int64_t min, int64_t max,
                          int64_t *value)
{
    char text[KZ_HTTP_QUERY_SIZE];

    if (!kz_http_query_field(query, name, text, sizeof text)) return true;
    if (text[0] == '\0' || text[strspn(text, "0123456789")] != '\0') return false;
    errno = 0;
    long long number = strtoll(text, NULL, 10);
    if (errno != 0 || number < min || number > max) return false;
    *value = number;
    return true;
}

static bool contains(const uint32_t *numbers, size_t count, uint64_t number)
{
    for (size_t i = 0; i < count; i++)
        if (numbers[i] == number) return true;
    return false;
}

bool kz_http_query_numbers(const char *query, const char *name, uint32_t min, uint32_t *out_numbers,
                           size_t capacity, size_t *out_count)
{
    char text[KZ_HTTP_QUERY_SIZE];
    size_t name_size = strlen(name);
    size_t given_count = 0;
    size_t count = 0;

    for (const char *field = query; *field != '\0'; field += strcspn(field, "&")) {
        field += *field == '&';
        if (strncmp(field, name, name_size) != 0 || field[name_size] != '=') continue;
        if (!kz_http_query_text(field, name, text, sizeof text)) return false;
        for (char *next = text; *next != '\0';) {
            if (next != text && *next++ != ',') return false;
            if (*next < '0' || *next > '9' || given_count++ == capacity) return false;
            uint64_t number = strtoull(next, &next, 10);
            if (number < min || number > UINT32_MAX) return false;
            if (!contains(out_numbers, count, number)) out_numbers[count++] = (uint32_t)number;
        }
    }
    *out_count = count;
    return true;
}
