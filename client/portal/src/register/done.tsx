// SPDX-License-Identifier: Apache-2.0
/** What is left to do for the children that were brought in: their codes to the families, and the register closed. */
import { useState } from "preact/hooks";
import { table } from "words";
import { register } from "words/register";

import type { Territory } from "../data/answers";
import { ask, Problem } from "../data/ask";
import { groupsOf } from "../data/code";
import { save } from "../data/files";
import type { Schemas } from "../data/schemas";
import { Button, Way } from "../parts/button";
import { Confirm } from "../parts/confirm";
import { Select } from "../parts/select";
import { getsProtection } from "../settings/protection";
import type { Actor } from "../staff/answers";
import { policyOf } from "../staff/policy";
import { PublicAddress, useSite } from "../staff/publicAddress";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import { useWriting } from "../staff/writing";
import { count, t } from "../words/say";
import { forgetAll } from "./kept";
import type { Present } from "./ledger/known";
import type { Addressee } from "./letters";
import type { Ledger } from "./queue";
import { sheetOf } from "./sheet";

/** More pages at once are too much for some printers and computers. */
const LETTERS_MAX = 500;

interface DoneProps {
  children: Present[];
  ledger: Ledger;
  /** The applications that have a contact. Their letters say who sees it. */
  reachable: Set<number>;
  /** Of this file: the children that the queue has, those still to be brought in, and the rows that can not come in. */
  counts: { present: number; missing: number; left: number };
  session: Session;
  actor: Actor;
  town: Territory;
}

export function Done({ children, ledger, reachable, counts, session, actor, town }: DoneProps) {
  return (
    <div class="columns">
      {children.length > 0 && (
        <div>
          <Letters children={children} reachable={reachable} session={session} town={town} />
        </div>
      )}
      <div>
        {children.length > 0 && <List children={children} ledger={ledger} />}
        <Close counts={counts} ledger={ledger} session={session} actor={actor} town={town} />
        {children.length > 0 && <Forget />}
      </div>
    </div>
  );
}

function List({ children, ledger }: Pick<DoneProps, "children" | "ledger">) {
  const saveList = () => {
    const headings = [register.number, register.name, register.phone, table.application, register.code, table.kindergarten];
    const names = new Map(ledger.kindergartens.map(({ kindergarten, name }) => [kindergarten, name]));
    const lines = children.map(({ number, name, phone, known, code }) => [number, name, phone, known.application, groupsOf(code).flat().join("-"), names.get(known.attends ?? 0) ?? ""]);
    save(new Blob([sheetOf([headings, ...lines])], { type: "text/csv" }), "kezek-codes.csv");
  };
  return (
    <section>
      <h3>{register.list}</h3>
      <p>{register.list_how}</p>
      <Button icon="save" onClick={saveList}>
        {register.save}
      </Button>
    </section>
  );
}

/** Reads the territory again, because its settings may have been changed in another tab. */
function useCurrent({ territory }: Territory, { authorize }: Session): { problem?: Problem; withCurrent: (act: (town: Territory) => Promise<void>) => Promise<void> } {
  const [problem, setProblem] = useState<Problem>();
  async function withCurrent(act: (town: Territory) => Promise<void>): Promise<void> {
    setProblem(undefined);
    try {
      await act(await ask<Territory>(`territories/${territory}`, { authorize }));
    } catch (error) {
      if (!(error instanceof Problem)) throw error;
      setProblem(error);
    }
  }
  return { problem, withCurrent };
}

export function Letters({ children, reachable, session, town }: Pick<DoneProps, "reachable" | "session" | "town"> & { children: Addressee[] }) {
  const [first, setFirst] = useState(0);
  const [site, setSite] = useSite();
  const { problem, withCurrent } = useCurrent(town, session);
  const chosen = children.slice(first, first + LETTERS_MAX);
  const damaged = children.find(({ name }) => name.includes("?"));
  const starts = children.flatMap((_, i) => (i % LETTERS_MAX === 0 ? [i] : []));
  const label = (from: number) => `${count(from + 1)}\u2009–\u2009${count(Math.min(from + LETTERS_MAX, children.length))}`;
  const print = () =>
    withCurrent(async (current) => {
      const { kindergartens } = await ask<Schemas["Kindergartens"]>(`territories/${town.territory}/kindergartens`);
      (await import("./letters")).printLetters(chosen, { town: current, kindergartens, site, reachable });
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
      <Refused problem={problem} />
    </section>
  );
}

/** A closed register stays closed, so this waits for the whole file, and asks. */
function Close({ counts, ledger, session, actor, town }: Omit<DoneProps, "children" | "reachable">) {
  const [isAsking, setAsking] = useState(false);
  const [isClosed, setClosed] = useState(ledger.isClosed);
  const { problem, withCurrent } = useCurrent(town, session);
  const writing = useWriting(session, actor);
  const isProtecting = getsProtection(town.settings, ledger.rules);

  async function close() {
    await withCurrent(async ({ settings }) => {
      const protection = isProtecting && getsProtection(settings, ledger.rules) && { protect_deadlines: true };
      const policy = policyOf(town.territory, settings, { register_closed: true, ...protection });
      if (await writing.send("policies", policy, { seen: settings })) setClosed(true);
    });
    setAsking(false);
  }
  return (
    <section>
      <h3>{register.close}</h3>
      {isClosed ? (
        <p role="status">{t(register.is_closed, { town: town.name })}</p>
      ) : counts.missing > 0 ? (
        <p>{t(register.close_later, { n: counts.missing })}</p>
      ) : isAsking ? (
        <Confirm question={t(register.close_sure, { town: town.name })} act={register.close_yes} onYes={close} onNo={() => setAsking(false)}>
          <p>{t(register.close_present, { n: counts.present })}</p>
          {counts.left > 0 && <p class="bold">{t(register.close_left, { n: counts.left })}</p>}
          <p>{register.close_for_ever}</p>
          {isProtecting && <p>{register.close_protects}</p>}
        </Confirm>
      ) : (
        <>
          <p>{register.close_how}</p>
          <Button onClick={() => setAsking(true)}>{register.close}</Button>
        </>
      )}
      <Refused problem={problem ?? writing.problem} town={town.name} />
    </section>
  );
}

function Forget() {
  const [isAsking, setAsking] = useState(false);
  const forget = () => forgetAll().then(() => location.reload());
  if (!isAsking) {
    return (
      <Way icon="leave" onClick={() => setAsking(true)}>
        {register.forget}
      </Way>
    );
  }
  return (
    <Confirm question={register.forget} act={register.forget} onYes={forget} onNo={() => setAsking(false)}>
      {register.forget_how}
    </Confirm>
  );
}
