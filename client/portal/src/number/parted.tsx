// SPDX-License-Identifier: Apache-2.0
/** Tells a family that its twins are not placed together, and what it can do. The gateway says whether they are, because
 * this phone may lack the other child's code. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useEffect, useState } from "preact/hooks";
import { network } from "words";
import { parted as words, standing } from "words/families";
import { giving_up } from "words/losses";

import type { Application, Settings } from "../data/answers";
import { twinKindergartenOf, wishesOf } from "../data/application";
import { type Kindergartens, useKindergartens } from "../data/kindergartens";
import { readTwin, type Twin } from "../wishes/twins";
import { t } from "../words/say";
import type { Situation } from "./situation";

const hasPlace = ({ state }: Application): boolean => state === "referred" || state === "enrolled";

/** Says where TWIN is, and how the child OWN waits for it. `only` should replace the list that OWN has sent. */
export function adviseOnTwin(twin: Application | undefined, own: Application, all: Kindergartens) {
  if (!twin?.family) return { how: words.behind_how };
  const only = twinKindergartenOf(twin);
  const place = only ?? twin.family.attends;
  const where = place && all.find(place) && t(words.other, { name: all.nameOf(place) });
  if (!only || all.isClosed(only)) return { where, how: `${words.may_move} ${words.ask}` };
  return wishesOf(own).join() === String(only) ? { where, how: words.alone } : { where, how: words.behind_how, only };
}

/** Returns the news and the family's options. TWIN is omitted if it could not be read. */
function describe(own: Application, twin: Application | undefined, how: string, settings?: Settings): string[] {
  if (!twin) return [words.unknown, words.ask];
  if (hasPlace(own) && hasPlace(twin)) {
    const mayDecline = own.state === "referred" || twin.state === "referred";
    const waiting = `${words.referred} ${settings?.by_wishes ? giving_up.wait_by_list : giving_up.wait_by_turn}`;
    const other = settings?.transfers ? words.transfer : words.ask;
    return [words.apart, ...(mayDecline && settings ? [waiting] : []), other];
  }
  if (own.birth_year !== twin.birth_year || own.kind !== twin.kind) return [words.queues, words.queues_how];
  return hasPlace(own) ? [words.ahead, twinKindergartenOf(own) ? words.ahead_how : words.ask] : [words.behind, how];
}

/** NUMBER is the twin's application. */
export function PartedTwin({ application, territory, number }: Situation & { number: number }): VNode {
  const [read, setRead] = useState<Partial<Twin>>();
  useEffect(() => {
    let isLatest = true;
    void readTwin(number).then((answer) => isLatest && setRead(answer));
    return () => void (isLatest = false);
  }, [application]);
  const twin = read?.application;
  const kindergartens = useKindergartens(twin?.family && twin.territory, twin?.kind);
  if (!read) return <p>{network.loading}</p>;

  const { where, how } = adviseOnTwin(twin, application, kindergartens);
  const [news, ...options] = describe(application, twin, how, territory?.settings);
  return (
    <section class="notice prose parted">
      <h2>{news}</h2>
      {where && <p>{where}</p>}
      {options.map((option) => (
        <p key={option}>{option}</p>
      ))}
      <p>
        <a href={`/${language}/n/${number}`}>{t(standing.twin, { n: String(number) })}</a>
      </p>
    </section>
  );
}
