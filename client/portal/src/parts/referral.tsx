// SPDX-License-Identifier: Apache-2.0
/** The printed referral or transfer, which is the same at the desk and on the family's page. */
import { position, referral } from "words";
import { referral_slip as slip } from "words/families";

import type { Application, Settings, Territory } from "../data/answers";
import { destinationOf, reachesUnusedLimit } from "../data/application";
import type { Kindergartens } from "../data/kindergartens";
import { titleOf } from "../data/sections";
import { queueName } from "../number/standing";
import { fullDate } from "../words/dates";
import { address, t } from "../words/say";
import { Button } from "./button";
import { describeTeaching } from "./teaching";

/** Returns what follows if the referral of APPLICATION lapses (R23, R27). */
export function afterLapse(application: Application, settings?: Settings): string[] {
  const days = settings?.stop_list_days ?? 0;
  const rests = settings?.by_wishes || (days === 0 && reachesUnusedLimit(application, settings));
  return [slip.late, days > 0 ? t(slip.late_pause, { n: days }) : "", rests ? slip.late_rest : ""].filter(Boolean);
}

interface SlipProps {
  application: Application;
  town?: Territory;
  kindergartens: Kindergartens;
}

export function ReferralSlip({ application, town, kindergartens }: SlipProps) {
  const { kind, family } = application;
  const garden = kindergartens.find(destinationOf(application) ?? null);
  const transfer = family?.transfer;
  const lastDay = transfer?.last_day ?? family?.last_day;
  if (!garden || !lastDay || (!transfer && application.state !== "referred")) return null;
  const outlook = transfer?.confirmed ? slip.transfer_confirmed : slip.transfer_late;
  return (
    <section class="slips">
      <div class="card slip edged">
        <p>{transfer ? slip.transfer : slip.title}</p>
        <p class="quiet">
          {position.number}: {application.application}
        </p>
        <p class="quiet">{queueName(application, town?.name ?? "")}</p>
        <h2>{titleOf(garden, kind)}</h2>
        <p>{describeTeaching(garden, application, { isBrief: true })}</p>
        {!garden.open && <p class="bold">{slip.closed}</p>}
        <p>{address(garden.address)}</p>
        <p>{garden.phone}</p>
        <hr />
        <p>{slip.last_day}</p>
        <h2>{fullDate(lastDay)}</h2>
        <p>
          <small>{transfer ? outlook : afterLapse(application, town?.settings).join(" ")}</small>
        </p>
        {transfer && <p class="note">{slip.transfer_certain}</p>}
        {!transfer?.confirmed && (
          <>
            <h3>{referral.papers}</h3>
            <p>
              {referral.papers_list} {kind === "correctional" && referral.papers_special}
            </p>
          </>
        )}
      </div>
      <Button icon="print" onClick={() => print()}>
        {transfer ? slip.transfer_print : slip.print}
      </Button>
    </section>
  );
}
