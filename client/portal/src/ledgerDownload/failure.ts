// SPDX-License-Identifier: Apache-2.0
/** The reasons why a download of the ledger fails. */
import { download_failure } from "words/download";

export type Reason = keyof typeof download_failure;

/** Its message is for the auditor. */
export class DownloadFailure extends Error {
  constructor(
    readonly reason: Reason,
    /** If another attempt may succeed, the least number of milliseconds to wait for it. */
    readonly retryAfterMs?: number,
  ) {
    super(download_failure[reason]);
  }
}
