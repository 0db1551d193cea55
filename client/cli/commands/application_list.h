/* SPDX-License-Identifier: Apache-2.0 */
/* Reads a queue, or a group of a kindergarten's children, as of one ledger entry. */
#ifndef KZ_CLI_COMMANDS_APPLICATION_LIST_H
#define KZ_CLI_COMMANDS_APPLICATION_LIST_H

#include <kezek/kezek.h>

struct kz_application_list {
    uint64_t as_of;           /* The index of the last entry that the list reflects. */
    struct kezek_queue queue; /* The totals of a queue, without its `numbers`. */
    uint64_t *numbers;
    uint32_t count;
};

/* Reads the applications that QUESTION selects into LIST, which must be zeroed. The question is
 * KEZEK_ASK_QUEUE or KEZEK_ASK_CHILDREN, and its `count` has no upper limit. The caller frees
 * `list->numbers`, also after a failure.
 *
 * Returns an answer whose `code` and `text` describe the outcome. The code is KEZEK_UNAVAILABLE if
 * the list has several pages, and entries were applied between them in every attempt. */
const struct kezek_answer *kz_application_list_read(struct kezek_connection *connection,
                                                    const struct kezek_question *question,
                                                    struct kz_application_list *list);

#endif
