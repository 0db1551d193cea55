// SPDX-License-Identifier: Apache-2.0
import { monthsAlone } from "calendar";
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import type { Day } from "../data/answers";
import { count } from "../words/say";
import { labelled, makeStairs, type Step } from "./steps";

const HEIGHT = 166;
const FIGURE = 8; // pixels, of text in 14
const LARGE_FIGURE = 11;

interface StairsProps {
  days: Day[];
  from: string;
  today: string;
}

/** The number in the queue as stairs. The list of moves below says the same in words. */
export function Stairs({ days, from, today }: StairsProps) {
  const box = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    const measure = () => setWidth(box.current?.clientWidth ?? 0);
    measure();
    addEventListener("resize", measure);
    return () => removeEventListener("resize", measure);
  }, []);
  return (
    <div class="stairs" ref={box} aria-hidden="true">
      {width > 0 && <Drawing {...{ days, from, today, width }} />}
    </div>
  );
}

function Drawing({ days, from, today, width }: StairsProps & { width: number }) {
  const { steps, months } = makeStairs(days, from, today, width, HEIGHT);
  const last = steps[steps.length - 1];
  if (!last) return null;
  const text = count(last.position);
  const figures = (position: number) => count(position).length * FIGURE;
  const before = steps[steps.length - 2];
  /** Above the dot stands the arrow of a step back: then the text stands below it, or where there is no room, beside it. */
  const isAtArrow = before?.y < last.y && before.to === last.from && width - last.from < text.length * LARGE_FIGURE + 8;
  const isBelow = isAtArrow && last.y + 28 < HEIGHT;
  return (
    <svg width={width} height={HEIGHT + 28} viewBox={`0 0 ${width} ${HEIGHT + 28}`}>
      <path class="ground" d={steps.map((step) => `M${step.from} ${HEIGHT}V${step.y}H${step.to}V${HEIGHT}`).join("")} />
      <path class="axis" d={`M0 ${HEIGHT}H${width}${months.map(({ x }) => `M${x} ${HEIGHT}v7`).join("")}`} />
      <path class="line" d={lineOf(steps)} />
      {steps.slice(1).map((step, i) => step.y > steps[i].y && step.from === steps[i].to && <StepBack {...{ step, before: steps[i] }} />)}
      {labelled(steps, figures, text.length * LARGE_FIGURE).map((step) => (
        <text x={Math.max((step.from + step.to) / 2, figures(step.position) / 2)} y={step.y - 8} text-anchor="middle">
          {count(step.position)}
        </text>
      ))}
      {months.map(
        ({ x, month }) =>
          x + monthsAlone[month].length * FIGURE + 6 < width && (
            <text x={x + 6} y={HEIGHT + 24}>
              {monthsAlone[month]}
            </text>
          ),
      )}
      <circle cx={last.to} cy={last.y} r="7" />
      <text class="last" x={isAtArrow && !isBelow ? last.from - 12 : width} y={last.y + (isBelow ? 26 : -14)} text-anchor="end">
        {text}
      </text>
    </svg>
  );
}

/** One line through all steps that touch. */
function lineOf(steps: Step[]): string {
  return steps
    .map((step, i) => {
      const isJoined = i > 0 && steps[i - 1].to === step.from;
      return `${isJoined ? `V${step.y}` : `M${step.from} ${step.y}`}H${step.to}`;
    })
    .join("");
}

/** A step back is thick and ends in an arrow, whatever the colours are. */
function StepBack({ step, before }: { step: Step; before: Step }) {
  const neck = Math.max(step.y - 7, before.y);
  return (
    <g class="step-back">
      <path class="thick" d={`M${step.from} ${before.y}V${neck}`} />
      <path d={`M${step.from - 6} ${neck}h12l-6 7z`} />
    </g>
  );
}
