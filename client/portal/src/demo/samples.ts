// SPDX-License-Identifier: Apache-2.0
/** The identity numbers of the demonstration's children. The ledger has only pseudonyms, so the numbers come from the
 * tour, or from this browser if the visitor has applied with a sample number. */
import { readIin } from "../data/iin";
import { keep, recall } from "../data/store";

/** The file that ops/demo/tour.py adds to the pages. */
export interface Tour {
  /** The identity numbers of the generated children, by application. */
  identities: Record<number, string | undefined>;
  /** No generated child has this birth year. */
  birth_year: number;
  /** Free places are reported for a visitor's child up to this position. */
  position_max: number;
  audit_page: string;
}

/** The first seven digits of every sample: 15 March of the birth year, and the century. */
const prefixOf = (tour: Tour): string => `${tour.birth_year % 100}03155`;

/** Returns a random valid number for a new child. About one draw in eleven is valid. */
export function drawSample(tour: Tour): string {
  for (;;) {
    const iin = readIin(prefixOf(tour) + Math.random().toFixed(5).slice(2));
    if (iin) return iin;
  }
}

/** Remembers the number in the application form if it is a sample. Any other number may be a real one. */
export function noteTyped(text: string, tour: Tour): void {
  const iin = readIin(text);
  keep("demo.typed", iin?.startsWith(prefixOf(tour)) ? iin : undefined);
}

/** Assigns the remembered number to the APPLICATION that the form has just made. */
export function noteApplied(application: number): void {
  const iin = recall<string>("demo.typed");
  if (iin) keep(`demo.identity.${application}`, iin);
  keep("demo.typed");
}

export const identityOf = (application: number, tour: Tour): string | undefined =>
  tour.identities[application] ?? recall<string>(`demo.identity.${application}`);
