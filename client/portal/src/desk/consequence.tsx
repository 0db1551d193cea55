// SPDX-License-Identifier: Apache-2.0
/** What an act does to the queue, told before it is written. */
import { useEffect, useState } from "preact/hooks";
import { desk, then } from "words/desk";

import type { Application } from "../data/answers";
import { ask, isUnanswered, type Problem } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { count, t } from "../words/say";
import type { Queue } from "./fields";

/** Where an application would stand, and how many others would get a larger or a smaller number. */
type Joining = Schemas["Joining"];

export interface Told {
  joining?: Joining;
  problem?: Problem;
}

/** The question what comes of it when APPLICATION moves to that queue and category, and to another time if one is given. */
export function moving({ application, territory }: Application, { birth_year, kind }: Queue, category: string, applied_ms?: number) {
  const time = applied_ms === undefined ? "" : `&applied_ms=${applied_ms}`;
  const queue = `birth_year=${birth_year}&kind=${kind}&category=${category}`;
  return `territories/${territory}/joining?${queue}&application=${application}${time}`;
}

const PAUSE_S = 2;

/** Returns: the answer to this QUESTION, and to no earlier one; nothing while it is on its way. It is asked until there is one. */
export function useTold(question?: string): Told {
  const [told, tell] = useState<Told & { question?: string }>({});
  useEffect(() => {
    if (!question) return;
    let isOver = false;
    let timer = 0;
    const look = (isAgain?: boolean) =>
      ask<Joining>(question, { isAgain }).then(
        (joining) => isOver || tell({ question, joining }),
        (problem) => {
          if (isOver) return;
          tell({ question, problem });
          if (isUnanswered(problem)) timer = window.setTimeout(look, 1000 * (problem.wait || PAUSE_S), true);
        },
      );
    look();
    return () => {
      isOver = true;
      clearTimeout(timer);
    };
  }, [question]);
  return told.question === question ? told : {};
}

const changeOf = (before: number, after: number) => (before === after ? t(then.same, { n: after }) : t(then.number, { before, after }));

/** What came of it: "Number in the queue: 57 → 12"; nothing for who has no number. */
export function becameOf({ position }: Application, after = 0): string | undefined {
  if (after === 0) return undefined;
  return position > 0 ? changeOf(position, after) : `${desk.position}: ${count(after)}`;
}

export const paragraphs = (sentences: (string | false | undefined)[]) => sentences.filter(Boolean).map((sentence) => <p key={sentence}>{sentence}</p>);

/** Says where a new application will stand. WHEN is the parameter with its date or time. */
export function WillBe({ territory, queue, category, when }: { territory: number; queue: Queue; category: string; when: string }) {
  const { joining } = useTold(`territories/${territory}/joining?birth_year=${queue.birth_year}&kind=${queue.kind}&category=${category}&${when}`);
  return (
    <>
      {joining && <p class="bold">{t(desk.will_be, { n: joining.position })}</p>}
      {joining && joining.back > 0 && <p>{t(then.back, { n: joining.back })}</p>}
    </>
  );
}

/** What the ledger says to a question: see moving(). */
export function Consequence({ application, told: { joining, problem } }: { application: Application; told: Told }) {
  if (problem) return <p class="error">{problem.title}</p>;
  if (!joining) return null;
  const { position, back, forward } = joining;
  if (application.state !== "waiting") return <p class="bold">{t(then.later, { n: position })}</p>;
  return (
    <>
      <p class="bold">{changeOf(application.position, position)}</p>
      {back > 0 && <p>{t(then.back, { n: back })}</p>}
      {forward > 0 && <p>{t(then.forward, { n: forward })}</p>}
    </>
  );
}
