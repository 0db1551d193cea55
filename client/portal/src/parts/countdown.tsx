// SPDX-License-Identifier: Apache-2.0
import { when } from "words";

import { useCountdown } from "../data/clock";

/** Hours and minutes; seconds only in the last minute. Readers of the screen have the date above it. */
export function Countdown({ until, now, onZero }: { until: string; now: string; onZero: () => void }) {
  const seconds = Math.ceil(useCountdown(until, now, onZero) / 1000);
  const minutes = Math.ceil(seconds / 60);
  const parts: [number, string][] =
    minutes > 1
      ? [
          [Math.floor(minutes / 60), when.hours],
          [minutes % 60, when.minutes],
        ]
      : [[seconds, when.seconds]];
  return (
    <p class="countdown" aria-hidden="true">
      {parts
        .filter(([figure], i) => figure > 0 || i === parts.length - 1)
        .map(([figure, unit]) => (
          <span key={unit} class="whole">
            <b class="huge">{figure}</b> {unit}
          </span>
        ))}
    </p>
  );
}
