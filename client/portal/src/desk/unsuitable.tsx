// SPDX-License-Identifier: Apache-2.0
/** The form that revokes the referral of a child that the kindergarten cannot take (R37), and removes that kindergarten
 * from the child's list (R31). The place does exist, so the head reports it again. */
import type { JSX } from "preact";
import { desk, unsuitable } from "words/desk";

import { listAfter } from "../losses/losses";
import { ActForm, type Decided } from "./actForm";
import { seenOf } from "./acts";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import { wishesOf } from "./related";
import { signWish } from "./wishFields";

const ACTION = { type: "unsuitable" } as const;

export function Unsuitable(form: FormProps): JSX.Element {
  const { application, writing, onDone } = form;

  async function write({ request, ...decided }: Decided): Promise<void> {
    const number = application.application;
    const [wishes, list] = [wishesOf(application), listAfter(ACTION, application)];
    const wish = list.length < wishes.length ? await signWish(form, list) : undefined;
    const besides = { ...seenOf(application, { wishes }), wish };
    await writing.send(`applications/${number}/revoke`, { type: "revoke", application: number }, besides, request);
    onDone({ ...decided, application: number, hasList: Boolean(wish), became: unsuitable.report_again });
  }
  return (
    <ActForm
      form={form}
      title={desk.unsuitable}
      adverse="change"
      then={paragraphs([unsuitable.report_again, ...outcomeOf(ACTION, form)])}
      seen={unsuitable.seen}
      onWrite={write}
    />
  );
}
