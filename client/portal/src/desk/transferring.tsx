// SPDX-License-Identifier: Apache-2.0
/** The forms in which a clerk enters an attending child's wishes (R47), and declines its transfer (R50). Twins do not
 * count for transfers, so both forms write for one child only. */
import { useState } from "preact/hooks";
import { attended, attending as words, desk, list as lists, outcome } from "words/desk";

import { Choice } from "../parts/choice";
import { ActForm, type Decided } from "./actForm";
import { seenOf } from "./acts";
import { paragraphs } from "./consequence";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import { wishesOf } from "./related";
import { signWish, wishCommand, WishFields } from "./wishFields";

export function TransferWishing(form: FormProps) {
  const { application, kindergartens, settings, hasNotifier, writing, onDone } = form;
  const known = wishesOf(application);
  /** While the settings are not known, the list can be edited, and the rules decide. */
  const canOnlyErase = settings?.transfers === false;
  const [edited, setList] = useState(known);
  const list = canOnlyErase ? [] : edited;
  const prospects = list.every(kindergartens.isClosed) ? attended.all_closed : settings?.halted ? words.halted : words.any;

  async function write(): Promise<void> {
    const number = application.application;
    const besides = seenOf(application, { wishes: known });
    await writing.send(`applications/${number}/wish`, wishCommand(number, list), besides);
    onDone({ application: number, isForFamily: true, hasList: true });
  }
  return (
    <ActForm
      form={form}
      title={desk.transfer_wish}
      wrong={{ wishes: list.join() === known.join() && lists.unchanged }}
      then={paragraphs([
        ...outcomeOf({ type: "wish", list }, form),
        ...(list.length === 0 && known.length > 0
          ? [words.no_list, hasNotifier && outcome.last_notification]
          : [words.safe, list.length > 0 && prospects]),
      ])}
      seen={desk.seen_child}
      onWrite={write}
    >
      {() => (canOnlyErase ? <p class="note">{words.only_erase}</p> : <WishFields sharing={[application]} list={list} kindergartens={kindergartens} onChange={setList} />)}
    </ActForm>
  );
}

export function TransferDeclining(form: FormProps) {
  const { application, writing, onDone } = form;
  const hasOtherWishes = wishesOf(application).some((wish) => wish !== application.family?.transfer?.destination);
  const [after, setAfter] = useState<"go_on" | "stop">();
  const stops = !hasOtherWishes || after === "stop";

  async function write({ request, ...decided }: Decided): Promise<void> {
    const number = application.application;
    const stop = after === "stop" ? await signWish(form, []) : undefined;
    await writing.send(`applications/${number}/decline`, { type: "decline", application: number }, { ...seenOf(application), stop }, request);
    onDone({ ...decided, application: number });
  }
  return (
    <ActForm
      form={form}
      title={desk.transfer_decline}
      adverse={stops ? "ending" : "change"}
      wrong={{ after: hasOtherWishes && !after && words.choose_after }}
      then={paragraphs(outcomeOf({ type: stops ? "stop" : "decline" }, form))}
      seen={desk.seen_child}
      onWrite={write}
    >
      {(errorOf) =>
        hasOtherWishes && (
          <Choice
            id="after"
            label={words.after}
            value={after}
            options={(["go_on", "stop"] as const).map((value) => ({ value, label: words[value] }))}
            onChange={setAfter}
            error={errorOf("after")}
            rows
          />
        )
      }
    </ActForm>
  );
}
