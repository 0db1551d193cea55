// SPDX-License-Identifier: Apache-2.0
/** Shows what moving a village's children will do, and who cannot move yet. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { move as words, obstacle as obstacles, reorganising } from "words/reorganising";

import { languageName } from "../kindergartens/content";
import { Table } from "../staff/table";
import { t } from "../words/say";
import { type Counterpart, missingLanguages } from "./counterparts";
import { groupBy } from "./listing";
import { closureOf, type Survey } from "./moving";
import { Applications, Points, queueName } from "./parts";
import { isPassing, type Move, type Obstacle, wishesOf } from "./plan";
import { setbacksOf } from "./setback";

function newNameOf(counterpart: Counterpart): string {
  const { old, name } = counterpart;
  const languages = missingLanguages(counterpart).map((code) => languageName(code, old.parent.content)).join(", ");
  return languages ? t(words.with_sections, { name, languages }) : name;
}

export function MoveEffect({ survey }: { survey: Survey }): JSX.Element {
  const { village, destination, counterparts, openKindergartens } = survey;
  const { town } = destination;
  const moves = survey.moves.filter(({ obstacle }) => !obstacle);
  const setbacks = useMemo(() => setbacksOf(survey.moves, survey.townApplications, town.settings), [survey]);
  const names = { village: village.name, town: town.name };
  const counted = (sentence: string, applies: (move: Move) => unknown): string | false => {
    const n = moves.filter(applies).length;
    return n > 0 && t(sentence, { n, ...names });
  };
  const { from = 0, to = Infinity } = town.contacts.birth_years ?? {};
  const ofClosedYears = moves.filter(({ old, isOwn }) => !isOwn && (old.birth_year < from || old.birth_year > to));
  const created = counterparts.filter(({ there }) => !there);

  return (
    <>
      <section>
        <h2>{reorganising.effect}</h2>
        <Points
          sentences={[
            !(closureOf(village) && village.settings.halted) && t(words.closes, names),
            counted(words.moves, ({ isOwn }) => !isOwn),
            counted(words.begun, ({ there, isOwn }) => there && !isOwn),
            counted(words.in_both, ({ isOwn }) => isOwn),
            counted(words.attending, ({ old }) => old.attends),
            counted(words.resting, ({ old, isOwn }) => !isOwn && (old.state === "resting" || old.state === "paused")),
            counted(words.twins, ({ old }) => old.twin && !old.attends),
            counted(words.wishes, ({ old, isOwn }) => !isOwn && wishesOf(old, destination).length > 0),
            counted(words.wishes_lost, ({ old, isOwn }) => old.wishes.length > (isOwn ? 0 : wishesOf(old, destination).length)),
            town.settings.by_wishes && counted(words.no_wishes, ({ old, isOwn }) => !isOwn && !old.attends && wishesOf(old, destination).length === 0),
            counted(words.owed, ({ old }) => old.owed),
            moves.some(({ old }) => !old.attends) && words.forgets,
            moves.length > 0 && words.notifies,
            moves.some(({ old }) => old.attends) && words.attending_told,
          ]}
        />
        {ofClosedYears.length > 0 && (
          <div class="notice note" id="closed-years">
            <Applications
              sentence={t(words.closed_years, { n: ofClosedYears.length, ...names })}
              numbers={ofClosedYears.map(({ old }) => old.application)}
            />
          </div>
        )}
      </section>
      {setbacks.length > 0 && (
        <section>
          <h2>{t(words.queues, names)}</h2>
          <p class="quiet">{words.queues_how}</p>
          <Table head={[reorganising.queue, words.joining, words.passed, words.most]} rows={setbacks.map((row) => [queueName(row), row.joining, row.passed, row.most])} />
        </section>
      )}
      {openKindergartens.length > 0 && (
        <section>
          <h2>{words.kindergartens}</h2>
          <p>{survey.moves.some(({ obstacle }) => isPassing(obstacle)) ? words.kindergartens_later : words.kindergartens_how}</p>
          <p>{words.heads}</p>
          {created.length > 0 && <Table head={[words.old_name, words.new_name]} rows={created.map((one) => [one.old.parent.name, newNameOf(one)])} />}
        </section>
      )}
    </>
  );
}

/** The applications that stay in the village, by their reasons. */
export function Staying({ moves }: { moves: Move[] }): JSX.Element | null {
  const staying = moves.filter(({ obstacle }) => obstacle);
  if (staying.length === 0) return null;
  return (
    <section id="staying">
      <h2>{t(words.staying, { n: staying.length })}</h2>
      {[...groupBy(staying, ({ obstacle }) => obstacle!)].map(([obstacle, some]) => (
        <Applications key={obstacle} sentence={obstacles[obstacle as Obstacle]} numbers={some.map(({ old }) => old.application)} />
      ))}
    </section>
  );
}
