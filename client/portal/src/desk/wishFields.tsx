// SPDX-License-Identifier: Apache-2.0
/** The fields in which a clerk enters one list of wishes for a child and its twins, and the entries that write it. */
import { useState } from "preact/hooks";
import { listed } from "words";
import { desk, list as words, outcome, act_step as step } from "words/desk";

import type { Application, Settings } from "../data/answers";
import { twinKindergartenOf } from "../data/application";
import { newKey } from "../data/ask";
import { Way } from "../parts/button";
import { Choice } from "../parts/choice";
import { Failed } from "../parts/failed";
import type { Command } from "../record/record";
import { signCommand, type SignedCommand } from "../staff/key";
import { Adding } from "../wishes/adding";
import { type ChildQueue, useDemand } from "../wishes/demand";
import { Order } from "../wishes/order";
import { WISHES_MAX } from "../wishes/wished";
import { t } from "../words/say";
import type { FormProps } from "./form";
import { outcomeOf } from "./outcome";
import type { Places } from "./places";
import { takesWishes, wishesOf } from "./related";
import type { Step } from "./steps";
import { markedName } from "./wishList";

export function wishCommand(application: number, list: number[]): Command {
  const [first = 0, second = 0, third = 0, fourth = 0, fifth = 0] = list;
  return { type: "wish", application, first, second, third, fourth, fifth };
}

function sign({ session, actor }: FormProps, command: Command): Promise<SignedCommand> {
  const author = { actor: actor.number, cluster: session.cluster, request: newKey(), now: Date.now() + session.ahead };
  return signCommand(session.key, command, author);
}

/** Signs LIST for the request that ends a referral or a transfer. In a request of its own, it could come after the
 * child's next offer. */
export const signWish = (form: FormProps, list: number[]): Promise<SignedCommand> =>
  sign(form, wishCommand(form.application.application, list));

/** Returns the member `twins` of a request that writes the same command for TWINS in one step. */
export const signForTwins = (form: FormProps, twins: Application[], commandOf: (twin: number) => Command) =>
  Promise.all(twins.map(async ({ application }) => ({ application, ...(await sign(form, commandOf(application))) })));

/** A child that has LIST already is left out, because the entry would end its rest (R31). A waiting child gets it again if the
 * language of a wish has changed, which records that its family agrees. */
export const recipientsOf = (children: Application[], list: number[]) =>
  children.filter((child) => takesWishes(child) && (wishesOf(child).join() !== list.join() || (child.state === "waiting" && child.family?.changed_wishes)));

/** Returns the entries that give LIST to CHILDREN. `seen` omits the twins, which the same act may have just changed. */
export const wishSteps = (children: Application[], list: number[]): Step[] =>
  recipientsOf(children, list).map((child) => {
    const { application, state, category, birth_year, kind } = child;
    return {
      name: t(step.wish, { application: String(application) }),
      path: `applications/${application}/wish`,
      command: wishCommand(application, list),
      besides: { seen: { state, category, birth_year, kind, wishes: child.family?.wishes } },
    };
  });

/** Returns one child for each distinct list that is not empty. */
const ownersOf = (children: Application[]) =>
  children.filter((child, i) => wishesOf(child).length > 0 && children.findIndex((other) => wishesOf(other).join() === wishesOf(child).join()) === i);

/** Returns the list with which a form starts, or undefined if the lists differ and the clerk must choose. */
export function commonList(children: Application[]): number[] | undefined {
  const owners = ownersOf(children);
  return owners.length > 1 ? undefined : owners.flatMap(wishesOf);
}

interface WishFieldsProps {
  /** The applications that will share the list. A new application has none yet. */
  sharing?: Application[];
  /** The queue of a new application, once its birth year is known. */
  queue?: ChildQueue;
  list?: number[];
  kindergartens: Places;
  onChange: (list: number[]) => void;
  error?: string;
}

export function WishFields({ sharing = [], queue = sharing[0], list, kindergartens, onChange, error }: WishFieldsProps) {
  const [chosen, setChosen] = useState<number>();
  const [isAdding, setAdding] = useState(false);
  const demand = useDemand(queue);
  const owners = ownersOf(sharing);
  const nameOf = (number: number) => markedName(kindergartens, number);
  const labelOf = (owner: Application) => t(words.of, { application: String(owner.application), names: wishesOf(owner).map(nameOf).join(", ") });

  function choose(number: number) {
    setChosen(number);
    onChange(wishesOf(owners.find(({ application }) => application === number)!));
  }
  return (
    <>
      {owners.length > 1 && (
        <Choice id="whose" label={words.differ} value={chosen} options={owners.map((owner) => ({ value: owner.application, label: labelOf(owner) }))} onChange={choose} error={error} rows />
      )}
      {list && (
        <fieldset class="chips" id="wishes">
          <legend>{desk.list}</legend>
          <p class="quiet">{list.length < WISHES_MAX ? words.how : words.full}</p>
          <Order list={list} kindergartens={kindergartens} demand={demand} onChange={onChange} />
        </fieldset>
      )}
      <Failed {...kindergartens} />
      {list &&
        (isAdding || list.length < WISHES_MAX) &&
        (isAdding ? (
          <Adding
            all={kindergartens.all.filter(({ kindergarten }) => kindergartens.takes(kindergarten) && kindergarten !== sharing[0]?.family?.attends)}
            list={list}
            town={kindergartens.all}
            hadPlaces={sharing.flatMap(({ family }) => family?.passed_over?.kindergartens ?? [])}
            demand={demand}
            onAdd={(added) => onChange([...list, added])}
          />
        ) : (
          <Way icon="plus" onClick={() => setAdding(true)}>
            {words.add}
          </Way>
        ))}
    </>
  );
}

/** Returns the sentences that say what follows from giving LIST to CHILDREN. */
export function wishOutcome(children: Application[], list: number[], kindergartens: Places, settings?: Settings): string[] {
  const recipients = recipientsOf(children, list);
  // A child in the queue keeps its addresses, so the notifier does not matter.
  const lossesIn = (application: Application): string[] =>
    outcomeOf({ type: "wish", list }, { application, kindergartens, hasNotifier: false });
  const sentences = [...new Set(recipients.flatMap(lossesIn))];
  if (children.length > 1 && recipients.length > 0) {
    sentences.push(t(words.written_for, { applications: recipients.map(({ application }) => application).join(", ") }));
  }
  for (const child of children) {
    const application = String(child.application);
    const place = twinKindergartenOf(child);
    if (!takesWishes(child)) sentences.push(t(words.not_taken, { application, state: listed[child.state] }));
    if (place && children.some(takesWishes) && !list.includes(place)) {
      sentences.push(t(words.twin_is_there, { application, name: markedName(kindergartens, place) }));
    }
    if (child.state === "resting" && !child.family?.until && recipients.includes(child) && list.length > 0) sentences.push(t(words.rest_ends, { application }));
  }
  if (list.length === 0) return settings?.by_wishes ? [...sentences, desk.list_first] : sentences;
  if (list.every(kindergartens.isClosed)) return [...sentences, desk.all_closed];
  if (recipients.length === 0) return sentences;
  const prospect = recipients.some(({ family }) => !family?.until) ? outcome.from_list : words.after_break;
  return [...sentences, settings?.by_wishes ? prospect : words.by_turn, ...(settings?.halted ? [outcome.halted] : [])];
}
