// SPDX-License-Identifier: Apache-2.0
/** For administrators: imports a register from Excel into the queue of a territory. */
import type { JSX } from "preact";
import { useEffect, useErrorBoundary, useState } from "preact/hooks";
import { chooser } from "words/layout";
import { register } from "words/register";

import { Way } from "../../parts/button";
import { useLater } from "../../parts/later";
import { FileChooser, type Opened } from "../../register/fileChooser";
import { takeReload } from "../../register/history";
import { listCoded } from "../../register/kept";
import { Screen } from "../../register/step";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";
import { t } from "../../words/say";

export const title = register.title;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="administrator" title={title}>
      {(scope) => <Register {...scope} />}
    </TerritoryGate>
  );
}

function Register(scope: Scope): JSX.Element {
  const [opened, setOpened] = useState<Opened>();
  const [isListing, setListing] = useState(false);
  const [{ file: reloaded, isRemoved }, setReload] = useState(() => takeReload(scope.territory.territory));
  const [recoded, setRecoded] = useState<File>();
  const [kept, setKept] = useState(0);
  // The code that works on a file would make the page too heavy, so it follows. It is null if it could not be loaded.
  const loaded = useLater(() => import("../../register/review"));
  // A failed assertion must not leave a page that looks complete.
  const [failure, reset] = useErrorBoundary();

  useEffect(() => void listCoded(scope.territory.territory).then(({ length }) => setKept(length)), [opened]);

  function open(file?: Opened): void {
    reset();
    setListing(false);
    setOpened(file);
  }
  function close(): void {
    setReload({});
    setRecoded(undefined);
    open();
  }
  function changeEncoding(): void {
    close();
    setRecoded(opened!.file);
  }
  /** An undo outdates the comparison, so the way back leads to the file's questions. */
  function closeList(): void {
    setReload({});
    setRecoded(undefined);
    setListing(false);
  }
  if (loaded && !failure && isListing) return <loaded.Imports {...scope} depth={opened ? 2 : 1} onBack={closeList} />;
  if (loaded && !failure && opened) {
    const exits = { onBack: close, onPast: () => setListing(true), onEncoding: changeEncoding };
    return <loaded.Review {...opened} {...scope} {...exits} isReloaded={opened.file === reloaded} />;
  }
  return (
    <Screen step="file" depth={reloaded && !failure ? undefined : 0}>
      {isRemoved && (
        <p class="notice" role="status">
          {register.forgotten} {kept > 0 && t(register.others_kept, { n: kept })}
        </p>
      )}
      {!isRemoved && kept > 0 && <p class="bold">{t(register.interrupted, { n: kept })}</p>}
      <p class="note">{register.intro}</p>
      <p class="note">{register.file_how}</p>
      <FileChooser onOpened={open} initial={failure ? undefined : (recoded ?? reloaded)} asksEncoding={!!recoded} />
      {(failure || loaded === null) && (
        <p class="error" role="alert">
          {failure ? t(chooser.failed, { why: String(failure) }) : chooser.not_loaded}
        </p>
      )}
      <Way icon="undo" onClick={() => setListing(true)}>
        {register.past}
      </Way>
    </Screen>
  );
}
