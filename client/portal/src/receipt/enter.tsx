// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { useState } from "preact/hooks";
import { button } from "words";
import { form, receipt } from "words/families";

import { ask, Problem } from "../data/ask";
import { FIND, keepChild } from "../data/children";
import { readCode } from "../data/code";
import type { Schemas } from "../data/schemas";
import { hashCode } from "../data/secret";
import { useTyped } from "../data/typed";
import { Button } from "../parts/button";
import { Errors } from "../parts/errors";
import { Field } from "../parts/field";
import { t } from "../words/say";

/** What is wrong with a code that can not be one. */
function faultOf(typed: string): string {
  const { length } = typed.replace(/\D/g, "");
  return length === 40 ? receipt.code_wrong : t(receipt.code_count, { n: length });
}

/** A receipt's code, typed by hand. Wrong digits are found before anything is asked, and the code finds its application. */
export function Enter() {
  const [typed, setTyped] = useTyped("code", "");
  const [error, setError] = useState<string>();

  const check = async (event: Event) => {
    event.preventDefault();
    const code = readCode(typed);
    setError(code ? undefined : faultOf(typed));
    if (!code) return;
    try {
      const number = await findChild(code);
      // The code was requested in a view of this twin, by default below its list.
      const [, twin, view = "wishes"] = /^#for=(\d+)(?:&(ready))?$/.exec(location.hash) ?? [];
      location.assign(`/${language}/n/${twin ? `${twin}#${view}` : number}`);
    } catch (problem) {
      if (!(problem instanceof Problem)) throw problem;
      setError(problem.status === 404 ? receipt.code_other : problem.title);
    }
  };
  return (
    <form class="card" onSubmit={check} noValidate>
      <Errors errors={error ? [{ id: "code", text: error }] : []} />
      <Field id="code" label={receipt.code} hint={receipt.enter_how} value={typed} onInput={setTyped} error={error} digits long />
      <Button filled>{button.continue}</Button>
      <p>
        <a href={`/${language}/help`}>{form.no_code}</a>
      </p>
    </form>
  );
}

/** Finds the application of CODE, stores it on this phone and returns its number. Throws a Problem on failure. */
async function findChild(code: string): Promise<number> {
  const { application } = await ask<Schemas["Coded"]>(FIND, { body: { secret_hash: await hashCode(code) } });
  keepChild({ application, code });
  return application;
}
