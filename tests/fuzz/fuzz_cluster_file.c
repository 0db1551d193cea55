/* SPDX-License-Identifier: Apache-2.0 */
/* A cluster file as anybody may have written it. What was read is written, and that is read and
 * written alike. */
#include "client/lib/trust/cluster_file.h"
#include "statemachine/base/assert.h"

#include <string.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static struct kz_trusted_cluster cluster;
    static struct kz_trusted_cluster back;
    char text[KZ_CLUSTER_FILE_SIZE_MAX];
    char again[KZ_CLUSTER_FILE_SIZE_MAX];
    struct kz_error error;

    if (kz_cluster_file_parse((const char *)data, size, "a", &cluster, &error) != KZ_OK) return 0;
    size = kz_cluster_file_format(&cluster, text);
    KZ_ASSERT(kz_cluster_file_parse(text, size, "a", &back, &error) == KZ_OK);
    KZ_ASSERT(kz_cluster_file_format(&back, again) == size);
    KZ_ASSERT(back.witnesses.witnesses.count == cluster.witnesses.witnesses.count);
    KZ_ASSERT(back.witnesses.required == cluster.witnesses.required);
    KZ_ASSERT(back.witnesses.max_age_hours == cluster.witnesses.max_age_hours);
    KZ_ASSERT(memcmp(again, text, size) == 0);
    return 0;
}
