/* SPDX-License-Identifier: Apache-2.0 */
#include "client/replay/history/state_query.h"

#include "client/common/replies/replies.h"

#include <stdio.h>
#include <stdlib.h>

void kz_state_query_init(struct kz_state_query *asking, const struct kz_machine *machine)
{
    *asking = (struct kz_state_query){.machine = machine};
}

void kz_state_query_finish(struct kz_state_query *asking)
{
    free(asking->content);
    kz_contents_finish(&asking->contents);
}

static void fail(struct kezek_answer *answer, enum kezek_code code, const char *text)
{
    answer->code = code;
    (void)snprintf(answer->text, sizeof answer->text, "%s", text);
}

/* Has the content written as a node sends it, and reads it as a client does. */
static enum kezek_code reply(struct kz_state_query *asking, size_t size)
{
    const struct kz_query *query = &asking->asked.query;
    free(asking->content);
    asking->content = malloc(size + 1);
    if (asking->content == NULL) return KEZEK_NO_MEMORY;
    struct kz_writer writer = kz_writer_init(asking->content, size);
    kz_replies_write(asking->machine, query, &writer);
    struct kz_reader reader = kz_reader_init(asking->content, kz_writer_size(&writer));
    return kz_contents_read(query->what, query->count, query->version, &reader, &asking->contents,
                            &asking->answer);
}

const struct kezek_answer *kz_state_query_answer(void *data, const struct kezek_question *question)
{
    size_t size = 0;
    struct kezek_error error;
    struct kz_state_query *asking = data;
    const struct kz_query *query = &asking->asked.query;
    struct kezek_answer *answer = &asking->answer;
    *answer = (struct kezek_answer){.applied = kz_machine_applied(asking->machine),
                                    .time = kz_machine_time(asking->machine)};
    bool is_read = kz_client_query_read(question, &asking->asked, &error) == KEZEK_OK;
    asking->asked.query.version = KZ_PROTOCOL_VERSION;
    if (!is_read) {
        fail(answer, KEZEK_USAGE, error.text);
    } else if (query->what == KZ_QUERY_STATUS || query->what == KZ_QUERY_MEMBERS) {
        fail(answer, KEZEK_USAGE, "only a running node can tell that");
    } else if (!kz_replies_find(asking->machine, query, &size)) {
        fail(answer, KEZEK_NOT_FOUND, "it was not there at that time");
    } else {
        enum kezek_code code = reply(asking, size);
        if (code != KEZEK_OK) fail(answer, code, "out of memory for the answer");
    }
    return answer;
}
