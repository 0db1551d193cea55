/* SPDX-License-Identifier: Apache-2.0 */
/* Reports on standard error what the closure of a kindergarten affects (R13). A failed query never
 * prevents the closure. */
#ifndef KZ_CLI_COMMANDS_CLOSURE_REPORT_H
#define KZ_CLI_COMMANDS_CLOSURE_REPORT_H

#include "client/cli/commands/free_places.h"

#define KZ_CLOSURE_NAMED_MAX 20 /* The most applications that one line of the report names. */

struct kz_affected_group {
    uint64_t count;
    uint64_t numbers[KZ_CLOSURE_NAMED_MAX];
};

/* The facts that the closure itself erases. */
struct kz_closure {
    bool is_closing; /* True if the command closes a kindergarten that is open. */
    bool has_places; /* True if `places` could be read. */
    struct kz_free_places places;
    /* The children whose transfer to the kindergarten the closure cancels (R50). */
    struct kz_affected_group arriving;
    bool has_arriving; /* True if `arriving` could be read. */
    /* For each queue with called applications, the set of those that were owed a call already.
     * It is NULL if it could not be read. */
    json_t *owed;
};

/* Returns the state before the `kindergarten` COMMAND. */
struct kz_closure kz_closure_prepare(struct kezek_connection *connection,
                                     const struct kezek_command *command);

/* Prints the report after the command was accepted as the entry INDEX. It queries every waiting
 * application of the territory, and the state of all others. */
void kz_closure_report(struct kezek_connection *connection, const struct kz_closure *closure,
                       uint64_t index);

void kz_closure_finish(struct kz_closure *closure);

#endif
