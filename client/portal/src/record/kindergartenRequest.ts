// SPDX-License-Identifier: Apache-2.0
/** The request id that creates a kindergarten. See statemachine/record/kindergarten_request.h. */
import { fromText, toHex } from "../bytes";

/** Returns the id as 32 hex digits. Of several clients that choose the same number, only the first succeeds. */
export function kindergartenRequest(number: number): string {
  const bytes = new Uint8Array(16);
  bytes.set(fromText("kezek/kgrtn/"));
  new DataView(bytes.buffer).setUint32(12, number, true);
  return toHex(bytes);
}
