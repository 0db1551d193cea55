// SPDX-License-Identifier: Apache-2.0
import { position, referral } from "words";
import { desk } from "words/staff";

import type { Application, Kindergarten, Territory } from "../data/answers";
import { useAsk } from "../data/ask";
import { Button } from "../parts/button";
import { fullDate } from "../words/dates";
import { address, t } from "../words/say";

/** A referral to hold, for a family without a phone: where to, with which documents, until when. */
export function Referral({ application, town }: { application: Application; town?: Territory }) {
  const { territory, kind, birth_year, family } = application;
  const gardens = useAsk<{ kindergartens: Kindergarten[] }>(`territories/${territory}/kindergartens`).value?.kindergartens;
  const garden = gardens?.find(({ kindergarten }) => kindergarten === family?.kindergarten);
  if (!garden || !family?.last_day) return null;
  return (
    <section class="slips">
      <div class="card slip edged">
        <p>{desk.referral}</p>
        <p class="quiet">
          {desk.number}: {application.application}
        </p>
        <p class="quiet">{t(position[kind], { town: town?.name ?? "", year: String(birth_year) })}</p>
        <h2>{garden.name}</h2>
        {!garden.open && <p class="bold">{desk.referral_closed}</p>}
        <p>{address(garden.address)}</p>
        <p>{garden.phone}</p>
        <hr />
        <p>{desk.last_day}</p>
        <h2>{fullDate(family.last_day)}</h2>
        <p>
          <small>
            {desk.late} {town?.settings.by_wishes && desk.late_rest}
          </small>
        </p>
        <h3>{referral.papers}</h3>
        <p>
          {referral.papers_list} {kind === "correctional" && referral.papers_special}
        </p>
      </div>
      <Button icon="print" onClick={() => print()}>
        {desk.print_referral}
      </Button>
    </section>
  );
}
