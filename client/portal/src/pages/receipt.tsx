// SPDX-License-Identifier: Apache-2.0
/** The receipt: above the tear line what all may see, below it the family's code. */
import { language } from "calendar";
import { generate } from "lean-qr";
import { useState } from "preact/hooks";
import { button, position } from "words";
import { apply, receipt } from "words/families";

import type { Application, Territory } from "../data/answers";
import type { Problem } from "../data/ask";
import { type Child, childOf, keepChild, takeCode, useChild } from "../data/children";
import { saveReminder } from "../data/files";
import { useTerritory } from "../data/territories";
import { standingOf } from "../number/standing";
import { Button, Way } from "../parts/button";
import { CodeDigits } from "../parts/code";
import { Confirm } from "../parts/confirm";
import { Field } from "../parts/field";
import { Frame } from "../parts/frame";
import { Qr } from "../parts/qr";
import { Share } from "../parts/share";
import { When } from "../parts/when";
import { Enter } from "../receipt/enter";
import { forgetChild } from "../receipt/forget";
import { type Guidance, useGuide } from "../receipt/guide";
import { savePicture } from "../receipt/picture";
import { fullDate, hour } from "../words/dates";
import { address, count, t } from "../words/say";

export const title = receipt.enter;

export function Page() {
  const [number] = useState(() => {
    if (typeof location === "undefined") return 0;
    const application = Number(location.pathname.split("/")[3]) || 0;
    takeCode(application);
    return application;
  });
  const child = childOf(number);
  return child ? <Receipt child={child} /> : <Missing title={receipt.enter} />;
}

/** There is no code, or none that is valid. */
const Missing = ({ title }: { title: string }) => (
  <Frame
    band={
      <>
        <h1>{title}</h1>
        <Enter />
      </>
    }
  />
);

function Receipt({ child }: { child: Child }) {
  const { value, problem, isRefused, again } = useChild(child);
  const town = useTerritory(value?.territory).value;

  const { screen, guidance } = useGuide(child, value, town, again);

  if (isRefused) return <Missing title={position.wrong_code} />;
  return screen ?? <Slip {...{ child, value, problem, town, guidance }} />;
}

interface SlipProps {
  child: Child;
  value?: Application;
  problem?: Problem;
  town?: Territory;
  guidance?: Guidance;
}

/** The first step: the receipt, and the ways to keep it. */
function Slip({ child, value, problem, town, guidance }: SlipProps) {
  const { application: number, code } = child;
  const [isForgetting, forget] = useState(false);
  const [isSaved, setSaved] = useState(false);

  const lines = value
    ? [
        t(position[value.kind], { town: town?.name ?? "", year: String(value.birth_year) }),
        `${fullDate(value.applied_at)}, ${hour(value.applied_at)}`,
      ]
    : [];
  const hasMovedOn = !!value && value.state !== "waiting";
  const hasEnded = value?.state === "enrolled" || value?.state === "withdrawn";
  const page = `/${language}/n/${number}`;
  const link = `${location.origin}${page}#c=${code}`;
  const save = () => {
    savePicture({ application: number, lines, code, address: link });
    setSaved(true);
  };
  const { department, address: place } = town?.contacts ?? {};
  return (
    <Frame
      territory={town ?? null}
      band={
        <>
          <h1 class="screen">{hasMovedOn ? standingOf(value) : receipt.title}</h1>
          {hasMovedOn && (
            <div class="screen">
              <Button href={page}>{receipt.open}</Button>
            </div>
          )}
          <section class="card slip">
            <p>{position.number}</p>
            <p class="application">{number}</p>
            {lines.map((line) => (
              <p key={line} class="quiet">
                {line}
              </p>
            ))}
            <hr />
            <h2>{receipt.code}</h2>
            <CodeDigits code={code} />
            <p>
              <small>{receipt.code_how}</small>
            </p>
            <Qr code={generate(link)} label={receipt.qr} />
            <p>{t(receipt.site, { address: location.host })}</p>
          </section>
          {guidance?.checklist}
        </>
      }
    >
      <section class="screen keeping">
        <Button filled={!isSaved || !guidance} icon="save" onClick={save}>
          {receipt.save}
        </Button>
        <Share url={link}>{receipt.send_link}</Share>
        <Button icon="print" onClick={() => print()}>
          {button.print}
        </Button>
        {guidance && (
          <Button filled={isSaved} href={guidance.href}>
            {guidance.label}
          </Button>
        )}
        <p>{receipt.keep}</p>
      </section>
      {!hasMovedOn && (
        <section class="screen">
          {value && value.position > 0 && (
            <>
              <h2>{t(receipt.position, { n: count(value.position) })}</h2>
              <When application={value} problem={problem} />
              <p>{receipt.position_how}</p>
            </>
          )}
          <Button href={page}>{receipt.follow}</Button>
        </section>
      )}
      <section class="screen">
        <Name child={child} />
      </section>
      {!hasEnded && value?.category === "general" && (department || place) && (
        <section class="screen">
          <h2>{apply.first}</h2>
          <p>{t(receipt.where, { place: [department, address(place)].filter(Boolean).join(", ") })}</p>
          <p>
            <a href={`/${language}/help#privileges`}>{receipt.documents}</a>
          </p>
        </section>
      )}
      {isForgetting ? (
        <Confirm
          question={receipt.forget_question}
          act={receipt.forget_act}
          onYes={async () => {
            await forgetChild(number);
            location.assign(`/${language}/`);
          }}
          onNo={() => forget(false)}
        >
          {receipt.forget_how}
        </Confirm>
      ) : (
        <div class="rows open screen">
          {!hasEnded && (
            <Way icon="calendar" onClick={() => saveReminder(number, code)}>
              {position.reminder}
            </Way>
          )}
          <Way icon="phone" onClick={() => forget(true)}>
            {receipt.forget}
          </Way>
        </div>
      )}
    </Frame>
  );
}

/** What the family calls the child, for who has several. */
function Name({ child }: { child: Child }) {
  const [name, setName] = useState(child.name ?? "");
  const change = (typed: string) => {
    setName(typed);
    keepChild({ ...child, name: typed });
  };
  return <Field id="name" label={receipt.name} hint={receipt.name_how} value={name} onInput={change} />;
}
