/* SPDX-License-Identifier: Apache-2.0 */
/* An example of the libuv adapter. It submits applications for many families concurrently. Each
 * family gets exactly one outcome, even if nodes fail in the meantime.
 *
 *     families HOST:PORT,… TERRITORY COUNT
 */
#include <kezek/kezek_uv.h>
#include <stdio.h>
#include <stdlib.h>
#include <uv.h>

#define IN_FLIGHT_MAX 1000

struct family {
    struct kezek_command application;
    unsigned answers;
    int accepted;
};

static struct kezek_uv *kezek;
static struct family *families;
static size_t count, started, answered;

static void on_outcome(void *data, const struct kezek_outcome *outcome);

static void submit(struct family *family)
{
    struct kezek_error error;
    if (kezek_client_submit(kezek_uv_client(kezek), &family->application, on_outcome, family,
                            &error) != KEZEK_OK) {
        fprintf(stderr, "families: %s\n", error.text);
        exit(1);
    }
}

static void submit_next(uint32_t territory)
{
    struct family *family = &families[started++];

    family->application = (struct kezek_command){.size = sizeof family->application,
                                                 .type = "application",
                                                 .territory = territory,
                                                 .birth_year = 2021,
                                                 .kind = "ordinary",
                                                 .category = "general"};
    if (kezek_draw_request(family->application.child, NULL) != KEZEK_OK) exit(1);
    submit(family);
}

static void on_outcome(void *data, const struct kezek_outcome *outcome)
{
    struct family *family = data;

    if (outcome->retry_ms > 0) { /* The failure is temporary, so resubmit the command. */
        family->application.submitted = outcome->code == KEZEK_UNKNOWN;
        submit(family);
        return;
    }
    family->answers++;
    family->accepted = outcome->code == KEZEK_OK;
    if (!family->accepted && answered == 0) {
        fprintf(stderr, "families: %s\n",
                outcome->text[0] != '\0' ? outcome->text : outcome->result);
    }
    answered++;
    if (started < count) submit_next(family->application.territory);
    if (answered == count) kezek_uv_close(kezek, NULL, NULL);
}

int main(int argc, char **argv)
{
    struct kezek_error error;
    struct kezek_options options = {.size = sizeof options, .endpoints = argc == 4 ? argv[1] : ""};
    uint32_t territory = argc == 4 ? (uint32_t)strtoul(argv[2], NULL, 10) : 0;
    count = argc == 4 ? strtoul(argv[3], NULL, 10) : 0;
    families = calloc(count + 1, sizeof *families);
    if (territory == 0 || count == 0 || families == NULL) {
        fputs("usage: families HOST:PORT,... TERRITORY COUNT\n", stderr);
        return 2;
    }
    kezek = kezek_uv_open(uv_default_loop(), &options, &error);
    if (kezek == NULL) {
        fprintf(stderr, "families: %s\n", error.text);
        return 2;
    }
    while (started < count && started < IN_FLIGHT_MAX)
        submit_next(territory);
    uv_run(uv_default_loop(), UV_RUN_DEFAULT);

    size_t accepted = 0, once = 0;
    for (size_t i = 0; i < count; i++) {
        accepted += families[i].accepted != 0;
        once += families[i].answers == 1;
    }
    printf("%zu families, %zu accepted, %zu answered exactly once\n", count, accepted, once);
    free(families);
    return accepted == count && once == count ? 0 : 1;
}
