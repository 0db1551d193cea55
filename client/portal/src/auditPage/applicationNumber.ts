// SPDX-License-Identifier: Apache-2.0
/** Reads an application's number from a field. */
import { readNumber } from "../data/number";

/** Accepts "163204" and "№ 163 204.", but not "1.7" or "-1", whose digits would name another application. */
export const readApplication = (text: string): number | undefined => (/^[№#]?\s*\d+(\s\d{3})*\.?$/.test(text.trim()) ? readNumber(text) : undefined);
