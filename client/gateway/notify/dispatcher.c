/* SPDX-License-Identifier: Apache-2.0 */
#include "client/gateway/notify/dispatcher.h"

#include "client/common/process/logger.h"
#include "statemachine/base/allocator.h"

#include <inttypes.h>
#include <stdlib.h>

#define TICK_MS      1000
#define TIDY_MS      3600000
#define DAY_MS       INT64_C(86400000)
#define UNANSWERED   (7 * DAY_MS) /* so long an address may stay unconfirmed */
#define FIRST_MS     1000         /* until something is tried again; then twice as long, … */
#define LONGEST_MS   3600000      /* … up to this */
#define ATTEMPTS_MAX 35           /* about a day */
#define AT_ONCE      1000         /* addresses looked at in one turn of the loop */

/* An address that is to be looked at, or told something. */
struct order {
    struct kz_dispatcher *teller;
    struct order *next;
    uint64_t address; /* its number: it may be erased meanwhile */
    uint8_t way;
    unsigned attempts;
    uint64_t due_ms;                /* of the loop's time: when it is tried again */
    enum kz_notification news;      /* that are under way */
    struct kz_notified_state known; /* after them */
};

struct orders {
    struct order *first;
    struct order **last;
};

struct kz_dispatcher {
    struct kz_dispatcher_options options;
    struct kz_catalogue *catalogues[3];
    uv_timer_t wake; /* runs when there may be something to send */
    uv_timer_t tick;
    struct orders ready[KZ_WAY_END];
    struct order *later; /* in no order */
    unsigned under_way[KZ_WAY_END];
    uint64_t tidied_ms;
    bool is_full; /* what came of a message could not be noted */
    bool is_stopping;
    unsigned open_timers;
    uint64_t told; /* since the last line in the journal, as the next two */
    uint64_t again;
    uint64_t failed;
};

/* ---- The queue ---- */

static void on_wake(uv_timer_t *timer);

static void wake(struct kz_dispatcher *teller)
{
    if (!teller->is_stopping && !uv_is_active((uv_handle_t *)&teller->wake))
        (void)uv_timer_start(&teller->wake, on_wake, 0, 0);
}

static void push(struct kz_dispatcher *teller, struct order *order)
{
    struct orders *orders = &teller->ready[order->way];

    order->next = NULL;
    *orders->last = order;
    orders->last = &order->next;
    wake(teller);
}

static struct order *pop(struct orders *orders)
{
    struct order *order = orders->first;

    if (order == NULL) return NULL;
    orders->first = order->next;
    if (orders->first == NULL) orders->last = &orders->first;
    return order;
}

void kz_dispatcher_look(struct kz_dispatcher *teller, struct kz_subscription *address)
{
    if (address->is_queued) return;
    struct order *order = kz_allocator_system.allocate(NULL, sizeof *order);
    *order = (struct order){.teller = teller, .address = address->number, .way = address->way};
    address->is_queued = true;
    push(teller, order);
}

void kz_dispatcher_notice(struct kz_dispatcher *teller, uint64_t application, int64_t time)
{
    struct kz_subscription *addresses[KZ_ADDRESSES_MAX];
    unsigned count = kz_subscription_store_list(teller->options.book, application, addresses);

    for (unsigned i = 0; i < count; i++) {
        if (time > addresses[i]->changed_at) addresses[i]->changed_at = time;
        kz_dispatcher_look(teller, addresses[i]);
    }
}

void kz_dispatcher_look_at_all(struct kz_dispatcher *teller)
{
    uint32_t cursor = 0;

    for (struct kz_subscription *address;
         (address = kz_subscription_store_next(teller->options.book, &cursor)) != NULL;)
        kz_dispatcher_look(teller, address);
}

/* ---- What is due ---- */

/* What is known about the application of an address. */
struct standing {
    struct kz_application_view application;
    struct kz_local local;
    int64_t now;
};

/* Returns: false when ADDRESS has no reason to be there any more. */
static bool read_standing(const struct kz_subscription *address, const struct kz_machine *machine,
                          int64_t now, struct standing *out)
{
    uint8_t code[KZ_ID_SIZE];
    const struct kz_view view = {.machine = machine, .now = now};

    out->now = now;
    return kz_machine_application(machine, address->application, &out->application) &&
           out->application.state != KZ_ENROLLED && out->application.state != KZ_WITHDRAWN &&
           kz_machine_secret(machine, address->application, code) &&
           memcmp(code, address->code, sizeof code) == 0 &&
           (address->is_confirmed || address->told_at == 0 ||
            now - address->told_at < UNANSWERED) &&
           kz_local_read(&view, out->application.queue.territory, &out->local);
}

static void note(struct kz_dispatcher *teller, const struct kz_subscription *address)
{
    struct kz_error error;

    if (kz_subscription_store_note(teller->options.book, address, &error) == KZ_OK) return;
    if (!teller->is_full) kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error.text);
    teller->is_full = true;
}

static bool is_equal(const struct kz_notified_state *a, const struct kz_notified_state *b)
{
    return a->turn == b->turn && a->last_day == b->last_day && a->year == b->year;
}

/* Finds what ADDRESS is to be told, and what it knows then. What is too old is passed over. */
static enum kz_notification find_due(struct kz_dispatcher *teller, struct kz_subscription *address,
                                     const struct standing *standing,
                                     struct kz_notified_state *out_known)
{
    struct kz_notified_state known = address->known;
    enum kz_notification news = KZ_NOTIFICATION_NONE;

    if (!address->is_confirmed) {
        bool is_asked =
            address->outcome == KZ_OUTCOME_TOLD || address->outcome == KZ_OUTCOME_FAILED;
        return is_asked ? KZ_NOTIFICATION_NONE : KZ_NOTIFICATION_CONFIRM;
    }
    for (;;) {
        news = kz_notification_find(&standing->application, &standing->local, &known, out_known);
        if (!kz_notification_age(news) || standing->now - address->changed_at < DAY_MS) break;
        known = *out_known;
        if (address->outcome == KZ_OUTCOME_TRYING) address->outcome = KZ_OUTCOME_FAILED;
    }
    if (news == KZ_NOTIFICATION_NONE && !is_equal(out_known, &address->known)) {
        address->known = *out_known;
        note(teller, address);
    }
    return news;
}

void kz_dispatcher_settle(struct kz_dispatcher *teller, struct kz_subscription *address)
{
    struct standing standing;
    struct kz_notified_state known;
    int64_t now = 0;
    const struct kz_machine *machine = teller->options.look(teller->options.context, &now);

    if (machine == NULL || !read_standing(address, machine, now, &standing)) return;
    while (kz_notification_find(&standing.application, &standing.local, &address->known, &known) !=
           KZ_NOTIFICATION_NONE)
        address->known = known;
}

/* ---- What came of it ---- */

static void finish(struct order *order, struct kz_subscription *address)
{
    address->is_queued = false;
    kz_dispatcher_look(order->teller, address); /* something may have happened meanwhile */
    free(order);
}

static void erase(struct kz_dispatcher *teller, struct kz_subscription *address)
{
    struct kz_error error;

    if (kz_subscription_store_erase(teller->options.book, address, &error) == KZ_OK) return;
    kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error.text);
    teller->is_full = true;
}

static void try_again(struct order *order)
{
    struct kz_dispatcher *teller = order->teller;
    uint64_t wait_ms = FIRST_MS;

    for (unsigned i = 1; i < order->attempts && wait_ms < LONGEST_MS; i++)
        wait_ms *= 2;
    order->due_ms = uv_now(teller->options.loop) + (wait_ms < LONGEST_MS ? wait_ms : LONGEST_MS);
    order->next = teller->later;
    teller->later = order;
    teller->again++;
}

static void on_sent(void *data, enum kz_answered answered)
{
    struct order *order = data;
    struct kz_dispatcher *teller = order->teller;
    struct kz_subscription *address =
        kz_subscription_store_find(teller->options.book, order->address);
    int64_t now = 0;

    teller->under_way[order->way]--;
    if (address == NULL) {
        free(order);
        return;
    }
    wake(teller);
    address->news = (uint8_t)order->news;
    if (answered == KZ_ANSWERED_LATER && ++order->attempts < ATTEMPTS_MAX) {
        address->outcome = KZ_OUTCOME_TRYING;
        try_again(order);
        return;
    }
    if (answered == KZ_ANSWERED_NEVER && order->way == KZ_WAY_PUSH) {
        free(order);
        erase(teller, address); /* the browser took its permission back */
        return;
    }
    (void)teller->options.look(teller->options.context, &now);
    address->outcome = answered == KZ_ANSWERED_YES ? KZ_OUTCOME_TOLD : KZ_OUTCOME_FAILED;
    address->told_at = now;
    if (order->news != KZ_NOTIFICATION_CONFIRM) address->known = order->known;
    note(teller, address);
    if (answered == KZ_ANSWERED_YES) {
        teller->told++;
    } else {
        teller->failed++;
    }
    finish(order, address);
}

/* Looks at the address of ORDER, and sends what is due. */
static void carry_out(struct order *order, const struct kz_machine *machine, int64_t now)
{
    struct kz_dispatcher *teller = order->teller;
    const struct kz_sender *sender = &teller->options.senders[order->way];
    struct kz_subscription *address =
        kz_subscription_store_find(teller->options.book, order->address);
    struct standing standing;
    static struct kz_notification_text letter;

    if (address == NULL) {
        free(order);
        return;
    }
    if (!read_standing(address, machine, now, &standing)) {
        free(order);
        erase(teller, address);
        return;
    }
    order->news = find_due(teller, address, &standing, &order->known);
    if (order->news == KZ_NOTIFICATION_NONE) {
        address->is_queued = false;
        free(order);
        return;
    }
    teller->under_way[order->way]++;
    if (sender->send == NULL) {
        on_sent(order, KZ_ANSWERED_LATER); /* the operator may switch it on again */
        return;
    }
    kz_notification_text_write(address, order->news, &standing.application,
                               teller->catalogues[address->language], teller->options.portal,
                               &letter);
    sender->send(sender->context, &letter, on_sent, order);
}

static void on_wake(uv_timer_t *timer)
{
    struct kz_dispatcher *teller = timer->data;
    int64_t now = 0;
    const struct kz_machine *machine = teller->options.look(teller->options.context, &now);
    unsigned looked = 0;

    if (machine == NULL || teller->is_full || teller->is_stopping) return; /* a tick tries again */
    for (unsigned way = 0; way < KZ_WAY_END; way++) {
        unsigned most =
            teller->options.senders[way].send == NULL ? AT_ONCE : teller->options.senders[way].most;
        while (teller->under_way[way] < most && teller->ready[way].first != NULL) {
            if (looked++ == AT_ONCE) {
                wake(teller);
                return;
            }
            carry_out(pop(&teller->ready[way]), machine, now);
        }
    }
}

/* ---- Every second ---- */

static void take_later(struct kz_dispatcher *teller)
{
    uint64_t now_ms = uv_now(teller->options.loop);

    for (struct order **place = &teller->later; *place != NULL;) {
        struct order *order = *place;
        if (order->due_ms > now_ms) {
            place = &order->next;
        } else {
            *place = order->next;
            push(teller, order);
        }
    }
}

static unsigned count_under_way(const struct kz_dispatcher *teller)
{
    unsigned count = 0;

    for (unsigned way = 0; way < KZ_WAY_END; way++)
        count += teller->under_way[way];
    return count;
}

static void tell_journal(struct kz_dispatcher *teller)
{
    bool is_quiet = teller->told + teller->again + teller->failed == 0;

    if (is_quiet || count_under_way(teller) > 0) return;
    kz_logger_write(KZ_LEVEL_INFO, "messages told=%" PRIu64 " again=%" PRIu64 " failed=%" PRIu64,
                    teller->told, teller->again, teller->failed);
    teller->told = teller->again = teller->failed = 0;
}

static void on_tick(uv_timer_t *timer)
{
    struct kz_dispatcher *teller = timer->data;
    uint64_t now_ms = uv_now(timer->loop);
    struct kz_error error;

    if (teller->is_full || now_ms - teller->tidied_ms > TIDY_MS) {
        teller->tidied_ms = now_ms;
        bool is_tidy = kz_subscription_store_tidy(teller->options.book, &error) == KZ_OK;
        if (!is_tidy && !teller->is_full)
            kz_logger_write(KZ_LEVEL_ERROR, "addresses_failed reason=%s", error.text);
        teller->is_full = !is_tidy;
    }
    take_later(teller);
    tell_journal(teller);
    wake(teller);
}

/* ---- The whole ---- */

struct kz_dispatcher *kz_dispatcher_create(const struct kz_dispatcher_options *options)
{
    static const char *const languages[] = {"kk", "ru", "en"};
    struct kz_dispatcher *teller = kz_allocator_system.allocate(NULL, sizeof *teller);

    teller->options = *options;
    teller->tidied_ms = uv_now(options->loop);
    for (unsigned i = 0; i < 3; i++)
        teller->catalogues[i] = kz_catalogue_open(languages[i]);
    for (unsigned way = 0; way < KZ_WAY_END; way++)
        teller->ready[way].last = &teller->ready[way].first;
    (void)uv_timer_init(options->loop, &teller->wake);
    (void)uv_timer_init(options->loop, &teller->tick);
    teller->wake.data = teller->tick.data = teller;
    (void)uv_timer_start(&teller->tick, on_tick, TICK_MS, TICK_MS);
    return teller;
}

static void on_closed(uv_handle_t *handle)
{
    struct kz_dispatcher *teller = handle->data;

    if (--teller->open_timers > 0) return;
    for (unsigned way = 0; way < KZ_WAY_END; way++)
        for (struct order *order; (order = pop(&teller->ready[way])) != NULL;)
            free(order);
    for (struct order *order; (order = teller->later) != NULL;) {
        teller->later = order->next;
        free(order);
    }
    for (unsigned i = 0; i < 3; i++)
        kz_catalogue_close(teller->catalogues[i]);
    free(teller);
}

bool kz_dispatcher_stop(struct kz_dispatcher *teller)
{
    teller->is_stopping = true;
    return count_under_way(teller) == 0;
}

void kz_dispatcher_close(struct kz_dispatcher *teller)
{
    teller->open_timers = 2;
    uv_close((uv_handle_t *)&teller->wake, on_closed);
    uv_close((uv_handle_t *)&teller->tick, on_closed);
}
