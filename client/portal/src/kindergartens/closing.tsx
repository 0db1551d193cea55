// SPDX-License-Identifier: Apache-2.0
/** Closes a kindergarten after showing whom that affects, or reopens it. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { button, network, table } from "words";
import { closing as words } from "words/kindergartens";

import { ask, Problem, useAsk } from "../data/ask";
import { save } from "../data/files";
import type { Schemas } from "../data/schemas";
import { Button, Way } from "../parts/button";
import { Failed } from "../parts/failed";
import { sheetOf } from "../register/sheet";
import { Refused } from "../staff/refused";
import { count, t } from "../words/say";
import { isSame } from "./content";
import { type Author, readKindergartens } from "./create";
import { Heading } from "./heading";
import { saveKindergarten, useSaving } from "./saving";
import type { StoredKindergarten } from "./stored";

const GROUPS = ["referred", "attending", "arriving", "wishing", "stranded", "movers"] as const;
type Closure = Schemas["Closure"];
const NAMED_MAX = 10;

/** Returns the effects that reopening would not undo. */
const lossesOf = ({ free_places, arriving }: Closure): unknown => [free_places, arriving];

interface ClosingProps {
  author: Author;
  stored: StoredKindergarten;
  onDone: (said?: string) => void;
}

export function Closing({ author, stored: first, onDone }: ClosingProps): JSX.Element {
  const [stored] = useState(first);
  const { kindergarten, name, open } = stored;
  const path = `kindergartens/${kindergarten}/closure`;
  const asked = useAsk<Closure>(open ? path : null, { authorize: author.session.authorize });
  const [hasChanged, setChanged] = useState(false);
  const saving = useSaving();

  async function toggle(): Promise<void> {
    const current = (await readKindergartens(author.session, stored.territory)).kindergartens.find((one) => one.kindergarten === kindergarten);
    if (!current) throw new Problem("busy", network.busy);
    if (current.open && asked.value) {
      const closure = await ask<Closure>(path, { authorize: author.session.authorize });
      asked.take(closure);
      if (!isSame(lossesOf(closure), lossesOf(asked.value))) return setChanged(true);
    }
    if (current.open === open) await saveKindergarten(author, current, { open: !open });
    onDone(t(open ? words.closed : words.reopened, { name }));
  }
  return (
    <section>
      <Heading title={t(open ? words.close : words.reopen, { name })} onBack={onDone} />
      <p>{open ? words.intro : words.reopen_intro}</p>
      {open && !asked.value && (asked.problem ? <Failed {...asked} /> : <p role="status">{network.loading}</p>)}
      {asked.value && <Effects closure={asked.value} kindergarten={kindergarten} />}
      {hasChanged && (
        <p class="notice note" role="alert">
          {words.changed}
        </p>
      )}
      <Refused problem={saving.problem} />
      <Button filled disabled={saving.isBusy || (open && !asked.value)} onClick={() => saving.run(toggle)}>
        {open ? words.do_close : words.do_reopen}
      </Button>
      <Button onClick={() => onDone()}>{button.cancel}</Button>
    </section>
  );
}

function Effects({ closure, kindergarten }: { closure: Closure; kindergarten: number }): JSX.Element {
  const rows = GROUPS.flatMap((group) => closure[group].map((application) => [application, words[group]]));
  const download = (): void => save(new Blob([sheetOf([[table.application, words.how], ...rows])], { type: "text/csv" }), `kezek-closure-${kindergarten}.csv`);
  return (
    <>
      <ul class="rows note" id="effects">
        <li class="entry">
          <div>{words.free_places}</div>
          <b>{count(closure.free_places)}</b>
        </li>
        {GROUPS.map((group) => (
          <li class="entry" key={group}>
            <div>
              {words[group]}
              {closure[group].length > 0 && (
                <p class="quiet">
                  {words[`${group}_next`]} {t(words.applications, { numbers: closure[group].slice(0, NAMED_MAX).join(", ") + (closure[group].length > NAMED_MAX ? ", …" : "") })}
                </p>
              )}
            </div>
            <b>{count(closure[group].length)}</b>
          </li>
        ))}
      </ul>
      {rows.length > 0 && (
        <Way icon="save" onClick={download}>
          {words.download}
        </Way>
      )}
    </>
  );
}
