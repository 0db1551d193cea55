// SPDX-License-Identifier: Apache-2.0
import { position, referral } from "words";
import { attended, desk } from "words/desk";

import type { Application, Territory } from "../data/answers";
import type { Kindergartens } from "../data/kindergartens";
import { titleOf } from "../data/sections";
import { Button } from "../parts/button";
import { describeTeaching } from "../parts/teaching";
import { fullDate } from "../words/dates";
import { address, t } from "../words/say";
import { afterLapse } from "./advice";
import { destinationOf } from "./related";

/** A referral or a transfer to hold, for a family without a phone: where to, with which documents, until when. */
export function Referral({ application, town, kindergartens }: { application: Application; town?: Territory; kindergartens: Kindergartens }) {
  const { kind, birth_year, family } = application;
  const garden = kindergartens.find(destinationOf(application) ?? null);
  const transfer = family?.transfer;
  const lastDay = transfer?.last_day ?? family?.last_day;
  if (!garden || !lastDay || (!transfer && application.state !== "referred")) return null;
  return (
    <section class="slips">
      <div class="card slip edged">
        <p>{transfer ? attended.slip : desk.referral}</p>
        <p class="quiet">
          {desk.number}: {application.application}
        </p>
        <p class="quiet">{t(position[kind], { town: town?.name ?? "", year: String(birth_year) })}</p>
        <h2>{titleOf(garden, kind)}</h2>
        <p>{describeTeaching(garden, application, { isBrief: true })}</p>
        {!garden.open && <p class="bold">{desk.referral_closed}</p>}
        <p>{address(garden.address)}</p>
        <p>{garden.phone}</p>
        <hr />
        <p>{desk.last_day}</p>
        <h2>{fullDate(lastDay)}</h2>
        <p>
          <small>{transfer ? (transfer.confirmed ? attended.slip_confirmed : attended.slip_late) : afterLapse(application, town?.settings).join(" ")}</small>
        </p>
        {transfer && <p class="note">{attended.slip_certain}</p>}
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
        {transfer ? attended.print : desk.print_referral}
      </Button>
    </section>
  );
}
