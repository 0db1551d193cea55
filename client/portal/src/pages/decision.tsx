// SPDX-License-Identifier: Apache-2.0
/** A printable decision of staff with its proof: /kk/decision/APPLICATION/INDEX. With `?staff`, the page reads with this
 * device's staff key instead of the family's code. */
import { language } from "calendar";
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { button, ending, network, position } from "words";
import { decided, receipt } from "words/families";

import type { Application, Changes } from "../data/answers";
import { type Question, useAsk } from "../data/ask";
import { childOf } from "../data/children";
import { fullName, useTerritory } from "../data/territories";
import { findDecisions, findEnding } from "../decisions/decisions";
import { DecisionProof } from "../decisions/proof";
import { useReasons } from "../decisions/reasons";
import { Objection, Statement } from "../decisions/statement";
import { Button } from "../parts/button";
import { EnterCode } from "../parts/enterCode";
import { Failed, NotLoaded } from "../parts/failed";
import { Frame } from "../parts/frame";
import { fullDate, nowOf } from "../words/dates";
import { t } from "../words/say";

export const title = decided.title;

interface Address {
  number: number;
  index: number;
}

const Message = ({ children }: { children?: ComponentChildren }): VNode => (
  <Frame territory={null} band={<h1>{title}</h1>}>
    <div class="prose">{children}</div>
  </Frame>
);

export function Page(): VNode {
  if (typeof document === "undefined") return <Message />;
  const [number, index] = location.pathname.split("/").slice(3).map(Number);
  if (!(number > 0 && index > 0)) return <Message>{decided.unknown}</Message>;
  if (new URLSearchParams(location.search).has("staff")) return <ForStaff {...{ number, index }} />;
  const code = childOf(number)?.code;
  return code ? <Printable {...{ number, index }} credentials={{ code }} /> : <NeedsCode number={number} />;
}

function ForStaff(address: Address): VNode {
  const [content, setContent] = useState(<Message>{network.loading}</Message>);
  useEffect(() => {
    import("../staff/session")
      .then(({ openSession }) => openSession())
      .then(
        (session) => setContent(session ? <Printable {...address} credentials={{ authorize: session.authorize }} /> : <NeedsCode {...address} />),
        () => setContent(<Message children={<NotLoaded />} />),
      );
  }, []);
  return content;
}

const NeedsCode = ({ number }: { number: number }): VNode => (
  <Message>
    <p>{decided.needs_code}</p>
    <EnterCode number={number} />
  </Message>
);

function Printable({ number, index, credentials }: Address & { credentials: Question }): VNode {
  const application = useAsk<Application>(`applications/${number}`, credentials);
  const history = useAsk<Changes>(`applications/${number}/changes?causes=3&from=all`, credentials);
  const territory = useTerritory(application.value?.territory);
  const reasons = useReasons(number, credentials);
  const reads = [application, history, territory, reasons];
  const problem = reads.find((read) => read.problem)?.problem;
  const failure = problem && <Failed problem={problem} again={() => reads.forEach((read) => read.again())} />;

  if (problem?.status === 401 || problem?.status === 403) return <NeedsCode number={number} />;
  if (!application.value || !history.value || !territory.value) return <Message>{failure ?? network.loading}</Message>;
  const decision = findDecisions(history.value, reasons.all).find((it) => it.index === index);
  if (!decision) return <Message>{reasons.all ? decided.unknown : (failure ?? network.loading)}</Message>;

  const { name, contacts } = territory.value;
  const ended = findEnding(history.value)?.move === decision.move ? application.value.ending : undefined;
  return (
    <Frame
      territory={null}
      band={
        <>
          <h1>{title}</h1>
          <p>
            {fullName(name, contacts)} · {position.number}: {number}
          </p>
          {contacts.department && <p>{contacts.legal_name ?? contacts.department}</p>}
          <section class="card prose decision">
            <Statement {...{ decision, reasons }} knownReason={ended && ending[ended.reason]} />
            {decision.reason && <p class="quiet">{t(decided.kept, { date: fullDate(decision.reason.kept_until) })}</p>}
            <Objection date={decision.date} now={nowOf(application.value)} contacts={contacts} />
            <Button filled icon="print" onClick={() => print()}>
              {button.print}
            </Button>
          </section>
        </>
      }
    >
      <DecisionProof application={number} type={decision.type} {...{ index, credentials }} />
      {credentials.code && (
        <p class="screen">
          <a href={`/${language}/n/${number}`}>{receipt.open}</a>
        </p>
      )}
    </Frame>
  );
}
