/* SPDX-License-Identifier: Apache-2.0 */
/* Collects the lines for one socket, so that one system call sends them all. Lines can hold
 * identity numbers and addresses, so each is erased before its memory is freed. */
#ifndef KZ_IPC_LINE_OUTPUT_H
#define KZ_IPC_LINE_OUTPUT_H

#include <stdint.h>
#include <uv.h>

/* Initialize it with zeros. */
struct kz_line_output {
    uv_buf_t *lines;
    uint32_t count;
    uint32_t capacity;
};

/* Adds a copy of LINE, followed by a line feed. */
void kz_line_output_add(struct kz_line_output *output, const char *line);

/* Writes the lines to STREAM, and leaves OUTPUT empty. Returns false if STREAM is not writable. A
 * later failure is not reported, because reading from STREAM then fails too. */
bool kz_line_output_flush(struct kz_line_output *output, uv_stream_t *stream);

/* Discards the lines that were not flushed. */
void kz_line_output_finish(struct kz_line_output *output);

#endif
