/* SPDX-License-Identifier: Apache-2.0 */
/* The launcher of what-if simulations. It starts `kezek-gateway trial` (process.h) as a child
 * process and collects its output. Only one simulation runs at a time, and further requests are
 * refused until it ends. */
#ifndef KZ_WHATIF_LAUNCHER_H
#define KZ_WHATIF_LAUNCHER_H

#include <stddef.h>
#include <uv.h>

struct kz_whatif_launcher;

/* Receives the result of a simulation. CODE is the exit code of the process, or -1 if it was killed
 * or could not be started. TEXT has the SIZE bytes of its standard output. */
typedef void (*kz_whatif_callback)(void *data, int code, char *text, size_t size);

/* Creates a launcher. DATA is the directory of the gateway's mirror, and the string must outlive
 * the launcher. */
struct kz_whatif_launcher *kz_whatif_launcher_create(uv_loop_t *loop, const char *data);

/* Starts a simulation. LINE has SIZE bytes of JSON with the settings to simulate. CALLBACK is
 * called with CALLBACK_DATA, always after this function has returned. Returns false if another
 * simulation is running or LINE is too long. */
bool kz_whatif_launcher_begin(struct kz_whatif_launcher *launcher, const char *line, size_t size,
                              kz_whatif_callback callback, void *callback_data);

/* Kills the running simulation, if there is one. The gateway calls this when it shuts down. */
void kz_whatif_launcher_stop(struct kz_whatif_launcher *launcher);

/* Frees the launcher. Call it after the event loop has ended. */
void kz_whatif_launcher_destroy(struct kz_whatif_launcher *launcher);

#endif
