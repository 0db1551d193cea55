// SPDX-License-Identifier: Apache-2.0
/** The receipt: above the tear line what all may see, below it the family's code. */
import { language } from "calendar";
import { generate } from "lean-qr";
import { useState } from "preact/hooks";
import { button, position } from "words";
import { apply, receipt } from "words/families";

import type { Application, Territory } from "../data/answers";
import { allChildren, type Child, childOf, keepChild, takeCode } from "../data/children";
import { useChild } from "../data/seen";
import { keepNotice, receiptNoticeName } from "../data/notices";
import { useTerritory } from "../data/territories";
import { DeletionOffer } from "../deleting/offer";
import { queueName, standingOf } from "../number/standing";
import { Button } from "../parts/button";
import { CodeDigits } from "../parts/code";
import { Field } from "../parts/field";
import { Frame } from "../parts/frame";
import { Heading } from "../parts/heading";
import { Qr } from "../parts/qr";
import { Share } from "../parts/share";
import { Enter } from "../receipt/enter";
import { type Guidance, useGuide } from "../receipt/guide";
import { savePicture } from "../receipt/picture";
import { fullDate, hour } from "../words/dates";
import { address, t } from "../words/say";

export const title = receipt.enter;

export function Page() {
  const [number] = useState(() => {
    if (typeof location === "undefined") return 0;
    const application = Number(location.pathname.split("/")[3]) || 0;
    takeCode(application);
    keepNotice(receiptNoticeName(application));
    return application;
  });
  const child = childOf(number);
  return child ? <Receipt child={child} /> : <Missing title={receipt.enter} number={number} />;
}

/** There is no code, or none that is valid. */
function Missing({ title, number }: { title: string; number: number }) {
  const child = allChildren().find(({ application }) => application === number);
  return (
    <Frame
      band={
        <>
          <h1>{title}</h1>
          <Enter />
        </>
      }
    >
      {child && <DeletionOffer owner={child} />}
    </Frame>
  );
}

function Receipt({ child }: { child: Child }) {
  const { value, isRefused, again } = useChild(child);
  const town = useTerritory(value?.territory).value;

  const { screen, guidance } = useGuide(child, value, town, again);

  if (isRefused) return <Missing title={position.wrong_code} number={child.application} />;
  return screen ?? <Slip {...{ child, value, town, guidance }} />;
}

interface SlipProps {
  child: Child;
  value?: Application;
  town?: Territory;
  guidance: Guidance;
}

/** The receipt, and the ways to keep it. Right after the form, it is a step of the sequence. */
function Slip({ child, value, town, guidance }: SlipProps) {
  const { application: number, code } = child;

  const { department, address: place, district, region = "" } = town?.contacts ?? {};
  const lines = value
    ? [
        queueName(value, town?.name ?? ""),
        district ?? region,
        `${fullDate(value.applied_at)}, ${hour(value.applied_at)}`,
      ].filter(Boolean)
    : [];
  const hasEnded = value?.state === "enrolled" || value?.state === "withdrawn";
  const link = `${location.origin}/${language}/n/${number}#c=${code}`;
  return (
    <Frame
      territory={town ?? null}
      band={
        <>
          <Heading caption={guidance.caption} title={value && value.state !== "waiting" ? standingOf(value) : receipt.title} />
          <section class="card slip">
            <p>{position.number}</p>
            <p class="application">{number}</p>
            <p>{receipt.not_position}</p>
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
            <div class={guidance.caption && "paper"}>
              <Qr code={generate(link)} label={receipt.qr} />
              <p>{t(receipt.site, { address: location.host })}</p>
            </div>
          </section>
          <Button icon="save" onClick={() => savePicture({ application: number, lines, code, address: link })}>
            {receipt.save}
          </Button>
          <Button filled href={guidance.href}>
            {guidance.label}
          </Button>
        </>
      }
    >
      <section class="screen">
        <p>{receipt.keep}</p>
        <Share url={link}>{receipt.send_link}</Share>
        <Button icon="print" onClick={() => print()}>
          {button.print}
        </Button>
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
      <DeletionOffer owner={child} />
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
