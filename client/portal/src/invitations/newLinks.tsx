// SPDX-License-Identifier: Apache-2.0
/** The links that this page has created and that are still unused, to be printed or saved. */
import type { JSX } from "preact";
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { invitations as words } from "words/invitations";

import type { Kindergarten, Territory } from "../data/answers";
import { Problem } from "../data/ask";
import { Button } from "../parts/button";
import { PublicAddress, useSite } from "../staff/publicAddress";
import { t } from "../words/say";
import type { NewLink } from "./actions";
import { linkOf } from "./link";
import type { Slip } from "./sheet";

interface NewLinksProps {
  links: (NewLink & { name: string })[];
  /** The public details, for the addresses and telephone numbers. */
  details: Map<number, Kindergarten>;
  territory: Territory;
  onHandedOut: () => void;
}

/** Loads the code that prints and saves. Call it before links are created, because a failure needs a reload, which would lose them.
 * Throws: a Problem. */
export const loadSheet = (): Promise<typeof import("./sheet")> =>
  import("./sheet").catch(() => {
    throw new Problem("not_loaded", words.not_loaded);
  });

export function NewLinks({ links, details, territory, onHandedOut }: NewLinksProps): JSX.Element {
  const [site, setSite] = useSite();
  const [isShown, setShown] = useState(false);
  const heading = useRef<HTMLHeadingElement>(null);
  const slips = links.map(({ kindergarten, name, secret, last_day }): Slip => {
    const { address = "", phone = "" } = details.get(kindergarten) ?? {};
    return { kindergarten, name, address: String(address), phone: String(phone), link: linkOf(site.origin, secret), last_day };
  });
  useLayoutEffect(() => heading.current?.focus(), []);

  const handOut = (act: (sheet: typeof import("./sheet")) => void) => async (): Promise<void> => {
    act(await loadSheet());
    onHandedOut();
  };
  return (
    <section id="new-links" class="card edged">
      <h2 tabIndex={-1} ref={heading}>
        {t(words.new_links, { n: links.length })}
      </h2>
      <p class="note">{words.only_now}</p>
      <p class="note">{words.keep_secret}</p>
      <div class="note">
        <PublicAddress site={site} onChange={setSite} />
      </div>
      <Button filled icon="print" onClick={handOut(({ printSlips }) => printSlips(slips, territory.contacts))}>
        {words.print}
      </Button>
      <Button icon="save" onClick={handOut(({ saveList }) => saveList(slips, territory.territory))}>
        {words.save}
      </Button>
      <button class="plain note" type="button" aria-expanded={isShown} onClick={handOut(() => setShown(!isShown))}>
        {words.show_links}
      </button>
      {isShown && (
        <ul>
          {slips.map(({ kindergarten, name, link }) => (
            <li key={kindergarten} class="note">
              <b>{name}</b>
              <code class="hex" translate={false}>
                {link}
              </code>
            </li>
          ))}
        </ul>
      )}
    </section>
  );
}
