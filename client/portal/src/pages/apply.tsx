// SPDX-License-Identifier: Apache-2.0
/** Joining the queue: a question a screen, then all answers once more, then the receipt. */
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { button, kind as kinds } from "words";
import { apply } from "words/families";

import { type Answers, digitsOf, findErrors, type Question } from "../apply/answers";
import { OnItsWay, Refused, type Row, Send, Summary, Unkept } from "../apply/check";
import { Group, Iin, Town } from "../apply/questions";
import { findLaterSteps, nameStep } from "../apply/sequence";
import { useStep } from "../apply/step";
import type { Territory } from "../data/answers";
import { newKey } from "../data/ask";
import { type Child, childOf } from "../data/children";
import { type Config, useNotifier } from "../data/config";
import { useKept } from "../data/kept";
import { notices, receiptPath } from "../data/notices";
import type { Schemas } from "../data/schemas";
import { drawCode, hashCode } from "../data/secret";
import { applicationsSent, APPLY, deliver, giveUp, keepWritten, useSending, type Written } from "../data/sending";
import { isForgetful } from "../data/store";
import { chooseTown, fullName, type Towns, useTerritory, useTowns } from "../data/territories";
import { KEPT_MS, leaveFor, useTyped } from "../data/typed";
import { yearsOffered } from "../data/years";
import { Button } from "../parts/button";
import { Errors, useErrors } from "../parts/errors";
import { Pending } from "../parts/failed";
import { Frame } from "../parts/frame";
import { Heading } from "../parts/heading";
import { begin, t } from "../words/say";

export const title = apply.title;

const TITLES = { town: apply.town_question, iin: apply.iin_question, kind: apply.group_question };
const OTHER_KIND = { ordinary: "correctional", correctional: "ordinary" } as const;
const NOTHING: Answers = { iin: "", kind: "ordinary" };

/** Returns the child whose page has led here to join the other queue. Only then is a stored code sent, because the
 * response would tell a stranger at this device whether an identity number is that child's. */
function findFirst(): Required<Child> | undefined {
  const child = childOf(Number(new URLSearchParams(location.search).get("with")));
  return child?.seen && (child as Required<Child>);
}

/** The code is drawn first and only its hash is sent, so a lost answer loses nothing. CODE is that of the child's
 * application in the other queue. */
async function makeApplication({ territory, year, kind, iin, parent }: Answers, code?: string): Promise<Written> {
  const drawn = drawCode();
  const parent_iin = parent && digitsOf(parent);
  const body = { territory, birth_year: year, kind, iin: digitsOf(iin), parent_iin, secret_hash: await hashCode(drawn) };
  return { path: APPLY, body, key: newKey(), drawn, code };
}

/** Each application has a name of its own, whatever else waits. */
const newName = () => `apply.${newKey()}`;

function rowsOf(answers: Answers, questions: Question[], town?: Territory): Row[] {
  const at = (name: Question) => questions.indexOf(name);
  const spaced = (iin: string) => `${digitsOf(iin).slice(0, 6)} ${digitsOf(iin).slice(6)}`;
  return [
    { name: apply.town, value: town ? fullName(town.name, town.contacts) : (answers.place ?? ""), step: at("town") },
    { name: apply.iin, value: spaced(answers.iin), step: at("iin") },
    { name: apply.year, value: String(answers.year), step: at("iin") },
    ...(answers.parent ? [{ name: apply.parent, value: spaced(answers.parent), step: at("iin") }] : []),
    { name: apply.group, value: begin(kinds[answers.kind]), step: at("kind") },
  ];
}

export function Page() {
  return typeof document === "undefined" ? <Frame band={<h1>{title}</h1>} /> : <Apply />;
}

function Apply() {
  const towns = useTowns();
  const configuration = useKept<Config>("config");
  const config = configuration.value;
  const [first] = useState(findFirst);
  const hasNotifier = useNotifier().exists;
  const [typed, setAnswers] = useTyped(`answers${first?.application ?? ""}`, NOTHING);
  const [wanted, goTo] = useStep();
  const [isSent, setSent] = useState(false);
  const [name, setName] = useState(() => applicationsSent()[0] ?? newName());
  const [unkept, setUnkept] = useState("");
  const sending = useSending<Schemas["Entered"]>(name, ({ application }) => {
    setAnswers(NOTHING);
    setSent(true);
    const code = isForgetful() ? `#c=${childOf(application)?.code}` : "";
    leaveFor(receiptPath({ application, steps: questions.length + 1 }) + code);
  });
  // The answers that were kept for an application are used up if another page has completed it.
  const [sentAs, setSentAs] = useTyped("sentAs", "");
  useLayoutEffect(() => {
    if (sentAs && sentAs !== name && !notices().some((notice) => notice.name === sentAs)) setAnswers(NOTHING);
  }, []);
  useLayoutEffect(() => setSentAs(sending.state === "idle" ? "" : name), [sending.state]);
  useEffect(() => {
    const timer = setTimeout(() => setAnswers(NOTHING), KEPT_MS); // apply.private says so.
    return () => clearTimeout(timer);
  }, [typed, wanted]);

  // Where there is one town, nobody is asked for it.
  const single = towns.few?.length === 1 && !towns.few[0].unopened ? towns.few[0] : undefined;
  const only = first ? { territory: first.seen.territory, name: undefined } : single;
  const questions: Question[] = first ? ["iin"] : only ? ["iin", "kind"] : ["town", "iin", "kind"];
  // Until the configuration arrives after a reload, a parent's number that was already typed shows that it is needed.
  const needsParent = config ? config.population_check?.parent : typed.parent !== undefined;
  const asked = useTerritory(only?.territory ?? typed.territory);
  // The chosen town may have been opened or closed since.
  const closed = asked.value?.contacts.closed;
  const isGone = towns.few ? !towns.few.some(({ territory }) => territory === typed.territory) : asked.isAnswered && closed && !closed.unopened;
  const townNumber = only?.territory ?? (isGone ? undefined : typed.territory);
  const town = townNumber ? asked.value : undefined;
  const answers: Answers = {
    ...typed,
    kind: first ? OTHER_KIND[first.seen.kind] : typed.kind,
    territory: townNumber,
    isUnopened: !only && !isGone && (asked.isAnswered ? closed?.unopened : typed.isUnopened),
    place: only?.name ?? typed.place,
    // A year that was chosen for another town may not be offered in this one.
    year: town ? yearsOffered(town.now, town.contacts.birth_years).find((year) => year === typed.year) : typed.year,
    parent: needsParent ? (typed.parent ?? "") : undefined,
  };
  const missing = questions.findIndex((question) => findErrors(question, answers).length > 0);
  const step = missing < 0 ? wanted : Math.min(wanted, missing);
  const question = questions[step];
  const laterSteps = findLaterSteps(town?.territory === townNumber ? town : undefined, hasNotifier);

  if (isSent || sending.state !== "idle") {
    const isUnsent = sending.state === "unsent";
    const another = () => {
      setAnswers(NOTHING);
      setName(newName());
    };
    return (
      <Frame territory={town} band={<OnItsWay isUnsent={isUnsent} />}>
        {isUnsent && (
          <section>
            <p>{apply.unsent_how}</p>
            {!first && <Button onClick={another}>{apply.another}</Button>}
            <Button onClick={() => giveUp(name).then(() => setName(newName()))}>{apply.stop}</Button>
          </section>
        )}
      </Frame>
    );
  }
  if (unkept) {
    const send = () => {
      setUnkept("");
      deliver(name);
    };
    return <Frame territory={town} band={<Unkept code={unkept} onSend={send} />} />;
  }
  const send = async () => {
    setSent(true); // Nobody sends it twice.
    chooseTown(answers.territory ?? 0);
    try {
      const written = { ...(await makeApplication(answers, first?.code)), steps: questions.length + 1 };
      if (keepWritten(name, written)) deliver(name);
      else setUnkept(written.drawn!);
    } finally {
      setSent(false);
    }
  };
  return (
    <Frame
      territory={town ?? (towns.few && !towns.value?.unopened ? undefined : null)}
      band={
        <>
          <Heading caption={nameStep(step + 1, questions.length + 1, laterSteps)} title={question ? TITLES[question] : apply.check} onBack={step > 0 ? () => goTo(step - 1) : undefined} />
          {(!question || !typed.iin) && sending.problem && <Refused problem={sending.problem} contacts={town?.contacts} answers={answers} isSecond={!!first} />}
          {first && <p>{t(answers.kind === "ordinary" ? apply.second_ordinary : apply.second_correctional, { n: String(first.application) })}</p>}
          {question ? (
            <Ask
              key={question}
              {...{ question, answers, towns, town }}
              onAnswer={(answer) => {
                if (step < wanted) goTo(step); // Forgotten answers are asked for again, one by one.
                setAnswers({ ...answers, ...answer });
              }}
              onDone={() => goTo(step + 1)}
            />
          ) : (
            <Summary rows={rowsOf(answers, questions, town)} onChange={goTo} />
          )}
        </>
      }
    >
      {/* Only the configuration says whether the application needs the parent's number. */}
      {!question && !config && <Pending {...configuration} />}
      {!question && config && <Send answers={answers} contacts={town?.contacts} onAnswer={(answer) => setAnswers({ ...answers, ...answer })} onSend={send} />}
    </Frame>
  );
}

interface AskProps {
  question: Question;
  answers: Answers;
  towns: Towns;
  town?: Territory;
  onAnswer: (answer: Partial<Answers>) => void;
  onDone: () => void;
}

/** One question. It lets nobody go on with a wrong answer. */
function Ask({ question, answers, towns, town, onAnswer, onDone }: AskProps) {
  const { errors, isRight } = useErrors(findErrors(question, answers));
  const next = (event: Event) => {
    event.preventDefault();
    if (isRight()) onDone();
  };
  const asked = { answers, errors, onAnswer };
  return (
    <form class="card" onSubmit={next} noValidate>
      <Errors errors={errors} />
      {question === "town" && <Town {...asked} towns={towns} town={town} />}
      {question === "iin" && <Iin {...asked} town={town} />}
      {question === "kind" && <Group {...asked} />}
      {!answers.isUnopened && <Button filled>{button.continue}</Button>}
    </form>
  );
}
