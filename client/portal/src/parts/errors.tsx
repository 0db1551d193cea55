// SPDX-License-Identifier: Apache-2.0
/** The mistakes in a form, and their summary at its top. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";
import { form } from "words/families";

interface Wrong {
  /** The element's id. */
  id: string;
  text: string;
}

/** Tracks a form's validation errors. Call `isRight` on submission; each error is then shown until it is corrected. */
export function useErrors(wrong: Wrong[]) {
  const [told, tell] = useState<Wrong[]>([]);
  const errors = told.filter(({ text }) => wrong.some((left) => left.text === text));
  const isRight = () => {
    tell(wrong);
    return wrong.length === 0;
  };
  return { errors, errorOf: (id: string) => errors.find((error) => error.id === id)?.text, isRight };
}

/** The error summary at the top of a form. It takes the focus when an error is added, and links to each field. */
export function Errors({ errors }: { errors: Wrong[] }) {
  const box = useRef<HTMLDivElement>(null);
  const before = useRef<string[]>([]);
  const texts = errors.map(({ text }) => text);
  useLayoutEffect(() => {
    if (texts.some((text) => !before.current.includes(text))) box.current?.focus();
    before.current = texts;
  }, [texts.join()]);
  if (errors.length === 0) return null;
  return (
    <div class="summary" role="alert" tabIndex={-1} ref={box}>
      <h2>{form.correct}</h2>
      <ul>
        {errors.map(({ id, text }) => (
          <li key={id}>
            <a href={`#${id}`} onClick={(event) => toField(event, id)}>
              {text}
            </a>
          </li>
        ))}
      </ul>
    </div>
  );
}

function toField(event: Event, id: string) {
  event.preventDefault();
  const place = document.getElementById(id);
  (place?.matches("fieldset") ? place.querySelector("input") : place)?.focus();
}
