// SPDX-License-Identifier: Apache-2.0
/** Explains how to verify a downloaded ledger, and offers the portal's own copies of the two files that this needs. */
import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { download_next as words } from "words/download";

import { save } from "../data/files";
import { Way } from "../parts/button";
import { t } from "../words/say";

export function NextSteps(): JSX.Element {
  const [missing, setMissing] = useState("");

  async function saveFile(path: string, name: string): Promise<void> {
    setMissing("");
    const file = await fetch(path, { cache: "no-store" })
      .then((response) => (response.ok ? response.blob() : null))
      .catch(() => null);
    // With its real type, a browser may add an extension to the name.
    if (file) save(new Blob([file], { type: "application/octet-stream" }), name);
    else setMissing(name);
  }
  return (
    <>
      <section>
        <h2>{words.title}</h2>
        <ol class="numbered">
          {[words.obtain, words.open, words.drop].map((step) => (
            <li key={step}>
              <p>{step}</p>
            </li>
          ))}
        </ol>
      </section>
      <section>
        <h2>{words.no_source}</h2>
        <p>{words.caution}</p>
        <Way icon="save" onClick={() => void saveFile("/audit-page", "kezek-audit.html")}>
          {words.page}
        </Way>
        <Way icon="save" onClick={() => void saveFile("/api/v1/cluster", "kezek.cluster")}>
          {words.cluster}
        </Way>
        {missing && (
          <p class="error" role="alert">
            {t(words.missing, { name: missing })}
          </p>
        )}
      </section>
    </>
  );
}
