// SPDX-License-Identifier: Apache-2.0
/** Names rows of a workbook for a person. */
import { sheet as words } from "words/kindergartens";

import { t } from "../../words/say";
import type { Place } from "./rows";

/** Returns a text such as "Sheet “East”, rows 4–9, 12". */
export function placesText(places: Place[]): string {
  return [...new Set(places.map(({ sheet }) => sheet))]
    .map((sheet) => {
      const rows = places.filter((place) => place.sheet === sheet).map(({ row }) => row).sort((a, b) => a - b);
      const ranges = rows.map((row, i) => (rows[i - 1] !== row - 1 ? `${i > 0 ? ", " : ""}${row}` : rows[i + 1] !== row + 1 ? `–${row}` : "")).join("");
      const text = t(rows.length === 1 ? words.row : words.rows, { rows: ranges });
      return sheet ? t(words.in_sheet, { sheet, rows: text }) : text;
    })
    .join("; ");
}
