// SPDX-License-Identifier: Apache-2.0
/** Shows which address of the portal a printout or a link will have, and asks for the public one if it is internal.
 *
 *   const [site, setSite] = useSite();
 *   <PublicAddress site={site} onChange={setSite} />    above the button that prints or copies
 *   `${site.origin}/kk/…` for links, and `site.name` for text
 */
import { useState } from "preact/hooks";
import { site as words } from "words/site";

import { keepSite, parseSite, publicSite, type Site } from "../data/site";
import { Button } from "../parts/button";
import { Field } from "../parts/field";
import { rich } from "../words/say";

/** It needs a browser, so use it only in components that are not part of a page's first view. */
export const useSite = (): [Site, (site: Site) => void] => useState<Site>(publicSite);

interface PublicAddressProps {
  site: Site;
  onChange: (site: Site) => void;
}

export function PublicAddress({ site, onChange }: PublicAddressProps) {
  const [isEditing, setEditing] = useState(false);
  const [text, setText] = useState("");
  const [error, setError] = useState<string>();
  const address = <b translate={false}>{site.name}</b>;

  function submit(event: Event) {
    event.preventDefault();
    const isWrong = !parseSite(text) && (text.trim() !== "" || !isEditing);
    setError(isWrong ? words.wrong : undefined);
    if (isWrong) return;
    keepSite(text);
    setEditing(false);
    onChange(publicSite());
  }
  if (!site.isInternal && !isEditing) {
    return (
      <p class="screen" role="status">
        {rich(words.used, { address })}{" "}
        <button class="plain" type="button" onClick={() => setEditing(true)}>
          {words.change}
        </button>
      </p>
    );
  }
  return (
    <form class="notice screen" onSubmit={submit}>
      <p>{rich(site.isInternal ? words.internal : words.used, { address })}</p>
      <Field id="site" label={words.label} hint={words.hint} error={error} value={text} onInput={setText} focused={isEditing} maxLength={200} />
      <Button>{words.use}</Button>
    </form>
  );
}
