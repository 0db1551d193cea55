// SPDX-License-Identifier: Apache-2.0
/** The way to enter the family's code, and to the help for a family that has lost it. */
import { language } from "calendar";
import type { VNode } from "preact";
import { turn } from "words";
import { form } from "words/families";

import { Button } from "./button";

export const EnterCode = ({ number }: { number: number }): VNode => (
  <>
    <Button filled href={`/${language}/receipt/${number}`}>
      {turn.enter_code}
    </Button>
    <p>
      <a href={`/${language}/help`}>{form.no_code}</a>
    </p>
  </>
);
