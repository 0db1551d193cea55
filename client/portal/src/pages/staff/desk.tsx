// SPDX-License-Identifier: Apache-2.0
/** For clerks and administrators: find a child, see its application and history, act, print.
 *
 * Invariants:
 * 1. A result, with its card and forms, is shown only until the search field is edited.
 * 2. While a write is pending, the field is locked and no other child is shown, so its form stays.
 * 3. What is unprinted or unsent is dropped only after a confirmation, and no other child is shown before that.
 * 4. Closing a form repeats the search, and the address names no other application than the one that is shown. */
import { useEffect, useLayoutEffect, useReducer, useRef, useState } from "preact/hooks";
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
import { carryOver, isUnsaved, marksOf } from "../../desk/printed";
import { type Result, search } from "../../desk/search";
import { Slips } from "../../desk/slips";
import { useDiscarding } from "../../desk/unprinted";
import { Button, Way } from "../../parts/button";
import { Frame } from "../../parts/frame";
import { useLeaveWarning } from "../../parts/leaving";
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

function readLinked(): Typed {
  const linked = readNumber(new URLSearchParams(location.search).get("application") ?? "");
  return linked ? byNumber(linked) : { text: "" };
}

/** Makes a reload, or a change of language, show APPLICATION. */
function link(application?: number): void {
  const url = new URL(location.href);
  if (application) url.searchParams.set("application", String(application));
  else url.searchParams.delete("application");
  if (url.href !== location.href) history.replaceState(history.state, "", url.href);
}

/** FIRST is the actor that the link named. A device that serves several territories uses another one where FIRST has no rights. */
function Desk({ session, first }: { session: Session; first: Actor }) {
  const [typed, setTyped] = useState<Typed>(readLinked);
  const [lastResult, setResult] = useState<Result>();
  const [error, setError] = useState("");
  const result = lastResult?.typed === typed && !error ? lastResult : undefined;
  const [chosen, choose] = useState<number>();
  const [step, setStep] = useState<"new" | "written">();
  const isNew = step === "new";
  const [printed, setPrinted] = useState<Printed>();
  const [revision, setRevision] = useState(0);
  const forms = useForms(result !== undefined || printed !== undefined);
  /** Counts the searches, edits and writes, so that a response is ignored once the clerk has gone on. */
  const searches = useRef(0);
  const towns = useServedTowns(session.actors, "clerk");
  const place = first.territory === 0 ? begin(allow.everywhere) : (towns.few?.map(({ name }) => name).join(", ") ?? (towns.value ? desk.own_towns : ""));
  const [chosenTerritory, chooseTerritory] = useState(first.territory);
  /** A clerk of the whole country has to choose it. */
  const newTerritory = chosenTerritory || towns.few?.[0]?.territory;
  const newTown = useTerritory(newTerritory);
  const lastRead = (number?: number) => lastResult?.applications.find(({ application }) => application === number);
  const shown = result && lastRead(chosen);
  const territory = (isNew ? undefined : lastRead(chosen)?.territory) ?? newTerritory ?? 0;
  const actor = actorIn([first], "clerk", territory) ?? actorIn(session.actors, "clerk", territory) ?? first;
  const writing = useWriting(session, actor);
  const [additions, countAdditions] = useReducer((count: number, change: number) => count + change, 0);
  const isAdding = additions > 0;
  const isLocked = writing.isPending || isAdding;
  const hasSlips = Boolean(printed && (printed.code || marksOf(printed).length > 0 || printed.isForFamily));
  const isAbsent = result && !result.applications.some(({ territory }) => actorIn(session.actors, "clerk", territory));
  const isAtRisk = printed !== undefined && isUnsaved(printed);
  const discarding = useDiscarding(isAtRisk);
  useLeaveWarning(isAtRisk);
  /** The handlers of responses, which must see the state of the moment at which they arrive. */
  const latest = useRef({ turnTo, added });
  latest.current = { turnTo, added };

  /** Calls SHOW, which shows APPLICATIONS. The slips stay if they belong to one of them. */
  function turnTo(applications: number[], show: () => void) {
    if (printed && applications.includes(printed.application)) return show();
    if (isAdding) return;
    discarding.ask(() => {
      setPrinted(undefined);
      show();
    });
  }
  function interrupt() {
    searches.current++;
    discarding.dismiss();
  }
  useLayoutEffect(() => void (writing.isPending && interrupt()), [writing.isPending]);
  useLayoutEffect(discarding.dismiss, [isAdding]);

  async function find(wanted: Typed, keepChosen?: number) {
    interrupt();
    const turn = searches.current;
    setError("");
    try {
      const found = await search(wanted, session);
      if (turn !== searches.current) return;
      if (!found) return setError(wanted.isDocument ? otherDocument.wrong : desk.wrong_number);
      const numbers = found.applications.map(({ application }) => application);
      latest.current.turnTo(keepChosen ? [keepChosen] : numbers, () => {
        setResult(found);
        setRevision((last) => last + 1);
        choose(keepChosen ?? (numbers.length === 1 ? numbers[0] : undefined));
      });
    } catch (reason) {
      if (!(reason instanceof Problem)) throw reason;
      if (turn !== searches.current) return;
      if (keepChosen) setResult(undefined); // It is outdated. Otherwise the slips still need it.
      const isLong = wanted.text.replace(/\D/g, "").length > DIGITS_MAX;
      if (reason.more.reason === "placeholder") return setError(otherDocument.placeholder);
      setError(reason.status !== 404 ? reason.title : isLong ? desk.wrong_number : desk.unknown);
    }
  }
  function edit(next: Typed) {
    interrupt();
    setTyped(next);
    setError("");
    setStep(undefined);
  }
  function submit(event: Event) {
    event.preventDefault();
    if (result) setStep(undefined);
    if (result && !isNew) find(typed);
    else findAnew();
  }
  /** The last result is hidden, and may be outdated. It stays hidden, because it belongs to the old object. */
  function findAnew() {
    const wanted = { ...typed };
    setTyped(wanted);
    find(wanted);
  }
  function finish(what: Printed) {
    const wanted = what.isIdentified ? byNumber(what.application) : typed;
    setPrinted((last) => carryOver(last, what));
    setStep("written");
    if (isNew) setResult(undefined); // It says that the child is not in the queue.
    setTyped(wanted);
    scrollTo(0, 0);
    find(wanted, what.application);
  }
  function added(application: number, change: Partial<Printed>) {
    setPrinted((last) => (last?.application === application ? { ...last, ...change } : last));
    const isShown = printed?.application === application && (step === "written" || shown?.application === application);
    if (isShown && !writing.isPending) find(typed, application);
  }

  function open(application: number) {
    const wanted = byNumber(application);
    edit(wanted);
    scrollTo(0, 0);
    find(wanted);
  }
  // A refusal belongs to the form that was open.
  useLayoutEffect(writing.forget, [typed, chosen, isNew]);
  useEffect(() => void (typed.text && find(typed)), []);
  // A linked application stays in the address while it is being read, or cannot be.
  useLayoutEffect(() => {
    if (result || typed.text !== readLinked().text) link(isNew ? undefined : shown?.application);
  });

  return (
    <Frame
      band={
        <div class="screen">
          <HomeLink />
          <p class="quiet">{place}</p>
          <h1>{desk.title}</h1>
          <form onSubmit={submit}>
            <IdentityField id="find" label={desk.find} value={typed} onChange={edit} error={error} readOnly={isLocked}>
              <Button filled={!result && !hasSlips} disabled={isLocked}>
                {desk.search}
              </Button>
            </IdentityField>
          </form>
        </div>
      }
    >
      {printed && (step === "written" || hasSlips || isAtRisk || discarding.question) && (
        <section>
          {step === "written" ? (
            <p class="forward bold screen" role="status">
              {printed.outcome ?? desk.written}
            </p>
          ) : (
            <h2 class="screen">{t(desk.slips_of, { number: String(printed.application) })}</h2>
          )}
          {discarding.question}
          {step === "written" && printed.became && <p class="screen">{printed.became}</p>}
          {printed.mustInform && <p class="bold screen">{desk.must_inform}</p>}
          {(printed.unsentList || printed.unsentContact || printed.unsentReasons || printed.givenReason) && (
            <WithForms forms={forms}>
              {({ Additions }) => (
                <fieldset disabled={writing.isPending}>
                  <Additions
                    printed={printed}
                    session={session}
                    actor={actor}
                    onAdded={(change) => latest.current.added(printed.application, change)}
                    onPending={countAdditions}
                  />
                </fieldset>
              )}
            </WithForms>
          )}
          {hasSlips && (
            <Slips
              printed={printed}
              application={lastRead(printed.application)}
              onPrint={() => setPrinted((last) => last && { ...last, isPrinted: true })}
            />
          )}
        </section>
      )}
      {isAbsent && !isNew && <h2 class="screen">{t(desk.none, { town: place })}</h2>}
      {result && !shown && !isNew && (
        <Applications {...result} onChoose={(number) => turnTo([number], () => choose(number))} />
      )}
      {shown && !isNew && (
        <Card
          key={shown.application}
          application={shown}
          iin={result?.identity?.iin}
          born={bornOn(result?.identity?.iin, shown.birth_year)}
          session={session}
          actor={actor}
          writing={writing}
          forms={forms}
          revision={revision}
          hasSlips={hasSlips}
          isAdding={isAdding}
          onBegin={() => setStep(undefined)}
          onPrinted={finish}
          onChanged={() => find(typed, shown.application)}
          onOpen={open}
        />
      )}
      {result?.identity && result.child && towns.few?.length !== 0 && step !== "written" && (
        <section class="screen">
          {result.identity.iin && isPlaceholder(result.identity.iin) ? (
            <p>{otherDocument.placeholder}</p>
          ) : isNew ? (
            <WithForms forms={forms}>
              {({ NewApplication }) => (
                <NewApplication
                  identity={result.identity!}
                  child={result.child!}
                  existing={result.applications}
                  towns={towns}
                  territory={newTerritory}
                  town={newTown}
                  writing={writing}
                  onTown={chooseTerritory}
                  onDone={finish}
                  onClose={() => {
                    setStep(undefined);
                    findAnew();
                  }}
                />
              )}
            </WithForms>
          ) : (
            <Button icon="plus" filled={isAbsent} disabled={isLocked} onClick={() => turnTo([], () => setStep("new"))}>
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
