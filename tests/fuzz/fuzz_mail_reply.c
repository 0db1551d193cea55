/* SPDX-License-Identifier: Apache-2.0 */
/* Fuzzes a mail server's reply. What is logged must be printable and must have no address. */
#include "client/services/notifier/channels/mail_reply.h"
#include "statemachine/base/assert.h"

#include <stdint.h>

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    struct kz_mail_reply reply = {0};
    char text[KZ_MAIL_REPLY_SIZE];

    kz_mail_reply_append(&reply, (const char *)data, size / 2);
    kz_mail_reply_append(&reply, (const char *)data + size / 2, size - size / 2);
    if (kz_mail_reply_is_unknown_recipient(&reply, "kezek@example.kz", "ana@example.kz"))
        KZ_ASSERT(reply.text[0] == '5');
    if (kz_mail_reply_fault(&reply, KZ_MAIL_MESSAGE, "ana@example.kz") != KZ_FAULT_UNCLEAR)
        KZ_ASSERT(reply.text[0] == '4' || reply.text[0] == '5');
    kz_mail_reply_redact(&reply, "ana@example.kz", text);
    for (const char *c = text; *c != '\0'; c++)
        KZ_ASSERT(*c >= ' ' && *c <= '~' && *c != '@');
    return 0;
}
