// SPDX-License-Identifier: Apache-2.0
/** The state of the chosen files, which can also be dropped anywhere on the page. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { addFiles, type ChosenFiles, type Kind, type Selection } from "./selection";

export interface FileState extends Selection {
  /** Whether a change is still being applied, so that `files` is out of date. */
  isChanging: boolean;
  add(files: File[]): void;
  remove(kind: Kind): void;
}

/** Calls ON_CHANGE as soon as the user adds or removes a file, before anything is read. */
export function useFiles(onChange: () => void): FileState {
  const [selection, setSelection] = useState<Selection>({ files: {}, refused: [] });
  const [isChanging, setChanging] = useState(false);
  const latest = useRef(Promise.resolve(selection));

  /** Changes are applied in the user's order, however long each file takes to read. */
  async function change(apply: (files: ChosenFiles) => Selection | Promise<Selection>) {
    onChange();
    setChanging(true);
    const changed = (latest.current = latest.current.then(({ files }) => apply(files)));
    setSelection(await changed);
    setChanging(latest.current !== changed);
  }
  function add(added: File[]) {
    if (added.length > 0) change((files) => addFiles(files, added));
  }
  useLayoutEffect(() => {
    window.ondragover = (event) => event.preventDefault();
    window.ondrop = (event) => {
      event.preventDefault();
      add([...(event.dataTransfer?.files ?? [])]);
    };
  });
  return { ...selection, isChanging, add, remove: (kind) => change((files) => ({ files: { ...files, [kind]: undefined }, refused: [] })) };
}
