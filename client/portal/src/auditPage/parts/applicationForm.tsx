// SPDX-License-Identifier: Apache-2.0
/** The form that asks for an application's number. */
import { useState } from "preact/hooks";

import { Button } from "../../parts/button";
import { Field } from "../../parts/field";
import { readApplication } from "../applicationNumber";
import { words } from "../language";

/** Calls ON_CHOICE without an application if the submitted number is invalid. */
export function ApplicationForm({ id, onChoice }: { id: string; onChoice: (application?: number) => void }) {
  const [typed, setTyped] = useState("");
  const [isInvalid, setInvalid] = useState(false);
  function submit(event: Event) {
    event.preventDefault();
    const application = readApplication(typed);
    setInvalid(!application);
    onChoice(application);
  }
  const error = isInvalid ? words.audit_history.invalid : undefined;
  return (
    <form class="asking" onSubmit={submit}>
      <Field id={id} digits label={words.check.number} value={typed} onInput={setTyped} error={error} />
      <Button filled>{words.audit_page.show}</Button>
    </form>
  );
}
