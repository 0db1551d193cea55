// SPDX-License-Identifier: Apache-2.0
/** The drop zone, and the list of the files that the page accepts. */
import type { ComponentChildren } from "preact";

import { t } from "../../words/say";
import { escapeControls } from "../format";
import { words } from "../language";
import { LIMITS } from "../parts/task";
import { isOrderDoubtful, type Kind, KINDS } from "./selection";
import type { FileState } from "./useFiles";

/** CHILDREN appear between the chosen files and the missing ones. */
export function Chooser({ state, isPrimary, children }: { state: FileState; isPrimary?: boolean; children?: ComponentChildren }) {
  const list = (isChosen: boolean) => (
    <ul class="rows files">{KINDS.map((kind) => Boolean(state.files[kind]) === isChosen && <FileRow key={kind} kind={kind} state={state} />)}</ul>
  );
  return (
    <div class="stack screen">
      <div class="drop">
        <p>{words.audit_files.drop}</p>
        <label class={isPrimary ? "button file filled" : "button file"}>
          {words.audit_files.choose}
          <FileInput onFiles={(files) => state.add(files)} />
        </label>
      </div>
      {state.refused.length > 0 && (
        <div class="summary stack" role="alert">
          {state.refused.map(({ name, reason }) => (
            <p>
              <b class="line">{escapeControls(name)}</b>
              {words.audit_refusal[reason]}
            </p>
          ))}
        </div>
      )}
      {list(true)}
      {children}
      {list(false)}
    </div>
  );
}

function FileInput({ onFiles }: { onFiles: (files: File[]) => void }) {
  function choose(input: HTMLInputElement) {
    onFiles([...(input.files ?? [])]);
    input.value = ""; // Otherwise a corrected file with the same name would not count as a change.
  }
  return <input type="file" multiple class="unseen" onChange={({ currentTarget }) => choose(currentTarget)} />;
}

function EarlierActions({ state }: { state: FileState }) {
  const text = words.audit_files;
  return state.files.earlier ? (
    <>
      <div role="status">{isOrderDoubtful(state.files) && <p class="card questions">{text.saved_later}</p>}</div>
      <button type="button" class="plain" onClick={() => state.swap()}>
        {text.swap}
      </button>
    </>
  ) : (
    <label class="plain file">
      {text.add_earlier}
      <FileInput onFiles={(files) => state.add(files, true)} />
    </label>
  );
}

function FileRow({ kind, state }: { kind: Kind; state: FileState }) {
  const text = words.audit_files;
  const file = state.files[kind];
  return (
    <li>
      <p class="spread">
        <span>
          <b class="line">{text[kind]}</b>
          {file && escapeControls(file.name)}
        </span>
        {file && (
          <button type="button" class="plain" aria-label={`${text.remove}: ${text[kind]}`} onClick={() => state.remove(kind)}>
            {text.remove}
          </button>
        )}
      </p>
      {(!file || kind === "cluster") && <p class="quiet">{t(text[`${kind}_hint`], LIMITS)}</p>}
      {kind === "earlier" && state.files.ledger && <EarlierActions state={state} />}
    </li>
  );
}
