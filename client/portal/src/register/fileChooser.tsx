// SPDX-License-Identifier: Apache-2.0
/** Lets the user choose a spreadsheet file, and reads it in the browser. It names the file, states the size limit, and explains
 * why a file is refused. */
import type { JSX } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { chooser } from "words/layout";
import { reading } from "words/reading";
import { register } from "words/register";

import { sha256, toHex } from "../bytes";
import { t } from "../words/say";
import type { Encoding } from "./encoding";
import { type Decoding, EncodingInUse, encodingOf, EncodingQuestion } from "./encodingChoice";
import type { Sample, Unreadable } from "./file";
import { FILE_MEGABYTES_MAX, FILE_SIZE_MAX, ROW_COUNT_MAX, type Sheet } from "./grid";

export interface Opened {
  file: File;
  sheets: Sheet[];
  /** The first half of the file's SHA-256, in hexadecimal. */
  mark: string;
  /** A workbook has none. */
  decoding?: Decoding;
}

/** What became of a file: it was opened, it is refused with a sentence, or its encoding is asked for. */
interface Result {
  opened?: Opened;
  refusal?: string;
  /** How it was read before it was opened or refused. */
  decoding?: Decoding;
  question?: { mark: string; samples: Sample[]; current?: Encoding };
}

const LIMITS = { megabytes: FILE_MEGABYTES_MAX, rows: ROW_COUNT_MAX };

const explain = (reason: Unreadable): string => t(reason === "large" ? chooser.too_large : reading[reason], LIMITS);

/** With ASKS_ENCODING, the question is asked about a readable file too. The readers are loaded with the first file. */
async function openFile(file: File, asksEncoding: boolean): Promise<Result> {
  if (file.size > FILE_SIZE_MAX) return { refusal: explain("large") };
  const [reader, buffer] = await Promise.all([import("./file").catch(() => undefined), file.arrayBuffer().catch(() => undefined)]);
  if (!reader) return { refusal: chooser.not_loaded };
  if (!buffer) return { refusal: chooser.not_opened };
  const bytes = new Uint8Array(buffer);
  const mark = toHex((await sha256(bytes)).slice(0, 16));
  const chosen = encodingOf(mark);
  const encoding = chosen ?? "utf-8";
  const sheets = asksEncoding ? "encoding" : reader.readFile(bytes, chosen);
  if (sheets === "encoding") {
    const question = { mark, samples: reader.samplesOf(bytes), current: asksEncoding ? encoding : undefined };
    return question.samples.length > 0 ? { question } : { refusal: explain("other") };
  }
  const isRefused = typeof sheets === "string";
  const decoding = reader.isText(bytes)
    ? { encoding, damagedRows: isRefused ? [] : reader.findDamagedRows(sheets[0]) }
    : undefined;
  return isRefused ? { refusal: explain(sheets), decoding } : { opened: { file, sheets, mark, decoding }, decoding };
}

interface FileChooserProps {
  /** It is called without a file as soon as one is chosen, and again with the file if it can be read. */
  onOpened: (opened?: Opened) => void;
  /** The limit to state, if the page enforces a lower one. */
  rowCountMax?: number;
  /** A file to open at once. */
  initial?: File;
  /** The user wants to change the encoding of `initial`. */
  asksEncoding?: boolean;
}

export function FileChooser(props: FileChooserProps): JSX.Element {
  const { onOpened, rowCountMax = ROW_COUNT_MAX, initial } = props;
  const [status, setStatus] = useState("");
  const [{ decoding, refusal, question }, setResult] = useState<Result>({});
  const latest = useRef<File>(null);

  async function choose(file?: File | null, asksEncoding = false): Promise<void> {
    if (!file) return;
    latest.current = file;
    onOpened(undefined);
    setResult({});
    setStatus(register.reading);
    const result = await openFile(file, asksEncoding);
    if (latest.current !== file) return;
    setStatus(t(chooser.chosen, { name: file.name }));
    setResult(result);
    if (result.opened) onOpened(result.opened);
  }
  useEffect(() => void choose(initial, props.asksEncoding), []);
  return (
    <section>
      <div class="field">
        <label for="file">{register.file}</label>
        <span class="quiet" id="file-hint">
          {t(chooser.limit, { ...LIMITS, rows: rowCountMax })}
        </span>
        <input
          id="file"
          type="file"
          accept=".xlsx,.csv,.txt"
          aria-describedby="file-hint"
          // A corrected file has the same name, and would not count as a change.
          onClick={({ currentTarget }) => (currentTarget.value = "")}
          onChange={({ currentTarget }) => choose(currentTarget.files?.[0])}
        />
      </div>
      <p class="bold note" role="status">
        {status}
      </p>
      <EncodingInUse decoding={decoding} onChange={() => choose(latest.current, true)} />
      {question && <EncodingQuestion {...question} onAnswered={() => choose(latest.current)} />}
      {refusal && (
        <p class="error" role="alert">
          {refusal}
        </p>
      )}
    </section>
  );
}
