/* SPDX-License-Identifier: Apache-2.0 */
/* Builds response bodies from the state machine, in the schemas of openapi.json. These functions
 * perform no I/O; the time and all other inputs come from the caller.
 *
 * Each function that returns JSON returns a new value, or NULL if the requested object does not
 * exist.
 */
#ifndef KZ_VIEWS_VIEWS_H
#define KZ_VIEWS_VIEWS_H

#include "client/replay/explain/passed_over.h"
#include "client/services/shared/views/page.h"
#include "client/services/shared/views/view.h"

struct kz_catalogue;
struct kz_wishless_counts;

/* ---- Public data ---- */

/* Returns the days off of TERRITORY from today until the same day of the next year. */
json_t *kz_view_calendar(const struct kz_view *view, uint32_t territory);

json_t *kz_view_territory(const struct kz_view *view, uint32_t territory);
json_t *kz_view_kindergartens(const struct kz_view *view, uint32_t territory);
json_t *kz_view_queues(const struct kz_view *view, struct kz_wishless_counts *wishless,
                       uint32_t territory);

/* Returns PAGE of the waiting applications of QUEUE as allocated JSON text, or NULL if the
 * territory does not exist. The page's limit is at most KZ_PAGE_LIMIT_MAX. */
char *kz_view_order(const struct kz_view *view, struct kz_queue_id queue,
                    const struct kz_page_request *page, size_t *out_size);

/* A hypothetical change whose effect on a queue is to be previewed. Either a new application joins
 * `queue`, or an existing one moves within `queue` or into it. */
struct kz_joining {
    struct kz_queue_id queue;
    uint8_t category;
    /* The application date that the previewed application would have, in milliseconds since 1970
     * UTC. */
    int64_t time;
    /* The current state of the application that moves. Its `number` is 0 for a new application. */
    struct kz_application_view moving;
};

/* Previews what would happen if an application joined a queue or moved in it, as JOINING describes.
 * Returns a JSON object with the position that the application would get, and how many other
 * applications would move back, and how many forward. The cost is linear in the length of the
 * queue. */
json_t *kz_view_joining(const struct kz_view *view, const struct kz_joining *joining);

/* Returns the whole of QUEUE as allocated CSV text of OUT_SIZE bytes, or NULL for an unknown
 * territory. With a CATALOGUE, the text is localized for spreadsheets in that language. If
 * CATALOGUE is NULL, it is formatted for programs. */
char *kz_view_order_csv(const struct kz_view *view, struct kz_queue_id queue,
                        const struct kz_catalogue *catalogue, size_t *out_size);

json_t *kz_view_bulletins(const struct kz_view *view, uint32_t territory);

/* These functions return the two parts of kz_view_bulletins(): its last member `lists`, and the
 * others. The lists depend on the time only through the `next_morning` of LOCAL. */
json_t *kz_view_place_lists(const struct kz_view *view, const struct kz_local *local);
json_t *kz_view_bulletins_without_lists(const struct kz_view *view, const struct kz_local *local);

/* An application's position on an earlier date. */
struct kz_past_position {
    /* The date of `position`. It is 30 days ago or, for a newer application, the day on which it
     * joined the queue. */
    int32_t date;
    /* The application's queue position at the start of `date`, or 0 if it was not waiting then. For
     * an application that joined on `date`, it is the position at which it joined. */
    uint32_t position;
};

/* The facts about an application that the state machine does not keep. */
struct kz_view_history {
    struct kz_past_position past;
    /* The index of the last ledger entry that the nodes have signed in a checkpoint. It is 0 if no
     * signed checkpoint includes the application yet. */
    uint64_t proven;
    int64_t proven_time;
    struct kz_passed_over passed_over; /* Its index is 0 if the application was not passed over. */
    uint32_t changed_wishes[KZ_WISHES_MAX]; /* See changed_wishes.h. Unused elements are 0. */
    const char *population; /* The value of `family.population`, or NULL to omit that member. */
};

/* Returns true if families can store a list of preferred kindergartens (rule R31). This requires
 * version 4 of the queue rules or later. */
bool kz_view_has_wishes(const struct kz_view *view);

/* Returns true if version 5 of the rules is in effect, which records attendance and has transfers
 * and start dates. */
bool kz_view_has_attendance(const struct kz_view *view);

/* The buffer size for an application's JSON text, including the NUL. */
#define KZ_APPLICATION_TEXT_SIZE 2048

/* The audience for an application's details: the public, the head of a kindergarten that the child
 * is referred to, attends or moves to, its family, or the clerks. Each audience sees more than the
 * one before it. */
enum kz_audience { KZ_ANYBODY, KZ_ITS_HEAD, KZ_ITS_FAMILY, KZ_ITS_CLERK };

/* Writes the details of APPLICATION that AUDIENCE may see to OUT as NUL-terminated JSON, and
 * returns the length of the text. LOCAL describes the application's territory. This is the most
 * frequent response, so it is written directly, without building a tree of JSON values. */
size_t kz_view_application(const struct kz_view *view, const struct kz_local *local,
                           const struct kz_application_view *application,
                           const struct kz_view_history *history, enum kz_audience audience,
                           char out[static KZ_APPLICATION_TEXT_SIZE]);

/* ---- Data for staff ---- */

json_t *kz_view_own_kindergarten(const struct kz_view *view, const struct kz_change_index *changes,
                                 uint32_t kindergarten);

#endif
