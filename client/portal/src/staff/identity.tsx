// SPDX-License-Identifier: Apache-2.0
/** The field in which staff identify a child: by its identity number, or by another document if it has none. */
import type { ComponentChildren, JSX } from "preact";
import { other_document as words } from "words/staff";

import { readIin } from "../data/iin";
import { Checkbox } from "../parts/checkbox";
import { Field } from "../parts/field";

/** The member of a request's body that identifies the child. */
export type Identity = { iin: string; document?: undefined } | { document: string; iin?: undefined };

export interface Typed {
  text: string;
  isDocument?: boolean;
}

/** A country's name has many spellings, each with another pseudonym, so a document must begin with the country's code. */
const DOCUMENT = /^[A-Z]{2}[\s,:-].*\d/i;
const DOCUMENT_LENGTH_MIN = 5;
const DOCUMENT_LENGTH_MAX = 60;

/** Returns undefined if the text is not a valid identity number or document. */
export function readIdentity({ text, isDocument }: Typed): Identity | undefined {
  if (isDocument) {
    const document = text.trim();
    return DOCUMENT.test(document) && document.replace(/[^\p{L}\d]/gu, "").length >= DOCUMENT_LENGTH_MIN ? { document } : undefined;
  }
  const iin = readIin(text);
  return iin ? { iin } : undefined;
}

interface IdentityFieldProps {
  id: string;
  /** The label for an identity number. */
  label: string;
  value: Typed;
  onChange: (value: Typed) => void;
  error?: string;
  focused?: boolean;
  readOnly?: boolean;
  /** A button beside the field. */
  children?: ComponentChildren;
}

export function IdentityField({ label, value: { text, isDocument = false }, onChange, children, ...field }: IdentityFieldProps): JSX.Element {
  const kind = isDocument ? { label: words.label, hint: words.hint, maxLength: DOCUMENT_LENGTH_MAX } : { label, digits: true };
  return (
    <>
      <div class={children && !isDocument ? "asking" : undefined}>
        <Field {...field} {...kind} value={text} onInput={(next) => onChange({ text: next, isDocument })} />
        {children}
      </div>
      <Checkbox id={`${field.id}-document`} label={words.choose} isChecked={isDocument} disabled={field.readOnly} onChange={(next) => onChange({ text, isDocument: next })} />
    </>
  );
}
