// SPDX-License-Identifier: Apache-2.0
import causes from "causes";
import { category, ending, position } from "words";
import { standing } from "words/families";

import type { Day, Move } from "../data/answers";
import { decidedBy } from "../decisions/entryTypes";
import { Icon } from "../parts/icons";
import { dayMonth } from "../words/dates";
import { count, t } from "../words/say";

export const linesOf = (days: Day[]) =>
  days.flatMap(({ date, moves }) => [...moves].reverse().map((move) => ({ date, move })));

/** The causes by which a family lost a turn or a place. They matter even if the number is the same as before. */
export const isSetback = ({ cause }: Move) => /^own_(transfer_|call_|referral_)?(unused|lapsed|revoked|owed|declined|closed|cancelled)$/.test(cause);

/** Returns whether the overview names MOVE, if it is the latest such move. */
export const isNews = (move: Move): boolean => move.by !== 0 || isSetback(move) || move.cause.startsWith("own_lapse_undone");

/** Why the number changed last, in one sentence. It is labelled, because the figure above it is the sum of many moves. */
export function LastMove({ date, move, now }: { date: string; move: Move; now: string }) {
  return (
    <p class="reason">
      <Amount move={move} />
      <span>
        {causeOf(move)}
        <small class="quiet own-line">{t(standing.last_move, { date: dayMonth(date, now) })}</small>
      </span>
    </p>
  );
}

/** How far the number moved, by arrow and figure; a tick for what happened to the child itself. */
export function Amount({ move }: { move: Move }) {
  if (move.by === 0) {
    return (
      <span class="amount">
        <Icon name={isSetback(move) || decidedBy(move) ? "info" : "check"} />
      </span>
    );
  }
  const isForward = move.by < 0;
  const figure = Math.abs(move.by);
  return (
    <span class={isForward ? "amount forward" : "amount back"}>
      <Icon name={isForward ? "up" : "down"} size={20} />
      <b aria-hidden="true">{count(figure)}</b>
      <span class="unseen">{t(isForward ? position.forward : position.back, { n: figure })}. </span>
    </span>
  );
}

export function causeOf(move: Move): string {
  if (move.ending) return ending[move.ending];
  if (move.cause === "own_withdrew" && move.author) return move.author === "family" ? standing.by_family : standing.by_staff;
  return t(causes[move.cause], {
    n: move.count,
    ratio: move.ratio ?? "",
    old: move.old ?? "",
    new: move.new ?? "",
    category: move.category ? category[move.category] : "",
  });
}
