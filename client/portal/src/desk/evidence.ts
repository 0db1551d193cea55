// SPDX-License-Identifier: Apache-2.0
/** The mark of a paper that a clerk has seen: a salted hash of one line of text. The line and the salt are printed for the
 * department's file and kept nowhere else, so that the ledger never says why a family is served first. */
import { fromText, join, sha256, toHex } from "../bytes";

export interface Mark {
  text: string;
  /** 64 hex digits. */
  salt: string;
  /** What the ledger has: 32 hex digits. */
  evidence: string;
}

export const NO_EVIDENCE = "0".repeat(32);

export const evidenceOf = async (salt: Uint8Array, text: string): Promise<string> =>
  toHex((await sha256(join(salt, fromText(text)))).slice(0, 16));

export async function markOf(text: string): Promise<Mark> {
  const salt = crypto.getRandomValues(new Uint8Array(32));
  return { text, salt: toHex(salt), evidence: await evidenceOf(salt, text) };
}
