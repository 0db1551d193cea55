/* SPDX-License-Identifier: Apache-2.0 */
/* A blocking reader that returns the lines of a file one at a time, using a fixed-size buffer. */
#ifndef KZ_AUDIT_LINE_READER_H
#define KZ_AUDIT_LINE_READER_H

#include "statemachine/base/status.h"

#include <stddef.h>

struct kz_line_reader;

/* Opens the file at PATH. Errors: KZ_NOT_FOUND, KZ_IO, KZ_NO_MEMORY. */
enum kz_status kz_line_reader_open(const char *path, struct kz_line_reader **out_reader,
                                   struct kz_error *error);
void kz_line_reader_close(struct kz_line_reader *reader); /* Accepts NULL. */

/* Returns the next line, including its newline, which the last line may lack. The text is valid
 * until the next call.
 *
 * Errors:
 * - KZ_NOT_FOUND at the end of the file.
 * - KZ_TOO_LARGE if the line is longer than KZ_LINE_INPUT_SIZE_MAX.
 * - KZ_IO if a read fails.
 */
enum kz_status kz_line_reader_next(struct kz_line_reader *reader, const char **out_text,
                                   size_t *out_size, struct kz_error *error);

#endif
