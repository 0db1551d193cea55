// SPDX-License-Identifier: Apache-2.0
/** The form that undoes the lapse of a referral (R56). */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { desk, renewal as words } from "words/desk";

import { useKindergartens } from "../data/kindergartens";
import type { Schemas } from "../data/schemas";
import { t } from "../words/say";
import { ActForm } from "./actForm";
import { seenOf } from "./acts";
import { paragraphs } from "./consequence";
import { markOf } from "./evidence";
import { Paper, textOf } from "./fields";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";

export function Renewing(form: FormProps): JSX.Element {
  const { application, settings, hasNotifier, writing, onDone } = form;
  const kindergartens = useKindergartens(application.territory);
  const [paper, setPaper] = useState("");
  const lapse = application.family?.lapse;

  async function write(): Promise<void> {
    const number = application.application;
    const mark = await markOf(textOf(paper, desk.renew, application.as_of));
    const command = { type: "renew", application: number, evidence: mark.evidence } as const;
    const answer = await writing.send<Schemas["Changed"]>(`applications/${number}/renew`, command, seenOf(application));
    if (answer) onDone({ application: number, mark, became: answer.state === "referred" ? words.done_referred : undefined });
  }
  return (
    <ActForm
      form={form}
      title={desk.renew}
      wrong={{ paper: !paper.trim() && desk.paper_missing }}
      then={paragraphs([...outcomeOf("renew", { application, settings, kindergartens, hasNotifier }), words.once])}
      seen={words.seen}
      onWrite={write}
    >
      {(errorOf) => (
        <>
          {lapse && <p class="notice note bold">{t(words[lapse.outcome], { name: kindergartens.nameOf(lapse.kindergarten) })}</p>}
          <Paper label={words.paper} value={paper} onInput={setPaper} error={errorOf("paper")} />
        </>
      )}
    </ActForm>
  );
}
