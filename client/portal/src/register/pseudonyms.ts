// SPDX-License-Identifier: Apache-2.0
/** Asks the gateway for the pseudonyms of many identity numbers. The gateway reserves a share for families and has a
 * daily limit, so a large register waits as long as it is told, and reports how long the rest will take. */
import { ask, Problem } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { forParts, type Progress, READS, type Tell } from "../staff/bulk";
import type { Session } from "../staff/session";

const PSEUDONYMS_MAX = 100;
const HOUR_S = 3600;
const DAY_S = 24 * HOUR_S;

const isDaily = ({ status }: Problem): boolean => status === 429;

const isLimit = (problem: unknown): problem is Problem =>
  problem instanceof Problem && problem.more.pseudonyms !== undefined;

/** Returns a lower bound on the seconds that COUNT numbers take after REFUSAL. */
function secondsLeft(refusal: Problem, count: number): number {
  const { per_hour, per_day } = refusal.more.pseudonyms!;
  const furtherDays = Math.ceil(count / per_day) - 1;
  if (isDaily(refusal)) return refusal.wait + furtherDays * DAY_S;
  // The daily limit may be about to start afresh, which saves a day.
  return Math.max(refusal.wait, (count / per_hour) * HOUR_S, (furtherDays - 1) * DAY_S);
}

/** Waits as long as the gateway asked, or until SIGNAL is aborted. */
function pauseAfter({ wait }: Problem, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(end, signal.aborted ? 0 : 1000 * wait);
    function end(): void {
      clearTimeout(timer);
      signal.removeEventListener("abort", end);
      resolve();
    }
    signal.addEventListener("abort", end);
  });
}

/** Calls KEEP for each part of NUMBERS. Throws: a Problem, also if the job is aborted while it waits for a limit. */
export async function askPseudonyms(
  numbers: string[],
  job: { session: Session; tell: Tell; signal: AbortSignal },
  keep: (iin: string[], child: Schemas["Children"]["child"]) => Promise<void>,
): Promise<void> {
  let progress: Progress = { done: 0, all: numbers.length };
  let refusal: Problem | undefined;
  let waitingCount = 0;

  function tell(next: Progress): void {
    progress = next;
    const left = next.all - next.done;
    const limit = waitingCount > 0 && refusal;
    job.tell(limit ? { ...next, limit: { isDaily: isDaily(limit), secondsLeft: secondsLeft(limit, left) } } : next);
  }

  async function askPart(iin: string[]): Promise<Schemas["Children"]> {
    for (;;) {
      try {
        return await ask("pseudonyms", { body: { iin }, authorize: job.session.authorize });
      } catch (problem) {
        if (!isLimit(problem)) throw problem;
        refusal = problem;
        waitingCount++;
        tell({ ...progress, problem: undefined });
        await pauseAfter(problem, job.signal);
        waitingCount--;
        // Any other problem would be retried, and the job would keep other tabs waiting.
        if (job.signal.aborted) throw new Problem("aborted", problem.title);
      }
    }
  }

  await forParts(numbers, PSEUDONYMS_MAX, { tell }, READS, async (iin) => keep(iin, (await askPart(iin)).child));
}
