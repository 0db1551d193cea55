// SPDX-License-Identifier: Apache-2.0
/** The first screen, which collects the files. */
import { useLayoutEffect } from "preact/hooks";

import { Button } from "../../parts/button";
import { words } from "../language";
import { Frame } from "../parts/frame";
import { Chooser } from "./chooser";
import type { ChosenFiles } from "./selection";
import type { FileState } from "./useFiles";

/** Returns the sentence that asks for the next file, or "" if there is no file yet or none is missing. */
function requestFor({ ledger, earlier, cluster, proof, note }: ChosenFiles): string {
  if (earlier && !ledger) return words.audit_files.earlier_needs_ledger;
  if (note && !ledger) return words.audit_files.note_needs_ledger;
  if (ledger || proof) return cluster ? "" : words.audit_files.needs_cluster;
  return cluster ? words.audit_files.needs_ledger : "";
}

export function Start({ state, onVerify }: { state: FileState; onVerify: () => void }) {
  const text = words.audit_page;
  const { ledger, earlier, cluster, proof, note } = state.files;
  const request = requestFor(state.files);
  const isComplete = Boolean(cluster) && !request;
  // On a small screen, the response to a new file would be out of sight.
  useLayoutEffect(() => {
    document.querySelector(".summary, .notice, button.filled")?.scrollIntoView({ block: "nearest" });
  }, [state.files]);
  const band = (
    <>
      <p>{text.intro}</p>
      <p class="quiet">{text.private}</p>
    </>
  );
  return (
    <Frame title={text.title} band={band}>
      <Chooser state={state} isPrimary={!isComplete}>
        <div role="status">{request && <p class="notice">{request}</p>}</div>
        {(isComplete || (ledger && !earlier && !proof && !note)) && (
          <Button filled={isComplete} disabled={state.isChanging} onClick={onVerify}>
            {isComplete ? text.verify : text.verify_without_cluster}
          </Button>
        )}
      </Chooser>
    </Frame>
  );
}
