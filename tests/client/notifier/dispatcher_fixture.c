/* SPDX-License-Identifier: Apache-2.0 */
/* Sets up the town and the channel for the dispatcher's tests. */
#include "tests/client/notifier/dispatcher_fixture.h"

#include "client/replay/history/wish_and_place_rows.h"

#include <stdlib.h>
#include <unistd.h>

static char directory[64];
uv_loop_t loop;
struct town town;
struct kz_change_index changes = {.file = -1};
struct kz_subscription_store *store;
struct kz_details_directory *details;
struct kz_dispatcher *dispatcher;
struct kz_subscription *address;
uint64_t family;
char accepted[16384];
struct kz_delivery answer;
unsigned attempts;
bool is_behind;
bool is_holding;
struct held_message held;

static const struct kz_machine *current_state(void *context, int64_t *out_now)
{
    (void)context;
    *out_now = town.time;
    return is_behind ? NULL : town.machine;
}

static void send_mail(void *context, const struct kz_notification_text *message,
                      kz_delivery_callback sent, void *data)
{
    size_t size = strlen(accepted);
    (void)context;
    attempts++;
    if (answer.result == KZ_DELIVERY_ACCEPTED)
        (void)snprintf(accepted + size, sizeof accepted - size, "%s\n%s", message->summary,
                       message->long_text);
    held.sent = sent;
    held.data = data;
    if (!is_holding) sent(data, &answer);
}

void apply(struct kz_entry entry)
{
    struct kz_steps steps = {.count = 0};
    uint32_t step_count = 0;

    assert_int_equal(town_apply(&town, entry), KZ_RESULT_OK);
    assert_true(kz_index_rows_read(&steps, town.machine, &entry, &step_count));
    assert_int_equal(kz_change_index_add(&changes, steps.items, steps.count, NULL), KZ_OK);
    for (uint32_t i = 0; i < step_count; i++)
        if (steps.items[i].application == family)
            address->overtaken |= kz_notified_add_step(&address->notified, &steps.items[i]);
    kz_steps_finish(&steps);
}

void apply_to_family(enum kz_entry_type type)
{
    struct kz_entry entry = town_entry(type);
    entry.application_only.application = family;
    apply(entry);
}

void pass_time(int days, int hour)
{
    town_set_hour(&town, days, hour);
    for (struct kz_entry entry; kz_machine_due(town.machine, town.time, &entry, 1) == 1;)
        apply(entry);
}

void call(int days)
{
    town_vacancy(&town, 1, 1);
    pass_time(days, 18);
    pass_time(days + 1, 7);
}

const char *run(void)
{
    for (int i = 0; i < 20; i++)
        (void)uv_run(&loop, UV_RUN_NOWAIT);
    return accepted;
}

const char *check(void)
{
    accepted[0] = '\0';
    kz_dispatcher_check(dispatcher, address);
    return run();
}

const char *wait_for_mail(void)
{
    while (accepted[0] == '\0')
        (void)uv_run(&loop, UV_RUN_ONCE);
    return run();
}

int set_up(void **state)
{
    (void)state;
    struct kz_error error;
    struct kz_entry version = town_entry(KZ_VERSION_ENTRY);
    struct kz_entry secret = town_entry(KZ_SECRET);
    struct kz_dispatcher_options options = {
        .loop = &loop,
        .changes = &changes,
        .senders = {[KZ_CHANNEL_MAIL] = {.send = send_mail, .in_flight_max = 4}},
        .portal = "https://kezek.example.kz",
        .current_state = current_state,
    };
    (void)snprintf(directory, sizeof directory, "/tmp/kezek-dispatcher-XXXXXX");
    if (mkdtemp(directory) == NULL ||
        kz_subscription_store_open(directory, &store, &error) != KZ_OK)
        return -1;
    options.store = store;
    options.directory = details = kz_directory_create();
    town = town_create();
    family = town_application(&town, KZ_GENERAL);
    (void)uv_loop_init(&loop);
    dispatcher = kz_dispatcher_create(&options);
    answer = (struct kz_delivery){.result = KZ_DELIVERY_ACCEPTED};
    is_behind = is_holding = false;
    attempts = 0;

    address = kz_subscription_store_add(store, family);
    address->channel = KZ_CHANNEL_MAIL;
    address->language = 2;
    address->is_confirmed = true;
    address->address = strdup("a@example.kz");
    version.version.rules = kz_rules_known();
    apply(version);
    struct kz_territory_fields territory;
    struct kz_entry policy = town_entry(KZ_POLICY);
    assert_true(kz_machine_territory(town.machine, 1, &territory, &policy.policy));
    policy.policy.protect_deadlines = KZ_SETTING_OFF; /* The tests skip days. */
    apply(policy);
    secret.secret = (struct kz_secret_fields){family, {1}};
    apply(secret);
    (void)kz_machine_secret(town.machine, family, address->code_hash);
    kz_dispatcher_mark_notified(dispatcher, address);
    return 0;
}

int tear_down(void **state)
{
    char path[96];
    (void)state;
    kz_dispatcher_close(dispatcher);
    (void)uv_run(&loop, UV_RUN_DEFAULT);
    kz_directory_destroy(details);
    kz_subscription_store_close(store);
    town_destroy(&town);
    kz_change_index_close(&changes);
    (void)snprintf(path, sizeof path, "%s/lock", directory);
    (void)unlink(path);
    (void)snprintf(path, sizeof path, "%s/addresses", directory);
    (void)unlink(path);
    return rmdir(directory) | uv_loop_close(&loop);
}
