/* SPDX-License-Identifier: Apache-2.0 */
/* Parses network addresses, lists of nodes and cluster IDs as operators write them. An address is
 * 127.0.0.1:7001, [::1]:7001 or node1:7001. Host names are not resolved here, except that localhost
 * always means 127.0.0.1. */
#ifndef KZ_PROCESS_ADDRESSES_H
#define KZ_PROCESS_ADDRESSES_H

#include "statemachine/base/status.h"
#include "statemachine/record/record.h"

#include <sys/socket.h>

#define KZ_NODE_ID_MAX 1000000

struct kz_address {
    char text[KZ_ADDRESS_SIZE_MAX + 1]; /* The address as it was written, or empty if not given. */
    bool is_name;                       /* True if the host is a name that must be resolved. */
    /* The socket address. Host names are not resolved here. If the host is a name, this holds the
     * wildcard address [::] and the port, so that a node listens on all interfaces. */
    struct sockaddr_storage socket;
};

/* Parses the SIZE bytes at TEXT as HOST:PORT. Errors: KZ_USAGE. */
enum kz_status kz_address_parse(const char *text, size_t size, struct kz_address *out_address,
                                struct kz_error *error);

/* Parses an address that a program only listens on and does not publish to other nodes. It must be
 * an IP address or localhost, with a port. Port 0 lets the kernel choose a port. Errors:
 * KZ_USAGE. */
enum kz_status kz_address_parse_listener(const char *text, struct kz_address *out_address,
                                         struct kz_error *error);

/* Returns ADDRESS as it was written. The result points into ADDRESS. */
struct kz_text kz_address_text(const struct kz_address *address);

bool kz_address_is_loopback(const struct kz_address *address);

/* Returns true for 0.0.0.0 and [::], which stand for all addresses of a machine. */
bool kz_address_is_wildcard(const struct kz_address *address);

/* One node in the value of --cluster. */
struct kz_roster_member {
    uint64_t id;
    struct kz_address peer;          /* The address at which other nodes connect to it. */
    uint8_t key[KZ_PUBLIC_KEY_SIZE]; /* Its public key, or zeros if none was given. */
};

/* The nodes of a new cluster, in the order in which the operator listed them. */
struct kz_roster {
    uint8_t count;
    struct kz_roster_member members[KZ_MEMBERS_MAX];
};

/* Adds the node with the given ID to ROSTER. The SIZE bytes at ADDRESS are HOST:PORT or
 * HOST:PORT#KEY. Errors: KZ_USAGE if the ID is 0, the ID or the address is a duplicate, the text is
 * malformed, or the roster is full. */
enum kz_status kz_roster_add(struct kz_roster *roster, uint64_t id, const char *address,
                             size_t size, struct kz_error *error);

/* Parses "1=HOST:PORT,2=HOST:PORT#KEY,…". Errors: KZ_USAGE. */
enum kz_status kz_roster_parse(const char *text, struct kz_roster *out_roster,
                               struct kz_error *error);

/* Returns the node with this ID, or NULL if there is none. */
const struct kz_roster_member *kz_roster_find(const struct kz_roster *roster, uint64_t id);

/* Parses the value of --cluster into the fields of a membership entry, in which all nodes are
 * voters and are sorted by ID. The addresses in the result point into TEXT. Errors: KZ_USAGE. */
enum kz_status kz_addresses_parse_membership(const char *text,
                                             struct kz_membership_fields *out_members,
                                             struct kz_error *error);

/* Parses a cluster ID: 32 hexadecimal digits that are not all zero. NAME is the option or
 * configuration key that supplied TEXT, for use in the error message. Errors: KZ_USAGE. */
enum kz_status kz_cluster_id_parse(const char *name, const char *text,
                                   uint8_t out[static KZ_ID_SIZE], struct kz_error *error);

#endif
