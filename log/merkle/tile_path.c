/* SPDX-License-Identifier: Apache-2.0 */
/* Parses the paths of tiles. Only the canonical spelling of each path is accepted. */
#include "log/merkle/tile_path.h"

#include <string.h>

/* Parses a decimal number of exactly DIGITS digits or, if DIGITS is 0, of any length without
 * leading zeros. Returns a pointer to the text after it, or NULL if there is no such number or it
 * exceeds MAX. */
static const char *read_number(const char *text, const char *end, unsigned digits, uint32_t max,
                               uint32_t *out_number)
{
    const char *next = text;
    uint32_t number = 0;
    while (next != end && *next >= '0' && *next <= '9' && number <= max &&
           (digits == 0 || next < text + digits))
        number = 10 * number + (uint32_t)(*next++ - '0');
    if (next == text || number > max) return NULL;
    if (digits == 0 ? *text == '0' && next > text + 1 : next != text + digits) return NULL;
    *out_number = number;
    return next;
}

/* Parses a tile number in groups of three digits, such as "x001/x234/067". Returns a pointer to the
 * text after it, or NULL if it is malformed. */
static const char *read_tile_number(const char *text, const char *end, uint64_t *out_number)
{
    uint64_t number = 0;
    for (unsigned i = 0; i < 6; i++) { /* Six groups are enough for 10^18 tiles. */
        uint32_t group = 0;
        bool is_last = text == end || *text != 'x';
        text = read_number(is_last ? text : text + 1, end, 3, 999, &group);
        if (text == NULL || (i == 0 && !is_last && group == 0)) return NULL;
        number = 1000 * number + group;
        if (is_last) {
            *out_number = number;
            return text;
        }
        if (text == end || *text++ != '/') return NULL;
    }
    return NULL;
}

bool kz_tile_parse(const char *path, size_t size, struct kz_tile *out_tile)
{
    static const char entries[] = "entries/";
    const char *end = path + size;
    struct kz_tile tile = {.width = KZ_TILE_WIDTH};
    uint32_t level = 0;

    if (size >= sizeof entries - 1 && memcmp(path, entries, sizeof entries - 1) == 0) {
        tile.is_bundle = true;
        path += sizeof entries - 1;
    } else {
        path = read_number(path, end, 0, 63, &level);
        if (path == NULL || path == end || *path++ != '/') return false;
        tile.level = level;
    }
    path = read_tile_number(path, end, &tile.number);
    if (path == NULL) return false;
    if (path != end) {
        if (end - path < 4 || memcmp(path, ".p/", 3) != 0) return false;
        path = read_number(path + 3, end, 0, KZ_TILE_WIDTH - 1, &tile.width);
        if (path != end || tile.width == 0) return false;
    }
    *out_tile = tile;
    return true;
}
