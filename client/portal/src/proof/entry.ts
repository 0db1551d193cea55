// SPDX-License-Identifier: Apache-2.0
// Reads the proof of an entry (C2SP tlog-proof with the record as its extra) and checks it against its own
// checkpoint. It shows what was written and when, not the result.
import { areEqual, fromBase64, type Bytes } from "../bytes";
import { readCheckpoint, readHash, readNumber, type Checkpoint } from "./checkpoint";
import { hashLeaf, rootOfLeaf } from "./merkle";

export interface EntryProof {
  kind: "entry";
  index: number; /* of the entry, from 1 */
  record: Bytes;
  /** The application whose turn it says has come. */
  called?: number;
  inLedger: Bytes[];
  checkpoint: Checkpoint;
}

/** docs/reference/ledger-format.md: a `grant` begins its fields with the application, a number of 8 bytes. */
const GRANT = 19;
const GRANT_SIZE = 48;
const APPLICATION = 32;

const applicationIn = (record: Bytes) => Number(new DataView(record.buffer, record.byteOffset).getBigUint64(APPLICATION, true));

function calledIn(record: Bytes): number | undefined {
  if (record[1] !== GRANT || record.length !== GRANT_SIZE) return undefined;
  return applicationIn(record);
}

/** Whether the proven record is a command of TYPE for APPLICATION. Such a command's fields begin like those of a `grant`. */
export const isCommandFor = ({ record }: EntryProof, type: number, application: number): boolean =>
  record[1] === type && record.length >= APPLICATION + 8 && applicationIn(record) === application;

const FIRST_LINE = "c2sp.org/tlog-proof@v1";

export function isEntryProof(text: string): boolean {
  return text.startsWith(`${FIRST_LINE}\n`);
}

/** Throws a SyntaxError if TEXT is not the proof of an entry. */
export function readEntryProof(text: string): EntryProof {
  const [first, extra, index, ...lines] = text.split("\n");
  const end = lines.indexOf("");
  const [, record] = /^extra (\S+)$/.exec(extra ?? "") ?? [];
  const [, leaf] = /^index (\d+)$/.exec(index ?? "") ?? [];

  if (first !== FIRST_LINE || !record || !leaf || end < 0) throw new SyntaxError("not the proof of an entry");
  const bytes = fromBase64(record);
  return {
    kind: "entry",
    index: readNumber(leaf) + 1,
    record: bytes,
    called: calledIn(bytes),
    inLedger: lines.slice(0, end).map(readHash),
    checkpoint: readCheckpoint(lines.slice(end + 1).join("\n")),
  };
}

export async function entryIsRight(proof: EntryProof): Promise<boolean> {
  const { root, size } = proof.checkpoint;
  const found = await rootOfLeaf(await hashLeaf(proof.record), proof.index - 1, size, proof.inLedger);
  return found !== null && areEqual(found, root);
}
