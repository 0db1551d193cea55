/* SPDX-License-Identifier: Apache-2.0 */
/* The codes of the languages. */
#include "client/services/shared/language.h"

const char *const kz_languages[KZ_LANGUAGE_END] = {"kk", "ru", "en"};
