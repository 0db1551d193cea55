// SPDX-License-Identifier: Apache-2.0
/** Says when the next morning or evening comes, or that it is late. */
import type { ComponentChildren, VNode } from "preact";
import { useEffect } from "preact/hooks";
import { position } from "words";

import { type DailyEvent, lateBefore, type Timed, whenOf } from "../data/schedule";
import { NextHour } from "./frame";

const POLL_MS_MAX = 10_000;

interface ScheduledProps {
  answer: Timed;
  event: DailyEvent;
  /** Reads ANSWER again. */
  again: () => void;
  /** Renders the sentence that names the time of EVENT. */
  children: (time: string) => ComponentChildren;
}

export function Scheduled({ answer, event, again, children }: ScheduledProps): VNode {
  const late = lateBefore(answer, event);
  if (!late) return <>{children(whenOf(answer, event))}</>;
  return <Late text={late === "morning" ? position.late_morning : position.late_evening} again={again} />;
}

/** Shows TEXT and polls, because an entry that changes nothing causes no event. Most delays last less than a second. */
function Late({ text, again }: { text: string; again: () => void }): VNode {
  useEffect(() => {
    let timer = 0;
    const pollAfter = (ms: number): void => {
      timer = window.setTimeout(() => {
        if (!document.hidden) again();
        pollAfter(Math.min(2 * ms, POLL_MS_MAX));
      }, ms);
    };
    pollAfter(1000 + 1000 * Math.random());
    return () => clearTimeout(timer);
  }, []);
  return <NextHour>{text}</NextHour>;
}
