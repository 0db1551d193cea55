// SPDX-License-Identifier: Apache-2.0
/** For administrators: a town's settings, what each means for families, and what another one would change. */
import type { ComponentChildren } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { button } from "words";
import { unfinished_import } from "words/register";
import { settings as words } from "words/settings";

import type { Settings } from "../../data/answers";
import { useFragment } from "../../data/fragment";
import { useOutcome } from "../../data/write";
import { Button } from "../../parts/button";
import { Pending } from "../../parts/failed";
import { describeUnfinished, endImports, findUnfinished } from "../../register/unfinished";
import { Edit, type EditProps } from "../../settings/edit";
import { KeepClaims } from "../../settings/keepClaims";
import { changesOf, fromTo, type Name, PROTECTION, read, SETTINGS, type Setting, type Typed, WAY, wrongIn } from "../../settings/settings";
import { Trial } from "../../settings/trial";
import { WithoutWishes } from "../../settings/withoutWishes";
import { policyOf } from "../../staff/policy";
import { useRead } from "../../staff/read";
import { Refused } from "../../staff/refused";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";
import { useWriting } from "../../staff/writing";

export const title = words.title;

export function Page() {
  return (
    <TerritoryGate role="administrator" title={title} intro={words.intro}>
      {(scope) => <Rules {...scope} />}
    </TerritoryGate>
  );
}

function Rules({ session, actor, territory: town, refresh }: Scope) {
  const { territory, settings: now } = town;
  const [typed, setTyped] = useState<Typed>({});
  const [last, setLast] = useState<Setting>();
  const [before, setBefore] = useState<Settings>();
  const [isWritten, setWritten] = useOutcome<boolean>();
  const shown = useRef(now);
  const writing = useWriting(session, actor);
  const wanted = read(now, typed);
  const wrong = wrongIn(wanted);
  const changes = Object.keys(wrong).length === 0 ? changesOf(now, wanted) : [];
  const place = last && changes.includes(last) ? last : changes[0];
  const keepsClaims = !now.by_wishes && !wanted.by_wishes;
  const isClosing = wanted.register_closed && !now.register_closed;
  const unfinished = useRead(async () => (isClosing ? findUnfinished(session, territory) : undefined), isClosing);
  const isCounting = isClosing && unfinished.value === undefined;
  const changesQueue = changes.some(({ isUnsimulated }) => !isUnsimulated);

  useEffect(() => {
    if (changesOf(shown.current, now).length > 0) setBefore(shown.current);
    shown.current = now;
  }, [JSON.stringify(now)]);

  async function write() {
    const different = Object.entries(wanted).filter(([name, value]) => now[name as Name] !== value);
    const policy = policyOf(territory, now, Object.fromEntries(different));
    await writing.send("policies", policy, { seen: now }).catch((refusal) => {
      refresh(); // Somebody else may have been faster.
      throw refusal;
    });
    if (isClosing) endImports(territory);
    shown.current = wanted;
    setBefore(undefined);
    setTyped({});
    setWritten(true);
    refresh({ ...town, settings: wanted });
  }
  /** Takes what was typed for ONE; nothing: it stays as it is. */
  function type(one: Setting, more: Typed) {
    const others = Object.entries(typed).filter(([name]) => !one.names.includes(name as Name) || name in more);
    setTyped({ ...Object.fromEntries(others), ...more });
    setLast(one);
    setWritten(false);
    writing.forget();
  }
  return (
    <section>
      {before && (
        <div class="notice" role="alert">
          <h2>{words.meanwhile}</h2>
          <Changes old={before} now={now} />
          {changes.length > 0 && <p>{words.look_again}</p>}
        </div>
      )}
      <p class="forward bold" role="status">
        {isWritten && words.written}
      </p>
      <ul class="rows">
        {SETTINGS.map((one) => (
          <li key={one.title}>
            <Row key={one.value(now)} of={one} now={now} typed={typed} wrong={wrong} onType={(more) => type(one, more)}>
              {one === WAY && keepsClaims && <KeepClaims {...{ session, actor, refresh }} territory={town} />}
            </Row>
            {one === place && (
              <div class="opened">
                <div class="notice">
                  <h2>{words.changes}</h2>
                  <Changes old={now} now={wanted} />
                  {wanted.by_wishes && !now.by_wishes && <WithoutWishes session={session} territory={territory} />}
                  {isCounting && <Pending {...unfinished} />}
                  {isClosing && unfinished.value && <p class="error note">{describeUnfinished(unfinished.value)}</p>}
                  {isClosing && <p class="note">{unfinished_import.elsewhere}</p>}
                  {changesQueue && <p class="quiet">{words.kept}</p>}
                  {changesQueue && <Trial key={JSON.stringify(wanted)} session={session} territory={territory} now={now} wanted={wanted} />}
                  <Refused problem={writing.problem} />
                  <Button filled disabled={writing.isBusy || isCounting} onClick={() => writing.run(write)}>
                    {words.write}
                  </Button>
                </div>
              </div>
            )}
          </li>
        ))}
      </ul>
    </section>
  );
}

/** Old and new, and what the new ones mean. */
const Changes = ({ old, now }: { old: Settings; now: Settings }) => (
  <ul class="rows">
    {changesOf(old, now).map((one) => (
      <li key={one.title}>
        {one.title}
        <p class="bold">{fromTo(one, old, now)}</p>
        <p>{one.means(now)}</p>
        {one.follows?.(now).map((sentence) => (
          <p key={sentence} class="note">
            {sentence}
          </p>
        ))}
      </li>
    ))}
  </ul>
);

interface RowProps extends Omit<EditProps, "onType"> {
  onType: (typed: Typed) => void;
  /** They are shown below the fields. */
  children: ComponentChildren;
}

/** One setting, and the fields to change it. Closing them leaves it as it is. */
function Row({ of, now, typed, wrong, onType, children }: RowProps) {
  const [isOpen, setOpen] = useState(false);
  const isFinal = now.register_closed && of.names.includes("register_closed");
  const own = Object.fromEntries(Object.entries(typed).filter(([name]) => of.names.includes(name as Name)));
  const act = isOpen ? button.cancel : words.change;
  const entry = useRef<HTMLDivElement>(null);
  useFragment(() => {
    const isNamed = of === WAY ? location.hash === "#way" && !now.by_wishes : location.hash === `#${of.names[0]}`;
    if (!isNamed || isFinal) return;
    setOpen(true);
    entry.current?.scrollIntoView();
  });

  function toggle() {
    setOpen(!isOpen);
    if (isOpen && Object.keys(own).length > 0) onType({});
  }
  return (
    <>
      <div class="entry" ref={entry}>
        <div>
          {of.title}
          <p class="bold">{of.value(now)}</p>
          <p class="quiet">{of.means(now)}</p>
          {of === PROTECTION && !now.protect_deadlines && <p class="bold note">{words.recommended}</p>}
        </div>
        {!isFinal && (
          <button class="plain" type="button" onClick={toggle} aria-expanded={isOpen} aria-label={`${act}: ${of.title}`}>
            {act}
          </button>
        )}
      </div>
      {isOpen && (
        <div class="opened">
          <Edit of={of} now={now} typed={typed} wrong={wrong} onType={(name, text) => onType({ ...own, [name]: text })} />
          {children}
        </div>
      )}
    </>
  );
}
