// SPDX-License-Identifier: Apache-2.0
/** Writes a reassignment, one request for each child. The gateway writes all entries of a request that it has received,
 * even if the page is closed. If the gateway fails in between, the stored plan finishes that child. */
import { Problem } from "../data/ask";
import { keep, namesOf, recall } from "../data/store";
import type { Author } from "../kindergartens/create";
import { forAll, isRefusal, requestOf, type Tell } from "../staff/bulk";
import { type Sign, write } from "../staff/session";
import { type Child, commandsOf, type Plan } from "./plan";

const prefixOf = (territory: number): string => `reassigning.${territory}.`;

/** Returns a plan of TERRITORY that this browser has begun, and whose outcome nobody has confirmed. */
export const recallPlan = (territory: number): Plan | undefined => namesOf(prefixOf(territory)).map((name) => recall<Plan>(name))[0];

export const forgetPlan = (territory: number, { occasion }: Plan): void => void keep(prefixOf(territory) + occasion);

async function reassign({ session, actor }: Author, plan: Plan, child: Child): Promise<void> {
  const { application, category, birth_year, kind, attends, wishes } = child;
  const { leave, attend, wish } = commandsOf(child, plan);
  const seen = { state: "enrolled", category, birth_year, kind, attends, wishes, transfer: null };
  const besides = async (sign: Sign): Promise<object> => ({
    attend: await sign(attend, await requestOf(plan.occasion, attend)),
    wish: wish && (await sign(wish, await requestOf(plan.occasion, wish))),
    seen,
  });
  await write(session, actor, `applications/${application}/reassign`, leave, besides, await requestOf(plan.occasion, leave));
}

/** Writes what is left of PLAN, and skips a child whose application has changed since the preview. Throws: a Problem. */
export async function writePlan(author: Author, territory: number, plan: Plan, tell: Tell): Promise<void> {
  const name = prefixOf(territory) + plan.occasion;
  keep(name, plan);
  await forAll(plan.children, { tell }, 1, (child) =>
    reassign(author, plan, child).catch((problem) => {
      if (!(problem instanceof Problem) || !(problem.type === "changed" || isRefusal(problem))) throw problem;
    }),
  );
  keep(name, { ...plan, isComplete: true });
}
