/* SPDX-License-Identifier: Apache-2.0 */
/* The bodies of answers, as openapi.json has them, made from the state machine. Pure: the time and
 * all else comes from the caller.
 *
 * Each function that returns JSON returns a new value, or NULL when what is asked about does not
 * exist. */
#ifndef KZ_VIEWS_VIEW_H
#define KZ_VIEWS_VIEW_H

#include "statemachine/rules/machine.h"

#include <jansson.h>

struct kz_catalogue;

/* What an answer is made from. */
struct kz_view {
    const struct kz_machine *machine;
    int64_t now; /* by the nodes' clock, milliseconds since 1970 UTC */
    const char *language;
    const json_t *contacts; /* the operator's file; NULL: none */
};

#define KZ_INSTANT_SIZE 40

/* ---- Times ---- */

/* Writes TIME as RFC 3339, "2026-11-24T10:12:03+05:00". Returns: OUT. */
char *kz_instant_write(int64_t time, int32_t utc_offset_minutes, char out[static KZ_INSTANT_SIZE]);

/* What a territory's time and settings are. */
struct kz_local {
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    int32_t date; /* today */
    int32_t minutes;
    int64_t next_evening; /* the next list */
    int64_t next_morning;
};

bool kz_local_read(const struct kz_view *view, uint32_t territory, struct kz_local *out_local);

/* Returns: when the local clock shows MINUTES of DATE. */
int64_t kz_local_time(const struct kz_local *local, int32_t date, int32_t minutes);

json_t *kz_json_instant(const struct kz_local *local, int64_t time);
json_t *kz_json_date(int32_t date); /* 0: null */

/* Returns: the text NAME of an object in the operator's file in the language asked for, or the one
 * text that it has for all; NULL without one. Borrowed. */
json_t *kz_contact_text(const struct kz_view *view, const json_t *object, const char *name);

/* ---- What anybody may see ---- */

json_t *kz_view_territory(const struct kz_view *view, uint32_t territory);
json_t *kz_view_territories(const struct kz_view *view);
json_t *kz_view_kindergartens(const struct kz_view *view, uint32_t territory);
json_t *kz_view_queues(const struct kz_view *view, uint32_t territory);

#define KZ_ORDER_PAGE 50

/* A page of a queue's order, from the position FIRST on. */
json_t *kz_view_order(const struct kz_view *view, struct kz_queue_id queue, uint32_t first);

/* An application that joins a queue, or moves. */
struct kz_joining {
    struct kz_queue_id queue;
    uint8_t category;
    int64_t time;                      /* when the family applied */
    struct kz_application_view moving; /* as it stands; number 0: a new one */
};

/* Where it would stand now, and how many others would move. O(the queue). */
json_t *kz_view_joining(const struct kz_view *view, const struct kz_joining *joining);

/* All of it as CSV: for people, as the spreadsheets of CATALOGUE's language open it; for programs
 * when that is NULL. Returns: malloc'ed text of OUT_SIZE bytes; NULL for an unknown territory. */
char *kz_view_order_csv(const struct kz_view *view, struct kz_queue_id queue,
                        const struct kz_catalogue *catalogue, size_t *out_size);

json_t *kz_view_bulletins(const struct kz_view *view, uint32_t territory);

/* Where a child stood. */
struct kz_past_position {
    int32_t date;      /* 30 days ago, or when the child joined since */
    uint32_t position; /* at its beginning, or after joining; 0: not waiting */
};

/* What the state does not know of an application. */
struct kz_view_history {
    struct kz_past_position past;
    uint64_t proven; /* the last entry that a checkpoint vouches for; 0: none since it joined */
    int64_t proven_time;
};

/* Returns: whether the nodes take wishes (R31): from version 4 of the rules on. */
bool kz_view_has_wishes(const struct kz_view *view);

#define KZ_APPLICATION_TEXT_SIZE 2048 /* of its JSON with a closing zero */

/* Who reads about an application. Each sees what those before it see, and more. */
enum kz_audience { KZ_ANYBODY, KZ_ITS_STAFF, KZ_ITS_FAMILY };

/* Writes an application and a closing zero, without a tree of JSON values: nothing is asked for as
 * often. It has what AUDIENCE may see; LOCAL is its territory's. Returns: the size without the
 * zero.
 */
size_t kz_view_application(const struct kz_view *view, const struct kz_local *local,
                           const struct kz_application_view *application,
                           const struct kz_view_history *history, enum kz_audience audience,
                           char out[static KZ_APPLICATION_TEXT_SIZE]);

/* ---- What staff may see ---- */

json_t *kz_view_own_kindergarten(const struct kz_view *view, uint32_t kindergarten);
json_t *kz_view_actor(const struct kz_actor_fields *actor);

/* All actors, or those of one territory that its administrator may change. */
json_t *kz_view_actors(const struct kz_view *view, uint32_t territory);

/* Returns: false when there is no such kindergarten. */
bool kz_find_kindergarten(const struct kz_machine *machine, uint32_t number,
                          struct kz_kindergarten_fields *out_kindergarten);

#endif
