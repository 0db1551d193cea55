/* SPDX-License-Identifier: Apache-2.0 */
/* The file with the name and the password for the mail server. */
#ifndef KZ_NOTIFIER_CHANNELS_MAIL_LOGIN_H
#define KZ_NOTIFIER_CHANNELS_MAIL_LOGIN_H

#include "statemachine/base/status.h"

#define KZ_MAIL_LOGIN_SIZE 512
/* The file that kezek-messages.service passes to the service as a systemd credential, so that it
 * may be readable only by root. */
#define KZ_MAIL_LOGIN_CREDENTIAL_PATH "/etc/kezek/mail-login"

struct kz_mail_login {
    char name[KZ_MAIL_LOGIN_SIZE];
    char password[KZ_MAIL_LOGIN_SIZE];
};

/* Reads NAME:PASSWORD from the first line of the file PATH that is not blank. A byte order mark,
 * and spaces around the name, are ignored. Spaces in the password count. The caller wipes
 * OUT_LOGIN.
 * Errors: KZ_USAGE (the content is invalid), KZ_NOT_FOUND, KZ_IO. */
enum kz_status kz_mail_login_read(const char *path, struct kz_mail_login *out_login,
                                  struct kz_error *error);

#endif
