// SPDX-License-Identifier: Apache-2.0
/** Numbers a family's steps. The form has the first ones, and the receipt continues with the later ones. */
import { steps } from "words/families";

import type { Territory } from "../data/answers";
import { t } from "../words/say";

export type LaterStep = "code" | "wishes" | "telling";

/** Returns the steps that follow the form in TOWN, or undefined while they are unknown. */
export function findLaterSteps(town?: Territory, hasNotifier?: boolean): LaterStep[] | undefined {
  if (!town || hasNotifier === undefined) return undefined;
  const applies = { code: true, wishes: town.settings.by_wishes, telling: hasNotifier };
  return (["code", "wishes", "telling"] as const).filter((step) => applies[step]);
}

/** Returns "Step 2 of 6", without the total while that is unknown. */
export const nameStep = (n: number, formCount: number, later?: LaterStep[]): string =>
  later ? t(steps.step, { n, all: formCount + later.length }) : t(steps.uncounted, { n });
