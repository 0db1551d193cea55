// SPDX-License-Identifier: Apache-2.0
/** The corrections that the administrator has ticked. */
import type { Correction, Doubt } from "./differences";

/** The administrator's choices. A correction without one is selected unless it has a doubt. */
export type Picks = Record<string, boolean>;

export const idOf = ({ subject, known }: Correction): string => `${subject}-${known.application}`;

/** A choice outlasts the next comparison, but not a doubt that has arisen since. */
const keyOf = (correction: Correction): string => `${idOf(correction)} ${correction.doubt ?? ""}`;

export const isPicked = (correction: Correction, picks: Picks): boolean => picks[keyOf(correction)] ?? !correction.doubt;

const WEIGHTS: Record<Doubt, number> = { absent: 1, ended: 1, placed: 1, changed: 2, entered: 2, offered: 2, used: 2 };
const weightOf = ({ doubt }: Correction): number => (doubt ? WEIGHTS[doubt] : 0);

/** Returns the choices that tick the least doubtful of CORRECTIONS, or that untick all. */
export function pickAll(corrections: Correction[], isOn: boolean): Picks {
  const least = corrections.reduce((weight, correction) => Math.min(weight, weightOf(correction)), Infinity);
  return Object.fromEntries(corrections.map((correction) => [keyOf(correction), isOn && weightOf(correction) === least]));
}
