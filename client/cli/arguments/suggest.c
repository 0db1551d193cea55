/* SPDX-License-Identifier: Apache-2.0 */
/* Spelling suggestions for mistyped commands and options. */
#include "client/cli/cli.h"

#include <string.h>

#define NAME_SIZE_MAX 40

static unsigned minimum(unsigned a, unsigned b, unsigned c)
{
    unsigned smaller = a < b ? a : b;
    return smaller < c ? smaller : c;
}

/* Returns the Levenshtein distance between A and B, computed row by row. If either is too long,
 * returns a large distance. */
static unsigned distance(const char *a, const char *b)
{
    unsigned row[NAME_SIZE_MAX + 1];
    size_t width = strlen(b);
    if (width > NAME_SIZE_MAX || strlen(a) > NAME_SIZE_MAX) return NAME_SIZE_MAX;

    for (unsigned j = 0; j <= width; j++)
        row[j] = j;
    for (unsigned i = 1; a[i - 1] != '\0'; i++) {
        unsigned diagonal = row[0];
        row[0] = i;
        for (unsigned j = 1; j <= width; j++) {
            unsigned above = row[j];
            row[j] = minimum(above + 1, row[j - 1] + 1, diagonal + (a[i - 1] != b[j - 1]));
            diagonal = above;
        }
    }
    return row[width];
}

const char *kz_cli_suggest(const char *text, const char *const *names, int count)
{
    const char *nearest = "";
    unsigned shortest = (unsigned)strlen(text) / 2 + 1; /* At most half of TEXT may differ. */

    for (int i = 0; i < count; i++) {
        unsigned found = distance(text, names[i]);
        if (found < shortest) {
            shortest = found;
            nearest = names[i];
        }
    }
    return shortest == 0 ? "" : nearest;
}
