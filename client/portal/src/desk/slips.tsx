// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import type { Bitmap2D } from "lean-qr";
import { useEffect, useState } from "preact/hooks";
import { position } from "words";
import { attended, desk } from "words/desk";

import type { Application } from "../data/answers";
import { useNotifications } from "../data/config";
import { useKindergartens } from "../data/kindergartens";
import type { Site } from "../data/site";
import { useTerritory } from "../data/territories";
import { CodeDigits } from "../parts/code";
import { Qr } from "../parts/qr";
import { PublicAddress, useSite } from "../staff/publicAddress";
import { fullDate } from "../words/dates";
import { count, t } from "../words/say";
import { nextSteps } from "./advice";
import { FileSlip } from "./fileSlip";
import type { Printed } from "./form";
import { marksOf } from "./printed";
import { isAttending, isReachable, wishesOf } from "./related";
import { PrintButton } from "./unprinted";
import { Names } from "./wishList";

interface SlipsProps {
  printed: Printed;
  /** As it is now; missing while it is asked for. The code is on paper all the same. */
  application?: Application;
  onPrint: () => void;
}

/** What is on paper only: the family's code, and the line behind a document's mark with its key. */
export function Slips({ printed, application, onPrint }: SlipsProps) {
  const { application: number } = printed;
  const [site, setSite] = useSite();
  const isForFamily = printed.code || printed.isForFamily;
  return (
    <section class="slips">
      {isForFamily && <FamilySlip {...printed} known={application} site={site} />}
      {printed.needsConsent && application && <ConsentSlip application={application} site={site} />}
      {marksOf(printed).map((mark) => (
        <FileSlip key={mark.evidence} numbers={[number]} mark={mark} />
      ))}
      {isForFamily && <PublicAddress site={site} onChange={setSite} />}
      {/* The consent is missing until the application has been read. */}
      <PrintButton onPrint={() => (application || !printed.needsConsent) && onPrint()} />
    </section>
  );
}

/** For a family that may have no phone: what the number is, what it is for, and where to ask. */
function FamilySlip({ application: number, code, isReplaced, hasContact, known, site }: Printed & { known?: Application; site: Site }) {
  const town = useTerritory(known?.territory).value;
  const [qr, setQr] = useState<Bitmap2D>();
  const hasNotifier = useNotifications();
  const kindergartens = useKindergartens(known?.territory, known?.kind);
  const list = known ? wishesOf(known) : [];
  const attends = known && isAttending(known);
  useEffect(() => {
    if (!code) return;
    const link = `${site.origin}/${language}/n/${number}#c=${code}`;
    import("lean-qr").then(({ generate }) => setQr(generate(link)), () => {}); // Without it the digits do.
  }, [number, code, site.origin]);
  const queue = known && t(position[known.kind], { town: town?.name ?? "", year: String(known.birth_year) });
  return (
    <div class="card slip edged long">
      <p>{desk.number}</p>
      <p class="application">{number}</p>
      <p>{queue}</p>
      {known && known.position > 0 && <p>{t(desk.on_day, { n: count(known.position), date: fullDate(known.as_of) })}</p>}
      {list.length > 0 && <h2>{attends ? attended.list : desk.list}</h2>}
      {known && list.length > 0 && <Names application={known} kindergartens={kindergartens} />}
      <h2>{desk.next}</h2>
      <Note text={[...(known && town ? nextSteps(known, town.settings) : []), t(desk.where_to_look, { site: site.name })].join(" ")} />
      {isReplaced && hasNotifier && (!known || isReachable(known)) && <Note text={t(desk.addresses_erased, { site: site.name })} />}
      {hasContact && <Note text={desk.contact_who} />}
      {code && (
        <>
          <hr />
          <h2>{desk.code}</h2>
          <Note text={isReplaced ? `${desk.code_note} ${desk.old_code}` : desk.code_note} />
          {qr && <Qr code={qr} label={desk.qr} />}
          <CodeDigits code={code} />
        </>
      )}
    </div>
  );
}

const Note = ({ text }: { text: string }) => (
  <p class="note">
    <small>{text}</small>
  </p>
);

/** The department keeps the signed consent, so it is not on the slip that has the family's code. */
const ConsentSlip = ({ application: { application, territory }, site }: { application: Application; site: Site }) => (
  <div class="card slip edged long" id="consent">
    <p>
      {desk.number}: {application}
    </p>
    <Note text={t(desk.consent, { address: `${site.name}/${language}/privacy/${territory}` })} />
    <p class="signature quiet">{desk.signature}</p>
  </div>
);
