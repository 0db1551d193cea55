/* SPDX-License-Identifier: Apache-2.0 */
/* The words in which every program refuses another that is too old. They name the oldest release
 * that passes KZ_PROTOCOL_VERSION_MIN, KZ_PEER_VERSION_MIN and kz_rules_peer_min(). */
#ifndef KZ_PROTOCOL_OLDEST_RELEASE_H
#define KZ_PROTOCOL_OLDEST_RELEASE_H

#define KZ_TOO_OLD_TEXT "older than Kezek 0.6.0"
/* The advice that follows if the program is a node. */
#define KZ_FULL_STOP_HINT "upgrade such nodes with a full stop (docs/operating/upgrade.md)"

#endif
