// SPDX-License-Identifier: Apache-2.0
import type { Application } from "./answers";

export type DailyEvent = "morning" | "evening";

/** An answer that names a territory's next morning and evening. */
export type Timed = Pick<Application, "next_morning" | "next_evening" | "late" | "halted">;

/** Returns the time that a page may name for EVENT, or "late". Nobody waits for an evening that will publish nothing. */
export function whenOf(answer: Timed, event: DailyEvent): string {
  const isLate = answer.late?.includes(event) && !(event === "evening" && answer.halted);
  return isLate ? "late" : answer[`next_${event}`];
}

/** Returns what a family's page calls late instead of naming the time of EVENT. A late morning precedes either event. */
export const lateBefore = (answer: Timed, event: DailyEvent): DailyEvent | undefined =>
  (["morning", event] as const).find((one) => whenOf(answer, one) === "late");
