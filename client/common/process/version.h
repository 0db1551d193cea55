/* SPDX-License-Identifier: Apache-2.0 */
/* The version of the running program. libkezek has its own, kezek_version(). */
#ifndef KZ_PROCESS_VERSION_H
#define KZ_PROCESS_VERSION_H

/* Returns the output of ops/version at build time, as a static string. It is one word, which needs
 * no escaping in JSON, a log line or a metric's label. */
const char *kz_version(void);

#endif
