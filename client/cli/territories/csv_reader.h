/* SPDX-License-Identifier: Apache-2.0 */
/* A reader of CSV text in memory (RFC 4180), with any separator and any kind of line ending. */
#ifndef KZ_CLI_TERRITORIES_CSV_READER_H
#define KZ_CLI_TERRITORIES_CSV_READER_H

#define KZ_CSV_COLUMNS_MAX 64
#define KZ_CSV_CELL_SIZE   1024

struct kz_csv_reader {
    const char *next; /* The unread text, which ends with a NUL. */
    char separator;
    unsigned lines_read;
    unsigned line;  /* The line on which the current row begins, counted from 1. */
    unsigned count; /* The number of cells in the current row, without empty ones at its end. */
    char cells[KZ_CSV_COLUMNS_MAX][KZ_CSV_CELL_SIZE];
};

/* Reads the next row. Its cells have no spaces around them, and the missing ones are empty. Returns
 * NULL, or a description of what is wrong with the row. */
const char *kz_csv_reader_next(struct kz_csv_reader *csv);

#endif
