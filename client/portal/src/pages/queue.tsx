// SPDX-License-Identifier: Apache-2.0
/** The order in which a queue's children are called, 50 a page: /queue/1/2022/ordinary?first=51, or with
 * ?application=97188 the page on which that one stands. */
import { language } from "calendar";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { button, category, frame, kind as kinds, network, order as words, table } from "words";
import { form } from "words/families";

import type { Application, Kind, Order } from "../data/answers";
import { useAsk } from "../data/ask";
import { useKept } from "../data/kept";
import { readNumber } from "../data/number";
import { useTerritory } from "../data/territories";
import { useTyped } from "../data/typed";
import { Button } from "../parts/button";
import { Failed } from "../parts/failed";
import { Field } from "../parts/field";
import { Frame } from "../parts/frame";
import { Icon } from "../parts/icons";
import { Unopened } from "../parts/unopened";
import { dayAndHour, fullDate } from "../words/dates";
import { count, t } from "../words/say";

export const title = words.title;

const ROWS = 50;

interface Asked {
  territory: number;
  birth_year: number;
  kind: Kind;
  first: number;
  application: number;
}

function readAddress(): Asked {
  const [, , , territory, year, kind] = location.pathname.split("/");
  const query = new URLSearchParams(location.search);
  return {
    territory: Number(territory),
    birth_year: Number(year),
    kind: kind === "correctional" ? kind : "ordinary",
    first: Number(query.get("first")) || 1,
    application: Number(query.get("application")),
  };
}

export function Page() {
  return typeof location === "undefined" ? <Frame band={<h1>{title}</h1>} /> : <Queue />;
}

function Queue() {
  const [{ territory, birth_year, kind, first, application }] = useState(readAddress);
  const town = useTerritory(territory).value;
  const searched = useAsk<Application>(application ? `applications/${application}` : null);
  const found = searched.value;
  const isHere =
    !!found && found.position > 0 && found.territory === territory && found.birth_year === birth_year && found.kind === kind;
  const isSearched = !application || found || searched.problem;
  const from = isHere ? found.position - ((found.position - 1) % ROWS) : first;
  const path = `queues/${territory}/${birth_year}/${kind}`;
  const asked = useKept<Order>(isSearched ? `${path}?first=${from}` : null, "order");
  const order = asked.value;
  const whyNotHere = searched.problem && searched.problem.status !== 404 ? searched.problem.title : words.not_here;

  const queue = t(words.of, { town: town?.name ?? "", year: String(birth_year), kind: kinds[kind] });
  return (
    <Frame
      territory={town ?? (asked.problem ? undefined : null)}
      band={
        <>
          <p class="quiet">
            {birth_year > 0 ? <a href={`/${language}/town/${territory}`}>{queue}</a> : <a href={`/${language}/`}>{frame.home}</a>}
          </p>
          <h1>{asked.problem?.status === 404 ? words.unknown : title}</h1>
          {order && asked.problem && <p role="status">{asked.problem.title}</p>}
          {town?.contacts.closed?.unopened && !order?.count ? <Unopened contacts={town.contacts} /> : order && <About {...order} />}
          {town?.settings.by_wishes && !!order?.count && <p>{words.by_wishes}</p>}
        </>
      }
    >
      {!order && !asked.problem && <p role="status">{network.loading}</p>}
      {!order && asked.problem?.status !== 404 && <Failed {...asked} />}
      {order && order.count > 0 && (
        <>
          <Find asked={application} error={application && !isHere && isSearched ? whyNotHere : undefined} />
          <Rows order={order} own={application} />
          <div class="rows open">
            <a class="way" href={`/api/v1/${path}?as=csv&lang=${language}`} download={`kezek-${territory}-${birth_year}-${kind}.csv`}>
              <Icon name="save" />
              <span>{words.file}</span>
            </a>
          </div>
        </>
      )}
    </Frame>
  );
}

function About({ count: all, ratio, as_of }: Order) {
  return (
    <>
      <p>{all > 0 ? t(words.count, { n: all }) : words.empty}</p>
      {all > 0 && <p>{t(words.ratio, { ratio })}</p>}
      <p class="quiet">{dayAndHour(as_of)}</p>
    </>
  );
}

function Find({ asked, error }: { asked: number; error?: string }) {
  const [number, setNumber] = useTyped("number", asked > 0 ? String(asked) : "");
  const [isWrong, setWrong] = useState(false);
  const go = (event: Event) => {
    event.preventDefault();
    const digits = readNumber(number);
    if (digits) location.search = `?application=${digits}`;
    else setWrong(true);
  };
  return (
    <form class="asking" onSubmit={go}>
      <Field id="number" label={words.find} value={number} onInput={setNumber} error={isWrong ? form.digits : error} digits />
      <Button>{button.find}</Button>
    </form>
  );
}

function Rows({ order: { rows, first, next, count: all }, own }: { order: Order; own: number }) {
  const mine = useRef<HTMLTableRowElement>(null);
  useLayoutEffect(() => mine.current?.scrollIntoView({ block: "center" }), [rows]);
  return (
    <section>
      <table class="order">
        <thead>
          <tr>
            <th scope="col">{words.number}</th>
            <th scope="col">{table.application}</th>
          </tr>
        </thead>
        <tbody>
          {rows.map(({ position, application, category: group, owed, applied_at }) => (
            <tr key={application} class={application === own ? "mine" : undefined} ref={application === own ? mine : undefined}>
              <td>
                <b>{count(position)}</b>
              </td>
              <td>
                <a href={`/${language}/n/${application}`}>{application}</a>
                <p class="quiet">
                  {fullDate(applied_at)} · {owed ? words.owed : category[group]}
                </p>
              </td>
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > 0 && <p class="quiet range">{t(words.range, { first, last: first + rows.length - 1, n: all })}</p>}
      <div class="pager">
        {first > 1 && <Button href={`?first=${Math.max(1, Math.min(first, all + 1) - ROWS)}`}>{words.previous}</Button>}
        {next && <Button href={`?first=${next}`}>{words.next}</Button>}
      </div>
    </section>
  );
}
