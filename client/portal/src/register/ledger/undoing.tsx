// SPDX-License-Identifier: Apache-2.0
/** Lists a territory's imports, and undoes one. The ledger alone says what is left, so any device can resume an undo. */
import type { JSX } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { since, undoing as words } from "words/importing";

import { Button } from "../../parts/button";
import { Refused, refusalOf } from "../../staff/refused";
import type { Scope } from "../../staff/territoryGate";
import { Working } from "../../staff/working";
import { fullDate, hour } from "../../words/dates";
import { t } from "../../words/say";
import { Counted } from "../faults";
import { recallAll } from "../kept";
import { listActive, useJob } from "../queue";
import { Screen } from "../step";
import { undo } from "./entries";
import { groupByImport, type Imported, isUntouched } from "./imports";
import { type Known, localTime } from "./known";
import { Listing } from "./listing";

function timeOf([{ imported }]: Imported[], now: string): string {
  const time = localTime(imported.time_ms, now);
  return `${fullDate(time)}, ${hour(time)}`;
}

const whyOf = ({ authors = [] }: Known): string => authors.map((author) => since[author as keyof typeof since]).join(" ");

export function Imports({ onBack, ...scope }: Scope & { onBack: () => void }): JSX.Element {
  const { name: town, now } = scope.territory;
  const { job, work } = useJob(scope);
  const [active, setActive] = useState<Known[]>();
  const [numbers, setNumbers] = useState(new Map<string, string>());
  const [chosen, setChosen] = useState<Imported[]>();
  const [result, setResult] = useState<{ count: number; staying: Known[]; refused: Map<number, string> }>();
  const imports = useMemo(() => [...groupByImport(active ?? [], now).values()].reverse(), [active]);

  async function load(begin: (sentence: string) => void): Promise<Known[]> {
    begin(words.progress);
    setNumbers(new Map([...(await recallAll("pseudonyms"))].map(([iin, child]) => [child, iin])));
    const all = await listActive(job);
    setActive(all);
    return all;
  }
  useEffect(() => void work.run(async (begin) => void (await load(begin))), []);

  /** Reads the ledger again first, because `seen` does not notice a new code, or a change that was reversed. The result is read from
   * the ledger too: a child whose entry was refused does not stay if another administrator has just removed it. */
  function start(previewed: Known[]): void {
    setChosen(undefined);
    setActive(undefined);
    setResult(undefined);
    work.run(async (begin) => {
      begin(words.progress);
      const own = new Set(previewed.map(({ application }) => application));
      const isOwn = ({ application }: Known): boolean => own.has(application);
      const refusals = await undo((await listActive(job)).filter(isOwn).filter(isUntouched), job);
      const refused = new Map(refusals.map(({ item, problem }) => [item.application, refusalOf(problem, undefined, { changed: words.changed })]));
      const staying = (await load(begin)).filter(isOwn);
      setResult({ count: own.size - staying.length, staying, refused });
    });
  }
  function listStaying(children: Known[]): JSX.Element {
    const lines = children.map((known) => ({ application: known.application, iin: numbers.get(known.child), text: whyOf(known) || (result?.refused.get(known.application) ?? "") }));
    return <Listing title={words.staying} how={words.staying_how} lines={lines} file="kezek-not-undone.csv" isOpen />;
  }

  if (chosen) {
    const untouched = chosen.filter(isUntouched);
    const placed = untouched.filter(({ attends }) => attends).length;
    return (
      <Screen title={t(words.sure, { town, time: timeOf(chosen, now) })} onBack={() => setChosen(undefined)}>
        <ul class="rows">
          <Counted count={untouched.length - placed}>{words.waiting}</Counted>
          <Counted count={placed}>{words.placed}</Counted>
        </ul>
        {listStaying(chosen.filter((known) => !isUntouched(known)))}
        {untouched.length > 0 && (
          <>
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
  // Leaving the screen would stop an undo halfway without a word, so there is no way back while it runs.
  return (
    <Screen title={t(words.title, { town })} onBack={work.sentence === undefined ? onBack : undefined}>
      <Working {...work} />
      <Refused problem={work.problem} />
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
              <p class="quiet">{t(words.counts, { n: own.length, untouched: own.filter(isUntouched).length })}</p>
            </div>
            <Button onClick={() => setChosen(own)}>{words.undo}</Button>
          </li>
        ))}
      </ul>
    </Screen>
  );
}
