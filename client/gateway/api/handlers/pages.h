/* SPDX-License-Identifier: Apache-2.0 */
/* The portal's pages. That of a number is completed, so that it can be read without scripts, and
 * needs no second question. */
#ifndef KZ_HANDLERS_PAGES_H
#define KZ_HANDLERS_PAGES_H

#include "client/gateway/api/call.h"

/* Answers with the file that the path names; without one, with 404 and the language's page
 * "404.html". "/" leads to the pages of a language. */
void kz_pages_answer(struct kz_call *call);

#endif
