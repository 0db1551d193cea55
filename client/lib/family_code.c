/* SPDX-License-Identifier: Apache-2.0 */
/* Generates request ids and family codes, and converts family codes to and from digits. A family
 * code is the secret that authorizes actions on an application. Ids and codes are both 16 random
 * bytes. A family code is shown to people as 40 decimal digits:
 *
 *   digits 1 to 39   The bytes as one big-endian number.
 *   digit 40         A Damm check digit, which detects every single wrong digit and every swap
 *                    of two adjacent digits.
 */
#include "client/lib/client.h"

#include "log/merkle/sha256.h"

#include <errno.h>
#include <string.h>
#include <sys/random.h>

#define DIGITS 40

/* Returns the Damm check digit of COUNT digits. The same function also validates a code: if DIGITS
 * already ends with its correct check digit, the result is 0. */
static unsigned check_digit(const uint8_t *digits, unsigned count)
{
    static const uint8_t table[10][10] = {
        {0, 3, 1, 7, 5, 9, 8, 6, 4, 2}, {7, 0, 9, 2, 1, 5, 4, 8, 6, 3},
        {4, 2, 0, 6, 8, 7, 1, 3, 5, 9}, {1, 7, 5, 0, 9, 8, 3, 4, 2, 6},
        {6, 1, 2, 3, 0, 4, 5, 9, 7, 8}, {3, 6, 7, 4, 2, 0, 9, 5, 8, 1},
        {5, 8, 6, 9, 7, 2, 0, 1, 3, 4}, {8, 9, 4, 5, 3, 6, 2, 0, 1, 7},
        {9, 4, 3, 8, 6, 1, 7, 2, 0, 5}, {2, 5, 8, 1, 4, 3, 6, 7, 9, 0},
    };
    unsigned interim = 0;
    for (unsigned i = 0; i < count; i++)
        interim = table[interim][digits[i]];
    return interim;
}

/* Divides the number in BYTES by 10 and returns the remainder. */
static uint8_t take_digit(uint8_t bytes[static KZ_CODE_SIZE])
{
    unsigned rest = 0;
    for (unsigned i = 0; i < KZ_CODE_SIZE; i++) {
        rest = rest << 8 | bytes[i];
        bytes[i] = (uint8_t)(rest / 10);
        rest %= 10;
    }
    return (uint8_t)rest;
}

/* Multiplies the number in BYTES by 10 and adds DIGIT. Returns false on overflow. */
static bool add_digit(uint8_t bytes[static KZ_CODE_SIZE], uint8_t digit)
{
    unsigned carry = digit;
    for (unsigned i = KZ_CODE_SIZE; i-- > 0;) {
        carry += 10u * bytes[i];
        bytes[i] = (uint8_t)carry;
        carry >>= 8;
    }
    return carry == 0;
}

/* Each id comes directly from the kernel, so a forked process never repeats its parent's ids. */
enum kezek_code kezek_draw_request(uint8_t out_request[16], struct kezek_error *error)
{
    if (out_request == NULL) return kz_fail_null(error);
    if (getrandom(out_request, KZ_ID_SIZE, 0) == KZ_ID_SIZE) return KEZEK_OK;
    return kz_fail(error, KEZEK_UNAVAILABLE, "cannot get random numbers from the system: %s",
                   strerror(errno));
}

enum kezek_code kezek_draw_code(char out_digits[KEZEK_CODE_SIZE], struct kezek_error *error)
{
    uint8_t bytes[KZ_CODE_SIZE];
    uint8_t digits[DIGITS];

    if (out_digits == NULL) return kz_fail_null(error);
    /* A family code is 16 random bytes, like a request id, so the same generator is used. */
    enum kezek_code code = kezek_draw_request(bytes, error);
    if (code != KEZEK_OK) return code;
    for (unsigned i = DIGITS - 1; i-- > 0;)
        digits[i] = take_digit(bytes);
    digits[DIGITS - 1] = (uint8_t)check_digit(digits, DIGITS - 1);
    for (unsigned i = 0; i < DIGITS; i++)
        out_digits[i] = (char)('0' + digits[i]);
    out_digits[DIGITS] = '\0';
    return KEZEK_OK;
}

enum kezek_code kz_code_read(const char *text, uint8_t out_bytes[static KZ_CODE_SIZE],
                             struct kezek_error *error)
{
    uint8_t digits[DIGITS];
    uint8_t bytes[KZ_CODE_SIZE] = {0};
    unsigned count = 0;
    bool fits = true;

    for (; *text != '\0'; text++) {
        if (*text == ' ' || *text == '-') continue;
        if (*text < '0' || *text > '9' || count == DIGITS) break;
        digits[count++] = (uint8_t)(*text - '0');
    }
    if (count != DIGITS || *text != '\0')
        return kz_fail(error, KEZEK_USAGE, "code: a family code must have 40 digits");
    for (unsigned i = 0; i < DIGITS - 1; i++)
        fits = fits && add_digit(bytes, digits[i]);
    if (!fits || check_digit(digits, DIGITS) != 0) {
        return kz_fail(error, KEZEK_USAGE, "code: a digit is wrong, or two are swapped");
    }
    memcpy(out_bytes, bytes, KZ_CODE_SIZE);
    return KEZEK_OK;
}

enum kezek_code kezek_hash_code(const char *digits, uint8_t out_hash[32], struct kezek_error *error)
{
    uint8_t bytes[KZ_CODE_SIZE];

    if (digits == NULL || out_hash == NULL) return kz_fail_null(error);
    enum kezek_code code = kz_code_read(digits, bytes, error);
    if (code == KEZEK_OK) kz_sha256(bytes, sizeof bytes, out_hash);
    return code;
}
