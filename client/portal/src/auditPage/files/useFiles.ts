// SPDX-License-Identifier: Apache-2.0
/** The state of the chosen files, which can also be dropped anywhere on the page. */
import { useLayoutEffect, useRef, useState } from "preact/hooks";

import { addFiles, type Kind, type Selection } from "./selection";

export interface FileState extends Selection {
  /** Whether a change is still being applied, so that `files` is out of date. */
  isChanging: boolean;
  add(files: File[], isEarlier?: boolean): void;
  remove(kind: Kind): void;
  /** Exchanges the ledger and the earlier copy. */
  swap(): void;
}

/** Calls ON_CHANGE as soon as the user adds or removes a file, before anything is read. */
export function useFiles(onChange: () => void): FileState {
  const [selection, setSelection] = useState<Selection>({ files: {}, refused: [] });
  const [isChanging, setChanging] = useState(false);
  const latest = useRef(Promise.resolve(selection));

  /** Changes are applied in the user's order, however long each file takes to read. */
  async function change(apply: (selection: Selection) => Selection | Promise<Selection>) {
    onChange();
    setChanging(true);
    const changed = (latest.current = latest.current.then(apply));
    setSelection(await changed);
    setChanging(latest.current !== changed);
  }
  function add(added: File[], isEarlier?: boolean) {
    if (added.length > 0) change(({ files }) => addFiles(files, added, isEarlier));
  }
  useLayoutEffect(() => {
    window.ondragover = (event) => event.preventDefault();
    window.ondrop = (event) => {
      event.preventDefault();
      add([...(event.dataTransfer?.files ?? [])]);
    };
  });
  const remove = (kind: Kind) => change(({ files }) => ({ files: { ...files, [kind]: undefined }, refused: [] }));
  const swap = () =>
    change(({ files, refused }) => ({ files: { ...files, ledger: files.earlier, earlier: files.ledger }, refused }));
  return { ...selection, isChanging, add, remove, swap };
}
