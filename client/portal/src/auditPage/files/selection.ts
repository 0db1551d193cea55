// SPDX-License-Identifier: Apache-2.0
/** Sorts the user's files by their first bytes. Whether a file is valid is left to the C code. */
import type { Files } from "../engine/engine";
import { countEntries } from "../engine/limits";
import type { Words } from "../language";

const HEAD_SIZE = 16_384;
const UTF16_MARKS = [0xfffe, 0xfeff];

export type Kind = keyof Files;
export type ChosenFiles = Partial<Record<Kind, File>>;
type Refusal = keyof Words["audit_refusal"];

export interface Selection {
  files: ChosenFiles;
  refused: { name: string; reason: Refusal }[];
}

export const KINDS: Kind[] = ["ledger", "cluster", "earlier", "proof", "note"];

/** The first match counts. The nodes' checkpoint, which is a proof too, differs from a note by its line "state". */
const PATTERNS: [RegExp, Kind | Refusal][] = [
  [/^$/, "empty"],
  [/^KEZEKLGR/, "ledger"],
  [/^\s*(kezek position v|c2sp\.org\/tlog-proof@)/, "proof"],
  [/^kezek\/\S+\s+\d+\s+\S{43}=\s+state /, "proof"],
  [/^.+\r?\n\d+\s+\S{43}=\s/, "note"],
  [/^\s*\{(?=.*"index"\s*:).*"type"\s*:/, "export"],
  [/^\s*\{[^]*"(cluster|nodes)"\s*:/, "cluster"],
];

async function recognise(file: File): Promise<Kind | Refusal> {
  try {
    const bytes = new Uint8Array(await file.slice(0, HEAD_SIZE).arrayBuffer());
    if (UTF16_MARKS.includes(bytes[0] * 256 + bytes[1])) return "utf16";
    // TextDecoder removes a byte order mark.
    const head = new TextDecoder().decode(bytes);
    return PATTERNS.find(([pattern]) => pattern.test(head))?.[1] ?? "unknown";
  } catch {
    return "unreadable";
  }
}

const isKind = (name: string): name is Kind => KINDS.includes(name as Kind);

/** Of two copies, the ledger is the one with more entries, or else the one that was saved later. */
async function orderCopies(a: File, b: File): Promise<ChosenFiles> {
  // The verification reports a file that cannot be read.
  const [countA, countB] = await Promise.all([a, b].map((file) => countEntries(file).catch(() => 0)));
  const lead = countA - countB || a.lastModified - b.lastModified;
  return lead >= 0 ? { ledger: a, earlier: b } : { ledger: b, earlier: a };
}

/** Returns true if the earlier copy was saved after the ledger, as a new copy that was shortened would be. */
export const isOrderDoubtful = ({ ledger, earlier }: ChosenFiles): boolean =>
  Boolean(ledger && earlier && earlier.lastModified > ledger.lastModified);

/** Returns the selection in which each of ADDED replaces the CHOSEN file of its kind. With IS_EARLIER, a single ledger
 * file becomes the earlier copy. */
export async function addFiles(chosen: ChosenFiles, added: File[], isEarlier = false): Promise<Selection> {
  const { files, refused }: Selection = { files: {}, refused: [] };
  for (const file of added) {
    const found = await recognise(file);
    const kind = found === "ledger" && (isEarlier || files.ledger) ? "earlier" : found;
    if (isKind(kind) && !files[kind]) files[kind] = file;
    else refused.push({ name: file.name, reason: isKind(kind) ? "duplicate" : kind });
  }
  if (files.ledger && files.earlier) Object.assign(files, await orderCopies(files.ledger, files.earlier));
  for (const kind of KINDS) {
    const old = files[kind] && chosen[kind];
    if (old && !added.some(({ name, size }) => name === old.name && size === old.size)) {
      refused.push({ name: old.name, reason: kind === "ledger" ? "replaced_ledger" : "replaced" });
    }
  }
  return { files: { ...chosen, ...files }, refused };
}
