/* SPDX-License-Identifier: Apache-2.0 */
/* The tag of a family code, with which a clerk states which code a new one replaces. It is a
 * truncated hash of the application's number and the stored hash, so it reveals neither the code
 * nor which applications share one. */
#ifndef KZ_VIEWS_CODE_TAG_H
#define KZ_VIEWS_CODE_TAG_H

#include "statemachine/rules/machine.h"

#define KZ_CODE_TAG_TEXT_SIZE 17

uint64_t kz_code_tag(const struct kz_machine *machine, uint64_t application);

/* Writes the tag as 16 hexadecimal digits, and returns OUT. */
char *kz_code_tag_write(const struct kz_machine *machine, uint64_t application,
                        char out[static KZ_CODE_TAG_TEXT_SIZE]);

#endif
