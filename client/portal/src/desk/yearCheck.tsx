// SPDX-License-Identifier: Apache-2.0
/** Asks the clerk to confirm a birth year that contradicts the child's identity number. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { identity as words } from "words/desk";

import { birthOf, isAdult } from "../data/iin";
import { Checkbox } from "../parts/checkbox";
import { t } from "../words/say";

interface YearCheck {
  /** The validation error of the field `born`. */
  wrong: string | false;
  field: (error?: string) => JSX.Element | false;
}

export function useYearCheck(iin?: string, year?: number): YearCheck {
  const [confirmed, confirm] = useState<number>();
  const isOther = iin !== undefined && !isAdult(iin) && year !== undefined && year !== birthOf(iin).year;
  return {
    wrong: isOther && confirmed !== year && words.check_year,
    field: (error) =>
      isOther && (
        <Checkbox
          id="born"
          label={t(words.is_year, { year: String(year) })}
          isChecked={confirmed === year}
          onChange={(isTicked) => confirm(isTicked ? year : undefined)}
          error={error}
        />
      ),
  };
}
