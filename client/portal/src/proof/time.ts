// SPDX-License-Identifier: Apache-2.0
/** The time of a proof. A proof covers the time of its entry, but a checkpoint, and so a position, has none. */
import type { EntryProof } from "./entry";

/** The offset of the time in a record's header (docs/reference/ledger-format.md). */
const TIME = 4;
const WAIT_MAX_MS = 10_000;

/** Returns the time in this device's zone, as "2026-11-24T07:00". */
const toLocal = (ms: number): string =>
  new Date(ms - 60_000 * new Date(ms).getTimezoneOffset()).toISOString().slice(0, 16);

/** Returns when the proven entry was written. */
export const writtenAt = ({ record }: EntryProof): string =>
  toLocal(Number(new DataView(record.buffer, record.byteOffset).getBigUint64(TIME, true)));

/** Returns the time of the entry INDEX as the gateway tells it, or undefined if it does not. */
export function askTime(index: number): Promise<string | undefined> {
  const source = new EventSource(`/api/v1/events?from=${index}`);
  return new Promise<string | undefined>((resolve) => {
    source.addEventListener("entry", ({ data }) => resolve(toLocal(Date.parse(JSON.parse(data).time))));
    source.onerror = () => resolve(undefined);
    setTimeout(resolve, WAIT_MAX_MS);
  }).finally(() => source.close());
}
