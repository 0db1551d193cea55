// SPDX-License-Identifier: Apache-2.0
/** Ed25519 verification with exactly the answers of OpenSSL, for the cases in which WebCrypto does not give them. The
 * library's own verify() multiplies by the cofactor, and so accepts signatures that kezek-audit rejects. */
import { Point } from "@noble/ed25519";

import { areEqual, type Bytes, join, toHex } from "../../bytes";

const ORDER = Point.CURVE().n;

const readNumber = (littleEndian: Uint8Array) => BigInt(`0x${toHex(littleEndian.slice().reverse())}`);

function decode(key: Bytes): Point | undefined {
  try {
    return Point.fromBytes(key, true);
  } catch {
    return undefined;
  }
}

/** Returns true if KEY is the canonical encoding of a point of prime order, as every generated key is. Browsers
 * disagree about other keys, and some of those crash WebKitGTK. */
export function isOrdinary(key: Bytes): boolean {
  const point = decode(key);
  return point !== undefined && areEqual(point.toBytes(), key) && !point.is0() && point.isTorsionFree();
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
