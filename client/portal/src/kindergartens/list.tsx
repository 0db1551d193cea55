// SPDX-License-Identifier: Apache-2.0
/** The searchable list of a territory's kindergartens. */
import type { JSX } from "preact";
import { useMemo } from "preact/hooks";
import { button } from "words";
import { fact, kindergartens as words } from "words/kindergartens";

import type { Kindergarten } from "../data/answers";
import { Button } from "../parts/button";
import { useFilter } from "../places/filter";
import { byName } from "../words/names";
import { t } from "../words/say";
import { LANGUAGES, languagesOf, shown, versionsOf } from "./content";
import { Some } from "./some";
import type { StoredKindergarten } from "./stored";

const FIRST_COUNT = 30;

/** The families' filter searches the address, so it is given all the texts that staff search by. */
function searchable({ kindergarten, name, open, content }: StoredKindergarten): Kindergarten {
  const texts = [content.legal_name, content.address, content.phone].flatMap(versionsOf);
  return { kindergarten, name, open, address: [...texts, open ? "" : fact.closed].join(" "), district: shown(content.district), languages: LANGUAGES.filter((one) => languagesOf(content).includes(one)) };
}

export function List({ all, onEdit }: { all: StoredKindergarten[]; onEdit: (kindergarten: number) => void }): JSX.Element {
  const sorted = useMemo(() => all.map(searchable).sort((a, b) => byName(a.name, b.name)), [all]);
  const contents = useMemo(() => new Map(all.map((one) => [one.kindergarten, one.content])), [all]);
  const { fields, fitting } = useFilter(sorted);
  const closed = all.filter(({ open }) => !open).length;
  if (all.length === 0) return <p>{words.none}</p>;
  return (
    <section id="list">
      <h2>{t(closed > 0 ? words.count_closed : words.count, { n: all.length, closed })}</h2>
      {fields}
      <div class="roll note">
        <Some items={fitting} first={FIRST_COUNT}>
          {({ kindergarten, name, open, district }) => (
            <li class="entry" key={kindergarten}>
              <div>
                <b>{name}</b>
                {!open && <span class="back"> · {fact.closed}</span>}
                <p class="quiet">{[shown(contents.get(kindergarten)!.address), district].filter(Boolean).join(" · ")}</p>
              </div>
              <Button onClick={() => onEdit(kindergarten)}>
                {button.change}
                <span class="unseen">: {name}</span>
              </Button>
            </li>
          )}
        </Some>
      </div>
    </section>
  );
}
