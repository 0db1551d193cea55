/* SPDX-License-Identifier: Apache-2.0 */
/* libkezek: the adapter that performs a client's I/O on a libuv loop.
 *
 * You can start requests with the functions of <kezek/kezek_client.h> at any time on the loop's
 * thread. The adapter sends them before the loop next waits, and enforces their timeouts.
 */
#ifndef KEZEK_UV_H
#define KEZEK_UV_H

#include <kezek/kezek_client.h>

#ifdef __cplusplus
extern "C" {
#endif

struct uv_loop_s;
struct kezek_uv;

/* Creates a client whose I/O runs on LOOP. The handle keeps the loop alive until it is closed.
 * Returns the handle, or NULL with ERROR filled in. */
KEZEK_API struct kezek_uv *kezek_uv_open(struct uv_loop_s *loop,
                                         const struct kezek_options *options,
                                         struct kezek_error *error);

/* Returns the client of HANDLE, on which you start requests. */
KEZEK_API struct kezek_client *kezek_uv_client(struct kezek_uv *handle);

/* Starts to close HANDLE. It is safe to call this from the client's callbacks. The loop first
 * closes the underlying libuv handles. All pending requests then complete with KEZEK_CLOSED, the
 * callback CLOSED is called with DATA, and HANDLE is freed. CLOSED may be NULL. */
KEZEK_API void kezek_uv_close(struct kezek_uv *handle, void (*closed)(void *data), void *data);

#ifdef __cplusplus
}
#endif

#endif
