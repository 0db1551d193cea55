/* SPDX-License-Identifier: Apache-2.0 */
/* What a state answers to a question of the client protocol (docs/reference/protocol.md). A node
 * asks its present state, and whoever looks back an earlier one: so both tell the same. STATUS and
 * MEMBERS are about a node, which answers them itself. */
#ifndef KZ_REPLIES_REPLIES_H
#define KZ_REPLIES_REPLIES_H

#include "client/common/protocol/messages.h"
#include "statemachine/rules/machine.h"

/* Looks for what QUERY asks about. Returns: false if MACHINE has no such thing: the answer is then
 * without content. OUT_SIZE: the content has at most so many bytes. */
bool kz_replies_find(const struct kz_machine *machine, const struct kz_query *query,
                     size_t *out_size);

/* Writes the content of the answer, after kz_replies_find() found it. WRITER has room for it. */
void kz_replies_write(const struct kz_machine *machine, const struct kz_query *query,
                      struct kz_writer *writer);

#endif
