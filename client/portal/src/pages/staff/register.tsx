// SPDX-License-Identifier: Apache-2.0
/** For administrators: imports a register from Excel into the queue of a territory. */
import type { JSX } from "preact";
import { useEffect, useErrorBoundary, useState } from "preact/hooks";
import { chooser } from "words/layout";
import { register } from "words/register";

import { FileChooser, type Opened } from "../../register/fileChooser";
import { recallAll } from "../../register/kept";
import type * as Loaded from "../../register/review";
import { type Scope, TerritoryGate } from "../../staff/territoryGate";
import { t } from "../../words/say";

export const title = register.title;

export function Page(): JSX.Element {
  return (
    <TerritoryGate role="administrator" title={title} intro={register.intro}>
      {(scope) => <Register {...scope} />}
    </TerritoryGate>
  );
}

function Register(scope: Scope): JSX.Element {
  const [opened, setOpened] = useState<Opened>();
  const [kept, setKept] = useState(0);
  // The code that works on a file would make the page too heavy, so it follows. It is null if it could not be loaded.
  const [loaded, setLoaded] = useState<typeof Loaded | null>();
  // A failed assertion must not leave a page that looks complete.
  const [failure, reset] = useErrorBoundary();

  useEffect(() => void recallAll("codes").then(({ size }) => setKept(size), () => {}), []);
  useEffect(() => void import("../../register/review").then(setLoaded, () => setLoaded(null)), []);

  function open(file?: Opened): void {
    reset();
    setOpened(file);
  }
  return (
    <>
      {kept > 0 && !opened && <p class="bold">{t(register.interrupted, { n: kept })}</p>}
      <FileChooser onOpened={open} />
      {(failure || loaded === null) && (
        <p class="error" role="alert">
          {failure ? t(chooser.failed, { why: String(failure) }) : chooser.not_loaded}
        </p>
      )}
      {opened && loaded && !failure && <loaded.Review key={opened.mark} {...opened} {...scope} />}
    </>
  );
}
