// SPDX-License-Identifier: Apache-2.0
/** Puts the losses of an action into words. The family and the desk each have their own group of sentences. */
import { fullDate } from "../words/dates";
import { t } from "../words/say";
import { type Action, type Circumstances, type Loss, type LossKind, lossesOf } from "./losses";

/** A group omits the losses that none of its reader's actions causes. */
type Words = Partial<Record<LossKind, string>> & Record<"unused_of_limit" | "restorable" | "partly_restorable", string>;

/** Returns one sentence for each loss and, if the application leaves the queue, one that says what restoring it brings
 * back. LABEL_OF names a kindergarten. */
export function describeLosses(
  action: Action,
  circumstances: Circumstances,
  words: Words,
  labelOf: (kindergarten: number) => string,
): string[] {
  const losses = lossesOf(action, circumstances);
  const { until, twins = [], unused = 0 } = circumstances.application.family ?? {};
  const limit = circumstances.settings?.unused_limit ?? 0;
  const facts = { date: until ? fullDate(until) : "", twins: twins.join(", "), n: unused + 1, limit };
  const describe = ({ kind, kindergartens }: Loss): string => {
    const sentence = kind === "unused" && unused < limit ? words.unused_of_limit : words[kind]!;
    return t(sentence, { ...facts, names: kindergartens.map(labelOf).join(", ") });
  };
  const restorable = losses.filter(({ isRestorable }) => isRestorable);
  if (restorable.length === 0) return losses.map(describe);
  return [...losses.map(describe), restorable.length < losses.length ? words.partly_restorable : words.restorable];
}
