// SPDX-License-Identifier: Apache-2.0
/** Finds districts that are spelled in several ways. Families filter by the exact spelling. */
import { oneLine } from "../../words/line";
import { fold } from "../../words/names";
import { keyOf } from "../names";
import type { StoredKindergarten } from "../stored";
import type { Account, Row } from "./rows";

/** The answer that leaves every spelling as it is. No spelling is empty. */
export const DIFFERENT = "";

/** "Алматинский р-н" and "Алматы ауданы" have the same stem. */
const stemOf = (district: string): string =>
  keyOf(fold(district).replace(/район|р-о?н|ауданы?|district|ь/g, "").replace(/(ин)?ск(ий|ая|ии)/, "")).replace(/[аеиоуы]$/, "");

/** Whether two stems are equal, or long and one typing error apart. */
function areAlike(a: string, b: string): boolean {
  if (a === b) return true;
  if (Math.min(a.length, b.length) < 5 || /\d/.test(a + b)) return false;
  const at = [...a, ""].findIndex((letter, i) => letter !== b[i]);
  return [[1, 1], [0, 1], [1, 0]].some(([skipA, skipB]) => a.slice(at + skipA) === b.slice(at + skipB));
}

/** Asks which spelling to use wherever a row's district resembles another one, and changes the ROWS accordingly. */
export function unifyDistricts(rows: Row[], stored: StoredKindergarten[], account: Account): void {
  const cells = rows.flatMap((row) => row.cells.filter(({ role }) => role.startsWith("district")).map((cell) => ({ row, cell, text: oneLine(cell.text) })));
  for (const role of new Set(cells.map(({ cell }) => cell.role))) {
    const own = cells.filter(({ cell }) => cell.role === role);
    const known = stored.map(({ content }) => content.district).filter((text): text is string => role === "district" && typeof text === "string");
    const clusters: { stem: string; spellings: string[] }[] = [];
    const spellingsOf = new Map<string, string[]>();
    for (const text of new Set([...known, ...own.map((one) => one.text)])) {
      const stem = stemOf(text);
      const cluster = clusters.find((one) => areAlike(one.stem, stem)) ?? clusters[clusters.push({ stem, spellings: [] }) - 1];
      cluster.spellings.push(text);
      spellingsOf.set(text, cluster.spellings);
    }
    for (const { row, cell, text } of own) {
      const spellings = [...spellingsOf.get(text)!].sort();
      if (spellings.length > 1) cell.text = account.ask({ kind: "district", subject: spellings.join(" · "), options: [...spellings, DIFFERENT] }, row) || text;
    }
  }
}
