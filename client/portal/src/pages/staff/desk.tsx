// SPDX-License-Identifier: Apache-2.0
/** For clerks and administrators: find a child, see its application and history, act, print. */
import { useEffect, useRef, useState } from "preact/hooks";
import { kind, listed } from "words";
import { desk } from "words/desk";
import { allow, other_document as otherDocument } from "words/staff";

import { Problem } from "../../data/ask";
import { isPlaceholder } from "../../data/iin";
import { readNumber } from "../../data/number";
import { fullName, useTerritory, useTowns } from "../../data/territories";
import { Card } from "../../desk/card";
import { bornOn } from "../../desk/day";
import type { Printed } from "../../desk/form";
import { useForms, WithForms } from "../../desk/later";
import { carryOver, marksOf } from "../../desk/printed";
import { type Result, search } from "../../desk/search";
import { Slips } from "../../desk/slips";
import { Button, Way } from "../../parts/button";
import { Frame } from "../../parts/frame";
import type { Actor } from "../../staff/answers";
import { Gate } from "../../staff/gate";
import { IdentityField, type Typed } from "../../staff/identity";
import { actorIn } from "../../staff/scope";
import type { Session } from "../../staff/session";
import { HomeLink } from "../../staff/territoryGate";
import { useServedTowns } from "../../staff/towns";
import { useWriting } from "../../staff/writing";
import { begin, t } from "../../words/say";

export const title = desk.title;

export function Page() {
  return (
    <Gate role="clerk" title={title}>
      {(session, actor) => <Desk session={session} first={actor} />}
    </Gate>
  );
}

/** Longer numbers are identity numbers that lack a digit. */
const DIGITS_MAX = 9;

const byNumber = (application: number): Typed => ({ text: String(application) });

/** FIRST is the actor that the link named. A device that serves several territories uses another one where FIRST has no rights. */
function Desk({ session, first }: { session: Session; first: Actor }) {
  const [typed, setTyped] = useState<Typed>({ text: "" });
  const [result, setResult] = useState<Result>();
  const [chosen, choose] = useState<number>();
  const [isNew, setNew] = useState(false);
  const [error, setError] = useState("");
  const [printed, setPrinted] = useState<Printed>();
  const [revision, setRevision] = useState(0);
  const forms = useForms(result !== undefined || printed !== undefined);
  const current = useRef<number | undefined>(undefined);
  current.current = printed?.application;
  /** Counts the searches, so that a slow response cannot replace that of a later search. */
  const searches = useRef(0);
  const towns = useServedTowns(session.actors, "clerk");
  const place = first.territory === 0 ? begin(allow.everywhere) : (towns.few?.map(({ name }) => name).join(", ") ?? (towns.value ? desk.own_towns : ""));
  const [chosenTerritory, chooseTerritory] = useState(first.territory);
  /** A clerk of the whole country has to choose it. */
  const newTerritory = chosenTerritory || towns.few?.[0]?.territory;
  const newTown = useTerritory(newTerritory);
  const shown = result?.applications.find(({ application }) => application === chosen);
  const territory = (isNew ? undefined : shown?.territory) ?? newTerritory ?? 0;
  const actor = actorIn([first], "clerk", territory) ?? actorIn(session.actors, "clerk", territory) ?? first;
  const writing = useWriting(session, actor);
  const hasSlips = Boolean(printed && (printed.code || marksOf(printed).length > 0 || printed.isForFamily));
  const isAbsent = result && !result.applications.some(({ territory }) => actorIn(session.actors, "clerk", territory));

  async function find(wanted: Typed, keepChosen?: number) {
    const turn = ++searches.current;
    setError("");
    try {
      const found = await search(wanted, session);
      if (turn !== searches.current) return;
      setResult(found);
      setRevision((last) => last + 1);
      if (!found) setError(wanted.isDocument ? otherDocument.wrong : desk.wrong_number);
      choose(keepChosen ?? (found?.applications.length === 1 ? found.applications[0].application : undefined));
    } catch (reason) {
      if (!(reason instanceof Problem)) throw reason;
      if (turn !== searches.current) return;
      setResult(undefined);
      const isLong = wanted.text.replace(/\D/g, "").length > DIGITS_MAX;
      if (reason.more.reason === "placeholder") return setError(otherDocument.placeholder);
      setError(reason.status !== 404 ? reason.title : isLong ? desk.wrong_number : desk.unknown);
    }
  }
  const findAgain = (application: number) => find(result?.identity ? result.typed : byNumber(application), application);
  function submit(event: Event) {
    event.preventDefault();
    setPrinted(undefined);
    setNew(false);
    find(typed);
  }
  function finish(what: Printed) {
    setPrinted((last) => carryOver(last, what));
    setNew(false);
    scrollTo(0, 0);
    if (!what.isIdentified) return void findAgain(what.application);
    setTyped(byNumber(what.application));
    find(byNumber(what.application));
  }
  function added(application: number, change: Partial<Printed>) {
    setPrinted((last) => (last?.application === application ? { ...last, ...change } : last));
    if (current.current === application) findAgain(application);
  }

  function open(application: number) {
    setPrinted(undefined);
    setTyped(byNumber(application));
    scrollTo(0, 0);
    find(byNumber(application));
  }
  useEffect(() => {
    const linked = readNumber(new URLSearchParams(location.search).get("application") ?? "");
    if (linked) open(linked);
  }, []);

  return (
    <Frame
      band={
        <div class="screen">
          <HomeLink />
          <p class="quiet">{place}</p>
          <h1>{desk.title}</h1>
          <form onSubmit={submit}>
            <IdentityField id="find" label={desk.find} value={typed} onChange={setTyped} error={error}>
              <Button filled={!result} disabled={writing.isBusy}>
                {desk.search}
              </Button>
            </IdentityField>
          </form>
        </div>
      }
    >
      {printed && (
        <section>
          <p class="forward bold screen" role="status">
            {printed.outcome ?? desk.written}
          </p>
          {printed.became && <p class="screen">{printed.became}</p>}
          {printed.mustInform && <p class="bold screen">{desk.must_inform}</p>}
          {(printed.unsentList || printed.unsentContact || printed.unsentReasons || printed.givenReason) && (
            <WithForms forms={forms}>
              {({ Additions }) => <Additions printed={printed} session={session} actor={actor} onAdded={(change) => added(printed.application, change)} />}
            </WithForms>
          )}
          {hasSlips && <Slips printed={printed} application={shown} />}
        </section>
      )}
      {isAbsent && !isNew && <h2 class="screen">{t(desk.none, { town: place })}</h2>}
      {result && !shown && !isNew && <Applications {...result} onChoose={choose} />}
      {shown && !isNew && (
        <Card
          key={shown.application}
          application={shown}
          born={bornOn(result?.identity?.iin, shown.birth_year)}
          session={session}
          actor={actor}
          writing={writing}
          forms={forms}
          revision={revision}
          hasSlips={hasSlips}
          onPrinted={finish}
          onChanged={() => findAgain(shown.application)}
          onOpen={open}
        />
      )}
      {result?.identity && result.child && towns.few?.length !== 0 && !printed && (
        <section class="screen">
          {result.identity.iin && isPlaceholder(result.identity.iin) ? (
            <p>{otherDocument.placeholder}</p>
          ) : isNew ? (
            <WithForms forms={forms}>
              {({ NewApplication }) => (
                <NewApplication
                  identity={result.identity!}
                  child={result.child!}
                  towns={towns}
                  territory={newTerritory}
                  town={newTown}
                  writing={writing}
                  onTown={chooseTerritory}
                  onDone={finish}
                  onClose={() => setNew(false)}
                />
              )}
            </WithForms>
          ) : (
            <Button icon="plus" filled={isAbsent} onClick={() => setNew(true)}>
              {desk.new}
            </Button>
          )}
        </section>
      )}
    </Frame>
  );
}

function Applications({ applications, onChoose }: Result & { onChoose: (application: number) => void }) {
  const among = [...new Set(applications.map(({ territory }) => territory))];
  const towns = useTowns({ among, withClosed: true, isNeeded: among.length > 0 }).value?.territories;
  function nameOf(number: number): string {
    const town = towns?.find(({ territory }) => territory === number);
    return town ? fullName(town.name, town) : "";
  }
  return (
    <div class="rows open">
      {applications.map((found) => (
        <Way
          key={found.application}
          icon="list"
          onClick={() => onChoose(found.application)}
          detail={`${nameOf(found.territory)} · ${found.birth_year} · ${kind[found.kind]} · ${begin(listed[found.state])}`}
        >
          {found.application}
        </Way>
      ))}
    </div>
  );
}
