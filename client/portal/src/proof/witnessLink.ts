// SPDX-License-Identifier: Apache-2.0
// Reads and verifies a proof's witness link, which ties the nodes' checkpoint to one that witnesses cosigned (C2SP
// tlog-cosignature). The format is in client/replay/proof/witnessed_checkpoint.h.
import { type Bytes, fromBase64, fromText, toBase64, toHex } from "../bytes";
import type { Checkpoint } from "./checkpoint";
import { isSignedBy } from "./ed25519";
import { grewOutOf } from "./merkle";

interface Cosignature {
  name: string;
  keyId: string; /* 8 hex digits */
  seconds: bigint; /* since 1970, by the witness's clock */
  signature: Bytes;
}

export interface WitnessLink {
  origin: string;
  size: number;
  root: Bytes;
  consistency: Bytes[];
  cosignatures: Cosignature[];
}

/** A witness whose cosignature was verified. */
export interface Sighting {
  name: string;
  timeMs: number;
}

const LINE = /^— kezek\/(witnessed|cosignature)\/([!#-*,-[\]-~]{1,100}) (\S+)$/;
const VERIFIER_KEY = /^([^+]+)\+([0-9a-f]{8})\+(\S{44})$/;
const NUMBER_SIZE = 8;
const HASH_SIZE = 32;
const KEY_ID_SIZE = 4;
const SIGNATURE_SIZE = 64;
const HASHES_MAX = 64;
const COSIGNATURES_MAX = 16;
const TIME_MAX_MS = Date.UTC(9999, 0);

const numberAt = (bytes: Bytes, offset: number): bigint => new DataView(bytes.buffer).getBigInt64(offset);

function readTree(origin: string, bytes: Bytes): WitnessLink {
  const count = (bytes.length - NUMBER_SIZE) / HASH_SIZE;
  if (!Number.isInteger(count) || count < 1 || count > 1 + HASHES_MAX) throw new SyntaxError("not a witnessed tree");
  const size = Number(numberAt(bytes, 0));
  if (!Number.isSafeInteger(size) || size < 1) throw new SyntaxError("not the size of a tree");
  const hashAt = (i: number): Bytes => bytes.slice(NUMBER_SIZE + i * HASH_SIZE, NUMBER_SIZE + (i + 1) * HASH_SIZE);
  const [root, ...consistency] = Array.from({ length: count }, (_, i) => hashAt(i));
  return { origin, size, root, consistency, cosignatures: [] };
}

function readCosignature(name: string, bytes: Bytes): Cosignature {
  if (bytes.length !== KEY_ID_SIZE + NUMBER_SIZE + SIGNATURE_SIZE) throw new SyntaxError("not a cosignature");
  const seconds = numberAt(bytes, KEY_ID_SIZE);
  if (seconds < 1) throw new SyntaxError("not the time of a cosignature");
  return { name, keyId: toHex(bytes.slice(0, KEY_ID_SIZE)), seconds, signature: bytes.slice(-SIGNATURE_SIZE) };
}

function readBytes(text: string): Bytes {
  try {
    return fromBase64(text);
  } catch {
    throw new SyntaxError("not base64");
  }
}

/** Returns the last link in LINES, or nothing if there are no lines. Throws a SyntaxError if a line is malformed. */
export function readLink(lines: string[]): WitnessLink | undefined {
  let link: WitnessLink | undefined;
  for (const line of lines) {
    const [, kind, name, value] = LINE.exec(line) ?? [];
    if (kind === "witnessed") link = readTree(name, readBytes(value));
    else if (kind && link && link.cosignatures.length < COSIGNATURES_MAX) link.cosignatures.push(readCosignature(name, readBytes(value)));
    else throw new SyntaxError("not a line of a witness link");
  }
  return link;
}

/** Whether CHECKPOINT has a link that is malformed, or that does not lead from its tree to the witnessed tree. */
export async function hasBrokenLink({ size, root, linkLines }: Checkpoint): Promise<boolean> {
  try {
    const link = readLink(linkLines);
    return link !== undefined && !(await grewOutOf(size, root, link.size, link.root, link.consistency));
  } catch (error) {
    if (error instanceof SyntaxError) return true;
    throw error;
  }
}

/**
 * Returns those of the witnesses with the verifier KEYS that cosigned LINK, or null if a cosignature by one of them is
 * wrong. Cosignatures by other keys are ignored. So is a time that no calendar can show: a witness chooses its time, and
 * must not be able to make a proof fail.
 */
export async function findSightings(link: WitnessLink, keys: string[]): Promise<Sighting[] | null> {
  const note = `${link.origin}\n${link.size}\n${toBase64(link.root)}\n`;
  const sightings = new Map<string, Sighting>();
  for (const key of keys) {
    const [, name, keyId, typedKey] = VERIFIER_KEY.exec(key) ?? [];
    for (const { seconds, signature } of link.cosignatures.filter((one) => one.name === name && one.keyId === keyId)) {
      const message = fromText(`cosignature/v1\ntime ${seconds}\n${note}`);
      if (!(await isSignedBy(fromBase64(typedKey).slice(1), signature, message))) return null;
      const timeMs = Number(seconds) * 1000;
      if (timeMs < TIME_MAX_MS) sightings.set(name, { name, timeMs });
    }
  }
  return [...sightings.values()];
}
