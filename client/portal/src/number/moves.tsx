// SPDX-License-Identifier: Apache-2.0
import causes from "causes";
import { category, note, position } from "words";

import type { Day, Move } from "../data/answers";
import { Icon } from "../parts/icons";
import { dayMonth, dayWeekday, hour } from "../words/dates";
import { count, t } from "../words/say";

/** Each cause of each day in words, the newest first; a line opens to its entry in the ledger. */
export function Moves({ days, most, now }: { days: Day[]; most: number; now: string }) {
  const lines = linesOf(days).slice(0, most);
  return (
    <ul class="rows moves">
      {lines.map((line, i) => (
        <li key={`${line.date}${line.move.cause}${line.move.first_index ?? lines.length - i}`}>
          <Line {...line} now={now} />
        </li>
      ))}
    </ul>
  );
}

export const linesOf = (days: Day[]) =>
  days.flatMap(({ date, moves }) => [...moves].reverse().map((move) => ({ date, move })));

/** The causes by which a family lost a turn or a place. They matter even if the number is the same as before. */
export const isSetback = ({ cause }: Move) => /^own_(transfer_)?(unused|lapsed|revoked|owed|declined|closed|cancelled)$/.test(cause);

/** Why the number changed last, in one sentence. IS_OWN restricts it to setbacks, for a child without a number. */
export function LastMove({ days, now, isOwn }: { days: Day[]; now: string; isOwn?: boolean }) {
  const last = linesOf(days).find(({ move }) => (!isOwn && move.by !== 0) || isSetback(move));
  if (!last) return null;
  return (
    <p class="reason">
      <Amount move={last.move} />
      <span>
        {causeOf(last.move)}
        <span class="quiet">{"\u00a0"}· <span class="whole">{dayMonth(last.date, now)}</span></span>
      </span>
    </p>
  );
}

function Line({ date, move, now }: { date: string; move: Move; now: string }) {
  const entries = move.first_index === move.last_index ? `${move.first_index}` : `${move.first_index}–${move.last_index}`;
  return (
    <details>
      <summary>
        <Amount move={move} />
        <span>
          {causeOf(move)}
          {move.between && <small>{note.between}</small>}
          <span class="quiet day">
            {dayWeekday(date, now)} <Icon name="open" size={16} />
          </span>
        </span>
      </summary>
      <p class="quiet">
        {move.time === null
          ? t(position.entry_unnamed, { rule: move.rule })
          : t(position.entries, { index: entries, rule: move.rule, hour: hour(move.time) })}
      </p>
    </details>
  );
}

/** How far the number moved, by arrow and figure; a tick for what happened to the child itself. */
function Amount({ move }: { move: Move }) {
  if (move.by === 0) {
    return (
      <span class="amount">
        <Icon name={isSetback(move) ? "info" : "check"} />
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

function causeOf(move: Move): string {
  return t(causes[move.cause], {
    n: move.count,
    ratio: move.ratio ?? "",
    old: move.old ?? "",
    new: move.new ?? "",
    category: move.category ? category[move.category] : "",
  });
}
