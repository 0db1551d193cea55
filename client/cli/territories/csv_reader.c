/* SPDX-License-Identifier: Apache-2.0 */
/* The CSV reader. A quotation mark is special only at the start of a cell. */
#include "client/cli/territories/csv_reader.h"

#include <string.h>

static const char *read_cell(struct kz_csv_reader *csv, char out[static KZ_CSV_CELL_SIZE])
{
    size_t size = 0;

    csv->next += strspn(csv->next, " ");
    bool is_quoted = *csv->next == '"';
    for (csv->next += is_quoted; *csv->next != '\0' && size < KZ_CSV_CELL_SIZE; csv->next++) {
        char byte = *csv->next;
        if (!is_quoted && (byte == csv->separator || byte == '\r' || byte == '\n')) break;
        if (is_quoted && byte == '"') {
            is_quoted = csv->next[1] == '"';
            if (!is_quoted) continue;
            csv->next++;
        }
        csv->lines_read += byte == '\n';
        out[size++] = byte;
    }
    if (is_quoted) return "a quotation mark is not closed within 1,023 bytes";
    if (size == KZ_CSV_CELL_SIZE) return "a cell has more than 1,023 bytes";
    while (size > 0 && out[size - 1] == ' ')
        size--;
    out[size] = '\0';
    return NULL;
}

const char *kz_csv_reader_next(struct kz_csv_reader *csv)
{
    csv->line = ++csv->lines_read;
    csv->count = 0;
    for (unsigned i = 0; i < KZ_CSV_COLUMNS_MAX; i++)
        csv->cells[i][0] = '\0';

    for (unsigned i = 0; i < KZ_CSV_COLUMNS_MAX; i++) {
        const char *problem = read_cell(csv, csv->cells[i]);
        if (problem != NULL) return problem;
        if (csv->cells[i][0] != '\0') csv->count = i + 1;
        if (*csv->next != csv->separator) {
            csv->next += *csv->next == '\r';
            csv->next += *csv->next == '\n';
            return NULL;
        }
        csv->next++;
    }
    return "the row has more than 64 cells";
}
