// SPDX-License-Identifier: Apache-2.0
/** A button that asks before it acts. The question appears below it, out of reach of a double click. */
import type { ComponentProps, JSX } from "preact";
import { useState } from "preact/hooks";

import { Button } from "../parts/button";
import { Confirm } from "../parts/confirm";

type ConfirmingProps = Omit<ComponentProps<typeof Confirm>, "onNo"> & { label: string; filled?: boolean };

export function Confirming({ label, filled, onYes, ...question }: ConfirmingProps): JSX.Element {
  const [isAsking, setAsking] = useState(false);
  function confirm(): void {
    setAsking(false);
    onYes();
  }
  return (
    <>
      <Button filled={filled} onClick={() => setAsking(true)}>
        {label}
      </Button>
      {isAsking && <Confirm {...question} onYes={confirm} onNo={() => setAsking(false)} />}
    </>
  );
}
