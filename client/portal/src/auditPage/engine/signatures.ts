// SPDX-License-Identifier: Apache-2.0
/** Verifies signatures with WebCrypto, for the keys that client/common/crypto/signature.c accepts. */
import { areEqual, type Bytes, fromHex, join } from "../../bytes";
import { createLibraryVerifier, isOrdinary } from "./ed25519";
import { EngineError } from "./messages";
import type { Signed } from "./signatureBatch";

const ED25519_PREFIX = fromHex("302a300506032b6570032100");
const P256_PREFIX = fromHex("3059301306072a8648ce3d020106082a8648ce3d03010703420004");
/** The curve's generator (FIPS 186-4, section D.1.2.3), which is a valid public key. */
const P256_GENERATOR = fromHex(
  "6b17d1f2e12c4247f8bce6e563a440f277037d812deb33a0f4a13945d898c296" +
    "4fe342e2fe1a7f9b8ee7eb4a7c0f9e162bce33576b315ececbb6406837bf51f5",
);
const P256 = { name: "ECDSA", namedCurve: "P-256", hash: "SHA-256" };
const KEY_COUNT_MAX = 20_000;

type Verifier = (signature: Bytes, text: Bytes) => Promise<boolean> | boolean;

const importP256 = (key: Bytes) => crypto.subtle.importKey("spki", key, P256, false, ["verify"]).catch(() => null);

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
  const imported = await importP256(key);
  // A refused key is invalid only if the browser accepts a valid one.
  if (!imported && !(await importP256(join(P256_PREFIX, P256_GENERATOR)))) {
    throw new EngineError("old_browser", "WebCrypto does not support P-256.");
  }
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
