// SPDX-License-Identifier: Apache-2.0
/** Generates and hashes the secret bytes of a family's code. A page that only reads codes does not load this. */
import { fromHex, sha256, toHex } from "../bytes";
import { checkDigit, DIGITS } from "./code";

export function drawCode(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  const digits = BigInt(`0x${toHex(bytes)}`).toString().padStart(DIGITS - 1, "0");
  return digits + checkDigit(digits);
}

/** Returns the SHA-256 hash of the code's bytes in hexadecimal, which is what the ledger stores. */
export async function hashCode(code: string): Promise<string> {
  const bytes = BigInt(code.slice(0, -1)).toString(16).padStart(32, "0");
  return toHex(await sha256(fromHex(bytes)));
}
