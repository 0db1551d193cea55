// SPDX-License-Identifier: Apache-2.0
/** The Ed25519 key of an invitation. A library signs with it, because Chromium has Ed25519 only from version 137 on. */
import { network } from "words";

import { type Bytes, fromBase64, fromHex, join, sha256, toBase64url, toHex } from "../bytes";
import { Problem } from "../data/ask";
import type { Key } from "./key";

/** The bytes of a SubjectPublicKeyInfo that precede an Ed25519 key (RFC 8410). */
const SPKI_PREFIX = "302a300506032b6570032100";

/** Returns the seed of `#invitation=SEED`, or nothing unless SEED is exactly 32 bytes in unpadded base64url. */
export function readSeed(fragment: string): Bytes | undefined {
  // The last character holds 4 bits of the seed and 2 zero bits.
  const text = /^#invitation=([\w-]{42}[AEIMQUYcgkosw048])$/.exec(fragment)?.[1];
  return text === undefined ? undefined : fromBase64(`${text.replace(/-/g, "+").replace(/_/g, "/")}=`);
}

/** Throws: the Problem `not_loaded` if the library cannot be fetched. */
export async function keyOfSeed(seed: Bytes): Promise<Key> {
  const { getPublicKeyAsync, signAsync } = await import("@noble/ed25519").catch(() => {
    throw new Problem("not_loaded", network.offline);
  });
  const point = await getPublicKeyAsync(seed);
  const spki = join(fromHex(SPKI_PREFIX), point);
  return {
    spki,
    hash: toHex(await sha256(spki)),
    header: { alg: "EdDSA", jwk: { kty: "OKP", crv: "Ed25519", x: toBase64url(point) } },
    sign: (text) => signAsync(text, seed) as Promise<Bytes>,
  };
}
