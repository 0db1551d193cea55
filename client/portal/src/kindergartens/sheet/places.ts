// SPDX-License-Identifier: Apache-2.0
/** Names rows of a workbook for a person. */
import { rowsName } from "../../register/faults";
import { groupBy } from "../../register/layout/marks";
import type { Place } from "./rows";

/** Returns a text such as "sheet “East”, rows 4–9, 12". A place counts its row from 1, and rowsName() from 0. */
export const placesText = (places: Place[]): string =>
  rowsName([...groupBy(places, ({ sheet }) => sheet).values()].flatMap((own) => own.map(({ sheet, row }) => ({ sheet, row: row - 1 })).sort((a, b) => a.row - b.row)));
