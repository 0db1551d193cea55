/* SPDX-License-Identifier: Apache-2.0 */
/* Appends one slice of rows to the text of a response in each turn. */
#include "client/services/gateway/api/call/list_reply.h"

#include "statemachine/base/infallible_allocation.h"

#include <string.h>

#define SLICE_SIZE 32768 /* A turn ends with the row that passes this many bytes. */

struct kz_list_writer {
    struct kz_call *call;
    struct kz_reply_list list;
    uint32_t written_count;
    char *text;
    size_t size;
    size_t capacity;
};

void kz_list_append_text(struct kz_list_writer *writer, const char *text, size_t size)
{
    if (writer->size + size >= writer->capacity) {
        writer->capacity = writer->size + writer->size / 4 + size + SLICE_SIZE;
        writer->text = kz_alloc_resize(writer->text, writer->capacity);
    }
    memcpy(writer->text + writer->size, text, size);
    writer->size += size;
    writer->text[writer->size] = '\0';
}

static int append(const char *text, size_t size, void *writer)
{
    kz_list_append_text(writer, text, size);
    return 0;
}

void kz_list_append_json(struct kz_list_writer *writer, json_t *json)
{
    int failed = json_dump_callback(json, append, writer, JSON_COMPACT);

    KZ_ASSERT(failed == 0);
    json_decref(json);
}

static void write_slice(void *data)
{
    struct kz_list_writer *writer = data;
    struct kz_call *call = writer->call;
    const struct kz_reply_list *list = &writer->list;
    size_t size_before = writer->size;
    size_t data_size = writer->written_count == 0 ? list->count * list->row_size : 0;

    while (writer->written_count < list->count && writer->size - size_before < SLICE_SIZE) {
        if (writer->written_count > 0) kz_list_append_text(writer, ",", 1);
        list->describe(writer, call, list->data, writer->written_count++);
    }
    if (writer->written_count == list->count) {
        kz_list_append_text(writer, "]}", 2);
        kz_reply_text(call, writer->text, writer->size);
    } else if (kz_exchange_reserve_memory(call->exchange, data_size + writer->size - size_before)) {
        kz_exchange_continue(call->exchange, write_slice, writer);
        return;
    } else {
        kz_reply_error(call, "busy",
                       "the responses to this address hold too much memory; request one at a time, "
                       "or use the parameter limit");
    }
    list->release(list->data);
    free(writer->text);
    free(writer);
}

void kz_reply_list(struct kz_call *call, json_t *head, struct kz_reply_list list)
{
    struct kz_list_writer *writer = kz_alloc_zeroed(sizeof *writer);

    *writer = (struct kz_list_writer){.call = call, .list = list};
    /* Members keep their order, so the text ends with the empty list, which is then reopened. */
    KZ_ASSERT(json_object_get(head, list.key) == NULL);
    (void)json_object_set_new(head, list.key, json_array());
    kz_list_append_json(writer, head);
    writer->size -= strlen("]}");
    write_slice(writer);
}
