// SPDX-License-Identifier: Apache-2.0
import { useState } from "preact/hooks";
import { trial as words } from "words/settings";

import type { Settings } from "../data/answers";
import { ask } from "../data/ask";
import type { Schemas } from "../data/schemas";
import { useWrite } from "../data/write";
import { Button } from "../parts/button";
import { Refused } from "../staff/refused";
import type { Session } from "../staff/session";
import { Table } from "../staff/table";
import { fullDate } from "../words/dates";
import { count, t } from "../words/say";

type Figures = Schemas["TrialFigures"];
type Tried = Schemas["Trial"];

interface TrialProps {
  session: Session;
  territory: number;
  now: Settings;
  wanted: Settings;
}

/** What other settings would have done in the town's last months. */
export function Trial({ session, territory, now, wanted }: TrialProps) {
  const [tried, setTried] = useState<Tried>();
  const { isBusy, problem, run } = useWrite();
  const request = async () => setTried(await ask<Tried>(`territories/${territory}/trial`, { authorize: session.authorize, body: wanted }));
  return (
    <div class="tried">
      <h3>{words.title}</h3>
      {!tried && <p>{words.intro}</p>}
      {!tried && (
        <Button disabled={isBusy} onClick={() => run(request)}>
          {words.try}
        </Button>
      )}
      <p role="status">{isBusy && words.trying}</p>
      <Refused problem={problem} />
      {tried && (tried.was && tried.with ? <Compared {...tried} was={tried.was} with={tried.with} /> : <p>{words.short}</p>)}
      {tried?.was && (
        <p class="quiet">
          {words.assumed} {wanted.by_wishes && !now.by_wishes && words.wished}
        </p>
      )}
    </div>
  );
}

const days = (number: number | null) => (number === null ? "–" : t(words.at_most, { n: number }));

function Compared({ from, to, was, with: wanted }: Tried & { was: Figures; with: Figures }) {
  const rows: [string, (figures: Figures) => string][] = [
    [words.by_turn, ({ by_turn }) => count(by_turn)],
    [words.by_speed, ({ by_speed }) => count(by_speed)],
    [words.returned, ({ returned }) => count(returned)],
    [words.half_days, ({ half_days }) => days(half_days)],
    [words.most_days, ({ most_days }) => days(most_days)],
    [words.left, ({ left }) => count(left)],
  ];
  const caption = t(words.period, { from: fullDate(from!), to: fullDate(to!) });
  return <Table caption={caption} head={["", words.was, words.with]} rows={rows.map(([name, write]) => [name, write(was), write(wanted)])} changeClass="bold" />;
}
