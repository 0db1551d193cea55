/* SPDX-License-Identifier: Apache-2.0 */
/* Mutations that keep a line's syntax. Most of libFuzzer's own end in a 400 or 404 response. */
#include "tests/fuzz/router/harness.h"

#include <ctype.h>

#define VARIANT_COUNT 10

size_t LLVMFuzzerMutate(uint8_t *data, size_t size, size_t capacity);
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t capacity, unsigned seed);
size_t LLVMFuzzerCustomCrossOver(const uint8_t *first, size_t first_size, const uint8_t *second,
                                 size_t second_size, uint8_t *out, size_t capacity, unsigned seed);

static size_t draw(unsigned *seed, size_t count)
{
    return (size_t)rand_r(seed) % count;
}

static size_t draw_line(unsigned *seed, const uint8_t *data, size_t size)
{
    size_t start = draw(seed, size + 1);

    while (start > 0 && data[start - 1] != '\n')
        start--;
    return start;
}

/* Replaces a number in a path, a parameter of a query, or a scalar in JSON. */
static size_t replace_value(unsigned *seed, uint8_t *data, size_t size, size_t capacity)
{
    static const char *const values[] = {"-1",
                                         "2021",
                                         "2024",
                                         "2199",
                                         "65536",
                                         "2147483647",
                                         "4294967295",
                                         "4294967297",
                                         "9223372036854775807",
                                         "1.5",
                                         "null",
                                         "true",
                                         "false",
                                         "[]",
                                         "{}",
                                         "\"\"",
                                         "\"correctional\"",
                                         "\"2199-12-31\"",
                                         "\"2000-01-01\"",
                                         "\"әәәәәәәәәәәәәәәә\""};
    char number[4];
    size_t start = 1 + draw(seed, size);

    while (start < size && !(data[start - 1] == '/' && isdigit(data[start])) &&
           (strchr(":=[", data[start - 1]) == NULL || strchr("{[", data[start]) != NULL))
        start++;
    size_t end = start;
    while (end < size && strchr(",]}&/?|\n", data[end]) == NULL)
        end++;
    (void)snprintf(number, sizeof number, "%zu", draw(seed, 22));
    const char *value = draw(seed, 2) == 0 ? number : values[draw(seed, COUNT(values))];
    size_t value_end = start + strlen(value);
    if (value_end + size - end > capacity) return size;
    memmove(data + value_end, data + end, size - end);
    memcpy(data + start, value, value_end - start);
    return value_end + size - end;
}

static size_t mutate(uint8_t *data, size_t size, size_t capacity, unsigned seed)
{
    static const char callers[] = KEY_LETTERS "fFPX-";
    size_t line = draw_line(&seed, data, size);
    size_t kind = draw(&seed, 10);

    if (kind < 3 || line + SETTING_END >= size) return LLVMFuzzerMutate(data, size, capacity);
    if (kind < 6) return replace_value(&seed, data, size, capacity);
    if (kind == 6) {
        data[line] = (uint8_t)callers[draw(&seed, strlen(callers))];
    } else {
        size_t setting = draw(&seed, SETTING_END);
        data[line + 1 + setting] = (uint8_t)('0' + draw(&seed, 10));
    }
    return size;
}

/* Starting a gateway costs more than a request, so half of the mutations insert several variants of
 * a line before that line. */
size_t LLVMFuzzerCustomMutator(uint8_t *data, size_t size, size_t capacity, unsigned seed)
{
    uint8_t variant[1024];
    size_t start = draw_line(&seed, data, size);
    const uint8_t *end = memchr(data + start, '\n', size - start);
    size_t line_size = end == NULL ? 0 : (size_t)(end - data) - start;

    if (draw(&seed, 2) == 0 || line_size == 0 || line_size >= sizeof variant)
        return mutate(data, size, capacity, seed);
    for (unsigned i = 0; i < VARIANT_COUNT; i++) {
        memcpy(variant, data + start, line_size);
        size_t added = mutate(variant, line_size, sizeof variant - 1, (unsigned)rand_r(&seed));
        variant[added++] = '\n';
        if (size + added > capacity) break;
        memmove(data + start + added, data + start, size - start);
        memcpy(data + start, variant, added);
        start += added;
        size += added;
    }
    return size;
}

/* Joins the first lines of one input and the last lines of another. */
size_t LLVMFuzzerCustomCrossOver(const uint8_t *first, size_t first_size, const uint8_t *second,
                                 size_t second_size, uint8_t *out, size_t capacity, unsigned seed)
{
    size_t head_size = draw_line(&seed, first, first_size);
    size_t tail_size = second_size - draw_line(&seed, second, second_size);

    if (head_size + tail_size > capacity) return 0;
    memcpy(out, first, head_size);
    memcpy(out + head_size, second + second_size - tail_size, tail_size);
    return head_size + tail_size;
}
