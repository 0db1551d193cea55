/* SPDX-License-Identifier: Apache-2.0 */
/* Prints 1 or 0 for each triple of hexadecimal arguments KEY TEXT SIGNATURE, as the native programs
 * judge it. */
#include "client/common/crypto/signature.h"
#include "statemachine/base/assert.h"
#include "statemachine/base/hex.h"

#include <stdio.h>
#include <string.h>

int main(int count, char **arguments)
{
    for (int first = 1; first + 3 <= count; first += 3) {
        uint8_t parts[3][128];
        size_t sizes[3];
        for (int i = 0; i < 3; i++) {
            sizes[i] = strlen(arguments[first + i]) / 2;
            KZ_ASSERT(sizes[i] <= sizeof parts[i] &&
                      kz_hex_read(arguments[first + i], parts[i], sizes[i]));
        }
        (void)printf("%d\n", kz_signature_verify(parts[0], sizes[0], parts[1], sizes[1], parts[2]));
    }
    return 0;
}
