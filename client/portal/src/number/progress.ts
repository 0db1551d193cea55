// SPDX-License-Identifier: Apache-2.0
/** Decides what a waiting family should do next. The page says that nothing is to be done only if every fact that could
 * contradict it has been read. */

/** `unknown` means that the answer has not arrived, and `not_offered` that the town sends no notifications. */
export type Reach = "unknown" | "not_offered" | "none" | "unreached" | "reached";

export type Task =
  | "unsent" | "choose" | "closed" | "twin" | "changed" | "no_special" | "no_group" | "passed" | "some_closed"
  | "notify" | "unreached";

/** The facts about a family's list in a town that assigns places by wishes. */
export interface ListFacts {
  /** The list that the town has. */
  sent: number[];
  /** This phone has changes that the town does not have. */
  isChanged: boolean;
  /** How many kindergartens of the list are closed. */
  closedCount: number;
  isPassedOver: boolean;
  /** The child needs a special group, and no open kindergarten of the list is known to have one. */
  lacksSpecial: boolean;
  /** Every open kindergarten of the list names its groups, and none of them is for the child. */
  lacksGroup: boolean;
  /** A twin is known to have another list, or this phone lacks the code to find out. */
  twin?: "differs" | "no_code";
  /** The child waits, and one of its twins has a place. */
  hasPlacedTwin: boolean;
  /** The kindergartens and the twins have been read. */
  isComplete: boolean;
}

/** Returns the task without which the list cannot lead to a place. */
export function findListTask({ sent, isChanged, closedCount, twin }: ListFacts): Task | undefined {
  if (isChanged) return "unsent";
  if (sent.length === 0) return "choose";
  if (closedCount === sent.length) return "closed";
  return twin === "differs" ? "twin" : undefined;
}

/** Returns how a list that may lead to a place could do so sooner. A family may be unable to follow this advice, so it
 * must not hide the prompt for notifications. */
function findAdvice(list: ListFacts): Task | undefined {
  if (list.lacksSpecial) return "no_special";
  if (list.lacksGroup) return "no_group";
  if (list.isPassedOver && !list.hasPlacedTwin) return "passed"; // A longer list would part the twins.
  return list.closedCount > 0 ? "some_closed" : undefined;
}

/** Returns the most urgent task. LIST is omitted in a town where families choose when they are called. HAS_CHANGED
 * says that a wish now means only one language, and that the family has not accepted that. */
export function findTask(list: ListFacts | undefined, reach: Reach, hasChanged = false): Task | undefined {
  const task = list && findListTask(list);
  if (task) return task;
  if (hasChanged) return "changed";
  if (reach === "none") return "notify";
  if (reach === "unreached") return "unreached";
  return list && (findAdvice(list) ?? (list.twin && "twin"));
}

/** Returns the view of the position page in which TASK is done. */
export const viewOf = (task: Task): "telling" | "wishes" => (task === "notify" || task === "unreached" ? "telling" : "wishes");
