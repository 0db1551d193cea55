// SPDX-License-Identifier: Apache-2.0
/** Asks for the encoding of a text file, and remembers the answer.
 *
 * An encoding of single bytes accepts every file, so an answer is applied only to the file for which it was given. For
 * any other file it is the preselected option. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { button } from "words";
import { chooser, encoding as names } from "words/layout";
import { register } from "words/register";

import { keep, recall } from "../data/store";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { t } from "../words/say";
import type { Encoding } from "./encoding";
import type { Sample } from "./file";

const STORED = "register.encodings";
const FILES_MAX = 50;
const ROWS_SHOWN_MAX = 50;

/** How a text file was read. */
export interface Decoding {
  encoding: Encoding;
  /** The numbers of the rows in which a character could not be decoded. */
  damagedRows: number[];
}

/** The latest answer comes first. */
const recallAnswers = (): { mark: string; encoding: Encoding }[] => recall(STORED) ?? [];

/** Returns the encoding that the user has chosen for the file with this MARK. */
export const encodingOf = (mark: string): Encoding | undefined =>
  recallAnswers().find((answer) => answer.mark === mark)?.encoding;

const nameOf = (encoding: Encoding): string => names[encoding.replace(/-/g, "_") as keyof typeof names];

interface QuestionProps {
  mark: string;
  samples: Sample[];
  /** The encoding in which the file has been read, if any. */
  current?: Encoding;
  onAnswered: () => void;
}

export function EncodingQuestion({ mark, samples, current, onAnswered }: QuestionProps): JSX.Element {
  const isOffered = (wanted?: Encoding): boolean => samples.some(({ encoding }) => encoding === wanted);
  const [chosen, setChosen] = useState([current, recallAnswers()[0]?.encoding].find(isOffered));
  const options = samples.map(({ encoding, line }) => ({
    value: encoding,
    label: (
      <>
        {line}
        <small>{nameOf(encoding)}</small>
      </>
    ),
  }));
  function answer(encoding: Encoding): void {
    keep(STORED, [{ mark, encoding }, ...recallAnswers().filter((one) => one.mark !== mark)].slice(0, FILES_MAX));
    onAnswered();
  }
  return (
    <>
      <p class="note">{chooser.encoding_how}</p>
      <Choice id="encoding" label={chooser.which_line} value={chosen} options={options} onChange={setChosen} rows />
      <Button filled disabled={!chosen} onClick={() => answer(chosen!)}>
        {button.continue}
      </Button>
    </>
  );
}

/** Names the encoding in which a file was read, and its damaged rows. A workbook has no encoding. */
export function EncodingInUse(props: { decoding?: Decoding; onChange: () => void }): JSX.Element | null {
  if (!props.decoding) return null;
  const { encoding, damagedRows } = props.decoding;
  const shown = damagedRows.slice(0, ROWS_SHOWN_MAX).map((row) => t(register.row, { n: String(row) }));
  const list = shown.join(", ") + (damagedRows.length > ROWS_SHOWN_MAX ? ", …" : "");
  return (
    <>
      <p id="encoding-in-use">
        {t(chooser.encoding, { name: nameOf(encoding) })}{" "}
        <button class="plain" type="button" onClick={props.onChange}>
          {chooser.change_encoding}
        </button>
      </p>
      {damagedRows.length > 0 && (
        <div class="notice" role="alert">
          <p class="bold">{t(chooser.damaged_rows, { list })}</p>
          <p>{chooser.damaged_how}</p>
        </div>
      )}
    </>
  );
}
