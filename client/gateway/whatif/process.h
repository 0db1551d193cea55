/* SPDX-License-Identifier: Apache-2.0 */
/* The what-if process, `kezek-gateway trial`. It runs one simulation (simulation.h) on the
 * gateway's mirror and exits. It has limits on CPU time and memory, and runs at the lowest
 * priority.
 *
 *   input:  a `policy` command as one line of JSON (client/common/json)
 *   output: {from, to, was, with}, where the last two are as in struct kz_whatif_results
 *
 * The exit code is 0 on success, or one of the two below. Any other code means that the simulation
 * failed.
 */
#ifndef KZ_WHATIF_PROCESS_H
#define KZ_WHATIF_PROCESS_H

#define KZ_WHATIF_SHORT   3 /* The territory's history is too short. */
#define KZ_WHATIF_REFUSED 4 /* The rules refuse the settings. */

/* Runs the simulation on the mirror in the directory DATA. Returns the exit code of the process. */
int kz_whatif_process_run(const char *data);

#endif
