// SPDX-License-Identifier: Apache-2.0
/** The visitor's next step, from an application to the audit. The guide reads the page below it from the document, so
 * that the pages contain no code for the demonstration. */
import { language } from "calendar";
import type { ComponentChildren, VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { guide } from "words/demo";

import type { Application } from "../data/answers";
import { usePolling } from "../data/ask";
import { type Child, childOf, children } from "../data/children";
import { useChild } from "../data/seen";
import { useKindergartens } from "../data/kindergartens";
import { keep, recall } from "../data/store";
import { useWrite } from "../data/write";
import { placesOf } from "../places/address";
import { t } from "../words/say";
import { enterAs } from "./enter";
import { drawSample, identityOf, noteApplied, noteTyped, type Tour } from "./samples";

export const POLL_MS = 1000;
const HEADS_PAGE = `/${language}/staff/kindergarten`;
const SAMPLE_PHONE = "+77000000000";

const [, , page, pathNumber] = location.pathname.split("/");
export const isHeadsPage = (): boolean => location.pathname.replace(/\/$/, "") === HEADS_PAGE;

/** Returns the child whose page this browser showed last. */
function findChild(): Child | undefined {
  if ((page === "n" || page === "receipt") && childOf(Number(pathNumber))) keep("demo.child", Number(pathNumber));
  return childOf(recall<number>("demo.child") ?? 0) ?? children().pop();
}

export function Guide({ tour }: { tour: Tour }): VNode {
  useEffect(() => {
    if (page === "receipt" && location.search.includes("after=")) noteApplied(Number(pathNumber));
  }, []);
  const field = document.querySelector<HTMLInputElement>("#iin");
  if (page === "apply") return field ? <Sample {...{ tour, field }} /> : <Step>{guide.form}</Step>;
  if (field && isHeadsPage()) return <Enrolment {...{ tour, field }} />;
  const child = findChild();
  const showsNotifications = document.querySelector<HTMLElement>("#telling")?.offsetParent;
  return (
    <>
      {showsNotifications && <Step>{t(guide.messages, { phone: SAMPLE_PHONE })}</Step>}
      {child ? <Progress key={child.application} {...{ tour, child }} /> : <Apply>{guide.start}</Apply>}
    </>
  );
}

function Step({ children: text, action }: { children: ComponentChildren; action?: VNode | false }): VNode {
  return (
    <>
      <p role="status" style={{ width: "100%" }}>{text}</p>
      {action}
    </>
  );
}

const Action = ({ onClick, children: label }: { onClick: () => void; children: string }): VNode => (
  <button type="button" class="plain" style={{ marginRight: "20px" }} onClick={onClick}>{label}</button>
);

const Apply = ({ children: text }: { children: string }): VNode => (
  <Step action={<Action onClick={() => location.assign(`/${language}/apply`)}>{guide.apply}</Action>}>{text}</Step>
);

interface FieldProps {
  tour: Tour;
  field: HTMLInputElement;
}

/** Shows TEXT with the NUMBER, and a button that types the number into FIELD. */
function Offer({ text, number, field }: { text: string; number: string; field: HTMLInputElement }): VNode {
  function fill(): void {
    field.value = number;
    field.dispatchEvent(new Event("input"));
    field.focus();
    if (field.closest("[role=search]")) setTimeout(() => field.form?.requestSubmit());
  }
  return <Step action={<Action onClick={fill}>{guide.fill}</Action>}>{t(text, { number })}</Step>;
}

function Sample({ tour, field }: FieldProps): VNode {
  const [iin] = useState(() => drawSample(tour));
  useEffect(() => field.addEventListener("input", () => noteTyped(field.value, tour)), [field]);
  return <Offer text={guide.sample} number={iin} field={field} />;
}

function Enrolment({ tour, field }: FieldProps): VNode {
  const iin = identityOf(Number(field.closest("li")?.querySelector("b")?.textContent), tour);
  return iin ? <Offer text={guide.identity} number={iin} field={field} /> : <Apply>{guide.unknown}</Apply>;
}

function Progress({ tour, child }: { tour: Tour; child: Child }): VNode | null {
  const { value: application, problem, isRefused, again } = useChild(child);
  // A browser keeps the children of an earlier demonstration, which this one does not know.
  const isGone = isRefused || problem?.status === 404;
  usePolling(again, isGone ? undefined : POLL_MS);
  if (isGone) return <Apply>{guide.start}</Apply>;
  if (!application) return null;
  const { state, position } = application;
  if (state === "referred") return <Referral {...{ application }} />;
  if (state === "enrolled") return <Apply>{t(guide.enrolled, { page: tour.audit_page })}</Apply>;
  if (state === "called") {
    const choose = <Action onClick={() => location.assign(placesOf(application))}>{guide.choose}</Action>;
    return <Step action={page !== "places" && choose}>{guide.called}</Step>;
  }
  if (state !== "waiting") return <Apply>{guide.not_waiting}</Apply>;
  return <Apply>{position > tour.position_max ? guide.long_queue : guide.waiting}</Apply>;
}

function Referral({ application: { application, territory, family } }: { application: Application }): VNode | null {
  const { problem, run } = useWrite();
  const garden = useKindergartens(territory).find(family?.kindergarten ?? null);
  if (!garden) return null;
  const { kindergarten, name } = garden;
  const search = document.querySelector<HTMLInputElement>("#find"); // A long list shows only its first children.
  if (search && isHeadsPage() && document.querySelector("h1")?.textContent === name) {
    return <Offer text={guide.enrol} number={String(application)} field={search} />;
  }
  async function enter(): Promise<void> {
    const { number } = await enterAs("kindergarten", { territory, kindergarten });
    location.assign(`${HEADS_PAGE}#${number}`);
    if (isHeadsPage()) location.reload(); // The page reads its roles only once.
  }
  const action = <Action onClick={() => run(enter)}>{t(guide.as_head, { name })}</Action>;
  return <Step action={action}>{problem?.title ?? guide.referred}</Step>;
}
