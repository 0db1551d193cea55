// SPDX-License-Identifier: Apache-2.0
/** What an application's page tells its family about decisions of staff, a lapse that can be undone, and parted twins. */
import { language } from "calendar";
import type { ComponentChildren, VNode } from "preact";
import { ending, network } from "words";
import { decided, parted, standing, undoable, views } from "words/families";

import type { Application, Changes, Territory } from "../data/answers";
import { useAsk } from "../data/ask";
import type { Child } from "../data/children";
import { PartedTwin } from "../number/parted";
import type { OwnSituation } from "../number/situation";
import { Way } from "../parts/button";
import { Failed } from "../parts/failed";
import { Department } from "../parts/frame";
import { fullDate, nowOf } from "../words/dates";
import { t } from "../words/say";
import { type Decision, findDecisions, findEnding, selectRecent } from "./decisions";
import { type Reasons, useReasons } from "./reasons";
import { Objection, Statement } from "./statement";

interface NoticeProps {
  application: Application;
  territory?: Territory;
}

interface DecisionProps extends NoticeProps {
  decision: Decision;
  reasons: Reasons;
}

function Link({ application, decision: { index } }: DecisionProps): VNode | null {
  if (!index) return null;
  return (
    <p class="screen">
      <a href={`/${language}/decision/${application.application}/${index}`}>{standing.decision}</a>
    </p>
  );
}

const Notice = (props: DecisionProps & { isBrief?: boolean; knownReason?: string }): VNode => (
  <>
    <Statement {...props} />
    <Objection date={props.decision.date} now={nowOf(props.application)} contacts={props.territory?.contacts} isBrief={props.isBrief} />
    <Link {...props} />
  </>
);

/** Returns the recent adverse decisions about an application that has not ended, with their reasons. */
function useRecent({ application, territory, child, changes = { days: [] } }: Omit<OwnSituation, "changes"> & { changes?: Pick<Changes, "days"> }) {
  const reasons = useReasons(application.application, { code: child.code }, findDecisions(changes).length > 0);
  return { reasons, recent: selectRecent(findDecisions(changes, reasons.all), nowOf(application), territory?.contacts) };
}

/** Announces all notices with one link, because the overview has no room for more. */
export function DecisionLink(own: OwnSituation): VNode | null {
  const [latest] = useRecent(own).recent;
  const { lapse, parted_twins: all = [] } = own.application.family ?? {};
  const twins = all.length > (own.family.list?.hasPlacedTwin ? 1 : 0); // The next step already covers one twin.
  const news = lapse ? undoable.title : latest && views.decided;
  if (!news && !twins) return null;
  return (
    <div class="card decided">
      <Way icon="info" href="#decision">
        {twins ? (news ? parted.link_more : parted.link) : news}
      </Way>
    </div>
  );
}

export function Decisions(own: OwnSituation): VNode {
  const { application, territory, changes } = own;
  const { reasons, recent } = useRecent(own);
  const { lapse, parted_twins: twins } = application.family ?? {};
  return (
    <>
      <LapseNotice {...own} />
      {twins?.map((number) => <PartedTwin key={number} {...own} number={number} />)}
      {changes && recent.length === 0 && !lapse && !twins && <p>{views.no_decision}</p>}
      {recent.map((decision, i) => (
        <section key={i} class="notice prose decision">
          <Notice {...{ application, territory, decision, reasons }} />
        </section>
      ))}
    </>
  );
}

/** The decision that ended an application, if staff did, followed by the usual advice in CHILDREN. An ending is quiet when, for
 * example, the child has died. Until it is known not to be quiet, there is only a link, which still leads to the reason
 * and to the way to object. */
export function FinalDecision({ application, territory, child, children }: NoticeProps & { child: Child; children?: ComponentChildren }): VNode {
  const credentials = { code: child.code };
  const history = useAsk<Changes>(`applications/${application.application}/changes?causes=3&from=all`, credentials);
  const reasons = useReasons(application.application, credentials, !!history.value && !!findEnding(history.value));
  if (!history.value) return history.problem ? <Failed {...history} /> : <p>{network.loading}</p>;
  const decision = findEnding(history.value, reasons.all);
  if (!decision) return <>{children}</>;

  const props = { application, territory, decision, reasons };
  if (!reasons.all || decision.reason?.quiet) {
    return (
      <>
        <p>{reasons.all ? decided.quiet : reasons.problem ? decided.reason_failed : network.loading}</p>
        <Link {...props} />
      </>
    );
  }
  return (
    <>
      <div class="prose decision">
        <Notice {...props} isBrief knownReason={application.ending && ending[application.ending.reason]} />
      </div>
      {children}
    </>
  );
}

/** Says until when the department can undo a lapse (R56), and what that would give now. */
function LapseNotice({ application, territory }: NoticeProps): VNode | null {
  const lapse = application.family?.lapse;
  if (!lapse) return null;
  const outcomes = { referred: undoable.referred, owed: undoable.owed, called: undoable.gone, waiting: undoable.gone };
  return (
    <section class="notice prose" id="lapse">
      <h2>{undoable.title}</h2>
      <p>{t(undoable.until, { date: fullDate(lapse.last_day) })}</p>
      <p>{outcomes[lapse.outcome]}</p>
      <div>
        <Department contacts={territory?.contacts} />
      </div>
    </section>
  );
}
