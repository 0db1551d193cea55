/* SPDX-License-Identifier: Apache-2.0 */
/* A view of the mirror at one moment, and a territory's local time in it. */
#ifndef KZ_VIEWS_VIEW_H
#define KZ_VIEWS_VIEW_H

#include "statemachine/rules/machine.h"

#include <jansson.h>

struct kz_change_index;
struct kz_details_directory;
struct kz_mirror;

/* The inputs from which a response or a notification is built. */
struct kz_view {
    const struct kz_machine *machine;
    int64_t now;   /* The cluster's current time, in milliseconds since 1970 UTC. */
    int64_t as_of; /* It is `now`, or the last confirmation of an outdated mirror. */
    const char *language;
    struct kz_details_directory *directory; /* Only the views of public details use it. */
    /* The change index and the mirror's entries show how an application ended. */
    const struct kz_change_index *changes;
    const struct kz_mirror *mirror;
};

#define KZ_INSTANT_SIZE 40

/* Writes TIME to OUT in RFC 3339 format, such as "2026-11-24T10:12:03+05:00". Returns OUT. */
char *kz_instant_write(int64_t time, int32_t utc_offset_minutes, char out[static KZ_INSTANT_SIZE]);

/* A territory with its settings and its current local time. */
struct kz_local {
    struct kz_territory_fields territory;
    struct kz_policy_fields policy;
    int32_t date; /* Today's local date. */
    int32_t minutes;
    /* The time at which free places are next published, in milliseconds since 1970 UTC. Nothing is
     * published then if the territory is still halted. */
    int64_t next_evening;
    int64_t next_morning;
    /* When the entries that the mirror gets next are due. A time that has come means that the entry
     * is late. The two members above are always in the future, so they then skip that entry. */
    struct kz_hours due;
};

bool kz_local_read(const struct kz_view *view, uint32_t territory, struct kz_local *out_local);

/* Converts a local DATE and MINUTES after midnight to milliseconds since 1970 UTC. */
int64_t kz_local_time(const struct kz_local *local, int32_t date, int32_t minutes);

/* Returns when the places of a bulletin with LAST_DAY open to everybody. After an outage that day
 * may be long past, and they then wait for today's `morning`. */
int64_t kz_local_opening(const struct kz_local *local, int32_t last_day);

/* Returns the JSON text of the member `late`. */
const char *kz_local_late(const struct kz_local *local);

json_t *kz_json_instant(const struct kz_local *local, int64_t time);
json_t *kz_json_date(int32_t date); /* Returns DATE as a JSON string, or JSON null if DATE is 0. */

/* Returns true if application NUMBER has a lapse that can be undone today (R56). */
bool kz_view_find_lapse(const struct kz_view *view, uint64_t number,
                        struct kz_lapse_view *out_lapse);

#endif
