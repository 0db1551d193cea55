// SPDX-License-Identifier: Apache-2.0
import { language } from "calendar";
import { useState } from "preact/hooks";
import { refused } from "words/families";

import { forgetRefusal, refusals, useNews } from "../data/sending";
import { t } from "../words/say";
import { Button } from "./button";

/** What waited on the phone and was refused. Any page may have sent it, so every page says it, until it was read. */
export function Refusals() {
  const [, draw] = useState({});
  useNews(() => draw({}));
  return (
    <>
      {refusals().map(({ name, why }) => {
        const application = /^(?!apply)\w+\.(\d+)$/.exec(name)?.[1];
        const read = () => {
          forgetRefusal(name);
          draw({});
        };
        return (
          <section key={name} class="card summary refusal screen" role="alert">
            <p class="bold">{application ? refused.other : refused.application}</p>
            <p>{why}</p>
            <p>
              <a href={application ? `/${language}/n/${application}` : `/${language}/help`}>
                {application ? t(refused.number, { n: application }) : refused.help}
              </a>
            </p>
            <Button onClick={read}>{refused.read}</Button>
          </section>
        );
      })}
    </>
  );
}
