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
import { type Line, Listing } from "./listing";

function timeOf([{ imported }]: Imported[], now: string): string {
  const time = localTime(imported.time_ms, now);
  return `${fullDate(time)}, ${hour(time)}`;
}

const whyOf = ({ authors = [] }: Known): string => authors.map((author) => since[author as keyof typeof since]).join(" ");

/** NUMBERS has the identity numbers that this browser knows, by pseudonym. */
const lineOf = ({ application, child }: Known, text: string, numbers: Map<string, string>): Line => ({ application, iin: numbers.get(child), text });

function Preview({ town, children, staying, onYes }: { town: string; children: Known[]; staying: Line[]; onYes: () => void }): JSX.Element {
  const placed = children.filter(({ attends }) => attends).length;
  return (
    <>
      <ul class="rows">
        <Counted count={children.length - placed}>{words.waiting}</Counted>
        <Counted count={placed}>{words.placed}</Counted>
      </ul>
      <Listing title={words.staying} how={words.staying_how} lines={staying} file="kezek-not-undone.csv" isOpen />
      {children.length > 0 && (
        <>
          <p class="note">{words.effect}</p>
          <p class="note">{words.afterwards}</p>
          <Button filled onClick={onYes}>
            {t(words.yes, { n: children.length, town })}
          </Button>
        </>
      )}
    </>
  );
}

export function Imports({ onBack, ...scope }: Scope & { onBack: () => void }): JSX.Element {
  const { name: town, now } = scope.territory;
  const { job, work } = useJob(scope);
  const [active, setActive] = useState<Known[]>();
  const [numbers, setNumbers] = useState(new Map<string, string>());
  const [chosen, setChosen] = useState<Imported[]>();
  const [result, setResult] = useState<{ count: number; staying: Line[] }>();
  const imports = useMemo(() => [...groupByImport(active ?? [], now).values()].reverse(), [active]);

  async function load(begin: (sentence: string) => void): Promise<void> {
    begin(words.progress);
    setNumbers(new Map([...(await recallAll("pseudonyms"))].map(([iin, child]) => [child, iin])));
    setActive(await listActive(job));
  }
  useEffect(() => void work.run(load), []);

  /** Reads the ledger again first, because `seen` does not notice a new code, or a change that was reversed. */
  function start(previewed: Known[]): void {
    setChosen(undefined);
    setActive(undefined);
    work.run(async (begin) => {
      begin(words.progress);
      const own = new Set(previewed.map(({ application }) => application));
      const current = (await listActive(job)).filter(({ application }) => own.has(application));
      const untouched = current.filter(isUntouched);
      const refusals = await undo(untouched, job);
      const refused = refusals.map(({ item, problem }) => lineOf(item, refusalOf(problem, undefined, { changed: words.changed }), numbers));
      setResult({ count: untouched.length - refusals.length, staying: [...stayingOf(current), ...refused] });
      await load(begin);
    });
  }
  const stayingOf = (children: Known[]): Line[] => children.flatMap((known) => (isUntouched(known) ? [] : lineOf(known, whyOf(known), numbers)));

  if (chosen) {
    return (
      <Screen title={t(words.sure, { town, time: timeOf(chosen, now) })} onBack={() => setChosen(undefined)}>
        <Preview town={town} children={chosen.filter(isUntouched)} staying={stayingOf(chosen)} onYes={() => start(chosen)} />
      </Screen>
    );
  }
  return (
    <Screen title={t(words.title, { town })} onBack={onBack}>
      <Working {...work} />
      <Refused problem={work.problem} />
      <p class="bold" role="status">
        {result && t(words.done, { n: result.count })}
      </p>
      <Listing title={words.staying} how={words.staying_how} lines={result?.staying ?? []} file="kezek-not-undone.csv" isOpen />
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
