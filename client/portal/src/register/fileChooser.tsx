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
import type { Unreadable } from "./file";
import { FILE_MEGABYTES_MAX, FILE_SIZE_MAX, ROW_COUNT_MAX, type Sheet } from "./grid";

export interface Opened {
  file: File;
  sheets: Sheet[];
  /** The first half of the file's SHA-256, in hexadecimal. */
  mark: string;
}

const LIMITS = { megabytes: FILE_MEGABYTES_MAX, rows: ROW_COUNT_MAX };

const explain = (reason: Unreadable): string => t(reason === "large" ? chooser.too_large : reading[reason], LIMITS);

/** Returns the file's contents, or the sentence that says why it is refused. The readers are loaded with the first file. */
async function openFile(file: File): Promise<Opened | string> {
  if (file.size > FILE_SIZE_MAX) return t(chooser.too_large, LIMITS);
  const [reader, buffer] = await Promise.all([import("./file").catch(() => undefined), file.arrayBuffer().catch(() => undefined)]);
  if (!reader) return chooser.not_loaded;
  if (!buffer) return chooser.not_opened;
  const bytes = new Uint8Array(buffer);
  const sheets = reader.readFile(bytes);
  if (typeof sheets === "string") return explain(sheets);
  return { file, sheets, mark: toHex((await sha256(bytes)).slice(0, 16)) };
}

interface FileChooserProps {
  /** It is called without a file as soon as one is chosen, and again with the file if it can be read. */
  onOpened: (opened?: Opened) => void;
  /** The limit to state, if the page enforces a lower one. */
  rowCountMax?: number;
  /** A file to open at once. */
  initial?: File;
}

export function FileChooser({ onOpened, rowCountMax = ROW_COUNT_MAX, initial }: FileChooserProps): JSX.Element {
  const [status, setStatus] = useState("");
  const [refusal, setRefusal] = useState("");
  const latest = useRef<File>(null);

  async function choose(file?: File): Promise<void> {
    if (!file) return;
    latest.current = file;
    onOpened(undefined);
    setRefusal("");
    setStatus(register.reading);
    const opened = await openFile(file);
    if (latest.current !== file) return;
    setStatus(t(chooser.chosen, { name: file.name }));
    if (typeof opened === "string") setRefusal(opened);
    else onOpened(opened);
  }
  useEffect(() => void choose(initial), []);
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
      {refusal && (
        <p class="error" role="alert">
          {refusal}
        </p>
      )}
    </section>
  );
}
