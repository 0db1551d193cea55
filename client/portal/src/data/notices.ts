// SPDX-License-Identifier: Apache-2.0
/** The outcomes of writes that the family has not read yet. Any page may get the answer, so the phone keeps them. */
import { language } from "calendar";

import type { Change } from "./change";
import { keep, namesOf, recall } from "./store";

export type Notice =
  /** Without a change, a new application was refused. Without `why`, the application had changed. */
  | { type: "refused"; change?: Change; why?: string }
  /** A change that had waited was carried out: after the family had cancelled it (`arrived`), or as it wished (`done`). */
  | { type: "cancelled" | "arrived" | "done"; change: Change }
  /** A new application was entered, and nobody has seen its code. */
  | { type: "receipt"; application: number; steps: number };

const NOTICE = "notice.";

/** Without a notice, the one of that name is forgotten. */
export const keepNotice = (name: string, notice?: Notice): boolean => keep(NOTICE + name, notice);

export const receiptNoticeName = (application: number): string => `receipt.${application}`;

/** Returns the path at which the form's steps continue. */
export const receiptPath = ({ application, steps }: { application: number; steps: number }): string =>
  `/${language}/receipt/${application}?after=${steps}`;

export const notices = (): { name: string; notice: Notice }[] =>
  namesOf(NOTICE).map((kept) => ({ name: kept.slice(NOTICE.length), notice: recall<Notice>(kept)! }));

/** Converts the refusals that earlier releases kept as texts. Their names do not say what was requested. */
export function convertRefusals(): void {
  for (const kept of namesOf("refused.")) {
    const name = kept.slice("refused.".length);
    const application = Number(/^(?!apply)\w+\.(\d+)$/.exec(name)?.[1]);
    keepNotice(name, { type: "refused", why: recall(kept)!, change: application ? { application } : undefined });
    keep(kept);
  }
}
