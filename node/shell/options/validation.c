/* SPDX-License-Identifier: Apache-2.0 */
/* Checks that kezekd's options, each of which is valid by itself, are consistent with each
 * other. */
#include "node/shell/options/options.h"

#include <string.h>

/* Requires a loopback address. WHY gives the reason in the error message. */
static enum kz_status check_loopback(const struct kz_address *address, const char *name,
                                     const char *why, struct kz_error *error)
{
    if (kz_address_is_loopback(address)) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "%s: %s is not a loopback address (127.0.0.0/8 or [::1]): %s", name,
                        address->text, why);
}

/* Checks ADDRESS, the value of the option NAME, which clients or peers will connect to. It must not
 * be a wildcard such as 0.0.0.0. With --demo-clock, it must be a loopback address. */
static enum kz_status check_announced(const struct kz_node_options *options,
                                      const struct kz_address *address, const char *name,
                                      struct kz_error *error)
{
    if (kz_address_is_wildcard(address)) {
        return kz_error_set(error, KZ_USAGE,
                            "%s: %s is a wildcard, but this address is announced to others: give "
                            "the address at which they can reach this node",
                            name, address->text);
    }
    if (!options->clock.demo) return KZ_OK;
    return check_loopback(address, name, "--demo-clock is allowed only on a single machine", error);
}

static bool is_same(const struct kz_address *one, const struct kz_address *other)
{
    if (one->is_name || other->is_name) return strcmp(one->text, other->text) == 0;
    return memcmp(&one->socket, &other->socket, sizeof one->socket) == 0;
}

/* Checks that ADDRESS, the value of the option NAME, is not one of the node's other addresses. */
static enum kz_status check_distinct(const struct kz_node_options *options,
                                     const struct kz_address *address, const char *name,
                                     struct kz_error *error)
{
    const char *taken = is_same(address, &options->client)  ? "client"
                        : is_same(address, &options->peer)  ? "peer"
                        : is_same(address, &options->admin) ? "admin"
                                                            : name;

    if (strcmp(taken, name) == 0) return KZ_OK;
    return kz_error_set(error, KZ_USAGE,
                        "%s: %s is also the address of --%s; each needs its own address", name,
                        address->text, taken);
}

enum kz_status kz_node_options_validate_cluster(const struct kz_node_options *options,
                                                struct kz_error *error)
{
    if (options->cluster.count == 0) return KZ_OK;
    if (options->id == 0)
        return kz_error_set(error, KZ_USAGE, "id: this option is required with --cluster");

    const struct kz_roster_member *self = kz_roster_find(&options->cluster, options->id);
    if (self == NULL) {
        return kz_error_set(
            error, KZ_USAGE,
            "cluster: the list does not contain node %llu, which is this node's --id",
            (unsigned long long)options->id);
    }
    if (strcmp(self->peer.text, options->peer.text) != 0) {
        return kz_error_set(error, KZ_USAGE,
                            "cluster: the list has node %llu at %s, but --peer is %s",
                            (unsigned long long)options->id, self->peer.text, options->peer.text);
    }
    enum kz_status status = KZ_OK;
    for (uint8_t i = 0; i < options->cluster.count && status == KZ_OK; i++) {
        const struct kz_roster_member *member = &options->cluster.members[i];
        if (member != self) status = check_distinct(options, &member->peer, "cluster", error);
    }
    return status;
}

enum kz_status kz_node_options_validate(const struct kz_node_options *options,
                                        struct kz_error *error)
{
    enum kz_status status = check_loopback(
        &options->admin, "admin", "this port has neither encryption nor authentication", error);
    if (status == KZ_OK) status = check_announced(options, &options->client, "client", error);
    if (status == KZ_OK) status = check_announced(options, &options->peer, "peer", error);
    for (uint8_t i = 0; i < options->cluster.count && status == KZ_OK; i++)
        status = check_announced(options, &options->cluster.members[i].peer, "cluster", error);
    if (status == KZ_OK) status = check_distinct(options, &options->peer, "peer", error);
    if (status == KZ_OK) status = check_distinct(options, &options->admin, "admin", error);
    if (status != KZ_OK) return status;

    if (options->join && options->cluster.count > 0) {
        return kz_error_set(error, KZ_USAGE,
                            "join: --cluster bootstraps a new cluster, and --join joins an "
                            "existing one: give only one of them");
    }
    if (2 * options->heartbeat_ms > options->election_timeout_ms) {
        return kz_error_set(error, KZ_USAGE,
                            "heartbeat: %llu ms is more than half of the election timeout of %llu "
                            "ms: one lost heartbeat would start an election",
                            (unsigned long long)options->heartbeat_ms,
                            (unsigned long long)options->election_timeout_ms);
    }
    return KZ_OK;
}
