/* SPDX-License-Identifier: Apache-2.0 */
/* Asks the keys process for pseudonyms. */
#ifndef KZ_PSEUDONYMS_CLIENT_H
#define KZ_PSEUDONYMS_CLIENT_H

#include <stdint.h>
#include <uv.h>

#define KZ_PSEUDONYM_SIZE 16

enum kz_pseudonym_answer {
    KZ_PSEUDONYM_OK,
    KZ_PSEUDONYM_NONE, /* nobody has this number, or its year's key was destroyed */
    KZ_PSEUDONYM_BUSY, /* too many are asked for, or the process is not there */
};

typedef void (*kz_pseudonym_callback)(void *data, enum kz_pseudonym_answer answer,
                                      const uint8_t child[static KZ_PSEUDONYM_SIZE]);

struct kz_pseudonyms;

/* PATH is the process's socket; it is connected to when it is needed. */
struct kz_pseudonyms *kz_pseudonyms_open(uv_loop_t *loop, const char *path);

/* What still waits is answered with BUSY. The loop frees it. */
void kz_pseudonyms_close(struct kz_pseudonyms *pseudonyms);

/* Calls CALLBACK once, now or later. IIN is not kept after that. */
void kz_pseudonyms_ask(struct kz_pseudonyms *pseudonyms, const char *iin,
                       kz_pseudonym_callback callback, void *data);

#endif
