/* SPDX-License-Identifier: Apache-2.0 */
/* Checks whether the options fit together, when each for itself is right. */
#include "node/shell/options/options.h"

#include <string.h>

/* WHY: the end of the sentence. */
static enum kz_status check_loopback(const struct kz_address *address, const char *name,
                                     const char *why, struct kz_error *error)
{
    if (kz_address_is_loopback(address)) return KZ_OK;
    return kz_error_set(error, KZ_USAGE, "%s: %s is no loopback address (127.0.0.0/8 or [::1]): %s",
                        name, address->text, why);
}

/* Others are told where a node is: "everywhere" would tell them nothing. */
static enum kz_status check_told(const struct kz_options *options, const struct kz_address *address,
                                 const char *name, struct kz_error *error)
{
    if (kz_address_is_everywhere(address)) {
        return kz_error_set(error, KZ_USAGE,
                            "%s: %s names every address of this machine, and others are told this "
                            "one: give the address at which they reach it",
                            name, address->text);
    }
    if (!options->clock.demo) return KZ_OK;
    return check_loopback(address, name, "a demonstration's clock is for one machine alone", error);
}

static bool is_same(const struct kz_address *one, const struct kz_address *other)
{
    if (one->is_name || other->is_name) return strcmp(one->text, other->text) == 0;
    return memcmp(&one->socket, &other->socket, sizeof one->socket) == 0;
}

/* The node listens at each of its three addresses. NAME: the option that says ADDRESS. */
static enum kz_status check_free(const struct kz_options *options, const struct kz_address *address,
                                 const char *name, struct kz_error *error)
{
    const char *taken = is_same(address, &options->client)  ? "client"
                        : is_same(address, &options->peer)  ? "peer"
                        : is_same(address, &options->admin) ? "admin"
                                                            : name;

    if (strcmp(taken, name) == 0) return KZ_OK;
    return kz_error_set(error, KZ_USAGE, "%s: %s is --%s's too; allowed: an address of its own",
                        name, address->text, taken);
}

/* The cluster's nodes as this one sees them, and where the others can not be. */
enum kz_status kz_checks_cluster(const struct kz_options *options, struct kz_error *error)
{
    if (options->cluster.count == 0) return KZ_OK;
    if (options->id == 0) return kz_error_set(error, KZ_USAGE, "id: --cluster needs it");

    const struct kz_roster_member *self = kz_roster_find(&options->cluster, options->id);
    if (self == NULL) {
        return kz_error_set(error, KZ_USAGE, "cluster: has no node %llu, which --id says we are",
                            (unsigned long long)options->id);
    }
    if (strcmp(self->peer.text, options->peer.text) != 0) {
        return kz_error_set(error, KZ_USAGE,
                            "cluster: says that node %llu is at %s, and --peer that it is at %s",
                            (unsigned long long)options->id, self->peer.text, options->peer.text);
    }
    enum kz_status status = KZ_OK;
    for (uint8_t i = 0; i < options->cluster.count && status == KZ_OK; i++) {
        const struct kz_roster_member *member = &options->cluster.members[i];
        if (member != self) status = check_free(options, &member->peer, "cluster", error);
    }
    return status;
}

enum kz_status kz_checks_all(const struct kz_options *options, struct kz_error *error)
{
    const char *missing = options->data[0] == '\0'          ? "data"
                          : options->client.text[0] == '\0' ? "client"
                          : options->peer.text[0] == '\0'   ? "peer"
                          : options->admin.text[0] == '\0'  ? "admin"
                                                            : NULL;

    if (missing != NULL) {
        return kz_error_set(error, KZ_USAGE, "--%s is missing; see kezekd --help", missing);
    }
    enum kz_status status = check_loopback(
        &options->admin, "admin", "this port is not encrypted, and asks nobody who he is", error);
    if (status == KZ_OK) status = check_told(options, &options->client, "client", error);
    if (status == KZ_OK) status = check_told(options, &options->peer, "peer", error);
    for (uint8_t i = 0; i < options->cluster.count && status == KZ_OK; i++)
        status = check_told(options, &options->cluster.members[i].peer, "cluster", error);
    if (status == KZ_OK) status = check_free(options, &options->peer, "peer", error);
    if (status == KZ_OK) status = check_free(options, &options->admin, "admin", error);
    if (status != KZ_OK) return status;

    if (options->join && options->cluster.count > 0) {
        return kz_error_set(error, KZ_USAGE,
                            "join: --cluster is for the nodes that found a cluster together, "
                            "--join for one that is added to it: give one of them");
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
