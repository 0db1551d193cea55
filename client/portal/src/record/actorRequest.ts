// SPDX-License-Identifier: Apache-2.0
/** The request id that creates an actor. See statemachine/record/actor_request.h. */
import { fromText, toHex } from "../bytes";

/** Returns the id as 32 hex digits. Of several clients that choose the same number, only the first succeeds. */
export function actorRequest(number: number): string {
  const bytes = new Uint8Array(16);
  bytes.set(fromText("kezek/actor/"));
  new DataView(bytes.buffer).setUint32(12, number, true);
  return toHex(bytes);
}
