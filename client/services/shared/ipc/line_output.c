/* SPDX-License-Identifier: Apache-2.0 */
/* Keeps each line in its own buffer, and passes them all to one write request. */
#include "client/services/shared/ipc/line_output.h"

#include "statemachine/base/infallible_allocation.h"

#include <string.h>

struct line_write {
    uv_write_t request;
    struct kz_line_output output;
};

void kz_line_output_add(struct kz_line_output *output, const char *line)
{
    size_t size = strlen(line) + 1;
    char *copy = memcpy(kz_alloc_resize(NULL, size), line, size);

    copy[size - 1] = '\n';
    output->lines =
        kz_alloc_reserve(output->lines, output->count, &output->capacity, sizeof *output->lines);
    output->lines[output->count++] = (uv_buf_t){.base = copy, .len = size};
}

void kz_line_output_finish(struct kz_line_output *output)
{
    for (uint32_t i = 0; i < output->count; i++) {
        explicit_bzero(output->lines[i].base, output->lines[i].len);
        free(output->lines[i].base);
    }
    free(output->lines);
    *output = (struct kz_line_output){.count = 0};
}

static void on_written(uv_write_t *request, int status)
{
    struct line_write *write = request->data;

    (void)status;
    kz_line_output_finish(&write->output);
    free(write);
}

bool kz_line_output_flush(struct kz_line_output *output, uv_stream_t *stream)
{
    if (output->count == 0) return true;
    /* Most lines fit in the socket. A write request would cost a further system call. */
    int sent = uv_try_write(stream, output->lines, output->count);
    size_t skipped = sent > 0 ? (size_t)sent : 0;
    uint32_t first = 0;
    while (first < output->count && skipped >= output->lines[first].len)
        skipped -= output->lines[first++].len;
    if (first == output->count) {
        kz_line_output_finish(output);
        return true;
    }
    uv_buf_t *cut = &output->lines[first];
    cut->len -= skipped;
    memmove(cut->base, cut->base + skipped, cut->len);
    explicit_bzero(cut->base + cut->len, skipped);
    struct line_write *write = kz_alloc_zeroed(sizeof *write);

    write->request.data = write;
    write->output = *output;
    *output = (struct kz_line_output){.count = 0};
    int status = uv_write(&write->request, stream, cut, write->output.count - first, on_written);
    if (status != 0) on_written(&write->request, status);
    return status == 0;
}
