// SPDX-License-Identifier: Apache-2.0
/** The messages between the engine and its worker, and the types that they share with the page. */
import type { Bytes } from "../../bytes";

/** The files that a command can open, by the names that it opens them with. */
export type Files = { ledger?: Blob; earlier?: Blob; cluster?: Blob; note?: Blob; proof?: Blob };
/** Its `files` are those that the command created. */
export type Outcome = { exitCode: number; stdout: Blob; stderr: string; files: Map<string, Blob> };
/** The units are bytes, entries and signatures. */
export type Progress = { phase: "reading" | "replaying" | "signatures"; done: number; total: number };
export type Reason = "too_large" | "out_of_memory" | "old_browser" | "unreadable" | "crashed" | "closed";

/** A command has no outcome. The message is a detail in English. */
export class EngineError extends Error {
  constructor(
    readonly reason: Reason,
    message: string = reason,
  ) {
    super(message);
  }
}

/** The worker's first message has the loaded files. Each further one is a request. */
export type Request = {
  args: string[];
  /** The signatures that are known to be invalid, by identify(). */
  invalid: Set<string>;
};

/** The last reply to a request is an outcome or a failure. */
export type Reply =
  | { type: "progress"; progress: Progress }
  | { type: "assumed"; batch: Bytes; count: number }
  | { type: "outcome"; outcome: Outcome }
  | { type: "failure"; reason: Reason; message: string };
