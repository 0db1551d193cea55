// SPDX-License-Identifier: Apache-2.0
/** Compares a desk's paper slip, as an auditor typed it, with the evidence in an entry. */
import { fromHex, fromText, toHex } from "../bytes";
import { evidenceOf } from "../desk/evidence";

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
  yield typed;
  const text = typed.replace(/[*•·]/g, " · ").replace(/\s+/g, " ").trim();
  for (let count = 0; count <= HIDDEN_COUNT_MAX; count++) yield* spacings(text, count);
}

export async function checkSlip(evidence: string, text: string, typedSalt: string) {
  const digits = typedSalt.replace(/[\s-]/g, "").toLowerCase();
  if (!/^[0-9a-f]{64}$/.test(digits)) return "bad_salt";
  const salt = fromHex(digits);
  let attempts = 0;
  for (const reading of readings(text)) {
    if ((await evidenceOf(salt, reading)) === evidence) return "matches";
    if (++attempts === ATTEMPTS_MAX) break;
  }
  return "differs";
}
