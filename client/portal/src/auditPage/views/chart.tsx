// SPDX-License-Identifier: Apache-2.0
/** The chart of favours: a row of monthly bars for each author, all on one scale. */
import { begin, count, t } from "../../words/say";
import { authorsOf, decidingEntry } from "../favour";
import { localTime } from "../format";
import { words } from "../language";
import type { Favour, Review } from "../outputs";
import { useLedger } from "../parts/ledger";
import { Paged } from "../parts/paged";

const AUTHORS_PER_PAGE = 5;
const MONTHS_MIN = 6;
/** With more months, a bar is too narrow for its number. */
const NUMBERED_MONTHS_MAX = 18;
const BAR_HEIGHT_PX = 28;

interface Series {
  author: string;
  total: number;
  /** The number of favours in each month that has any. Months are counted from the year 0. */
  months: Map<number, number>;
}

const monthName = (month: number): string =>
  t(words.audit_chart.month, { year: String(Math.floor(month / 12)), month: String((month % 12) + 1).padStart(2, "0") });

/** Returns the authors with the most favours first. A joint favour counts for each of its authors. */
function seriesOf(review: Review, favours: Favour[]): Series[] {
  const all = new Map<string, Series>();
  for (const favour of favours) {
    const date = new Date(localTime(review, favour.territory, decidingEntry(favour).time));
    const month = date.getUTCFullYear() * 12 + date.getUTCMonth();
    for (const author of authorsOf(favour)) {
      const series: Series = all.get(author) ?? { author, total: 0, months: new Map() };
      series.total++;
      series.months.set(month, (series.months.get(month) ?? 0) + 1);
      all.set(author, series);
    }
  }
  return [...all.values()].sort((a, b) => b.total - a.total);
}

export function Chart({ favours }: { favours: Favour[] }) {
  const all = seriesOf(useLedger().review, favours);
  const bars = all.flatMap(({ months }) => [...months]);
  const highest = bars.reduce((most, [, n]) => Math.max(most, n), 0);
  const last = bars.reduce((latest, [month]) => Math.max(latest, month), 0);
  const first = bars.reduce((earliest, [month]) => Math.min(earliest, month), last - MONTHS_MIN + 1);
  const span = last - first + 1;
  const label = ([month, n]: [number, number]) => `${monthName(month)}: ${n}`;
  const bar = ([month, n]: [number, number]) => {
    const style = {
      left: `${((month - first) * 100) / span}%`,
      width: `${85 / span}%`,
      borderBottomWidth: `${Math.max(2, (n * BAR_HEIGHT_PX) / highest)}px`,
    };
    return (
      <span title={label([month, n])} style={style}>
        {span <= NUMBERED_MONTHS_MAX && n}
      </span>
    );
  };
  const row = ({ author, total, months }: Series) => (
    <div>
      <p class="spread">
        {begin(author)} <b>{count(total)}</b>
      </p>
      <div class="bars" role="img" aria-label={[...months].sort(([a], [b]) => a - b).map(label).join("; ")}>
        {[...months].map(bar)}
      </div>
      <p class="spread axis" aria-hidden="true">
        <span>{monthName(first)}</span>
        {span > NUMBERED_MONTHS_MAX && <span>{monthName(Math.round((first + last) / 2))}</span>}
        <span>{monthName(last)}</span>
      </p>
    </div>
  );
  return (
    <figure class="chart">
      <figcaption class="bold">{words.audit_chart.title}</figcaption>
      {span > NUMBERED_MONTHS_MAX && <p>{t(words.audit_chart.highest, { n: highest })}</p>}
      <Paged items={all} size={AUTHORS_PER_PAGE}>
        {(page) => page.map(row)}
      </Paged>
    </figure>
  );
}
