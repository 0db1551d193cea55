// SPDX-License-Identifier: Apache-2.0
import { staff } from "words/staff";

import type { Problem } from "../data/ask";
import { Refusal } from "../parts/writes";

/** What staff are told where the gateway's sentence speaks to a family. */
const OWN: Record<string, string> = {
  unauthorized: staff.unauthorized,
  not_allowed: staff.not_allowed,
  no_access: staff.no_access,
  no_place: staff.no_access,
  duplicate: staff.duplicate,
};

/** Why something was not done, and in which town: many look after several, or look for a child in the wrong one. BETTER has
 * what a kindergarten's page knows better: that has one town. */
export function refusalOf({ type, title, status, more }: Problem, town?: string, better: Record<string, string> = {}): string {
  if (better[type]) return better[type];
  const own = more.date ? undefined : OWN[type]; // Only the title says when a place opens.
  const sentence = more.reason === "has_place" ? staff.has_place : (own ?? title);
  return town && status >= 400 && status < 500 ? `${town}. ${sentence}` : sentence;
}

/** An error message, if there is one. */
export const Alert = ({ text }: { text?: string | false }) => (text ? <p class="error note" role="alert">{text}</p> : null);

export function Refused({ problem, town, better }: { problem?: Problem; town?: string; better?: Record<string, string> }) {
  return <Refusal problem={problem}>{problem && refusalOf(problem, town, better)}</Refusal>;
}
