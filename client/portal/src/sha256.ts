// SPDX-License-Identifier: Apache-2.0
/** SHA-256 for a browser without WebCrypto. An import() of the library itself would also bundle its other hashes. */
export { sha256 } from "@noble/hashes/sha2.js";
