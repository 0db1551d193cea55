// SPDX-License-Identifier: Apache-2.0
/** Verifies signatures with WebCrypto, for the keys that client/common/crypto/signature.c accepts. */
import { areEqual, type Bytes, fromHex } from "../../bytes";
import { createLibraryVerifier, isOrdinary } from "./ed25519";
import type { Signed } from "./signatureBatch";

const ED25519_PREFIX = fromHex("302a300506032b6570032100");
const P256_PREFIX = fromHex("3059301306072a8648ce3d020106082a8648ce3d03010703420004");
const P256 = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const KEY_COUNT_MAX = 20_000;

type Verifier = (signature: Bytes, text: Bytes) => Promise<boolean> | boolean;

async function createVerifier(key: Bytes): Promise<Verifier> {
  if (areEqual(key.subarray(0, -32), ED25519_PREFIX)) {
    const point = key.slice(-32);
    const imported = await crypto.subtle.importKey("raw", point, "Ed25519", false, ["verify"]).catch(() => null);
    // Chromium has Ed25519 only from version 137 on, and Firefox from version 129 on.
    if (!imported || !isOrdinary(point)) return createLibraryVerifier(point);
    // WebKitGTK accepts an unreduced S, so WebCrypto gets only an S below 2^252.
    return (signature, text) =>
      signature[63] < 16
        ? crypto.subtle.verify("Ed25519", imported, signature, text)
        : createLibraryVerifier(point)(signature, text);
  }
  if (!areEqual(key.subarray(0, -64), P256_PREFIX)) return () => false;
  const imported = await crypto.subtle.importKey("spki", key, P256, false, ["verify"]).catch(() => null);
  return (signature, text) => imported !== null && crypto.subtle.verify(P256, imported, signature, text);
}

/** Keeps the keys that it has imported. */
export class SignatureVerifier {
  private readonly byKey = new Map<string, Promise<Verifier>>();

  async isValid({ key, text, signature }: Signed): Promise<boolean> {
    const name: string = Reflect.apply(String.fromCharCode, null, key);
    let verifier = this.byKey.get(name);
    if (!verifier) {
      if (this.byKey.size === KEY_COUNT_MAX) this.byKey.clear();
      this.byKey.set(name, (verifier = createVerifier(key)));
    }
    return (await verifier)(signature, text);
  }
}
