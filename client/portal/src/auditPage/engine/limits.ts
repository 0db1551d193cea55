// SPDX-License-Identifier: Apache-2.0
/** The largest ledger that the page accepts. */
import { areEqual, fromText, sha256 } from "../../bytes";
import { readBlob } from "./loadedFile";
import { EngineError } from "./messages";

export const ENTRY_COUNT_MAX = 4_000_000;
export const LEDGER_SIZE_MAX = 1 << 30;

/** The layout of log/ledger_file/format.h. */
const MAGIC_AND_VERSION = fromText("KEZEKLGR\x01\0\0\0");
const [NOTE_SIZE_OFFSET, COUNT_OFFSET, NOTE_OFFSET, NOTE_SIZE_MAX, CHECKSUM_SIZE] = [12, 16, 32, 16384, 32];

/** Returns the number of entries, or 0 if the header is not intact. The module then says what is wrong with it. */
export async function countEntries(ledger: Blob): Promise<number> {
  const header = await readBlob(ledger.slice(0, NOTE_OFFSET + NOTE_SIZE_MAX + CHECKSUM_SIZE));
  if (header.length < NOTE_OFFSET || !areEqual(header.subarray(0, NOTE_SIZE_OFFSET), MAGIC_AND_VERSION)) return 0;
  const view = new DataView(header.buffer);
  const end = NOTE_OFFSET + view.getUint32(NOTE_SIZE_OFFSET, true);
  const isIntact = areEqual(await sha256(header.subarray(0, end)), header.subarray(end, end + CHECKSUM_SIZE));
  return isIntact ? Number(view.getBigUint64(COUNT_OFFSET, true)) : 0;
}

/** Rejects if LEDGER exceeds a limit. It reads only the header. */
export async function checkLimits(ledger: Blob | undefined) {
  if (!ledger) return;
  if (ledger.size > LEDGER_SIZE_MAX) {
    throw new EngineError("too_large", `The file has ${ledger.size} bytes, and the limit is ${LEDGER_SIZE_MAX}.`);
  }
  const count = await countEntries(ledger);
  if (count > ENTRY_COUNT_MAX) {
    throw new EngineError("too_large", `The ledger has ${count} entries, and the limit is ${ENTRY_COUNT_MAX}.`);
  }
}
