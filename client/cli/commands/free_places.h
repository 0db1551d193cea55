/* SPDX-License-Identifier: Apache-2.0 */
/* Counts the free places of one kindergarten, for the commands that retract them. */
#ifndef KZ_CLI_COMMANDS_FREE_PLACES_H
#define KZ_CLI_COMMANDS_FREE_PLACES_H

#include "client/cli/cli.h"

struct kz_free_places {
    uint32_t territory;
    uint32_t kindergarten;
    uint16_t birth_year; /* Together with `kind`, the queue. 0 selects all queues. */
    const char *kind;
    uint64_t count;
    uint64_t published_count; /* The part of `count` that is in a bulletin or open. */
};

/* Sets the two counts of PLACES, whose other members select the places. Returns the answer of the
 * query, whose code says whether it succeeded. */
const struct kezek_answer *kz_free_places_count(struct kezek_connection *connection,
                                                struct kz_free_places *places);

/* Prints a warning if the accepted COMMAND is an `attend`, which takes no free place (R43), and the
 * kindergarten has one in the child's queue. It may be the very place that the child has. */
void kz_free_places_warn_of_attend(struct kezek_connection *connection,
                                   const struct kezek_command *command);

#endif
