/* SPDX-License-Identifier: Apache-2.0 */
/* Reads `--cluster-id HEX` and `--cluster 1=ADDR:PORT[#KEY],2=…`: who a new cluster is. */
#ifndef KZ_BACKUP_MEMBERS_H
#define KZ_BACKUP_MEMBERS_H

#include "statemachine/record/record.h"

/* Reads a cluster's id, which is not zero. Errors: KZ_USAGE. */
enum kz_status kz_cluster_id_read(const char *text, uint8_t out[static KZ_ID_SIZE],
                                  struct kz_error *error);

/* Fills the members, voters in the order of their ids, whose texts point into TEXT. Errors:
 * KZ_USAGE. */
enum kz_status kz_members_read(const char *text, struct kz_membership_fields *out_members,
                               struct kz_error *error);

#endif
