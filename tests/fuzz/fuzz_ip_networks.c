/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes the parser of IP addresses and networks. The name of every parsed address is an address
 * too, and a network of one address contains that address. */
#include "client/services/gateway/http/ip_address.h"
#include "statemachine/base/assert.h"

#include <stdlib.h>
#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct kz_ip_networks networks = {.count = 0};
    char *text = strndup(size == 0 ? "" : (const char *)data, size);

    KZ_ASSERT(text != NULL);
    const char *rest = kz_ip_networks_add(&networks, text);
    KZ_ASSERT(rest == NULL || *rest != '\0');
    for (unsigned i = 0; i < networks.count; i++) {
        const struct kz_ip_network *network = &networks.items[i];
        char name[INET6_ADDRSTRLEN];
        struct in6_addr named;

        kz_ip_name(&network->address, name);
        KZ_ASSERT(network->prefix_bits <= 128 && kz_ip_parse(name, strlen(name), &named));
        KZ_ASSERT(kz_ip_networks_contain(&networks, &network->address) ||
                  network->prefix_bits < 128);
    }
    free(text);
    return 0;
}
