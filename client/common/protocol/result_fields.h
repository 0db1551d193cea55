/* SPDX-License-Identifier: Apache-2.0 */
/* What answers tell: the table of the fields of every thing. A node writes them from its structs, a
 * client reads them, libkezek brings them into its own structs, `kezek` shows them, and
 * docs/reference/protocol.md has them. So a new field is one line here.
 *
 * Version 1 of the messages has the fields that were there at first, one after the other. From
 * version 2 on a `u16` before each thing is the size of its fields. Who reads passes over what it
 * does not know, and fields that an older node does not have are zero. */
#ifndef KZ_PROTOCOL_RESULT_FIELDS_H
#define KZ_PROTOCOL_RESULT_FIELDS_H

#include "statemachine/record/schema.h"
#include "statemachine/record/state_views.h"

enum kz_item {
    KZ_ITEM_STATUS,
    KZ_ITEM_APPLICATION,
    KZ_ITEM_POSITION,
    KZ_ITEM_QUEUE,
    KZ_ITEM_BULLETIN,
    KZ_ITEM_PLACES,
    KZ_ITEM_REQUEST,
    KZ_ITEM_TERRITORY,
    KZ_ITEM_KINDERGARTEN,
    KZ_ITEM_ACTOR,
    KZ_ITEM_MEMBERS,
    KZ_ITEM_MEMBER,
    KZ_ITEM_END,
};

struct kz_item_field {
    struct kz_field field; /* its offset is in the node's struct; `since`: of the messages;
                              `optional`: zero means none, and of a word also 255 */
    uint16_t offset;       /* of the member in libkezek's struct (kezek.h) */
    uint16_t size;         /* of that member; 0: libkezek tells it in another way */
};

struct kz_item_table {
    const char *name;
    const struct kz_item_field *fields;
    uint8_t count;
    uint16_t size; /* of the node's struct */
};

extern const struct kz_item_table kz_items[KZ_ITEM_END];

/* ---- The node's structs that are no views of the rules ---- */

#define KZ_STATUS_HEALTH_SIZE_MAX 640

struct kz_status_view {
    uint64_t node;
    uint64_t leader;
    uint64_t term;
    uint64_t last_index;
    uint64_t commit_index;
    uint64_t applied_index;
    uint64_t used_bytes; /* of the ledger on this node's disk */
    uint64_t waiting;    /* applications waiting */
    uint8_t role;        /* 0 follower, 1 candidate, 2 leader, 3 starting, 4 halted */
    uint8_t digest[KZ_ID_SIZE];
    uint8_t cluster[KZ_ID_SIZE];
    bool ready;            /* the node and its cluster take writes */
    struct kz_text health; /* how it is, for people; empty from a node of version 1 */
};

struct kz_position_view {
    uint32_t position;
    uint8_t state; /* 255: no such application */
};

struct kz_request_view {
    uint64_t index;
    uint8_t result;
};

struct kz_member_view {
    struct kz_member member;
    bool connected; /* to the node that answers, both ways; that node itself is */
    uint64_t match; /* the entry up to which it has the leader's ledger; 0 unless the leader says */
    int64_t clock_ms;  /* what its clock shows (ms since 1970 UTC); 0: not known */
    bool synchronized; /* its clock, by the kernel's word */
    uint64_t trip_ms;  /* the round trip from the node that answers; 0: not known, or that node */
};

struct kz_members_view {
    uint64_t node;   /* who answers */
    uint64_t leader; /* 0: none known */
    uint64_t term;
    uint64_t last_index;
    uint8_t clock_trouble; /* enum kz_reason: why nothing can be stamped; 0: it can */
    uint8_t count;
    struct kz_member_view members[KZ_MEMBERS_MAX];
};

/* One thing of any kind, as a node has it. */
union kz_item_view {
    struct kz_status_view status;
    struct kz_application_view application;
    struct kz_position_view position;
    struct kz_queue_view queue;
    struct kz_bulletin_view bulletin;
    struct kz_places_view places;
    struct kz_request_view request;
    struct kz_territory_view territory;
    struct kz_kindergarten_fields kindergarten;
    struct kz_actor_fields actor;
    struct kz_member_view member;
};

/* Writes the thing that VIEW, the node's struct, has, for messages of VERSION. */
void kz_item_write(struct kz_writer *writer, enum kz_item item, uint32_t version, const void *view);

/* Reads one into the node's struct; texts point into what was read. The reader has failed when a
 * field can not be what is there. */
void kz_item_read(struct kz_reader *reader, enum kz_item item, uint32_t version, void *out_view);

/* The members are the whole content of an answer: who they are to each other, a count, and each. */
void kz_item_write_members(struct kz_writer *writer, uint32_t version,
                           const struct kz_members_view *view);
void kz_item_read_members(struct kz_reader *reader, uint32_t version,
                          struct kz_members_view *out_view);

/* Returns: how many bytes one thing takes at least, and at most: as long as names may be. */
size_t kz_item_size_min(enum kz_item item, uint32_t version);
size_t kz_item_size_max(enum kz_item item, uint32_t version);

#endif
