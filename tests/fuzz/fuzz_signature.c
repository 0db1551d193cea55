/* SPDX-License-Identifier: Apache-2.0 */
/* Keys and signatures of whatever form: the first byte is the key's size, then come the key, the
 * signature and the text. No fuzzer finds a right one; only the corpus has some. */
#include "client/common/crypto/signature.h"

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    if (size == 0 || size < 1 + data[0] + (size_t)KZ_SIGNATURE_SIZE) return 0;

    const uint8_t *signature = data + 1 + data[0];
    const uint8_t *text = signature + KZ_SIGNATURE_SIZE;
    (void)kz_signature_verify(data + 1, data[0], text, (size_t)(data + size - text), signature);
    return 0;
}
