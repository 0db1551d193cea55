/* SPDX-License-Identifier: Apache-2.0 */
/* Computes how the positions in a queue would change if an application joined it or moved within
 * it. */
#include "client/services/gateway/views/views.h"
#include "statemachine/record/date.h"

/* A location in a queue: a group of waiting applications (usually a category), and a zero-based
 * rank within that group. */
struct location {
    unsigned set;
    uint32_t rank;
};

/* Returns how many applications in the group SET precede an application with the date TIME and the
 * ID NUMBER. Applications are ordered by date, and then by ID (rule R5). */
static uint32_t count_earlier(const struct kz_view *view, struct kz_queue_id queue,
                              const struct kz_calling *calling, unsigned set, int64_t time,
                              uint64_t number)
{
    uint32_t low = 0;
    uint32_t high = calling->waiting[set];

    while (low < high) {
        uint32_t middle = low + (high - low) / 2;
        uint32_t position = kz_calling_position(calling, set, middle);
        struct kz_application_view other = {.applied_at = time};
        uint64_t other_number = 0;
        (void)kz_machine_queue_order(view->machine, queue, position, &other_number, 1);
        (void)kz_machine_application(view->machine, other_number, &other);
        if (other.applied_at < time || (other.applied_at == time && other_number < number)) {
            low = middle + 1;
        } else {
            high = middle;
        }
    }
    return low;
}

/* Returns the queue position of an application other than the previewed one. That application is in
 * the group SET, where it has the zero-based rank OTHER if the previewed application is left out.
 * PREVIEWED is the location of the previewed application. */
static uint32_t position_of_other(const struct kz_calling *calling,
                                  const struct location *previewed, unsigned set, uint32_t other)
{
    bool is_after = previewed->set == set && other >= previewed->rank;
    return kz_calling_position(calling, set, is_after ? other + 1 : other);
}

/* Counts how a move of the previewed application from FROM to TO affects the other applications.
 * OUT_BACK is increased for each one that moves back, and OUT_FORWARD for each one that moves
 * forward. If the previewed application was not waiting in this queue before, `from->set` is
 * KZ_WAITING_SETS, which matches no group. */
static void count_moved(const struct kz_calling *before, const struct location *from,
                        const struct kz_calling *after, const struct location *to,
                        uint32_t *out_back, uint32_t *out_forward)
{
    for (unsigned set = 0; set < KZ_WAITING_SETS; set++) {
        uint32_t others = before->waiting[set] - (from->set == set ? 1 : 0);
        for (uint32_t other = 0; other < others; other++) {
            uint32_t old = position_of_other(before, from, set, other);
            uint32_t new = position_of_other(after, to, set, other);
            *out_back += new > old ? 1 : 0;
            *out_forward += new < old ? 1 : 0;
        }
    }
}

json_t *kz_view_joining(const struct kz_view *view, const struct kz_joining *joining)
{
    const struct kz_application_view *moving = &joining->moving;
    struct kz_queue_id queue = joining->queue;
    bool is_same_queue = moving->number != 0 && moving->queue.birth_year == queue.birth_year &&
                         moving->queue.kind == queue.kind;
    struct location from = {.set = KZ_WAITING_SETS};
    struct location to = {.set = kz_calling_set(is_same_queue && moving->owed, joining->category)};
    struct kz_calling before;
    struct kz_local local;
    uint32_t position = 1;
    uint32_t back = 0;
    uint32_t forward = 0;
    int32_t minutes = 0;
    char date[KZ_DATE_TEXT_SIZE];

    if (!kz_local_read(view, queue.territory, &local)) return NULL;
    if (kz_machine_calling(view->machine, queue, &before)) {
        struct kz_calling after = before;
        /* Applications with the same date are ordered by ID. A new application would get the
         * highest ID, so UINT64_MAX stands in for it. */
        uint64_t number = moving->number != 0 ? moving->number : UINT64_MAX;
        to.rank = count_earlier(view, queue, &before, to.set, joining->time, number);
        if (is_same_queue && moving->state == KZ_WAITING) {
            from.set = kz_calling_set(moving->owed, moving->category);
            from.rank =
                count_earlier(view, queue, &before, from.set, moving->applied_at, moving->number);
            after.waiting[from.set]--;
            /* If the application moves back within its own group, count_earlier() has counted the
             * application itself, at its old date. Exclude it from the new rank. */
            if (to.set == from.set && to.rank > from.rank) to.rank--;
        }
        after.waiting[to.set]++;
        position = kz_calling_position(&after, to.set, to.rank);
        count_moved(&before, &from, &after, &to, &back, &forward);
    }
    kz_date_format(kz_date_at(joining->time, local.territory.utc_offset_minutes, &minutes), date);
    return json_pack("{sI ss sI sI sI}", "index", (json_int_t)kz_machine_applied(view->machine),
                     "date", date, "position", (json_int_t)position, "back", (json_int_t)back,
                     "forward", (json_int_t)forward);
}
