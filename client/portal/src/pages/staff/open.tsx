// SPDX-License-Identifier: Apache-2.0
/** The last task of the first day: an administrator opens an imported territory for applications. */
import type { JSX } from "preact";
import { closure } from "words/families";
import { opening as words } from "words/staff";

import { ask } from "../../data/ask";
import { fullName } from "../../data/territories";
import { useWrite } from "../../data/write";
import { TaskList } from "../../firstDay/list";
import { useProgress } from "../../firstDay/progress";
import { statusOf, TASKS } from "../../firstDay/tasks";
import { isObject } from "../../kindergartens/content";
import { saveDetails } from "../../kindergartens/saving";
import type { StoredDetails } from "../../kindergartens/stored";
import { Button } from "../../parts/button";
import { Pending } from "../../parts/failed";
import { Refused } from "../../staff/refused";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";

export const title = words.title;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="administrator" title={title}>
      {(scope) => <Opening {...scope} />}
    </TerritoryGate>
  );
}

function Opening({ session, actor, territory: { territory, name, contacts } }: Scope): JSX.Element {
  const progress = useProgress(session, territory);
  const saving = useWrite();
  const town = progress.facts.territory;
  if (!town || progress.isLoading) return <Pending {...progress} />;
  const { closed } = town.contacts;
  const isReady = statusOf("open", progress.facts).state === "todo";

  async function open(): Promise<void> {
    const stored = await ask<StoredDetails>(`territories/${territory}/details`, { authorize: session.authorize });
    const { closed: current, ...content } = stored.content;
    // Another administrator may have directed the families to another town since this page was loaded.
    if (isObject(current) && current.unopened) await saveDetails({ session, actor }, stored, content);
    progress.again();
  }
  return (
    <>
      <section>
        <h2>{fullName(name, contacts)}</h2>
        <p role="status">{!closed ? words.is_open : !closed.unopened ? closure.closed : isReady ? words.effect : words.needs}</p>
      </section>
      {closed?.unopened && <TaskList {...progress} tasks={TASKS} isFirstDay={false} />}
      {closed?.unopened && isReady && (
        <section>
          {!town.settings.register_closed && <p class="notice">{words.register}</p>}
          <Refused problem={saving.problem} />
          <Button filled disabled={saving.isBusy} onClick={() => saving.run(open)}>
            {words.act}
          </Button>
        </section>
      )}
    </>
  );
}
