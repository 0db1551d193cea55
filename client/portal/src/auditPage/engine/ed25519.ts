// SPDX-License-Identifier: Apache-2.0
/** Ed25519 verification with exactly the answers of OpenSSL, for the cases in which WebCrypto does not give them. The
 * library's own verify() multiplies by the cofactor, and so accepts signatures that kezek-audit rejects. */
import { Point } from "@noble/ed25519";

import { areEqual, type Bytes, join, toHex } from "../../bytes";

const { p: PRIME, n: ORDER } = Point.CURVE();

const readNumber = (littleEndian: Uint8Array) => BigInt(`0x${toHex(littleEndian.slice().reverse())}`);

/** Returns true if KEY has an unreduced y, or a y whose x is zero and may have a sign. Firefox rejects such encodings. */
export function mayBeNonCanonical(key: Bytes): boolean {
  const y = BigInt.asUintN(255, readNumber(key));
  return y === 1n || y >= PRIME - 1n;
}

function decode(key: Bytes): Point | undefined {
  try {
    return Point.fromBytes(key, true);
  } catch {
    return undefined;
  }
}

/** Returns a function that checks R = [S]B - [k]A (RFC 8032, section 5.1.7). */
export function createLibraryVerifier(key: Bytes) {
  const point = decode(key);
  return async (signature: Bytes, text: Bytes) => {
    const [r, s] = [signature.subarray(0, 32), readNumber(signature.subarray(32))];
    if (!point || s >= ORDER) return false;
    const k = readNumber(new Uint8Array(await crypto.subtle.digest("SHA-512", join(r, key, text)))) % ORDER;
    return areEqual(r, Point.BASE.multiplyUnsafe(s).subtract(point.multiplyUnsafe(k)).toBytes());
  };
}
