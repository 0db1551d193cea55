// SPDX-License-Identifier: Apache-2.0
/** Sorts the user's files by their first bytes. Whether a file is valid is left to the C code. */
import type { Files } from "../engine/engine";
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

export const KINDS: Kind[] = ["ledger", "cluster", "proof", "note"];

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

/** Returns the selection in which each of ADDED replaces the EARLIER file of its kind. */
export async function addFiles(earlier: ChosenFiles, added: File[]): Promise<Selection> {
  const { files, refused }: Selection = { files: {}, refused: [] };
  for (const file of added) {
    const kind = await recognise(file);
    if (isKind(kind) && !files[kind]) files[kind] = file;
    else refused.push({ name: file.name, reason: isKind(kind) ? "duplicate" : kind });
  }
  return { files: { ...earlier, ...files }, refused };
}
