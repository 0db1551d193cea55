// SPDX-License-Identifier: Apache-2.0
// Checks a proof in the browser, each thing on its own, so that a page can say what is right and what is not.
import { fromBase64, toBase64, type Bytes } from "../bytes";
import { countSigners, type Checkpoint, type Signer } from "./checkpoint";
import { entryIsRight, isEntryProof, readEntryProof, type EntryProof } from "./entry";
import { grewOutOf, growthProof } from "./merkle";
import { isPositionProof, positionIsRight, readPositionProof, type PositionProof } from "./position";
import { tileReader } from "./tiles";

export type Proof = PositionProof | EntryProof;

/** The last checkpoint that this browser found right. */
export interface Seen {
  cluster: string;
  size: number;
  root: string; /* base64 */
  date: string; /* when it was seen, for people */
}

export type Finding =
  | { what: "position"; right: boolean; count: number }
  | { what: "entry" | "call"; right: boolean; size: number }
  | { what: "signed"; right: boolean; signed: number; of: number }
  | { what: "grown"; right?: boolean; since?: string } /* without `right`: the tiles did not come */
  | { what: "restored"; right: true }
  | { what: "link"; right: false }; /* the witness link is broken */

/** Returns: TEXT as it was before an editor or a mail program kept it: no space ends a line, one newline ends all. */
export const mended = (text: string) => text.replace(/[ \t\r]+$/gm, "").replace(/\n*$/, "\n");

/** Throws a SyntaxError if KEPT is neither kind of proof. */
export function readProof(kept: string): Proof {
  const text = mended(kept);
  try {
    if (isPositionProof(text)) return readPositionProof(text);
    if (isEntryProof(text)) return readEntryProof(text);
  } catch (error) {
    throw new SyntaxError("not a proof", { cause: error });
  }
  throw new SyntaxError("not a proof");
}

export async function checkContent(proof: Proof): Promise<Finding> {
  return proof.kind === "position"
    ? { what: "position", right: await positionIsRight(proof), count: proof.queue.count }
    : { what: proof.called ? "call" : "entry", right: await entryIsRight(proof), size: proof.checkpoint.size };
}

export async function checkSignatures(checkpoint: Checkpoint, signers: Signer[], otherKeys?: string[]): Promise<Finding> {
  const count = await countSigners(checkpoint, signers, otherKeys);
  return { what: "signed", right: 2 * count.signed > count.of, ...count };
}

/** Checks that the older of the two checkpoints is the beginning of the newer. FETCH_TILE: as for tileReader. */
export async function checkGrowth(
  checkpoint: Checkpoint,
  seen: Seen,
  fetchTile: (path: string) => Promise<Bytes>,
): Promise<Finding> {
  const sides = [
    { size: checkpoint.size, root: checkpoint.root },
    { size: seen.size, root: fromBase64(seen.root) },
  ];
  const [older, newer] = sides.sort((a, b) => a.size - b.size) as [(typeof sides)[0], (typeof sides)[0]];
  const proof = await growthProof(older.size, newer.size, tileReader(newer.size, fetchTile));
  const right = await grewOutOf(older.size, older.root, newer.size, newer.root, proof);
  return { what: "grown", right, since: seen.date };
}

/** What to remember after CHECKPOINT was found right: the larger of the two. */
export function newest(checkpoint: Checkpoint, seen: Seen | null, date: string): Seen {
  if (seen && seen.size > checkpoint.size) return { ...seen, date };
  return { cluster: checkpoint.cluster, size: checkpoint.size, root: toBase64(checkpoint.root), date };
}
