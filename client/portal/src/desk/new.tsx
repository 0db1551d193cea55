// SPDX-License-Identifier: Apache-2.0
import type { ComponentChildren } from "preact";
import { useRef, useState } from "preact/hooks";
import { button, category as categories } from "words";
import { contact as contactWords, desk, identity as identityWords, outcome } from "words/desk";
import { staff } from "words/staff";

import type { Application, Category, Territory } from "../data/answers";
import type { Asked } from "../data/ask";
import { useNotifications } from "../data/config";
import { birthOf, isAdult } from "../data/iin";
import type { Schemas } from "../data/schemas";
import { drawCode, hashCode } from "../data/secret";
import type { Towns } from "../data/territories";
import { birthYears } from "../data/years";
import { Button } from "../parts/button";
import { Checkbox } from "../parts/checkbox";
import { Failed } from "../parts/failed";
import { Field } from "../parts/field";
import { TownChooser } from "../parts/towns";
import type { Identity } from "../staff/identity";
import type { Writing } from "../staff/writing";
import { fullDate } from "../words/dates";
import { oneLine } from "../words/line";
import { t } from "../words/say";
import { whyNot } from "./applied";
import { paragraphs, WillBe } from "./consequence";
import { ContactFields, NO_CONTACT, wrongInContact } from "./contact";
import { bornOn, readDay } from "./day";
import { DeskForm } from "./deskForm";
import { markOf, NO_EVIDENCE } from "./evidence";
import { CategoryChoice, Paper, type Queue, QueueChoice, textOf } from "./fields";
import type { Printed } from "./form";
import { usePlaces } from "./places";
import { WishFields } from "./wishFields";
import { useYearCheck } from "./yearCheck";

interface NewProps {
  identity: Identity;
  /** The child's pseudonym, for the record. */
  child: string;
  existing: Application[];
  towns: Towns;
  /** The chosen one of `towns`. `writing` signs with the device's actor for it. */
  territory?: number;
  town: Asked<Territory>;
  writing: Writing;
  onTown: (territory: number) => void;
  onDone: (printed: Printed) => void;
  onClose: () => void;
}

/** The first moment of that day in the town: an old register has days alone, in the order in which they are entered. */
const timeOf = (day: string, now: string): number => Date.parse(`${day}T00:00:00${now.slice(19)}`);

/** An application that a clerk enters for a family: with its category, and the date of a paper one. */
export function NewApplication({ towns, territory, town, onTown, ...props }: NewProps) {
  /** The form keeps what was typed while another town is loading. */
  const last = useRef<Territory>(undefined);
  last.current = town.value ?? last.current;
  const choice = (
    <>
      {towns.few?.length !== 1 && <TownChooser towns={towns} id="town" label={staff.town} value={territory} onChange={onTown} />}
      {!town.value && <Failed {...town} />}
    </>
  );
  if (last.current) return <Form {...props} town={last.current} isLoading={!town.value} choice={choice} />;
  return (
    <section class="card edged">
      <h2>{desk.new}</h2>
      {choice}
      <Button onClick={props.onClose}>{button.cancel}</Button>
    </section>
  );
}

interface FormProps extends Omit<NewProps, "towns" | "territory" | "town" | "onTown"> {
  town: Territory;
  /** Another town is chosen, and `town` is still the previous one. */
  isLoading: boolean;
  choice: ComponentChildren;
}

function Form({ identity, child, existing, town, isLoading, choice, writing, onDone, onClose }: FormProps) {
  const { iin } = identity;
  const seemsAdult = iin !== undefined && isAdult(iin);
  const [isChild, setChild] = useState(false);
  const [queue, setQueue] = useState<Queue>({ birth_year: birthYears(town.now).find((year) => iin && year === birthOf(iin).year), kind: "ordinary" });
  const yearCheck = useYearCheck(iin, queue.birth_year);
  const [category, setCategory] = useState<Category>("general");
  const [paper, setPaper] = useState("");
  const [date, setDate] = useState("");
  const [wished, setWished] = useState({ territory: town.territory, list: [] as number[] });
  const places = usePlaces(town.territory, { birth_year: queue.birth_year ?? 0, kind: queue.kind });
  const list = wished.territory === town.territory ? wished.list.filter(places.takes) : [];
  const [contact, setContact] = useState(NO_CONTACT);
  const hasNotifier = useNotifications();
  const hasContact = Boolean(contact.name.trim() || contact.phone.trim());
  const needsPaper = category !== "general";
  const typed = town.settings.register_closed ? "" : date.trim();
  const day = readDay(typed);
  const wrongDay = typed ? whyNot(day, bornOn(iin, queue.birth_year), town.now) : undefined;
  const isUnopened = town.contacts.closed?.unopened;
  const wrong = {
    unopened: isUnopened && !typed && desk.unopened,
    child: seemsAdult && !isChild && identityWords.adult,
    year: !queue.birth_year && desk.choose_year,
    born: yearCheck.wrong,
    paper: needsPaper && !oneLine(paper) && desk.paper_missing,
    date: wrongDay,
    ...(hasContact && wrongInContact(contact)),
  };
  const duplicate = existing.find((one) => one.territory === town.territory)?.family?.[`duplicate_${queue.kind}`];
  const isDated = day !== undefined && !wrongDay;
  const then = [
    paragraphs([isDated && t(desk.date, { date: fullDate(day) })]),
    isDated && queue.birth_year && <WillBe territory={town.territory} queue={queue} category={category} when={`date=${day}`} />,
    paragraphs([town.settings.by_wishes && (list.length > 0 ? outcome.from_list : desk.list_first), town.settings.halted && outcome.halted, hasContact && desk.contact_who]),
  ];

  async function enter() {
    const { birth_year, kind } = queue;
    if (!birth_year) return;
    const mark = needsPaper ? await markOf(textOf(paper, categories[category], town.now)) : undefined;
    const code = drawCode();
    const command = {
      type: "application",
      territory: town.territory,
      birth_year,
      kind,
      category,
      evidence: mark?.evidence ?? NO_EVIDENCE,
      child,
      secret_hash: await hashCode(code),
      applied_at: day ? timeOf(day, town.now) : undefined,
    } as const;
    const entered = await writing.send<Schemas["Entered"]>("applications", command, identity);
    onDone({ application: entered.application, code, mark, needsConsent: true, unsentList: list.length > 0 ? list : undefined, unsentContact: hasContact ? contact : undefined });
  }

  return (
    <DeskForm title={desk.new} writing={writing} town={town.name} wrong={wrong} then={then} duplicate={duplicate} seen={needsPaper ? desk.seen_privilege : desk.seen_child} isWaiting={isLoading} onWrite={enter} onClose={onClose}>
      {(errorOf) => (
        <>
          {identity.document && <p class="notice note">{t(identityWords.by_document, { document: identity.document })}</p>}
          {seemsAdult && <Checkbox id="child" label={identityWords.is_child} isChecked={isChild} onChange={setChild} error={errorOf("child")} />}
          {choice}
          {isUnopened && <p id="unopened" class="notice note" tabIndex={-1}>{desk.unopened}</p>}
          <QueueChoice value={queue} now={town.now} onChange={(part) => setQueue({ ...queue, ...part })} error={errorOf("year")} />
          {yearCheck.field(errorOf("born"))}
          <CategoryChoice value={category} contacts={town.contacts} onChange={setCategory} />
          {needsPaper && <Paper label={desk.paper} value={paper} onInput={setPaper} error={errorOf("paper")} />}
          {!town.settings.register_closed && (
            <Field id="date" label={desk.earlier} hint={desk.date_form} value={date} onInput={setDate} error={errorOf("date")} maxLength={30} />
          )}
          <WishFields
            key={town.territory}
            kindergartens={places}
            queue={queue.birth_year ? { territory: town.territory, birth_year: queue.birth_year, kind: queue.kind } : undefined}
            list={list}
            onChange={(next) => setWished({ territory: town.territory, list: next })}
          />
          {hasNotifier && (
            <>
              <h3 class="note">{contactWords.optional}</h3>
              <ContactFields value={contact} onChange={setContact} errorOf={errorOf} />
            </>
          )}
        </>
      )}
    </DeskForm>
  );
}
