// SPDX-License-Identifier: Apache-2.0
/** The forms that close a territory to new applications, move its children into another one, and reopen it. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { kind as kinds } from "words";
import { move as words, reorganising } from "words/reorganising";

import type { Territory } from "../data/answers";
import { Problem } from "../data/ask";
import { fullName, useTerritory, useTowns } from "../data/territories";
import { isSame } from "../kindergartens/content";
import { Button, Way } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Failed, Pending } from "../parts/failed";
import { TownChooser } from "../parts/towns";
import { useRead } from "../staff/read";
import { Refused } from "../staff/refused";
import { actorIn } from "../staff/scope";
import { type Scope, staffPage } from "../staff/territoryGate";
import { t } from "../words/say";
import { isComplete } from "./counterparts";
import { changeDetails, type Job, type Refusals } from "./job";
import { readMoved } from "./listing";
import { MoveEffect, Staying } from "./moveEffect";
import { closureOf, isVacated, moveTerritory, survey } from "./moving";
import { RefusedEntries, Running, saveSheet, useJob } from "./parts";

/** The parts of the page are removed while a job runs, so each reads the ledger again afterwards. */
export function Village(scope: Scope): JSX.Element {
  const { session, territory: village } = scope;
  const closed = closureOf(village);
  const isUnopened = village.contacts.closed?.unopened;
  const [chosen, choose] = useState<number>();
  const [refusals, setRefusals] = useState<Refusals>();
  const { work, isBusy, start } = useJob(scope, scope.refresh);
  const into = closed?.merged_into ?? chosen;
  const asked = useTerritory(into, { authorize: session.authorize });
  const town = asked.isAnswered ? asked.value : undefined;
  const townActor = town && actorIn(session.actors, "administrator", town.territory);
  const towns = useTowns({ onlyOpen: true, isNeeded: !closed?.merged_into });
  const hasOthers = towns.few?.some(({ territory }) => territory !== village.territory) ?? true;

  function run(act: (job: Job) => Promise<Refusals | void>): void {
    setRefusals(undefined);
    start(async (job) => setRefusals((await act(job)) || undefined));
  }
  const setClosed = (value?: object): void =>
    run((job) => {
      job.begin(reorganising.preparing);
      return changeDetails(job, village, (stored) => {
        if (!isSame(stored.closed, village.contacts.closed) && !isSame(stored.closed, value)) throw new Problem("other_move", words.changed);
        return { closed: value };
      });
    });

  if (isBusy) return <Running work={work} />;
  return (
    <>
      <Refused problem={work.problem} />
      <RefusedEntries refusals={refusals} />
      {isUnopened && <p class="notice">{t(words.is_unopened, { village: village.name })}</p>}
      {closed && (
        <p class="notice" role="status">
          {town && closed.merged_into ? t(words.is_merged, { village: village.name, town: town.name }) : t(words.is_closed, { village: village.name })}
        </p>
      )}
      {!closed?.merged_into && hasOthers && (
        <section>
          <TownChooser towns={towns} id="into" label={words.into} value={chosen} except={village.territory} onChange={choose} />
        </section>
      )}
      {into !== undefined && !town && <Pending {...asked} />}
      {town && !townActor && <p>{t(words.needs_both, { town: town.name })}</p>}
      {town && townActor && (
        <Move key={town.territory} {...{ scope, town }} onMove={() => run((job) => moveTerritory(job, { ...job, actor: townActor }, village.territory, town.territory))} />
      )}
      {closed && <Moved scope={scope} />}
      {closed && village.contacts.kato ? (
        // An imported territory may never have been open, so only the task list opens it.
        <Ask key="reset" act={words.reset} question={t(words.reset_sure, { village: village.name })} how={`${words.reset_how} ${words.reopen_how}`} onYes={() => setClosed({ unopened: true })} />
      ) : closed ? (
        <Ask key="reopen" act={words.reopen} question={t(words.reopen_sure, { village: village.name })} how={words.reopen_how} onYes={() => setClosed(undefined)} />
      ) : ((into === undefined && !isUnopened) || town) && (
        <Ask
          key="close"
          act={isUnopened ? words.direct : words.only_close}
          question={t(isUnopened ? words.direct_sure : words.only_close_sure, { village: village.name })}
          how={town ? t(words.only_close_into, { town: fullName(town.name, town.contacts) }) : words.only_close_how}
          onYes={() => setClosed({ merged_into: town?.territory })}
        />
      )}
    </>
  );
}

/** A button that asks once more. */
function Ask({ act, question, how, filled, onYes }: { act: string; question: string; how: string; filled?: boolean; onYes: () => void }): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  return (
    <section>
      {isAsking ? (
        <Confirm question={question} act={act} onYes={onYes} onNo={() => setAsking(false)}>
          {how}
        </Confirm>
      ) : (
        <Button filled={filled} onClick={() => setAsking(true)}>
          {act}
        </Button>
      )}
    </section>
  );
}

function Move({ scope, town, onMove }: { scope: Scope; town: Territory; onMove: () => void }): JSX.Element | null {
  const { session, territory: village } = scope;
  const read = useRead(() => survey(session, village.territory, town.territory));
  if (!read.value) return <Pending {...read} />;

  const { moves, counterparts, openKindergartens } = read.value;
  if (village.contacts.closed?.unopened && moves.length + openKindergartens.length === 0) return null;
  const movable = moves.filter(({ obstacle }) => !obstacle).length;
  const isBegun = !!closureOf(village) && counterparts.some(({ there }) => there);
  const hasWork = !village.contacts.closed?.merged_into || movable > 0 || !counterparts.every(isComplete) || (isVacated(moves) && openKindergartens.length > 0);
  const names = { village: village.name, town: town.name };
  return (
    <>
      {hasWork && <MoveEffect survey={read.value} />}
      <Staying moves={moves} />
      {hasWork && <Ask filled act={isBegun ? words.resume : words.start} question={t(words.sure, names)} how={t(words.sure_how, { n: movable })} onYes={onMove} />}
      {!hasWork && moves.length === 0 && <h2>{words.done}</h2>}
      {!hasWork && !isVacated(moves) && <p class="bold">{words.come_back}</p>}
      {isBegun && (
        <div class="rows open">
          <Way icon="phone" href={staffPage("invitations", town.territory)} detail={words.heads}>
            {words.invite}
          </Way>
        </div>
      )}
    </>
  );
}

/** Offers the old and the new numbers of the applications that have moved. */
function Moved({ scope: { session, territory: village } }: { scope: Scope }): JSX.Element | null {
  const read = useRead(() => readMoved(session, village.territory));
  const moved = read.value;
  if (!moved?.length) return <Failed {...read} />;
  const saveList = (): void =>
    saveSheet(`kezek-moved-${village.territory}.csv`, [
      [words.old_number, words.new_number, reorganising.birth_year, reorganising.kind],
      ...moved.map((one) => [one.application, one.moved_to!, one.birth_year, kinds[one.kind]]),
    ]);
  return (
    <section>
      <h2>{t(words.moved, { n: moved.length })}</h2>
      <Button onClick={saveList}>{words.save}</Button>
    </section>
  );
}
