// SPDX-License-Identifier: Apache-2.0
/** The form that undoes the lapse of a referral (R56). */
import type { JSX } from "preact";
import { desk, renewal as words } from "words/desk";

import { useKindergartens } from "../data/kindergartens";
import type { Schemas } from "../data/schemas";
import { t } from "../words/say";
import { ActForm, type Decided } from "./actForm";
import { seenOf } from "./acts";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";

export function Renewing(form: FormProps): JSX.Element {
  const { application, settings, hasNotifier, writing, onDone } = form;
  const kindergartens = useKindergartens(application.territory);
  const lapse = application.family?.lapse;

  async function write({ mark }: Decided): Promise<void> {
    const number = application.application;
    const command = { type: "renew", application: number, evidence: mark!.evidence } as const;
    const answer = await writing.send<Schemas["Changed"]>(`applications/${number}/renew`, command, seenOf(application));
    if (answer) onDone({ application: number, mark, became: answer.state === "referred" ? words.done_referred : undefined });
  }
  return (
    <ActForm
      form={form}
      title={desk.renew}
      paper={[words.paper, desk.renew]}
      then={paragraphs([...outcomeOf("renew", { application, settings, kindergartens, hasNotifier }), words.once])}
      seen={words.seen}
      onWrite={write}
    >
      {() => lapse && <p class="notice note bold">{t(words[lapse.outcome], { name: kindergartens.nameOf(lapse.kindergarten) })}</p>}
    </ActForm>
  );
}
