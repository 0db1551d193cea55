// SPDX-License-Identifier: Apache-2.0
/** The digits by which people compare a device's key. */
import type { JSX } from "preact";

import { digitsOf } from "./key";

/** 16 digits in four groups, large enough to be read out. */
export function Digits({ hash }: { hash: string }): JSX.Element {
  return (
    <p class="sixteen">
      {digitsOf(hash)
        .split(" ")
        .map((group) => (
          <span key={group}>{group}</span>
        ))}
    </p>
  );
}
