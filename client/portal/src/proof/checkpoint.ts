// SPDX-License-Identifier: Apache-2.0
// Reads a signed checkpoint (C2SP tlog-checkpoint and signed-note) and counts the nodes that signed it.
import { areEqual, fromBase64, fromHex, fromText, join, sha256, type Bytes } from "../bytes";
import { isSignedBy } from "./ed25519";

export interface Checkpoint {
  cluster: string; /* 32 hex digits */
  size: number; /* how many entries it speaks for */
  root: Bytes;
  positions: { queues: number; root: Bytes } | null;
  text: string; /* what the nodes signed */
  signatures: { hint: Bytes; signature: Bytes }[];
  linkLines: string[]; /* for witnessLink.ts */
}

/** A node's public key (64 hex digits); `until` is the last index that a retired one may sign. */
export interface Signer {
  id: number;
  key: string;
  until?: number;
}

const ED25519 = 1;
const HINT_SIZE = 4;
const SIGNATURE_SIZE = 64;

/** Reads a number as the formats write it: decimal, without a sign or leading zeros. */
export function readNumber(text: string | undefined): number {
  const number = Number(text);
  if (!Number.isSafeInteger(number) || number < 0 || String(number) !== text) throw new SyntaxError("not a number");
  return number;
}

export function readHash(text: string | undefined): Bytes {
  const hash = fromBase64(text ?? "");
  if (hash.length !== 32) throw new SyntaxError("not a hash");
  return hash;
}

export const isLinkLine = (line: string): boolean => /^— kezek\/(witnessed|cosignature)\//.test(line);

function readSignature(line: string, origin: string): { hint: Bytes; signature: Bytes }[] {
  const [dash, name, value, ...rest] = line.split(" ");
  if (dash !== "—" || !name || !value || rest.length > 0) throw new SyntaxError("not a signature");
  const bytes = fromBase64(value);
  if (name !== origin || bytes.length !== HINT_SIZE + SIGNATURE_SIZE) return []; /* somebody else's */
  return [{ hint: bytes.slice(0, HINT_SIZE), signature: bytes.slice(HINT_SIZE) }];
}

/** Throws a SyntaxError if NOTE is not the signed checkpoint of a ledger. */
export function readCheckpoint(note: string): Checkpoint {
  const end = note.indexOf("\n\n") + 1;
  const text = note.slice(0, end);
  const [origin = "", size, root, state = "", positions, ...rest] = text.split("\n").slice(0, -1);
  const [, cluster] = /^kezek\/([0-9a-f]{32})$/.exec(origin) ?? [];
  const [, queues, list] = /^positions (\S+) (\S+)$/.exec(positions ?? "") ?? [];
  const lines = note.slice(end + 1, -1).split("\n");

  if (
    !cluster ||
    !/^state \d+ [0-9a-f]{32} [0-9a-f]{64}$/.test(state) ||
    rest.length > 0 ||
    (positions !== undefined && !list) ||
    !note.endsWith("\n")
  )
    throw new SyntaxError("not a checkpoint");
  return {
    cluster,
    size: readNumber(size),
    root: readHash(root),
    positions: list ? { queues: readNumber(queues), root: readHash(list) } : null,
    text,
    signatures: lines.filter((line) => line !== "" && !isLinkLine(line)).flatMap((line) => readSignature(line, origin)),
    linkLines: lines.filter(isLinkLine),
  };
}

class ChangedSignature extends Error {}

/** Whether KEY signed CHECKPOINT. Throws a ChangedSignature if its signature is there and wrong. */
async function isSigned(checkpoint: Checkpoint, key: Bytes): Promise<boolean> {
  const name = `kezek/${checkpoint.cluster}`;
  const hint = (await sha256(join(fromText(`${name}\n`), Uint8Array.of(ED25519), key))).slice(0, HINT_SIZE);
  const own = checkpoint.signatures.filter((line) => areEqual(line.hint, hint));

  for (const { signature } of own) {
    if (!(await isSignedBy(key, signature, fromText(checkpoint.text)))) throw new ChangedSignature();
  }
  return own.length > 0;
}

/** Returns how many nodes there are now, and how many of SIGNERS signed CHECKPOINT: none if a signature of theirs or of
 * OTHER_KEYS was changed. A node that was replaced since counts too. */
export async function countSigners(
  checkpoint: Checkpoint,
  signers: Signer[],
  otherKeys: string[] = [],
): Promise<{ signed: number; of: number }> {
  const of = signers.filter(({ until }) => !until).length;
  const nodes = new Set<number>();
  try {
    for (const { id, key, until } of signers) {
      if ((await isSigned(checkpoint, fromHex(key))) && (!until || checkpoint.size <= until)) nodes.add(id);
    }
    for (const key of otherKeys) {
      if (!signers.some((signer) => signer.key === key)) await isSigned(checkpoint, fromHex(key));
    }
  } catch (error) {
    if (!(error instanceof ChangedSignature)) throw error;
    nodes.clear();
  }
  return { signed: nodes.size, of };
}
