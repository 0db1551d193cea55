// SPDX-License-Identifier: Apache-2.0
/** What the list for a door adds: the way to this page, and the ledger's checkpoint, by which anyone can check it. */
import { type Bitmap2D, correction, generate } from "lean-qr/nano";
import { useEffect, useState } from "preact/hooks";
import { places } from "words";

import { publicSite, type Site } from "../data/site";
import { Qr } from "../parts/qr";
import { PublicAddress } from "../staff/publicAddress";
import { t } from "../words/say";

interface Sheet {
  code: Bitmap2D;
  checkpoint: string;
}

async function makeSheet(origin: string): Promise<Sheet> {
  const checkpoint = await fetch("/checkpoint").then((answer) => (answer.ok ? answer.text() : ""), () => "");
  const code = generate(origin + location.pathname, { minCorrectionLevel: correction.M });
  return { code, checkpoint: checkpoint.split("\n").slice(1, 3).join(" · ") };
}

/** Prints whenever PRESSES changes. At an internal address, the first press only asks for the public one. */
export function DoorSheet({ presses }: { presses: number }) {
  const [sheet, setSheet] = useState<Sheet>();
  const [site, setSite] = useState<Site>();
  useEffect(() => {
    const known = publicSite();
    if (known.isInternal && !site) setSite(known);
    else void makeSheet(known.origin).then(setSheet);
  }, [presses]);
  useEffect(() => {
    if (sheet) print();
  }, [sheet]);
  return (
    <>
      {site && <PublicAddress site={site} onChange={setSite} />}
      {sheet && (
        <div class="paper">
          <Qr code={sheet.code} label={places.title} />
          {sheet.checkpoint && <p>{t(places.checkpoint, { text: sheet.checkpoint })}</p>}
        </div>
      )}
    </>
  );
}
