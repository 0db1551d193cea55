// SPDX-License-Identifier: Apache-2.0
/** Opens a pasted invitation or request for access. A Home Screen app has no other way to receive a link. */
import { language } from "calendar";
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { pasting as words } from "words/staff";

import { Button } from "../parts/button";
import { Field } from "../parts/field";
import { isHomeScreenApp } from "./persistence";

/** Only the page and the fragment are taken, so a pasted link never leads to another site. */
const LINK = /\/staff(?:\/join|\/allow)?\/?#[\w=-]+/;

export function PasteLink(): JSX.Element | null {
  const [isOffered, setOffered] = useState(false);
  const [text, setText] = useState("");
  const [isWrong, setWrong] = useState(false);
  useEffect(() => setOffered(isHomeScreenApp() || matchMedia("(display-mode: standalone)").matches), []);

  function open(event: Event): void {
    event.preventDefault();
    const path = LINK.exec(text)?.[0];
    setWrong(!path);
    if (!path) return;
    setText("");
    location.assign(`/${language}${path}`);
  }
  if (!isOffered) return null;
  return (
    <form class="note" onSubmit={open}>
      <Field id="link" label={words.label} value={text} onInput={setText} error={isWrong ? words.wrong : undefined} />
      <Button>{words.open}</Button>
    </form>
  );
}
