// SPDX-License-Identifier: Apache-2.0
/** The entry point of kezek-audit.html. A verdict lives in one <Audit>, which any change of the files removes. */
import { render } from "preact";
import { useState } from "preact/hooks";

import { ignoreSecondTaps } from "../parts/secondTap";
import { WHOLE_LEDGER } from "./areas";
import { DAYS_DEFAULT } from "./commands";
import { Start } from "./files/start";
import { useFiles } from "./files/useFiles";
import { type Language, preferredLanguage, setLanguage } from "./language";
import { SwitchLanguage } from "./parts/frame";
import { Audit } from "./verdict/audit";

function Page() {
  const [isStarted, setStarted] = useState(false);
  const [days, setDays] = useState(DAYS_DEFAULT);
  const [areaId, setAreaId] = useState(WHOLE_LEDGER);
  const state = useFiles(() => {
    setStarted(false);
    setAreaId(WHOLE_LEDGER);
  });
  if (!isStarted) return <Start state={state} onVerify={() => setStarted(true)} />;
  const choices = { days, onDays: setDays, areaId, onArea: setAreaId };
  return <Audit key={days} state={state} {...choices} onCancel={() => setStarted(false)} />;
}

function show(language: Language): void {
  setLanguage(language);
  render(
    <SwitchLanguage.Provider value={show}>
      <Page />
    </SwitchLanguage.Provider>,
    document.getElementById("page")!,
  );
}

ignoreSecondTaps();
show(preferredLanguage());
