/* SPDX-License-Identifier: Apache-2.0 */
/* How a program that waits for its own writes moves its watch to the leader. */
#ifndef KZ_LIB_NEAR_LEADER_H
#define KZ_LIB_NEAR_LEADER_H

#include <kezek/kezek_client.h>

/* Moves WATCHER, a client with the option `any_node`, from a follower to the leader, if WRITER is
 * connected to that leader and has found it near. A follower learns of a commit a millisecond or
 * two after the leader has responded to WRITER. */
void kz_link_join_near_leader(struct kezek_client *watcher, const struct kezek_client *writer);

#endif
