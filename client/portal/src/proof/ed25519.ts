// SPDX-License-Identifier: Apache-2.0
// Checks Ed25519 signatures with the browser's own code, or, before Chromium 137, with a small library that
// is loaded only then.
import { type Bytes } from "../bytes";

async function importKey(key: Bytes): Promise<CryptoKey | null> {
  try {
    return await crypto.subtle.importKey("raw", key, "Ed25519", false, ["verify"]);
  } catch {
    return null; /* the browser does not know the algorithm, or the key is none: the library tells */
  }
}

/** Throws if the check could not be made, for example because the library did not load. */
export async function isSignedBy(key: Bytes, signature: Bytes, text: Bytes): Promise<boolean> {
  if (key.length !== 32 || signature.length !== 64) return false;
  const imported = await importKey(key);
  // WebKitGTK accepts an unreduced S, so WebCrypto gets only an S below 2^252.
  if (imported && signature[63] < 16) return crypto.subtle.verify("Ed25519", imported, signature, text);
  const { hashes, verifyAsync } = await import("@noble/ed25519");
  if (!(crypto.subtle as unknown)) hashes.sha512Async = async (text) => (await import("./sha512")).sha512(text) as Bytes;
  return verifyAsync(signature, text, key, { zip215: false });
}
