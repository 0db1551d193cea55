// SPDX-License-Identifier: Apache-2.0
/** Bar and line charts in SVG. Horizontal positions are percentages, so the text keeps its size at any width. Everything
 * is set by attributes, because the content security policy forbids inline styles. Series differ in pattern as well as in
 * colour, so that they can be told apart on paper. */
import type { JSX } from "preact";
import { month_short as shortMonths } from "words";

import { count } from "../words/say";
import { type Bar, type Point, sum } from "./answer";

const FILLS = ["var(--link)", "url(#hatched)", "var(--line)"];
/** The longest bar takes this percentage of the width, and leaves the rest for its number. */
const LONGEST = 74;
const BAR_HEIGHT = 20;
/** The vertical positions of a line chart, in pixels. */
const LINE = { top: 28, base: 260, height: 300 };
/** This many points of a line have labels on a narrow screen. */
const MAJOR_POINTS = 4;
/** From this value on, the labels of neighbouring points overlap even on a wide screen. */
const LONG_VALUE = 10_000;

/** The pattern that the charts refer to. A page draws it once. */
export function Patterns(): JSX.Element {
  return (
    <svg class="unseen" aria-hidden="true">
      <pattern id="hatched" width="4" height="4" patternUnits="userSpaceOnUse" patternTransform="rotate(45)">
        <path d="M2 0v4" stroke="var(--link)" />
      </pattern>
    </svg>
  );
}

function Block({ series, x = 0, y = 0, width }: { series: number; x?: number; y?: number; width: number }): JSX.Element {
  return <rect x={`${x}%`} y={y + 2} width={`${width}%`} height={BAR_HEIGHT - 4} fill={FILLS[series]} stroke="var(--link)" stroke-width="1" />;
}

interface BarsProps {
  /** Stacked bars are labelled with their sum, and grouped bars each with their own value. */
  type: "stacked" | "grouped";
  series: string[];
  bars: Bar[];
}

export function Bars({ type, series, bars }: BarsProps): JSX.Element {
  const isStacked = type === "stacked";
  const greatest = Math.max(1, ...bars.map(({ values }) => (isStacked ? sum(values) : Math.max(...values))));
  const widthOf = (value: number) => (LONGEST * value) / greatest;
  const Value = ({ value, y }: { value: number; y: number }) => (
    <text x={`${widthOf(value)}%`} dx="6" y={y + BAR_HEIGHT - 5}>
      {count(value)}
    </text>
  );
  return (
    <div class="chart">
      <p class="legend" aria-hidden="true">
        {series.map((name, i) => (
          <span class="whole">
            <svg width="18" height={BAR_HEIGHT}>
              <Block series={i} width={100} />
            </svg>{" "}
            {name}
          </span>
        ))}
      </p>
      <ul>
        {bars.map(({ label, values }) => (
          <li>
            <span>{label}</span>
            <svg height={BAR_HEIGHT * (isStacked ? 1 : values.length)} role="img" aria-label={series.map((name, i) => `${name}: ${values[i]}`).join("; ")}>
              {values.map((value, i) => value > 0 && <Block series={i} width={widthOf(value)} {...(isStacked ? { x: widthOf(sum(values.slice(0, i))) } : { y: i * BAR_HEIGHT })} />)}
              {(isStacked ? [sum(values)] : values).map((value, i) => (
                <Value value={value} y={i * BAR_HEIGHT} />
              ))}
            </svg>
          </li>
        ))}
      </ul>
    </div>
  );
}

/** Draws at least two POINTS on an axis that begins at zero. LABEL describes the chart to a screen reader. */
export function Line({ points, label }: { points: Point[]; label: string }): JSX.Element {
  const last = points.length - 1;
  const greatest = Math.max(1, ...points.map(({ value }) => value));
  const xOf = (i: number) => `${7 + (86 * i) / last}%`;
  const yOf = (i: number) => LINE.base - ((LINE.base - LINE.top) * points[i].value) / greatest;
  const majors = Array.from({ length: MAJOR_POINTS }, (_, k) => Math.round((k * last) / (MAJOR_POINTS - 1)));
  return (
    <svg class="chart" width="100%" height={LINE.height} role="img" aria-label={label} text-anchor="middle">
      <line x2="100%" y1={LINE.base} y2={LINE.base} stroke="var(--edge)" stroke-width="1" />
      {points.map(({ month, value }, i) => (
        <g stroke="var(--link)">
          <line x1={xOf(i)} x2={xOf(i)} y1={yOf(i)} y2={LINE.base} stroke="var(--line)" stroke-width="1" />
          {i > 0 && <line x1={xOf(i - 1)} y1={yOf(i - 1)} x2={xOf(i)} y2={yOf(i)} stroke-width="3" />}
          <circle cx={xOf(i)} cy={yOf(i)} r="3" fill="var(--link)" />
          <g class={majors.includes(i) ? undefined : "minor"}>
            {(majors.includes(i) || greatest < LONG_VALUE) && (
              <text x={xOf(i)} y={yOf(i) - 12}>
                {count(value)}
              </text>
            )}
            <text x={xOf(i)} y={LINE.base + 18}>
              {shortMonths[String(Number(month.slice(5))) as keyof typeof shortMonths]}
            </text>
          </g>
          {majors.includes(i) && (
            <text x={xOf(i)} y={LINE.base + 35}>
              {month.slice(0, 4)}
            </text>
          )}
        </g>
      ))}
    </svg>
  );
}
