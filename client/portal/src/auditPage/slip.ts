// SPDX-License-Identifier: Apache-2.0
/** Compares a desk's paper slip, as an auditor typed it, with the evidence in an entry. */
import { fromHex, fromText, toHex } from "../bytes";
import { evidenceOf } from "../desk/evidence";
import { oneLine } from "../words/line";

/** Earlier desks hashed these spaces, which look like an ordinary one on paper. A date has up to three. */
const HIDDEN_SPACES = ["\u00a0", "  "];
const HIDDEN_COUNT_MAX = 3;
const ATTEMPTS_MAX = 30_000;

/** Returns why EVIDENCE has no slip, or nothing if it can have one. docs/reference/ledger-format.md lists the marks. */
export function whyNoSlip(evidence?: string) {
  if (!evidence) return "no_evidence";
  if (evidence.startsWith(toHex(fromText("kezek/moved/")))) return "moved";
  return evidence === toHex(fromText("population check")) ? "population" : undefined;
}

/** Yields TEXT with each choice of COUNT of its spaces, from the offset START on, replaced by hidden ones. */
function* spacings(text: string, count: number, start = 0): Generator<string> {
  if (count === 0) return yield text;
  for (let i = text.indexOf(" ", start); i >= 0; i = text.indexOf(" ", i + 1)) {
    for (const space of HIDDEN_SPACES) {
      yield* spacings(text.slice(0, i) + space + text.slice(i + 1), count - 1, i + space.length);
    }
  }
}

/** Yields the texts that are printed like TYPED, the likeliest first. An asterisk can stand for the separator. */
function* readings(typed: string): Generator<string> {
  const text = typed.replace(/[*•·]/g, " · ").replace(/\s+/g, " ").trim();
  const line = oneLine(text);
  yield* [typed, oneLine(typed)];
  // Earlier desks hashed a pasted name of a document as it came, with invisible characters or decomposed letters.
  for (const form of new Set([line, text, line.replace(/^[^·]*/, (paper) => paper.normalize("NFD"))])) {
    let attempts = 0;
    for (let count = 0; count <= HIDDEN_COUNT_MAX; count++) {
      for (const spaced of spacings(form, count)) {
        if (attempts++ >= ATTEMPTS_MAX) break;
        yield spaced;
      }
    }
  }
}

export async function checkSlip(evidence: string, text: string, typedSalt: string) {
  const digits = typedSalt.replace(/[\s-]/g, "").toLowerCase();
  if (!/^[0-9a-f]{64}$/.test(digits)) return "bad_salt";
  const salt = fromHex(digits);
  for (const reading of readings(text)) {
    if ((await evidenceOf(salt, reading)) === evidence) return "matches";
  }
  return "differs";
}
