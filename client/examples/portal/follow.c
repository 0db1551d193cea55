/* SPDX-License-Identifier: Apache-2.0 */
/* Tells a family what happens to its application.
 *
 * 1. The present state comes from a query, because entries that do not name the application can
 *    change it. The watch says when to query, and what happened while the program was not running.
 * 2. The family is told before the progress is saved, so a crash can repeat news but not lose it.
 * 3. Of a transfer, the family learns only its own destination and last day. */
#include "family.h"

#include <stdio.h>
#include <string.h>
#include <time.h>

#define DAY_S            86400
#define POLL_INTERVAL_MS 5000

struct portal_watch {
    struct portal_family *family;
    bool has_caught_up;
    bool has_ended;
    uint64_t own_index; /* The index of the last entry that named the application. */
};

static bool is(const char *text, const char *expected)
{
    return strcmp(text, expected) == 0;
}

/* A real portal would send a message here, in the family's language. */
static void tell(const char *sentence)
{
    if (puts(sentence) == EOF || fflush(stdout) != 0) fail("follow", "cannot write the news");
}

/* ---- Entries ---- */

static void tell_event(struct portal_family *family, const struct kezek_command *entry)
{
    const char *type = entry->type;

    if (is(type, "grant")) {
        if (family->has_offer) tell("The earlier offer has ended without being used.");
        tell("Your child's turn came.");
    }
    if (is(type, "decline")) tell("The offered place was declined.");
    if (is(type, "revoke")) tell("We are sorry: the offered place was withdrawn.");
    if (is(type, "renew")) tell("The missed deadline no longer counts against your child.");
    if (entry->cancel) tell("The application was corrected, and any earlier offer has ended.");

    if (is(type, "grant") || is(type, "claim") || is(type, "transfer")) family->has_offer = true;
    if (is(type, "decline") || is(type, "revoke") || is(type, "rest") || is(type, "postpone") ||
        is(type, "reinstate") || is(type, "renew") || entry->cancel)
        family->has_offer = false;
}

static void on_entries(void *data, const struct kezek_entry *entries, uint32_t count)
{
    struct portal_watch *watch = data;
    struct portal_family *family = watch->family;
    uint64_t number = family->application;

    if (entries == NULL) {
        watch->has_ended = true;
        return;
    }
    if (count == 0) {
        watch->has_caught_up = true;
        return;
    }
    for (uint32_t i = 0; i < count; i++) {
        struct kezek_command entry = {.size = sizeof entry};
        /* Skip an entry that was refused, or whose format is newer than the library. */
        if (!is(entries[i].result, "ok") || kezek_entry_read(&entries[i], &entry, NULL) != KEZEK_OK)
            continue;
        if (entry.application != number && entry.partner != number &&
            entry.second_partner != number)
            continue;
        tell_event(family, &entry);
        watch->own_index = entries[i].index;
    }
    const struct kezek_entry *last = &entries[count - 1];
    if (last->size > sizeof family->entry_record) fail("watch", "an entry is too large");
    family->entry_index = last->index;
    family->entry_size = last->size;
    memcpy(family->entry_record, last->record, last->size);
}

static void start_watch(struct kezek_client *client, struct portal_watch *watch)
{
    const struct portal_family *family = watch->family;
    struct kezek_entry last = {
        .index = family->entry_index, .record = family->entry_record, .size = family->entry_size};
    struct kezek_error error;

    enum kezek_code code =
        last.index == 0 ? kezek_client_watch(client, family->application, on_entries, watch, &error)
                        : kezek_client_watch_after(client, &last, on_entries, watch, &error);
    if (code != KEZEK_OK) fail("watch", error.text);
}

/* Waits until the watch has handled entry INDEX. Returns false at once if the key may not watch,
 * because it is confined to one territory. */
static bool wait_for_entry(struct kezek_connection *connection, const struct portal_watch *watch,
                           uint64_t index)
{
    while (!watch->has_ended && (!watch->has_caught_up || watch->family->entry_index < index))
        kezek_connection_turn(connection, 1000);
    if (!watch->has_ended) return true;

    /* After KEZEK_OTHER_LEDGER, the application's number may belong to another child. */
    const struct kezek_watch_end *end = kezek_client_watch_end(kezek_connection_client(connection));
    if (end->code != KEZEK_REFUSED) fail("watch", end->text);
    return false;
}

/* ---- The state ---- */

static void describe(const struct kezek_application *child, char *out, size_t size)
{
    time_t last_day = (time_t)child->last_day * DAY_S;
    char date[16];

    (void)strftime(date, sizeof date, "%Y-%m-%d", gmtime(&last_day));
    if (is(child->state, "waiting")) {
        (void)snprintf(out, size, "Your child is number %u in the queue.", child->position);
    } else if (is(child->state, "called")) {
        (void)snprintf(out, size, "Please choose a kindergarten by %s.", date);
    } else if (is(child->state, "referred") || (child->destination != 0 && !child->confirmed)) {
        (void)snprintf(out, size,
                       "Kindergarten %u has a place for your child. Please bring the documents "
                       "by %s.",
                       child->destination != 0 ? child->destination : child->kindergarten, date);
    } else if (child->destination != 0) {
        (void)snprintf(out, size, "Your documents are accepted. Please wait for the transfer.");
    } else if (child->attends != 0) {
        (void)snprintf(out, size, "Your child is enrolled in kindergarten %u.", child->attends);
    } else {
        (void)snprintf(out, size, "Your application is %s.", child->state);
    }
}

/* Returns the reason why CHILD no longer has its offer, or NULL if that needs no explanation. */
static const char *explain_end_of_offer(const struct portal_family *family,
                                        const struct kezek_application *child, bool is_watching)
{
    if (child->attends != 0 && child->attends == family->attends)
        return "The transfer was cancelled, and your child keeps its place.";
    if (is(child->state, "enrolled") || is(child->state, "withdrawn")) return NULL;
    if (child->owed) return "We are sorry: the offered place was withdrawn.";
    /* A lapse has no entry of its own. Only a watch can rule out the other causes. */
    return is_watching ? "The offer has lapsed, because its last day has passed."
                       : "The offer has lapsed, or it was declined or withdrawn.";
}

static void tell_state(struct portal_family *family, const struct kezek_application *child,
                       bool is_watching)
{
    bool has_offer =
        is(child->state, "called") || is(child->state, "referred") || child->destination != 0;
    const char *reason = explain_end_of_offer(family, child, is_watching);
    char status[sizeof family->status] = "";

    if (family->has_offer && !has_offer && reason != NULL) tell(reason);
    describe(child, status, sizeof status);
    if (!is(status, family->status)) tell(status);
    memcpy(family->status, status, sizeof status);
    family->has_offer = has_offer;
    family->attends = child->attends;
}

static bool is_settled(const struct kezek_application *child)
{
    bool wants_to_move = child->attends != 0 && child->wishes[0] != 0;
    return is(child->state, "withdrawn") || (is(child->state, "enrolled") && !wants_to_move);
}

void follow(struct kezek_connection *connection, const char *path, struct portal_family *family)
{
    struct portal_watch watch = {.family = family};
    struct kezek_question question = {.what = KEZEK_ASK_APPLICATION, .number = family->application};

    start_watch(kezek_connection_client(connection), &watch);
    for (;;) {
        const struct kezek_answer *answer = ask(connection, question);
        if (answer->code != KEZEK_OK) fail("follow", answer->text);
        const struct kezek_application child = *answer->application;
        uint64_t applied = answer->applied;
        if (memcmp(child.child, family->child, sizeof child.child) != 0)
            fail(path, "the application's number belongs to another child, so this is another "
                       "cluster or a restored one; apply again with a new file");

        /* The answer and the entries must describe the same moment of the application. */
        bool is_watching = wait_for_entry(connection, &watch, applied);
        if (watch.own_index > applied) continue;

        tell_state(family, &child, is_watching);
        family_save(path, family);
        if (is_settled(&child)) break;
        if (!wait_for_entry(connection, &watch, applied + 1)) (void)poll(NULL, 0, POLL_INTERVAL_MS);
    }
    kezek_client_cancel(kezek_connection_client(connection), &watch);
}
