/* SPDX-License-Identifier: Apache-2.0 */
/* The encoders and decoders for the CHANGE and CHANGED messages. */
#include "client/common/protocol/membership_messages.h"

#include "client/common/protocol/common_fields.h"
#include "statemachine/base/assert.h"

#include <assert.h>

static_assert(KZ_FRAME_HEADER_SIZE + 46 + 2 * KZ_ADDRESS_SIZE_MAX <= KZ_CHANGE_FRAME_SIZE_MAX,
              "the largest CHANGE fits");
static_assert(KZ_FRAME_HEADER_SIZE + 26 + KZ_CHANGE_MESSAGE_SIZE_MAX <= KZ_CHANGE_FRAME_SIZE_MAX,
              "the largest CHANGED fits");

static bool has_key(const struct kz_change *change)
{
    static const uint8_t none[KZ_PUBLIC_KEY_SIZE];
    return memcmp(change->key, none, KZ_PUBLIC_KEY_SIZE) != 0;
}

void kz_change_encode(struct kz_writer *writer, uint64_t tag, const struct kz_change *change)
{
    uint8_t *frame = kz_wire_begin_frame(writer);
    kz_write_u8(writer, change->what);
    kz_write_u8(writer, 0);
    kz_write_u16(writer, 0);
    kz_write_u64(writer, change->node);
    kz_write_bytes(writer, change->key, KZ_PUBLIC_KEY_SIZE);
    kz_wire_write_address(writer, change->peer);
    kz_wire_write_address(writer, change->client);
    kz_wire_seal_frame(writer, frame, KZ_MESSAGE_CHANGE, tag);
}

enum kz_status kz_change_decode(const struct kz_frame *frame, struct kz_change *out_change)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_CHANGE);
    struct kz_change change = {0};
    change.what = kz_wire_read_below(&reader, KZ_CHANGE_END);
    uint8_t zero = kz_read_u8(&reader);
    uint16_t zeros = kz_read_u16(&reader);
    change.node = kz_read_u64(&reader);
    kz_read_array(&reader, change.key, KZ_PUBLIC_KEY_SIZE);
    change.peer = kz_wire_read_address(&reader);
    change.client = kz_wire_read_address(&reader);
    if (!kz_reader_done(&reader)) return KZ_MALFORMED;
    if (change.what == 0 || zero != 0 || zeros != 0) return KZ_MALFORMED;
    if ((change.node == 0) != (change.what == KZ_CHANGE_CLOCK) || change.node > INT64_MAX)
        return KZ_MALFORMED;

    bool adds = change.what == KZ_CHANGE_ADD || change.what == KZ_CHANGE_FIND;
    bool has_addresses = adds || change.what == KZ_CHANGE_UPDATE;
    if (!adds && has_key(&change)) return KZ_MALFORMED;
    if ((change.peer.size > 0) != has_addresses || (change.client.size > 0) != has_addresses)
        return KZ_MALFORMED;
    *out_change = change;
    return KZ_OK;
}

void kz_changed_encode(struct kz_writer *writer, uint64_t tag, const struct kz_changed *changed)
{
    KZ_ASSERT(changed->message.size <= KZ_CHANGE_MESSAGE_SIZE_MAX);

    uint8_t *frame = kz_wire_begin_frame(writer);
    kz_write_u8(writer, changed->code);
    kz_write_u8(writer, changed->result);
    kz_write_u8(writer, changed->reason);
    kz_write_u8(writer, 0);
    kz_write_u32(writer, changed->retry_ms);
    kz_write_u64(writer, changed->index);
    kz_write_u64(writer, changed->leader);
    kz_write_u16(writer, changed->message.size);
    kz_write_bytes(writer, changed->message.bytes, changed->message.size);
    kz_wire_seal_frame(writer, frame, KZ_MESSAGE_CHANGED, tag);
}

enum kz_status kz_changed_decode(const struct kz_frame *frame, struct kz_changed *out_changed)
{
    struct kz_reader reader = kz_wire_open_frame(frame, KZ_MESSAGE_CHANGED);
    struct kz_changed changed = {0};
    changed.code = kz_wire_read_below(&reader, KZ_ANSWER_CODE_END);
    changed.result = kz_wire_read_below(&reader, KZ_RESULT_END);
    changed.reason = kz_wire_read_below(&reader, KZ_REASON_END);
    uint8_t zero = kz_read_u8(&reader);
    changed.retry_ms = kz_read_u32(&reader);
    changed.index = kz_read_u64(&reader);
    changed.leader = kz_read_u64(&reader);
    changed.message = kz_wire_read_text(&reader, kz_read_u16(&reader), KZ_CHANGE_MESSAGE_SIZE_MAX);
    if (!kz_reader_done(&reader) || zero != 0) return KZ_MALFORMED;
    if (changed.code == KZ_ANSWER_REPEATED || changed.code == KZ_ANSWER_MALFORMED)
        return KZ_MALFORMED;

    *out_changed = changed;
    return KZ_OK;
}
