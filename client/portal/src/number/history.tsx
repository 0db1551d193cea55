// SPDX-License-Identifier: Apache-2.0
/** The list of an application's moves. It is apart from moves.tsx, so that the position page loads it only when needed. */
import { note, position } from "words";
import { authors, recorders, standing } from "words/families";

import type { Day, Move } from "../data/answers";
import { decidedBy, isStaff } from "../decisions/entryTypes";
import { Icon } from "../parts/icons";
import { dayWeekday, hour } from "../words/dates";
import { count, t } from "../words/say";
import { Amount, causeOf, linesOf } from "./moves";

interface MovesProps {
  days: Day[];
  most: number;
  now: string;
  /** Returns the address of the decision in the entry INDEX. It is omitted for a reader who may not open decisions. */
  decisionAt?: (index: number) => string;
}

/** Each cause of each day in words, the newest first; a line opens to its entry in the ledger. */
export function Moves({ days, most, now, decisionAt }: MovesProps) {
  const lines = linesOf(days).slice(0, most);
  return (
    <ul class="rows moves">
      {lines.map((line, i) => (
        <li key={`${line.date}${line.move.cause}${line.move.first_index ?? lines.length - i}`}>
          <Line {...line} now={now} decisionAt={decisionAt} />
        </li>
      ))}
    </ul>
  );
}

/** Staff also record what a family asks for, and that is no decision of theirs. */
const describeAuthor = (move: Move): string =>
  isStaff(move.author) && !decidedBy(move) ? recorders[move.author] : authors[move.author!];

function Line({ date, move, now, decisionAt }: { date: string; move: Move } & Pick<MovesProps, "now" | "decisionAt">) {
  const entries = move.first_index === move.last_index ? `${move.first_index}` : `${move.first_index}–${move.last_index}`;
  return (
    <details>
      <summary>
        <Amount move={move} />
        <span>
          {causeOf(move)}
          {move.before === 0 && move.after > 0 && (
            <small>
              {position.title}: {count(move.after)}
            </small>
          )}
          {move.author && <small>{describeAuthor(move)}</small>}
          {move.between && <small>{note.between}</small>}
          <span class="quiet day">
            {dayWeekday(date, now)} <Icon name="open" size={16} />
          </span>
        </span>
      </summary>
      <p class="quiet">
        {move.time === null
          ? t(position.entry_unnamed, { rule: move.rule })
          : t(position.entries, { index: entries, rule: move.rule, hour: hour(move.time) })}{" "}
        {decisionAt && move.first_index && decidedBy(move) && <a href={decisionAt(move.first_index)}>{standing.decision}</a>}
      </p>
    </details>
  );
}
