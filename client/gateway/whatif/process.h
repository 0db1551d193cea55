/* SPDX-License-Identifier: Apache-2.0 */
/* `kezek-gateway trial`: a process of its own that tries other settings on the gateway's copy of
 * the ledger (client/gateway/whatif), and ends. It has a bound on time and memory, and gives way to
 * everything else on the machine.
 *
 *   input:  a `policy` as a line of JSON (client/common/json)
 *   output: {from, to, was, with}, the last two as in struct kz_whatif_results
 *
 * Exit codes: 0; KZ_WHATIF_SHORT; KZ_WHATIF_REFUSED; anything else: it could not. */
#ifndef KZ_WHATIF_PROCESS_H
#define KZ_WHATIF_PROCESS_H

#define KZ_WHATIF_SHORT   3 /* the town has too little history */
#define KZ_WHATIF_REFUSED 4 /* the rules refuse these settings */

/* Tries on the copy in the directory DATA. Returns: the exit code. */
int kz_whatif_process_run(const char *data);

#endif
