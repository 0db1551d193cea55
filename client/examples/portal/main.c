/* SPDX-License-Identifier: Apache-2.0 */
/* A small portal that takes a family from its application to its place, with the role `portal`.
 * docs/integrating/libkezek.md shows how to build it and run it against the sandbox. */
#include "family.h"

#include <inttypes.h>
#include <stdio.h>
#include <string.h>

static const char usage[] =
    "usage: portal apply FILE TERRITORY BIRTH_YEAR PSEUDONYM   Apply. It is safe to repeat this.\n"
    "       portal wish FILE [KINDERGARTEN...]                 Name up to five, best first.\n"
    "       portal claim FILE KINDERGARTEN                     Take a place when called.\n"
    "       portal follow FILE                                 Print the family's news.\n"
    "FILE stores one family. PSEUDONYM comes from POST /api/v1/pseudonyms of the HTTP API.\n"
    "KEZEK_CLUSTER_FILE names the cluster file, and KEZEK_KEY the portal's key.\n";

static void set_field(struct kezek_command *command, const char *name, const char *value)
{
    struct kezek_error error;

    if (kezek_command_set(command, name, value, &error) != KEZEK_OK)
        fail(command->type, error.text);
}

/* Returns KEZEK_OK or KEZEK_REFUSED for an earlier request, or KEZEK_NOT_FOUND. */
static enum kezek_code find_outcome(struct kezek_connection *connection, const uint8_t request[16])
{
    struct kezek_question question = {.what = KEZEK_ASK_REQUEST};

    memcpy(question.request, request, sizeof question.request);
    const struct kezek_answer *answer = ask(connection, question);
    return answer->code == KEZEK_OK ? answer->outcome->code : answer->code;
}

static void apply(struct kezek_connection *connection, const char *path, char **arguments)
{
    struct portal_family family = {0};
    struct kezek_error error;
    struct kezek_command command = {.size = sizeof command,
                                    .type = "application",
                                    .kind = "ordinary",
                                    .category = "general",
                                    .code = family.code};

    set_field(&command, "territory", arguments[0]);
    set_field(&command, "birth_year", arguments[1]);
    set_field(&command, "child", arguments[2]);
    if (!family_load(path, &family) && (kezek_draw_request(family.request, &error) != KEZEK_OK ||
                                        kezek_draw_code(family.code, &error) != KEZEK_OK))
        fail("application", error.text);

    enum kezek_code earlier = find_outcome(connection, family.request);
    if (earlier != KEZEK_OK && family.application != 0)
        fail(path, "this file holds an earlier application; use a new file");
    /* A refusal uses up the request id, so the corrected application needs a new one. */
    if (earlier == KEZEK_REFUSED && kezek_draw_request(family.request, &error) != KEZEK_OK)
        fail("application", error.text);

    /* Save the request id and the code first, so that a run after a crash sends the same command.
     */
    family_save(path, &family);
    memcpy(command.request, family.request, sizeof command.request);
    family.application = submit(connection, &command);
    memcpy(family.child, command.child, sizeof family.child);
    family_save(path, &family);
    printf("Your application has the number %" PRIu64 ". Please keep its code: %s\n",
           family.application, family.code);
}

static struct portal_family load_applicant(const char *path)
{
    struct portal_family family;

    if (!family_load(path, &family) || family.application == 0)
        fail(path, "this family has no application; check the path, or run `portal apply`");
    return family;
}

static void wish(struct kezek_connection *connection, const char *path, char **kindergartens)
{
    static const char *const fields[] = {"first", "second", "third", "fourth", "fifth"};
    struct portal_family family = load_applicant(path);
    struct kezek_command command = {.size = sizeof command,
                                    .type = "wish",
                                    .application = family.application,
                                    .code = family.code};

    for (size_t i = 0; i < 5 && kindergartens[i] != NULL; i++)
        set_field(&command, fields[i], kindergartens[i]);
    submit(connection, &command);
    printf("Your list of kindergartens is %s.\n", command.first != 0 ? "saved" : "now empty");
}

static void claim(struct kezek_connection *connection, const char *path, const char *kindergarten)
{
    struct portal_family family = load_applicant(path);
    struct kezek_command command = {.size = sizeof command,
                                    .type = "claim",
                                    .application = family.application,
                                    .code = family.code};

    set_field(&command, "kindergarten", kindergarten);
    submit(connection, &command);
    puts("The place is reserved for your child.");
}

int main(int argc, char **argv)
{
    const char *action = argc > 2 ? argv[1] : "";
    bool is_apply = strcmp(action, "apply") == 0 && argc == 6;
    bool is_wish = strcmp(action, "wish") == 0 && argc <= 8;
    bool is_claim = strcmp(action, "claim") == 0 && argc == 4;
    bool is_follow = strcmp(action, "follow") == 0 && argc == 3;

    if (!is_apply && !is_wish && !is_claim && !is_follow) {
        (void)fputs(usage, stderr);
        return 2;
    }
    struct kezek_error error;
    struct kezek_options options = {.size = sizeof options};
    struct kezek_connection *connection = kezek_connect(&options, &error);
    if (connection == NULL) fail("connection", error.text);

    if (is_apply) apply(connection, argv[2], argv + 3);
    if (is_wish) wish(connection, argv[2], argv + 3);
    if (is_claim) claim(connection, argv[2], argv[3]);
    if (is_follow) {
        struct portal_family family = load_applicant(argv[2]);
        follow(connection, argv[2], &family);
    }
    kezek_disconnect(connection);
    return 0;
}
