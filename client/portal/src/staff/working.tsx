// SPDX-License-Identifier: Apache-2.0
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { register } from "words/register";
import { progress as words } from "words/staff";

import { Problem } from "../data/ask";
import { useWrite } from "../data/write";
import { count, t } from "../words/say";
import { alone, type Progress, type Subject } from "./bulk";

const DRAWN_MS = 500;
const MINUTE_MS = 60_000;

export interface Work {
  /** What is being done now. */
  sentence?: string;
  isWaiting: boolean;
  /** Why it ended too early. */
  problem?: Problem;
  tell: (progress: Progress) => void;
  /** Who shows the progress: only that part of the page is drawn again, for a large register is much to draw. */
  heed: { current: (progress: Progress) => void };
  /** Does it when no other tab does. */
  run: (act: (begin: (sentence: string) => void) => Promise<void>) => void;
}

/** Runs long actions on SUBJECT, one at a time. */
export function useWork(subject: Subject): Work {
  const [state, setState] = useState<Pick<Work, "sentence" | "isWaiting">>({ isWaiting: false });
  const { problem, run } = useWrite();
  const heed = useRef((_: Progress) => {});

  async function work(act: Parameters<Work["run"]>[0]): Promise<void> {
    const begin = (sentence: string) => setState({ sentence, isWaiting: false });
    begin("");
    try {
      await alone(subject, () => act(begin), () => setState({ sentence: "", isWaiting: true }));
    } catch (error) {
      throw error instanceof DOMException ? new Problem("no_storage", register.no_storage) : error;
    } finally {
      setState({ isWaiting: false });
    }
  }
  return { ...state, problem, heed, tell: (progress) => heed.current(progress), run: (act) => run(() => work(act)) };
}

function Limit({ isDaily, secondsLeft }: NonNullable<Progress["limit"]>): JSX.Element {
  const minutes = Math.ceil(secondsLeft / 60);
  return (
    <>
      <p role="status">{isDaily ? words.daily_limit : words.rationed}</p>
      <p class="bold">{t(words.at_least, { hours: Math.floor(minutes / 60), minutes: minutes % 60 })}</p>
      <p>{words.raise_limit}</p>
    </>
  );
}

/** Shows how far it is, and how long it takes from here. */
export function Working({ sentence, isWaiting, heed }: Work) {
  const [progress, setProgress] = useState<Progress>();
  const began = useRef({ at: 0, drawn: 0 });

  useEffect(() => {
    heed.current = (next) => {
      const now = performance.now();
      if (next.done === 0 && !next.problem) began.current = { at: now, drawn: 0 };
      if (next.done < next.all && !next.problem && !next.limit && now - began.current.drawn < DRAWN_MS) return;
      began.current.drawn = now;
      setProgress(next);
    };
  }, []);

  useEffect(() => setProgress(undefined), [sentence]);

  if (isWaiting) return <p role="status">{words.other_tab}</p>;
  if (!sentence) return null;
  if (!progress?.all) return <p role="status">{words.preparing}</p>;
  const { done, all, problem, limit } = progress;
  const left_ms = ((began.current.drawn - began.current.at) / done) * (all - done);
  const minutes = Math.ceil(left_ms / MINUTE_MS);
  return (
    <div class="card edged">
      <progress max={all} value={done} aria-label={t(sentence, { done: "", all: "" })} />
      <p class="bold">{t(sentence, { done: count(done), all: count(all) })}</p>
      {problem && <p role="alert">{t(words.waiting, { why: problem.title })}</p>}
      {limit && <Limit {...limit} />}
      {!problem && !limit && done > 0 && <p>{minutes > 1 ? t(words.minutes, { n: minutes }) : words.seconds}</p>}
      <p class="quiet">{words.may_close}</p>
    </div>
  );
}
