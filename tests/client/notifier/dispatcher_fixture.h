/* SPDX-License-Identifier: Apache-2.0 */
/* A dispatcher with one family in a small town, and a channel whose answers the test controls. */
#ifndef KZ_TESTS_DISPATCHER_FIXTURE_H
#define KZ_TESTS_DISPATCHER_FIXTURE_H

#include "tests/statemachine/base/testing.h"

#include "client/services/notifier/dispatch/dispatcher.h"
#include "tests/statemachine/rules/town.h"

#define TEST(name) cmocka_unit_test_setup_teardown(name, set_up, tear_down)

struct held_message {
    kz_delivery_callback sent;
    void *data;
};

extern uv_loop_t loop;
extern struct town town;
extern struct kz_change_index changes;
extern struct kz_subscription_store *store;
extern struct kz_details_directory *details;
extern struct kz_dispatcher *dispatcher;
extern struct kz_subscription *address;
extern uint64_t family;
extern char accepted[16384]; /* The subjects and bodies of the accepted e-mails. */
extern struct kz_delivery answer;
extern unsigned attempts;
extern bool is_behind;
extern bool is_holding; /* The channel does not answer until the test calls `held.sent`. */
extern struct held_message held;

/* Applies ENTRY, and notes its steps as the change feed does. */
void apply(struct kz_entry entry);
void apply_to_family(enum kz_entry_type type);
void pass_time(int days, int hour);
/* Publishes a place on the evening of DAYS after Monday. The next morning calls the family. */
void call(int days);
const char *run(void);
/* Checks the subscription, and returns what the channel accepted. */
const char *check(void);
const char *wait_for_mail(void);

int set_up(void **state);
int tear_down(void **state);

#endif
