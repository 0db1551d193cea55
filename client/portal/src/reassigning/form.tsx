// SPDX-License-Identifier: Apache-2.0
/** Chooses the sections and the children of a reassignment, and previews it. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { button } from "words";
import { reassigning as words } from "words/kindergartens";

import { ask, newKey, useAsk } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { useWrite } from "../data/write";
import { DeskForm } from "../desk/deskForm";
import { markOf } from "../desk/evidence";
import { textOf } from "../desk/fields";
import { languageName } from "../kindergartens/content";
import { sectionTitle, type Whole } from "../kindergartens/whole";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { Pending } from "../parts/failed";
import { Alert } from "../staff/refused";
import type { Scope } from "../staff/territoryGate";
import { begin, t } from "../words/say";
import { Choosing } from "./choosing";
import { type Child, inWritingOrder, isMover, obstacleOf, type Plan, remainingWishes } from "./plan";

interface FormProps extends Scope {
  whole: Whole;
  from: number;
  onWrite: (plan: Plan) => void;
}

export function Form(props: FormProps): JSX.Element {
  const { session, whole, from } = props;
  const path = `kindergartens/${from}/attendance`;
  const asked = useAsk<Schemas["Attendance"]>(path, { authorize: session.authorize });
  const reload = async (): Promise<void> => asked.take(await ask(path, { authorize: session.authorize }));
  const targets = whole.sections.filter(({ stored }) => stored.open && stored.kindergarten !== from);
  const [to, setTo] = useState(targets.length === 1 ? targets[0].stored.kindergarten : undefined);
  const [chosen, setChosen] = useState(new Set<number>());
  const [isTried, setTried] = useState(false);
  /** The children as they were when the preview began. */
  const [previewed, setPreviewed] = useState<Child[]>();

  if (targets.length === 0) return <p class="notice note">{words.no_target}</p>;
  if (!asked.value) return <Pending {...asked} />;
  const all = asked.value.attending.filter(({ attends }) => attends === from);
  const children = all.filter((child) => chosen.has(child.application) && !obstacleOf(child));
  if (all.length === 0) return <p class="notice note">{words.nobody}</p>;
  if (previewed && to) return <Preview {...props} to={to} all={all} chosen={previewed} onClose={() => setPreviewed(undefined)} />;

  const wrong = !to ? words.choose_to : children.length === 0 && words.choose_children;
  const options = targets.map(({ language, stored }) => ({ value: stored.kindergarten, label: begin(languageName(language, whole.parent.content)) }));
  return (
    <>
      <Choice id="to" label={words.to} value={to} options={options} onChange={setTo} rows />
      <div class="note">
        <Choosing session={session} section={from} all={all} reload={reload} chosen={chosen} onChange={setChosen} />
      </div>
      <p class="bold note" role="status">
        {t(words.chosen, { n: children.length })}
      </p>
      <Alert text={isTried && wrong} />
      <Button filled onClick={() => (wrong ? setTried(true) : setPreviewed(children))}>
        {button.continue}
      </Button>
    </>
  );
}

/** Returns the sentences about what happens to the CHOSEN children, and to the others of their birth years in ALL. */
function consequencesOf(all: Child[], chosen: Child[], to: number, restoresWishes: boolean): string[] {
  const years = new Set(chosen.map(({ birth_year }) => birth_year));
  const numbers = new Set(chosen.map(({ application }) => application));
  const staying = all.filter(({ application, birth_year }) => years.has(birth_year) && !numbers.has(application));
  const stillWishing = chosen.filter((child) => remainingWishes(child, to).length > 0);
  const groups: [string, Child[]][] = [
    [words.will_move, chosen],
    [restoresWishes ? words.will_restore : words.will_lose, stillWishing],
    [words.will_fulfil, chosen.filter((child) => isMover(child) && !stillWishing.includes(child))],
    [words.movers_stay, staying.filter((child) => !obstacleOf(child) && isMover(child))],
    [words.transferring_stay, staying.filter((child) => obstacleOf(child) === "in_transfer")],
    [words.special_stay, staying.filter((child) => obstacleOf(child) === "special")],
  ];
  const listed = groups.filter(([, some]) => some.length > 0).map(([sentence, some]) => t(sentence, { n: some.length, numbers: some.map(({ application }) => application).join(", ") }));
  return [...listed, words.no_places, words.tell_families];
}

function Preview({ territory, whole, from, to, all, chosen, onWrite, onClose }: FormProps & { to: number; all: Child[]; chosen: Child[]; onClose: () => void }): JSX.Element {
  const restoresWishes = territory.settings.transfers === true;
  const writing = useWrite();
  const title = t(words.question, { title: sectionTitle(whole, to) });

  async function write(paper: string): Promise<void> {
    const mark = await markOf(textOf(paper, t(words.proves, { title: sectionTitle(whole, to) }), territory.now));
    onWrite({ occasion: newKey(), from, to, children: inWritingOrder(chosen), restoresWishes, mark });
  }
  const then = consequencesOf(all, chosen, to, restoresWishes).map((sentence, i) => (
    <p key={sentence} class={i === 0 ? "bold" : "note"}>
      {sentence}
    </p>
  ));
  return (
    <div class="note">
      <DeskForm title={title} writing={writing} paper={words.paper} then={then} label={words.write} onWrite={write} onClose={onClose} />
    </div>
  );
}
