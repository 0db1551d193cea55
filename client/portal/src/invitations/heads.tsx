// SPDX-License-Identifier: Apache-2.0
/** Creates links for the heads of kindergartens, and approves the devices that have used them. */
import type { JSX } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { invitations as words } from "words/invitations";
import { progress } from "words/staff";

import { Problem, useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { useOutcome } from "../data/write";
import { Button } from "../parts/button";
import { Failed, Pending } from "../parts/failed";
import { useLeaveWarning } from "../parts/leaving";
import { Refused } from "../staff/refused";
import { type Scope, staffPage } from "../staff/territoryGate";
import { useWork, Working } from "../staff/working";
import { byName } from "../words/names";
import { t } from "../words/say";
import { approve, cancel, createLinks, finish, type Job, type NewLink, readRows } from "./actions";
import { type Invitations, listPath, type Row } from "./answers";
import { DevicesToReview, UnfinishedDevices, WaitingDevices } from "./devices";
import { KindergartenList } from "./list";
import { loadSheet, NewLinks } from "./newLinks";
import { isApproved, isWaiting, needsLink, needsReview, type Unfinished, unfinishedOf, type UsedRow } from "./rows";

/** A new link, and whether it has been printed, saved or shown. */
export type HeldLink = NewLink & { isHandedOut?: boolean };

interface Held {
  links: HeldLink[];
  change: (update: (links: HeldLink[]) => HeldLink[]) => void;
}

interface HeadsProps {
  scope: Scope;
  held: Held;
  /** The list is read again whenever this changes. */
  revision: number;
  onDevicesChanged: () => void;
}

interface Outcome {
  sentence: string;
  /** The number of kindergartens that the action skipped. */
  skipped: number;
}

/** The list is not polled, because a device must not appear ticked just before the administrator presses the button. */
export function Heads({ scope: { session, actor, territory }, held, revision, onDevicesChanged }: HeadsProps): JSX.Element {
  const question = { authorize: session.authorize };
  const list = useAsk<Invitations>(listPath(territory.territory), question);
  const details = useAsk<Schemas["Kindergartens"]>(`territories/${territory.territory}/kindergartens`, question);
  const rows = useMemo(() => [...(list.value?.kindergartens ?? [])].sort((a, b) => byName(a.name, b.name)), [list.value]);
  const work = useWork("invitations");
  const [stall, setStall] = useState<Problem>();
  const [outcome, setOutcome] = useOutcome<Outcome>();
  const status = useRef<HTMLDivElement>(null);
  const isBusy = work.sentence !== undefined;
  useLeaveWarning(isBusy); // The secrets of new links exist only on this page.
  const job: Job = { session, actor, territory: territory.territory, tell: ({ problem }) => setStall(problem) };

  useEffect(() => {
    if (revision > 0) list.again();
  }, [revision]);

  /** Runs ACT on SOME rows, and reads the list again. ACT returns a function that counts its successes in that list. */
  function run(some: unknown[], sentence: string, act: (begin: (sentence: string) => void) => Promise<(after: Row[]) => number>): void {
    status.current?.focus();
    work.run(async (begin) => {
      try {
        const countDone = await act(begin);
        const after = await readRows(job);
        const done = countDone(after.kindergartens);
        list.take(after);
        setOutcome({ sentence: t(sentence, { n: done }), skipped: some.length - done });
      } catch (problem) {
        list.again();
        throw problem;
      } finally {
        setStall(undefined);
      }
    });
  }
  const forget = (some: { kindergarten: number }[]): void => {
    const numbers = new Set(some.map(({ kindergarten }) => kindergarten));
    held.change((links) => links.filter(({ kindergarten }) => !numbers.has(kindergarten)));
  };
  const create = (some: Row[]): void =>
    run(some, words.created, async () => {
      await loadSheet();
      const done = await createLinks(some, job, (created) => {
        forget(created);
        held.change((links) => [...links, ...created]);
      });
      return () => done;
    });
  const end = (some: Row[], sentence: string): void =>
    run(some, sentence, async () => {
      const done = await cancel(some, job);
      forget(some);
      return () => done;
    });
  const allow = (some: UsedRow[]): void =>
    run(some, words.approved, async (begin) => {
      begin(words.approving);
      await approve(some, { ...job, tell: work.tell }).finally(onDevicesChanged);
      const devices = new Set(some.map(({ kindergarten, invitation }) => `${kindergarten} ${invitation.device.key_hash}`));
      return (after) => after.filter((row) => isApproved(row) && devices.has(`${row.kindergarten} ${row.invitation.device.key_hash}`)).length;
    });
  const repair = (device: Unfinished): void =>
    run([device], device.is_being_removed ? words.removed : words.approved, async () => {
      if (!(await finish(device, job).finally(onDevicesChanged))) throw new Problem("removed", words.removed_meanwhile);
      return () => 1;
    });

  if (!list.value || !details.value) return <Pending {...(list.value ? details : list)} />;
  if (rows.length === 0) {
    return (
      <p class="note">
        {words.no_kindergartens} <a href={staffPage("kindergartens", territory.territory)}>{words.to_kindergartens}</a>
      </p>
    );
  }
  const linkOf = new Map(held.links.map((link) => [link.version, link]));
  const unused = rows.flatMap(({ name, invitation }) => (invitation?.state === "valid" && linkOf.has(invitation.version) ? [{ ...linkOf.get(invitation.version)!, name }] : []));
  const markHandedOut = (): void => {
    const numbers = new Set(rows.map(({ kindergarten }) => kindergarten));
    held.change((links) => links.map((link) => (numbers.has(link.kindergarten) ? { ...link, isHandedOut: true } : link)));
  };
  const detailsOf = new Map(details.value.kindergartens.map((one) => [one.kindergarten, one]));
  const waiting = rows.filter(isWaiting);
  const toReview = rows.filter(needsReview);
  const unfinished = rows.flatMap(unfinishedOf);
  const needy = rows.filter(needsLink);
  return (
    <>
      <div>
        {needy.length > 0 && (
          <Button filled={waiting.length + unused.length === 0} disabled={isBusy} onClick={() => create(needy)}>
            {t(words.create_needed, { n: needy.length })}
          </Button>
        )}
        <button class="plain note" type="button" disabled={isBusy} onClick={list.again}>
          {words.refresh}
        </button>
        <div id="outcome" class="note" tabIndex={-1} ref={status}>
          <div role="status">
            {stall && <p class="error">{t(progress.waiting, { why: stall.title })}</p>}
            {outcome && <p class="forward bold">{outcome.sentence}</p>}
            {!!outcome?.skipped && <p class="error">{t(words.skipped, { n: outcome.skipped })}</p>}
          </div>
          <Working {...work} />
          <Refused problem={work.problem} />
        </div>
      </div>
      <Failed {...list} />
      {unused.length > 0 && <NewLinks links={unused} details={detailsOf} territory={territory} onHandedOut={markHandedOut} />}
      {unfinished.length > 0 && <UnfinishedDevices devices={unfinished} isBusy={isBusy} onFinish={repair} />}
      {toReview.length > 0 && <DevicesToReview rows={toReview} details={detailsOf} isBusy={isBusy} onCancel={(row) => end([row], words.dismissed)} />}
      {waiting.length > 0 && <WaitingDevices rows={waiting} details={detailsOf} territory={territory.territory} isBusy={isBusy} onApprove={allow} onCancel={(row) => end([row], words.rejected)} />}
      <KindergartenList rows={rows} isBusy={isBusy} onCreate={create} onCancel={(some) => end(some, words.cancelled)} />
    </>
  );
}
