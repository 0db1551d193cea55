// SPDX-License-Identifier: Apache-2.0
/** Asks for the encoding of a text file, and remembers the answer.
 *
 * An encoding of single bytes accepts every file, so an answer is applied only to the file for which it was given. For
 * any other file it is the preselected option. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { button } from "words";
import { chooser, encoding as names } from "words/layout";

import { keep, recall } from "../data/store";
import { Button } from "../parts/button";
import { Choice } from "../parts/choice";
import { t } from "../words/say";
import type { Encoding } from "./encoding";
import type { Sample } from "./file";

const STORED = "register.encodings";
const FILES_MAX = 50;

/** The latest answer comes first. */
const recallAnswers = (): { mark: string; encoding: Encoding }[] => recall(STORED) ?? [];

/** Returns the encoding of the file with this MARK, which is UTF-8 unless the user has chosen another. */
export const encodingOf = (mark: string): Encoding =>
  recallAnswers().find((answer) => answer.mark === mark)?.encoding ?? "utf-8";

const nameOf = (encoding: Encoding): string => names[encoding.replace(/-/g, "_") as keyof typeof names];

interface QuestionProps {
  mark: string;
  samples: Sample[];
  onAnswered: () => void;
}

export function EncodingQuestion({ mark, samples, onAnswered }: QuestionProps): JSX.Element {
  const isOffered = (wanted?: Encoding): boolean => samples.some(({ encoding }) => encoding === wanted);
  const [chosen, setChosen] = useState([encodingOf(mark), recallAnswers()[0]?.encoding].find(isOffered));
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

/** Names the encoding in which a file was read. A workbook has none. */
export function EncodingInUse(props: { encoding?: Encoding; onChange: () => void }): JSX.Element | null {
  if (!props.encoding) return null;
  return (
    <p id="encoding-in-use">
      {t(chooser.encoding, { name: nameOf(props.encoding) })}{" "}
      <button class="plain" type="button" onClick={props.onChange}>
        {chooser.change_encoding}
      </button>
    </p>
  );
}
