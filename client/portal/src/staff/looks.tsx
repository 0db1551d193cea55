// SPDX-License-Identifier: Apache-2.0
/** For administrators: the applications whose name and telephone number a device has looked at. */
import { useState } from "preact/hooks";
import { button, network } from "words";
import { looks as words } from "words/addresses";

import { useAsk } from "../data/ask";
import { Button } from "../parts/button";
import { fullDate, hour } from "../words/dates";
import { t } from "../words/say";
import type { DeviceLooks } from "./answers";
import { refusalOf } from "./refused";
import type { Session } from "./session";

interface LooksProps {
  session: Session;
  actor: number;
}

export function Looks(props: LooksProps) {
  const [isOpen, setOpen] = useState(false);
  return (
    <div class="looks small">
      <button class="plain" type="button" aria-expanded={isOpen} onClick={() => setOpen(!isOpen)}>
        {words.show}
      </button>
      {isOpen && <Page {...props} />}
    </div>
  );
}

/** One page of looks, newest first, and on request the pages after it. */
function Page({ session, actor, before }: LooksProps & { before?: number }) {
  const path = `actors/${actor}/looks${before === undefined ? "" : `?before=${before}`}`;
  /** Once the next page is shown, this one must not change, or looks would fall between the two. */
  const [fixed, setFixed] = useState<DeviceLooks>();
  const asked = useAsk<DeviceLooks>(fixed ? null : path, { authorize: session.authorize });
  const { problem, again } = asked;
  const page = fixed ?? asked.value;

  if (!page && !problem) return <p role="status">{network.loading}</p>;
  if (!page) {
    return (
      <div role="alert">
        <p class="error">{refusalOf(problem!)}</p>
        <Button onClick={again}>{button.again}</Button>
      </div>
    );
  }
  const { looks, more } = page;
  if (looks.length === 0) return before === undefined ? <p>{words.none}</p> : null;
  return (
    <>
      <ul>
        {looks.map(({ id, at, application }) => (
          <li key={id}>
            <b class="whole">{t(words.application, { n: String(application) })}</b>{" "}
            <span class="whole">
              {fullDate(at)}, {hour(at)}
            </span>
          </li>
        ))}
      </ul>
      {fixed && <Page session={session} actor={actor} before={looks[looks.length - 1].id} />}
      {more && !fixed && <Button onClick={() => setFixed(page)}>{button.more}</Button>}
    </>
  );
}
