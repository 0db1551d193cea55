// SPDX-License-Identifier: Apache-2.0
/** The list of open kindergartens, in which an administrator chooses those whose links are created or cancelled. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { invitations as words } from "words/invitations";

import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { Confirm } from "../parts/confirm";
import { Field } from "../parts/field";
import { Select } from "../parts/select";
import { fullDate } from "../words/dates";
import { hasWords } from "../words/names";
import { count, t } from "../words/say";
import type { Row } from "./answers";
import { isPending, needsReview, type Stage, stageOf, STAGES } from "./rows";

const FIRST_ROWS = 20;

function describe(row: Row): string {
  const stage = stageOf(row);
  const devices = row.devices > 0 ? t(words.registered, { n: row.devices }) : "";
  if (stage === "registered") return devices;
  const sentence = t(words[stage], { date: row.invitation ? fullDate(row.invitation.last_day) : "" });
  return devices ? `${sentence} · ${devices}` : sentence;
}

interface ListProps {
  rows: Row[];
  isBusy: boolean;
  onCreate: (rows: Row[]) => void;
  onCancel: (rows: Row[]) => void;
}

export function KindergartenList({ rows, isBusy, onCreate, onCancel }: ListProps): JSX.Element {
  const [stage, setStage] = useState<Stage | "all">("all");
  const [search, setSearch] = useState("");
  const [isWhole, setWhole] = useState(false);
  const [numbers, setNumbers] = useState(new Set<number>());
  const inStage = (one: Stage | "all"): Row[] => rows.filter((row) => one === "all" || stageOf(row) === one);
  const found = inStage(stage).filter(({ name }) => hasWords(name, search));
  const chosen = rows.filter(({ kindergarten }) => numbers.has(kindergarten));

  function choose(some: Row[], isChosen: boolean): void {
    const next = new Set(numbers);
    for (const { kindergarten } of some) next[isChosen ? "add" : "delete"](kindergarten);
    setNumbers(next);
  }
  const finish = (act: (some: Row[]) => void) => (some: Row[]) => {
    setNumbers(new Set());
    act(some);
  };
  return (
    <section id="kindergartens">
      <h2>{words.list_title}</h2>
      <p class="note">{words.list_how}</p>
      <div class="pairs">
        <Select
          id="stage"
          label={words.show}
          value={stage}
          options={(["all", ...STAGES] as const).map((value) => ({ value, label: `${words[`stage_${value}`]}: ${count(inStage(value).length)}` }))}
          onChange={setStage}
        />
        <Field id="search" label={words.search} value={search} onInput={setSearch} />
      </div>
      {found.length === 0 && (
        <p class="note" role="status">
          {words.nothing_found}
        </p>
      )}
      {(found.length > 0 || chosen.length > 0) && (
        <button class="plain note" type="button" onClick={() => (chosen.length > 0 ? choose(rows, false) : choose(found, true))}>
          {chosen.length > 0 ? words.untick_all : t(words.tick_found, { n: found.length })}
        </button>
      )}
      <ul class="rows note">
        {found.slice(0, isWhole ? undefined : FIRST_ROWS).map((row) => (
          <li key={row.kindergarten} class="invited">
            <Checkbox id={`chosen-${row.kindergarten}`} label={<b>{row.name}</b>} isChecked={numbers.has(row.kindergarten)} onChange={(isChosen) => choose([row], isChosen)} />
            <p class="quiet">{describe(row)}</p>
          </li>
        ))}
      </ul>
      {!isWhole && found.length > FIRST_ROWS && (
        <button class="plain" type="button" onClick={() => setWhole(true)}>
          {t(words.show_all, { n: found.length })}
        </button>
      )}
      {chosen.length > 0 && <ChosenActions rows={chosen} isBusy={isBusy} onCreate={finish(onCreate)} onCancel={finish(onCancel)} />}
    </section>
  );
}

/** Asks first if an action ends links that heads may already have. */
function ChosenActions({ rows, isBusy, onCreate, onCancel }: ListProps): JSX.Element {
  const [asked, setAsked] = useState<"create" | "cancel">();
  const pending = rows.filter(isPending);
  const create = t(words.create_chosen, { n: rows.length });
  const cancel = t(words.cancel_chosen, { n: pending.length });
  const unchecked = rows.find(needsReview);

  // A new link would replace the invitation, and with it the only sign that a stranger may have access.
  if (unchecked) {
    return (
      <p class="error pinned" role="alert">
        {t(words.review_first, { name: unchecked.name })}
      </p>
    );
  }
  if (asked && pending.length > 0 && !isBusy) {
    return (
      <div class="note">
        <Confirm
          question={t(words.end_sure, { n: pending.length })}
          act={asked === "create" ? create : cancel}
          onYes={() => (asked === "create" ? onCreate(rows) : onCancel(pending))}
          onNo={() => setAsked(undefined)}
        >
          {words.end_then}
        </Confirm>
      </div>
    );
  }
  return (
    <div class="pairs pinned">
      <Button disabled={isBusy} onClick={() => (pending.length > 0 ? setAsked("create") : onCreate(rows))}>
        {create}
      </Button>
      {pending.length > 0 && (
        <Button disabled={isBusy} onClick={() => setAsked("cancel")}>
          {cancel}
        </Button>
      )}
    </div>
  );
}
