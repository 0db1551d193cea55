// SPDX-License-Identifier: Apache-2.0
/** What is left to do for the children that were brought in: their codes to the families, and the register closed. */
import { useState } from "preact/hooks";
import { table } from "words";
import { register } from "words/register";

import type { Territory } from "../data/answers";
import { ask } from "../data/ask";
import { groupsOf } from "../data/code";
import type { Schemas } from "../data/schemas";
import { titleOf } from "../data/sections";
import { Button } from "../parts/button";
import { Pending } from "../parts/failed";
import { Select } from "../parts/select";
import { policyOf } from "../staff/policy";
import { PublicAddress, useSite } from "../staff/publicAddress";
import { useRead } from "../staff/read";
import { Refused } from "../staff/refused";
import { write } from "../staff/session";
import { useWork, Working } from "../staff/working";
import { count, t } from "../words/say";
import { Confirming } from "./confirming";
import { SaveList } from "./faults";
import { reloadAfterRemoval } from "./history";
import { forgetCodes } from "./kept";
import type { Present } from "./ledger/known";
import type { Addressee } from "./letters";
import type { Job, Ledger } from "./queue";
import { sheetOf } from "./sheet";
import { describeUnfinished, endImports, findUnfinished } from "./unfinished";

/** More pages at once are too much for some printers and computers. */
const LETTERS_MAX = 500;

interface DoneProps {
  children: Present[];
  ledger: Ledger;
  /** The applications that have a contact. Their letters say who sees it. */
  reachable: Set<number>;
  /** Of this file: the children that the queue has, those still to be brought in, and the rows that can not come in. */
  counts: { present: number; missing: number; left: number };
  job: Job;
}

export function Done({ children, ledger, reachable, counts, job }: DoneProps) {
  return (
    <div class="columns">
      {children.length > 0 && (
        <div>
          <Letters children={children} reachable={reachable} job={job} />
        </div>
      )}
      <div>
        {children.length > 0 && <List children={children} ledger={ledger} job={job} />}
        <Close counts={counts} ledger={ledger} job={job} />
        {children.length > 0 && <Forget children={children} job={job} />}
      </div>
    </div>
  );
}

/** The lists of different files and towns have different names, so that none overwrites another. */
const listNameOf = ({ town, mark }: Job): string => `kezek-codes-${town.territory}-${mark.slice(0, 8)}.csv`;

function Forget({ children, job }: Pick<DoneProps, "children" | "job">) {
  async function forget(): Promise<void> {
    await forgetCodes(new Set(children.map(({ code }) => code)));
    reloadAfterRemoval();
  }
  return (
    <Confirming label={register.forget} question={register.forget} act={register.forget_yes} onYes={forget}>
      {t(register.forget_how, { n: children.length, name: listNameOf(job) })}
    </Confirming>
  );
}

function List({ children, ledger, job }: Pick<DoneProps, "children" | "ledger" | "job">) {
  const sheet = () => {
    const headings = [register.number, register.name, register.phone, table.application, register.code, table.kindergarten, table.kindergarten_number];
    const places = new Map(ledger.kindergartens.map((one) => [one.kindergarten, one]));
    const placeOf = ({ attends = 0, kind }: Present["known"]) => (places.has(attends) ? titleOf(places.get(attends)!, kind) : "");
    const lines = children.map(({ number, name, phone, known, code }) => [number, name, phone, known.application, groupsOf(code).flat().join("-"), placeOf(known), known.attends || ""]);
    return sheetOf([headings, ...lines]);
  };
  return (
    <section>
      <h3>{register.list}</h3>
      <p>{register.list_how}</p>
      <SaveList file={listNameOf(job)} sheet={sheet}>{register.save}</SaveList>
    </section>
  );
}

/** Reads the territory again, because its settings may have been changed in another tab. */
const readAgain = ({ town, session: { authorize } }: Job) => ask<Territory>(`territories/${town.territory}`, { authorize });

export function Letters({ children, reachable, job }: Pick<DoneProps, "reachable" | "job"> & { children: Addressee[] }) {
  const [first, setFirst] = useState(0);
  const [site, setSite] = useSite();
  const work = useWork("register");
  const chosen = children.slice(first, first + LETTERS_MAX);
  const damaged = children.find(({ name }) => name.includes("?"));
  const starts = children.flatMap((_, i) => (i % LETTERS_MAX === 0 ? [i] : []));
  const label = (from: number) => `${count(from + 1)}\u2009–\u2009${count(Math.min(from + LETTERS_MAX, children.length))}`;
  const print = () =>
    work.run(async () => {
      const town = await readAgain(job);
      const { kindergartens } = await ask<Schemas["Kindergartens"]>(`territories/${town.territory}/kindergartens`);
      (await import("./letters")).printLetters(chosen, { town, kindergartens, site, reachable });
    });
  return (
    <section>
      <h3>{register.letters}</h3>
      <p>{t(register.letters_how, { n: children.length })}</p>
      {starts.length > 1 && (
        <Select
          id="letters"
          label={register.which}
          value={first}
          options={starts.map((value) => ({ value, label: label(value) }))}
          onChange={setFirst}
        />
      )}
      {damaged && (
        <div class="notice">
          <p class="bold">{register.damaged}</p>
          <p>{t(register.damaged_how, { name: damaged.name })}</p>
        </div>
      )}
      <PublicAddress site={site} onChange={setSite} />
      <Button filled icon="print" onClick={print}>
        {t(damaged ? register.print_anyway : register.print, { n: chosen.length })}
      </Button>
      <Working {...work} />
      <Refused problem={work.problem} />
    </section>
  );
}

/** A closed register stays closed, so this waits for the whole file and for an import in another tab, and asks. */
function Close({ counts, ledger, job }: Omit<DoneProps, "children" | "reachable">) {
  const { session, actor, town } = job;
  const [isClosed, setClosed] = useState(ledger.settings.register_closed);
  const work = useWork("register");
  const unfinished = useRead(() => findUnfinished(session, town.territory), ledger);

  async function close() {
    const { settings } = await readAgain(job);
    const policy = policyOf(town.territory, settings, { register_closed: true });
    await write(session, actor, "policies", policy, { seen: settings });
    endImports(town.territory);
    setClosed(true);
  }
  return (
    <section>
      <h3>{register.close}</h3>
      {isClosed ? (
        <p role="status">{t(register.is_closed, { town: town.name })}</p>
      ) : counts.missing > 0 ? (
        <p>{t(register.close_later, { n: counts.missing })}</p>
      ) : unfinished.value === undefined ? (
        <Pending {...unfinished} />
      ) : (
        <>
          <p>{register.close_how}</p>
          <Confirming label={register.close} question={t(register.close_sure, { town: town.name })} act={register.close_yes} onYes={() => work.run(close)}>
            <p>{t(register.close_present, { n: counts.present })}</p>
            {counts.left > 0 && <p class="bold">{t(register.close_left, { n: counts.left })}</p>}
            {unfinished.value && <p class="bold">{describeUnfinished(unfinished.value)}</p>}
            <p>{register.close_for_ever}</p>
          </Confirming>
        </>
      )}
      <Working {...work} />
      <Refused problem={work.problem} town={town.name} />
    </section>
  );
}
