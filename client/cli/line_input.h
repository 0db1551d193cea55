/* SPDX-License-Identifier: Apache-2.0 */
/* A buffered line reader for files and pipes. Taking a line never blocks, so the caller can do
 * other work while it waits for input. */
#ifndef KZ_CLI_LINE_INPUT_H
#define KZ_CLI_LINE_INPUT_H

#include <stddef.h>

#define INPUT_SIZE (256 * 1024)

struct input {
    int file;
    bool ended; /* True after the end of the file or a read error. */
    int error;  /* The errno of a failed read, or 0. No more input follows a failure. */
    size_t start;
    size_t end;
    char bytes[INPUT_SIZE];
};

/* Takes the next line from the buffer, including its newline. The last line of the file needs no
 * newline. A line that is longer than KZ_LINE_INPUT_SIZE_MAX may be returned in parts, which the
 * parsers reject. OUT_TEXT is valid until the next call. Returns false if the buffer holds no
 * line. */
bool kz_input_take(struct input *input, const char **out_text, size_t *out_size);

/* Waits up to TIMEOUT_MS for input. Returns true if kz_input_read() would not block. */
bool kz_input_ready(const struct input *input, int timeout_ms);

/* Reads more input into the buffer. It blocks if none is available. */
void kz_input_read(struct input *input);

#endif
