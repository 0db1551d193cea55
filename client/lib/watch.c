/* SPDX-License-Identifier: Apache-2.0 */
/* The watch: every applied entry from an index on, across reconnections. A node is told which entry
 * is before the next one, so that the entries of two ledgers are never mixed. If that one is not
 * known yet, or the node knows version 1 alone, it is asked for too. It is not given to the
 * program, but remembered or compared here. */
#include "client/lib/client.h"

#include "log/merkle/hash.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#define ENTRIES_AT_ONCE 256
#define VERSION_OF_LAST 2 /* the first one in which a WATCH says what the watcher has */

static enum kezek_code begin(struct kezek_client *client, const struct watch *watch,
                             struct kezek_error *error)
{
    if (client == NULL || watch->callback == NULL) return kz_fail_null(error);
    if (client->watch.on) return kz_fail(error, KEZEK_USAGE, "the client watches already");
    if (watch->next_index == 0) return kz_fail(error, KEZEK_USAGE, "entries are numbered from 1");

    client->watch = *watch;
    client->watch.on = true;
    return KEZEK_OK;
}

enum kezek_code kezek_client_watch(struct kezek_client *client, uint64_t from,
                                   kezek_entries_callback callback, void *data,
                                   struct kezek_error *error)
{
    return begin(client, &(struct watch){.next_index = from, .callback = callback, .data = data},
                 error);
}

enum kezek_code kezek_client_watch_after(struct kezek_client *client,
                                         const struct kezek_entry *last,
                                         kezek_entries_callback callback, void *data,
                                         struct kezek_error *error)
{
    if (last == NULL || last->record == NULL) return kz_fail_null(error);
    if (last->index == 0) return kz_fail(error, KEZEK_USAGE, "entries are numbered from 1");

    struct watch watch = {
        .next_index = last->index + 1, .has_last = true, .callback = callback, .data = data};
    kz_hash_leaf(last->record, last->size, watch.last);
    return begin(client, &watch, error);
}

const struct kezek_watch_end *kezek_client_watch_end(const struct kezek_client *client)
{
    if (client == NULL || client->watch.on || client->watch.end.code == KEZEK_OK) return NULL;
    return &client->watch.end;
}

void kz_watch_send(struct kezek_client *client)
{
    struct watch *watch = &client->watch;
    if (!watch->on || watch->sent) return;

    uint8_t frame[SMALL_FRAME_SIZE];
    struct kz_writer writer = kz_writer_init(frame, sizeof frame);
    bool is_told = watch->has_last && client->welcome.version >= VERSION_OF_LAST;
    watch->tag = client->next_tag++;
    watch->asked = watch->next_index - (watch->next_index > 1 && !is_told);
    kz_watch_encode(&writer, watch->tag, watch->asked, is_told ? watch->last : NULL);
    watch->sent = kz_buffer_add(&client->output, frame, kz_writer_size(&writer));
}

/* ---- The end of a watch ---- */

static void end(struct kezek_client *client, const struct kezek_watch_end *why)
{
    struct watch *watch = &client->watch;
    watch->on = false;
    watch->end = *why;
    watch->callback(watch->data, NULL, 0);
    watch->end.other = NULL;
}

void kz_watch_refuse(struct kezek_client *client)
{
    const char *text = "the cluster does not let this key watch its entries";
    end(client, &(struct kezek_watch_end){.code = KEZEK_REFUSED, .text = text});
}

/* The nodes do not have the last entry: OTHER is in its place, or their ledger ends at LEDGER_END.
 * Another node may have it, so this one is left. */
static void end_apart(struct kezek_client *client, const struct kezek_entry *other,
                      uint64_t ledger_end)
{
    struct watch *watch = &client->watch;
    uint64_t index = watch->next_index - 1;
    if (other != NULL) {
        (void)snprintf(watch->text, sizeof watch->text,
                       "the nodes have another entry %" PRIu64 " than the one that came from them",
                       index);
    } else {
        (void)snprintf(watch->text, sizeof watch->text,
                       "the nodes' ledger ends at entry %" PRIu64 ", and entry %" PRIu64
                       " came from them before",
                       ledger_end, index);
    }
    kz_link_close(client, watch->text);
    const struct kezek_watch_end why = {.code = KEZEK_OTHER_LEDGER,
                                        .text = watch->text,
                                        .index = index,
                                        .other = other,
                                        .ledger_end = ledger_end};
    end(client, &why);
}

/* ---- Entries ---- */

/* Takes the next entry. Returns: false at the end, or when the rest is malformed. */
static bool read_entry(struct kz_entries_reader *reader, uint64_t index,
                       struct kezek_entry *out_entry)
{
    uint8_t result;
    uint16_t size;
    uint64_t term;
    const uint8_t *record = kz_entries_next(reader, &term, &result, &size);
    if (record == NULL) return false;
    *out_entry = (struct kezek_entry){
        .index = index,
        .term = term,
        .time = size < KZ_RECORD_HEADER_SIZE ? 0 : kz_record_time(record),
        .result = kz_enum_name(&kz_result_words, result),
        .record = record,
        .size = size,
    };
    return true;
}

/* Takes the entry before the next one. Returns: false when another one was there before, and the
 * watch has ended. */
static bool take_last(struct kezek_client *client, struct kz_entries_reader *reader)
{
    struct watch *watch = &client->watch;
    uint8_t hash[KZ_LEAF_HASH_SIZE];
    struct kezek_entry entry;
    if (!read_entry(reader, watch->next_index - 1, &entry)) return true;
    kz_hash_leaf(entry.record, entry.size, hash);
    if (watch->has_last && memcmp(hash, watch->last, sizeof hash) != 0) {
        end_apart(client, &entry, 0);
        return false;
    }
    memcpy(watch->last, hash, sizeof hash);
    watch->has_last = true;
    return true;
}

static void give(struct kezek_client *client, struct kz_entries_reader *reader)
{
    struct watch *watch = &client->watch;
    struct kezek_entry entries[ENTRIES_AT_ONCE];
    uint32_t count = 0;
    while (read_entry(reader, watch->next_index, &entries[count])) {
        watch->next_index++;
        if (++count < ENTRIES_AT_ONCE && reader->taken < reader->count) continue;
        watch->has_last = true;
        kz_hash_leaf(entries[count - 1].record, entries[count - 1].size, watch->last);
        watch->callback(watch->data, entries, count);
        count = 0;
    }
}

void kz_watch_on_entries(struct kezek_client *client, const struct kz_frame *frame)
{
    static const struct kezek_entry none;
    struct watch *watch = &client->watch;
    struct kz_entries_reader reader;
    if (!watch->on || kz_entries_decode(frame, &reader) != KZ_OK) {
        kz_link_close(client, "its entries are malformed, or nobody asked for them");
        return;
    }
    bool is_last = reader.first_index == watch->next_index - 1;
    if (reader.count == 0 && watch->has_last && reader.first_index < watch->asked) {
        end_apart(client, NULL, reader.first_index - 1);
    } else if (reader.first_index != watch->next_index && !is_last) {
        kz_link_close(client, "its entries are not the next ones");
    } else if (reader.count == 0) {
        watch->callback(watch->data, &none, 0);
    } else if (!is_last || take_last(client, &reader)) {
        give(client, &reader);
    }
}
