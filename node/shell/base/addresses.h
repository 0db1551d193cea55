/* SPDX-License-Identifier: Apache-2.0 */
/* Addresses as operators write them: 127.0.0.1:7001, [::1]:7001, node1:7001. A host name is looked
 * up for each connection (sockets/dial.c), but for localhost, which is 127.0.0.1. Pure. */
#ifndef KZ_BASE_ADDRESSES_H
#define KZ_BASE_ADDRESSES_H

#include "statemachine/base/status.h"
#include "statemachine/record/record.h"

#include <stdbool.h>
#include <sys/socket.h>

struct kz_address {
    char text[KZ_ADDRESS_SIZE_MAX + 1]; /* as it was written; empty: none */
    bool is_name;                       /* its host has to be looked up */
    struct sockaddr_storage socket;     /* of a name: [::] and the port, where its node listens */
};

/* Reads HOST:PORT. Errors: KZ_USAGE, with what is allowed. */
enum kz_status kz_address_parse(const char *text, size_t size, struct kz_address *out_address,
                                struct kz_error *error);

/* Returns: ADDRESS as it was written; the text stays in it. */
struct kz_text kz_address_text(const struct kz_address *address);

bool kz_address_is_loopback(const struct kz_address *address);

/* Returns: whether it is 0.0.0.0 or [::], which means all addresses of a machine. */
bool kz_address_is_everywhere(const struct kz_address *address);

/* A node of --cluster: its raft id, the address of its peer port, and perhaps its public key. */
struct kz_roster_member {
    uint64_t id;
    struct kz_address peer;
    uint8_t key[KZ_PUBLIC_KEY_SIZE]; /* zero: not given */
};

struct kz_roster {
    uint8_t count;
    struct kz_roster_member members[KZ_MEMBERS_MAX];
};

/* Adds the member at ADDRESS, HOST:PORT or HOST:PORT#KEY. Errors: KZ_USAGE (id 0 or given twice, an
 * address given twice, no key of 64 hex digits, too many). */
enum kz_status kz_roster_add(struct kz_roster *roster, uint64_t id, const char *address,
                             size_t size, struct kz_error *error);

/* Reads "1=HOST:PORT,2=HOST:PORT#KEY,…" into an empty roster. Errors: KZ_USAGE. */
enum kz_status kz_roster_parse(const char *text, struct kz_roster *out_roster,
                               struct kz_error *error);

/* Returns: the member ID, NULL when there is none. */
const struct kz_roster_member *kz_roster_find(const struct kz_roster *roster, uint64_t id);

/* Reads a number of MIN to MAX, all of TEXT, without sign. Returns: whether it is one. */
bool kz_number_parse(const char *text, size_t size, uint64_t min, uint64_t max,
                     uint64_t *out_number);

#endif
