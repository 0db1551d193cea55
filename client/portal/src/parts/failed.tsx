// SPDX-License-Identifier: Apache-2.0
import { button, network } from "words";

import { type Asked, Problem } from "../data/ask";
import { Button } from "./button";

/** What happened, and "Try again", where there is no answer to show. */
export function Failed({ problem, again }: Pick<Asked<unknown>, "problem" | "again">) {
  if (!problem) return null;
  return (
    <section role="alert">
      <h2>{problem.title}</h2>
      <Button onClick={again}>{button.again}</Button>
    </section>
  );
}

/** Replaces an answer that has not arrived: with its failure, or else with the message that it is loading. */
export const Pending = (asked: Pick<Asked<unknown>, "problem" | "again">) => (asked.problem ? <Failed {...asked} /> : <p role="status">{network.loading}</p>);

/** Stands in for a part of the page that could not be loaded. Chromium repeats a failed import() only after a reload. */
export const NotLoaded = () => <Failed problem={new Problem("offline", network.offline)} again={() => location.reload()} />;
