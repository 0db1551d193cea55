// SPDX-License-Identifier: Apache-2.0
/** Loads the family's forms. No form may import this module, or the imports would form a cycle. */
import { useLater } from "../parts/later";

export type Forms = typeof import("./forms");

export const useForms = (isNeeded: boolean): Forms | null | undefined => useLater(() => import("./forms"), isNeeded);
