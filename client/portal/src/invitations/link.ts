// SPDX-License-Identifier: Apache-2.0
/** The link of a head's invitation. Its secret is in the fragment, which a browser never sends to a server. */
import { sha256, toHex } from "../bytes";

const SECRET_SIZE = 16;

/** Returns a new secret, and the hash that the gateway stores. */
export async function makeSecret(): Promise<{ secret: string; hash: string }> {
  const bytes = crypto.getRandomValues(new Uint8Array(SECRET_SIZE));
  return { secret: toHex(bytes), hash: toHex(await sha256(bytes)) };
}

export const linkOf = (origin: string, secret: string): string => `${origin}/kk/staff/join#invite=${secret}`;

/** Returns the secret in FRAGMENT. It ignores the punctuation that follows a link in a message. */
export const readSecret = (fragment: string): string | undefined => /^#invite=([0-9a-f]{32})(?![0-9a-z])/i.exec(fragment)?.[1];
