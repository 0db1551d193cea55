/* SPDX-License-Identifier: Apache-2.0 */
/* Commands under construction: values from text, request ids, records. */
#include "client/lib/client.h"
#include "tests/client/lib/scripted.h"

#include <sys/wait.h>
#include <unistd.h>

#define SIZE sizeof(struct kezek_command)

/* Writes the record of COMMAND. Returns: its size; 0 when it is wrong. */
static size_t record_of(const struct kezek_command *command, uint8_t out[static KZ_RECORD_SIZE_MAX],
                        struct kezek_error *error)
{
    struct kezek_command copy = *command;
    struct kz_entry entry;
    if (kz_command_entry(&copy, &entry, error) != KEZEK_OK) return 0;
    return kz_record_encode(&entry, out, KZ_RECORD_SIZE_MAX);
}

/* Returns: what is wrong with COMMAND; "" for nothing. */
static const char *trouble_of(const struct kezek_command *command)
{
    static struct kezek_error error;
    uint8_t record[KZ_RECORD_SIZE_MAX];

    error = (struct kezek_error){.text = ""};
    size_t size = record_of(command, record, &error);
    assert_int_equal(size == 0, error.text[0] != '\0');
    assert_int_equal(error.code, size == 0 ? KEZEK_USAGE : KEZEK_OK);
    return error.text;
}

static void only_types_that_clients_write_can_be_submitted(void **state)
{
    static const char *const wrong[] = {"publish", "morning", "grant",   "membership",
                                        "barrier", "digest",  "version", "",
                                        "Claim",   "claims",  "transfer"};
    (void)state;
    for (unsigned i = 0; i < COUNT_OF(wrong); i++) {
        const struct kezek_command command = {sizeof command, .type = wrong[i], .application = 1};
        assert_non_null(strstr(trouble_of(&command), wrong[i]));
    }
    for (uint8_t type = KZ_TERRITORY; type <= KZ_ENROL; type++) {
        struct kezek_command command = {sizeof command,
                                        .type = kz_enum_name(&kz_entry_type_names, type)};
        assert_non_null(strstr(trouble_of(&command), "missing: "));
    }
}

static void a_value_outside_its_range_is_told_with_its_field(void **state)
{
    static const struct {
        const char *type, *name, *value, *text; /* NULL: a good value */
    } cases[] = {
        {"application", "birth_year", "2000", NULL},
        {"application", "birth_year", "2199", NULL},
        {"application", "birth_year", "1999",
         "birth_year: must be a whole number from 2000 to 2199, not \"1999\""},
        {"application", "birth_year", "2200",
         "birth_year: must be a whole number from 2000 to 2199, not \"2200\""},
        {"application", "birth_year", "67536",
         "birth_year: must be a whole number from 2000 to 2199, not \"67536\""},
        {"application", "kind", "special",
         "kind: must be one of ordinary, correctional, not \"special\""},
        {"application", "kind", "\xd0\xberdinary",
         "kind: must be one of ordinary, correctional, not \"\xd0\xberdinary\"; \"\xd0\xbe\" is a "
         "letter "
         "of another alphabet"},
        {"application", "kind", "\xff", "kind: must be one of ordinary, correctional, not \"?\""},
        {"application", "child", "ab", "child: must be 32 hex digits, not \"ab\""},
        {"application", "applied_at", "-1", "applied_at: must be a whole number, not \"-1\""},
        {"kindergarten", "kindergarten", "4294967295", NULL},
        {"kindergarten", "kindergarten", "0",
         "kindergarten: must be a whole number from 1 to 4294967295, not \"0\""},
        {"kindergarten", "kindergarten", "-1",
         "kindergarten: must be a whole number from 1 to 4294967295, not \"-1\""},
        {"kindergarten", "kindergarten", "7x",
         "kindergarten: must be a whole number from 1 to 4294967295, not \"7x\""},
        {"kindergarten", "kindergarten", "",
         "kindergarten: must be a whole number from 1 to 4294967295, not \"\""},
        {"kindergarten", "name", "Балапан", NULL},
        {"kindergarten", "name", "",
         "name: must be a text of 1 to 120 bytes of UTF-8 (about 60 Cyrillic letters), not \"\""},
        {"kindergarten", "name", "\xff",
         "name: must be a text of 1 to 120 bytes of UTF-8 (about 60 Cyrillic letters), not "
         "\"?\""},
        {"kindergarten", "open", "false", NULL},
        {"kindergarten", "open", "yes", "open: must be true or false, not \"yes\""},
        {"territory", "utc_offset_minutes", "-840", NULL},
        {"territory", "utc_offset_minutes", "-841",
         "utc_offset_minutes: must be a whole number from -840 to 840, not \"-841\""},
        {"policy", "evening", "24:00",
         "evening: must be a time of day from 00:00 to 23:59, not \"24:00\""},
        {"calendar", "date", "2199-12-31", NULL},
        {"calendar", "date", "2200-01-01",
         "date: must be a valid date from 2000-01-01 to 2199-12-31, not \"2200-01-01\""},
        {"actor", "territory", "0", NULL},
        {"actor", "territory", "x",
         "territory: must be a whole number from 0 to 4294967295, not \"x\""},
        {"ready", "application", "99999999999999999999",
         "application: must be a whole number, not \"99999999999999999999\""},
        {"claim", "territory", "1", "an entry of type \"claim\" has no field \"territory\""},
    };
    (void)state;
    for (unsigned i = 0; i < COUNT_OF(cases); i++) {
        struct kezek_error error = {.text = ""};
        struct kezek_command command = {sizeof command, .type = cases[i].type};
        enum kezek_code code = kezek_command_set(&command, cases[i].name, cases[i].value, &error);
        assert_string_equal(error.text, cases[i].text == NULL ? "" : cases[i].text);
        assert_int_equal(code, cases[i].text == NULL ? KEZEK_OK : KEZEK_USAGE);
    }
}

static void all_that_is_missing_or_wrong_is_named_at_once(void **state)
{
    static const struct {
        struct kezek_command command;
        const char *text;
    } cases[] = {
        {{SIZE, .type = "claim", .application = 1}, "missing: kindergarten"},
        {{SIZE, .type = "application", .territory = 1, .birth_year = 1999},
         "missing: kind, category, child; birth_year: a whole number from 2000 to 2199"},
        {{SIZE, .type = "policy"},
         "missing: territory, evening, morning, first_priority, general, access_days, access_unit, "
         "referral_days, stop_list_days, unused_limit, register_closed"},
        {{SIZE, .type = "vacancy", .kindergarten = 1, .birth_year = 1999, .kind = "ordinry",
          .places = -1},
         "birth_year: a whole number from 2000 to 2199, kind: one of ordinary, correctional, "
         "places: a whole number from 1 to 1000"},
        {{SIZE, .type = "ready", .application = 1, .kindergarten = 2, .kind = "ordinary"},
         "an entry of type \"ready\" has no kindergarten, kind"},
        {{SIZE, .type = "ready", .application = UINT64_MAX}, "application: a whole number"},
        {{SIZE, .type = "actor", .number = 1, .role = "clerk", .kindergarten = 2},
         "kindergarten: this field is allowed only with the role kindergarten"},
        {{SIZE, .type = "actor", .number = 1, .role = "kindergarten"},
         "kindergarten: the role kindergarten requires a kindergarten number"},
        {{SIZE, .type = "actor", .number = 1, .role = "none"}, ""},
        {{SIZE, .type = "vacancy", .kindergarten = 1, .birth_year = 2020, .kind = "ordinary",
          .places = 2},
         ""},
    };
    (void)state;
    for (unsigned i = 0; i < COUNT_OF(cases); i++)
        assert_string_equal(trouble_of(&cases[i].command), cases[i].text);
}

/* A program that forgets `open` would close the kindergarten and take its places back. */
static void what_is_false_or_zero_must_be_said(void **state)
{
    struct kezek_command command = {SIZE, .type = "kindergarten", .kindergarten = 5, .territory = 1,
                                    .name = "Балапан"};
    (void)state;
    assert_string_equal(trouble_of(&command), "missing: open");
    assert_int_equal(kezek_command_set(&command, "open", "false", NULL), KEZEK_OK);
    assert_string_equal(trouble_of(&command), "");
}

static void the_record_has_what_was_set(void **state)
{
    const uint8_t request[16] = {0xab, 0xcd};
    char name[] = "Балапан";
    uint8_t record[KZ_RECORD_SIZE_MAX];
    struct kz_entry entry;
    struct kezek_command command = {SIZE, .type = "kindergarten", .actor = 4};
    (void)state;
    memcpy(command.request, request, sizeof request);
    assert_int_equal(kezek_command_set(&command, "kindergarten", "6", NULL), KEZEK_OK);
    assert_int_equal(kezek_command_set(&command, "territory", "7", NULL), KEZEK_OK);
    assert_int_equal(kezek_command_set(&command, "name", name, NULL), KEZEK_OK);
    memset(name, 'x', 4); /* the command has a copy */
    assert_int_equal(kezek_command_set(&command, "open", "true", NULL), KEZEK_OK);
    size_t size = record_of(&command, record, NULL);
    assert_int_equal(kz_record_decode(record, size, &entry), KZ_OK);
    assert_int_equal(entry.actor, 4);
    assert_int_equal(entry.time, 0);
    assert_memory_equal(entry.request, request, sizeof request);
    assert_int_equal(entry.kindergarten.kindergarten, 6);
    assert_int_equal(entry.kindergarten.territory, 7);
    assert_int_equal(entry.kindergarten.name.size, strlen("Балапан"));
    assert_memory_equal(entry.kindergarten.name.bytes, "Балапан", strlen("Балапан"));
    assert_true(entry.kindergarten.open);
}

/* ---- Watched entries ---- */

static void an_entry_is_read_into_the_command_that_it_came_from(void **state)
{
    struct kezek_command command = {
        SIZE,           .type = "application", .actor = 4,         .request = {1, 2},
        .territory = 3, .birth_year = 2021,    .kind = "ordinary", .category = "general",
        .child = {5}};
    struct kezek_command read = {SIZE, .places = 7};
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint8_t again[KZ_RECORD_SIZE_MAX];
    struct kezek_entry entry = {.index = 8, .record = record};
    struct kezek_error error;
    (void)state;
    entry.size = record_of(&command, record, NULL);
    assert_int_equal(kezek_entry_read(&entry, &read, &error), KEZEK_OK);
    assert_int_equal(read.places, 0);
    assert_int_equal(record_of(&read, again, NULL), entry.size);
    assert_memory_equal(again, record, entry.size);

    char name[400];
    for (unsigned i = 0; i < sizeof name; i += 2)
        memcpy(name + i, "ж", 2);
    const struct kz_entry long_name = {.type = KZ_TERRITORY, .territory = {1, {name, 400}, 0}};
    entry.size = kz_record_encode(&long_name, record, sizeof record);
    assert_int_equal(kezek_entry_read(&entry, &read, &error), KEZEK_OK);
    assert_int_equal(strlen(read.name), 122); /* 61 whole characters */

    const struct kz_entry morning = {.type = KZ_MORNING, .clock = {3, 20000}};
    entry.size = kz_record_encode(&morning, record, sizeof record);
    assert_int_equal(kezek_entry_read(&entry, &read, &error), KEZEK_OK);
    assert_string_equal(read.type, "morning");
    assert_int_equal(read.date, 20000);
    assert_int_equal(read.application, 0);

    const struct kz_entry barrier = {.type = KZ_BARRIER};
    entry.size = kz_record_encode(&barrier, record, sizeof record);
    assert_int_equal(kezek_entry_read(&entry, &read, &error), KEZEK_OK);
    assert_string_equal(read.type, "barrier");

    record[0] = 99; /* a later version */
    assert_int_equal(kezek_entry_read(&entry, &read, &error), KEZEK_PROTOCOL);
    assert_non_null(strstr(error.text, "entry 8 has a newer format"));
}

/* ---- Request ids ---- */

/* Submits one command and takes the request id that CLIENT sends. */
static void the_content_of_details_is_read_back_whole(void **state)
{
    static char content[KZ_DETAILS_SIZE_MAX + 2];
    struct kezek_command command = {SIZE, .type = "details", .territory = 3};
    struct kezek_command read = {.size = SIZE};
    uint8_t record[KZ_RECORD_SIZE_MAX];
    uint8_t again[KZ_RECORD_SIZE_MAX];
    (void)state;

    assert_string_equal(trouble_of(&command), "missing: content");
    command.content = memset(content, 'x', KZ_DETAILS_SIZE_MAX + 1);
    assert_non_null(strstr(trouble_of(&command), "content: a text of 0 to 3072 bytes"));
    for (int size = KZ_DETAILS_SIZE_MAX; size >= 0; size -= KZ_DETAILS_SIZE_MAX) {
        content[size] = '\0';
        memset(record, 'y', sizeof record); /* No NUL follows the content in a record. */
        const struct kezek_entry entry = {.record = record,
                                          .size = record_of(&command, record, NULL)};
        assert_int_equal(kezek_entry_read(&entry, &read, NULL), KEZEK_OK);
        assert_int_equal(read.content_size, size);
        assert_int_equal(record_of(&read, again, NULL), entry.size);
        assert_memory_equal(again, record, entry.size);
    }
}

static void a_struct_of_an_earlier_header_gets_no_field_beyond_its_size(void **state)
{
    const struct kezek_command details = {SIZE, .type = "details", .territory = 3, .content = "{}"};
    struct kezek_command earlier = {.size = offsetof(struct kezek_command, partner)};
    uint8_t record[KZ_RECORD_SIZE_MAX];
    (void)state;

    const struct kezek_entry entry = {.record = record, .size = record_of(&details, record, NULL)};
    assert_int_equal(kezek_entry_read(&entry, &earlier, NULL), KEZEK_OK);
    assert_string_equal(earlier.type, "details");
    assert_int_equal(kezek_command_set(&earlier, "content", "{}", NULL), KEZEK_USAGE);
    assert_null(earlier.content);
    assert_string_equal(trouble_of(&earlier), "missing: content");
}

static void submit_one(struct scripted *script, uint8_t out_request[KZ_ID_SIZE])
{
    struct kz_command_reader commands;
    struct kz_command command;

    scripted_submit(script, 1);
    struct kz_frame frame = scripted_expect(script, KZ_MESSAGE_SUBMIT);
    assert_int_equal(kz_submit_decode(&frame, &commands), KZ_OK);
    assert_true(kz_command_next(&commands, &command));
    memcpy(out_request, command.record + 12, KZ_ID_SIZE);
}

static void forked_children_draw_different_request_ids(void **state)
{
    struct scripted script;
    uint8_t ids[2][KZ_ID_SIZE];
    int ends[2];
    int status;
    (void)state;
    scripted_init(&script, "a:1");
    scripted_begin(&script, "a:1");
    submit_one(&script, ids[0]);
    assert_int_equal(pipe(ends), 0);
    for (unsigned i = 0; i < 2; i++) {
        pid_t child = fork();
        assert_true(child >= 0);
        if (child == 0) {
            scripted_init(&script, "a:1");
            scripted_begin(&script, "a:1");
            submit_one(&script, ids[0]);
            _exit(write(ends[1], ids[0], KZ_ID_SIZE) == KZ_ID_SIZE ? 0 : 1);
        }
        assert_int_equal(waitpid(child, &status, 0), child);
        assert_int_equal(status, 0);
        assert_int_equal(read(ends[0], ids[i], KZ_ID_SIZE), KZ_ID_SIZE);
    }
    assert_memory_not_equal(ids[0], ids[1], KZ_ID_SIZE);
    (void)close(ends[0]);
    (void)close(ends[1]);
    scripted_finish(&script);
}

static void the_code_and_the_request_id_can_be_set_from_text(void **state)
{
    struct kezek_command command = {SIZE, .type = "withdraw"};
    struct kezek_command vacancy = {SIZE, .type = "vacancy"};
    struct kezek_error error;
    char code[KEZEK_CODE_SIZE];
    (void)state;
    assert_int_equal(kezek_draw_code(code, NULL), KEZEK_OK);
    assert_int_equal(kezek_command_set(&command, "code", "123", &error), KEZEK_USAGE);
    assert_null(command.code);
    assert_int_equal(kezek_command_set(&vacancy, "code", code, &error), KEZEK_USAGE);
    assert_int_equal(kezek_command_set(&command, "code", code, &error), KEZEK_OK);
    assert_ptr_equal(command.code, code);

    assert_int_equal(kezek_command_set(&command, "request", "0102zz", &error), KEZEK_USAGE);
    assert_non_null(strstr(error.text, "32 hexadecimal digits"));
    assert_false(kz_has_request(command.request));
    assert_int_equal(
        kezek_command_set(&command, "request", "0102030405060708090a0b0c0d0e0f10", NULL), KEZEK_OK);
    assert_int_equal(command.request[15], 16);
}

/* ---- Null ---- */

static void null_is_answered_and_does_not_crash(void **state)
{
    static const struct kezek_options options = {sizeof options, .endpoints = "a:1",
                                                 .key_file = ""};
    static const struct kezek_question positions = {sizeof positions, .what = KEZEK_ASK_POSITIONS,
                                                    .count = 1};
    struct kezek_error error;
    struct kezek_client *client = kezek_client_create(&options, NULL);
    struct kezek_command command = {SIZE, .type = "ready", .application = 1};
    const uint8_t *bytes;
    char address[KEZEK_ADDRESS_SIZE];
    uint8_t record[64] = {1};
    (void)state;
#define IS_USAGE(call)                            \
    do {                                          \
        error = (struct kezek_error){.text = ""}; \
        assert_int_equal(call, KEZEK_USAGE);      \
        assert_string_not_equal(error.text, "");  \
    } while (false)

    assert_null(kezek_client_create(NULL, &error));
    assert_null(kezek_connect(NULL, &error));
    IS_USAGE(kezek_command_set(NULL, "application", "1", &error));
    IS_USAGE(kezek_command_set(&command, NULL, "1", &error));
    IS_USAGE(kezek_command_set(&command, "application", NULL, &error));
    IS_USAGE(kezek_draw_request(NULL, &error));
    IS_USAGE(kezek_client_submit(NULL, &command, scripted_keep_outcome, NULL, &error));
    IS_USAGE(kezek_client_submit(client, NULL, scripted_keep_outcome, NULL, &error));
    IS_USAGE(kezek_client_submit(client, &command, NULL, NULL, &error));
    IS_USAGE(kezek_client_submit_record(NULL, record, 64, scripted_keep_outcome, NULL, &error));
    IS_USAGE(kezek_client_submit_record(client, NULL, 64, scripted_keep_outcome, NULL, &error));
    IS_USAGE(kezek_client_ask(client, NULL, NULL, NULL, &error));
    IS_USAGE(kezek_client_change(client, NULL, NULL, NULL, &error));
    IS_USAGE(kezek_client_watch(client, 1, NULL, NULL, &error));
    IS_USAGE(kezek_client_watch(NULL, 1, NULL, NULL, &error));
    assert_int_equal(kezek_submit(NULL, &command)->code, KEZEK_USAGE);
    assert_int_equal(kezek_ask(NULL, &positions)->code, KEZEK_USAGE);
    assert_int_equal(kezek_change_cluster(NULL, NULL)->code, KEZEK_USAGE);
    assert_int_equal(kezek_client_want(NULL, address), KEZEK_WANT_NOTHING);
    assert_int_equal(kezek_client_output(NULL, &bytes), 0);
    assert_int_equal(kezek_client_deadline(NULL), UINT64_MAX);
    assert_int_equal(kezek_client_waiting(NULL), 0);
    assert_int_equal(kezek_connection_run(NULL, 0, 0), 0);
    assert_null(kezek_connection_client(NULL));
    assert_true(kezek_connection_pollfd(NULL, NULL) > 0);
    kezek_client_on_connected(NULL, 0);
    kezek_client_on_closed(NULL, 0, NULL);
    kezek_client_on_bytes(client, 0, NULL, 1);
    kezek_client_on_sent(NULL, 1);
    kezek_client_on_tick(NULL, 0);
    kezek_connection_turn(NULL, 0);
    kezek_disconnect(NULL);
    kezek_client_destroy(NULL);
    kezek_client_destroy(client);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_types_that_clients_write_can_be_submitted),
        cmocka_unit_test(a_value_outside_its_range_is_told_with_its_field),
        cmocka_unit_test(all_that_is_missing_or_wrong_is_named_at_once),
        cmocka_unit_test(what_is_false_or_zero_must_be_said),
        cmocka_unit_test(the_record_has_what_was_set),
        cmocka_unit_test(an_entry_is_read_into_the_command_that_it_came_from),
        cmocka_unit_test(the_content_of_details_is_read_back_whole),
        cmocka_unit_test(a_struct_of_an_earlier_header_gets_no_field_beyond_its_size),
        cmocka_unit_test(the_code_and_the_request_id_can_be_set_from_text),
        cmocka_unit_test(forked_children_draw_different_request_ids),
        cmocka_unit_test(null_is_answered_and_does_not_crash),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
