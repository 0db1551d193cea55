// SPDX-License-Identifier: Apache-2.0
import type { Bitmap2D } from "lean-qr";
import type { ComponentType } from "preact";
import { useEffect, useState } from "preact/hooks";
import { places } from "words";

import { publicSite, type Site } from "../data/site";
import { Way } from "../parts/button";
import { Qr } from "../parts/qr";
import { t } from "../words/say";

interface Sheet {
  code: Bitmap2D;
  checkpoint: string;
}

/** Prints the list for a door: with the way to this page, and the ledger's checkpoint, by which anyone can check it. */
export function Door() {
  const [sheet, setSheet] = useState<Sheet>();
  const [Address, setAddress] = useState<ComponentType<{ site: Site; onChange: (site: Site) => void }>>();
  const [site, setSite] = useState<Site>();
  useEffect(() => {
    if (sheet) print();
  }, [sheet]);
  const make = async () => {
    const { origin, isInternal } = publicSite();
    if (isInternal && !Address) {
      // The first press asks for the public address, and the next one prints.
      const { PublicAddress } = await import("../staff/publicAddress");
      setSite(publicSite());
      return setAddress(() => PublicAddress);
    }
    const [{ generate }, checkpoint] = await Promise.all([
      import("lean-qr"),
      fetch("/checkpoint").then((answer) => (answer.ok ? answer.text() : ""), () => ""),
    ]);
    setSheet({ code: generate(origin + location.pathname), checkpoint: checkpoint.split("\n").slice(1, 3).join(" · ") });
  };
  return (
    <div class="rows open">
      {Address && site && <Address site={site} onChange={setSite} />}
      <Way icon="print" onClick={make}>
        {places.door}
      </Way>
      {sheet && (
        <div class="paper">
          <Qr code={sheet.code} label={places.title} />
          {sheet.checkpoint && <p>{t(places.checkpoint, { text: sheet.checkpoint })}</p>}
        </div>
      )}
    </div>
  );
}
