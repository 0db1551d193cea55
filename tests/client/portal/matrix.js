// SPDX-License-Identifier: Apache-2.0
/* Divides a matrix of checks between CI, which runs at most one column of each row, and `ops/test long`,
 * which runs the other columns. That suite selects tests by name, so a test that calls languagesOf() has a name that
 * ends with "(matrix)". */

const IS_REST = process.env.KEZEK_MATRIX === "rest";
export const LANGUAGES = ["kk", "ru", "en"];

/** Returns the languages in which this run checks the row with the number ROW. They rotate from row to row. Of every
 * PERIOD rows, CI checks only the first three. */
export const languagesOf = (row, period = LANGUAGES.length) =>
  LANGUAGES.filter((_, i) => (i === row % period) !== IS_REST);
