// SPDX-License-Identifier: Apache-2.0
/** What the position page knows about an application. Each of its parts and views receives all of it. */
import type { Application, Changes, Territory } from "../data/answers";
import type { Child } from "../data/children";
import type { Sending } from "../data/sending";
import type { Family } from "./family";

export interface Situation {
  application: Application;
  territory?: Territory;
  /** It is omitted if this phone has no valid code. */
  child?: Child;
  family: Family;
  changes?: Changes;
  /** The family's request to change the application's state. Its outcome is shown below the next step. */
  sending: Sending;
  /** Reads the application and its history again. */
  again: () => void;
}

/** The situation of a phone that has the family's code. */
export type OwnSituation = Situation & { child: Child };
