// SPDX-License-Identifier: Apache-2.0
import { position } from "words";

import type { Application } from "../data/answers";
import type { Problem } from "../data/ask";
import { dayAndHour } from "../words/dates";
import { t } from "../words/say";

/** When an application was as it is shown, and why there is no newer answer. */
export function When({ application: { as_of }, problem }: { application: Application; problem?: Problem }) {
  const when = dayAndHour(as_of);
  if (!problem || problem.status === 401) return <p class="quiet">{t(position.as_of, { when })}</p>;
  return <p class="bold">{problem.type === "offline" ? t(position.saved, { when }) : t(position.unanswered, { when })}</p>;
}
