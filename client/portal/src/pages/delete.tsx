// SPDX-License-Identifier: Apache-2.0
/** Lists the applications that this device keeps, and deletes them. It reads only the device's storage, so it works in
 * every state of an application and without a connection. The footer of each family's page links to it. */
import { language } from "calendar";
import type { VNode } from "preact";
import { useState } from "preact/hooks";
import { deleting } from "words/families";

import { allChildren } from "../data/children";
import { unansweredApplications, useNews } from "../data/sending";
import { DeletionOffer } from "../deleting/offer";
import { CodeDigits } from "../parts/code";
import { Frame } from "../parts/frame";
import { t } from "../words/say";

export const title = deleting.title;

const DONE = "?done";

export function Page(): VNode {
  return (
    <Frame territory={null} band={<h1>{title}</h1>}>
      {typeof document === "undefined" ? <p>{deleting.how}</p> : <Applications />}
    </Frame>
  );
}

function Applications(): VNode {
  const [, draw] = useState({});
  useNews(() => draw({}));
  const [children, unanswered] = [allChildren(), unansweredApplications()];
  const next = `/${language}/delete${DONE}`;
  return (
    <>
      <section>
        {location.search === DONE && <p class="bold" role="status">{deleting.done}</p>}
        <p>{children.length + unanswered.length > 0 ? deleting.how : deleting.none}</p>
      </section>
      <div class="rows open">
        {children.map((child) => {
          const label = t(deleting.one, { n: String(child.application) }) + (child.name ? ` (${child.name})` : "");
          return <DeletionOffer key={child.application} owner={child} {...{ label, next }} />;
        })}
        {unanswered.map(({ stored, drawn }) => (
          <DeletionOffer key={stored} owner={{ code: drawn! }} label={deleting.unanswered} next={next}>
            <p>{deleting.unanswered_how}</p>
            <CodeDigits code={drawn!} />
          </DeletionOffer>
        ))}
        <DeletionOffer label={deleting.all} next={next} />
      </div>
    </>
  );
}
