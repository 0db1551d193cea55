/* SPDX-License-Identifier: Apache-2.0 */
/* Starts `kezek-gateway trial` (process.h) and reads its answer. One at a time: who asks meanwhile
 * is told to come back. */
#ifndef KZ_WHATIF_LAUNCHER_H
#define KZ_WHATIF_LAUNCHER_H

#include <stdbool.h>
#include <stddef.h>
#include <uv.h>

struct kz_whatif_launcher;

/* CODE is the process's exit code; −1: it was ended. TEXT is its output. */
typedef void (*kz_trials_callback)(void *data, int code, char *text, size_t size);

/* DATA is the directory of the gateway's copy of the ledger, and outlives it. */
struct kz_whatif_launcher *kz_whatif_launcher_create(uv_loop_t *loop, const char *data);

/* Tries the policy that the SIZE bytes at LINE are. CALLBACK is called with ITS_DATA, always later.
 * Returns: false while another one is tried. */
bool kz_whatif_launcher_begin(struct kz_whatif_launcher *trials, const char *line, size_t size,
                              kz_trials_callback callback, void *its_data);

/* Ends what is under way: the gateway stops. */
void kz_whatif_launcher_stop(struct kz_whatif_launcher *trials);

/* Is called after the loop has ended. */
void kz_whatif_launcher_destroy(struct kz_whatif_launcher *trials);

#endif
