/* SPDX-License-Identifier: Apache-2.0 */
/* What the program is told about the connection. */
#include "client/lib/client.h"

#include <inttypes.h>
#include <stdio.h>

/* Returns: whether there is something new. While no node can be reached, each endpoint's failure is
 * told once, and so is the first node that answers and refuses, or is not trusted. */
static bool is_new(const struct kezek_client *client, const struct kezek_state *state)
{
    const struct told *told = &client->told;

    if (state->ready != told->ready || state->node != told->node || state->leader != told->leader ||
        state->actor != told->actor || client->was_refused != told->was_refused)
        return true;
    return !state->ready && client->failures != told->failures &&
           client->failures <= client->endpoint_count;
}

/* Says whom the client speaks with, and who it is there. */
static void write_welcome(const struct kezek_client *client, const struct kezek_state *state,
                          char *out, size_t size)
{
    int written =
        snprintf(out, size, "%s: connected to node %" PRIu64, client->address, state->node);

    if (state->actor != 0) {
        (void)snprintf(out + written, size - (size_t)written, " as actor %u (%s)", state->actor,
                       state->role);
    } else if (client->has_actors) {
        (void)snprintf(out + written, size - (size_t)written,
                       "; no actor has this client's key, so it may only ask for the status");
    }
}

void kz_state_tell(struct kezek_client *client)
{
    char text[sizeof client->trouble + KEZEK_ADDRESS_SIZE];
    struct kezek_state state = {.address = client->address, .text = client->trouble};

    if (client->on_state == NULL) return;
    if (client->phase == PHASE_READY && kz_link_leads(client)) {
        state.ready = true;
        state.node = client->node;
        state.leader = client->leader;
        state.actor = client->actor;
        state.role = client->actor == 0 ? NULL : kz_word(&kz_role_words, client->role);
        state.text = text;
        write_welcome(client, &state, text, sizeof text);
    } else if ((client->phase != PHASE_IDLE && client->phase != PHASE_CONNECTING) ||
               client->is_looking) {
        return; /* on its way to one of the others */
    } else if (client->redirect[0] != '\0') {
        state.text = text;
        (void)snprintf(text, sizeof text, "%s: it does not lead; next is %s", client->address,
                       client->redirect);
    }
    if (!is_new(client, &state)) return;
    client->told = (struct told){state.ready, state.node,       state.leader,
                                 state.actor, client->failures, client->was_refused};
    client->on_state(client->on_state_data, &state);
}
