// SPDX-License-Identifier: Apache-2.0
/** For auditors: downloads the ledger as one file. */
import type { JSX } from "preact";
import { download_way } from "words/download";

import { NextSteps } from "../../ledgerDownload/nextSteps";
import { DownloadPanel } from "../../ledgerDownload/panel";
import { Frame } from "../../parts/frame";
import { Gate } from "../../staff/gate";

export const title = download_way.title;

export function Page(): JSX.Element {
  return (
    <Gate role="auditor" title={title}>
      {(session) => (
        <Frame
          band={
            <>
              <h1>{title}</h1>
              <DownloadPanel session={session} />
            </>
          }
        >
          <NextSteps />
        </Frame>
      )}
    </Gate>
  );
}
