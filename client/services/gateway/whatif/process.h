/* SPDX-License-Identifier: Apache-2.0 */
/* The what-if process, `kezek-gateway trial`. It runs one simulation (simulation.h) on the
 * gateway's mirror and exits. It has limits on CPU time and memory, and runs at the lowest
 * priority.
 *
 * Its standard input is a `policy` command with the settings to simulate, as one line of JSON
 * (client/common/json). Its standard output is a JSON object with the period (`from`, `to`), the
 * real results (`was`) and the simulated results (`with`). See struct kz_whatif_results.
 *
 * The exit code is 0 on success, or one of the two below. Any other code means that the simulation
 * failed.
 */
#ifndef KZ_WHATIF_PROCESS_H
#define KZ_WHATIF_PROCESS_H

#define KZ_WHATIF_SHORT 3 /* The territory's history is too short. */
/* The queue rules do not allow the settings that were to be simulated. */
#define KZ_WHATIF_REFUSED 4

/* Runs the simulation on the mirror in the directory DATA. Returns the exit code of the process. */
int kz_whatif_process_run(const char *data);

#endif
