// SPDX-License-Identifier: Apache-2.0
/** An application's state in one sentence. It is a module of its own, so that the receipt loads no texts of the history. */
import { position } from "words";
import { standing } from "words/families";

import type { Application } from "../data/answers";
import { t } from "../words/say";

/** A computed key would load the whole group. */
const STATES = {
  called: standing.called,
  referred: standing.referred,
  resting: standing.resting,
  paused: standing.lapsed, // Only a lapse leads to a pause.
  enrolled: standing.enrolled,
  withdrawn: standing.withdrawn,
};

export function standingOf(application: Application): string {
  if (application.ended_by && application.state === "withdrawn") return application.ended_by === "family" ? standing.by_family : standing.by_staff;
  if (application.state !== "waiting") return STATES[application.state];
  return application.position === 1 ? position.first : t(standing.ahead, { n: application.position - 1 });
}

/** A child can be in two queues, so whatever names its application also names the queue. */
export const queueName = ({ birth_year: year, kind }: Pick<Application, "birth_year" | "kind">, town: string): string =>
  t(kind === "ordinary" ? position.ordinary : position.correctional, { town, year: String(year) });
