// SPDX-License-Identifier: Apache-2.0
/** Lists a territory's imports, and undoes one. The ledger alone says what is left, so any device can resume an undo. */
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { button } from "words";
import { since, undoing as words } from "words/importing";

import type { Territory } from "../../data/answers";
import { Button } from "../../parts/button";
import { Refused, refusalOf } from "../../staff/refused";
import type { Scope } from "../../staff/territoryGate";
import { Working } from "../../staff/working";
import { fullDate, hour } from "../../words/dates";
import { t } from "../../words/say";
import { Counted } from "../faults";
import { recallAll } from "../kept";
import { listActive, read, useJob } from "../queue";
import { Screen } from "../step";
import { endImports } from "../unfinished";
import { undo } from "./entries";
import { groupByImport, type Imported } from "./imports";
import { localTime } from "./known";
import { Listing } from "./listing";
import { Losses } from "./losses";
import { isRecent, UNDO_DAYS, whyStays } from "./staying";
import { addStored } from "./stored";

function timeOf([{ imported }]: Imported[], now: string): string {
  const time = localTime(imported.time_ms, now);
  return `${fullDate(time)}, ${hour(time)}`;
}

/** DEPTH is that of the list's screen. */
export function Imports({ depth, onBack, ...scope }: Scope & { depth: number; onBack: () => void }): JSX.Element {
  const town = scope.territory.name;
  const { job, work } = useJob(scope);
  const [now, setNow] = useState(scope.territory.now);
  const [active, setActive] = useState<Imported[]>();
  const [numbers, setNumbers] = useState(new Map<string, string>());
  const [chosen, setChosen] = useState<Imported[]>();
  const [result, setResult] = useState<{ count: number; staying: Imported[]; refused: Map<number, string> }>();
  const imports = useMemo(() => [...groupByImport(active ?? [], now).values()].reverse(), [active]);
  const removable = (some: Imported[], at = now): Imported[] =>
    some.filter((known) => whyStays(known, at).length === 0);

  /** The time is read too, because the page may have been open for days. */
  async function readImported(): Promise<{ all: Imported[]; at: string }> {
    const all = (await listActive(job)).filter((known): known is Imported => known.imported !== undefined);
    const signed = { authorize: job.session.authorize };
    const { now: at } = await read<Territory>(`territories/${job.town.territory}`, job, signed);
    await addStored(all.filter((known) => isRecent(known, at)), job);
    return { all, at };
  }
  async function load(begin: (sentence: string) => void): Promise<Imported[]> {
    begin(words.progress);
    setNumbers(new Map([...(await recallAll("pseudonyms"))].map(([iin, child]) => [child, iin])));
    const { all, at } = await readImported();
    setNow(at);
    setActive(all);
    return all;
  }
  const reload = (): void => work.run(async (begin) => void (await load(begin)));
  useEffect(reload, []);

  /** Reads the ledger again first, because `seen` does not notice a new code, or a change that was reversed. The result is read from
   * the ledger too: a child whose entry was refused does not stay if another administrator has just removed it. */
  function start(previewed: Imported[]): void {
    setChosen(undefined);
    setActive(undefined);
    setResult(undefined);
    work.run(async (begin) => {
      begin(words.progress);
      const own = new Set(previewed.map(({ application }) => application));
      const confirmed = new Set(removable(previewed).map(({ application }) => application));
      const { all, at } = await readImported();
      const refusals = await undo(removable(all, at).filter(({ application }) => confirmed.has(application)), job);
      endImports(job.town.territory, previewed[0].imported.evidence);
      const refused = new Map(refusals.map(({ item, problem }) => [item.application, refusalOf(problem, undefined, { changed: words.changed })]));
      const staying = (await load(begin)).filter(({ application }) => own.has(application));
      setResult({ count: own.size - staying.length, staying, refused });
    });
  }
  function listStaying(children: Imported[]): JSX.Element {
    const whyOf = (known: Imported): string =>
      whyStays(known, now).map((why) => t(since[why as keyof typeof since], { days: UNDO_DAYS })).join(" ");
    const lines = children.map((known) => ({ application: known.application, iin: numbers.get(known.child), text: whyOf(known) || (result?.refused.get(known.application) ?? "") }));
    return <Listing title={words.staying} how={words.staying_how} lines={lines} file="kezek-not-undone.csv" isOpen />;
  }

  if (chosen) {
    const untouched = removable(chosen);
    const placed = untouched.filter(({ attends }) => attends).length;
    return (
      <Screen title={t(words.sure, { town, time: timeOf(chosen, now) })} depth={depth + 1} onBack={() => setChosen(undefined)}>
        <ul class="rows">
          <Counted count={untouched.length - placed}>{words.waiting}</Counted>
          <Counted count={placed}>{words.placed}</Counted>
        </ul>
        {listStaying(chosen.filter((known) => whyStays(known, now).length > 0))}
        {untouched.length > 0 && (
          <>
            <div class="notice note">
              <Losses changed={untouched} ended={untouched} voided={untouched} />
              <p class="note">{words.told}</p>
            </div>
            <p class="note">{words.effect}</p>
            <p class="note">{words.afterwards}</p>
            <Button filled onClick={() => start(chosen)}>
              {t(words.yes, { n: untouched.length, town })}
            </Button>
          </>
        )}
      </Screen>
    );
  }
  const hasRecent = (own: Imported[]): boolean => own.some((known) => isRecent(known, now));
  // Leaving the screen would stop an undo halfway without a word, so there is no way back while it runs.
  return (
    <Screen title={t(words.title, { town })} depth={depth} onBack={work.sentence === undefined ? onBack : undefined}>
      <Working {...work} />
      <Refused problem={work.problem} />
      {work.problem && <Button onClick={reload}>{button.again}</Button>}
      <p class="bold" role="status">
        {result && t(words.done, { n: result.count })}
      </p>
      {listStaying(result?.staying ?? [])}
      {active && <p class="note">{imports.length > 0 ? words.how : words.none}</p>}
      <ul class="rows note">
        {imports.map((own) => (
          <li key={own[0].application} class="entry">
            <div>
              <b>{timeOf(own, now)}</b>
              <p class="quiet">{t(words.counts, { n: own.length, untouched: removable(own).length })}</p>
              {!hasRecent(own) && <p>{t(words.too_old, { days: UNDO_DAYS })}</p>}
            </div>
            {hasRecent(own) && <Button onClick={() => setChosen(own)}>{words.undo}</Button>}
          </li>
        ))}
      </ul>
    </Screen>
  );
}
